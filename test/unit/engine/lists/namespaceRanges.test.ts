/** A list of one namespace below the storage root reads only that namespace's ranges. */
import { describe, expect, it } from 'vitest';
import { utf8, utf8Lossy } from '#common/cluster/bytes';
import { systemClock } from '#common/time/clock';
import { nextOptions, withLimit, type PageStore } from '#engine/lists/pages';
import { plainRequest, type ListRequest } from '#engine/lists/request';
import { findNamespaceRanges } from '#engine/lists/targets/namespaceRanges';
import type { StoredValue } from '#engine/lists/targets/target';
import type { ListOptions, TotalRecord } from '#engine/store/interfaces';
import { createStore } from '#engine/store/list/list';
import { ReceiptBuilder, type RequestStart } from '#engine/store/receipt/receipt';
import { startSavedDemo } from '#test/backups/savedDemo';
import { openEtcd } from '#test/lists/followedList';
import { object } from '#test/objects/kubeObjects';
import { runCommand } from '#test/processes/inProcess';
import { memoryEtcd } from '../../support/countTrips';

const { signal } = new AbortController();

const IN_SHOP = [
  'configmaps/shop/a',
  'configmaps/shop/b',
  'configmaps/shop/c',
  'example.com/dials/shop/a',
  'novelties/shop/a',
  'services/specs/shop/a',
  'services/specs/shop/b',
];
const OTHERS = [
  // This key is a prefix of the folder's keys.
  'configmaps',
  'configmaps/depot/a',
  'configmaps/shop-2/a',
  'configmaps/shops/a',
  'example.com/dials/old',
  'example.com/knobs/one',
  'minions/shop',
  'pods/depot/a',
];

/** The objects named `a` have a label. */
function valueOf(path: string): string {
  const [name = '', parent] = path.split('/').reverse();
  const namespace = name.length === 1 ? parent : undefined;
  const labels = name === 'a' ? { first: 'yes' } : {};
  return JSON.stringify(object('v1 ConfigMap', name, undefined, { namespace, labels }));
}

async function open(paths: readonly string[], query: Partial<ListRequest> = {}) {
  const demo = await startSavedDemo();
  for (const path of paths) demo.put(`/registry/${path}`, valueOf(path));
  const source = await openEtcd({ endpoints: [demo.endpoint] });
  const request = { ...plainRequest('/registry/', 'shop', 0n), ...query };
  const list = await source.prepare(request, { signal, notice: () => undefined });
  const openStore = async () => (await source.open(list, { signal })).store;
  const { store, config } = await source.open(list, { signal });
  return { ...demo, options: list.options, store, openStore, oneRange: createStore(config!) };
}

const pathsOf = (items: readonly { key: Uint8Array }[]): string[] =>
  items.map(({ key }) => utf8Lossy(key).replace('/registry/', ''));

async function pagesOf(openStore: () => Promise<PageStore<StoredValue>>, first: ListOptions) {
  const pages = [];
  for (let options = first; ;) {
    const store = await openStore();
    const { items, continueToken, resourceVersion } = await store.getList(options);
    pages.push({ paths: pathsOf(items), continueToken, resourceVersion });
    if (continueToken === '') return pages;

    options = nextOptions(options, continueToken);
  }
}

describe.each([
  ['its last key ends the root', []],
  ['its last resource has more keys', ['services/specs/yard/a']],
  ['another resource follows', ['storageclasses/fast']],
])('if %s', (_, following) => {
  it.each(['', 'first=yes'])('the pages with "%s" equal those of one range', async (selector) => {
    const paths = [...IN_SHOP, ...OTHERS, ...following];
    const { options, store, openStore, oneRange } = await open(paths, { labelSelector: selector });
    for (const limit of [0, 1, 2, 3, 7, 8]) {
      const first = withLimit(options, limit);
      const expected = await pagesOf(() => Promise.resolve(oneRange), first);
      expect(await pagesOf(() => Promise.resolve(store), first)).toEqual(expected);
      expect(await pagesOf(openStore, first)).toEqual(expected);
      const wanted = IN_SHOP.filter((path) => selector === '' || path.endsWith('/a'));
      expect(expected.flatMap((page) => page.paths)).toEqual(wanted);
    }
  });
});

