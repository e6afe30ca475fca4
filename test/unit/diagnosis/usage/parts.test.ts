/** A report on usage opens with its largest parts and their writers, and fits one screen. */
import { describe, expect, it } from 'vitest';
import { usageDocument } from '#cli/usage/etcdFormats';
import { printUsage } from '#cli/usage/printUsage';
import { utf8 } from '#common/cluster/bytes';
import { anonymizeReading } from '#diagnosis/overview/anonymizeReading';
import { etcdReport } from '#diagnosis/usage/etcdReport';
import type { JsonObject } from '#engine/kube/decode/jsonValue';
import { measureObject } from '#engine/sources/history/bulkField';
import { addStoredHistory } from '#engine/sources/usage/cause/historyReader';
import { summarizeUsage } from '#engine/sources/usage/cause/summarize';
import { UsageTotals, type KeyHistory } from '#engine/sources/usage/cause/totals';
import type { EtcdUsage } from '#protocol/reports/etcdUsage';
import { etcdUsage, resourceUsage } from '#test/reports/etcdUsage';

interface Stored {
  /** `RESOURCE/NAMESPACE/NAME` */
  readonly path: string;
  readonly kB: number;
  readonly object: JsonObject;
}

/** `stem` is a path without the number at its end. Key and value of each object take `kB`. */
function many(
  length: number,
  stem: string,
  kB: number,
  manager = '',
  metadata = {},
  body = {},
): Stored[] {
  const object = { metadata: { managedFields: [{ manager }], ...metadata }, ...body };
  return Array.from({ length }, (_, i) => ({ path: `${stem}${i}`, kB, object }));
}

/** Objects that share no name. */
const loose = (length: number, place: string, kB: number, manager = '', body = {}): Stored[] =>
  many(length, '', kB, manager, {}, body).map((each, i) => ({
    ...each,
    path: `${place}/${String.fromCharCode(97 + (i % 26), 97 + Math.floor(i / 26))}o`,
  }));

const ownedBy = (name: string) => ({ ownerReferences: [{ kind: 'Edition', name, uid: '1' }] });

const history = (path: string, kB: number, rest: Partial<KeyHistory> = {}): KeyHistory => ({
  key: `/registry/${path}`,
  bytes: 1000 * kB,
  oldWrites: 4,
  isDeleted: false,
  ...rest,
});

interface Options extends Partial<EtcdUsage> {
  readonly histories?: KeyHistory[];
  /** The number of objects that each one stands for. */
  readonly weight?: number;
}

async function measure(objects: Stored[], { histories = [], weight = 1, ...rest }: Options = {}) {
  const totals = new UsageTotals('/registry');
  for (const { path, kB, object } of objects) {
    const key = utf8(`/registry/${path}`);
    const value = utf8(
      JSON.stringify(object).replace(
        '{',
        '{'.padEnd(Math.max(1, 1000 * kB - key.length - JSON.stringify(object).length + 1)),
      ),
    );
    totals.addKey(key);
    totals.addObject({ key, value }, weight);
  }

  for (const each of histories) totals.addHistory(each);
  const byKey = new Map(objects.map(({ path, object }) => [`/registry/${path}`, object]));
  const breakdown = await summarizeUsage(totals, histories, {
    describeWrites: () => Promise.resolve({ writer: 'kneader' }),
    inspectExample: ({ key }) => Promise.resolve(measureObject(byKey.get(key) ?? {})),
  });
  const resources = breakdown.groups.map(({ resource, live, historyBytes }) => {
    const namespaces = breakdown.namespaces.filter((each) => each.resource === resource);
    const names = namespaces.map(({ namespace }) => namespace);
    return { ...resourceUsage(resource, live.bytes, names, historyBytes), keys: live.objects };
  });
  const usage = etcdUsage(resources, {
    ...breakdown,
    history: { kind: 'exact' },
    isSnapshot: true,
    ...rest,
  });
  const report = etcdReport(usage, { top: undefined });
  const { findings, verdict, remarks = [] } = report;
  return { usage, report, findings, parts: findings.length > 0 ? remarks : verdict };
}

const partsOf = async (objects: Stored[], options?: Options) =>
  (await measure(objects, options)).parts;
