/** Checks the requests that fill a label index, against the embedded etcd. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { systemClock } from '#common/time/clock';
import { silentLog } from '#common/process/log';
import { startDemoEtcd, type DemoEtcd } from '#engine/sources/demo/demoEtcd';
import { seedCluster, type SeedSummary } from '#engine/sources/demo/seed/seed';
import { connect } from '#engine/etcd/connect';
import { createFeatureChecker } from '#engine/etcd/features';
import { ConnectionHolder } from '#lsp/connections/connectionHolder';
import { EtcdConnection } from '#lsp/connections/etcd/etcdConnection';
import { etcdSource } from '#engine/sources/etcdSource';
import { ServerSettings } from '#lsp/editor/settings';
import { LabelStore } from '#lsp/labelIndexes/labelStore';
import { parseLabelSelector } from '#engine/kube/selectors/index';
import type { LabelIndex } from '#engine/labelIndex/labelIndex';
import { decodeRange } from '#test/etcd/rangeRequest';
import { notReadOnly } from '#test/etcd/readOnly';
import { startRecordingProxy, type RecordingProxy } from '#test/etcd/recordingProxy';

const never = new AbortController().signal;

describe('LabelStore', () => {
  let etcd: DemoEtcd;
  let seeded: SeedSummary;
  let proxy: RecordingProxy;
  const holder = new ConnectionHolder(() => undefined);
  const settings = new ServerSettings(() => undefined);
  const store = new LabelStore({
    holder,
    settings,
    clock: systemClock,
    log: silentLog,
  });

  const open = (_: AbortSignal, onChange: () => void): Promise<EtcdConnection> =>
    Promise.resolve(
      new EtcdConnection({
        name: 'x',
        id: { kind: 'etcd', id: 'x' },
        source: etcdSource({
          reader: connect({ endpoints: [proxy.endpoint] }),
          root: '/registry',
          encryption: undefined,
          features: createFeatureChecker(systemClock),
        }),
        access: { endpoints: [proxy.endpoint] },
        clock: systemClock,
        onChange,
      }),
    );
  const connectAnew = async (): Promise<void> => {
    await holder.replace('x', open, never);
    proxy.clear();
  };

  beforeAll(async () => {
    etcd = await startDemoEtcd();
    seeded = await seedCluster(etcd.store, { pods: 6000 });
    proxy = await startRecordingProxy(etcd.endpoint);
    holder.trust();
    await connectAnew();
  });

  afterAll(async () => {
    holder.end();
    expect(notReadOnly(proxy.everPaths)).toEqual([]);
    await proxy.close();
    await etcd.stop();
  });

  const ranges = () =>
    proxy.calls
      .filter(({ method }) => method === 'Range')
      .map(({ requests }) => decodeRange(requests[0]!));
  const count = (index: LabelIndex | undefined, text: string) =>
    index?.countMatches([{ label: parseLabelSelector(text), field: undefined }]);

  it('samples a large resource from its keys and 500 single reads', async () => {
    const index = await store.whenReady('pods', undefined, never, 60_000);
    expect(index?.coverage).toEqual({
      objects: 500,
      total: 6000,
      unreadable: 0,
      startingPoints: 50,
    });
    expect(index?.labelKeys.all).toContain('app.kubernetes.io/name');
    expect(index?.fieldValues('metadata.namespace')?.size).toBeGreaterThan(5);
    // On a busy machine, the connection pings etcd with MemberList.
    const methods = proxy.methods().filter((method) => method !== 'MemberList');
    expect(new Set(methods)).toEqual(new Set(['Range', 'Status']));
    const all = ranges();
    const values = all.filter(({ keysOnly }) => !keysOnly);
    expect(values.length).toBeLessThanOrEqual(501);
    expect(values.slice(1).every(({ rangeEnd }) => rangeEnd.length === 0)).toBe(true);
    expect(all.length - values.length).toBe(1);
    expect(store.keysRead).toBe(6000 + values.length - 1);
  });

  it('reads every object up to completion.exactUpTo, and counts matches exactly', async () => {
    settings.update({ 'completion.exactUpTo': 6000, 'completion.maxAgeSeconds': 5 });
    await connectAnew();
    const index = await store.whenReady('pods', undefined, never, 60_000);
    expect(index?.isExact).toBe(true);
    expect(index?.coverage.objects).toBe(6000);
    expect(seeded.selectors.length).toBeGreaterThan(2);
    for (const { selector, matches } of seeded.selectors) {
      expect(`${selector}: ${count(index, selector) ?? -1}`).toBe(`${selector}: ${matches}`);
    }
    expect(store.keysRead).toBe(6000);
  });

  it('indexes only the name, namespace and type fields of Secrets', async () => {
    const index = await store.whenReady('secrets', undefined, never, 60_000);
    expect(index?.isExact).toBe(true);
    expect(index?.fieldNames.all).toEqual(['metadata.name', 'metadata.namespace', 'type']);
  });
});
