import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { beforeAll, expect, it } from 'vitest';
import { ResponseError } from 'vscode-jsonrpc/node';
import type { TOOLS } from '#cli/mcp/tools';
import { service } from '#test/objects/kubeObjects';
import { listOnAnySource, rowsOf, startClient, type Client } from '#test/processes/lspClient';
import { callTool, startCommand, type CommandOptions } from './command';
import { tokenAt } from './contextCluster';
import { FAULTS, useContextServer } from './contextServer';
import {
  asUser,
  auditPage,
  measuring,
  overviewPage,
  page,
  SELECTOR_LOG,
  usagePage,
} from './editorJobs';
import { Requests, sweep, type Case, type Gap, type Outcome } from './sweep';
import { inVirtualTime } from './virtualTime';

const MINUTE_MS = 60_000;
const NEVER_ENDED: Outcome = { code: undefined, answer: '', messages: '' };

const server = useContextServer();
const source = [`--kubeconfig=${server.kubeconfig}`];
const manifest = join(server.folder, 'service.json');
const auditLog = join(import.meta.dirname, '../../cli/queries/audit.jsonl');

beforeAll(() => {
  writeFileSync(manifest, JSON.stringify(service('web', { app: 'wbe' })));
});

const withoutTimes = (text: string): string =>
  text
    .replace(/\b(?:\d+ min )?\d[\d,.]* ?(?:µs|ms|s|min)\b/g, 'TIME')
    .replace(/("\w*(?:Ms|[sS]econds|At)": ?)[^,}\n]+/g, '$1TIME')
    .replace(/\b\d\d:\d\d:\d\d\b/g, 'TIME')
    .replace(/\b\d+ samples?\b/g, 'the samples of TIME')
    .replace(/ {2,}/g, '  ');

interface Setting extends CommandOptions {
  readonly hidesMetrics?: boolean;
  readonly limitMs?: number;
}

/** `work` registers what stops it with `onEnd`. */
type Work = (onEnd: (stop: () => unknown) => void, requests: Requests) => Promise<Outcome>;

const onContext =
  (work: Work, { hidesMetrics, limitMs = 10 * MINUTE_MS }: Setting = {}): Case['run'] =>
  async (requests) => {
    const close = server.serve(requests, hidesMetrics);
    const stops: (() => unknown)[] = [];
    const { code, answer, messages } =
      (await inVirtualTime(() => work((stop) => stops.push(stop), requests), { limitMs })) ??
      NEVER_ENDED;
    for (const stop of stops) await stop();
    close();
    return { code, answer: withoutTimes(answer), messages: withoutTimes(messages) };
  };

function command(line: string, setting: Setting = {}, ...files: string[]) {
  const words = line.split(' ');
  const run = onContext(async (onEnd) => {
    const started = startCommand([...words, ...files, ...source], setting);
    onEnd(() => started.interrupt());
    return { code: await started.ended, answer: started.stdout(), messages: started.stderr() };
  }, setting);
  const name = words.slice(0, words[0] === 'token' ? 2 : 1).join(' ');
  return { command: name, title: line, run };
}

/** Presses Ctrl-C when the output has `until`, or else after these minutes. */
function watching(until: RegExp, minutes: number): Case['run'] {
  const work: Work = async () => {
    const started = startCommand(['get', 'pods', '-A', '-w', '-o', 'name', ...source]);
    let code: number | undefined;
    void started.ended.then((ended) => (code = ended));
    for (let tenths = 0; tenths < 10 * minutes; tenths++) {
      await pause(MINUTE_MS / 10);
      if (code !== undefined || until.test(started.stdout())) break;
    }
    started.interrupt();
    return { code: await started.ended, answer: started.stdout(), messages: started.stderr() };
  };
  return onContext(work, { limitMs: (minutes + 1) * MINUTE_MS });
}

const tool = (name: keyof typeof TOOLS, input: object) => ({
  command: 'mcp',
  title: `the tool ${name}`,
  run: onContext(() => callTool(source, name, input)),
});

const noticesOf = ({ events }: Client): string[] =>
  events.flatMap(({ body }) => (body.kind === 'notice' ? body.text : []));

/** The request that connects is the first of each job. */
function editor(job: string, ask: (client: Client) => Promise<Outcome>) {
  const run = onContext(async (onEnd, requests) => {
    const client = await startClient();
    onEnd(() => client.stop());
    try {
      const { kubeconfig } = server;
      return await asUser(client, requests, async (user) => {
        await user.request('etcdList/connectContext', { context: 'prod', kubeconfig });
        // As a user does, wait until the status bar has read the metrics.
        await pause(1000);
        return ask(user);
      });
    } catch (error) {
      if (!(error instanceof ResponseError)) throw error;
      return { code: 1, answer: '', messages: lines([...noticesOf(client), error.message]) };
    }
  });
  return { command: `editor ${job}`, title: `the editor's ${job}`, run };
}

