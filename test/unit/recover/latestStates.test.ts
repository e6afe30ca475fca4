/** `recover` says first what is not deleted yet, and what went with a CRD. */
import { describe, expect, it, onTestFinished } from 'vitest';
import { utf8 } from '#common/cluster/bytes';
import { startDemoEtcd } from '#engine/sources/demo/demoEtcd';
import { runCommand } from '#test/processes/inProcess';

const marked = (...finalizers: string[]) => ({
  deletionTimestamp: '2026-01-02T03:04:05Z',
  finalizers,
});

async function start() {
  const etcd = await startDemoEtcd();
  onTestFinished(() => etcd.stop());
  const write = (path: string, object: object): bigint =>
    etcd.store.put(utf8(`/registry/${path}`), utf8(JSON.stringify(object)));
  const put = (kind: string, name: string, more: object = {}): bigint => {
    const namespace = kind === 'Namespace' ? undefined : 'shop';
    const metadata = { name, namespace, uid: `uid-${name}`, ...more };
    const path = [`${kind.toLowerCase()}s`, namespace, name].filter(Boolean).join('/');
    return write(path, { apiVersion: 'v1', kind, metadata });
  };
  const remove = (path: string) => etcd.store.delete(utf8(`/registry/${path}`));
  const run = async (line: string) => {
    const result = await runCommand([...line.split(' '), `--endpoints=${etcd.endpoint}`]);
    return { ...result, summary: result.stderr.replace(/\s+/g, ' ') };
  };
  put('Namespace', 'shop', { creationTimestamp: '2025-01-01T00:00:00Z' });
  return { etcd, write, put, remove, run };
}

describe('an object that is still being deleted', () => {
  it('is searched for in all namespaces if several have such objects', async () => {
    const { write, run } = await start();
    for (const namespace of ['shop', 'yard']) {
      for (const mark of [{}, marked('a.example/guard')]) {
        const metadata = { name: 'main', namespace, ...mark };
        write(`configmaps/${namespace}/main`, { apiVersion: 'v1', kind: 'ConfigMap', metadata });
      }
    }

    expect((await run('recover cm')).summary).toMatch(
      /This command reads every object in etcd, .* get \/registry\/ --contains=UID/,
    );
  });

  it('says of each object what happens to the objects that it owns', async () => {
    const { put, run } = await start();
    const finalizers = { back: 'a.example/guard', fore: 'foregroundDeletion', kept: 'orphan' };
    for (const [name, finalizer] of Object.entries(finalizers)) {
      put('ConfigMap', name);
      put('ConfigMap', name, marked(finalizer));
    }

    expect((await run('recover cm -n shop')).summary).toContain(
      '1 (configmap/kept) has the finalizer orphan. Kubernetes is already deleting the objects owned by configmap/fore. When the deletion of configmap/back ends, Kubernetes also deletes',
    );
  });

  it.each(['cm main', 'cm main --revision=3', 'cm'])('opens recover %s', async (words) => {
    const { put, run } = await start();
    put('ConfigMap', 'main');
    put('Secret', 'keys', { ownerReferences: [{ kind: 'ConfigMap', uid: 'uid-main' }] });
    put('ConfigMap', 'main', marked('a.example/guard'));
    const { code, summary } = await run(`recover ${words} -n shop`);
    expect(code).toBe(0);
    expect(summary).toMatch(
      /^At revision 5, configmap\/main was still being deleted\. It has the finalizer a.example\/guard\. .* unless their ownerReferences are removed first\..* 3\. Wait until/,
    );
    const [, search = ''] = /etcd-list (get .*?) --endpoints/.exec(summary) ?? [];
    expect(search).toBe('get /registry/ -n shop --contains=uid-main');
    expect((await run(search)).stdout).toMatch(/keys.*ownerReferences/);
  });

  it.each([
    [['orphan', 'a.example/guard'], /It has the finalizers orphan, a.example\/guard\. Printed/],
    [
      ['kubernetes.io/pvc-protection'],
      /finalizer kubernetes.io\/pvc-protection\. When the deletion/,
    ],
    [[], /still being deleted\. When the deletion of configmap\/main ends/],
    [
      ['foregroundDeletion'],
      /foregroundDeletion\. Kubernetes is already deleting the objects owned by configmap\/main\. This command lists/,
    ],
  ])('with the finalizers %j', async (finalizers, text) => {
    const { put, run } = await start();
    put('ConfigMap', 'main');
    put('ConfigMap', 'main', marked(...finalizers));
    expect((await run('recover cm main -n shop')).summary).toMatch(text);
  });

  it('is not confused with a deleted one, an idle finalizer, or a later object of its name', async () => {
    const { put, remove, run } = await start();
    const revision = put('ConfigMap', 'main');
    put('ConfigMap', 'main', marked('a.example/guard'));
    remove('configmaps/shop/main');
    put('ConfigMap', 'idle', { finalizers: ['a.example/guard'] });
    expect((await run('recover cm -n shop')).summary).not.toContain('still being deleted');
    put('ConfigMap', 'main', marked('a.example/guard'));
    const { summary } = await run(`recover cm main -n shop --revision=${revision}`);
    expect(summary).toMatch(/^Printed 1 of 1/);
  });
});

