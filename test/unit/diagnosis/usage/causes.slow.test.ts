import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { usageJson } from '#cli/usage/etcdFormats';
import { printUsage } from '#cli/usage/printUsage';
import { utf8 } from '#common/cluster/bytes';
import { systemClock } from '#common/time/clock';
import { connect } from '#engine/etcd/connect';
import { EtcdError } from '#engine/etcd/errors';
import type { EtcdReader, MemberStatus } from '#engine/etcd/interfaces';
import type { RewrittenObject } from '#protocol/reports/etcdUsage';
import { etcdReport } from '#diagnosis/usage/etcdReport';
import { startDemoEtcd, type DemoEtcd } from '#engine/sources/demo/demoEtcd';
import { explainUsage } from '#engine/sources/usage/cause/explainUsage';
import { overriding } from '#test/etcd/readerOverride';
import { expectShortCards } from '../shortCards';

let etcd: DemoEtcd;
let reader: EtcdReader;
let writtenBytes: number;

const times = (count: number, each: (i: number) => void): void => {
  for (let i = 0; i < count; i++) each(i);
};

function put(key: string, value: string): bigint {
  writtenBytes += key.length + value.length;
  return etcd.store.put(utf8(key), utf8(value));
}

const managed = (manager: string, fieldsV1: object) => ({ manager, operation: 'Update', fieldsV1 });

/** `path` is `RESOURCE/NAMESPACE/NAME`. */
function write(path: string, kind: string, body: object, metadata: object = {}): bigint {
  const [, namespace, name] = path.split('/');
  const object = { apiVersion: 'v1', kind, metadata: { name, namespace, ...metadata }, ...body };
  return put(`/registry/${path}`, JSON.stringify(object));
}

function writeMap(path: string, bytes: number, tick = 0): bigint {
  const managedFields = [
    managed('installer', { 'f:data': { 'f:blob': {} } }),
    managed('ticker', { 'f:data': { 'f:tick': {} } }),
  ];
  const data = { blob: 'x'.repeat(bytes), tick: String(tick) };
  return write(`configmaps/${path}`, 'ConfigMap', { data }, { managedFields });
}

beforeEach(async () => {
  etcd = await startDemoEtcd({ logCalls: false });
  reader = connect({ endpoints: [etcd.endpoint], clock: systemClock });
  writtenBytes = 0;
  times(100, (i) => write(`pods/web/p${i}`, 'Pod', { spec: { hostname: 'h'.repeat(2000) } }));
});
afterEach(async () => {
  reader.close();
  await etcd.stop();
});

interface UsageJson {
  verdict: { cause: string; sentences: string[] };
  remedies: { text: string; commands: string[] }[];
  history: { deletedBytes: number; exact: boolean } | null;
  alarms: object[];
  outside: object[];
  families: { name: string }[];
  largestObjects: { key: string }[];
  mostRewritten: Pick<RewrittenObject, 'key' | 'bytes' | 'revisions'>[];
  notes: string[];
}

async function explain(status: Partial<MemberStatus> = {}, resource = '', namespace = '') {
  const size = BigInt(Math.round(1.2 * writtenBytes));
  const sizes = { dbSizeBytes: size, dbSizeInUseBytes: size };
  const report = await explainUsage(
    {
      reader: overriding(reader, {
        status: async (endpoint) => ({ ...(await reader.status(endpoint)), ...sizes, ...status }),
      }),
      root: '/registry',
      encryption: undefined,
      features: undefined as never,
      definitions: new Map(),
      servedBuiltIns: new Set(),
    },
    {
      signal: new AbortController().signal,
      isExact: false,
      onProgress: () => undefined,
      scope: { resource, namespace },
    },
  );
  const json = JSON.parse(usageJson(report)) as UsageJson;
  const described = etcdReport(report, { top: undefined });
  expectShortCards(described.findings);
  const text = printUsage(described);
  return { ...json, report, text, first: json.verdict.sentences[0] };
}

