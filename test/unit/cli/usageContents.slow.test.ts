/** `usage` says what the bytes are, how many objects have no owner, and what keeps objects in etcd. */
import { describe, expect, it, onTestFinished } from 'vitest';
import type { UsageDocument } from '#cli/usage/etcdFormats';
import { utf8 } from '#common/cluster/bytes';
import { startDemoEtcd } from '#engine/sources/demo/demoEtcd';
import { startFakeCluster, type KubeJson } from '#test/apiServer/fakeCluster';
import { encodeEnvelope } from '#test/objects/encode';
import { messageField, varintField } from '#test/objects/wire';
import { runCommand } from '#test/processes/inProcess';

const SINCE = '2026-01-02T03:04:05Z';
const CRDS = 'apiextensions.k8s.io/customresourcedefinitions';
const text = (kB: number): string => 'x'.repeat(1000 * kB);
const many = <T>(length: number, each: (i: number) => T): T[] =>
  Array.from({ length }, (_, i) => each(i));

const object = (kind: string, name: string, metadata: object = {}, body: object = {}) => ({
  apiVersion: 'v1',
  kind,
  metadata: { name, namespace: 'yard', ...metadata },
  ...body,
});

const ownedBy = (kind: string) => ({ ownerReferences: [{ kind, name: 'one', uid: '1' }] });
const heldBy = (...finalizers: string[]) => ({ deletionTimestamp: SINCE, finalizers });

function commandsOn(flag: string) {
  const run = async (line: string) => (await runCommand([...line.split(' '), flag])).stdout;
  return {
    text: async (line: string) => (await run(line)).replace(/\s+/g, ' '),
    json: async (line: string) => JSON.parse(await run(`${line} -o json`)) as UsageDocument,
  };
}

/** Each value is given by its key below the root. */
async function onEtcdWith(values: Iterable<readonly [string, object]>) {
  const etcd = await startDemoEtcd();
  onTestFinished(() => etcd.stop());
  for (const [path, value] of values) {
    const bytes = value instanceof Uint8Array ? value : utf8(JSON.stringify(value));
    etcd.store.put(utf8(`/registry/${path}`), bytes);
  }

  return commandsOn(`--endpoints=${etcd.endpoint}`);
}

const stored = (each: ReturnType<typeof object>) =>
  [`${each.kind.toLowerCase()}s/yard/${each.metadata.name}`, each] as const;

const SOURCES = {
  etcd: (objects: ReturnType<typeof object>[]) => onEtcdWith(objects.map(stored)),
  context: async (objects: KubeJson[]) =>
    commandsOn(`--kubeconfig=${(await startFakeCluster(objects)).kubeconfig}`),
};