const lines = (texts: readonly unknown[]): string =>
  texts.map((each) => `${typeof each === 'string' ? each : JSON.stringify(each)}\n`).join('');

/** The rows are the texts that match. */
const rowsLike = (row: RegExp) => (answer: string) => answer.match(row) ?? [];
const PODS = rowsLike(/\b(?:db|web|zk)-\d\b/g);

const ETCD_PAGES: Gap = { request: /limit=1\b/, says: /not be inferred/ };
const VERSION: Gap = {
  request: /^\/version/,
  says: /version could not be read|\(unknown version, measured\)|not be inferred: .* in time/,
};
const NO_METRICS: Gap = { request: /^\/metrics/, says: /metrics could not be read/ };
const NO_SAMPLE: Gap = { request: /limit=/, says: /nothing was measured/ };
const NO_DEFINITION: Gap = { request: /customresourcedefinitions/, says: /columns .* are missing/ };
const NO_POD_HASH: Gap = { request: /^\/api\/v1$/, says: /holds\s+for\s+a\s+custom\s+resource/ };
const AGGREGATED_DEFINITION: Gap = {
  request: /customresourcedefinitions\/gauges/,
  harmless: 'the missing storage hash already shows that the API is aggregated',
};
const FAILED_DISCOVERY = /discovery failed for .*monitoring.*: the resource may be there/;
const BUILT_IN_VERSION: Gap = {
  request: /^\/apis\/(?!monitoring)[^/]+(?:\/v1)?$/,
  harmless: 'a built-in resource is listed in its usual version',
};

const failedGroups = (says: (group: string) => RegExp): Gap[] => [
  { request: /^\/apis\/apps\/v1$/, says: says('apps') },
  { request: /^\/apis\/monitoring[^/]*\/v1$/, says: says('monitoring') },
];
const FAILED_GROUPS = failedGroups((group) => new RegExp(`resources of .*${group}.* are missing`));

const OUTAGE = /did not answer|stopped answering|load is not judged|(?:cluster|etcd) is unknown/;
const orOutage = ({ source: words }: RegExp): RegExp => new RegExp(`${words}|${OUTAGE.source}`);
const WATCHED_SERVER: Gap[] = [
  { request: /^\/readyz/, says: orOutage(/readyz\s+could\s+not\s+be\s+read/) },
  { request: /dump_requests/, says: orOutage(/gave\s+no\s+answer/) },
  { request: /^\/metrics/, says: OUTAGE },
];
const FOR_STATUS_BAR: Gap = {
  request: /^\/(?:metrics|version)/,
  harmless: 'only the status bar and the cost of a list need it',
};

const OUTAGE_CHECK: Gap = {
  request: /^\/version/,
  harmless: 'after a timeout, it only updates the status bar',
};
const UNSAMPLED: Gap = { request: /limit=/, says: /a list could not be measured/ };

/** For a page whose reads have had all faults in the terminal. */
const FEW_FAULTS = ['503', 'silence'];

const metricsPage = page((client) => {
  const { kubeconfig } = server;
  return client.request('etcdList/contextMetrics', { context: 'prod', kubeconfig, seconds: 1 });
});