describe('the first sentence', () => {
  it('gives no advice although leases are most of a small etcd', async () => {
    times(2000, (i) => write('leases/kube-system/scheduler', 'Lease', { pad: `${i}`.padEnd(400) }));
    const { first, remedies } = await explain();
    expect(first).toMatch(
      /^The Lease kube-system\/scheduler takes .* mostly with etcd's old revisions\.$/,
    );
    expect(remedies).toEqual([]);
  });

  it('names a lease that really takes the space', async () => {
    times(2000, (i) => write('leases/kube-system/hot', 'Lease', { pad: `${i}`.padEnd(4000) }));
    expect((await explain()).first).toMatch(/^The revisions of Lease kube-system\/hot take /);
  });

  it('names a rewritten object, the owner of the changing field, and that field', async () => {
    let last = 0n;
    times(300, (i) => (last = writeMap('ops/state', 20_000, i)));
    const { first, mostRewritten } = await explain();
    expect(first).toMatch(
      /^The revisions of ConfigMap ops\/state take about 9\d % .*: 300 writes of 20.3 kB by ticker, and only data.tick changes\.$/,
    );
    expect(mostRewritten[0]?.revisions).toEqual([String(last - 1n), String(last)]);
  });

  it('gives a rewritten object the same share in its card and its row', async () => {
    times(12, (i) => writeMap('ops/state', 200_000, i));
    const { first, report } = await explain();
    const { findings, objects } = etcdReport(report, { top: 'page' });
    const row = objects.find(({ cells }) => cells[0]?.text === 'state');
    expect(row?.cells.map(({ text }) => text)).toContain('92 %');
    expect(findings[0]?.figures[0]).toBe('about 92 % of the data (2.4 MB)');
    expect(first).toContain('about 92 %');
  });

  it('names thousands of objects that are each rewritten a little', async () => {
    times(4, (tick) => {
      times(1500, (i) => writeMap(`ci/job-${i}`, 2000, tick));
    });
    expect((await explain()).first).toMatch(
      /rewritten objects .*: 1,500 configmaps \(named job-\*\) in ci, such as job-\d+ with 4 writes .* by ticker/,
    );
  });

  it.each([
    ['one after the other', 1],
    ['all at once', 1200],
  ])('names objects that were deleted %s', async (_, batch) => {
    times(1200 / batch, (round) => {
      const paths = Array.from({ length: batch }, (_, i) => `ci/run-${round}-${i}`);
      for (const path of paths) writeMap(path, 5000);
      for (const path of paths) etcd.store.delete(utf8(`/registry/configmaps/${path}`));
    });
    const { first, history, report } = await explain();
    expect(first).toMatch(/deleted objects .*configmaps \(named run-\*\) in ci.* by installer/);
    expect(Math.abs((history?.deletedBytes ?? 0) / (1200 * 5300) - 1)).toBeLessThan(0.1);
    expect(report.resources.at(-1)).toMatchObject({ resource: 'configmaps', keys: 0 });
  });

  it('names a few huge objects among many small ones', async () => {
    times(500, (i) => writeMap(`dash/board-${i}`, i % 100 === 50 ? 900_000 : 100));
    const { first, largestObjects } = await explain();
    expect(first).toMatch(/^Large objects .*: 5 configmaps of 900.3 kB each in dash.* installer/);
    expect(largestObjects[0]?.key).toMatch(/board-\d50$/);
  });

  it('advises nothing about the large CRDs of a small database', async () => {
    const path = '/registry/apiextensions.k8s.io/customresourcedefinitions';
    times(10, (i) => put(`${path}/kind${i}s.example.com`, 'x'.repeat(550_000)));
    const { verdict, remedies } = await explain();
    expect([verdict.cause, remedies]).toEqual(['largeObjects', []]);
  });

  it('names a Helm release', async () => {
    times(60, (i) => put(`/registry/secrets/shop/sh.helm.release.v1.cart.v${i}`, 'x'.repeat(1e5)));
    expect((await explain()).first).toMatch(/^The revisions of Helm release cart in shop .* 60 /);
  });

  it.each([
    [20, 30, 10],
    [60, 10, 3],
  ])('sums %d Helm releases of %d revisions, and advises %d', async (releases, revisions, max) => {
    times(releases * revisions, (i) => {
      const name = `sh.helm.release.v1.app.v${Math.floor(i / releases) + 1}`;
      put(`/registry/secrets/team-${i % releases}/${name}`, 'x'.repeat(10_000));
    });
    const { first, remedies } = await explain();
    expect(first).toMatch(`The revisions of ${releases} Helm releases take `);
    expect(remedies[0]?.text).toContain(`--history-max ${max} `);
  });

  it.each([
    [10, 30, true],
    [30, 10, false],
  ])(
    'names a small share of %d Helm releases of %d revisions: %s',
    async (count, each, isNamed) => {
      times(count * each, (i) => {
        const name = `sh.helm.release.v1.app.v${Math.floor(i / count) + 1}`;
        put(`/registry/secrets/team-${i % count}/${name}`, 'x'.repeat(20_000));
      });
      times(1000, (i) => put(`/registry/pods/n${i % 50}/p${i}`, 'x'.repeat(25_000)));
      expect((await explain()).text.includes('Helm releases keep many revisions')).toBe(isNamed);
    },
  );

  it('advises no limit for Helm releases of two revisions', async () => {
    times(600, (i) =>
      put(`/registry/secrets/a/sh.helm.release.v1.r${i >> 1}.v${i}`, 'x'.repeat(1e4)),
    );
    expect((await explain()).text).not.toContain('--history-max');
  });

  it('names the reason and reporter of an Event flood', async () => {
    const event = { reason: 'Denied', source: { component: 'guard' }, message: 'm'.repeat(4000) };
    times(1500, (i) => write(`events/n${i % 9}/pod${i}.17a`, 'Event', event));
    expect((await explain()).first).toMatch(/^A flood of Events \(reason Denied from guard\)/);
  });

  it.each(['mesh/', '/other/', 'zone:'])(
    'names the prefix %s outside of the root',
    async (start) => {
      times(50, (i) => put(`${start}state/${i}`, 'x'.repeat(20_000)));
      const { first, outside } = await explain();
      expect(first).toContain(`: 50 keys below ${start} `);
      expect(outside).toMatchObject([{ prefix: start, keys: 50 }]);
    },
  );

  it("does not call OpenShift's second root another program", async () => {
    times(50, (i) => put(`/openshift.io/images/${i}`, 'x'.repeat(20_000)));
    const { text, remedies } = await explain();
    expect(remedies[0]?.text).toContain('measure again with the storage root /openshift.io/');
    expect(text).not.toContain('program');
  });

  it('names free space, and advises only defragmenting', async () => {
    times(100, (i) => writeMap(`shop/tenant-${i}`, 20_000));
    const { first, remedies } = await explain({ dbSizeBytes: 100_000_000n });
    expect(remedies).toHaveLength(1);
    expect(first).toMatch(/^Free space takes .* only defragmenting returns it/);
    expect(remedies.flatMap(({ commands }) => commands)).toEqual([
      `ETCDCTL_ENDPOINTS=${etcd.endpoint} ETCDCTL_COMMAND_TIMEOUT=5m etcdctl defrag`,
    ]);
  });

  it('admits space in use that it cannot explain', async () => {
    const { verdict } = await explain({ dbSizeBytes: 90_000_000n, dbSizeInUseBytes: 90_000_000n });
    expect(verdict.cause).toBe('unknown');
  });
});

