/** The queries of an object's links return the objects that they promise. */
import { BinaryWriter, WireType } from '@bufbuild/protobuf/wire';
import { expect, it } from 'vitest';
import type { LinkName } from '#protocol/messages/links';
import type { ListQuery } from '#protocol/model';
import { startDemoEtcd, type DemoEtcd } from '#engine/sources/demo/demoEtcd';
import { seedCluster } from '#engine/sources/demo/seed/seed';
import { encodeEnvelope, encodeObjectMeta } from '#test/objects/encode';
import { connectTo, list, rowsOf, useServer } from '#test/processes/lspClient';

const server = useServer();

const labels = { app: 'cart' };
const ownedBy = (apiVersion: string, kind: string, name: string) => ({
  ownerReferences: [{ apiVersion, kind, name, controller: true }],
});
const about = (kind: string, name: string) => ({
  involvedObject: { apiVersion: 'v1', kind, namespace: 'shop', name },
});
const definition = {
  group: 'example.com',
  scope: 'Cluster',
  names: { plural: 'stores', singular: 'store', kind: 'Store' },
  versions: [{ name: 'v1', served: true, storage: true }],
};

/** The key below the root, the type, the metadata and the other members. */
const objects: readonly (readonly [string, string, object, object])[] = [
  [
    'deployments/shop/cart',
    'apps/v1 Deployment',
    ownedBy('example.com/v1', 'Store', 'main'),
    { spec: { selector: { matchLabels: labels } } },
  ],
  [
    'replicasets/shop/cart-1',
    'apps/v1 ReplicaSet',
    { labels, ...ownedBy('apps/v1', 'Deployment', 'cart') },
    {},
  ],
  ['pods/shop/cart-1-a', 'v1 Pod', { labels }, { spec: { nodeName: 'n1' } }],
  ['pods/shop/other', 'v1 Pod', {}, {}],
  ['pods/web/cart-1-b', 'v1 Pod', { labels }, {}],
  ['minions/n1', 'v1 Node', {}, {}],
  ['events/shop/of-pod', 'v1 Event', {}, about('Pod', 'cart-1-a')],
  ['events/shop/of-service', 'v1 Event', {}, about('Service', 'cart-1-a')],
  ['services/specs/shop/bare', 'v1 Service', {}, { spec: {} }],
  [
    'poddisruptionbudgets/shop/old',
    'policy/v1beta1 PodDisruptionBudget',
    {},
    { spec: { selector: {} } },
  ],
  [
    'apiextensions.k8s.io/customresourcedefinitions/stores.example.com',
    'apiextensions.k8s.io/v1 CustomResourceDefinition',
    {},
    { spec: definition },
  ],
  ['example.com/stores/main', 'example.com/v1 Store', {}, {}],
  ['cronjobs/shop/sweep', 'batch/v1 CronJob', { uid: 'a' }, {}],
  ...(
    [
      ['sweep-1', 'a'],
      ['sweep-by-hand', 'a'],
      ['sweep-all-1', 'b'],
    ] as const
  ).flatMap(([job, uid]) => [
    [`jobs/shop/${job}`, 'batch/v1 Job', { ownerReferences: [{ uid }] }, {}] as const,
    [`pods/shop/${job}-a`, 'v1 Pod', { labels: { 'job-name': job } }, {}] as const,
  ]),
];

function putObjects({ store }: DemoEtcd): void {
  for (const [path, type, more, rest] of objects) {
    const [apiVersion, kind] = type.split(' ');
    const namespace = /\/(shop|web)\//.exec(path)?.[1];
    const metadata = { name: path.split('/').at(-1), namespace, ...more };
    const value = JSON.stringify({ apiVersion, kind, metadata, ...rest });
    store.put(Buffer.from(`/registry/${path}`), Buffer.from(value));
  }
}

async function connected(fill: (etcd: DemoEtcd) => unknown = putObjects) {
  const etcd = await startDemoEtcd();
  server.after(() => etcd.stop());
  await fill(etcd);
  const client = await server.start();
  await connectTo(client, etcd.endpoint);
  let lists = 0;
  const run = async (query: Partial<ListQuery>) => {
    const listId = String(++lists);
    const done = await list(client, { limit: '100', ...query }, { listId, cells: true });
    expect(done.failure).toBeUndefined();
    return rowsOf(client, listId);
  };
  /** Follows a link of the first row. Returns the names that it lists, or why it lists nothing. */
  const follow = async (resource: string, name: LinkName, jobsAt = '') => {
    const key = (await run({ resource }))[0]?.key ?? '';
    const params = { key, resource, revision: '', reveal: false, jobsAt };
    const link = (await client.request('etcdList/openObject', params)).links?.[name];
    if (link && 'query' in link) return (await run(link.query)).map((row) => row.name);
    return link && 'whyNot' in link ? link.whyNot : link;
  };
  return { client, run, follow };
}