const IN_SHOP = { isNarrowed: true, namespace: 'shop' };

describe('the parts', () => {
  it('are the groups with a tenth of the data, and the rest of their resource', async () => {
    const { parts, findings } = await measure(
      [
        ...many(30, 'configmaps/shop/scan-1', 1, 'scanner'),
        ...many(20, 'configmaps/shop/scan-2', 1, 'auditor'),
        ...many(9, 'configmaps/shop/memo-', 1, 'scanner'),
        ...loose(11, 'configmaps/shop', 1, 'kubectl'),
        ...many(21, 'pods/shop/step-', 1, 'runner', {}, { status: { phase: 'Failed' } }),
        ...loose(9, 'services/shop', 1),
      ],
      IN_SHOP,
    );
    expect(findings).toEqual([]);
    expect(parts).toEqual([
      '50 configmaps named scan-* take 50 % of the data in this report (50.0 kB), written by scanner (30) and auditor (20).',
      '21 pods named step-* take 21 % (21.0 kB), written by runner; 21 finished.',
      '20 other configmaps take 20 % (20.0 kB), written by kubectl (11) and scanner (9).',
    ]);
  });

  it('are at most four, and the largest even without a tenth', async () => {
    const resources = (count: number) =>
      Array.from({ length: count }, (_, i) => loose(2, `acme.example/t${i}s/shop`, 1)).flat();
    expect(await partsOf(resources(5))).toHaveLength(4);
    expect(await partsOf(resources(11))).toEqual([
      '2 t0s in shop take 9.1 % of the data (2.0 kB).',
    ]);
  });

  it.each([
    [30, 'The Pod shop/aao takes'],
    [2, '1 other Pod takes'],
  ])('name a rest of one object of %i kB only if it is the largest', async (kB, start) => {
    const parts = await partsOf([...many(5, 'pods/shop/web-', 3), ...loose(1, 'pods/shop', kB)]);
    expect(parts).toContainEqual(expect.stringMatching(`^${start}`));
  });

  it('do not call the rest "other" before its group', async () => {
    const parts = await partsOf([
      ...many(10, 'pods/shop/web-', 1, 'deployer'),
      ...loose(30, 'pods/shop', 1, 'kubectl', { status: { phase: 'Pending' } }),
    ]);
    expect(parts[0]).toBe(
      '30 miscellaneous pods take 75 % of the data (30.0 kB), written by kubectl; 30 Pending.',
    );
  });

  it('count no object twice, by its owner and by its name', async () => {
    const parts = await partsOf([
      ...many(20, 'configmaps/shop/page-1', 1, '', ownedBy('atlas')),
      ...many(10, 'configmaps/shop/page-2', 1, '', ownedBy('almanac')),
      ...loose(30, 'configmaps/shop', 0.5),
    ]);
    expect(parts.map((part) => part.split(' take')[0])).toEqual([
      '30 configmaps in shop named page-*',
      '30 other configmaps',
    ]);
  });

  it('count no object twice if an owner has objects of very many names', async () => {
    const small = loose(25, 'configmaps/shop', 0.3).map(({ path }) => `${path}-`);
    const parts = await partsOf([
      ...small.flatMap((stem) => many(1, stem, 0.3, '', ownedBy('atlas'))),
      ...many(10, 'configmaps/shop/zone-', 1, '', ownedBy('atlas')),
    ]);
    expect(parts).toEqual([
      expect.stringMatching(/^35 configmaps in shop owned by Edition atlas take 100 %/),
    ]);
  });

  it.each([
    [['gate'], '6 secrets in shop of the Helm release gate take 100 %'],
    [['gate', 'till'], '12 secrets in shop of 2 Helm releases take 100 %'],
  ])('have all Helm revisions as one group: %j', async (releases, start) => {
    const revisions = releases.flatMap((name) =>
      many(6, `secrets/shop/sh.helm.release.v1.${name}.v`, 1, 'Helm'),
    );
    expect(await partsOf(revisions)).toEqual([expect.stringMatching(`^${start}.*written by Helm`)]);
  });

  it.each([
    [{ reason: 'Cold', source: { component: 'watch' } }, 'with reason Cold from watch'],
    [{ source: { component: 'watch' } }, 'from watch'],
  ])('say what Events share, and what they are about: %j', async (event, name) => {
    const body = { ...event, involvedObject: { kind: 'Node', name: 'n1' } };
    expect(await partsOf(many(5, 'events/kiln/e.', 1, 'watch', {}, body))).toEqual([
      `5 events in kiln ${name} take 100 % of the data (5.0 kB), written by watch; mostly about Node n1.`,
    ]);
  });

  it('group Events by their names if they have neither a reason nor a reporter', async () => {
    expect(await partsOf(many(5, 'events/kiln/oven.', 1))).toEqual([
      '5 events in kiln named oven.* take 100 % of the data (5.0 kB).',
    ]);
  });

  it('count a single object by its kind, also in an API group', async () => {
    const objects = [...many(5, 'deployments/shop/web-', 3), ...loose(1, 'deployments/shop', 2)];
    expect((await partsOf(objects))[1]).toMatch(/^1 other Deployment takes/);
  });

  it('name a single object, and the namespace of most of a resource', async () => {
    const objects = [
      ...loose(1, 'secrets/shop', 20, 'vault'),
      ...loose(9, 'pods/shop', 1),
      ...loose(1, 'pods/dock', 1),
      ...many(4, 'deployments/shop/day-', 2),
      ...loose(1, 'deployments/shop', 7),
    ];
    expect((await partsOf(objects)).map((part) => part.replace(/ \d+ %.*/, ''))).toEqual([
      'The Secret shop/aao takes',
      '10 pods, mostly in shop, take',
      '4 deployments in shop named day-* take',
      'The Deployment shop/aao takes',
    ]);
  });

  it('of a sample are estimates, but a resource has the count of its keys', async () => {
    const objects = [
      ...loose(9, 'pods/shop', 1, 'kubectl'),
      ...many(3, 'secrets/shop/key-', 1, 'vault'),
    ];
    expect(await partsOf(objects, { weight: 10 })).toEqual([
      '90 pods in shop take about 75 % of the data (90.0 kB), written by kubectl (~90).',
      'About 30 secrets in shop named key-* take about 25 % (30.0 kB), written by vault (~30).',
    ]);
  });

  it('are lower bounds for a kind that was read in part', async () => {
    const gaps = [{ kinds: ['pods'], groups: [], why: 'failed' as const }];
    const kinds = { searched: 1, clusterScoped: 0, computed: [], gaps };
    expect((await partsOf(loose(5, 'pods/shop', 1), { ...IN_SHOP, kinds }))[0]).toMatch(
      /^At least 5 pods take/,
    );
  });

  it.each([[{ isDamaged: true }], [{ cut: { limit: 5000, after: '/registry/z/', keys: 9 } }]])(
    'are not named if keys are missing: %j',
    async (options) => {
      expect((await partsOf(loose(5, 'pods/shop', 1), options)).join()).not.toContain('5 pods');
    },
  );

  it('follow the card on an alarm', async () => {
    const { findings, parts } = await measure(loose(5, 'pods/shop', 1), {
      alarms: [{ alarm: 'CORRUPT', memberId: 'ff' }],
    });
    expect(findings).toHaveLength(1);
    expect(parts).toEqual(['5 pods in shop take 100 % of the data (5.0 kB).']);
  });

  it("join the first line if they are one resource's whole", async () => {
    expect(await partsOf(loose(5, 'pods/shop', 1, 'kubectl'), { isNarrowed: true })).toEqual([
      'The resource pods has 5 objects in shop, with 5.0 kB, written by kubectl.',
    ]);
    expect(await partsOf(many(5, 'pods/shop/web-', 1), { isNarrowed: true })).toHaveLength(2);
  });
});

