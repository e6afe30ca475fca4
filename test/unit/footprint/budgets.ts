/** The most that each action may send to an API server, and what it must still show. */
import { tokenAt } from '../../fault/sweep/contextCluster';
import {
  ask,
  atSelector,
  command,
  connect,
  edit,
  explain,
  hoverToken,
  inShop,
  open,
  openAuditLog,
  openPanel,
  refresh,
  runList,
  save,
  tenMinutes,
  tool,
  typeSelector,
  watchPods,
  type Step,
} from './steps';

/** One value for all roles, or one for each. */
export type ByRole<T> = T | [tenant: T, viewer: T, admin: T];

export interface Budget {
  readonly action: string;
  /** What the user did before. Its requests do not count. */
  readonly after?: readonly Step[];
  readonly steps: readonly Step[];
  /** A limit that is left out is 0. */
  readonly most: {
    readonly requests: ByRole<number>;
    /** Requests that get a 403. */
    readonly refused?: ByRole<number>;
    /** Requests for Secrets, even refused ones. */
    readonly secrets?: ByRole<number>;
    /** Requests for `/metrics`, even refused ones. */
    readonly metrics?: ByRole<number>;
    /** Events that the server examines. They have no watch cache, so each is a key from etcd. */
    readonly keys?: ByRole<number>;
  };
  readonly shows: ByRole<RegExp>;
  /** A real audit log judges the row too, in `cluster/footprint.test.ts`. */
  readonly isMain?: boolean;
}

const PODS = { resource: 'pods', namespace: 'shop' };
const POD_KEY = Buffer.from('/registry/pods/shop/web-1').toString('hex');
const WARNINGS = { resource: 'events', fieldSelector: 'type=Warning', limit: '5' };
const NO_EVENTS = { resource: 'events', fieldSelector: 'reason=None', limit: '500' };
const SECRETS = { resource: 'secrets', limit: '5' };

const REFUSED = /403|may not/;
const COUNTED_PODS: ByRole<RegExp> = [/3 of 5.*press Refresh/, /3 of 5/, /3 of 5/];
const OFFERS_COUNT = /"offersCount":true/;
const PANEL_CHOICES: ByRole<RegExp> = [/"pods"/, /"pods".*"shop"/, /"pods".*"shop"/];
const LARGEST: ByRole<RegExp> = [REFUSED, /Sizes are unknown/, /is pods: about/];
const COUNTED: ByRole<RegExp> = [/Only namespace shop/, /Sizes are unknown/, /is pods: about/];
const adminSees = (result: RegExp): ByRole<RegExp> => [REFUSED, REFUSED, result];
const inTerminal = (line: string) => ({ action: `etcd-list ${line}`, steps: [command(line)] });

const NO_FLOW_SCHEMAS = /(?=.*poller is throttled)(?=.*FlowSchemas could not be read)/;
const WITH_429S: Pick<Budget, 'most' | 'shows'> = {
  most: { requests: 3, refused: [2, 2, 0], metrics: 1 },
  shows: [NO_FLOW_SCHEMAS, NO_FLOW_SCHEMAS, /FlowSchema global-default/],
};

const WORK = [
  openPanel,
  typeSelector('pods', 'labelSelector', 'app=w'),
  typeSelector('events', 'fieldSelector', 'type=Warning'),
  runList({ labelSelector: 'app=web', limit: '2' }),
  hoverToken('continue: '),
  atSelector('hover', 'secrets.sh'),
  save('service.yaml'),
  tenMinutes,
];

