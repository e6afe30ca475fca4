/** Whether `get` reads every key, and what it says if it may not have. */
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { runApp } from '#cli/app';
import { utf8 } from '#common/cluster/bytes';
import { systemClock } from '#common/time/clock';
import { connect } from '#engine/etcd/connect';
import { createFeatureChecker } from '#engine/etcd/features';
import { TokenLoopError } from '#engine/lists/errors';
import { followList } from '#engine/lists/followList';
import { Totals } from '#engine/lists/totals';
import { startDemoEtcd, type DemoEtcd } from '#engine/sources/demo/demoEtcd';
import { etcdSource } from '#engine/sources/etcdSource';
import type { TotalRecord } from '#engine/store/interfaces';
import { toListRequest } from '#lsp/queries/query';
import { defaultQuery } from '#protocol/model';
import { longDialTimeout } from '#test/processes/longDialTimeout';
import { keptContext } from './support';

const TAILS = ['%2f', '/', '/a', 'a//b', 'a/../b', 'b', '\x90a', '\x90b', '\xef\xbf\xbd', '\xff'];
let etcd: DemoEtcd;

beforeAll(async () => {
  etcd = await startDemoEtcd({ rangeStream: true });
  const put = (key: string, value = 'v'): unknown =>
    etcd.store.put(Buffer.from(key, 'latin1'), utf8(value));
  for (const tail of TAILS) put(`/app/${tail}`);
  for (const tail of ['\x90a', '\x90b', '\xf0']) put(`/registry/ids/${tail}`);
  for (const name of ['a', 'b', 'c']) {
    const metadata = { name, namespace: 'shop', labels: { name } };
    put(`/registry/pods/shop/${name}`, JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata }));
  }
});

afterAll(() => etcd.stop());

async function run(...argv: string[]) {
  const env = { ...longDialTimeout, ETCDCTL_ENDPOINTS: etcd.endpoint };
  const { context, rows, notes } = keptContext({ env, clock: systemClock });
  const code = await runApp(argv, context, '0');
  const said = notes.join('\n');
  const token = /--continue=(\S+)/.exec(said)?.[1] ?? '';
  return { code, said, token, lines: rows.join('').split('\n').slice(0, -1) };
}

const get = (...args: string[]) => run('get', '-o', 'name', ...args);
const jsonOf = (token: string): unknown => JSON.parse(Buffer.from(token, 'base64url').toString());
const tokenOf = (start: string, extra = {}): string =>
  Buffer.from(JSON.stringify({ v: 'meta.k8s.io/v1', rv: -1, start, ...extra })).toString(
    'base64url',
  );
const from = (start: string, extra = {}): string => `--continue=${tokenOf(start, extra)}`;

describe('a prefix outside the root', () => {
  it.each([['--stream=off'], ['--stream=on'], ['--serve-from=watch-cache']])(
    'pages through every key with %s',
    async (flag) => {
      const { code, lines, said } = await get('/app', '--chunk-size=1', flag);
      expect([code, lines.length, new Set(lines).size]).toEqual([0, TAILS.length, TAILS.length]);
      expect(said).not.toContain('warning');
    },
  );

  it("marks a token only if Kubernetes' token would not hold the key for sure", async () => {
    const after = async (limit: number) => (await get('/app', `--limit=${limit}`)).token;
    expect(jsonOf(await after(6))).not.toHaveProperty('escaped');
    expect(jsonOf(await after(7))).toMatchObject({ start: '%90a\0', escaped: true });
    expect(jsonOf(await after(9))).toMatchObject({ escaped: true });
    const { lines } = await run('token', 'decode', await after(7), '--prefix=/app/');
    expect(lines).toContain('start key  /app/\\x90a\\x00');
  });

  it('unescapes a token without a mark only for --prefix', async () => {
    expect((await get('/app', from('%2f'))).lines[0]).toBe('/app/%2f');
    expect((await get('--prefix=/app/', from('%2f'))).lines[0]).toBe('/app//');
  });
});

