/** What our own reads ask an API server to build, if large objects follow small ones. */
import { expect, it } from 'vitest';
import { pluralOf } from '#common/cluster/groupResource';
import { object } from '#test/objects/kubeObjects';
import { json, refusal, tokenAt, type Reply } from '../../fault/sweep/contextCluster';
import { FakeShop } from './fakeShop';
import { usePerformer } from './perform';
import { ask, command, connect, inShop, open, tool, type Step } from './steps';

const MB = 1_000_000;
const LARGE_TEXT = 'x'.repeat(MB);
/** To save time, the server refuses every page after this much. Such a page still counts. */
const MAX_SENT_MB = 40;

interface Stored {
  /** Such as `v1 ConfigMap`. */
  readonly type: string;
  readonly small: number;
  readonly large: number;
  /** Small objects behind the large ones. */
  readonly smallAfter?: number;
}

/** A server builds a page before it sends any of it, so a page counts in full once it is asked for. */
class LargeShop {
  readonly limits: number[] = [];
  /** The megabytes of each page. */
  readonly built: number[] = [];
  private readonly rest = new FakeShop('admin');
  private readonly names: string[];

  constructor(private readonly stored: Stored) {
    const length = stored.small + stored.large + (stored.smallAfter ?? 0);
    this.names = Array.from({ length }, (_, i) => `item-${String(i).padStart(5, '0')}`);
  }

  get totalMb(): number {
    return this.built.reduce((sum, mb) => sum + mb, 0);
  }

  reply(url: URL): Reply {
    const { type, small, large } = this.stored;
    const [apiVersion, kind = ''] = type.split(' ');
    if (!url.pathname.endsWith(`/shop/${pluralOf(kind)}`)) return this.rest.reply(url);

    const token = Buffer.from(url.searchParams.get('continue') ?? '', 'base64url').toString();
    const { start = '' } = JSON.parse(token || '{}') as { start?: string };
    if (/[./]$/.test(start)) return refusal(400, 'BadRequest');

    const limit = Number(url.searchParams.get('limit') ?? Infinity);
    const from = this.names.filter((name) => name < start).length;
    const names = this.names.slice(from, from + limit);
    const isLarge = (i: number): boolean => from + i >= small && from + i < small + large;
    this.limits.push(limit);
    this.built.push(names.filter((_, i) => isLarge(i)).length);
    if (this.totalMb > MAX_SENT_MB) return refusal(400, 'BadRequest');

    const items = names.map((name, i) => ({
      ...object(type, name),
      note: isLarge(i) ? LARGE_TEXT : '',
    }));
    const left = this.names.length - from - names.length;
    const more = left > 0 && { continue: tokenAt(`${names.at(-1)}\0`), remainingItemCount: left };
    const metadata = { resourceVersion: '7', ...more };
    return json({ apiVersion, kind: `${kind}List`, metadata, items });
  }
}

const perform = usePerformer();

async function read(stored: Stored, ...steps: Step[]) {
  const shop = new LargeShop(stored);
  const reply = ({ url = '' }) => Promise.resolve(shop.reply(new URL(url, 'http://127.0.0.1')));
  const budget = { action: '', steps, most: { requests: 0 }, shows: /./ };
  const shown = await perform(budget, { token: '', reply });
  const { limits, totalMb } = shop;
  return { shown, limits, totalMb, largestMb: Math.max(...shop.built) };
}

const configMaps = (small: number, large = 600): Stored => ({ type: 'v1 ConfigMap', small, large });
const search = (flags = ''): Step => command(`get configmaps -n shop --contains=absent${flags}`);

it.each<[string, Stored, Step, number]>([
  ['usage', configMaps(25), command('usage configmaps -n shop'), 35],
  ['usage, after many small objects', configMaps(340), command('usage configmaps -n shop'), 100],
  ['a search', configMaps(340), search(), 100],
  ['a search with a limit', configMaps(355), search(' --limit=5'), 100],
  ['a search with a chunk size', configMaps(20, 20), search(' --chunk-size=10'), 10],
  ['lint', { type: 'batch/v1 Job', small: 340, large: 600 }, command('lint -n shop'), 100],
])('%s asks for a bounded reply', async (_, stored, step, mb) => {
  expect((await read(stored, step)).largestMb).toBe(mb);
});

it.each([
  ['v1 Pod', 2000, [20, 40, 80, 160, 320, 500, 500, 500]],
  ['v1 ConfigMap', 400, [20, 40, 80, 100, 100, 100]],
])('pages of %s grow to their longest', async (type, small, limits) => {
  const usage = command(`usage ${pluralOf(type.slice('v1 '.length))} -n shop`);
  expect((await read({ type, small, large: 0 }, usage)).limits).toEqual(limits);
});