const EDITOR: Budget[] = [
  {
    action: 'click a context',
    steps: [connect],
    most: { requests: 4, refused: [1, 1, 0], metrics: 1 },
    shows: /"pods"/,
    isMain: true,
  },
  {
    action: 'stay connected',
    after: [connect, open('service.yaml')],
    steps: [tenMinutes, ask('etcdList/status', null)],
    most: { requests: 0 },
    shows: /"connected"/,
  },
  {
    action: 'press Refresh',
    after: [connect, open('service.yaml')],
    steps: [refresh],
    most: { requests: [13, 35, 35], refused: [4, 1, 0], metrics: 1 },
    shows: /"pods"/,
  },
  {
    action: 'disconnect',
    after: [connect],
    steps: [ask('etcdList/disconnect', null)],
    most: { requests: 0 },
    shows: /"disconnected"/,
  },
  {
    action: 'open a Service',
    after: [connect],
    steps: [open('service.yaml')],
    most: { requests: [9, 31, 31], refused: [3, 0, 0] },
    shows: COUNTED_PODS,
    isMain: true,
  },
  {
    action: 'edit its selector',
    after: [connect, open('service.yaml')],
    steps: [edit('service.yaml', 'app: web', 'app: db')],
    most: { requests: 0 },
    shows: /2 of 5/,
  },
  {
    action: 'save it later',
    after: [connect, open('service.yaml'), tenMinutes],
    steps: [save('service.yaml')],
    most: { requests: [1, 11, 11] },
    shows: COUNTED_PODS,
    isMain: true,
  },
  {
    action: 'open Services of three namespaces',
    after: [connect],
    steps: [open('three.yaml')],
    most: { requests: [15, 35, 35], refused: [9, 0, 0] },
    shows: COUNTED_PODS,
  },
  {
    action: 'open a query with a label, and hover over it',
    after: [connect],
    steps: [open('pods.etcdlist'), atSelector('hover', 'pods.etcdlist')],
    most: { requests: 1 },
    shows: /3 of 5/,
  },
  {
    action: 'open a query with a field',
    after: [connect],
    steps: [open('events.etcdlist')],
    most: { requests: 0 },
    shows: /"Run"/,
  },
  {
    action: 'open and save a query of Secrets',
    after: [connect],
    steps: [open('secrets.etcdlist'), save('secrets.etcdlist')],
    most: { requests: 0 },
    shows: /"Run"/,
  },
  {
    action: 'complete a query of Secrets',
    after: [connect, open('secrets.etcdlist')],
    steps: [atSelector('completion', 'secrets.etcdlist')],
    most: { requests: 1, refused: [1, 1, 0], secrets: 1 },
    shows: [/"items"/, /"items"/, /"web"/],
  },
  {
    action: 'hover over a selector of Secrets',
    after: [connect],
    steps: [open('secrets.sh'), atSelector('hover', 'secrets.sh')],
    most: { requests: 0 },
    shows: /Selects Secrets by.*Not counted/,
    isMain: true,
  },
  {
    action: 'hover over a token',
    after: [connect],
    steps: [hoverToken('continue: ')],
    most: { requests: 1 },
    shows: /Still valid on prod/,
    isMain: true,
  },
  {
    action: 'hover over a token of Secrets',
    after: [connect],
    steps: [hoverToken('GET /api/v1/namespaces/shop/secrets?limit=2&continue=')],
    most: { requests: 0 },
    shows: /Continues after Secret .* Not checked/,
    isMain: true,
  },
  {
    action: 'check a token in the Token tab',
    after: [connect],
    steps: [ask('etcdList/decodeToken', ({ token }) => ({ ...PODS, text: token, askEtcd: true }))],
    most: { requests: 1 },
    shows: /Still valid on prod/,
  },
  {
    action: 'open the panel',
    after: [connect],
    steps: [openPanel],
    most: { requests: 5, refused: [1, 0, 0] },
    shows: PANEL_CHOICES,
  },
  {
    action: 'open it again later',
    after: [connect, openPanel, tenMinutes],
    steps: [openPanel],
    most: { requests: [4, 5, 5] },
    shows: PANEL_CHOICES,
  },
  {
    action: 'type a label of Pods',
    after: [connect],
    steps: [typeSelector('pods', 'labelSelector', 'app=w')],
    most: { requests: 1 },
    shows: /"web"/,
  },
  {
    action: 'type a label of Events',
    after: [connect],
    steps: [typeSelector('events', 'labelSelector', 'app=w')],
    most: { requests: 2, keys: 600 },
    shows: /"web"/,
  },
  {
    action: 'type a field of Events',
    after: [connect],
    steps: [typeSelector('events', 'fieldSelector', 'type=Warning')],
    most: { requests: 0 },
    shows: /"Warning"/,
    isMain: true,
  },
  {
    action: 'run a list',
    after: [connect],
    steps: [runList(WARNINGS)],
    most: { requests: 4, keys: 37 },
    shows: /"returned":5/,
    isMain: true,
  },
  {
    action: 'run a list that finds nothing',
    after: [connect],
    steps: [runList(NO_EVENTS), ask('etcdList/checkMatches', inShop(NO_EVENTS))],
    most: { requests: 3, keys: 601 },
    shows: /"returned":0/,
  },
  {
    action: 'run a list of Secrets',
    after: [connect],
    steps: [runList(SECRETS)],
    most: { requests: [1, 1, 2], refused: [1, 1, 0], secrets: 1 },
    shows: adminSees(/"returned":1/),
  },
  {
    action: 'measure a list without a limit',
    after: [connect],
    steps: [ask('etcdList/measure', inShop())],
    most: { requests: 1 },
    shows: /"keys":"5"/,
  },
  {
    action: 'watch a list',
    after: [connect],
    steps: [watchPods],
    most: { requests: 1 },
    shows: /web-9/,
  },
  {
    action: 'copy a list as a command',
    after: [connect],
    steps: [ask('etcdList/commands', inShop())],
    most: { requests: 0 },
    shows: /kubectl get pods/,
  },
  {
    action: 'open a row',
    after: [connect],
    steps: [
      ask('etcdList/openObject', { resource: 'pods', key: POD_KEY, revision: '', reveal: false }),
    ],
    most: { requests: 1 },
    shows: /name: web-1/,
  },
  {
    action: 'open an object by its name',
    after: [connect],
    steps: [ask('etcdList/openNamedObject', { ...PODS, cluster: 'prod', name: 'web-1' })],
    most: { requests: 1 },
    shows: /name: web-1/,
  },
  {
    action: 'open the Explain tab',
    after: [connect],
    steps: [explain(WARNINGS, { measure: false })],
    most: { requests: 0 },
    shows: /from etcd/,
  },
  {
    action: 'measure in the Explain tab',
    after: [connect],
    steps: [explain(WARNINGS, { measure: true })],
    most: { requests: 9, refused: [1, 0, 0], keys: [1215, 1216, 1216] },
    shows: /35 keys/,
  },
  {
    action: 'check the workspace',
    after: [connect, open('service.yaml')],
    steps: [ask('etcdList/checkWorkspace', null)],
    most: { requests: [6, 31, 31] },
    shows: /"errors":0/,
  },
  {
    action: 'check a namespace',
    after: [connect],
    steps: [ask('etcdList/checkCluster', { namespace: 'shop', isConfirmed: false })],
    most: { requests: 29, refused: [10, 0, 0] },
    shows: [REFUSED, /2 of 2/, /2 of 2/],
  },
  {
    action: 'show the overview',
    after: [connect],
    steps: [ask('etcdList/overview', { runId: 'run', seconds: 1 })],
    most: { requests: [3, 3, 12], refused: [2, 2, 0], metrics: [2, 2, 7] },
    shows: [OFFERS_COUNT, OFFERS_COUNT, /is pods: about/],
  },
  {
    action: 'count every resource in the overview',
    after: [connect],
    steps: [ask('etcdList/overview', { runId: 'run', seconds: 1, mayCountAll: true })],
    most: {
      requests: [48, 76, 12],
      refused: [43, 50, 0],
      secrets: [1, 1, 0],
      metrics: [2, 2, 7],
      keys: [1, 1, 0],
    },
    shows: COUNTED,
  },
  {
    action: 'show the usage',
    after: [connect],
    steps: [ask('etcdList/usage', { runId: 'run', isExact: false })],
    most: { requests: 1, refused: [1, 1, 0], metrics: 1 },
    shows: [OFFERS_COUNT, OFFERS_COUNT, /is pods: about/],
  },
  {
    action: 'count every resource in the usage',
    after: [connect],
    steps: [ask('etcdList/usage', { runId: 'run', isExact: false, mayCountAll: true })],
    most: {
      requests: [46, 74, 1],
      refused: [42, 49, 0],
      secrets: [1, 1, 0],
      metrics: 1,
      keys: [1, 1, 0],
    },
    shows: COUNTED,
  },
  {
    action: 'show the metrics',
    after: [connect],
    steps: [
      ask('etcdList/contextMetrics', ({ kubeconfig }) => ({
        context: 'prod',
        kubeconfig,
        seconds: 1,
      })),
    ],
    most: { requests: [2, 2, 11], refused: [1, 1, 0], metrics: [1, 1, 6] },
    shows: adminSees(/two scrapes/),
  },
  {
    action: 'open an audit log',
    after: [connect],
    steps: [openAuditLog('audit.jsonl')],
    most: { requests: [3, 12, 12], refused: [2, 1, 0], metrics: 1 },
    shows: /(?=.*poller).*do not list Secrets/,
  },
  {
    action: 'open an audit log with 429s',
    after: [connect],
    steps: [openAuditLog('throttled.jsonl')],
    ...WITH_429S,
  },
  {
    action: 'work for half an hour',
    steps: [connect, open('service.yaml'), open('secrets.sh'), ...WORK, ...WORK, ...WORK],
    // Three of the tenant's four refusals are repeated after 15 minutes.
    most: { requests: [40, 85, 85], refused: [7, 1, 0], metrics: 1 },
    shows: /"Warning".*Still valid.*3 of 5/,
    isMain: true,
  },
];

