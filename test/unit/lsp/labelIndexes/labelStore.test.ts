import { getEventListeners } from 'node:events';
import { describe, expect, it, vi } from 'vitest';
import { EtcdError } from '#engine/etcd/errors';
import { parseLabelSelector } from '#engine/kube/selectors/index';
import type { LabelIndex } from '#engine/labelIndex/labelIndex';
import { scriptedError } from '#test/etcd/scriptedEtcd';
import { never, putPods, ready, rig } from './support';

const settle = () => new Promise((resolve) => setTimeout(resolve, 20));
const document = { uri: 'file:///web.yaml', version: 1, selector: 'app=web' };
let edits = 1;
const edited = () => ({ ...document, version: ++edits, selector: `app=${edits}` });
const matches = (index: LabelIndex | undefined, text: string) =>
  index?.countMatches([{ label: parseLabelSelector(text), field: undefined }]);

describe('when reading is not allowed', () => {
  it.each([
    ['an untrusted workspace', { trusted: false }, /Trust this workspace/],
    ['no connection', { connected: false }, /Not connected/],
  ])('sends nothing with %s', async (_, state, sentence) => {
    const { store, etcd } = await rig({}, state);
    expect(store.requestIndex('pods', 'web', document)).toBeUndefined();
    expect(await store.whenReady('pods', 'web', never, 1000)).toBeUndefined();
    expect(await store.whenNamespaces(never, 1000)).toBeUndefined();
    expect(store.state('pods', 'web')).toMatchObject({
      state: 'off',
      sentence: expect.stringMatching(sentence) as string,
    });
    expect(store.keysRead).toBe(0);
    expect(etcd.requests).toEqual([]);
  });

  it.each([
    ['untrusted', { trusted: false }],
    ['notConnected', { connected: false }],
  ])('returns a failure instead of throwing: %s', async (code, state) => {
    const { store, holder } = await rig({}, state);
    const required = vi.spyOn(holder, 'required');
    store.index('pods', 'web');
    store.state('pods', 'web');
    expect(required).not.toHaveBeenCalled();
    expect(holder.usable()).toMatchObject({ failure: { code } });
  });

  it('sends nothing while the setting is off, and starts when it is turned on', async () => {
    const made = await rig({ enabled: false });
    putPods(made.etcd, 'web', 3);
    expect(await ready(made, 'pods', 'web')).toBeUndefined();
    expect(made.store.state('pods', 'web')).toEqual({
      state: 'off',
      sentence: 'The setting etcdList.completion.enabled is off.',
    });
    expect(made.etcd.requests).toEqual([]);
    made.set({ enabled: true });
    expect((await ready(made, 'pods', 'web'))?.coverage.objects).toBe(3);
  });

  it('cancels reads and drops indexes when the setting is turned off', async () => {
    const made = await rig();
    putPods(made.etcd, 'web', 3);
    putPods(made.etcd, 'api', 3);
    await ready(made, 'pods', 'web');
    made.etcd.hold();
    const waiting = ready(made, 'pods', 'api');
    await expect.poll(() => made.etcd.waiting).toBe(1);
    made.set({ enabled: false });
    expect(await waiting).toBeUndefined();
    expect(made.etcd.cancelled).toBe(1);
    made.set({ enabled: true });
    expect(made.store.state('pods', 'web')).toEqual({ state: 'idle' });
  });

  it.each(['', '  ', '/registry/pods', 'x'.repeat(2000)])(
    'reads nothing for the invalid resource %j',
    async (resource) => {
      const { store, etcd } = await rig();
      expect(await store.whenReady(resource, 'web', never, 1000)).toBeUndefined();
      expect(store.state(resource, 'web').state).toBe('off');
      expect(etcd.requests).toEqual([]);
    },
  );

  it.each(['../x', 'a/b', 'Web', 'we b', '.'])(
    'reads nothing for the invalid namespace %j',
    async (namespace) => {
      const { store, etcd } = await rig();
      expect(await store.whenReady('pods', namespace, never, 1000)).toBeUndefined();
      expect(store.state('pods', namespace).state).toBe('off');
      expect(etcd.requests).toEqual([]);
    },
  );
});

