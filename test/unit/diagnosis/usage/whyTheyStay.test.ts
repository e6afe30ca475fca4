/** A report on usage says who wrote a pile-up, and why it stays. */
import { describe, expect, it } from 'vitest';
import { printUsage } from '#cli/usage/printUsage';
import { utf8 } from '#common/cluster/bytes';
import { anonymizeReading } from '#diagnosis/overview/anonymizeReading';
import { etcdReport } from '#diagnosis/usage/etcdReport';
import type { JsonObject } from '#engine/kube/decode/jsonValue';
import { measureObject } from '#engine/sources/history/bulkField';
import { originOfValue } from '#engine/sources/usage/cause/origins';
import { summarizeUsage } from '#engine/sources/usage/cause/summarize';
import { UsageTotals, type KeyHistory } from '#engine/sources/usage/cause/totals';
import type { EtcdUsage } from '#protocol/reports/etcdUsage';
import { encodeEnvelope } from '#test/objects/encode';
import { messageField, varintField } from '#test/objects/wire';
import { etcdUsage, resourceUsage } from '#test/reports/etcdUsage';
import { expectShortCards } from '../shortCards';

interface Stored {
  /** `RESOURCE/NAMESPACE/NAME` */
  readonly path: string;
  readonly object: JsonObject;
  /** The number of objects that it stands for in a sample. */
  readonly weight?: number;
}

const OWNED = { ownerReferences: [{ kind: 'Keeper', name: 'one', uid: '1' }] };
const WRITTEN = { managedFields: [{ manager: 'packer' }] };
const text = (kB: number): string => 'x'.repeat(1000 * kB);

/** `stem` is a path without the number at its end. */
const many = (length: number, stem: string, object: JsonObject, weight = 1): Stored[] =>
  Array.from({ length }, (_, i) => ({ path: `${stem}${i}`, object, weight }));

const job = (type: string, status = 'True', metadata = {}, spec = {}): JsonObject => ({
  metadata: { ...WRITTEN, ...metadata },
  spec,
  status: { conditions: [{ type, status }] },
});
const pod = (phase: string, metadata = {}, kB = 0): JsonObject => ({
  metadata,
  spec: { note: text(kB) },
  status: { phase },
});

async function measure(
  objects: Stored[],
  rest: Partial<EtcdUsage> = {},
  histories: KeyHistory[] = [],
) {
  const totals = new UsageTotals('/registry');
  const byKey = new Map(objects.map(({ path, object }) => [`/registry/${path}`, object]));
  for (const { path, object, weight = 1 } of objects) {
    totals.addObject(
      { key: utf8(`/registry/${path}`), value: utf8(JSON.stringify(object)) },
      weight,
    );
  }

  for (const history of histories) totals.addHistory(history);
  const breakdown = await summarizeUsage(totals, histories, {
    describeWrites: () => Promise.resolve({ writer: 'kneader' }),
    inspectExample: ({ key }) => Promise.resolve(measureObject(byKey.get(key) ?? {})),
  });
  const resources = breakdown.groups.map(({ resource, live }) =>
    resourceUsage(resource, live.bytes),
  );
  const usage = etcdUsage(resources, {
    ...breakdown,
    history: { kind: 'exact' },
    isNarrowed: true,
    ...rest,
  });
  const report = etcdReport(usage, { top: 10 });
  expectShortCards(report.findings);
  const { findings, tables } = report;
  const titles = findings.map(({ title }) => title);
  const printed = printUsage(report).replace(/\s+/g, ' ');
  return { usage, findings, tables, titles, printed };
}