it.each(['off', 'on'] as const)('can pause before each range with streams %s', async (stream) => {
  const { options, store } = await open([...IN_SHOP, ...OTHERS]);
  const steps: string[] = [];
  await store.getList(
    { ...options, settings: { stream } },
    {
      beforeRequest: () => Promise.resolve(void steps.push('pause')),
      onRequest: ({ sample }, state) => {
        if (state === 'done' && !sample) steps.push('read');
      },
    },
  );
  expect(steps.join(' ')).toBe('pause read pause read pause read pause read');
});

it.each(['off', 'on'] as const)('fetches no other keys with streams %s', async (stream) => {
  const { options, store } = await open([...IN_SHOP, ...OTHERS]);
  const { requests, total } = (await store.getList({ ...options, settings: { stream } })).receipt!;
  expect(total).toMatchObject({ fetched: 7, returned: 7, streamed: stream === 'on' });
  const reads = requests.filter(({ sample }) => !sample);
  expect(reads.map(({ keys, revision }) => [keys, revision])).toEqual(
    [3, 1, 1, 2].map((keys) => [keys, total.resourceVersion]),
  );
});

it('checks the size of each range of a list without a limit, and not of the root', async () => {
  const { options, store } = await open([...IN_SHOP, ...OTHERS]);
  const { requests } = (await store.getList({ ...options, settings: { stream: 'off' } })).receipt!;
  const counts = requests.filter(({ operation }) => operation === 'listWithCount');
  expect(counts.map(({ count }) => count)).toEqual([3n, 1n, 1n, 2n]);
});

it('searches once for all pages, and has those requests in the receipt', async () => {
  const { options, store } = await open([...IN_SHOP, ...OTHERS], { limit: 2n });
  const first = await store.getList(options);
  const second = await store.getList(nextOptions(options, first.continueToken));
  expect(first.receipt?.total).toMatchObject({ requests: 10, samples: { requests: 9 } });
  expect(second.receipt?.total.requests).toBe(2);
  expect(second.receipt?.total.samples).toBeUndefined();
});

it('reads no range that lies before the token', async () => {
  const { options, store } = await open(IN_SHOP, { limit: 6n });
  const { continueToken } = await store.getList(options);
  const { receipt } = await store.getList(nextOptions(options, continueToken));
  expect(receipt?.requests).toMatchObject([{ keys: 1 }]);
});

it('searches key by key if a page of keys exceeds the byte budget', async () => {
  const { live, put } = await open(['pods/shop/a']);
  for (let i = 0; i < 8; i++) put(`/registry/events/yard/${'x'.repeat(500)}${i}`, '');
  const args = ['get', '/registry/', '-nshop', '--keys-only', '--byte-budget=2000', live];
  expect(await runCommand(args)).toMatchObject({ code: 0, stdout: '/registry/pods/shop/a\n' });
});

it('counts the time of samples that run side by side once', () => {
  let now = 0;
  const receipt = new ReceiptBuilder({ ...systemClock, monotonic: () => now });
  const sample = (from: number, to: number): void => {
    now = from;
    const request = receipt.begin({ sample: true } as RequestStart);
    now = to;
    request.reply({ kvs: [], bytes: 0, endpoint: '' });
    request.done();
  };
  sample(2, 4);
  sample(0, 10);
  sample(5, 12);
  sample(20, 23);
  expect(receipt.finish({} as TotalRecord).total.samples?.durationMs).toBe(15);
});

it.each([
  ['/registry/ -n shop', true],
  ['/registry/ -A', false],
  ['/registry/pods/ -n shop', false],
])('explain %s calls its figures an upper bound: %s', async (words, isBound) => {
  const { live } = await open(IN_SHOP);
  const { stdout } = await runCommand(['explain', ...words.split(' '), live]);
  expect(stdout.includes('upper bound')).toBe(isBound);
});