/** Its only manager wrote it `minute` minutes after the start of 2030. */
function writeAs(manager: string, path: string, bytes: number, tick = 0, minute = 0): bigint {
  const time = new Date(Date.UTC(2030, 0, 1, 0, minute)).toISOString();
  const managedFields = [{ ...managed(manager, { 'f:data': {} }), time }];
  const data = { blob: 'x'.repeat(bytes), tick: String(tick) };
  return write(`configmaps/${path}`, 'ConfigMap', { data }, { managedFields });
}

describe('the writer', () => {
  it('is not a client that wrote once, after two that fight', async () => {
    times(60, (i) => writeAs(i % 2 === 0 ? 'left' : 'right', 'ops/state', 20_000, i));
    writeAs('kubectl-edit', 'ops/state', 20_001, 59);
    expect((await explain()).first).toMatch(/ by left and right, and only data.tick changes\.$/);
  });

  it('of a family is counted, and huge members get their own sentence', async () => {
    times(2000, (i) => writeAs('many', `a/r-${i}`, 10_000));
    times(7, (i) => writeAs('few', `a/r-${i}00x`, 900_000));
    const { verdict, families } = await explain();
    expect(verdict.sentences).toEqual([
      expect.stringMatching(
        /named r-\* .* kB on average, written by many \(2,000\) and few \(7\)\.$/,
      ),
      expect.stringMatching(/^Large objects .*: 7 configmaps .* written by few; one of them is /),
      'These 2,007 configmaps have no ownerReferences.',
      'In the configmaps (named r-*), the field data.blob makes up about 98 % of the JSON.',
      'In the large configmaps, the field data.blob makes up about 100 % of the JSON.',
    ]);
    expect(families[0]).toMatchObject({ writer: 'many', exact: true });
  });

  it('of a family with much history is the one that rewrites it', async () => {
    times(5, (tick) => {
      times(20, (i) => writeMap(`ci/job-${i}`, 2000, tick));
    });
    const family = (await explain()).families.find(({ name }) => name === 'named job-*');
    expect(family).toMatchObject({ writer: 'ticker', exact: true });
  });

  it('is not a person who edits after a loop, however many other writes came before', async () => {
    writeAs('looper', 'ops/state', 20_000);
    times(1000, (i) => write(`pods/web/q${i}`, 'Pod', {}));
    times(100, (i) => writeAs('looper', 'ops/state', 20_000, i));
    let last = 0n;
    times(9, (i) => (last = writeAs('kubectl-edit', 'ops/state', 20_001 + i, 99)));
    const { first, mostRewritten } = await explain();
    expect(first).toMatch(/ by looper, and only data.tick changes\.$/);
    expect(mostRewritten[0]?.revisions).toEqual([String(last - 1n), String(last)]);
  });

  it('is not a later one with few writes, however many other writes came after', async () => {
    times(100, (i) => writeAs('looper', 'ops/state', 20_000, i));
    times(20, (i) => writeAs('later', 'ops/state', 20_001, i));
    times(1000, (i) => write(`pods/web/q${i}`, 'Pod', {}));
    writeAs('later', 'ops/state', 20_002);
    expect((await explain()).first).toContain(' by looper,');
  });

  it('of many histories is unknown if a hot key leaves too few examples', async () => {
    times(6, (tick) => times(70, (i) => writeAs('looper', `ci/part-${i}`, 20_000, tick)));
    times(70, (tick) => writeAs('hot', 'ci/state', 200_000, tick));
    const { sentences } = (await explain()).verdict;
    expect(sentences[1]).toMatch(/^The history of rewritten objects .* in ci\.$/);
  });

  it('of many histories is not that of the largest', async () => {
    times(6, (tick) => times(60, (i) => writeAs('looper', `ci/part-${i}`, 20_000, tick)));
    times(4, (tick) => writeAs('helm', 'ci/dashboard', 90_000, tick));
    const { first, text } = await explain();
    expect(first).toContain('by looper');
    expect(text).toMatch(/such as part-\d+, rewritten by looper/);
    expect(text).toContain('Find what makes looper keep writing');
  });

  it('of many histories is unknown if no program wrote most', async () => {
    times(6, (tick) => times(60, (i) => writeAs(`app-${i}`, `ci/part-${i}`, 20_000, tick)));
    const { first, remedies, families } = await explain();
    expect(first).not.toContain('app-');
    expect(remedies[0]?.text).toMatch(/^Find the client that keeps rewriting configmaps/);
    expect(families[0]).toMatchObject({ writer: null });
  });

  it('of large objects is not that of the largest', async () => {
    times(9, (i) => writeAs('many', `a/large-${i}`, 800_000));
    writeAs('one', 'a/largest', 900_000);
    expect((await explain()).first).toMatch(
      / written by many \(9\) and one \(1\); one of them is ConfigMap a\/largest\.$/,
    );
  });

  it('of a single large object is named as its writer', async () => {
    writeAs('one', 'a/largest', 1_200_000);
    expect((await explain()).first).toMatch(/ a\/largest, written by one\.$/);
  });

  it('is not blamed for updating each object once', async () => {
    times(2, (tick) => times(300, (i) => writeAs('migrator', `ci/part-${i}`, 20_000, tick)));
    const { text, remedies } = await explain();
    expect(text).toContain('Updated configmaps left their history');
    expect(remedies.map((each) => each.text).join()).not.toContain('migrator');
  });

  it('of a key outside of the root is not in the audit log', async () => {
    times(50, (i) => put('/db/leader', `${i}`.padEnd(20_000)));
    const { remedies, text } = await explain();
    expect(remedies[0]?.text).toBe(
      'Find the program that writes below /db/, and make it write less.',
    );
    expect(text).toContain(' 1 key outside /registry/ (~1.0 MB with history)');
  });
});

