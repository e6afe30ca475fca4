/** `usage RESOURCE` through an API server, and the opening of a resource's report on any source. */
import { describe, expect, it, vi } from 'vitest';
import type { Context } from '#cli/context';
import { confirmLargeList } from '#cli/sources/confirmFullRead';
import type { UsageDocument } from '#cli/usage/etcdFormats';
import { systemClock } from '#common/time/clock';
import { listForTarget } from '#engine/lists/prepare';
import { findResource } from '#engine/kube/resources/resources';
import { plainRequest } from '#engine/lists/request';
import { builtInTarget } from '#engine/lists/targets/target';
import { servedUsage } from '#engine/sources/usage/servedUsage';
import { startFakeCluster, type KubeJson, type Override } from '#test/apiServer/fakeCluster';
import { runCommand } from '#test/processes/inProcess';
import { callTool } from '../../fault/sweep/command';

const HOUR_MS = 3_600_000;

const configMap = (namespace: string, name: string, bytes: number, metadata: object = {}) => ({
  apiVersion: 'v1',
  kind: 'ConfigMap',
  metadata: { name, namespace, ...metadata },
  data: { table: 'x'.repeat(bytes) },
});

const ENTRIES = Array.from({ length: 30 }, (_, i) =>
  configMap('north', `entry-${i}`, 10, {
    ownerReferences: [{ kind: 'Ledger', name: 'open' }],
    creationTimestamp: new Date(Date.now() - (2 + Math.abs(i - 9)) * HOUR_MS).toISOString(),
  }),
);

async function cluster(objects: KubeJson[], override?: Override) {
  const { kubeconfig, lists } = await startFakeCluster(objects, {}, override);
  const usage = async (line: string) => {
    const words = line.split(' ').filter(Boolean);
    const result = await runCommand(['usage', ...words, `--kubeconfig=${kubeconfig}`]);
    return { ...result, text: result.stdout.replace(/\s+/g, ' ') };
  };

  return { usage, lists, kubeconfig };
}

