import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { shareText } from '#common/text/figures';
import { DUMP_PATH, type RequestSample } from '#engine/scrape/live/requestsInFlight';
import { ScrapeReader } from '#engine/scrape/read/scrapeReader';
import type { ServerHealth } from '#engine/scrape/live/serverHealth';
import type { ServerReading } from '#engine/scrape/live/serverReading';
import { serverUsage } from '#engine/scrape/storage/serverUsage';
import { STORAGE_ROLES } from '#engine/scrape/names/storageRoles';
import type { EtcdUsage } from '#protocol/reports/etcdUsage';
import type { Overview } from '#protocol/reports/overview';
import { anonymizeReading } from '#diagnosis/overview/anonymizeReading';
import { accountBars } from '#diagnosis/overview/overviewBars';
import { overviewReport } from '#diagnosis/overview/overviewReport';
import { etcdUsage, resourceUsage } from '#test/reports/etcdUsage';
import { recordedScrape, type ScrapeName } from '../../../drill/recording';
import { read } from '../../engine/scrape/texts';

const ready: ServerHealth = {
  readiness: { isReady: true, answers: 1, failures: 0, failedChecks: [] },
  stalled: [],
};

const sampleOf = (sightingsOf: Readonly<Record<string, number>>): RequestSample => ({
  samples: 60,
  seen: Object.entries(sightingsOf).map(([user, sightings]) => ({
    user,
    verb: 'list',
    resource: 'pods',
    subresource: '',
    samples: [...Array(sightings).keys()],
    sightings,
    requests: sightings,
  })),
});

