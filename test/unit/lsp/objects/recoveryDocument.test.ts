import { afterEach, expect, it, vi } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { toHex, utf8 } from '#common/cluster/bytes';
import { takeHandle } from '#protocol/messages/handle';
import type { RecoverySubject } from '#protocol/messages/historyParams';
import { startDemoEtcd } from '#engine/sources/demo/demoEtcd';
import { startFakeCluster } from '#test/apiServer/fakeCluster';
import { connectTo, refusalOf, useServer } from '#test/processes/lspClient';

const server = useServer();
afterEach(() => vi.unstubAllEnvs());

const NAMESPACE = '/registry/namespaces/shop';
const keyOf = (kind: string, name: string): string =>
  kind === 'Namespace' ? NAMESPACE : `/registry/${kind.toLowerCase()}s/shop/${name}`;

const manifestsIn = (text: string): unknown[] =>
  parseAllDocuments(text).map((document) => document.errors[0] ?? (document.toJS() as unknown));

/** An etcd with the namespace `shop`. */
async function start() {
  const etcd = await startDemoEtcd();
  server.after(() => etcd.stop());
  const put = (kind: string, name: string, rest: object = {}): void => {
    const metadata = { name, ...(kind !== 'Namespace' && { namespace: 'shop' }) };
    const object = { apiVersion: 'v1', kind, metadata, ...rest };
    etcd.store.put(utf8(keyOf(kind, name)), utf8(JSON.stringify(object)));
  };
  put('Namespace', 'shop');
  const client = await server.start();
  await connectTo(client, etcd.endpoint);
  /** Deletes a key, and returns what its row in the history would ask for. */
  const remove = async (key: string): Promise<RecoverySubject> => {
    etcd.store.delete(utf8(key));
    const params = { subject: { resource: '' }, limit: 1, confirmed: false };
    const { changes } = await client.request('etcdList/history', params);
    return { key: toHex(utf8(key)), revision: Number(changes[0]?.before) };
  };
  const recover = (subject: RecoverySubject, answers: object = {}) =>
    client.request('etcdList/recover', {
      subject,
      confirmed: false,
      showSecrets: false,
      ...answers,
    });
  return { etcd, client, put, remove, recover };
}