describe('a kind that was read in part', () => {
  const lacking = (kind: string) => {
    const gaps = [{ kinds: [kind], groups: [], why: 'failed' as const }];
    return { ...IN_SHOP, kinds: { searched: 1, clusterScoped: 0, computed: [], gaps } };
  };
  const held = many(20, 'pods/shop/web-', 1, '', { deletionTimestamp: '2026-01-01T00:00:00Z' });

  it.each([
    [lacking('pods'), '20 of the 20 pods that were read are being deleted.'],
    [{ isDamaged: true }, '20 of the 20 pods that were read are being deleted.'],
    [lacking('services'), '20 of the 20 pods are being deleted.'],
  ])('does not pass for the whole where objects are being deleted (%#)', async (options, text) => {
    expect(await partsOf(held, options)).toContain(text);
  });

  const release = (name: string) => many(30, `secrets/shop/sh.helm.release.v1.${name}.v`, 50);
  it.each([
    ['configmaps', many(30, 'configmaps/shop/day-', 50), 'at least 30 configmaps of'],
    ['configmaps', loose(3, 'configmaps/shop', 900), 'at least 3 configmaps of'],
    ['secrets', [...release('gate'), ...release('till')], 'at least 60 secrets of'],
    [
      'pods',
      many(100, 'pods/shop/run-', 1, '', {}, { status: { phase: 'Failed' } }),
      'At least 100 finished Pods',
    ],
  ])('has a lower bound on a card (%#)', async (kind, objects, text) => {
    const cardOf = async (options: Options) => {
      const [card] = (await measure(objects, options)).findings;
      return [card?.title, card?.figures].join();
    };

    expect(await cardOf(lacking(kind))).toContain(text);
    expect(await cardOf(lacking('services'))).not.toMatch(/at least/i);
  });

  it('has no bound before the name of its only object', async () => {
    const [part] = await partsOf(loose(1, 'pods/shop', 1), lacking('pods'));
    expect(part).toMatch(/^The Pod shop\/aao takes/);
  });
});

