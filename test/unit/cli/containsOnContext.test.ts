/** `get --contains` through an API server, which sends every object. */
import { describe, expect, it } from 'vitest';
import { systemClock } from '#common/time/clock';
import { plainRequest } from '#engine/lists/request';
import { runList } from '#engine/lists/run';
import { ApiServerSource } from '#engine/sources/apiServer/apiServerSource';
import { startFakeCluster, type KubeJson, type Override } from '#test/apiServer/fakeCluster';
import { runCommand } from '#test/processes/inProcess';

const configMap = (name: string, light: string, resourceVersion = '1') => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { name, namespace: 'shop', resourceVersion },
  data: { light },
});

const AMBER = [3, 4, 5, 6, 30, 31];
const nameOf = (i: number): string => `c${String(i).padStart(2, '0')}`;
const LIGHTS = Array.from({ length: 40 }, (_, i) =>
  configMap(nameOf(i), AMBER.includes(i) ? 'amber' : 'green'),
);

async function cluster(objects: KubeJson[] = LIGHTS, override?: Override) {
  const { kubeconfig, requests } = await startFakeCluster(objects, {}, override);
  const get = async (line: string) => {
    const result = await runCommand(['get', ...line.split(' '), `--kubeconfig=${kubeconfig}`]);
    return { ...result, names: result.stdout.match(/\bc\d\d\b/g) ?? [] };
  };

  const lists = () => requests.filter(({ url = '' }) => url.startsWith('/api/v1/configmaps'));
  const limits = () => lists().map(({ url = '' }) => Number(/limit=(\d+)/.exec(url)?.[1] ?? 0));
  return { get, lists, limits };
}

describe('a list', () => {
  it.each(['name', 'kubectl', 'wide'])('keeps the matches with -o %s', async (format) => {
    const { get, lists } = await cluster();
    const { names, stderr } = await get(`configmaps --contains=amber -o ${format}`);
    expect(names).toEqual(AMBER.map(nameOf));
    expect(stderr).toContain('it sent 40 whole objects, and we kept 6.');
    expect(lists()[0]?.headers.accept).not.toContain('PartialObjectMetadata');
    expect(lists()[0]?.url?.includes('includeObject=Object')).toBe(format === 'kubectl');
  });

  it('asks again for whole objects if the rows of a table have only metadata', async () => {
    let isFirst = true;
    const rows = [
      { cells: [], object: { kind: 'PartialObjectMetadata', metadata: { name: 'c03' } } },
    ];
    const { get } = await cluster(LIGHTS, ({ pathname }) => {
      if (pathname !== '/api/v1/configmaps' || !isFirst) return undefined;

      isFirst = false;
      return [200, { kind: 'Table', apiVersion: 'meta.k8s.io/v1', rows }];
    });
    expect((await get('configmaps --contains=amber -o kubectl')).names).toHaveLength(6);
  });

  it('counts matches toward the limit, and loses none between its pages', async () => {
    const { get, limits } = await cluster();
    const first = await get('configmaps --contains=amber -o name --limit=2');
    expect(first.names).toEqual(['c03', 'c04']);

    // The second request has three matches, so the third ends before the last of them.
    expect(limits()).toEqual([2, 4, 3]);
    expect(first.stderr).not.toMatch(/inferred|extra request/);
    const token = /--continue=(\S+)/.exec(first.stderr)?.[1] ?? '';
    const second = await get(`configmaps --contains=amber -o name --limit=3 --continue=${token}`);
    expect(second.names).toEqual(['c05', 'c06', 'c30']);
  });

  it('doubles its pages if all of them follow, and asks for none twice', async () => {
    const { get, limits } = await cluster();
    const { stderr } = await get('configmaps --contains=amber --limit=2 --follow --receipt=json');
    expect(limits()).toEqual([2, 4, 8, 16, 32]);
    expect(stderr).toContain('"rows":6,"sent":40');
    expect(stderr).toContain('"workedOut":null');
  });

  it('asks for all objects at once without a chunk size', async () => {
    const { get, limits } = await cluster();
    expect((await get('configmaps --contains=amber --chunk-size=0')).names).toHaveLength(6);
    expect(limits()[0]).toBe(0);
  });

  it('keeps to a chunk size that was typed', async () => {
    const { get, limits } = await cluster();
    expect((await get('configmaps --contains=amber --chunk-size=15')).names).toHaveLength(6);
    expect(limits()).toEqual([15, 15, 15]);
  });

  it('shrinks its page in one step if a reply exceeds the byte budget, and stays below half of it', async () => {
    const large = LIGHTS.map((each) => ({ ...each, binaryData: { pad: 'A'.repeat(100_000) } }));
    const { get, limits } = await cluster(large);
    const search = 'configmaps --contains=amber -o name';
    expect((await get(`${search} --byte-budget=1MiB`)).names).toEqual(AMBER.map(nameOf));
    expect(limits()).toEqual([20, 4, 8, 10, 10, 10]);
    expect((await get(`${search} --byte-budget=64KiB`)).code).toBe(1);
  });

  it('keeps all matches if the server ignores the limit', async () => {
    const all = { kind: 'ConfigMapList', apiVersion: 'v1', metadata: {}, items: LIGHTS };
    const { get, limits } = await cluster(LIGHTS, ({ pathname }) =>
      pathname === '/api/v1/configmaps' ? [200, all] : undefined,
    );
    expect((await get('configmaps --contains=amber -o name --limit=2')).names).toHaveLength(6);
    expect(limits()).toEqual([2]);
  });

  it("never matches a Secret's value, even with --show-secrets", async () => {
    const secret = { ...configMap('c01', btoa('walrus')), kind: 'Secret' };
    const { get } = await cluster([secret]);
    expect((await get(`secrets --contains=${btoa('walrus')} --show-secrets`)).names).toEqual([]);
    expect((await get('secrets --contains=light -o name')).names).toEqual(['c01']);
  });
});