describe('on a context', () => {
  it('measures by namespace and owner, and lists only the named resource', async () => {
    const { usage, lists } = await cluster([...ENTRIES, configMap('south', 'atlas', 50_000)]);
    const json = JSON.parse((await usage('cm -o json')).stdout) as UsageDocument;
    expect(json).toMatchObject({
      sizesOf: 'json',
      history: null,
      total: { objects: 31 },
      resources: [{ namespaces: [{ namespace: 'south' }, { namespace: 'north', objects: 30 }] }],
      families: [{ name: 'owned by Ledger open', objects: 30 }],
      read: { requests: 2 },
    });
    expect((json.families[0]?.newestAgeMs ?? 0) / HOUR_MS).toBeCloseTo(2, 0);
    expect(lists).toEqual(['/configmaps', '/configmaps']);
  });

  it('opens with the count, the size and the largest part, and shows no history', async () => {
    const { usage } = await cluster([...ENTRIES, configMap('south', 'atlas', 50_000)]);
    const { text, stderr } = await usage('configmaps --verbose');
    expect(text).toMatch(
      /^The resource configmaps has 31 objects in 2 namespaces, with [\d.]+ kB of JSON. .*30 configmaps in north owned by Ledger open take /,
    );
    expect(text).toMatch(/NEWEST WRITTEN BY owned by Ledger open in north 30 .* ago/);
    expect(text).not.toContain('HISTORY');
    expect(stderr).toContain('read 31 objects');
  });

  it('opens like that before a cause too, and says nothing of repairs or the limit of a write', async () => {
    const { usage } = await cluster([...ENTRIES, configMap('south', 'atlas', 1_400_000)]);
    const { text } = await usage('configmaps --verbose');
    expect(text).toMatch(/^The resource configmaps has 31 objects.*south\/atlas is very large/);
    expect(text).not.toMatch(/etcdctl|defrag|members|limit for one write/i);
  });

  it.each([
    [1_400_000, true],
    [1_000_000, false],
  ])('warns of a custom object of %i bytes near the limit of a write: %s', async (bytes, warns) => {
    const log = { ...configMap('north', 'log', bytes), apiVersion: 'a.example/v1', kind: 'Vault' };
    const { usage } = await cluster([log], ({ pathname }) =>
      pathname.includes('/customresourcedefinitions/') ? [403, { kind: 'Status' }] : undefined,
    );
    expect((await usage('vaults -n north')).text.includes('limit for one write')).toBe(warns);
  });

  it.each([
    [404, true],
    [403, false],
    [200, false],
  ])('says whether an empty namespace is missing, after a %i', async (status, isMissing) => {
    const { usage } = await cluster(ENTRIES, ({ pathname }) =>
      pathname === '/api/v1/namespaces/nort' ? [status, { kind: 'Status' }] : undefined,
    );
    const { code, text } = await usage('configmaps -n nort');
    expect([code, text.includes('The namespace nort does not exist.')]).toEqual([0, isMissing]);
  });

  it.each(['secrets', 'Secret', 'secrets.v1.'])('lists no %s for MCP', async (resource) => {
    const { lists, kubeconfig } = await cluster(ENTRIES);
    const { messages } = await callTool([`--kubeconfig=${kubeconfig}`], 'usage', { resource });
    expect(messages).toContain('only the user may do it');
    expect(lists).toEqual([]);
  });

  it('asks nothing for --exact, since it reads every object anyway', async () => {
    const { usage } = await cluster(ENTRIES);
    expect((await usage('configmaps --exact')).text).toContain('has 30 objects');
  });

  it('does not look up a namespace that has objects', async () => {
    const { usage, lists } = await cluster(ENTRIES);
    await usage('configmaps -n north');
    expect(new Set(lists)).toEqual(new Set(['north/configmaps']));
  });

  it.each([
    [{ pods: 1600, secrets: 900, configmaps: 300 }, 'configmaps'],
    [{ pods: 1600, events: 20_000, configmaps: 300 }, 'events'],
    [{ secrets: 20_000, pods: 16 }, 'pods'],
  ])('names the command that measures if the metrics have only %j', async (counts, resource) => {
    const input = Object.entries(counts)
      .map(([name, count]) => `apiserver_storage_objects{resource="${name}"} ${count}\n`)
      .join('');
    const command = `etcd-list usage ${resource} --context NAME`;
    expect((await runCommand(['usage', '--metrics=-'], { input })).stdout).toContain(command);
    const json = await runCommand(['usage', '--metrics=-', '-ojson'], { input });
    expect(json.stderr).toContain(command);
  });
});

describe('explain', () => {
  const explain = async (count: number, kind: string, ...words: string[]) => {
    const objects = Array.from({ length: count }, (_, i) => ({
      ...configMap('north', `c${i}`, 1),
      kind,
    }));
    const { kubeconfig } = await cluster(objects);
    const request = `GET /api/v1/namespaces/north/${kind.toLowerCase()}s`;
    return (await runCommand(['explain', request, `--kubeconfig=${kubeconfig}`, ...words])).stdout;
  };

  it('leads to usage from 300 counted objects, and warns of the values of Secrets', async () => {
    expect(await explain(300, 'ConfigMap')).toMatch(
      /these objects, run: etcd-list usage configmaps -n north --kubeconfig/,
    );
    expect(await explain(300, 'Secret', '-ojson')).toContain(
      "Secrets' values), run: etcd-list usage secrets -n north",
    );
  });

  it("also leads from a namespace's Pods to its Jobs, and warns that Secrets are listed", async () => {
    expect(await explain(300, 'Pod')).toMatch(
      /usage pods -n north .*\nTo see any Jobs .*every kind, Secrets included.*list usage -n north --kubeconfig/,
    );
    expect(await explain(300, 'ConfigMap')).not.toContain('Jobs');
  });

  it('does not for fewer objects, or for a count that the user typed', async () => {
    expect(await explain(299, 'ConfigMap')).not.toContain('etcd-list usage');
    const typed = await runCommand(['explain', 'GET /api/v1/pods', '--keys=5000']);
    expect([typed.code, typed.stdout.includes('etcd-list usage')]).toEqual([0, false]);
  });
});