describe('the history of a part', () => {
  const web = many(4, 'pods/shop/web-', 1, 'deployer');
  const gone = { isDeleted: true, writer: 'cron' };
  const three = (stem: string, kB: number, rest = {}) =>
    [0, 1, 2].map((i) => history(`${stem}${i}`, kB, rest));

  it.each([
    [
      web,
      three('pods/shop/web-', 1),
      "4 pods in shop named web-* take 100 % of the data (7.0 kB with etcd's old revisions), written by deployer.",
    ],
    [
      web,
      three('pods/shop/web-', 2),
      "4 pods in shop named web-* take 100 % of the data (10.0 kB), mostly with etcd's old revisions, written by deployer, rewritten by kneader.",
    ],
    [
      web,
      three('pods/shop/web-9', 2, gone),
      "4 pods and deleted ones in shop named web-* take 100 % of the data (10.0 kB), mostly with etcd's old revisions; current ones written by deployer; deleted ones written by cron.",
    ],
    [
      web,
      three('pods/shop/web-9', 2, { isDeleted: true }),
      "4 pods and deleted ones in shop named web-* take 100 % of the data (10.0 kB), mostly with etcd's old revisions; current ones written by deployer.",
    ],
    [
      [],
      [
        ...three('pods/shop/web-', 2, gone),
        history('pods/shop/web-7', 4, { ...gone, writer: 'ci' }),
      ],
      'Deleted pods in shop named web-* take 100 % of the data (10.0 kB), written by cron (3) and ci (1).',
    ],
    [
      [],
      three('pods/shop/web-', 2, gone),
      'Deleted pods in shop named web-* take 100 % of the data (6.0 kB), written by cron.',
    ],
    [
      loose(1, 'pods/shop', 1),
      [history('pods/shop/aao', 9)],
      "The Pod shop/aao takes 100 % of the data (10.0 kB), mostly with etcd's old revisions, rewritten by kneader.",
    ],
    [
      loose(1, 'pods/shop', 1),
      [history('pods/shop/old', 9, gone)],
      "1 Pod and deleted ones in shop take 100 % of the data (10.0 kB), mostly with etcd's old revisions.",
    ],
  ])('counts, and its writer is who rewrites it (%#)', async (objects, histories, sentence) => {
    expect(await partsOf(objects, { histories })).toEqual([sentence]);
  });

  it('has estimates of who wrote the deleted objects of a live etcd', async () => {
    const histories = three('pods/shop/web-', 2, gone);
    expect((await partsOf([], { histories, isSnapshot: false }))[0]).toContain('by cron (~3)');
  });

  it("keeps the counted writers of a resource's rest, and names no rewriter for it", async () => {
    const parts = await partsOf([...web, ...loose(2, 'pods/shop', 1, 'kubectl')], {
      histories: [history('pods/shop/aao', 14)],
    });
    expect(parts[0]).toBe(
      "2 miscellaneous pods take 80 % of the data (16.0 kB), mostly with etcd's old revisions, written by kubectl.",
    );
  });

  it('is not called deleted if the objects got their owner later', async () => {
    const adopted = loose(4, 'pods/shop', 1).map((each) => ({
      ...each,
      object: { metadata: ownedBy('atlas') },
    }));
    const parts = await partsOf(adopted, { histories: [history('pods/shop/aao', 6)] });
    expect(parts[0]).toBe('Old revisions of pods take 60 % of the data (6.0 kB).');
  });

  it("does not give one Helm release another's revisions", async () => {
    const parts = await partsOf(many(3, 'secrets/shop/sh.helm.release.v1.gate.v', 1), {
      histories: three('secrets/shop/sh.helm.release.v1.till.v', 0.5, gone),
    });
    expect(parts[0]).toMatch(/^3 secrets and deleted ones in shop of 1 Helm release take/);
  });

  it('has no count of Helm releases if all are uninstalled', async () => {
    const histories = three('secrets/shop/sh.helm.release.v1.till.v', 1, gone);
    expect((await partsOf(web, { histories }))[1]).toMatch(
      /^Deleted secrets in shop of Helm releases take/,
    );
  });

  it('names deleted keys outside of the root by their whole prefix', async () => {
    const histories = [history('', 3, { key: 'acme.example/lock', isDeleted: true })];
    expect((await partsOf(web, { histories }))[1]).toMatch(
      /^Deleted keys below acme\.example\/ take/,
    );
  });

  it("has the writer of a snapshot's deleted objects from their old revisions", async () => {
    const value = () => utf8(JSON.stringify(web[0]?.object));
    const old = { revision: 2, bytes: 1000, isDeletion: false, isDeleted: true, value };
    const histories = await addStoredHistory({
      visitOld: (visit) => {
        for (const { path } of web) visit({ ...old, key: `/registry/${path}` });
        return Promise.resolve();
      },
      totals: new UsageTotals('/registry'),
      includes: () => true,
      top: web.length,
    });
    expect(await partsOf([], { histories })).toEqual([
      'Deleted pods in shop named web-* take 100 % of the data (4.0 kB), written by deployer.',
    ]);
  });

  it.each([
    [1, 'deployer'],
    [2, 'kneader'],
  ])('of 3 × %i kB beside 4 kB puts %s in the table of related objects', async (kB, writer) => {
    const { usage } = await measure(web, { histories: three('pods/shop/web-', kB) });
    const { tables } = etcdReport(usage, { top: 3 });
    const related = tables.find(({ title }) => title === 'Related objects');
    expect(related?.rows[0]?.cells.at(-1)?.text).toBe(writer);
  });

  it('is an estimate on a live etcd', async () => {
    const objects = [...web, ...loose(4, 'secrets/shop', 1)];
    const parts = await partsOf(objects, {
      histories: three('pods/shop/web-', 1),
      isSnapshot: false,
    });
    expect(parts.map((part) => part.includes('about'))).toEqual([true, false]);
  });
});