describe('a requested index', () => {
  it('is read in the background, and notifies listeners when it is ready', async () => {
    const made = await rig();
    const { store, etcd } = made;
    putPods(etcd, 'web', 60, (i) => ({ labels: { app: i < 12 ? 'nginx' : 'api' } }));
    const changed = vi.fn();
    const stop = store.onChanged(changed);
    expect(store.index('pods', 'web')).toBeUndefined();
    expect(store.state('pods', 'web')).toEqual({ state: 'idle' });
    expect(store.requestIndex('pods', 'web', document)).toBeUndefined();
    expect(store.state('pods', 'web')).toEqual({ state: 'reading' });
    await expect.poll(() => changed.mock.calls.length).toBeGreaterThan(0);
    const index = store.index('pods', 'web');
    expect(index?.isExact).toBe(true);
    expect(matches(index, 'app=nginx')).toBe(12);
    expect(index?.resource.noun.plural).toBe('Pods');
    expect(index?.fieldValues('status.phase')?.countOf('Running')).toBe(60);
    expect(store.state('pods', 'web')).toEqual({ state: 'ready' });
    expect(store.keysRead).toBe(60);
    expect(etcd.requests.map(({ limit }) => limit)).toEqual([8n, 52n]);
    stop();
    store.requestIndex('pods', 'api', document);
    await expect.poll(() => store.index('pods', 'api')).toBeTruthy();
    expect(changed).toHaveBeenCalledTimes(1);
  });

  it('is shared by all names of its resource', async () => {
    const made = await rig();
    putPods(made.etcd, 'web', 3);
    const words = ['pods', 'po', 'Pod', 'pods.v1'];
    const all = await Promise.all(words.map((word) => ready(made, word, 'web')));
    expect(new Set(all).size).toBe(1);
    expect(all[0]?.coverage.objects).toBe(3);
    expect(made.etcd.requests).toHaveLength(1);
  });

  it('ignores the namespace for a cluster-scoped resource', async () => {
    const made = await rig();
    made.etcd.put(
      '/registry/minions/node-1',
      Buffer.from('{"apiVersion":"v1","kind":"Node","metadata":{"name":"node-1"}}'),
    );
    expect(await ready(made, 'nodes', 'web')).toBe(await ready(made, 'nodes'));
    expect(made.etcd.requests).toHaveLength(1);
  });

  it('is read one at a time, the most recent request first', async () => {
    const { store, etcd } = await rig();
    const namespaces = ['a', 'b', 'c', 'd'];
    for (const namespace of namespaces) putPods(etcd, namespace, 40);
    etcd.hold();
    for (const namespace of [...namespaces, 'b']) store.requestIndex('pods', namespace, edited());
    await expect.poll(() => etcd.waiting).toBe(1);
    await settle();
    expect(etcd.requests).toHaveLength(1);
    etcd.release();
    await expect
      .poll(() => namespaces.every((namespace) => store.index('pods', namespace)))
      .toBeTruthy();
    expect(etcd.most).toBe(1);
    expect(etcd.lists).toEqual(['a', 'b', 'd', 'c'].map((each) => `/registry/pods/${each}/`));
  });

  it("is still read after the caller's wait times out", async () => {
    const { store, etcd } = await rig();
    putPods(etcd, 'web', 3);
    etcd.hold();
    expect(await store.whenReady('pods', 'web', never, 1)).toBeUndefined();
    etcd.release();
    await expect.poll(() => store.index('pods', 'web')).toBeTruthy();
    expect(etcd.requests).toHaveLength(1);
  });
});

describe('stopping', () => {
  it('cancels a read that nobody else waits for, and discards it', async () => {
    const { store, etcd } = await rig();
    putPods(etcd, 'web', 3);
    etcd.hold();
    const stop = new AbortController();
    const waiting = store.whenReady('pods', 'web', stop.signal, 20_000);
    await expect.poll(() => etcd.waiting).toBe(1);
    stop.abort();
    expect(await waiting).toBeUndefined();
    await expect
      .poll(() => etcd.cancelled > 0 && store.state('pods', 'web').state === 'idle')
      .toBeTruthy();
    await settle();
    expect(etcd.cancelled).toBe(1);
    expect(store.state('pods', 'web')).toEqual({ state: 'idle' });
  });

  it('ignores an answer that arrives after its read was cancelled', async () => {
    const { store, etcd } = await rig();
    putPods(etcd, 'web', 3);
    const stop = new AbortController();
    const range = etcd.range.bind(etcd);
    vi.spyOn(etcd, 'range').mockImplementation((request) =>
      range(request).finally(() => stop.abort()),
    );
    const changed = vi.fn();
    store.onChanged(changed);
    expect(await store.whenReady('pods', 'web', stop.signal, 20_000)).toBeUndefined();
    await expect.poll(() => store.state('pods', 'web')).toEqual({ state: 'idle' });
    await settle();
    expect(store.index('pods', 'web')).toBeUndefined();
    expect(changed).not.toHaveBeenCalled();
  });

  it('keeps a read that another caller waits for', async () => {
    const { store, etcd } = await rig();
    putPods(etcd, 'web', 3);
    etcd.hold();
    const stop = new AbortController();
    const one = store.whenReady('pods', 'web', stop.signal, 20_000);
    const other = store.whenReady('pods', 'web', never, 20_000);
    await expect.poll(() => etcd.waiting).toBe(1);
    stop.abort();
    expect(await one).toBeUndefined();
    etcd.release();
    expect((await other)?.coverage.objects).toBe(3);
    expect(etcd.cancelled).toBe(0);
  });
});