const COMMANDS: Budget[] = [
  {
    ...inTerminal('get pods -n shop'),
    most: { requests: 2 },
    shows: /web-2/,
    isMain: true,
  },
  {
    ...inTerminal('get pods web-1 -n shop'),
    most: { requests: 1 },
    shows: /web-1/,
  },
  {
    ...inTerminal('get pods -n shop -w'),
    most: { requests: 7 },
    shows: /web-9/,
  },
  { ...inTerminal('get pods -n shop --contains=web-2'), most: { requests: 3 }, shows: /we kept 1/ },
  {
    ...inTerminal('get pods -n shop -l app=wbe'),
    most: { requests: 5 },
    shows: /Did you mean/i,
  },
  {
    ...inTerminal('get pods -n shop --server-counters'),
    most: { requests: [3, 3, 4], refused: [1, 1, 0], metrics: [1, 1, 2] },
    shows: /web-2/,
  },
  {
    ...inTerminal('get events -n shop --field-selector=type=Warning --limit=5'),
    most: { requests: 4, keys: 37 },
    shows: /35 keys/,
  },
  {
    ...inTerminal('get events -n shop --field-selector=reason=None'),
    most: { requests: 3, keys: 601 },
    shows: /600 keys/,
  },
  {
    ...inTerminal('get secrets -n shop'),
    most: { requests: [1, 1, 2], refused: [1, 1, 0], secrets: 1 },
    shows: adminSees(/login/),
  },
  {
    ...inTerminal('run pods.etcdlist'),
    most: { requests: 4 },
    shows: /web-2/,
  },
  {
    ...inTerminal('explain events -n shop --field-selector=type=Warning --limit=5'),
    most: { requests: 11, refused: [2, 1, 0], metrics: 1, keys: [1215, 1216, 1216] },
    shows: /35 keys/,
  },
  {
    ...inTerminal('token check TOKEN'),
    most: { requests: 1 },
    shows: /^ok/,
    isMain: true,
  },
  {
    ...inTerminal('lint service.yaml'),
    most: { requests: [30, 29, 29], refused: [10, 0, 0] },
    shows: /1 of 1/,
    isMain: true,
  },
  {
    ...inTerminal('lint -A'),
    most: { requests: 38, refused: [19, 0, 0] },
    shows: [REFUSED, /2 of 2/, /2 of 2/],
  },
  {
    ...inTerminal('resources'),
    most: { requests: 3, refused: [1, 1, 0], metrics: 1 },
    shows: /deployments/,
  },
  {
    ...inTerminal('metrics'),
    most: { requests: [2, 2, 6], refused: [1, 1, 0], metrics: [1, 1, 5] },
    shows: adminSees(/100 requests/),
  },
  {
    ...inTerminal('usage'),
    most: {
      requests: [9, 74, 1],
      refused: [7, 49, 0],
      secrets: [0, 1, 0],
      metrics: 1,
      keys: [0, 1, 0],
    },
    shows: [/403.*usage --yes/, /events 600/, /events 600/],
  },
  { ...inTerminal('usage pods -n shop'), most: { requests: 1 }, shows: /pods has \d+ objects/ },
  {
    ...inTerminal('usage --yes'),
    most: {
      requests: [46, 74, 1],
      refused: [42, 49, 0],
      secrets: [1, 1, 0],
      metrics: 1,
      keys: [1, 1, 0],
    },
    shows: [/Only namespace shop.*events 600/, /events 600/, /events 600/],
  },
  {
    ...inTerminal('overview --interval=1s'),
    most: {
      requests: [11, 76, 12],
      refused: [8, 50, 0],
      secrets: [0, 1, 0],
      metrics: [2, 2, 7],
      keys: [0, 1, 0],
    },
    shows: LARGEST,
  },
  { ...inTerminal('audit throttled.jsonl'), ...WITH_429S },
  {
    ...inTerminal('audit audit.jsonl'),
    most: { requests: [3, 12, 12], refused: [2, 1, 0], metrics: 1 },
    shows: /(?=.*poller).*do not list Secrets/,
    isMain: true,
  },
];

