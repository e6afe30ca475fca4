/** What our own reads make etcd send behind an API server of Kubernetes 1.33, beside kubectl's. */
import { expect, it } from 'vitest';
import { pluralOf } from '#common/cluster/groupResource';
import { sum } from '#common/collections/sum';
import { object } from '#test/objects/kubeObjects';
import { json, tokenAt, type Reply } from '../../fault/sweep/contextCluster';
import { FakeShop } from './fakeShop';
import { usePerformer } from './perform';
import { command } from './steps';

interface Stored {
  readonly name: string;
  readonly hasLabel: boolean;
  /** In etcd. The replies have no such payload. */
  readonly bytes: number;
}

/**
 * The watch cache serves a list's first page, and etcd all later ones, in doubling pages. Behind a
 * real 1.33.4, etcd sent 45.0 MB for the ConfigMaps below in pages of 20, and none in pages of 500.
 */
class Server133 {
  etcdBytes = 0;
  private readonly rest = new FakeShop('admin');

  constructor(
    private readonly kind: string,
    private readonly stored: readonly Stored[],
  ) {}

  reply(url: URL): Reply {
    const { kind, stored } = this;
    if (!url.pathname.endsWith(`/${pluralOf(kind)}`)) return this.rest.reply(url);

    const token = Buffer.from(url.searchParams.get('continue') ?? '', 'base64url').toString();
    const { start = '' } = JSON.parse(token || '{}') as { start?: string };
    const limit = Number(url.searchParams.get('limit') ?? Infinity);
    const following = stored.filter(({ name }) => name >= start);
    const hasSelector = url.searchParams.has('labelSelector');
    const found = following.filter(({ hasLabel }) => hasLabel || !hasSelector).slice(0, limit);
    const last = found[limit - 1];
    const examined = last ? following.indexOf(last) + 1 : following.length;
    if (token !== '') this.readEtcd(following, limit, examined);

    const more = last && examined < following.length && { continue: tokenAt(`${last.name}\0`) };
    const items = found.map(({ name }) => object(`v1 ${kind}`, name, {}, { labels: LABELS }));
    const metadata = { resourceVersion: '7', ...more };
    return json({ apiVersion: 'v1', kind: `${kind}List`, metadata, items });
  }

  private readEtcd(following: readonly Stored[], limit: number, examined: number): void {
    let fetched = 0;
    for (let size = limit; fetched < examined; size = Math.min(2 * size, 10_000)) fetched += size;
    this.etcdBytes += sum(following.slice(0, fetched).map(({ bytes }) => bytes));
  }
}

const LABELS = { preview: 'nine' };

const times = (count: number, prefix: string, bytes: number, hasLabel = false): Stored[] =>
  Array.from({ length: count }, (_, i) => ({ name: `${prefix}-${1000 + i}`, hasLabel, bytes }));

const STORED = {
  ConfigMap: [...times(60, 'annex', 300, true), ...times(60, 'chart', 750_000)],
  Pod: [...times(300, 'annex', 4000, true), ...times(1700, 'web', 4000)],
};

const perform = usePerformer();

async function etcdMegabytes(kind: keyof typeof STORED, words: string): Promise<number> {
  const server = new Server133(kind, STORED[kind]);
  const reply = ({ url = '' }) => Promise.resolve(server.reply(new URL(url, 'http://127.0.0.1')));
  const steps = [command(`get ${words} -n shop -l preview=nine -o name`)];
  const shown = await perform(
    { action: '', steps, most: { requests: 0 }, shows: /./ },
    { token: '', reply },
  );
  const matches = STORED[kind].filter(({ hasLabel }) => hasLabel);
  expect(shown.match(/\/annex-\d+/g)).toHaveLength(matches.length);
  return Math.round(server.etcdBytes / 1e6);
}

it.each([
  ['ConfigMap', '/registry/'],
  ['ConfigMap', '/registry/ --contains=annex'],
  ['ConfigMap', 'configmaps --contains=annex'],
  ['Pod', '/registry/'],
  ['Pod', 'pods --contains=annex'],
] as const)("etcd sends no %s for get %s, as for kubectl's pages", async (kind, words) => {
  expect(await etcdMegabytes(kind, words)).toBe(0);
});

it.each([
  [500, 0],
  [20, 45],
])('a plain list in pages of %i makes etcd send %i MB', async (size, megabytes) => {
  expect(await etcdMegabytes('ConfigMap', `configmaps --chunk-size=${size}`)).toBe(megabytes);
});