it('returns the object of a deletion, even if another one has its name by now', async () => {
  const { put, remove, recover } = await start();
  put('ConfigMap', 'a', { data: { state: 'old' } });
  const deleted = await remove(keyOf('ConfigMap', 'a'));
  put('ConfigMap', 'a', { data: { state: 'new' } });
  const { text, ...rest } = await recover(deleted);
  expect(rest).toMatchObject({ lacksSecrets: false, toReplay: 0 });
  expect(manifestsIn(text)).toMatchObject([{ data: { state: 'old' } }]);
  expect(text.match(/^# Printed 1 of 1 object/gm)).toHaveLength(1);
  expect(text.match(/create -f FILE/g)).toHaveLength(1);
  expect(text).not.toContain('earlier deletions');
});

it('suggests the revision of a namespace that was made again, and returns its objects', async () => {
  const { put, remove, recover } = await start();
  put('ConfigMap', 'old');
  await remove(keyOf('ConfigMap', 'old'));
  expect((await recover({ namespace: 'shop' })).earlier).toBeUndefined();
  await remove(NAMESPACE);
  put('Namespace', 'shop');
  put('ConfigMap', 'new');
  const { earlier: offer, text } = await recover({ namespace: 'shop' });
  const { revision, reason } = offer!;
  expect(reason).toContain('This namespace was made again');
  expect(text).toContain(`--revision=${revision} includes configmap/old`);
  const earlier = await recover({ namespace: 'shop', revision });
  expect(manifestsIn(earlier.text)).toMatchObject([{}, { metadata: { name: 'old' } }]);
  expect(earlier.earlier).toBeUndefined();
});

it('names the revision that has the original of a Secret that was created again', async () => {
  const { etcd, put, remove, recover } = await start();
  put('Secret', 'login', { data: { password: 'b2xk' } });
  const revision = Number(etcd.store.revision);
  await remove(keyOf('Secret', 'login'));
  put('Secret', 'login', { data: { password: 'bmV3' } });
  put('ConfigMap', 'gone');
  await remove(keyOf('ConfigMap', 'gone'));

  const { earlier, text } = await recover({ namespace: 'shop' });
  const reason = `secret/login was deleted and created again. Revision ${revision} has the earlier content.`;
  expect(earlier).toEqual({ revision, reason });
  expect(text.replaceAll('\n# ', ' ')).toContain(`still exists in this etcd. ${reason} The newest`);
  const original = await recover({ namespace: 'shop', revision }, { showSecrets: true });
  expect(original.text).toContain('password: b2xk');

  // Only a namespace can be shown at another revision.
  put('PersistentVolumeClaim', 'data');
  await remove(keyOf('PersistentVolumeClaim', 'data'));
  put('PersistentVolumeClaim', 'data');
  const key = toHex(utf8(keyOf('PersistentVolumeClaim', 'data')));
  expect((await recover({ key, revision: Number(etcd.store.revision) })).earlier).toBeUndefined();
});

it('still warns of older replacements after a compaction, beside one that it found', async () => {
  const { etcd, put, remove, recover } = await start();
  put('ConfigMap', 'a', { data: { state: 'old' } });
  etcd.store.compact(etcd.store.revision);
  await remove(keyOf('ConfigMap', 'a'));
  put('ConfigMap', 'a', { data: { state: 'new' } });
  const { text } = await recover({ namespace: 'shop' });
  expect(text.replaceAll('\n# ', ' ')).toMatch(
    /configmap\/a was deleted and created again\. .* before that compaction, .* older backup/,
  );
});

it('says once what else was deleted', async () => {
  const { put, remove, recover } = await start();
  put('ConfigMap', 'a');
  put('ConfigMap', 'b');
  await remove(keyOf('ConfigMap', 'b'));
  const { text } = await recover(await remove(keyOf('ConfigMap', 'a')));
  expect(text.match(/Also deleted|etcd-list recover/g)).toHaveLength(2);
});

it('lists a missing object before one that was deleted later and exists again', async () => {
  const { client, put, remove } = await start();
  for (const name of ['lost', 'back']) {
    put('ConfigMap', name);
    await remove(keyOf('ConfigMap', name));
  }
  put('ConfigMap', 'back');
  const params = { subject: { resource: 'configmaps' }, limit: 2, confirmed: false };
  expect((await client.request('etcdList/history', params)).changes).toMatchObject([
    { name: 'lost' },
    { name: 'back', existsAgain: true },
  ]);
});

it('returns the latest state of an object for revision 0', async () => {
  const { put, recover } = await start();
  for (const state of ['old', 'new']) put('ConfigMap', 'a', { data: { state } });
  const { text } = await recover({ key: toHex(utf8(keyOf('ConfigMap', 'a'))), revision: 0 });
  expect(manifestsIn(text)).toMatchObject([{ data: { state: 'new' } }]);
  expect(text).toMatch(/^# The ConfigMap exists in the snapshot or etcd that we read/);
  expect(text.match(/exists in the snapshot/g)).toHaveLength(1);
});

it('points to the deleted objects for revision 0 if the name had other content', async () => {
  const { put, remove, recover } = await start();
  put('ConfigMap', 'a', { data: { state: 'old' } });
  const deleted = await remove(keyOf('ConfigMap', 'a'));
  put('ConfigMap', 'a', { data: { state: 'new' } });
  const { text } = await recover({ ...deleted, revision: 0 });
  expect(text).toMatch(/^# Printed nothing[^]*use "Show deleted objects"/);
});

it('returns all of a deleted namespace, and its Secrets only on request', async () => {
  const { put, remove, recover } = await start();
  put('Secret', 'login', { data: { password: btoa('hunter2') } });
  put('Namespace', 'shop', {
    metadata: { name: 'shop', deletionTimestamp: '2026-03-02T09:00:00Z' },
  });
  await remove(keyOf('Secret', 'login'));
  const deleted = await remove(NAMESPACE);
  const without = await recover(deleted);
  expect(without.lacksSecrets).toBe(true);
  expect(without.text).toContain('Secrets are left out. Run "Show manifests for recovery" again');
  expect(without.text).not.toContain(btoa('hunter2'));
  expect(without.text).not.toContain('create -f');
  const whole = await recover(deleted, { showSecrets: true });
  expect(whole.lacksSecrets).toBe(false);
  expect(whole.text).toContain('create -f');
  expect(manifestsIn(whole.text)).toMatchObject([
    { kind: 'Namespace' },
    { kind: 'Secret', data: { password: btoa('hunter2') } },
  ]);
});

it('names every object in comments that change no manifest', async () => {
  const { put, remove, recover } = await start();
  const names = ['a\nkind: Pod', 'b\r---', 'c\u2028d: e', 'd\u0085e: f'];
  const data = { last: 'ends with empty lines\n\n' };
  for (const name of [...names, 'gone']) put('ConfigMap', name, { data });
  put('Secret', 'z', { stringData: data });
  await remove(keyOf('Secret', 'z'));
  await remove(keyOf('ConfigMap', 'gone'));
  const { text } = await recover({ namespace: 'shop' });
  expect(manifestsIn(text)).toMatchObject([
    { kind: 'Namespace' },
    ...names.map((name) => ({ kind: 'ConfigMap', metadata: { name }, data })),
  ]);
  const [top, end] = [text.slice(0, text.indexOf('apiVersion')), text.split('# Printed, ')[1]];
  expect(top).toMatch(
    /^# Printed 5 of 5 .*\n# 1\. Protect the disks[^]*^# The namespace still exists/m,
  );
  expect(top).not.toContain('configmap/a');
  expect(top).toContain('# For earlier deletions, use "Show deleted objects"');
  expect(top).toContain('# The comments at the end list every object, and how it was edited.');
  expect(end).toContain('configmap/b\\r---');
  expect(`${top}#${end}`).toMatch(/^(#[ -~]*\n)+$/);
});

it('gives the command that prints the settings of the default account', async () => {
  const { put, recover } = await start();
  put('ServiceAccount', 'default', { automountServiceAccountToken: false });
  expect((await recover({ namespace: 'shop' })).text).toMatch(
    /^# {3}etcd-list recover serviceaccount default -n shop --revision=\d+ --endpoints=\S+ > /m,
  );
});

it('adds no comments at the end if they would say nothing more', async () => {
  const { recover } = await start();
  expect((await recover({ namespace: 'bank' })).text).not.toContain('at the end');
});

it('replays many revisions only if the user agreed', async () => {
  const { etcd, put, remove, recover } = await start();
  put('ConfigMap', 'a');
  await remove(keyOf('ConfigMap', 'a'));
  await remove(NAMESPACE);
  const write = (count: number) =>
    etcd.store.putAll(utf8('/busy'), Array<Uint8Array>(count).fill(utf8('1')));
  write(6000);
  const unasked = await recover({ namespace: 'shop' });
  expect(unasked.toReplay).toBeGreaterThan(6000);
  expect(unasked.text).toMatch(/^# Searched only the last [^]*choose "Search"\.\n# 1\. Protect/);
  expect(unasked.text).not.toContain('--yes');
  const agreed = await recover({ namespace: 'shop' }, { confirmed: true });
  expect(agreed.toReplay).toBe(0);
  expect(manifestsIn(agreed.text)).toMatchObject([{ kind: 'Namespace' }]);
  write(50_000);
  expect((await recover({ namespace: 'shop' }, { confirmed: true })).toReplay).toBe(0);
});

it("asks to search for the other deletions of a row's namespace", async () => {
  const { etcd, put, remove, recover } = await start();
  put('ConfigMap', 'a');
  const deleted = await remove(keyOf('ConfigMap', 'a'));
  etcd.store.putAll(utf8('/busy'), Array<Uint8Array>(6000).fill(utf8('1')));
  expect((await recover(deleted)).toReplay).toBeGreaterThan(6000);
});

it('refuses a key that is no object, a compacted state, and another connection', async () => {
  const { etcd, client, put, remove, recover } = await start();
  const sentence = async (subject: RecoverySubject) =>
    (await refusalOf(recover(subject))).failure.sentence;
  etcd.store.put(utf8('pods'), utf8('1'));
  expect(await sentence(await remove('pods'))).toBe('This key is not a Kubernetes object.');
  put('ConfigMap', 'a');
  const deleted = await remove(keyOf('ConfigMap', 'a'));
  put('Secret', 'login');
  const secret = await remove(keyOf('Secret', 'login'));
  const handle = takeHandle(await client.request('etcdList/status', null));
  etcd.store.compact(etcd.store.revision);
  expect(await sentence(secret)).toMatch(/^etcd has compacted that state. A snapshot from before/);
  expect(await sentence(deleted)).toMatch(/save its text.*snapshot from before.*Retain/);
  await connectTo(client, etcd.endpoint);
  await expect(recover(deleted, { handle })).rejects.toThrow('connection changed');
});

it('names the setting for an encrypted object, and does not ask about Secrets', async () => {
  const { etcd, recover } = await start();
  etcd.store.put(utf8(keyOf('ConfigMap', 'a')), utf8(`k8s:enc:aescbc:v1:key1:${'x'.repeat(32)}`));
  const { text, lacksSecrets } = await recover({ namespace: 'shop' });
  expect(text).toContain('Encrypted objects are left out. Add "encryptionConfig"');
  expect(lacksSecrets).toBe(false);
});

it('offers to search for earlier deletions in a namespace that exists', async () => {
  const { etcd, put, recover } = await start();
  put('ConfigMap', 'a');
  etcd.store.putAll(utf8('/busy'), Array<Uint8Array>(6000).fill(utf8('1')));
  const { text, toReplay } = await recover({ namespace: 'shop' });
  expect(toReplay).toBeGreaterThan(5000);
  expect(text).toContain('create -f');
});

it('says that a context has no history to recover an object from', async () => {
  vi.stubEnv('KUBECONFIG', (await startFakeCluster([])).kubeconfig);
  const client = await server.start();
  await client.request('etcdList/connectContext', { context: 'prod' });
  const subject = { key: toHex(utf8(keyOf('ConfigMap', 'a'))), revision: 0 };
  const params = { subject, confirmed: false, showSecrets: false };
  await expect(client.request('etcdList/recover', params)).rejects.toThrow(/history/);
});