describe('a change of connection', () => {
  it('cancels all reads and drops all indexes on disconnect', async () => {
    const made = await rig();
    const { store, etcd, holder } = made;
    putPods(etcd, 'web', 3);
    putPods(etcd, 'api', 40);
    await ready(made, 'pods', 'web');
    await store.whenNamespaces(never, 20_000);
    const changed = vi.fn();
    store.onChanged(changed);
    etcd.hold();
    const waiting = ready(made, 'pods', 'api');
    await expect.poll(() => etcd.waiting).toBe(1);
    store.requestIndex('pods', 'c', document);
    holder.disconnect();
    expect(changed).toHaveBeenCalledTimes(1);
    expect(await waiting).toBeUndefined();
    expect(store.index('pods', 'web')).toBeUndefined();
    expect(store.keysRead).toBe(0);
    await expect.poll(() => etcd.cancelled).toBeGreaterThan(0);
    await settle();
    expect(etcd.cancelled).toBe(1);
    const before = etcd.requests.length;
    etcd.release();
    await settle();
    expect(etcd.requests).toHaveLength(before);
    expect(changed).toHaveBeenCalledTimes(1);
  });

  it('drops the old indexes, and waits for the old read to end', async () => {
    const made = await rig();
    const { store, etcd } = made;
    putPods(etcd, 'web', 3);
    const old = await ready(made, 'pods', 'web');
    etcd.hold();
    store.requestIndex('pods', 'api', document);
    await expect.poll(() => etcd.waiting).toBe(1);
    await made.connect();
    expect(store.index('pods', 'web')).toBeUndefined();
    etcd.release();
    const index = await ready(made, 'pods', 'web');
    expect(index).toBeDefined();
    expect(index).not.toBe(old);
    expect(etcd.most).toBe(1);
    expect(store.keysRead).toBe(3);
  });

  it('leaves no dropped indexes in the listeners of a connection', async () => {
    const { store } = await rig();
    const listeners = () => getEventListeners(store.connection!.closed, 'abort').length;
    const before = listeners();
    store.index('pods', 'web');
    store.drop();
    expect(listeners()).toBe(before);
  });

  it('reads an index only once when a listener requests it again', async () => {
    const made = await rig();
    const { store, etcd } = made;
    putPods(etcd, 'web', 3);
    await ready(made, 'pods', 'web');
    store.onChanged(() => store.requestIndex('pods', 'web', document));
    await made.connect();
    store.connectionChanged();
    await expect.poll(() => store.index('pods', 'web')).toBeTruthy();
    store.connectionChanged();
    await settle();
    expect(etcd.requests).toHaveLength(2);
  });
});