describe.each(Object.entries(SOURCES))('on %s', (_, start) => {
  it('names managedFields and counts their managers, and does not blame the content', async () => {
    const managedFields = many(40, (i) => ({ manager: `m${i % 20}`, fieldsV1: { f: text(5) } }));
    const maps = many(6, (i) => object('ConfigMap', `${'abcdef'[i]}`, { managedFields }));
    const usage = await start(maps);
    const printed = await usage.text('usage configmaps --verbose');
    expect(printed).toContain(
      'In the large configmaps, the field metadata.managedFields makes up about 100 % of the JSON, with up to 20 managers per object.',
    );
    expect(printed).not.toMatch(/outside of etcd/);
    expect((await usage.json('usage configmaps')).resources[0]?.contents?.largestField).toEqual({
      field: 'metadata.managedFields',
      share: expect.closeTo(1) as number,
      managers: 20,
    });
  });

  it.each([
    [
      'ConfigMap',
      { annotations: { 'a.example/b': text(9) } },
      {},
      'metadata.annotations.a.example/b',
    ],
    ['ConfigMap', {}, { data: { big: text(9), small: text(1) } }, 'data.big'],
    ['ConfigMap', {}, { data: { a: text(3), b: text(3), c: text(3) } }, 'data'],
    ['Pod', {}, { status: { history: [{ note: text(9) }] } }, 'status.history'],
    ['Pod', {}, { spec: { a: { b: { c: text(9) } } } }, 'spec.a.b.c'],
    ['Secret', { annotations: { private: text(9) } }, {}, 'metadata.annotations'],
    ['Pod', { labels: { a: text(1) }, annotations: { a: text(1) } }, {}, undefined],
    ['Secret', {}, { data: { private: text(9) } }, 'data'],
    [
      'Pod',
      { labels: { a: text(3) } },
      { spec: { a: text(3) }, status: { a: text(3) } },
      undefined,
    ],
  ])('finds the largest field of a %s (%#)', async (kind, metadata, body, field) => {
    const managed = { ...metadata, managedFields: [{ manager: 'm' }] };
    const usage = await start(many(3, (i) => object(kind, `${'abc'[i]}`, managed, body)));
    const { resources, verdict } = await usage.json(`usage ${kind}`);
    expect(resources[0]?.contents?.largestField?.field).toBe(field);
    const sentence = verdict.sentences.find((each) => each.includes(', the field'));
    expect(sentence?.match(/the field (\S+)/)?.[1]).toBe(field);
    expect(sentence ?? '').not.toContain('manager');
  });

  it('names the field of the family that is the cause, and not that of the other objects', async () => {
    const reports = many(30, (i) =>
      object('ConfigMap', `report-${i}`, {}, { status: { log: text(50) } }),
    );
    const usage = await start([
      object('ConfigMap', 'a', {}, { spec: { a: text(90) } }),
      ...reports,
    ]);
    const printed = await usage.text('usage configmaps');
    expect(printed).toContain(
      'In the configmaps (named report-*), the field status.log makes up about 100 % of the JSON.',
    );
    expect(printed).not.toContain('find what creates them');
  });

  it('counts the objects without an owner, and those that are being deleted', async () => {
    const usage = await start([
      ...many(3, (i) => object('Secret', `owned-${i}`, ownedBy(i === 0 ? 'CronJob' : 'Job'))),
      ...many(5, (i) => object('Secret', `loose-${i}`, { finalizers: ['a.example/idle'] })),
      object('Secret', 'held', heldBy('a.example/guard')),
    ]);
    expect(await usage.text('usage secrets')).toContain(
      '6 of the 9 secrets have no ownerReferences. 1 of the 9 secrets is being deleted. It has the finalizer a.example/guard.',
    );
    expect((await usage.json('usage secrets')).resources[0]?.contents).toMatchObject({
      exact: true,
      withOwner: 3,
      withoutOwner: 6,
      unreadable: 0,
      beingDeleted: 1,
      finalizers: ['a.example/guard'],
    });
  });

  it.each([[{}], [ownedBy('Job')]])(
    'says nothing of owners if all are alike: %j',
    async (owner) => {
      const usage = await start(many(3, (i) => object('Pod', `p${i}`, owner)));
      expect(await usage.text('usage pods')).not.toMatch(
        /no ownerReferences|being deleted|unreadable/,
      );
    },
  );
});