describe('finished objects', () => {
  it('get a card from 100 Jobs without an owner or a TTL, which gives no advice', async () => {
    const { findings, printed } = await measure([
      ...many(90, 'jobs/yard/crate-', job('Complete')),
      ...many(10, 'jobs/yard/box-', job('Failed')),
      ...many(5, 'jobs/yard/crate-running-', job('Complete', 'False')),
      ...many(6, 'jobs/yard/paused-', job('Suspended')),
      ...many(7, 'jobs/yard/cron-', job('Complete', 'True', OWNED)),
      ...many(8, 'jobs/yard/brief-', job('Complete', 'True', {}, { ttlSecondsAfterFinished: 0 })),
      ...many(99, 'jobs/dock/load-', job('Complete')),
      ...many(95, 'pods/yard/step-', pod('Failed')),
    ]);
    expect(findings).toMatchObject([
      {
        title: '100 finished Jobs in yard have neither an owner nor ttlSecondsAfterFinished',
        figures: ['90 named crate-*', 'written by packer'],
        nextStep: '',
        advice: [],
      },
    ]);
    expect(printed).toContain('→ 99 finished');
  });

  it("get no writer from their family's other objects", async () => {
    const byOther = { managedFields: [{ manager: 'sweeper' }] };
    const { findings } = await measure([
      ...many(100, 'jobs/yard/run-1', job('Complete')),
      ...many(
        200,
        'jobs/yard/run-2',
        job('Complete', 'True', byOther, { ttlSecondsAfterFinished: 9 }),
      ),
    ]);
    expect(findings.map(({ figures }) => figures)).toEqual([['100 named run-*']]);
  });

  it('get a card for Pods, the fullest namespace first, and only in a narrowed report', async () => {
    const pods = [
      ...many(100, 'pods/yard/step-', pod('Succeeded', WRITTEN)),
      ...many(101, 'pods/dock/step-', pod('Failed')),
      ...many(100, 'pods/quay/step-', pod('Running')),
      ...many(100, 'pods/pier/step-', pod('Succeeded', OWNED)),
    ];
    expect((await measure(pods)).titles).toEqual([
      '101 finished Pods in dock have no owner',
      '100 finished Pods in yard have no owner',
    ]);
    expect((await measure(pods, { isNarrowed: false })).titles).toEqual([]);
  });

  it('are counted in every row of the families, so that equal rows read alike', async () => {
    const stems = ['ash', 'elm', 'fir', 'oak', 'yew', 'box'];
    const { tables } = await measure(
      stems.flatMap((stem) => many(3, `jobs/yard/${stem}-`, job('Complete'))),
    );
    expect(tables[1]?.rows.map(({ note }) => note)).toEqual(stems.map(() => '3 finished'));
  });

  it('are counted with ~ in a sample, which needs three of them', async () => {
    const sample = (count: number) => measure(many(count, 'pods/yard/step-', pod('Failed'), 60));
    expect((await sample(3)).titles).toEqual(['~180 finished Pods in yard have no owner']);
    expect((await sample(2)).titles).toEqual([]);
  });

  const field = (number: number, ...parts: (Uint8Array | string)[]) =>
    messageField(number, Buffer.concat(parts.map((part) => Buffer.from(part))));
  const conditions = field(
    3,
    field(1, field(1, 'Suspended')),
    field(1, field(1, 'Complete'), field(2, 'True')),
  );

  it.each([
    ['pods', 'finished', [field(3, field(1, 'Failed'))]],
    ['pods', 'unfinished', []],
    ['jobs.batch', 'finished', [field(2, varintField(7, 1)), conditions]],
    ['jobs.batch', 'expiring', [field(2, varintField(8, 0)), conditions]],
    ['jobs.batch', 'unfinished', [field(2, varintField(8, 0))]],
  ])('are read from protobuf: %s, %s', (resource, runState, fields) => {
    const value = encodeEnvelope('v1', 'Any', Buffer.concat([field(1, field(1, 'a')), ...fields]));
    const place = { resource, prefix: '', namespace: 'yard', name: 'a', isOutside: false };
    expect(originOfValue(place, value).runState).toBe(runState);
  });
});

