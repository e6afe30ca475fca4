/** Trees whose `prod` overlay must get the findings and the number of selectors of its real build. */
import { withOverlay, type Files } from './overlayTrees';

const TEAM = 'labels: [{pairs: {team: bread}, includeSelectors: true}]';

const pods = (app: string): string =>
  `template: {metadata: {labels: {app: ${app}}}, spec: {containers: [{name: a, image: a}]}}`;

const object = (apiVersion: string, kind: string, name: string, spec: string): string =>
  `---\napiVersion: ${apiVersion}\nkind: ${kind}\nmetadata: {name: ${name}}\nspec: {${spec}}\n`;

const selected = (app: string): string => `selector: {matchLabels: {app: ${app}}}, ${pods(app)}`;

const OVEN = object('apps/v1', 'Deployment', 'oven', selected('oven'));
const BARE_MIXER = object('apps/v1', 'Deployment', 'mixer', pods('mixer'));

export const service = (spec: string): string => object('v1', 'Service', 'oven', spec);

const rollout = (strategy: string, selector: string): string =>
  object('argoproj.io/v1alpha1', 'Rollout', 'oven', `${selected('oven')}, strategy: ${strategy}`) +
  service(`selector: ${selector}`);

const STABLE = '{canary: {stableMetadata: {labels: {batch: old}}}}';

const PEER =
  '{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: mill}}, podSelector: {matchLabels: {app: flour}}}';

const DOOR = object(
  'networking.k8s.io/v1',
  'NetworkPolicy',
  'door',
  `podSelector: {}, ingress: [{from: [${PEER}]}]`,
);

const patch = (kind: string, op: string, path: string, value: string): string =>
  `patches: [{target: {kind: ${kind}}, patch: '- {op: ${op}, path: ${path}, value: ${value}}'}]`;

const resetPeer = (kind = 'NetworkPolicy'): string =>
  patch(kind, 'replace', '/spec/ingress/0/from/0/podSelector/matchLabels', '{app: flour}');

export const RESET_PEER = resetPeer();

export const labelledPeer = (overlay: string, more: Files = {}): Files =>
  withOverlay(OVEN + DOOR, overlay, {
    'base/kustomization.yaml': `resources: [all.yaml]\n${TEAM}`,
    ...more,
  });

/** Only the tree shows who added the label, so its build gets no such warning. */
export const PEER_CASES: readonly [title: string, files: Files, isLabelled: boolean][] = [
  ['the overlay resets it', labelledPeer(RESET_PEER), false],
  ['the patch is for another kind', labelledPeer(resetPeer('Ingress')), true],
  [
    'the patch is for another field',
    labelledPeer(patch('NetworkPolicy', 'add', '/spec/ingress/0/ports', '[{port: 80}]')),
    true,
  ],
];

export const BUILD_CASES: readonly [title: string, files: Files, codes: string[], count: number][] =
  [
    [
      'a label that misses a Rollout with stableMetadata',
      withOverlay(rollout(STABLE, '{app: oven}'), TEAM),
      ['selects-no-pod'],
      2,
    ],
    [
      'a label that Argo Rollouts adds',
      withOverlay(rollout(STABLE, '{app: oven, batch: old}'), ''),
      [],
      2,
    ],
    [
      'a label that Argo Rollouts replaces',
      withOverlay(
        rollout('{blueGreen: {activeMetadata: {labels: {app: hot}}}}', '{app: oven}'),
        patch('Service', 'replace', '/spec/selector/app', 'hot'),
      ),
      [],
      2,
    ],
    [
      'a label that a patch adds to stableMetadata',
      withOverlay(
        rollout(STABLE, '{app: oven, heat: high}'),
        patch('Rollout', 'add', '/spec/strategy/canary/stableMetadata/labels/heat', 'high'),
      ),
      [],
      2,
    ],
    [
      'labels that patches add to stableMetadata and a Service',
      withOverlay(
        rollout(STABLE, '{app: oven}'),
        `${patch('Service', 'add', '/spec/selector/heat', 'high')}\n` +
          patch(
            'Rollout',
            'add',
            '/spec/strategy/canary/stableMetadata/labels/heat',
            'high',
          ).replace('patches: [{target: {', 'patchesJson6902: [{target: {name: oven, '),
      ),
      [],
      2,
    ],
    ['a made selector of its own Pods', withOverlay(BARE_MIXER, TEAM), [], 1],
    [
      'a made selector that also matches other Pods',
      withOverlay(OVEN + BARE_MIXER, TEAM),
      ['overlapping-workloads'],
      2,
    ],
    [
      'a made selector of a Service',
      withOverlay(OVEN + service('ports: [{port: 80}]'), TEAM),
      [],
      2,
    ],
    [
      'a selector that a patch writes',
      withOverlay(OVEN + BARE_MIXER, `patches: [{path: mixer.yaml}]\n${TEAM}`, {
        'prod/mixer.yaml': object(
          'apps/v1',
          'Deployment',
          'mixer',
          'selector: {matchLabels: {app: mixer}}',
        ),
      }),
      [],
      2,
    ],
    [
      'a Service without a selector, and a label that makes none',
      withOverlay(OVEN + service('ports: [{port: 80}]'), 'labels: [{pairs: {app: hot}}]'),
      [],
      1,
    ],
  ];