describe('on etcd', () => {
  const field = (number: number, ...parts: (string | Uint8Array)[]): Uint8Array =>
    messageField(
      number,
      Buffer.concat(parts.map((it) => (typeof it === 'string' ? utf8(it) : it))),
    );
  const secret = (metadata: Uint8Array[], ...rest: Uint8Array[]): Uint8Array =>
    encodeEnvelope('v1', 'Secret', Buffer.concat([field(1, ...metadata), ...rest]));
  const entry = (number: number, key: string, kB: number): Uint8Array =>
    field(number, field(1, key), field(2, text(kB)));

  it('names no entry or annotation of a protobuf Secret', async () => {
    const value = secret([entry(12, 'private', 16)], entry(2, 'private', 3));
    const usage = await onEtcdWith([['secrets/yard/a', value]]);
    const printed = await usage.text('usage secrets');
    expect(printed).toContain(
      'In Secret yard/a, the field metadata.annotations makes up about 80 % of the JSON.',
    );
    expect(printed).not.toContain('private');
  });

  it.each([
    [[field(1, entry(12, 'note', 9))], 'metadata.annotations.note'],
    [[entry(2, 'big', 9), entry(2, 'small', 1)], 'data.big'],
    [
      [field(1, ...many(9, (i) => field(17, field(1, `m${i}`), field(3, text(1)))))],
      'metadata.managedFields',
    ],
  ])('names the field of a protobuf ConfigMap (%#)', async (parts, name) => {
    const value = encodeEnvelope('v1', 'ConfigMap', Buffer.concat(parts));
    const usage = await onEtcdWith([['configmaps/yard/a', value]]);
    expect(await usage.text('usage configmaps')).toContain(`the field ${name} makes up`);
  });

  it.each([
    ['Crate', field(2, text(9)), undefined],
    ['Secret', field(99, text(9)), undefined],
    ['Pod', field(2, field(999, text(9))), 'spec'],
  ])('names no field of a %s that is known only by its number', async (kind, body, name) => {
    const value = encodeEnvelope('v1', kind, Buffer.concat([field(1, field(1, 'a')), body]));
    const usage = await onEtcdWith([[`${kind.toLowerCase()}s/yard/a`, value]]);
    const [resource] = (await usage.json('usage')).resources;
    expect(resource?.contents).toMatchObject({ largestField: name ? { field: name } : null });
  });

  it('reads the owners of an object in CBOR', async () => {
    // Self-described CBOR: { metadata: { ownerReferences: [{}] } }
    const value = Buffer.from(
      '\xd9\xd9\xf7\xa1\x68metadata\xa1\x6fownerReferences\x81\xa0',
      'latin1',
    );
    const usage = await onEtcdWith([['acme.example/crates/yard/a', value]]);
    expect((await usage.json('usage')).resources[0]?.contents).toMatchObject({ withOwner: 1 });
  });

  it('names the field of a resource that is the cause as a whole', async () => {
    const data = { data: { blob: text(50) } };
    const usage = await onEtcdWith(
      many(26, (i) => {
        const name = `${String.fromCharCode(97 + i)}o`;
        return stored(object('ConfigMap', name, {}, data));
      }),
    );
    const { cause, sentences } = (await usage.json('usage')).verdict;
    expect(cause).toBe('namespace');
    expect(sentences).toContain(
      'In the configmaps, the field data.blob makes up about 100 % of the JSON.',
    );
  });

  it('counts encrypted and damaged objects apart from those without an owner', async () => {
    const mark = field(9, varintField(1, 1_700_000_000));
    const values = [
      secret([field(13, field(1, 'Job'), field(3, 'one'), field(4, '1'))]),
      secret([mark, field(14, 'a.example/guard')]),
      secret([field(9), field(14, 'a.example/idle')]),
      utf8('k8s:enc:aescbc:v1:key:0123456789abcde}'),
      utf8('{"kind":"Secret","metadata":{"name":"cut off'),
      secret([mark, field(14, 'a.example/guard"hunter2')]),
    ];
    const usage = await onEtcdWith(values.map((value, i) => [`secrets/yard/s${i}`, value]));
    expect((await usage.json('usage secrets')).resources[0]?.contents).toMatchObject({
      withOwner: 1,
      withoutOwner: 2,
      unreadable: 3,
      beingDeleted: 1,
      finalizers: ['a.example/guard'],
    });
    expect(await usage.text('usage secrets')).toContain('3 of the 6 secrets are encrypted or');
  });

  it.each([
    [[], 3],
    [['--encryption-config=samples/encryption.yaml'], 0],
  ])('reads the owners of encrypted Secrets only with their key: %j', async (flags, unreadable) => {
    const words = ['usage secrets', ...flags].join(' ');
    const { resources } = await commandsOn('--snapshot=samples/secrets.db').json(words);
    expect(resources[0]?.contents).toMatchObject({ unreadable, withoutOwner: 3 - unreadable });
  });

  it("gives null for a family's counts if one of its objects is encrypted", async () => {
    const encrypted = utf8('k8s:enc:aescbc:v1:key:0123456789abcde');
    const usage = await onEtcdWith([
      ...many(6, (i) => stored(object('Secret', `open-${i}`))),
      ...many(5, (i) => stored(object('Secret', `mixed-${i}`))),
      ['secrets/yard/mixed-5', encrypted],
    ]);
    expect((await usage.json('usage secrets')).families).toMatchObject([
      { name: 'named open-*', withoutOwner: 6, finished: 0 },
      { name: 'named mixed-*', withoutOwner: null, finished: null },
    ]);
  });

  const custom = (plural: string, metadata: object = {}) =>
    many(
      2,
      (i) => [`acme.example/${plural}/yard/c${i}`, object('Acme', `c${i}`, metadata)] as const,
    );
  const defined = (plural: string) => [`${CRDS}/${plural}.acme.example`, {}] as const;
  const apiService = (group: string) =>
    [`apiregistration.k8s.io/apiservices/v1.${group}`, {}] as const;
  const pods = [stored(object('Pod', 'web')), stored(object('Pod', 'leaving', heldBy()))];

  it.each(['usage', 'usage -n yard'])('%s names what has no CRD, or is held', async (line) => {
    const usage = await onEtcdWith([
      ...pods,
      ...custom('crates'),
      ...custom('barges', heldBy('acme.example/moor', 'acme.example/unload')),
      ...custom('cranes'),
      defined('barges'),
      defined('cranes'),
      apiService('acme.example'),
    ]);
    const { sentences } = (await usage.json(line)).verdict;
    expect(sentences.filter((each) => /CRD|being deleted/.test(each))).toEqual([
      '1 of the 2 pods is being deleted.',
      '2 of the 2 barges.acme.example are being deleted.',
      'There is no CRD here for crates.acme.example.',
    ]);
  });

  it.each([
    ['an aggregated API server has its group', [apiService('acme.example')], []],
    ["the etcd is an aggregated API server's own", [], []],
    ['its group is gone', [apiService('apps')], ['crates.acme.example']],
  ])('finds out whether a resource lacks a CRD if %s', async (_, services, lacking) => {
    const route = ['routes/yard/web', object('Route', 'web')] as const;
    const usage = await onEtcdWith([...custom('crates'), route, ...services]);
    const { resourcesWithoutCrd, verdict } = await usage.json('usage');
    expect(resourcesWithoutCrd).toEqual(lacking);
    expect(verdict.sentences.filter((each) => each.includes('no CRD'))).toHaveLength(
      lacking.length,
    );
    expect(await usage.text('overview --anonymize -o json')).not.toMatch(/acme|crates/);
  });

  it("keeps another object's finalizer off the card about large objects", async () => {
    const large = many(6, (i) =>
      object('ConfigMap', `${'abcdef'[i]}`, {}, { data: { a: text(900) } }),
    );
    const held = object('ConfigMap', 'held', heldBy('a.example/guard'));
    const usage = await onEtcdWith([...large, held].map(stored));
    const { findings, verdict } = await usage.json('usage');
    expect(JSON.stringify(findings)).toMatch(/large configmaps/i);
    expect(JSON.stringify(findings)).not.toContain('a.example/guard');
    expect(verdict.sentences).toContain('It has the finalizer a.example/guard.');
  });

  it.each([
    ['usage -n yard', heldBy(), heldBy(), true],
    ['usage -n yard', {}, heldBy(), false],
    ['usage -n yard', heldBy(), {}, false],
    ['usage', heldBy(), heldBy(), false],
  ])(
    '%s says if the namespace of a deleted Pod is Terminating (%#)',
    async (line, ofNamespace, ofPod, isSaid) => {
      const usage = await onEtcdWith([
        ['namespaces/yard', object('Namespace', 'yard', ofNamespace)],
        stored(object('Pod', 'web', ofPod)),
      ]);
      expect((await usage.text(line)).includes('The namespace yard is Terminating.')).toBe(isSaid);
    },
  );

  it('counts the resources beyond the third whose objects are held', async () => {
    const held = ['as', 'bs', 'cs', 'ds', 'es'].flatMap((name) =>
      custom(name, heldBy('a.example/b')),
    );
    const printed = await (await onEtcdWith(held)).text('usage');
    expect(printed.match(/Of these/g)).toHaveLength(3);
    expect(printed).toContain('Objects of 2 more resources are being deleted.');
  });

  it("anonymizes owners' kinds, annotations and finalizers", async () => {
    const annotations = { 'acme.example/note': text(400) };
    const usage = await onEtcdWith(
      [
        { ...ownedBy('Acme'), labels: { largest: text(1) } },
        ownedBy('Job'),
        heldBy('acme.example/guard'),
      ].map((metadata, i) =>
        stored(object('ConfigMap', `${'abc'[i]}`, { annotations, ...metadata })),
      ),
    );
    const shown = await usage.text('overview -o json');
    for (const name of ['Acme one', 'acme.example/note', 'acme.example/guard']) {
      expect(shown).toContain(name);
    }
    const hidden = await usage.text('overview --anonymize -o json');
    expect(hidden).not.toMatch(/acme/i);
    expect(hidden).toMatch(/metadata\.annotations\.field-1 .* has the finalizer object-\d/);
  });
});