it.each([
  ['/registry/ -n shop', false],
  ['/registry/ -A', true],
])('get %s compares with fixed pages and an estimate: %s', async (words, compares) => {
  const { live } = await open(IN_SHOP);
  const { stderr } = await runCommand(['get', ...words.split(' '), '--verbose', '--explain', live]);
  expect(stderr.includes('with a fixed page size')).toBe(compares);
  expect(stderr.includes('no estimate: this list reads one range')).toBe(!compares);
  expect(stderr).not.toContain('upper bound');
});

it("continues at the token's revision, and answers 410 once that is compacted", async () => {
  const { options, store, openStore, oneRange, put, remove, compact } = await open(IN_SHOP);
  const { continueToken } = await oneRange.getList(withLimit(options, 3));
  const next = withLimit(nextOptions(options, continueToken), 9);
  remove('/registry/novelties/shop/a');
  const revision = put('/registry/pods/shop/a', valueOf('pods/shop/a'));
  expect(pathsOf((await store.getList(next)).items)).toEqual(IN_SHOP.slice(3));

  compact(revision);
  for (const each of [store, await openStore()]) {
    const error: unknown = await each
      .getList(next)
      .catch((thrown: unknown) => (thrown as Error).cause);
    expect(error).toMatchObject({ code: 'expiredWithContinue', status: 410 });
    const renewed = nextOptions(next, (error as { continueToken: string }).continueToken);
    const { items } = await (await openStore()).getList(renewed);
    expect(pathsOf(items)).toEqual(IN_SHOP.slice(3).with(1, 'pods/shop/a'));
  }
});

it('finds nothing in a namespace without keys, at a revision', async () => {
  const { options, store } = await open(OTHERS);
  const page = await store.getList(options);
  expect(page).toMatchObject({ items: [], continueToken: '', receipt: { total: { fetched: 0 } } });
  expect(page.resourceVersion).toBeGreaterThan(0n);
});

it.each([
  ['/registry/ -n shop', 3],
  ['/registry -n shop', 3],
  ['/registry/ -A', 6],
  ['/registry/configmaps/ -n shop', 6],
])('get %s fetches %i keys, on etcd and in its backup', async (words, fetched) => {
  const { sources } = await open(
    [...IN_SHOP, ...OTHERS].filter((path) => path.startsWith('configmaps/')),
  );
  for (const source of sources()) {
    const { stderr } = await runCommand(['get', ...words.split(' '), source, '--receipt=json']);
    expect(JSON.parse(stderr.trim().split('\n').at(-1)!)).toMatchObject({ fetched });
  }
});

it('still shows a root that is a key', async () => {
  const { live, put } = await startSavedDemo();
  put('/registry', valueOf('shop/a'));
  expect((await runCommand(['get', '/registry', '-nshop', live])).stdout).toContain('/registry');
});

it.each<[string, string[], string[], number?]>([
  ['an unknown prefix', ['novelties/a/x', 'novelties/z/x'], ['novelties/ novelties0']],
  ['deeper keys', ['a.io/dials/zone/shop/x'], ['a.io/dials/ a.io/dials0']],
  ['a namespace where none belongs', ['minions/shop/x'], ['minions/ minions0']],
  ['each folder between single keys', ['a', 'b/x', 'c/x', 'pods', 'q'], ['b/ b0', 'c/ c0']],
  ['what follows the limit', ['events/x/y', 'pods/x/y', 'roles/x/y'], ['events0 /registry0'], 1],
  ['the keys below a last single key', ['pods', 'pods/shop/x'], ['pods\0 /registry0'], 1],
])('reads %s as one range', async (_, paths, expected, limit) => {
  const etcd = memoryEtcd(paths.map((path) => [`/registry/${path}`, utf8('')]));
  const { spans } = await findNamespaceRanges({ etcd, signal }, utf8('/registry/'), 'shop', limit);
  const texts = spans.map(({ start, end }) => pathsOf([{ key: start }, { key: end }]).join(' '));
  expect(texts).toEqual(expected);
});