describe('a card', () => {
  const pods = many(20, 'pods/shop/web-', 50);
  const finished = many(
    100,
    'jobs/shop/run-',
    1,
    '',
    {},
    { status: { conditions: [{ type: 'Complete', status: 'True' }] } },
  );
  const hot = [history('configmaps/shop/aao', 6000, { oldWrites: 50 })];

  it.each([
    [
      'a group',
      [...many(90, 'configmaps/shop/day-', 60), ...loose(20, 'configmaps/shop', 50)],
      {},
      ['20 miscellaneous configmaps'],
    ],
    [
      'one of two groups',
      [...many(90, 'configmaps/shop/day-', 60), ...many(20, 'configmaps/shop/memo-', 50)],
      {},
      ['20 configmaps in shop named memo-*'],
    ],
    [
      'a group of another resource',
      [...many(90, 'configmaps/shop/day-', 60), ...loose(20, 'secrets/shop', 50)],
      {},
      ['20 secrets in shop'],
    ],
    [
      'a Helm release',
      [...many(30, 'secrets/shop/sh.helm.release.v1.gate.v', 200), ...pods],
      {},
      ['20 pods in shop named web-*'],
    ],
    [
      'large objects',
      [...loose(6, 'configmaps/dock', 900), ...many(20, 'configmaps/shop/day-', 50)],
      {},
      ['20 configmaps in shop named day-*'],
    ],
    [
      'large objects of two groups',
      [...many(3, 'configmaps/dock/map-', 900), ...many(3, 'configmaps/dock/plan-', 800), ...pods],
      {},
      ['20 pods in shop named web-*'],
    ],
    [
      'a rewritten object',
      [...loose(2, 'configmaps/shop', 1), ...many(20, 'configmaps/shop/day-', 50)],
      { histories: hot },
      ['20 configmaps in shop named day-*'],
    ],
    [
      'a resource',
      [...loose(90, 'configmaps/shop', 60), ...many(20, 'configmaps/shop/day-', 50)],
      {},
      ['20 configmaps in shop named day-*'],
    ],
    [
      'finished Jobs',
      [...finished, ...many(20, 'jobs/shop/busy-', 1)],
      IN_SHOP,
      ['20 jobs named busy-*'],
    ],
  ])(
    'on %s is not repeated, and the other parts follow it',
    async (_, objects, options, subjects) => {
      const { findings, parts } = await measure(objects, options);
      expect(findings).toHaveLength(1);
      expect(parts.map((part) => part.split(' take')[0])).toEqual(subjects);
    },
  );

  it('names another manager that owns the large field', async () => {
    const managedFields = [
      { manager: 'helm', fieldsV1: { 'f:spec': { 'f:a': {}, 'f:b': {} } } },
      { manager: 'operator', subresource: 'status', fieldsV1: { 'f:status': { 'f:log': {} } } },
    ];
    const filled = (stem: string, body: object) =>
      many(15, `configmaps/shop/day-${stem}`, 50, '', { managedFields }, body);
    const text = 'x'.repeat(9000);
    const factsOf = async (objects: Stored[]) =>
      (await measure(objects)).findings[0]?.facts?.at(-1);

    const byOperator = ['1', '2'].flatMap((stem) => filled(stem, { status: { log: text } }));
    expect(await factsOf(byOperator)).toMatch(
      /status\.log .* of the JSON, and operator wrote that field\.$/,
    );
    const byHelm = ['1', '2'].flatMap((stem) => filled(stem, { spec: { a: text } }));
    expect(await factsOf(byHelm)).toMatch(/spec\.a .* of the JSON\.$/);
    const byBoth = [
      ...filled('1', { status: { log: text } }),
      ...many(15, 'configmaps/shop/day-2', 50, 'helm', {}, { status: { log: text } }),
    ];
    expect(await factsOf(byBoth)).toMatch(/status\.log .* of the JSON\.$/);
  });

  it('counts the Pending Pods of an owner, which are no workload', async () => {
    const stuck = many(90, 'pods/shop/tick-', 60, '', ownedBy('hourly'), {
      status: { phase: 'Pending' },
    });
    expect((await measure(stuck)).findings[0]?.facts).toContain('90 of these 90 pods are Pending.');

    const one = [...stuck.slice(0, 1), ...many(89, 'pods/shop/tick-1', 60, '', ownedBy('hourly'))];
    expect((await measure(one)).findings[0]?.facts).toContain('1 of these 90 pods is Pending.');
  });

  it('does not say that deleted objects are rewritten', async () => {
    const histories = many(30, 'configmaps/shop/day-', 0).map(({ path }) =>
      history(path, 200, { isDeleted: true }),
    );
    expect((await measure([], { histories })).findings[0]?.figures).toContainEqual(
      expect.stringMatching(/^such as day-\d+, written by kneader$/),
    );
  });
});