it('lists the Pods, Events and owner of an object, and nothing else', async () => {
  const { follow } = await connected();
  expect(await follow('deployments', 'pods')).toEqual(['cart-1-a']);
  expect(await follow('deployments', 'replicaSets')).toEqual(['cart-1']);
  expect(await follow('nodes', 'pods')).toEqual(['cart-1-a']);
  expect(await follow('pods', 'events')).toEqual(['of-pod']);
  expect(await follow('replicasets', 'owner')).toEqual(['cart']);
  expect(await follow('deployments', 'owner')).toEqual(['main']);
  expect(await follow('events', 'object')).toEqual(['cart-1-a']);
});

it('lists the Pods of the Jobs that a CronJob owns, now or at an earlier revision', async () => {
  let earlier = '';
  const { client, run, follow } = await connected((etcd) => {
    etcd.store.put(Buffer.from('/first'), Buffer.from(''));
    earlier = String(etcd.store.revision);
    putObjects(etcd);
  });
  expect(await follow('cronjobs', 'pods')).toEqual(['sweep-1-a', 'sweep-by-hand-a']);
  expect(await follow('cronjobs', 'pods', earlier)).toBe('CronJob sweep has no Jobs.');

  // Selecting a row lists no Jobs.
  const [row] = await run({ resource: 'cronjobs' });
  const params = { key: row!.key, resource: 'cronjobs', revision: '', reveal: false };
  const { links } = await client.request('etcdList/openObject', params);
  expect(links?.pods).toEqual({ needsJobs: true });
});

it("finds a CronJob's Jobs that are stored as protobuf", async () => {
  const owner = { apiVersion: 'batch/v1', kind: 'CronJob', name: 'a', uid: 'c', controller: true };
  const stored = [
    ['cronjobs', 'CronJob', { name: 'a', uid: 'c' }],
    ['jobs', 'Job', { name: 'sweep-all-1', ownerReferences: [owner] }],
  ] as const;
  const { follow } = await connected((etcd) => {
    putObjects(etcd);
    for (const [resource, kind, metadata] of stored) {
      const raw = new BinaryWriter().tag(1, WireType.LengthDelimited);
      raw.bytes(encodeObjectMeta({ ...metadata, namespace: 'shop' }));
      const key = Buffer.from(`/registry/${resource}/shop/${metadata.name}`);
      etcd.store.put(key, encodeEnvelope('batch/v1', kind, raw.finish()));
    }
  });
  expect(await follow('cronjobs', 'pods')).toEqual(['sweep-all-1-a']);
});

it("follows the links of the demo's objects, which are stored as protobuf", async () => {
  const { follow, run } = await connected(({ store }) => seedCluster(store, { pods: 200 }));
  const [deployment] = await run({ resource: 'deployments' });
  expect(await follow('deployments', 'pods')).toContainEqual(
    expect.stringMatching(`^${deployment?.name}-`),
  );
  expect(await follow('pods', 'owner')).toEqual([expect.any(String)]);
  expect(await follow('events', 'object')).toEqual([expect.any(String)]);
});

it('lists no Pods for a Service without a selector, or an old budget with an empty one', async () => {
  const { follow } = await connected();
  for (const resource of ['services', 'pdb', '/registry/poddisruptionbudgets/']) {
    expect(await follow(resource, 'pods')).toContain('selects no Pods');
  }
});

it('says with the columns which resources lead to Pods', async () => {
  const { client, run } = await connected();
  for (const resource of ['services', 'nodes', 'pdb', 'pods', 'cronjobs']) await run({ resource });
  const leading = client.events.flatMap(({ body }) =>
    body.kind === 'columns' && body.columns.leadsToPods ? [body.columns.resource] : [],
  );
  expect(leading).toEqual(['services', 'nodes', 'poddisruptionbudgets.policy', 'cronjobs.batch']);
});