it.each([
  ['v1 ConfigMap', '-l app=web', 100],
  ['v1 ConfigMap', '--field-selector metadata.name!=a --limit=5', 100],
  ['v1 ConfigMap', '-l app=web --chunk-size=30', 30],
  ['v1 Pod', '-l app=web', 500],
])('a search of %s with %s starts with a page of %i', async (type, flags, limit) => {
  const step = command(`get ${pluralOf(type.slice('v1 '.length))} -n shop --contains=x ${flags}`);
  expect((await read({ type, small: 1, large: 0 }, step)).limits).toEqual([limit]);
});

it('a search at version 0 says that a watch cache ignores the limit', async () => {
  const { shown, limits } = await read(configMaps(1, 0), search(' --resource-version=0'));
  expect(shown).toContain('ignores the limit');
  expect(limits[0]).toBe(500);
});

it('a search at version 0 goes on with growing pages if the server obeys its limit', async () => {
  const { limits } = await read(configMaps(60, 0), search(' --resource-version=0 --limit=1'));
  expect(limits.slice(0, 7)).toEqual([1, 1, 2, 4, 8, 16, 32]);
});

it("MCP's usage reads pages of at most 32 objects, also of Pods", async () => {
  const usage = tool('usage', { resource: 'pods', namespace: 'shop' });
  const { limits } = await read({ type: 'v1 Pod', small: 100, large: 0 }, usage);
  expect(limits).toEqual([20, 32, 32, 32]);
});

it('pages of a long list have a hundredth of it', async () => {
  const { limits } = await read(configMaps(12_000, 0), search());
  expect(Math.max(...limits)).toBe(120);
});

const JOBS = { type: 'batch/v1 Job', small: 40, large: 24 };

it('opening a Service gives up on a large kind, and says so', async () => {
  const { shown, totalMb } = await read(JOBS, connect, open('service.yaml'));
  expect(shown).toContain('since they take over 16 MB, too much to read unasked: jobs.batch');
  expect(totalMb).toBe(20);
});

it('a check that the user started reads all of that kind', async () => {
  const { shown, totalMb } = await read(JOBS, command('lint service.yaml'));
  expect(shown).not.toContain('Not checked');
  expect(totalMb).toBe(24);
});

it("MCP's usage stops before it reads over 48 MiB", async () => {
  const usage = tool('usage', { resource: 'configmaps', namespace: 'shop' });
  const { shown, totalMb } = await read(configMaps(40, 150), usage);
  expect(shown).toContain('asks before it reads about');
  expect(totalMb).toBe(40);
});

it.each([
  ['usage', command('usage configmaps -n shop')],
  ["MCP's usage", tool('usage', { resource: 'configmaps', namespace: 'shop' })],
])('%s measures a small resource whose first objects are large', async (_, usage) => {
  const { shown } = await read({ ...configMaps(0, 15), smallAfter: 400 }, usage);
  expect(shown).toContain('415 objects');
});

const measure = (more: object): Step => ask('etcdList/measure', inShop({ limit: '', ...more }));

it.each([
  ['from its start', '', 275],
  ['from a token', tokenAt('item-00004\0'), 270],
])('the panel finds the large objects of a list %s', async (_, continueToken, keys) => {
  const step = measure({ resource: 'configmaps', continueToken });
  const { shown, totalMb } = await read(configMaps(25, 250), connect, step);
  const bytes = Number(new RegExp(`"keys":"${keys}","bytes":(\\d+)`).exec(shown)?.[1]);
  expect(bytes / MB).toBeGreaterThan(150);
  expect(bytes / MB).toBeLessThan(275);
  expect(totalMb).toBeLessThanOrEqual(8);
});

it.each([
  [13, '', false],
  [14, '', true],
  [500, 'a=b', false],
  [501, 'a=b', true],
])(
  'the panel samples %i objects with the selector %j: %s',
  async (small, labelSelector, isSampled) => {
    const step = measure({ resource: 'configmaps', labelSelector });
    const { limits } = await read(configMaps(small, 0), connect, step);
    expect(limits.length > 1).toBe(isSampled);
  },
);

it('the panel reads one Secret, and has only a bound for their size', async () => {
  const secrets = { type: 'v1 Secret', small: 131, large: 0 };
  const { shown, limits } = await read(secrets, connect, measure({ resource: 'secrets' }));
  expect(shown).toMatch(/"bytes":131000000,.*"isSizeUnknown":true/);
  expect(limits).toEqual([1]);
});