const MCP_TOOLS: Budget[] = [
  {
    action: 'MCP run_list',
    steps: [tool('run_list', { ...WARNINGS, namespace: 'shop', limit: 5 })],
    most: { requests: [11, 11, 12], refused: [3, 2, 0], metrics: [2, 2, 3], keys: [43, 44, 44] },
    shows: /event-134/,
    isMain: true,
  },
  {
    action: 'MCP explain',
    steps: [
      tool('explain', { query: 'list events -n shop --field-selector=type=Warning --limit=5' }),
    ],
    most: { requests: 11, refused: [2, 1, 0], metrics: 1, keys: [1215, 1216, 1216] },
    shows: /35 keys/,
  },
  {
    action: 'MCP lint',
    steps: [tool('lint', { cluster: true, paths: ['service.yaml'] })],
    most: { requests: [30, 29, 29], refused: [10, 0, 0] },
    shows: /"selectors": 1/,
  },
  {
    action: 'MCP usage',
    steps: [tool('usage')],
    most: {
      requests: [9, 74, 1],
      refused: [7, 49, 0],
      secrets: [0, 1, 0],
      metrics: 1,
      keys: [0, 1, 0],
    },
    shows: [/403.*usage --yes/, /"objects": 600/, /"objects": 600/],
  },
  {
    action: 'MCP overview',
    steps: [tool('overview', { seconds: 1 })],
    most: {
      requests: [11, 76, 12],
      refused: [8, 50, 0],
      secrets: [0, 1, 0],
      metrics: [2, 2, 7],
      keys: [0, 1, 0],
    },
    shows: LARGEST,
  },
  {
    action: 'MCP audit',
    steps: [tool('audit', { files: ['audit.jsonl'] })],
    most: { requests: 0 },
    shows: /poller/,
  },
  {
    action: 'MCP decode_token',
    steps: [tool('decode_token', { token: tokenAt('db-1\0') })],
    most: { requests: 0 },
    shows: /db-1/,
  },
];

export const BUDGETS: readonly Budget[] = [...EDITOR, ...COMMANDS, ...MCP_TOOLS];