describe('a pile-up', () => {
  const pile = (stem: string, metadata = {}, weight = 1) =>
    many(6, stem, { metadata, data: text(50) }, weight);
  const large = (stem: string, object: JsonObject = { data: text(90) }) => many(60, stem, object);

  it.each([
    ['running Pods with an owner', pod('Running', OWNED, 90), undefined],
    ['running Pods without one', pod('Running', {}, 90), 'These 60 pods have no ownerReferences.'],
    ['finished Pods with an owner', pod('Failed', OWNED, 90), '60 of these 60 pods have finished.'],
  ])('of %s', async (_, object, fact) => {
    const { findings } = await measure(large('pods/yard/web-', object));
    expect(findings.map(({ facts }) => facts?.[0])).toEqual(fact ? [fact] : []);
  });

  it('counts a single finished object in the singular', async () => {
    const { printed } = await measure([
      ...large('pods/yard/web-', pod('Running', {}, 90)),
      { path: 'pods/yard/web-60', object: pod('Failed', {}, 90) },
    ]);
    expect(printed).toContain('1 of these 61 pods has finished.');
  });

  it.each([
    ['web-', true],
    ['other-', false],
  ])('has the deletions of %s* in its card: %s', async (stem, isInCard) => {
    const metadata = { deletionTimestamp: '2026-01-01T00:00:00Z', finalizers: ['x.io/hold'] };
    const { findings, printed } = await measure([
      ...large('configmaps/yard/web-'),
      ...many(5, `configmaps/yard/${stem}10`, { metadata }),
    ]);
    const sentence = '5 of the 65 configmaps are being deleted.';
    expect(printed).toContain(sentence);
    expect(findings[0]?.facts?.includes(sentence)).toBe(isInCard);
  });

  it("does not repeat a resource's facts under its second card", async () => {
    const { findings, printed } = await measure([
      ...many(200, 'configmaps/yard/web-', { metadata: OWNED, data: text(90) }),
      ...many(6, 'configmaps/dock/atlas-', { data: text(900) }),
    ]);
    expect(findings).toHaveLength(2);
    expect(printed.match(/6 of the 206 configmaps have no ownerReferences/g)).toHaveLength(1);
  });

  it.each([
    ['dumper', 'written by dumper (60 with 5.4 MB) and packer (1,000 with 86.9 kB)'],
    ['packer', 'written by packer'],
  ])('names who wrote a few large objects, %s, and who the many', async (manager, figure) => {
    const { findings } = await measure([
      ...many(1000, 'configmaps/yard/day-0', { metadata: WRITTEN }),
      ...many(60, 'configmaps/yard/day-9', {
        metadata: { managedFields: [{ manager }] },
        data: text(90),
      }),
    ]);
    expect(findings.map(({ figures }) => figures.at(-1))).toEqual([figure]);
  });

  const DUMPED = { metadata: { managedFields: [{ manager: 'dumper' }] }, data: text(90) };
  const smallMixedGroup = [
    ...many(300, 'configmaps/yard/day-0', { metadata: WRITTEN }),
    ...many(3, 'configmaps/yard/day-9', DUMPED),
    ...many(40, 'pods/yard/web-', pod('Running', WRITTEN, 95)),
    ...many(1, 'services/yard/gate', { spec: text(99) }),
  ];

  it('names both writers of a group with under a tenth of the data', async () => {
    expect((await measure(smallMixedGroup)).printed).toMatch(
      /named day-\* 303 .* dumper and others → Written by dumper \(3 with \S+ kB\) and packer \(300 /,
    );
  });

  const jobsBy = (manager: string, count: number, stem: number, kB: number): Stored[] =>
    many(
      count,
      `jobs/yard/crate-${stem}`,
      job('Complete', 'True', { managedFields: [{ manager }] }, { a: text(kB) }),
    );

  it.each([
    [
      'the writers of most bytes and objects',
      [
        ...jobsBy('a', 40, 1, 0),
        ...jobsBy('b', 40, 2, 0),
        ...jobsBy('c', 40, 3, 0),
        ...jobsBy('bulk', 3, 4, 20),
      ],
      [expect.stringMatching(/^written by bulk \(3 with .*, a \(40 with .* and others$/)],
    ],
    [
      'both writers',
      [...jobsBy('drip', 90, 1, 1), ...jobsBy('bulk', 33, 2, 4)],
      [expect.stringMatching(/^written by bulk \(33 with .* and drip \(90 with /)],
    ],
  ])('of finished Jobs of unlike sizes names %s', async (_, jobs, writers) => {
    const { findings } = await measure(jobs);
    const card = findings.find(({ title }) => title.startsWith('123 finished Jobs'));
    expect(card?.figures).toEqual(['123 named crate-*', ...(writers as string[])]);
  });

  it('of unfinished Jobs with an owner is still one', async () => {
    const { titles } = await measure(large('jobs/yard/run-', job('', '', OWNED, { a: text(90) })));
    expect(titles).toEqual(['jobs owned by Keeper one pile up in yard']);
  });

  it.each([
    ['a sample', pile('configmaps/yard/day-', {}, 20), {}],
    ['a damaged snapshot', large('configmaps/yard/day-'), { isDamaged: true }],
    ['Helm', large('secrets/yard/sh.helm.release.v1.gate.v'), {}],
    ['Events', large('events/yard/web.', { reason: 'Pulled', message: text(90) }), {}],
    [
      'one with an owner',
      [...large('configmaps/yard/day-'), ...pile('configmaps/yard/day-9', OWNED)],
      {},
    ],
  ])('is not said to have no owner: %s', async (_, objects, rest) => {
    const { findings, printed } = await measure(objects, rest);
    expect(findings).toHaveLength(1);
    expect(printed).not.toMatch(/These .* have no ownerReferences/);
  });

  it('has short counts of its writers in the table', async () => {
    const { printed } = await measure([
      ...many(3, 'configmaps/yard/day-1', { metadata: WRITTEN }),
      ...many(2, 'configmaps/yard/day-2', { metadata: { managedFields: [{ manager: 'sorter' }] } }),
    ]);
    expect(printed).toMatch(/ 0 B packer \(3\) and sorter \(2\) Largest/);
  });
});

describe('the page', () => {
  const map = (name: string, data: JsonObject): Stored => ({
    path: `configmaps/yard/${name}`,
    object: { data },
  });

  it('has each fact under its own card, and other sentences after all cards', async () => {
    const objects = [
      ...many(6, 'configmaps/yard/a', { data: text(900) }),
      ...many(6, 'x.io/vaults/yard/b', { spec: text(850) }),
    ];
    const { printed } = await measure(objects, { withoutCrd: ['vaults.x.io'] });
    expect(printed).toMatch(
      /Large configmaps.*the field data.*Large vaults.*the field spec.*There is no CRD/,
    );
  });

  it("names the one object that has a field, and shows each object's own field", async () => {
    const { printed, usage } = await measure([
      map('board', { 'grafana.json': text(1200) }),
      map('rules', { alerts: text(110) }),
      map('cities', { list: text(110) }),
    ]);
    expect(printed).toContain(
      'In ConfigMap yard/board, the field data.grafana.json makes up about 100 % of the JSON.',
    );
    expect(printed).toMatch(/yard\/rules 110.\d kB data.alerts \(100 %\)/);
    expect(JSON.stringify(anonymizeReading({ name: 'prod', etcdUsage: usage }))).not.toMatch(
      /grafana|alerts|board|yard/,
    );
  });

  it('counts the managers of the one object that has large managedFields', async () => {
    const managedFields = ['ash', 'elm'].map((manager) => ({ manager, fieldsV1: text(600) }));
    const { printed } = await measure([
      { path: 'configmaps/yard/board', object: { metadata: { managedFields } } },
      map('rules', { alerts: text(110) }),
      map('cities', { list: text(110) }),
    ]);
    expect(printed).toMatch(/In ConfigMap yard\/board, [^%]*% of the JSON, with 2 managers\./);
  });

  it('shows at most three of a family that spans namespaces', async () => {
    const { usage } = await measure(
      ['dock', 'yard'].flatMap((place) => many(4, `configmaps/${place}/day-`, { data: text(3) })),
    );
    expect(usage.largestObjects.filter(({ isSurplus }) => !isSurplus)).toHaveLength(3);
  });

  it.each([
    ['page', 7, 0],
    [3, 3, 4],
    [Infinity, 7, 0],
  ] as const)('counts the families that it leaves out, with top %s', async (top, rows, more) => {
    const names = ['ash', 'elm', 'fir', 'oak', 'yew', 'box', 'bay'];
    const { usage } = await measure(
      names.flatMap((name) => many(12, `configmaps/yard/${name}-`, { data: text(3) })),
    );
    const table = etcdReport(usage, { top }).tables[1];
    expect([table?.rows.length, table?.more]).toEqual([rows, more]);
  });

  it('shows the families first, and at most three of each among the largest objects', async () => {
    const owned = ['ash', 'elm', 'fir', 'oak'].map((name) => ({
      path: `configmaps/yard/${name}`,
      object: { metadata: OWNED, data: text(2) },
    }));
    const { tables, usage } = await measure([
      ...many(12, 'configmaps/yard/day-', { data: text(3) }),
      ...owned,
      map('lone', { a: text(1) }),
    ]);
    expect(tables.map(({ title }) => title).slice(1)).toEqual([
      'Related objects',
      'Largest objects read (at most 3 per group of related objects)',
    ]);
    const names = tables[2]?.rows.map(({ cells }) => cells[0]?.text.replace(/.*\/|-\d+/g, ''));
    expect(names).toEqual(['day', 'day', 'day', 'ash', 'elm', 'fir', 'lone']);
    expect(etcdReport(usage, { top: Infinity }).tables.at(-1)?.rows).toHaveLength(17);
  });
});

describe('the total of the revisions', () => {
  const histories = (...resources: string[]): KeyHistory[] =>
    resources.map((resource, i) => ({
      key: `/registry/${resource}/yard/pulse-${i}`,
      bytes: 1000,
      oldWrites: 9,
      isDeleted: false,
    }));
  const totalOf = async (...resources: string[]) =>
    (await measure([], {}, histories(...resources))).printed;

  it('names the most rewritten resource, from ten writes of an object', async () => {
    expect(await totalOf('pods', 'configmaps', 'configmaps')).toContain(
      'Of that, configmaps have 67 %, such as ConfigMap yard/pulse-1, with 10 writes by kneader.',
    );
    const fewer = histories('pods', 'configmaps', 'configmaps').map((each) => ({
      ...each,
      oldWrites: 8,
    }));
    expect((await measure([], {}, fewer)).printed).not.toContain('Of that');
  });

  it('names a prefix as the place of its keys', async () => {
    const outside = histories('a', 'b', 'c').map((each, i) => ({ ...each, key: `/vault/k${i}` }));
    expect((await measure([], {}, outside)).printed).toContain('Of that, keys below /vault/ have');
  });

  it("skips the API server's key for compaction", async () => {
    const [pod, other] = histories('pods', 'other');
    const { printed } = await measure([], {}, [{ ...other!, key: 'compact_rev_key' }, pod!]);
    expect(printed).toContain('Of that, pods have 50 %');
  });

  it.each(['leases', 'minions', 'events', 'masterleases'])('skips %s', async (resource) => {
    expect(await totalOf('pods', resource, resource)).toContain('Of that, pods have 33 %');
  });
});
