/** Checks `etcd-list metrics` and `explain` against the API server's counters for known lists. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { DUMP_PATH, RequestCounter } from '#engine/scrape/live/requestsInFlight';
import { EtcdWriter } from '#test/etcd/etcdWriter';
import { tempFolder } from '#test/tempFolder';
import { waitFor } from '#test/waitFor';
import { clusterUnderTest } from './cluster';
import { etcdList } from './etcdList';

const under = await clusterUnderTest();

interface Row {
  readonly resource: string;
  readonly lists: number;
  readonly fetched: number;
  readonly verdict: string;
}

const PATH = '/apis/rbac.authorization.k8s.io/v1/clusterroles';
/** Matches one of about 75, which is not the last. */
const RARE = `${PATH}?limit=1&labelSelector=${encodeURIComponent('!kubernetes.io/bootstrapping')}`;

describe.skipIf(under === undefined)('the metrics of the API server', () => {
  if (under === undefined) return;
  const { cluster, api } = under;
  /** Rule C8. */
  const keepsCompactedState = cluster.minor >= 38;
  const dir = tempFolder();

  afterAll(() => {
    api.close();
  });

  const scrape = async (name: string): Promise<string> => {
    const file = join(dir, name);
    writeFileSync(file, (await api.get('/metrics')).text);
    return file;
  };

  const list = async (path: string): Promise<{ items: unknown[]; token: string }> => {
    const { items, metadata } = JSON.parse((await api.get(path)).text) as {
      items: unknown[];
      metadata: { continue?: string };
    };
    return { items, token: metadata.continue ?? '' };
  };

  /** Counters of clusterroles between two scrapes. */
  const between = async (older: string, newer: string) => {
    const args = ['metrics', newer, '--since', older, '-o', 'json'];
    const { stdout } = await etcdList(cluster, args);
    const report = JSON.parse(stdout) as { etcd: Row[]; watchCache: Row[] };
    const own = (rows: readonly Row[]) =>
      rows.find(({ resource }) => resource === 'clusterroles.rbac.authorization.k8s.io');
    return { etcd: own(report.etcd), cache: own(report.watchCache) };
  };

  /** As another API server does after a compaction. */
  const announceCompaction = async (): Promise<void> => {
    const { ca, clientCert, clientKey } = cluster.certificates;
    const tls = {
      ca: readFileSync(ca),
      cert: readFileSync(clientCert),
      key: readFileSync(clientKey),
    };
    const writer = new EtcdWriter({ endpoint: cluster.etcdUrl, tls });
    const { metadata } = JSON.parse((await api.get(PATH)).text) as {
      metadata: { resourceVersion: string };
    };
    // One more than the latest revision, so that it is after every write.
    await writer.put('compact_rev_key', String(Number(metadata.resourceVersion) + 1));
    writer.close();
  };

  const writeClusterRole = async (): Promise<void> => {
    const patch = { metadata: { annotations: { 'press.example.com/written': 'yes' } } };
    const headers = { 'content-type': 'application/merge-patch+json' };
    expect((await api.send('PATCH', `${PATH}/view`, headers, patch)).status).toBe(200);
  };

  it('separate cached lists from later pages that etcd serves after a compaction', async () => {
    const start = await scrape('start');
    for (let i = 0; i < 5; i++) await list(RARE);
    const cached = await between(start, await scrape('cached'));
    expect(cached).toMatchObject({ etcd: undefined, cache: { lists: 5 } });

    const nextPage = async (): Promise<string> => {
      const { items, token } = await list(RARE);
      expect(items).toHaveLength(1);
      return `${RARE}&continue=${token}`;
    };
    const beforeWrite = await nextPage();
    await writeClusterRole();
    await announceCompaction();
    await waitFor(
      async () => {
        const before = await scrape('before');
        await list(beforeWrite);
        return (await between(before, await scrape('after'))).etcd;
      },
      { timeoutMs: 60_000, intervalMs: 1000, what: 'a later page from etcd' },
    );

    const afterCompaction = await nextPage();
    const untouched = await scrape('untouched');
    await list(afterCompaction);
    const served = await between(untouched, await scrape('served'));
    expect(served.cache?.lists ?? 0).toBe(keepsCompactedState ? 1 : 0);

    const older = await scrape('older');
    for (let i = 0; i < 40; i++) await list(beforeWrite);
    for (let i = 0; i < 60; i++) await list(RARE);
    const { etcd, cache } = await between(older, await scrape('newer'));
    expect(etcd?.verdict).toBe('spiral');
    // The server may begin a watch meanwhile, which it counts as a list.
    expect(etcd?.lists).toBeGreaterThanOrEqual(40);
    expect(etcd?.lists).toBeLessThan(45);
    expect(cache?.lists).toBe(60);
  });

  it('show who lists, in the requests in flight', async () => {
    const counter = new RequestCounter();
    const seen = await waitFor(async () => {
      const lists = Array.from({ length: 8 }, () => list(PATH));
      counter.add((await api.get(`${DUMP_PATH}?includeRequestDetails=1`)).text);
      await Promise.all(lists);
      return counter.seen.find(({ resource }) => resource.startsWith('clusterroles.'));
    });
    expect(seen).toMatchObject({
      verb: 'list',
      resource: 'clusterroles.rbac.authorization.k8s.io',
    });
    expect(seen.user).toMatch(/^[^\s,]+$/);
  });

  it('agree with explain', async () => {
    const query = 'kubectl get clusterroles -l !kubernetes.io/bootstrapping --chunk-size=1';
    const args = [
      'explain',
      '--verbose',
      `--kubernetes-version=1.${cluster.minor}`,
      ...query.split(' '),
    ];
    const { stdout } = await etcdList(cluster, args);
    expect(stdout).toMatch(/^Most likely: From the watch cache/m);
    expect(/otherwise\s+it\s+would\s+read\s+its\s+later\s+pages\s+from\s+etcd/.test(stdout)).toBe(
      !keepsCompactedState,
    );
  });
});