/** Each name that a user may choose has `acme` in it. */
function drillReading(release: string, health = ready): ServerReading {
  const text = (name: ScrapeName): string =>
    readFileSync(recordedScrape(release, name), 'utf8')
      .replaceAll('secrets', 'acmes')
      .replace(/flow_schema="/g, '$&acme-')
      .replace(/git_version="v[\d.]+/, '$&-acme');
  const storage = new ScrapeReader('acme', STORAGE_ROLES);
  storage.push(text('after'));
  const sample = sampleOf({ 'system:serviceaccount:acme:acme': 50, 'ann@acme.example': 3 });
  return {
    name: 'acme',
    namespace: 'acme',
    serverUsage: serverUsage(storage.end()),
    scrapes: { older: [read(text('before'))], newer: [read(text('after'))], sample, health },
  };
}

describe.each(['1.31.4', '1.34.3'])('anonymizing the drill on %s', (release) => {
  it('leaves no name, and changes no finding and no figure', () => {
    const reading = drillReading(release);
    const [plain, hidden] = [overviewReport(reading), overviewReport(anonymizeReading(reading))];
    const judged = ({ health, parts }: Overview) => [
      health,
      parts.map(({ status, findings, bars }) => [
        status,
        findings.map(({ kind, basis, severity, reason }) => [kind, basis, severity, reason]),
        bars?.rows.map(({ figure }) => figure),
      ]),
    ];
    expect(JSON.stringify(plain)).toContain('acme/acme');
    expect(JSON.stringify(hidden)).not.toContain('acme');
    expect(judged(hidden)).toEqual(judged(plain));
  });
});

it.each([
  ['a slow server', 300, 0, ['Gets of Pods took 100 % of request time.']],
  ['a slow etcd', 300, 290, ['Gets of Pods took 100 % of request time.']],
  ['a fast server', 0.3, 0, []],
])('says where the time went only if it was slow: %s', (_, seconds, etcdSeconds, notes) => {
  const labels = 'group="",resource="pods"';
  const scrape = (n: number) =>
    read(`apiserver_request_total{code="200",${labels},verb="GET"} ${n * 100}
apiserver_request_duration_seconds_count{${labels},verb="GET"} ${n * 100}
apiserver_request_duration_seconds_sum{${labels},verb="GET"} ${n * seconds}
etcd_request_duration_seconds_count{${labels},operation="get"} ${n * 100}
etcd_request_duration_seconds_sum{${labels},operation="get"} ${n * etcdSeconds}
`);
  const scrapes = { older: [scrape(1)], newer: [scrape(2)], health: ready };
  const { parts } = overviewReport({ ...drillReading('1.34.3'), scrapes });
  const load = parts.find(({ question }) => question === 'load');
  expect(load?.notes.filter((note) => note.includes('of request time'))).toEqual(notes);
});

it('shows Events below the largest resources, since the server does not tell their size', () => {
  const storage = new ScrapeReader('a', STORAGE_ROLES);
  for (const resource of ['events', 'pods', 'nodes', 'secrets', 'services', 'configmaps']) {
    const labels = `{group="",resource="${resource}"}`;
    const bytes = resource === 'events' ? -1 : 900;
    storage.push(`apiserver_resource_objects${labels} 100\n`);
    storage.push(`apiserver_resource_size_estimate_bytes${labels} ${bytes}\n`);
  }
  const { parts } = overviewReport({ name: 'a', serverUsage: serverUsage(storage.end()) });
  const rows = parts.find(({ question }) => question === 'usage')?.bars?.rows;
  expect(rows?.slice(4)).toMatchObject([{ name: 'events', figure: { text: 'unknown' } }]);
});

it.each([
  [[], 'No resources to show'],
  [[resourceUsage('pods', 9000)], 'Largest resources'],
])('announces the largest resources only if there are any (%#)', (resources, title) => {
  const [part] = overviewReport({ name: 'a', etcdUsage: etcdUsage(resources) }).parts;
  expect(part?.bars?.title).toBe(title);
  expect(part?.bars?.rows).toHaveLength(resources.length);
});

it('anonymizes errors, failed checks, and fields that it does not know', () => {
  const stalled = [{ user: 'acme', verb: 'get', resource: 'pods.acme.io', count: 5, ageMs: 9000 }];
  const health: ServerHealth = {
    readiness: { isReady: false, answers: 1, failures: 1, failedChecks: ['etcd', 'hook/acme'] },
    outage: { at: 0, failedRequests: 2, path: '/metrics', error: 'acme:443', before: stalled },
    stalled,
    whyIncomplete: 'acme does not answer',
  };
  const reading = { name: 'acme', scrapes: { older: [], newer: [], health }, later: ['acme'] };
  const hidden = anonymizeReading(reading);
  expect(JSON.stringify(hidden)).not.toContain('acme');
  expect(overviewReport(hidden).parts[0]?.findings[0]?.reason).toBe('etcd-check-fails');
});

it.each([
  [{ kind: 'Acme' }, { kind: 'kind-1' }],
  [{ kind: 'Pod' }, { kind: 'Pod' }],
  [{ kind: 'exact' }, { kind: 'exact' }],
  [{ path: '/apis/acme.example/v1beta1/acmes' }, { path: '/apis/name-1/v1beta1/name-2' }],
  [{ path: '/api/v1/pods' }, { path: '/api/v1/pods' }],
  [{ path: DUMP_PATH }, { path: DUMP_PATH }],
])('anonymizes %j as %j', (given, hidden) => {
  expect(anonymizeReading({ name: 'acme', ...given })).toMatchObject(hidden);
});

it('still says which member an alarm belongs to, and what the control plane writes', () => {
  const anonymized = (usage: EtcdUsage): Overview =>
    overviewReport(anonymizeReading({ name: 'acme', etcdUsage: usage }));
  const members = [{ id: 'a1', endpoint: undefined, clientUrl: undefined, isLeader: true }];
  const alarms = [{ alarm: 'NOSPACE', memberId: 'a1' }];
  expect(anonymized(etcdUsage([], { members, alarms })).blindSpots).toContainEqual(
    expect.stringMatching(/^The alarm belongs to member member-1,/),
  );
  for (const resource of ['compact_rev_key', '/registry/peerserverleases/', '/registry/ranges/']) {
    const key = { key: resource, resource, namespace: '', name: '', isOutside: false };
    const mostRewritten = [{ ...key, writes: 100, bytes: 9000, isDeleted: false }];
    const usage = etcdUsage([resourceUsage(resource, 100, [], 9000)], { mostRewritten });
    expect(anonymized(usage).parts[0]?.findings).toEqual([]);
  }
});

it('gives each finding a title, and each share the value that its text shows', () => {
  const { parts } = overviewReport(drillReading('1.34.3'));
  const titles = parts.flatMap(({ findings }) => findings.map(({ title }) => typeof title));
  expect(new Set(titles)).toEqual(new Set(['string']));
  const table = parts.find(({ question }) => question === 'usage')!.tables[0]!;
  const share = table.rows[0]!.cells[table.columns.findIndex(({ header }) => header === 'Share')]!;
  expect(share.text).toBe(shareText(Number(share.value), 1));
});

describe('the bars of the accounts', () => {
  const lengths = (sightings: Record<string, number>, progress: number) =>
    accountBars({ sample: sampleOf(sightings), progress })?.rows.map(({ length }) => length);

  it('grow to their shares, and join similar accounts', () => {
    const sightings = { ann: 10, 'agent-1': 15, 'agent-2': 15 };
    expect(lengths(sightings, 0.5)).toEqual([0.375, 0.125]);
    expect(lengths(sightings, 1)).toEqual([0.75, 0.25]);
  });

  it('stay short and give no share for a stray request', () => {
    expect(accountBars({ sample: sampleOf({ ann: 1 }), progress: 1 })?.rows).toMatchObject([
      { length: 0.1, figure: { text: 'seen 1 time' } },
    ]);
  });
});

it('tells an account that may read only its namespace what still works', () => {
  const refused = { isForbidden: true, why: 'forbidden' };
  const reading = { name: 'prod', namespace: 'shop', health: ready };
  const overview = overviewReport({ ...reading, noUsage: refused, scrapes: refused });
  expect(overview).toMatchObject({ namespace: 'shop', parts: [] });
  expect(overview.missing).toMatch(
    /load and storage are not shown.* in namespace shop, and see what that costs\.$/,
  );
  expect(overview.health[0]?.status).toBe('healthy');
});