describe('the writers of a part', () => {
  const by = (manager: string, count: number, kB: number): Stored[] =>
    many(count, `configmaps/shop/day-${manager.charCodeAt(0)}`, kB, manager);
  const writersOf = async (...objects: Stored[][]) =>
    (await partsOf(objects.flat()))[0]?.split('written by ')[1];

  it('are those of most bytes and of most objects', async () => {
    expect(await writersOf(by('bulk', 2, 20), by('mid', 5, 4), by('drip', 9, 1))).toBe(
      'bulk (2 with 40.0 kB), drip (9 with 9.0 kB) and others.',
    );
  });

  it('have a count if some objects have no manager', async () => {
    expect(await writersOf(by('drip', 3, 1), many(2, 'configmaps/shop/day-0', 1))).toBe(
      'drip (3).',
    );
  });

  it('are lower bounds among very many, and then say nothing of the rest', async () => {
    const crowd = Array.from({ length: 40 }, (_, i) =>
      many(1, `configmaps/shop/day-${i}`, 1, `m${i}`),
    );
    const objects = [
      ...crowd.flat(),
      ...by('late', 20, 1),
      ...loose(20, 'configmaps/shop', 1, 'late'),
    ];
    const { parts, usage } = await measure(objects);
    expect(parts).toEqual([
      expect.stringContaining('written by late (at least 20), '),
      '20 other configmaps take 25 % (20.0 kB).',
    ]);
    expect(usageDocument(usage).families[0]?.writers[0]).toMatchObject({ partial: true });
  });

  it('are in the JSON of a family, whose writer has over half of the bytes', async () => {
    const familyOf = async (...objects: Stored[][]) =>
      usageDocument((await measure(objects.flat())).usage).families[0];
    const family = await familyOf(by('auditor', 2, 1), by('scanner', 3, 1));
    expect([family?.writer, family?.writers]).toEqual([
      'scanner',
      [
        { writer: 'scanner', objects: 3, bytes: 3000 },
        { writer: 'auditor', objects: 2, bytes: 2000 },
      ],
    ]);
    expect((await familyOf(by('auditor', 2, 1), by('scanner', 2, 1)))?.writer).toBeNull();
  });

  it("are anonymized, but Kubernetes' own names and the kind of a group stay", async () => {
    const event = { reason: 'AcmeCold', source: { component: 'kubelet' } };
    const { usage } = await measure([
      ...loose(4, 'pods/acme', 1).map((each) => ({
        ...each,
        object: { metadata: { ...ownedBy('acme'), managedFields: [{ manager: 'acme' }] } },
      })),
      ...many(3, 'events/acme/e.', 1, 'kubelet', {}, event),
    ]);
    const { etcdUsage: hidden } = anonymizeReading({ name: 'a', etcdUsage: usage });
    const text = etcdReport(hidden, { top: undefined }).verdict.join(' ');
    expect(JSON.stringify(hidden)).not.toMatch(/acme/i);
    expect(text).toMatch(
      /owned by object-\d .* by program-\d\. .* reason object-\d from kubelet .* by kubelet/,
    );
  });
});

