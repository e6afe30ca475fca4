/** The two walkthroughs, with their steps in order. */
import type { StepKey } from '../../client/commands/walkthroughSteps';
import type { Command } from '../../server/protocol/names';
import { commandLink } from './names';
import { Text } from './texts';

interface Step {
  readonly title: string;
  readonly text: string;
  readonly buttons: readonly string[];
  /** Describes the picture, which is named after the step. */
  readonly altText: string;
  readonly completionEvents: readonly (
    `onCommand:${Command}` | `onContext:${StepKey}` | 'onStepSelected'
  )[];
}

type Steps = Readonly<Record<string, Step>>;

/** Asks a command to leave the walkthrough in view. */
const BESIDE = 'besideWalkthrough';
/** The same for a command that shows the panel. */
const PANEL_BESIDE = 'panelBesideWalkthrough';

const EXAMPLE_TOKEN =
  'eyJ2IjoibWV0YS5rOHMuaW8vdjEiLCJydiI6Mjg4MTksInN0YXJ0IjoibWVzc2FnaW5nLWRldi9mZWVkLXByb3h5LXN4ZnRiNTUycGstNnNoajRcdTAwMDAifQ';

const FIRST_STEPS: Steps = {
  list: {
    title: 'List the nginx Pods',
    text: 'etcd cannot filter by label. See what it reads for 100 Pods in the demo cluster, which needs no Kubernetes. For your own cluster, a kubeconfig is enough: see the next step.',
    buttons: [commandLink('List pods -l app=nginx', 'runDemoList', PANEL_BESIDE)],
    altText: 'Seven pages that double from 100 to 6,400 keys, with few matches in each',
    completionEvents: ['onContext:etcdList.hasListed'],
  },
  own: {
    title: 'Connect to your own cluster',
    text: 'A kubeconfig is enough, even with a role for one namespace. Connect to a context, press List Pods, and then See what a selector costs. Connect… also opens an etcd or a snapshot, where each request is measured. To compare several kubectl commands, paste them into a query file. The extension only reads.',
    buttons: [
      commandLink('List resources', 'listResources', PANEL_BESIDE),
      commandLink('Connect…', 'connect'),
      commandLink('New query file', 'newQueryFile', BESIDE),
    ],
    altText:
      'Three clicks, on a context, on List Pods and on See what a selector costs, give four pages that double from 5 to 40 keys',
    completionEvents: ['onContext:etcdList.ownConnected'],
  },
  token: {
    title: 'Read a continue token',
    text: "A page ends with a token that says where the next page starts, and at which revision. See it in the panel's Continue token tab, or hover over it in a log.",
    buttons: [commandLink('Inspect an example', 'inspectToken', EXAMPLE_TOKEN, PANEL_BESIDE)],
    altText:
      'A token holds the last key of its page and a revision, and expires when etcd compacts that revision',
    completionEvents: ['onCommand:etcdList.inspectToken'],
  },
  selectors: {
    title: 'Check your selectors',
    text: 'A typo in a selector leaves a Service without Pods. Open the sample, hover over the mark, and choose Quick Fix.',
    buttons: [
      commandLink('Open a manifest with a typo', 'openSampleManifest', BESIDE),
      commandLink('Check selectors in workspace', 'checkWorkspace'),
    ],
    altText:
      'The typo "chekout" in a Service\'s selector is marked, and a quick fix changes it to "checkout"',
    completionEvents: ['onCommand:etcdList.openSampleManifest'],
  },
  stream: {
    title: 'Stream a list with RangeStream',
    text: 'etcd 3.7 can send a large list in small chunks instead of one reply. The status bar shows whether your etcd supports it. The button switches from your cluster to the demo.',
    buttons: [
      commandLink('List the nginx Pods without a limit', 'runDemoList', 'stream', PANEL_BESIDE),
    ],
    altText: 'The same keys as one large reply, and as a stream of small chunks',
    completionEvents: ['onStepSelected'],
  },
};

const DIAGNOSIS_STEPS: Steps = {
  cost: {
    title: 'Read the cost',
    text: 'Find out who answers the list of nginx Pods in an example cluster of 20,000 Pods, and what it costs there.',
    buttons: [commandLink('Explain the list', 'explainStored', PANEL_BESIDE)],
    altText: 'The watch cache scans 20,000 Pods for all namespaces, and 500 for one',
    completionEvents: ['onCommand:etcdList.explainStored', 'onCommand:etcdList.explainQuery'],
  },
  overview: {
    title: 'See the overview of a cluster',
    text: 'One page says whether the control plane is in trouble, who loads it, and what fills etcd.',
    buttons: [commandLink('Show overview', 'showOverview', BESIDE)],
    altText: 'An overview: one client loads the API server, and Secrets fill etcd',
    completionEvents: ['onContext:etcdList.hasOverview'],
  },
  audit: {
    title: 'Find the culprit in an audit log',
    text: 'An audit log names the client behind a past incident.',
    buttons: [
      commandLink('Try the sample log', 'analyzeSampleLog', BESIDE),
      commandLink('Analyze your own log', 'analyzeAuditLog', BESIDE),
    ],
    altText: 'A timeline: answers are slow while one client lists all Pods',
    completionEvents: ['onContext:etcdList.hasAudited'],
  },
  error: {
    title: 'Explain an error',
    text: 'Hover over an error in a log, or select it in an editor or a terminal and right-click. This needs no connection.',
    buttons: [
      commandLink(
        'Try an example',
        'explainError',
        'etcdserver: mvcc: database space exceeded',
        PANEL_BESIDE,
      ),
      commandLink('Paste your own', 'explainError', PANEL_BESIDE),
    ],
    altText: 'The error "database space exceeded" means that etcd is full',
    completionEvents: ['onCommand:etcdList.explainError'],
  },
};

function walkthrough(id: string, title: string, description: string, steps: Steps): object {
  const key = `walkthrough.${id}`;
  return {
    id,
    title: new Text(key, title),
    description: new Text(`${key}.description`, description),
    steps: Object.entries(steps).map(([name, step]) => ({
      id: name,
      title: new Text(`${key}.${name}`, step.title),
      description: new Text(`${key}.${name}.description`, [step.text, ...step.buttons].join('\n')),
      media: {
        svg: `client/assets/walkthrough/${name}.svg`,
        altText: new Text(`${key}.${name}.picture`, step.altText),
      },
      completionEvents: step.completionEvents,
    })),
  };
}

/** After installing the extension, VS Code opens only the first one. */
export const walkthroughs = [
  walkthrough(
    'firstList',
    'Get started with etcd LIST Explorer',
    'See what a list costs etcd. A kubeconfig is enough.',
    FIRST_STEPS,
  ),
  walkthrough(
    'diagnosis',
    'Diagnose a cluster with etcd LIST Explorer',
    'Find out who loads your cluster, and what fills etcd.',
    DIAGNOSIS_STEPS,
  ),
];