it.each([
  [false, 0, /^Compaction has never run\. Unless the cluster is new/],
  [false, 2, /^Compaction has never run, and history goes back at least 1 h 58 min/],
  [true, 2, /^Compaction has stopped or is rare, and history goes back at least 1 h \d\d min/],
  [true, 0.1, /^Compaction seems to run/],
])('says if compaction runs (compacted: %s, %d minutes a write)', async (compacts, pace, text) => {
  // Compaction keeps this write, whose age says nothing.
  if (compacts) etcd.store.compact(writeAs('ticker', 'ops/state', 20_000, -1, -600));
  times(60, (i) => writeAs('ticker', 'ops/state', 20_000, i, i * pace));
  expect((await explain()).remedies[1]?.text).toMatch(text);
});

it('keeps a report with an alarm and three causes within 35 lines', async () => {
  for (const name of ['a', 'b', 'c']) times(30, (i) => writeMap(`${name}/state`, 200_000, i));
  const { text, verdict } = await explain({ errors: ['alarm:NOSPACE'], quotaBytes: 20_000_000n });
  expect(verdict.sentences).toHaveLength(3);
  expect(text.trimEnd().split('\n').length).toBeLessThanOrEqual(35);
});

it('says that a narrowed report lacks deleted objects', async () => {
  times(50, (i) => writeMap(`ci/run-${i}`, 20_000));
  times(50, (i) => etcd.store.delete(utf8(`/registry/configmaps/ci/run-${i}`)));
  const { text } = await explain({}, 'configmaps');
  expect(text).toMatch(
    /^.*\nThis resource or namespace has no current keys\.\nDeleted objects show/,
  );
  expect(text).not.toContain('RESOURCE');
});

