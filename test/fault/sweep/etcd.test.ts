import { setTimeout as pause } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { utf8 } from '#common/cluster/bytes';
import { encodeContinue } from '#engine/store/tokens/continueToken';
import { service } from '#test/objects/kubeObjects';
import { listOnAnySource, rowsOf, type Client } from '#test/processes/lspClient';
import {
  auditPage,
  comparePage,
  measuring,
  overviewPage,
  SELECTOR_LOG,
  usagePage,
} from './editorJobs';
import { command, editor, lines, served, tool, watch } from './etcdJobs';
import { FAULTS } from './etcdProxy';
import { Requests, sweep, type Case, type Gap, type Outcome } from './sweep';

/** The rows are the texts that match. */
const rowsLike = (row: RegExp) => (answer: string) => answer.match(row) ?? [];
const PODS = rowsLike(/\b(?:db|web)-\d\d\b/g);
const EVENTS = rowsLike(/^\w+ .*/gm);
const CUSTOM = rowsLike(/\b(?:gear|gateway|friday|web)\b/g);

const TOKEN = encodeContinue(utf8('/registry/pods/shop/db-10\0'), utf8('/registry/pods/'), 20n);

/** A compaction rightly changes an answer about the past, which must then say so in these words. */
function aboutThePast(each: Case, says: RegExp): Case[] {
  const others = FAULTS.map(({ name }) => name).filter((name) => name !== 'compaction');
  const rest = { ...each, rows: () => [], allClear: undefined };
  const gaps = [{ request: /./, says }];
  return [
    { faults: others, ...each },
    { ...rest, title: `${each.title}, during a compaction,`, faults: ['compaction'], gaps },
  ];
}

const list = (query: object) => async (client: Client) => {
  const { failure } = await listOnAnySource(client, query, { follow: true });
  const notices = client.events.flatMap(({ body }) => (body.kind === 'notice' ? body : []));
  const answer = lines(rowsOf(client).map(({ name }) => name));
  return { code: failure ? 1 : 0, answer, messages: lines([...notices, failure?.sentence ?? '']) };
};

async function complete(client: Client): Promise<Outcome> {
  const field = 'labelSelector';
  const position = { resource: 'pods', namespace: '', field, text: 'app=', offset: 4 } as const;
  for (;;) {
    const found = await client.request('etcdList/completeSelector', position);
    const answer = lines(found.items.map(({ label, detail }) => `${label} ${detail}`));
    if (!found.isReading) return { code: 0, answer, messages: found.note ?? '' };
    await pause(10_000);
  }
}

const SERVER: Gap[] = [
  {
    request: /^Status/,
    says: /versions of etcd and Kubernetes are unknown|warning: etcd at ENDPOINT/,
  },
  // An error of etcd's own still proves that it has RangeStream.
  { request: /^RangeStream \/registry\/ /, says: /RangeStream is unknown|etcdserver:/ },
  { request: /kube-apiserver-/, says: /version and flags are unknown/ },
];
const MEMBERS: Gap = { request: /^MemberList/, harmless: 'this etcd has no other member to name' };
const USAGE: Gap[] = [
  { request: /^Status/, says: /Database of ENDPOINT: no answer|Alarms may be missing/ },
  MEMBERS,
  {
    request: /^Range (?:\\0|\/app|\/registry0)/,
    says: /keys outside the storage root could not be read/,
  },
];
const REPORT = { shows: /pods/, gaps: USAGE };
const HISTORY_LOST = /since revision LATEST|history is unknown|compacted/;
const NO_SAMPLE: Gap = { request: /pods/, says: /a list could not be measured/ };
const NO_HINT: Gap = { request: /./, says: /could not check whether/ };

/** Its output does not name the oldest revision, so the answer of a compacted etcd is right too. */
function orCompacted(each: Case): Case {
  let compacted: Promise<Outcome> | undefined;
  const first = new Requests({ fault: 'compaction', at: 1, isLasting: false });
  const alsoRight: Case['alsoRight'] = async ({ fault }) =>
    fault === 'compaction' ? (compacted ??= each.run(first)) : undefined;
  return { ...each, alsoRight };
}

/** For another form of a long job, whose reads have had all faults. */
const ONE_FAULT = ['error'];