describe('indexes that a document requests', () => {
  const names = Array.from({ length: 70 }, (_, i) => `ns-${String(i)}`);

  it('are read once for each document version, however stale they get', async () => {
    const { store, etcd, clock } = await rig({ maxAgeSeconds: 60 });
    for (const name of names) putPods(etcd, name, 2);
    const look = () => {
      for (const name of names) store.requestIndex('pods', name, document);
    };
    // An editor requests lenses again after each change event. Each read takes a second.
    store.onChanged(() => {
      clock.pass(1000);
      look();
    });
    look();
    await expect.poll(() => names.every((name) => store.index('pods', name))).toBeTruthy();
    await settle();
    expect(etcd.requests).toHaveLength(70);
    // The last request was read first, so its index is the oldest.
    store.requestIndex('pods', 'ns-69', edited());
    await expect.poll(() => etcd.requests.length).toBe(71);
  });

  it('are read again when the document is closed and reopened', async () => {
    const { store, etcd, clock } = await rig({ maxAgeSeconds: 60 });
    putPods(etcd, 'web', 2);
    store.requestIndex('pods', 'web', document);
    await expect.poll(() => store.index('pods', 'web')).toBeTruthy();
    clock.pass(60_000);
    store.requestIndex('pods', 'web', document);
    await settle();
    expect(etcd.requests).toHaveLength(1);
    store.forget(document.uri);
    store.requestIndex('pods', 'web', document);
    await expect.poll(() => etcd.requests.length).toBe(2);
  });

  it('do not include Secrets until a caller waits for them', async () => {
    const made = await rig();
    for (const word of ['secrets', 'Secret', 'secret']) {
      made.store.requestIndex(word, 'web', edited());
    }
    await settle();
    expect(made.etcd.requests).toEqual([]);
    expect(await ready(made, 'secrets', 'web')).toBeDefined();
  });
});

describe('age', () => {
  it('whenRecent waits for a new index if the current one is stale', async () => {
    const made = await rig({ maxAgeSeconds: 60 });
    const { store, etcd, clock } = made;
    putPods(etcd, 'web', 3);
    await ready(made, 'pods', 'web');
    putPods(etcd, 'web', 5);
    clock.pass(61_000);
    const index = await store.whenRecent('pods', 'web', new AbortController().signal, 60_000);
    expect(index?.coverage.total).toBe(5);
  });

  it('whenRecent reads again if a Refresh ends its read', async () => {
    const { store, etcd } = await rig();
    putPods(etcd, 'web', 3);
    etcd.hold();
    const waiting = store.whenRecent('pods', 'web', never, 60_000);
    await expect.poll(() => etcd.waiting).toBe(1);
    store.drop();
    etcd.release();
    expect((await waiting)?.coverage.total).toBe(3);
  });

  it('refreshes a stale index only when it is requested', async () => {
    const made = await rig({ maxAgeSeconds: 60 });
    const { store, etcd, clock } = made;
    putPods(etcd, 'web', 3);
    const first = await ready(made, 'pods', 'web');
    putPods(etcd, 'web', 5);
    clock.pass(59_999);
    expect(await ready(made, 'pods', 'web')).toBe(first);
    await settle();
    expect(etcd.requests).toHaveLength(1);
    clock.pass(1);
    expect(store.index('pods', 'web')).toBe(first);
    await settle();
    expect(etcd.requests).toHaveLength(1);
    // The stale index is returned at once while the new one is read.
    expect(await ready(made, 'pods', 'web')).toBe(first);
    await expect.poll(() => store.index('pods', 'web')?.coverage.objects).toBe(5);
    expect(etcd.requests).toHaveLength(2);
  });

  it('returns the stale index to a caller with a short timeout', async () => {
    const made = await rig();
    const { store, etcd, clock } = made;
    putPods(etcd, 'web', 3);
    const first = await ready(made, 'pods', 'web');
    clock.pass(60_000);
    etcd.hold();
    expect(await store.whenReady('pods', 'web', never, 1)).toBe(first);
    etcd.release();
  });
});