describe('a large resource', () => {
  const target = builtInTarget(findResource('configmaps')!, '/registry');
  const list = listForTarget(plainRequest('configmaps', '', 0n), target);
  const MEGABYTE = new Uint8Array(1_000_000);

  /** Measures `small` objects of 10 bytes, and then `large` ones of 1 MB. */
  async function measure(small: number, large: number, confirmLarge = () => Promise.resolve()) {
    const limits: number[] = [];
    const getList: Parameters<typeof servedUsage>[0]['getList'] = ({ predicate }) => {
      const start = Number(predicate.continueToken);
      const end = Math.min(small + large, start + Number(predicate.limit));
      limits.push(Number(predicate.limit));
      const items = Array.from({ length: end - start }, (_, i) => ({
        key: Buffer.from(`/registry/configmaps/a/c${start + i}`),
        object: { object: undefined, value: MEGABYTE.subarray(0, start + i < small ? 10 : 1e6) },
        modRevision: 1n,
        size: start + i < small ? 10 : 1e6,
      }));
      const remainingItemCount = BigInt(small + large - end);
      const continueToken = remainingItemCount > 0n ? String(end) : '';
      const rest = { resourceVersion: 1n, unreadable: [], lastKey: undefined };
      return Promise.resolve({ items, continueToken, remainingItemCount, ...rest });
    };

    const { signal } = new AbortController();
    const request = { signal, isExact: false, onProgress: () => undefined, confirmLarge };
    const { total } = await servedUsage({ getList, requests: 0 }, list, request, systemClock);
    return { objects: total.keys, limits };
  }

  it('is read in pages of about 4 MB, without a question up to 256 MB', async () => {
    const confirm = vi.fn();
    const { objects, limits } = await measure(0, 250, confirm);
    expect([objects, limits.slice(0, 3)]).toEqual([250, [20, 4, 4]]);
    expect(confirm).not.toHaveBeenCalled();
  });

  it('needs one confirmation above that', async () => {
    const confirm = vi.fn();
    expect((await measure(0, 300, confirm)).objects).toBe(300);
    expect(confirm).toHaveBeenCalledExactlyOnceWith(expect.closeTo(300e6, -6));
    await expect(measure(0, 300, () => Promise.reject(new Error('no')))).rejects.toThrow('no');
  });

  it('is read on only after a yes in a terminal', async () => {
    const notes = { clearStatus: () => undefined };
    const ask = (confirm?: () => Promise<boolean>) =>
      confirmLargeList(300e6, { notes, confirm } as unknown as Context);
    await expect(ask(() => Promise.resolve(true))).resolves.toBeUndefined();
    await expect(ask(() => Promise.resolve(false))).rejects.toThrow('stopped before all objects');
    await expect(ask()).rejects.toThrow('use --yes');
  });

  it('gets a smaller page if large objects follow small ones', async () => {
    const { objects, limits } = await measure(20, 150);
    expect([objects, limits.slice(0, 4)]).toEqual([170, [20, 40, 4, 4]]);
  });
});

it("opens a resource's report with its count and size on a snapshot too", async () => {
  const snapshot = '--snapshot=samples/shop.db';
  const { stdout } = await runCommand(['usage', 'deployments', '-n', 'shop', snapshot]);
  expect(stdout).toMatch(
    /The resource deployments.apps has \d+ objects? in shop, with [\d.]+ kB, written by \S+\./,
  );
  expect((await runCommand(['usage', snapshot])).stdout).not.toContain('The resource');
});