it.each([
  [{}, true],
  [IN_SHOP, false],
  [{ cut: { limit: 5000, after: '/registry/z/', keys: 9 } }, false],
])(
  'checks a sample against the space in use only if it is of all keys: %j',
  (options, isChecked) => {
    const sample = { ...resourceUsage('pods', 1e6, ['shop']), marginBytes: 1000 };
    const file = { sizeBytes: 4e6, inUseBytes: 4e6, quotaBytes: undefined, oldBytes: undefined };
    const usage = etcdUsage([sample], { databases: [{ endpoint: 'a', ...file }], ...options });
    const { notes } = etcdReport(usage, { top: undefined });
    expect(notes.join().includes('in use is unexplained')).toBe(isChecked);
  },
);

describe('one screen', () => {
  const small = many(12, 'configmaps/shop/day-', 1);
  const rewritten = small.map(({ path }) => history(path, 0.1));
  const hot = [history('configmaps/shop/day-0', 9000, { oldWrites: 50 }), ...rewritten.slice(1)];
  const [GROUPS, REWRITTEN, LARGEST] = ['related objects', 'rewritten objects', 'large objects'];

  it.each([
    ['an etcd', small, { histories: rewritten }, [], ['namespaces', GROUPS, REWRITTEN, LARGEST]],
    ['a namespace', loose(2, 'pods/shop', 99), IN_SHOP, [], [LARGEST]],
    [
      'a namespace with large objects',
      loose(4, 'pods/shop', 100),
      IN_SHOP,
      ['Largest 3'],
      [`more ${LARGEST}`],
    ],
    ['a resource', loose(3, 'pods/shop', 1), { isNarrowed: true }, ['Largest 3'], []],
    [
      'a namespace with history',
      small,
      { ...IN_SHOP, histories: rewritten },
      ['Most 3'],
      [GROUPS, `more ${REWRITTEN}`, LARGEST],
    ],
    [
      'a card on rewrites',
      small,
      { histories: hot },
      ['Most 1'],
      ['namespaces', GROUPS, `more ${REWRITTEN}`, LARGEST],
    ],
  ])(
    'on %s has few objects, and says what it leaves out',
    async (_, objects, options, tables, leftOut) => {
      const { report, usage } = await measure(objects, options);
      const shown = report.tables
        .slice(1)
        .map(({ title, rows }) => `${title.split(' ')[0]} ${rows.length}`);
      expect([shown, report.leftOut]).toEqual([tables, leftOut]);
      expect(printUsage(report).includes('--verbose also lists')).toBe(leftOut.length > 0);
      expect(etcdReport(usage, { top: undefined, isVerbose: true }).leftOut).toBeUndefined();
      expect(JSON.stringify(usageDocument(usage))).not.toContain('--verbose');
    },
  );

  it('has fewer resources below several cards', async () => {
    const others = ['pods', 'secrets', 'services', 'endpoints'].flatMap((resource) =>
      loose(1, `${resource}/shop`, 1),
    );
    const countsOf = async (histories: KeyHistory[]) => {
      const { findings, report } = await measure([...small, ...others], { histories });
      return { cards: findings.length, resources: report.tables[0]?.rows.length };
    };

    expect(await countsOf(hot)).toEqual({ cards: 1, resources: 5 });
    const secret = history('secrets/shop/aao', 9000, { oldWrites: 50 });
    expect(await countsOf([...hot, secret])).toEqual({ cards: 2, resources: 3 });
  });

  it('lists small namespaces only for a single resource', async () => {
    const spread = Array.from({ length: 25 }, (_, i) => loose(1, `pods/team-${i}`, 1)).flat();
    const namespacesOf = async (isNarrowed: boolean) => {
      const { usage } = await measure(spread, { isNarrowed });
      return etcdReport(usage, { top: 5 }).tables[0]?.rows[0]?.children ?? [];
    };

    expect(await namespacesOf(true)).toHaveLength(5);
    expect(await namespacesOf(false)).toEqual([]);
  });

  it.each([
    [{}, 3],
    [IN_SHOP, 10],
  ])('of a page on %j opens with %i large objects', async (options, firstRows) => {
    const { usage } = await measure(many(12, 'configmaps/shop/day-', 100), options);
    expect(etcdReport(usage, { top: 'page' }).tables.at(-1)).toMatchObject({ firstRows });
  });

  it('keeps each row on one line at 110 columns, and whole names where they fit', async () => {
    const group = 'releases.platform.infrastructure.acme.example';
    const namespace = 'team-of-the-northern-warehouse-and-its-docks-production';
    const objects = many(
      3,
      `${group}/configurationsnapshots/${namespace}/quarterly-inventory-`,
      150,
      'inventory-operator',
      ownedBy('x'.repeat(50)),
      { spec: { ['y'.repeat(50)]: 'z'.repeat(9000) } },
    );
    const { usage } = await measure(objects, { isNarrowed: true });
    const report = etcdReport(usage, { top: 3 });
    const tablesAt = (columns: number) =>
      printUsage(report, false, { columns }).split('\n\n').slice(1, -1).join('\n').split('\n');

    const rows = report.tables
      .flatMap((table) => table.rows)
      .flatMap((row) => [row, ...(row.children ?? [])]);
    expect(tablesAt(110)).toHaveLength(rows.length + 2 * report.tables.length);
    expect(tablesAt(110).filter((line) => line.length > 110)).toEqual([]);
    for (const columns of [70, 200]) expect(tablesAt(columns).join()).toContain(namespace);
  });
});