describe('a prefix inside the root', () => {
  it.each([
    [['/registry/ids', '--chunk-size=1']],
    [['/registry/ids', '--chunk-size=1', '-w']],
    [['/app', '--root=/app', '--chunk-size=7']],
    [['/registry/ids', from('\ufffda\0')]],
    [['/registry/ids', from('/a\0')]],
  ])('fails and names --prefix if %j may have skipped keys', async (args) => {
    const { code, said } = await get(...args, '--receipt=json');
    expect(code).toBe(1);
    expect(said).toMatch(/may have skipped keys.* --prefix/);
    expect(said).toContain('"mayHaveSkipped":true');
  });

  it('does not count what follows once keys may be skipped', async () => {
    const first = await get('/registry/ids', '--limit=1');
    expect(first.said).toContain('2 more objects follow');
    const { said } = await get('/app', '--root=/app', '--limit=1', from('/a\0'));
    expect(said).toContain('may have skipped keys');
    expect(said).not.toMatch(/more objects? follow/);
  });

  it('keeps that count unknown on later pages', () => {
    const totals = new Totals(1n);
    const page = { examined: 1, remainingItemCount: 1n } as TotalRecord;
    totals.add(page);
    totals.markSkipped();
    totals.add(page);
    expect(totals.total?.remainingItemCount).toBeNull();
  });

  it('only warns after a first page, which has skipped nothing', async () => {
    const { code, said } = await get('/registry/ids', '--limit=1');
    expect([code, said]).toEqual([0, expect.stringContaining('the next page may skip keys')]);
  });

  it('ends a watch whose own list would skip keys', async () => {
    const reader = connect({ endpoints: [etcd.endpoint], connectTimeoutMs: 60_000 });
    onTestFinished(() => reader.close());
    const features = createFeatureChecker(systemClock);
    const source = etcdSource({ reader, root: '/registry', encryption: undefined, features });
    const stop = new AbortController();
    const { signal } = stop;
    const request = toListRequest(
      { ...defaultQuery, resource: '/registry/ids', limit: '1' },
      false,
    );
    const list = await source.prepare(request, { signal, notice() {} });
    const state = ({ kind }: { kind: string }) => (kind === 'listed' ? stop.abort() : undefined);
    const handlers = { change() {}, rows() {}, state };
    await expect(followList(source, list, handlers, { revision: 0n, signal })).rejects.toThrow(
      TokenLoopError,
    );
  });

  it('ignores the mark of a token, as Kubernetes does', async () => {
    const { lines } = await get('/registry/ids', from('%f0', { escaped: true }));
    expect(lines).toHaveLength(3);
  });
});

it.each([['--stream=off'], ['--stream=on']])('sums the counted keys with %s', async (flag) => {
  expect((await get('pods', '--chunk-size=1', '--verbose', flag)).said).toContain(
    ' · 6 keys counted · ',
  );
  const { said } = await get('pods', '--chunk-size=1', '--receipt=json', flag);
  expect(said.match(/(?<="counted":)\d+/g)).toEqual(['3', '2', '1', '6']);
});

it('leaves the count of a sample out of the total', async () => {
  const { said } = await get('pods', '--chunk-size=0', '--stream=off', '--receipt=json');
  expect(said.match(/(?<="counted":)\d+/g)).toEqual(['3', '3', '3']);
});

it('promises no more matches with a selector, and names an empty last page', async () => {
  expect((await get('pods', '--limit=1')).said).toContain('more objects follow; ');
  const { said, token } = await get('pods', '-l', 'name=a', '--limit=1');
  expect(said).toContain('more may follow; ');
  expect((await get('pods', '-l', 'name=a', `--continue=${token}`)).said).toMatch(
    /^no further matches\n/,
  );
  expect((await get('pods', '-l', 'name=x')).said).toContain('no pods found');
});

it.each([
  [['pods', '-n', 'shop', from('shop/a\0')], 'all namespaces'],
  [['pods', from('a\0')], 'one namespace'],
  [['pods', from('/shop/a\0')], undefined],
  [['pods', '-n', 'shop', from('a\0')], undefined],
  [['nodes', from('a\0')], undefined],
  [['/registry/pods', from('shop/a\0')], undefined],
])('checks the scope of the token in %j', async (args, origin) => {
  const { code, said } = await get(...args);
  expect([code, /warning: .* from a list of (\w+ \w+)/.exec(said)?.[1]]).toEqual([0, origin]);
});