describe('the key limit', () => {
  it('evicts the least recently used index, and does not read it again at once', async () => {
    const made = await rig({ maxKeys: 1000, exactUpTo: 1000 });
    const { store, etcd, clock } = made;
    for (const namespace of ['a', 'b', 'c']) putPods(etcd, namespace, 400);
    await ready(made, 'pods', 'a');
    await ready(made, 'pods', 'b');
    expect(store.index('pods', 'a')).toBeDefined();
    await ready(made, 'pods', 'c');
    expect(store.index('pods', 'b')).toBeUndefined();
    expect(store.index('pods', 'a')).toBeDefined();
    const before = etcd.requests.length;
    await settle();
    expect(store.requestIndex('pods', 'b', document)).toBeUndefined();
    expect(etcd.requests).toHaveLength(before);
    // A caller that waits still gets the evicted index.
    expect((await ready(made, 'pods', 'b'))?.coverage.objects).toBe(400);
    clock.pass(60_000);
    store.requestIndex('pods', 'c', document);
    await expect.poll(() => store.index('pods', 'c')).toBeTruthy();
  });

  it('evicts at once when the limit is lowered', async () => {
    const made = await rig({ maxKeys: 2000, exactUpTo: 1000 });
    const changed = vi.fn();
    for (const namespace of ['a', 'b', 'c']) {
      putPods(made.etcd, namespace, 600);
      await ready(made, 'pods', namespace);
    }
    made.store.onChanged(changed);
    made.set({ maxKeys: 1000 });
    expect(changed).toHaveBeenCalledTimes(1);
    expect(['a', 'b', 'c'].map((each) => made.store.index('pods', each) !== undefined)).toEqual([
      false,
      false,
      true,
    ]);
    made.set({ maxKeys: 1000 });
    expect(changed).toHaveBeenCalledTimes(1);
  });

  it('counts objects with very many labels as several', async () => {
    const made = await rig({ maxKeys: 1000 });
    const labels = Object.fromEntries(Array.from({ length: 3200 }, (_, i) => [`key-${i}`, 'x']));
    for (const namespace of ['a', 'b', 'c']) putPods(made.etcd, namespace, 4, () => ({ labels }));
    await ready(made, 'pods', 'a');
    await ready(made, 'pods', 'b');
    expect(made.store.index('pods', 'a')).toBeDefined();
    await ready(made, 'pods', 'c');
    expect(made.store.index('pods', 'b')).toBeUndefined();
    expect(made.store.index('pods', 'c')).toBeDefined();
  });

  it('samples a resource that would exceed the limit by itself', async () => {
    const made = await rig({ maxKeys: 1000, exactUpTo: 100_000 });
    putPods(made.etcd, 'a', 1200);
    const index = await ready(made, 'pods', 'a');
    expect(index?.isExact).toBe(false);
    expect(index?.coverage).toMatchObject({ objects: 500, total: 1200 });
  });
});

describe('a failure', () => {
  const denied = new EtcdError({
    code: 'permissionDenied',
    message: 'etcdserver: permission denied',
    endpoint: 'fake:1',
  });

  it('is reported in one sentence and not retried at once', async () => {
    const made = await rig();
    const { store, etcd, clock, logged } = made;
    putPods(etcd, 'web', 3);
    etcd.failure = denied;
    const changed = vi.fn();
    store.onChanged(changed);
    expect(await ready(made, 'pods', 'web')).toBeUndefined();
    expect(store.state('pods', 'web')).toMatchObject({
      state: 'failed',
      sentence: expect.stringMatching(/may not read .+\.$/) as string,
    });
    expect(changed).toHaveBeenCalledTimes(1);
    expect(logged).toHaveLength(1);
    for (let i = 0; i < 5; i++) expect(await ready(made, 'pods', 'web')).toBeUndefined();
    expect(store.requestIndex('pods', 'web', document)).toBeUndefined();
    expect(etcd.requests).toHaveLength(1);
    // Other resources may still be readable.
    etcd.failure = undefined;
    expect(await ready(made, 'services', 'web')).toBeDefined();
    clock.pass(30_000);
    expect(store.state('pods', 'web')).toEqual({ state: 'idle' });
    expect((await ready(made, 'pods', 'web'))?.coverage.objects).toBe(3);
    expect(store.state('pods', 'web')).toEqual({ state: 'ready' });
  });

  it('to reach etcd pauses all reads', async () => {
    const made = await rig();
    const { store, etcd, clock } = made;
    etcd.failure = scriptedError('unavailable');
    store.requestIndex('pods', 'a', document);
    store.requestIndex('pods', 'b', document);
    await ready(made, 'pods', 'c');
    expect(await store.whenNamespaces(never, 1000)).toBeUndefined();
    expect(store.state('services', 'a')).toMatchObject({ state: 'failed' });
    const before = etcd.requests.length;
    expect(before).toBe(1);
    await ready(made, 'services', 'a');
    expect(etcd.requests).toHaveLength(before);
    etcd.failure = undefined;
    clock.pass(30_000);
    expect(await ready(made, 'services', 'a')).toBeDefined();
    expect(store.state('pods', 'a').state).toBe('idle');
  });

  it('to reach etcd is forgotten when the connection recovers, and not before', async () => {
    const made = await rig();
    const { store, etcd, holder } = made;
    const connection = holder.required();
    const refresh = () => connection.probe(never, 'refresh');
    etcd.failure = scriptedError('unavailable');
    const { etcd: access } = connection.source;
    if (access === undefined) throw new Error('not an etcd');
    const status = vi.spyOn(access.reader, 'status').mockRejectedValue(etcd.failure);
    await ready(made, 'pods', 'a');
    await refresh();
    expect(store.state('pods', 'a').state).toBe('failed');
    etcd.failure = undefined;
    status.mockRestore();
    await refresh();
    expect(store.state('pods', 'a').state).toBe('idle');
    expect(await ready(made, 'pods', 'a')).toBeDefined();
  });

  it('keeps the previous index', async () => {
    const made = await rig();
    const { store, etcd, clock } = made;
    putPods(etcd, 'web', 3);
    const first = await ready(made, 'pods', 'web');
    clock.pass(60_000);
    etcd.failure = denied;
    expect(await ready(made, 'pods', 'web')).toBe(first);
    expect(store.index('pods', 'web')).toBe(first);
  });
});