const cases: Case[] = [
  { ...command('get pods -A --chunk-size=6 -o name'), shows: /web-21/, rows: PODS },
  { ...command('get pods -A --chunk-size=0 -o json'), shows: /web-21/, rows: PODS },
  {
    ...command('get pods -n shop -l app=web --limit=2 --explain'),
    shows: /web-12/,
    rows: PODS,
    // A sample of two revisions does not place the matches, so it gives only an estimate.
    gaps: [{ request: /pods/, says: /examined .* than estimated/ }],
  },
  {
    ...command('get pods -A --serve-from=watch-cache -o name'),
    shows: /web-21/,
    rows: PODS,
    gaps: [
      { request: /^Status/, says: /version is unknown/ },
      { request: /^Watch/, harmless: 'the filled cache already has the latest revision' },
    ],
  },
  { ...command('get pods web-12 -n shop -o yaml'), shows: /web-12/, rows: PODS },
  {
    ...command('get pods -A -l app=wbe', { isTerminal: true }),
    shows: /Did you mean/i,
    gaps: [{ request: /pods/, says: /stored labels could not be read/ }],
  },
  { ...command('get pods -A --root=/other'), shows: /--root/, gaps: [NO_HINT] },
  { ...command('get wd -A -o name'), shows: /gear/, rows: CUSTOM },
  { ...command('get ipaddresses -A -o name'), shows: /gateway/, rows: CUSTOM },
  { ...command('get deploy -A -o name'), shows: /friday/, rows: CUSTOM },
  { ...command('get /app'), shows: /is a key too/, rows: rowsLike(/^\/app\S*/gm), gaps: [NO_HINT] },
  {
    command: 'get',
    title: 'get -w',
    run: watch(7),
    shows: /web-31/,
    rows: EVENTS,
    gaps: [{ request: /./, says: /the watch broke|410 Gone/ }],
  },
  {
    ...command('run -', { stdin: 'GET /api/v1/pods?limit=2\n\n###\n\nGET /api/v1/services\n' }),
    shows: /db-10[^]*services/,
    rows: PODS,
  },
  { ...command('token check --prefix=/registry/pods/', {}, TOKEN), shows: /^ok$/m },
  orCompacted({
    ...command('probe'),
    shows: /RangeStream: supported/,
    gaps: [{ request: /^RangeStream/, says: /RangeStream: unknown/ }, MEMBERS],
  }),
  {
    ...command('doctor'),
    shows: /ok +RangeStream/,
    gaps: [{ request: /^RangeStream/, says: /Support is unknown/ }, MEMBERS],
  },
  { ...command('resources'), shows: /widgets/, rows: rowsLike(/^[a-z]\S+/gm) },
  {
    ...command('resources --storage --yes'),
    shows: /widgets/,
    rows: rowsLike(/^[a-z]\S+/gm),
    gaps: [{ request: /./, says: /compacted during the read/ }],
  },
  ...aboutThePast({ ...command('usage'), shows: /pods/, gaps: USAGE }, HISTORY_LOST),
  { ...command('usage pods -n shop'), ...REPORT, faults: ONE_FAULT },
  { ...command('usage -o csv'), shows: /pods/, gaps: USAGE, faults: ONE_FAULT },
  ...aboutThePast(
    orCompacted({ ...command('overview'), ...REPORT, faults: ONE_FAULT }),
    HISTORY_LOST,
  ),
  ...['history configmaps -A', 'history configmaps settings -n shop -o json'].flatMap((line) =>
    aboutThePast(
      { ...command(line), shows: /settings/, rows: rowsLike(/created|changed|deleted/g) },
      /compacted|(?:begins at revision |"oldestRevision": ")LATEST/,
    ),
  ),
  ...aboutThePast(
    orCompacted({
      ...command('recover configmaps -n shop'),
      shows: /lost-2/,
      rows: rowsLike(/lost-\d/g),
    }),
    /compacted|begins at revision LATEST/,
  ),
  {
    ...command('lint --live -', { stdin: JSON.stringify(service('db', { app: 'bd' })) }),
    shows: /bd/,
  },
  { ...command('explain pods -l app=web --limit=2'), shows: /1\.30/, gaps: SERVER },
  { ...command('explain pods -l app=web --limit=2 --measure'), shows: /1\.30/, gaps: SERVER },
  { ...command('audit', {}, SELECTOR_LOG), shows: /kubectl/, gaps: [...SERVER, NO_SAMPLE] },
  { ...command('compare pods -A --limit=6 --to-the-end --repeat=1 --yes'), shows: /stream/ },
  { ...served('/version'), shows: /v1\.30\.2/ },
  {
    ...served('/apis/example.com/v1'),
    shows: /widgets/,
    rows: rowsLike(/"name":"\w+"/g),
    faults: ONE_FAULT,
  },
  { ...served('/api/v1/pods?labelSelector=app%3Dweb&limit=3'), shows: /web-18/, rows: PODS },
  { ...served('/apis/example.com/v1/namespaces/shop/widgets/gear'), shows: /gear/, rows: CUSTOM },
  { ...served('/api/v1/namespaces/shop/pods?watch=true'), shows: /web-31/, rows: EVENTS },
  {
    ...tool('run_list', { resource: 'pods', limit: 2 }),
    shows: /Your API server \(Kubernetes 1\.30[^]*db-10/,
    rows: PODS,
  },
  { ...tool('explain', { query: 'GET /api/v1/pods?limit=2' }), shows: /etcd/, gaps: SERVER },
  { ...tool('usage', {}), shows: /pods/, gaps: USAGE, faults: ONE_FAULT },
  { ...editor('list', 'list', list({ limit: '6' })), shows: /web-21/, rows: PODS },
  {
    ...editor('list', 'list of a custom resource', list({ resource: 'ipaddresses' })),
    shows: /gateway/,
    rows: CUSTOM,
  },
  {
    ...editor('tree', 'tree', async (client) => {
      const prefix = '/registry/pods/';
      const answer = lines([
        ...(await client.request('etcdList/storedResources', null)),
        await client.request('etcdList/storedNamespaces', { prefix }),
        await client.request('etcdList/storedSize', { prefix }),
        await client.request('etcdList/keyLevel', { prefix: '/app/' }),
      ]);
      return { code: 0, answer, messages: '' };
    }),
    shows: /widgets[^]*shop[^]*app\/b/,
    rows: rowsLike(/^.+/gm),
  },
  {
    ...editor('completion', 'completion', complete),
    shows: /^web/m,
    // Without a connection, completion rightly offers nothing.
    actions: ['Stop'],
    gaps: [{ request: /./, says: /Cannot complete/ }],
  },
  {
    ...editor('measuring', 'measuring', measuring),
    shows: /1\.30/,
    gaps: SERVER,
    faults: ONE_FAULT,
  },
  { ...editor('overview', 'overview', overviewPage), ...REPORT, faults: ONE_FAULT },
  { ...editor('usage', 'usage', usagePage), ...REPORT, faults: ONE_FAULT },
  {
    ...editor('audit', 'audit', auditPage(SELECTOR_LOG)),
    shows: /kubectl/,
    gaps: [...SERVER, NO_SAMPLE],
    faults: ONE_FAULT,
  },
  { ...editor('compare', 'compare', comparePage), shows: /stream/, faults: ONE_FAULT },
];

const VERSION_READ = /(?:kube-apiserver-|ranges\/servicenodeports)(?: |$)/;
const IGNORE_VERSION = /^editor (?:list|tree|completion|overview|usage)$/;

/** Without the last compaction's revision, nothing proves who serves the later pages. */
const BOTH_FIGURES: Gap = {
  request: /compact_rev_key/,
  says: /if any Pod changed|if its cache still has the revision/,
};

/** Lists read the stored version after their rows, and the editor reads it when it connects. */
function withVersionGap(each: Case): Case {
  const gap: Gap = IGNORE_VERSION.test(each.command)
    ? { request: VERSION_READ, harmless: 'this job says nothing about the API server' }
    : {
        request: VERSION_READ,
        says: /version could not be read|unknown version|assume|version and flags are unknown/,
      };
  return { ...each, gaps: [gap, BOTH_FIGURES, ...(each.gaps ?? [])] };
}

sweep({
  name: 'an etcd',
  faults: FAULTS,
  cases: cases.map(withVersionGap),
  withoutCase: {
    metrics: 'it reads a file or a context',
    'editor metrics': 'it reads a file or a context',
  },
  samplesPerCase: 1,
});

it('a quiet watch on an etcd does not time out', async () => {
  const { code, answer, messages } = await watch(300)(new Requests());
  expect(messages).not.toMatch(/warning|error/);
  expect(answer).toContain('ADDED web-31');
  expect(code).toBe(0);
});