describe('alarms', () => {
  it('puts NOSPACE first, and prints the commands in order', async () => {
    times(30, (i) => writeMap('ops/state', 20_000, i));
    const { first, alarms, remedies } = await explain({
      errors: ['memberID:255  alarm:NOSPACE '],
      quotaBytes: 900_000n,
    });
    expect(first).toMatch(/^etcd is full .*NOSPACE.*ConfigMap ops\/state/);
    expect(alarms).toEqual([{ alarm: 'NOSPACE', memberId: 'ff' }]);
    expect(remedies[0]?.text).toMatch(/^Find what makes ticker/);
    expect(remedies.flatMap(({ commands }) => commands).join('\n')).toMatch(
      /^export rev=.* endpoint status .*\n.* compact --physical "\$rev"\n.* defrag\n.* alarm disarm$/,
    );
    expect(remedies[1]?.text).toMatch(/^The API server cannot compact a full etcd/);
  });

  it('disarms an alarm that is left over before it advises to delete anything', async () => {
    times(5, (i) => writeMap(`ops/large-${i}`, 900_000));
    const { first, remedies } = await explain({
      errors: ['alarm:NOSPACE'],
      quotaBytes: 900_000_000n,
    });
    expect(first).toContain('left over');
    expect(remedies.map(({ text }) => text)).toEqual([
      'Allow writes again. Disarming the alarm is enough.',
      expect.stringMatching(/^Ask the team behind .* Back those up, then delete/),
    ]);
  });

  it('prints no command that would disarm CORRUPT', async () => {
    const { first, remedies } = await explain({ errors: ['alarm:NOSPACE', 'alarm:CORRUPT'] });
    expect(first).toContain('CORRUPT and NOSPACE');
    expect(remedies.map(({ commands }) => commands)).toEqual([[]]);
  });
});