const cases: Case[] = [
  {
    ...command('get pods -A --chunk-size=2 -o name'),
    shows: /zk-0/,
    rows: PODS,
    gaps: [VERSION],
  },
  {
    ...command('get pods -n shop -l app=web --limit=2 --server-counters'),
    shows: /This tool sent \d extra request/,
    rows: PODS,
    gaps: [VERSION, ETCD_PAGES, { request: /^\/metrics/, says: /counters are unknown/ }],
  },
  {
    ...command('get pods -A --contains=web- --limit=2 -o name'),
    shows: /web-2/,
    rows: PODS,
    gaps: [VERSION],
  },
  { ...command('get pods web-1 -n shop -o yaml'), shows: /name: web-1/, rows: PODS },
  {
    ...command('get deployments -A -o json'),
    shows: /"Deployment"/,
    rows: rowsLike(/"Deployment"/g),
    gaps: [VERSION, BUILT_IN_VERSION],
  },
  {
    ...command('get smon -A -o kubectl'),
    shows: /APP/,
    rows: rowsLike(/^shop +web/gm),
    gaps: [VERSION, NO_DEFINITION],
    failsWith: FAILED_DISCOVERY,
  },
  {
    ...command('explain gauges.monitoring.coreos.com'),
    shows: /another\s+server/,
    gaps: [
      NO_METRICS,
      NO_POD_HASH,
      AGGREGATED_DEFINITION,
      { request: /^\/apis\/monitoring/, says: /nothing was measured/ },
    ],
  },
  {
    ...command('get pods -A -l app=wbe', { isTerminal: true }),
    shows: /Did you mean/i,
    gaps: [
      // Without the probe, or the version that it needs, the plan rests on the rules and says so.
      { request: /probe/, says: /by default|default settings|not be inferred/ },
      {
        ...VERSION,
        says: /version could not be read|by default|default settings|not be inferred/,
      },
      ETCD_PAGES,
      { request: /limit=8/, says: /labels could not be read/ },
    ],
  },
  {
    command: 'get',
    title: 'get -w',
    run: watching(/web-9/, 6),
    shows: /web-9/,
    rows: PODS,
    keepsRunning: true,
  },
  {
    ...command('run -', {
      stdin: 'GET /api/v1/pods?limit=2\n###\nGET /apis/apps/v1/deployments\n',
    }),
    shows: /web-1[^]*deployments/,
    rows: PODS,
    gaps: [VERSION, BUILT_IN_VERSION],
  },
  {
    ...command('token check --prefix=/registry/pods/', {}, tokenAt('shop/web-1\0')),
    shows: /^ok$/m,
  },
  {
    ...command('resources'),
    shows: /servicemonitors/,
    rows: rowsLike(/^(?:pods|services|namespaces)\b/gm),
    gaps: [{ request: /^\/metrics/, says: /counts are unknown/ }, ...FAILED_GROUPS],
  },
  { ...command('usage'), shows: /pods/ },
  { ...command('usage pods'), shows: /pods has 5 objects/ },
  { ...command('usage pods -n shpo'), shows: /shpo does not exist/ },
  {
    ...command('usage --top=0', { hidesMetrics: true }),
    title: 'usage without the right to read metrics',
    shows: /servicemonitors/,
    rows: rowsLike(/^(?:pods|services|namespaces)(?= {2})/gm),
    gaps: [
      ...FAILED_GROUPS,
      AGGREGATED_DEFINITION,
      { request: /limit=1/, says: /count\s+of\s[^]*is\s+unknown/ },
    ],
  },
  {
    ...command('lint --fail-on=warning', {}, manifest),
    shows: /wbe/,
    rows: rowsLike(/\[selects-no-pod\]/g),
    gaps: [{ request: /monitoring/, says: /Not checked.*servicemonitors/ }, BUILT_IN_VERSION],
  },
  {
    ...command('explain pods -l app=web --limit=2'),
    shows: /1\.34/,
    gaps: [NO_METRICS, NO_SAMPLE],
  },
  { ...command('audit', {}, auditLog), shows: /kubectl/, gaps: [NO_METRICS] },
  { ...command('metrics'), shows: /100 requests/, gaps: WATCHED_SERVER },
  {
    ...command('metrics --interval=1s'),
    shows: /between the two scrapes/,
    gaps: WATCHED_SERVER,
  },
  {
    ...command('overview --interval=1s'),
    shows: /pods/,
    gaps: WATCHED_SERVER,
  },
  {
    ...tool('run_list', { resource: 'pods', limit: 2 }),
    shows: /web-1/,
    rows: PODS,
    gaps: [
      VERSION,
      NO_SAMPLE,
      { request: /^\/metrics/, says: /counters are unknown|metrics could not be read/ },
    ],
  },
  { ...tool('usage', {}), shows: /pods/ },
  {
    ...editor('list', async (client) => {
      const query = { resource: 'smon', limit: '2' };
      const { failure } = await listOnAnySource(client, query, { follow: true, cells: true });
      return {
        code: failure ? 1 : 0,
        answer: lines(rowsOf(client)),
        messages: lines([...noticesOf(client), failure?.sentence ?? '']),
      };
    }),
    title: "the editor's list of a custom resource",
    shows: /"web"/,
    rows: rowsLike(/"name":"web"/g),
    gaps: [NO_DEFINITION, FOR_STATUS_BAR],
    failsWith: FAILED_DISCOVERY,
  },
  {
    ...editor('list', async (client) => {
      const query = { labelSelector: 'app=web', limit: '2' };
      const { failure } = await listOnAnySource(client, query, { follow: true });
      const cost = failure ?? (await client.request('etcdList/etcdCost', { listId: 'list' }));
      const names = rowsOf(client).map(({ name }) => name);
      return { code: failure ? 1 : 0, answer: lines(names), messages: lines([cost]) };
    }),
    shows: /web-3/,
    // The panel has no Stop while it works out etcd's pages.
    actions: ['Disconnect'],
    gaps: [
      { request: /limit=1\b|^\/version/, says: /"why":"(?:failed|timeout)"/ },
      { request: /^\/metrics/, says: /"settings":"defaults"/ },
    ],
    rows: PODS,
  },
  {
    ...editor('tree', async (client) => {
      const resources = await client.request('etcdList/storedResources', null);
      return { code: 0, answer: lines(resources), messages: '' };
    }),
    shows: /servicemonitors/,
    rows: rowsLike(/"(?:pods|services|namespaces)"/g),
    gaps: [
      // The tree says why a resource without `keys` has no count.
      { request: /^\/metrics/, says: /"pods"(?!.*"keys")/ },
      ...failedGroups((group) => new RegExp(`"failedGroups":.*${group}`)),
      FOR_STATUS_BAR,
    ],
  },
  {
    ...editor('completion', async (client) => {
      const field = 'labelSelector';
      const position = { resource: 'pods', namespace: '', field, text: 'app=', offset: 4 } as const;
      for (;;) {
        const found = await client.request('etcdList/completeSelector', position);
        const answer = lines(found.items.map(({ label, detail }) => `${label} ${detail}`));
        if (!found.isReading) return { code: 0, answer, messages: found.note ?? '' };
        await pause(10_000);
      }
    }),
    shows: /^zk/m,
    // Without a connection, completion rightly offers nothing.
    actions: ['Stop'],
    gaps: [{ request: /pods/, says: /^Cannot complete from the cluster/m }, FOR_STATUS_BAR],
  },
  {
    ...editor(
      'list',
      page((client) => listOnAnySource(client, { limit: '2' }, { follow: true })),
    ),
    title: "the editor's Fetch all",
    shows: /apiServer/,
    faults: [],
  },
  {
    ...editor('measuring', measuring),
    shows: /sample/,
    gaps: [
      {
        request: /^\/metrics/,
        says: /^Your API server .*(?:default settings|inferred|estimated)/m,
      },
    ],
    faults: FEW_FAULTS,
  },
  { ...editor('overview', overviewPage), shows: /pods/, gaps: WATCHED_SERVER, faults: FEW_FAULTS },
  { ...editor('usage', usagePage), shows: /pods/ },
  {
    ...editor('metrics', metricsPage),
    // The page has a connection of its own.
    actions: ['Stop'],
    shows: /between the two scrapes/,
    gaps: WATCHED_SERVER,
    faults: FEW_FAULTS,
  },
  {
    ...editor('audit', auditPage(SELECTOR_LOG)),
    shows: /kubectl/,
    gaps: [NO_METRICS, UNSAMPLED, OUTAGE_CHECK],
    faults: FEW_FAULTS,
  },
];

