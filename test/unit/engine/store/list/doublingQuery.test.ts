/** The label and the limit of the panel's link "See what a selector costs", judged by the engine. */
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { compareBytes } from '#common/cluster/bytes';
import type { EtcdReader } from '#engine/etcd/interfaces';
import { parseLabelSelector } from '#engine/kube/selectors/index';
import type { ListRow } from '#protocol/model';
import { scriptedEtcd, scriptedValue } from '#test/etcd/scriptedEtcd';
import { listOptions, testStore } from '#test/lists/testStore';
import { runs } from '#test/testSize';
import { doublingQuery } from '../../../../../webview/panel/query/doublingQuery';

type Pod = Pick<ListRow, 'labels'>;

const replicas = (count: number, labels: Record<string, string>): Pod[] =>
  Array.from({ length: count }, () => ({ labels: Object.entries(labels) }));

async function list(pods: readonly Pod[], labelSelector: string, limit: string | number) {
  const all = pods.map(({ labels }, index) =>
    scriptedValue(`/registry/pods/p${String(index).padStart(4, '0')}`, new Map(labels)),
  );
  const range: EtcdReader['range'] = ({ key, limit: size = 0n }) => {
    const rest = all.filter((kv) => compareBytes(kv.key, key) >= 0);
    const kvs = rest.slice(0, Number(size));
    const [count, more] = [BigInt(rest.length), kvs.length < rest.length];
    return Promise.resolve({ kvs, count, more, revision: 9n, bytes: 1, endpoint: '' });
  };
  const store = testStore({ etcd: scriptedEtcd({ range }).reader });
  const { receipt } = await store.getList(listOptions({ labelSelector, limit: BigInt(limit) }));
  return receipt.total;
}

/** The Pods of a workload are neighbours, since their names begin alike. */
const clusters = fc
  .array(
    fc.tuple(
      fc.integer({ min: 1, max: 12 }),
      fc.record(
        { app: fc.constantFrom('api', 'db', 'web'), tier: fc.constantFrom('back', 'front') },
        { requiredKeys: [] },
      ),
    ),
    { maxLength: 8 },
  )
  .map((workloads) => workloads.flatMap(([count, labels]) => replicas(count, labels)));
const firstLimits = fc.integer({ min: 1, max: 60 });

it('chooses a list that takes at least three requests and ends within the rows', async () => {
  let offers = 0;
  await fc.assert(
    fc.property(clusters, firstLimits, async (pods, firstLimit) => {
      const rows = pods.slice(0, firstLimit);
      const query = doublingQuery(rows, rows.length === pods.length);
      if (!query) return;
      offers += 1;
      const total = await list(pods, query.labelSelector, query.limit);
      expect(total.requests).toBeGreaterThanOrEqual(3);
      expect(total.examined).toBeLessThanOrEqual(rows.length);
      expect(total.returned).toBeGreaterThan(0);
    }),
    runs(150, 3000),
  );
  expect(offers).toBeGreaterThan(50);
});

it('offers nothing only if no label and limit take three requests', async () => {
  await fc.assert(
    fc.property(clusters, async (pods) => {
      if (doublingQuery(pods, true)) return;
      for (const label of new Set(pods.flatMap(({ labels }) => labels.map((l) => l.join('='))))) {
        for (let limit = 1; limit <= pods.length; limit++) {
          expect((await list(pods, label, limit)).requests).toBeLessThan(3);
        }
      }
    }),
    runs(30, 1000),
  );
});

it('offers nothing for three Pods or none, and a list for the fourth', () => {
  const pods = ['a', 'b', 'c', 'd'].flatMap((app) => replicas(1, { app }));
  expect(doublingQuery([], true)).toBeUndefined();
  expect(doublingQuery(pods.slice(0, 3), true)).toBeUndefined();
  expect(doublingQuery(pods, true)).toEqual({ labelSelector: 'app=d', limit: '1' });
});

it("prefers an app's name to a hash, and a limit of 5", () => {
  const pods = [...replicas(50, { app: 'api' }), ...replicas(50, { hash: 'x7', app: 'reports' })];
  expect(doublingQuery(pods, false)).toEqual({ labelSelector: 'app=reports', limit: '5' });
});

it('prefers pages that are full, so that each bar is twice the one before', () => {
  const pods = (before: number) => [...replicas(before, {}), ...replicas(6, { app: 'web' })];
  expect(doublingQuery(pods(6), true)?.limit).toBe('1');
  expect(doublingQuery(pods(30), true)?.limit).toBe('2');
  const early = [...replicas(1, { app: 'web' }), ...replicas(5, {}), ...replicas(1, { a: 'b' })];
  expect(doublingQuery(early, true)).toEqual({ labelSelector: 'a=b', limit: '1' });
});

it('reads to the end of the range only if that is within the first 500 rows', () => {
  const pods = (count: number) => [...replicas(1, { app: 'web' }), ...replicas(count - 1, {})];
  expect(doublingQuery(pods(500), true)).toEqual({ labelSelector: 'app=web', limit: '2' });
  expect(doublingQuery(pods(500), false)).toBeUndefined();
  expect(doublingQuery(pods(501), true)).toBeUndefined();
});

it.each([
  ['app.kubernetes.io/name', 'Web_1.a-b', true],
  ['in', 'notin', true],
  [`${'a'.repeat(253)}/${'b'.repeat(63)}`, 'c'.repeat(63), true],
  [`${'a'.repeat(254)}/b`, 'c', false],
  ['app', 'c'.repeat(64), false],
  ['app', '(masked)', false],
  ['app', 'a,b=c', false],
  ['Example.com/app', 'web', false],
  ['a..b/app', 'web', false],
  ['-app', 'web', false],
])('offers a label only if a selector can name it: %#', (key, value, isValid) => {
  const query = doublingQuery([...replicas(6, {}), ...replicas(1, { [key]: value })], false);
  expect(query?.labelSelector).toBe(isValid ? `${key}=${value}` : undefined);
  if (query) {
    expect(parseLabelSelector(query.labelSelector).matches(new Map([[key, value]]))).toBe(true);
  }
});
