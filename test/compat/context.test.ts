/** What a list on a context sends, and what its receipt says about etcd's pages. */
import { expect, it } from 'vitest';
import { cli } from '../cli/process';
import { startFakeCluster, type Override } from '../support/fakeCluster';
import * as contract from './contract';
import { expectShape } from './shape';
import { outcome, recordsOf } from './support';

const pods = ['a', 'b', 'c', 'd', 'e'].map((name) => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name, namespace: 'shop' },
}));

const tokenAt = (start: string): string =>
  Buffer.from(JSON.stringify({ v: 'meta.k8s.io/v1', rv: 1, start })).toString('base64url');

const page = (items: object[], metadata: object): [number, object] => [
  200,
  { apiVersion: 'v1', kind: 'PodList', metadata: { resourceVersion: '1', ...metadata }, items },
];

/** `list` may replace the reply to a list of Pods. */
async function get(args: string, list?: Override) {
  const { kubeconfig, requests } = await startFakeCluster(pods, {}, (url) => {
    if (url.pathname === '/version') return [200, { gitVersion: 'v1.34.3' }];
    return url.pathname === '/api/v1/pods' ? list?.(url) : undefined;
  });
  const result = await cli.run(['get', ...args.split(' '), '-oname', `--kubeconfig=${kubeconfig}`]);
  return { ...result, paths: requests.map(({ url }) => url) };
}

it.each([
  ['pods', false],
  ['pods --server-counters', true],
  ['pods --receipt=json', true],
])('get %s reads /metrics: %s', async (args, isRead) => {
  const result = await get(args);
  expect([outcome(result), result.paths.includes('/metrics')]).toEqual([0, isRead]);
});

it("works out etcd's pages from two requests of its own, which the totals leave out", async () => {
  const result = await get('pods -l app=web --limit=1 --receipt=json', ({ searchParams }) => {
    // Only the third Pod matches.
    if (searchParams.has('labelSelector'))
      return page(pods.slice(2, 3), { continue: tokenAt('shop/c\0') });
    if (searchParams.has('continue'))
      return page(pods.slice(3, 4), { continue: tokenAt('shop/d\0'), remainingItemCount: 1 });
    return undefined;
  });
  expect(outcome(result)).toBe(0);
  const { apiServer } = recordsOf(result.stderr);
  expectShape(apiServer, { workedOut: contract.receipt.workedOut });
  const pages = [1, 2].map((size) => ({ limit: size, keys: size }));
  expect(apiServer).toMatchObject({
    requests: 1,
    rows: 1,
    workedOut: { etcd: { keys: 5, evaluated: 3, pages }, ownRequests: [{ rows: 1 }, { rows: 1 }] },
  });
});

it.each([
  ['pods --resource-version=0', { why: 'anyRevision', ownRequests: [] }],
  ['pods a -n shop', null],
])('get %s has the workedOut %j, and exits with 0', async (args, workedOut) => {
  const { code, stderr } = await get(`${args} --receipt=json`);
  expect([code, recordsOf(stderr)['apiServer']]).toMatchObject([0, { workedOut }]);
});

it.each([
  ['its tokens repeat', { continue: tokenAt('1') }],
  ['objects remain without a token', { remainingItemCount: 4 }],
])('a list exits with 1 if %s', async (_, metadata) => {
  const { code, stderr } = await get('pods', () => page(pods.slice(0, 1), metadata));
  expect([code, stderr]).toEqual([contract.exitCodes.failed, expect.stringContaining('token')]);
});