const NEEDS_ETCD = 'it refuses a context';

sweep({
  name: 'a context',
  faults: FAULTS,
  cases,
  withoutCase: {
    probe: NEEDS_ETCD,
    doctor: NEEDS_ETCD,
    history: NEEDS_ETCD,
    recover: NEEDS_ETCD,
    serve: NEEDS_ETCD,
    compare: NEEDS_ETCD,
    'editor compare': NEEDS_ETCD,
  },
  samplesPerCase: 3,
});

it('a quiet watch on a context does not time out', async () => {
  const { code, messages } = await watching(/never printed/, 20)(new Requests());
  expect(messages).not.toMatch(/warning|error/);
  expect(code).toBe(130);
});

it('audit advises --keys if the context refuses its metrics', async () => {
  const { messages } = await command('audit', { hidesMetrics: true }, auditLog).run(new Requests());
  expect(messages).toContain('--keys pods=');
  expect(messages).not.toContain('--context');
});

it('an anonymous audit does not name the context whose metrics failed', async () => {
  const requests = new Requests({ fault: '503', at: 2, isLasting: true });
  const { messages } = await command('audit --anonymize', {}, auditLog).run(requests);
  expect(messages).toContain('metrics could not be read');
  expect(messages).not.toContain('prod');
});

it.each([
  [false, /^a list could not be measured: .*503/m],
  [true, /^a list could not be measured$/m],
])("the editor's audit names a failed sample (anonymous: %s)", async (anonymize, warning) => {
  const requests = new Requests({ fault: '503', at: 5, isLasting: true });
  const { answer } = await editor('audit', auditPage(SELECTOR_LOG, anonymize)).run(requests);
  expect(answer).toMatch(warning);
});