describe('a watch', () => {
  const EVENTS = [
    { type: 'MODIFIED', object: configMap('kept', 'amber too', '2') },
    { type: 'MODIFIED', object: configMap('fading', 'red', '3') },
    { type: 'MODIFIED', object: configMap('fading', 'green', '4') },
    { type: 'MODIFIED', object: configMap('other', 'amber', '5') },
    { type: 'DELETED', object: configMap('kept', 'amber too', '6') },
  ];
  const SEEN = ['MODIFIED kept', 'DELETED fading', 'ADDED other', 'DELETED kept'];

  function server() {
    const items = [
      configMap('fading', 'amber'),
      configMap('kept', 'amber'),
      configMap('other', ''),
    ];
    const lists: string[] = [];
    async function* get(path: string): AsyncGenerator<string> {
      await Promise.resolve();
      if (path.includes('watch=true')) {
        const after = Number(/resourceVersion=(\d+)/.exec(path)?.[1]);
        yield* EVENTS.slice(after - 1).map((event) => `${JSON.stringify(event)}\n`);
      } else if (path.startsWith('/api/v1/configmaps')) {
        lists.push(path);
        const metadata = { resourceVersion: '1' };
        yield JSON.stringify({ kind: 'ConfigMapList', apiVersion: 'v1', metadata, items });
      } else yield '{}';
    }

    const source = new ApiServerSource({ get, close: () => undefined }, systemClock, Infinity);
    const { signal } = new AbortController();

    // Like the panel, it prepares the list again for the watch.
    const prepare = (contains: string) =>
      source.prepare(
        { ...plainRequest('configmaps', '', 0n), contains },
        { signal, notice: ignore },
      );
    const list = async (contains: string): Promise<void> => {
      const prepared = await prepare(contains);
      const done = () => Promise.resolve();
      const handlers = { rows: done, page: done, request: ignore, notice: ignore };
      await runList(prepared, handlers, { ...(await source.open(prepared, { signal })), signal });
    };

    const matched: boolean[] = [];
    const watch = async (afterRevision: bigint, until = Infinity): Promise<string[]> => {
      const onRead = (_: number, isMatch: boolean): void => void matched.push(isMatch);
      const options = { afterRevision, signal, mayReplay: () => false, onRead };
      const seen: string[] = [];
      for await (const event of source.watch(await prepare('amber'), options)) {
        if (event.type === 'BOOKMARK') continue;

        seen.push(`${event.type} ${event.item.object.object?.metadata.name}`);
        if (seen.length === until) break;
      }

      return seen;
    };

    return { list, watch, lists, matched };
  }

  const ignore = (): void => undefined;

  it('adds an object that gains the text and deletes one that loses it, without another list', async () => {
    const { list, watch, lists, matched } = server();
    await list('amber');
    expect(await watch(1n)).toEqual(SEEN);
    expect(matched).toEqual([true, true, false, true, true]);
    expect(lists).toHaveLength(1);
  });

  it('goes on from where the last watch ended', async () => {
    const { list, watch, lists } = server();
    await list('amber');
    expect([...(await watch(1n, 2)), ...(await watch(3n))]).toEqual(SEEN);
    expect(lists).toHaveLength(1);
  });

  it('finds the matches at its revision itself after another search', async () => {
    const { list, watch, lists } = server();
    await list('green');
    expect(await watch(1n)).toEqual(SEEN);
    expect(lists[1]).toMatch(/(?=.*resourceVersion=1\b)(?=.*resourceVersionMatch=Exact)/);
  });

  it('does not use the matches of a later revision', async () => {
    const { list, watch } = server();
    await list('amber');
    await watch(1n);
    expect(await watch(1n)).toEqual(SEEN);
  });
});