describe('history on a live etcd', () => {
  it('leaves out compacted writes', async () => {
    let last = 0n;
    times(300, (i) => (last = writeMap('ops/state', 1000, i)));
    etcd.store.compact(last);
    times(7, (i) => writeMap('ops/state', 1000, i));
    const { mostRewritten, history } = await explain();
    expect(mostRewritten).toMatchObject([{ name: 'state', writes: 8 }]);
    expect(history?.exact).toBe(false);
  });

  it('uses the old sizes of an object that has shrunk', async () => {
    times(50, (i) => writeMap('ops/state', 100_000, i));
    writeMap('ops/state', 10);
    expect((await explain()).mostRewritten[0]?.bytes).toBeGreaterThan(5_000_000);
  });

  it('uses the old sizes of objects that got a large status once, beside some that are rewritten', async () => {
    times(200, (i) => writeMap(`ci/survey-${i}`, 10));
    times(200, (i) => writeMap(`ci/survey-${i}`, 40_000));
    times(3, (tick) => times(20, (i) => writeMap(`ops/state-${i}`, 10_000, tick)));
    const { report, verdict } = await explain();
    expect(report.total.historyBytes).toBeGreaterThan(400_000);
    expect(report.total.historyBytes).toBeLessThan(550_000);
    expect(verdict.cause).not.toMatch(/rewritten/);
  });

  it.each([
    ['4 that have just grown', 4, 10, 600_000],
    ['20 that have just grown', 20, 10, 200_000],
    ['20 that were always large', 20, 200_000, 200_000],
    ['20 as small as they', 20, 3000, 3000],
  ])('sizes many small objects beside %s', async (_, count, before, after) => {
    const writtenBefore = writtenBytes;
    times(60, (i) => writeMap(`ops/note-${i}`, 3000));
    times(count, (i) => writeMap(`ops/dump-${i}`, before));
    const oldBytes = writtenBytes - writtenBefore;
    times(60, (i) => writeMap(`ops/note-${i}`, 3000, 1));
    times(count, (i) => writeMap(`ops/dump-${i}`, after, 1));
    const { report } = await explain({}, 'configmaps');
    expect(report.total.historyBytes! / oldBytes).toBeCloseTo(1, 1);
  });

  it.each([
    [6, 12],
    [12, 8],
  ])(
    'sizes %i objects that have just grown beside %i that were always large',
    async (grown, steady) => {
      for (const tick of [0, 1]) {
        times(40, (i) => writeMap(`ops/small-${i}`, 300, tick));
        times(grown, (i) => writeMap(`ops/grown-${i}`, tick === 0 ? 300 : 150_000, tick));
        times(steady, (i) => writeMap(`ops/steady-${i}`, 120_000, tick));
      }

      const { families } = (await explain({}, 'configmaps')).report;
      const historyOf = (stem: string) =>
        families.find(({ name }) => name === stem)?.historyBytes ?? 0;
      expect(historyOf('grown-') / grown).toBeLessThan(1000);
      expect(historyOf('steady-') / steady / 120_000).toBeCloseTo(1, 1);
    },
  );

  it('reads the small objects first, and the large ones within its byte limit', async () => {
    for (const tick of [0, 1]) {
      times(40, (i) => writeMap(`ops/small-${i}`, tick === 0 ? 3000 : 300, tick));
      times(20, (i) => writeMap(`ops/steady-${i}`, 1_000_000, tick));
    }

    const whole = reader;
    const oldSizes: number[] = [];
    let isInspecting = false;
    reader = overriding(whole, {
      range: async (request, options) => {
        const reply = await whole.range(request, options);
        const [kv] = request.rangeEnd ? [] : reply.kvs;
        isInspecting ||= kv?.version === 2n;
        if (kv && !isInspecting) oldSizes.push(kv.value.length);
        return reply;
      },
    });
    const { families } = (await explain({}, 'configmaps')).report;
    expect(families.find(({ name }) => name === 'small-')?.historyBytes).toBeGreaterThan(120_000);
    // One more read finds the age of the history.
    expect(oldSizes.filter((size) => size > 1_000_000)).toHaveLength(12 + 1);
  });

  it('uses the late sizes of an old object that grew at once', async () => {
    writeMap('ops/state', 10);
    times(1000, (i) => write(`pods/web/q${i}`, 'Pod', {}));
    times(50, (i) => writeMap('ops/state', 100_000, i));
    expect((await explain()).mostRewritten[0]?.bytes).toBeGreaterThan(4_600_000);
  });

  it('does without deleted objects if the user may read only the root', async () => {
    times(20, (i) => writeMap('ops/gone', 20_000, i));
    etcd.store.delete(utf8('/registry/configmaps/ops/gone'));
    const whole = reader;
    const denied = new EtcdError({ code: 'permissionDenied', message: 'denied', endpoint: 'e' });
    reader = overriding(whole, {
      range: (request, options) =>
        request.key[0] === 0 ? Promise.reject(denied) : whole.range(request, options),
    });
    expect((await explain()).notes[0]).toContain('miss the history of deleted objects');
  });

  it('knows neither writer nor fields of an encrypted object', async () => {
    times(50, (i) => put('/registry/secrets/a/b', `k8s:enc:aescbc:v1:k:${i}`.padEnd(20_000)));
    const { first, report } = await explain();
    expect(first).toMatch(/by an unknown writer\.$/);
    expect(JSON.parse(usageJson(report))).toMatchObject({
      mostRewritten: [{ key: '/registry/secrets/a/b', writes: 50, writer: null, fields: null }],
    });
  });
});