describe('namespaces', () => {
  const put = async (count: number) => {
    const made = await rig();
    for (let i = 0; i < count; i++) {
      made.etcd.put(`/registry/namespaces/ns-${String(i).padStart(4, '0')}`, Buffer.from('{}'));
    }
    return made;
  };

  it('are read with one keys-only request', async () => {
    const { store, etcd } = await put(3);
    expect(await store.whenNamespaces(never, 20_000)).toEqual(['ns-0000', 'ns-0001', 'ns-0002']);
    expect(etcd.requests).toMatchObject([{ keysOnly: true, limit: 2000n }]);
    expect(store.keysRead).toBe(3);
  });

  it('are limited to 2,000', async () => {
    const { store } = await put(2500);
    expect(await store.whenNamespaces(never, 20_000)).toHaveLength(2000);
  });

  it('are read again when they are stale', async () => {
    const { store, etcd, clock } = await put(1);
    await store.whenNamespaces(never, 20_000);
    etcd.put('/registry/namespaces/other', Buffer.from('{}'));
    expect(await store.whenNamespaces(never, 20_000)).toHaveLength(1);
    clock.pass(60_000);
    expect(await store.whenNamespaces(never, 20_000)).toHaveLength(1);
    await expect.poll(async () => (await store.whenNamespaces(never, 20_000))?.length).toBe(2);
  });
});

describe('a custom resource', () => {
  const definition = {
    spec: {
      group: 'example.com',
      scope: 'Namespaced',
      names: { plural: 'widgets', singular: 'widget', kind: 'Widget', shortNames: [] },
      versions: [{ name: 'v1', storage: true, selectableFields: [{ jsonPath: '.spec.color' }] }],
    },
  };

  it('has its definition read only once', async () => {
    const made = await rig();
    const { etcd, store, clock } = made;
    etcd.put(
      '/registry/apiextensions.k8s.io/customresourcedefinitions/widgets.example.com',
      Buffer.from(JSON.stringify(definition)),
    );
    const widget = {
      apiVersion: 'example.com/v1',
      kind: 'Widget',
      metadata: { name: 'w', namespace: 'web', labels: { a: 'b' } },
      spec: { color: 'red' },
    };
    etcd.put('/registry/example.com/widgets/web/w', Buffer.from(JSON.stringify(widget)));
    const index = await ready(made, 'widgets.example.com', 'web');
    expect(index?.resource.noun).toEqual({ singular: 'Widget', plural: 'Widgets' });
    expect(index?.labelKeys.all).toEqual(['a']);
    expect(index?.fieldValues('spec.color')?.all).toEqual(['red']);
    expect(etcd.requests).toHaveLength(2);
    expect(store.keysRead).toBe(2);
    clock.pass(60_000);
    await ready(made, 'widgets', 'web');
    await expect.poll(() => etcd.requests.length).toBe(3);
    await settle();
    expect(etcd.requests).toHaveLength(3);
  });

  it('is reported as unknown after a few small reads if it is not defined', async () => {
    const made = await rig();
    expect(await ready(made, 'gadgets.example.com', 'web')).toBeUndefined();
    expect(made.store.state('gadgets.example.com', 'web')).toMatchObject({
      state: 'failed',
      sentence: expect.stringMatching(/there is no resource "gadgets\.example\.com"/i) as string,
    });
    expect(made.etcd.requests.length).toBeLessThan(7);
    expect(made.etcd.requests.every(({ keysOnly, rangeEnd }) => keysOnly ?? !rangeEnd)).toBe(true);
  });
});