describe('a CRD', () => {
  const NAME = 'tariffs.a.example';
  const PATH = `apiextensions.k8s.io/customresourcedefinitions/${NAME}`;
  const definition = (metadata: object = {}) => ({
    apiVersion: 'apiextensions.k8s.io/v1',
    kind: 'CustomResourceDefinition',
    metadata: { name: NAME, ...metadata },
    spec: {
      group: 'a.example',
      scope: 'Namespaced',
      names: { plural: 'tariffs', kind: 'Tariff' },
      versions: [{ name: 'v1', served: true, storage: true }],
    },
  });

  async function recoverCrd(words: string, isDeleted: boolean) {
    const names = ['shop', 'bank'];
    const { write, remove, run } = await start();
    write(PATH, definition());
    for (const name of names) {
      const metadata = { name, namespace: name };
      write(`a.example/tariffs/${name}/${name}`, {
        apiVersion: 'a.example/v1',
        kind: 'Tariff',
        metadata,
      });
    }

    if (isDeleted) {
      write(PATH, definition(marked('customresourcecleanup.apiextensions.k8s.io')));
      for (const name of names) remove(`a.example/tariffs/${name}/${name}`);
      remove(PATH);
    }

    return { run, ...(await run(`recover ${words}`)) };
  }

  it.each([
    [`crd/${NAME}`, true],
    ['crd', true],
    // As in a backup from before the deletion.
    [`crd/${NAME}`, false],
  ])(
    'recover %s has a command for its objects in all namespaces (deleted: %s)',
    async (words, isDeleted) => {
      const { summary, run } = await recoverCrd(words, isDeleted);
      expect(summary).toContain(`The objects of the CRD ${NAME}. Deleting a CRD also deletes`);
      const [, command = ''] = /etcd-list (recover .*?) --endpoints/.exec(summary) ?? [];
      expect((await run(command)).stdout.match(/^kind: Tariff/gm)).toHaveLength(2);
    },
  );

  it('that exists, and was not named, has no such command', async () => {
    const { summary, stdout } = await recoverCrd('crd', false);
    expect(stdout).toContain(`name: ${NAME}`);
    expect(summary).not.toContain('of the CRD');
  });

  it.each([
    ['unchanged', false],
    ['changed', false],
    ['marked', true],
    ['deleted', true],
    ['made again', true],
  ])('that was %s after the chosen revision has the command: %s', async (fate, hasCommand) => {
    const { write, put, remove, run } = await start();
    const revision = write(PATH, definition());
    put('ConfigMap', 'later');
    if (fate === 'deleted' || fate === 'made again') remove(PATH);
    if (fate === 'changed' || fate === 'made again') write(PATH, definition({ generation: 2 }));
    if (fate === 'marked') write(PATH, definition(marked('a.example/guard')));
    const { summary, stdout } = await run(`recover crd --revision=${revision}`);
    expect(stdout).toContain(`name: ${NAME}`);
    expect(summary.includes(`The objects of the CRD ${NAME}`)).toBe(hasCommand);
  });
});

describe('a namespace', () => {
  it.each(['-n shop', 'secrets -n shop'])(
    'dates a Secret that was made again: %s',
    async (words) => {
      const { etcd, put, remove, run } = await start();
      for (const name of ['db', 'a', 'b', 'c']) put('Secret', name);
      remove('secrets/shop/db');
      put('Secret', 'db', { creationTimestamp: '2026-05-06T07:08:09Z' });
      etcd.store.compact(put('ConfigMap', 'kube-root-ca.crt'));
      const { summary, stdout } = await run(`recover ${words} --show-secrets`);
      expect(summary).toMatch(
        /^Printed .* The namespace still exists in this \w+\. Deletions before revision \d+ were compacted/,
      );
      expect(summary).toContain(
        'at: 2026-05-06 07:08:09 UTC: secret/db an unknown time: secret/c an unknown time: secret/b 2025-01-01 00:00:00 UTC: namespace/shop ',
      );
      expect(stdout).toMatch(/^# The namespace still exists in this /);
    },
  );

  it('names an encrypted Secret that was made again first', async () => {
    const { etcd, put, run } = await start();
    for (const name of ['a', 'b', 'c']) {
      put('ConfigMap', name, { creationTimestamp: '2025-02-01T00:00:00Z' });
    }

    etcd.store.put(utf8('/registry/secrets/shop/db'), utf8('k8s:enc:aescbc:v1:key:0123456789'));
    expect((await run('recover -n shop')).summary).toContain(
      'created at: an unknown time: secret/db 2025-02-01 00:00:00 UTC: configmap/c',
    );
  });

  it('that is deleted is not said to exist, even if it was empty', async () => {
    const { remove, run } = await start();
    remove('namespaces/shop');
    expect((await run('recover -n shop')).summary).toMatch(/^Printed 1 of 1/);
  });
});