it('shows the field names of a Secret, and none of its values', async () => {
  const value = (i: number): string => btoa(`hunter2-${i}`.padEnd(9000));
  times(50, (i) => write('secrets/a/login', 'Secret', { data: { password: value(i) } }));
  const { text, report } = await explain();
  expect(text.replace(/\s+/g, ' ')).toContain('only data.password changes');
  expect(text + usageJson(report)).not.toMatch(/hunter2|aHVudGVy/);
});

it('prints no control character of a stored name', async () => {
  times(50, (i) => writeMap('a/\x1b[2Jb\nc', 20_000, i));
  const { text } = await explain();
  expect(text).toContain(String.raw`ConfigMap a/\x1b[2Jb\nc `);
  expect(text).not.toContain('\x1b');
});

it.each([
  ['cm', '', ['b/two', 'a/one']],
  ['', 'a', ['a/one']],
  ['configmaps', 'b', ['b/two']],
  ['/registry/configmaps/b/', '', ['b/two']],
  ['secrets', '', []],
])('narrows the report to resource "%s" and namespace "%s"', async (resource, namespace, paths) => {
  times(2, (i) => writeMap('a/one', 100, i));
  times(2, (i) => writeMap('b/two', 200, i));
  const { largestObjects, mostRewritten, report } = await explain({}, resource, namespace);
  const keys = paths.map((path) => `/registry/configmaps/${path}`);
  expect(largestObjects.map(({ key }) => key)).toEqual(keys);
  expect(mostRewritten.map(({ key }) => key)).toEqual(keys);
  expect(report.total.keys).toBe(keys.length);
});

it('does not repeat the one measured namespace below each resource', async () => {
  const { report } = await explain({}, '', 'web');
  const [row] = etcdReport(report, { top: 'page' }).tables[0]?.rows ?? [];
  expect(row?.item?.list).toEqual({ resource: 'pods', namespace: 'web' });
  expect(row?.children ?? []).toEqual([]);
});
