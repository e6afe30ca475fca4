import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { utf8 } from '#common/cluster/bytes';
import { systemClock as clock } from '#common/time/clock';
import { startDemoEtcd } from '#engine/sources/demo/demoEtcd';
import { openSource } from '#engine/sources/openSource';
import { accountLines } from '#recover/account';
import type { RecoveryQuery } from '#recover/found';
import { recover } from '#recover/recover';
import { stagedCluster } from '#test/backups/recoveryStates';

const WEB = { resource: 'deploy', name: 'web' };
const DATA = { resource: 'pvc', name: 'data' };
const CLAIM = 'persistentvolumeclaims/shop/data';
const FOLDER = { hostPath: { path: '/data' } };

async function startCluster() {
  const etcd = await startDemoEtcd();
  onTestFinished(() => etcd.stop());
  const { store } = etcd;
  const config = { endpoints: [etcd.endpoint] };
  const open = () =>
    openSource({ kind: 'etcd', config, root: '/registry', encryption: undefined }, { clock });
  const cluster = stagedCluster({
    put: (key, value) => store.put(utf8(key), value),
    delete: (key) => store.delete(utf8(key)),
    compact: (revision) => store.compact(revision),
    open,
  });
  const { put } = cluster;
  await put('namespaces/shop');
  const run = async (part: Partial<RecoveryQuery>, more = {}, verbose = false) => {
    const source = await open();
    const query = { namespace: 'shop', ...part };
    const { signal } = new AbortController();
    const options = { signal, confirmed: false, clock, showSecrets: true, ...more };
    const recovery = await recover(source, query, options).finally(() => source.close());
    const advice = { showSecrets: '', addKey: '', searchFurther: '', nameAll: 'ALL.', verbose };
    const command = (words: readonly string[]) => words.join(' ');
    const lines = accountLines(recovery, { ...advice, query, hasSecrets: true, command });
    return { ...recovery, text: lines.join('\n').replaceAll(/\s+/g, ' ') };
  };
  const volume = (name: string, source: object, namespace = 'shop', claim = 'data') => {
    const spec = { ...source, claimRef: { namespace, name: claim } };
    return put(`persistentvolumes/${name}`, 'good', {}, { spec });
  };
  const claim = (volumeName: string, phase = 'Bound') =>
    put(CLAIM, 'good', {}, { spec: { volumeName }, status: { phase } });
  const web = (spec: object = {}) =>
    put('deployments/shop/web', 'good', {}, { spec: { template: { spec } } });
  return { ...cluster, store, run, volume, claim, web };
}

describe("the other deletions of a named object's namespace", () => {
  const named = { name: 'a' };
  const container = (fields: object) => ({ containers: [fields] });

  it.each([
    ['secrets', container({ envFrom: [{ secretRef: named }] })],
    ['secrets', container({ env: [{ valueFrom: { secretKeyRef: named } }] })],
    ['secrets', { imagePullSecrets: [named] }],
    ['secrets', { volumes: [{ secret: { secretName: 'a' } }] }],
    ['secrets', { volumes: [{ projected: { sources: [{ secret: named }] } }] }],
    ['configmaps', { initContainers: [{ envFrom: [{ configMapRef: named }] }] }],
    ['configmaps', { volumes: [{ configMap: named }] }],
    ['serviceaccounts', { serviceAccountName: 'a' }],
    ['persistentvolumeclaims', {}],
  ])('fail for one of the %s, if the Pods have %j', async (resource, spec) => {
    const { web, put, remove, run } = await startCluster();
    const before = await put(`${resource}/shop/a`).then(() => web(spec));
    await remove('deployments/shop/web', `${resource}/shop/a`);
    for (const revision of [undefined, BigInt(before)]) {
      const { verdict, text } = await run({ ...WEB, revision });
      expect(verdict).toBe('needsCheck');
      expect(text).toMatch(/First recover what is "probably needed"[^:]*: kubectl \S+ \S+ create/);
      expect(text).toContain(`probably needed: ${resource.slice(0, -1)}/a`);
      expect(text).toContain(
        `recover ${resource} a -n shop --revision=${before + 1} --show-secrets > recovered-`,
      );
    }
  });

  it('only name what nothing refers to, and leave out what exists again', async () => {
    const { web, put, remove, run, claim } = await startCluster();
    const paths = ['secrets/shop/a', 'configmaps/shop/a', 'secrets/depot/b', 'events/shop/e'];
    for (const path of paths) await put(path);
    await claim('disk');
    await web({ imagePullSecrets: [named] });
    await remove('deployments/shop/web', CLAIM, ...paths);
    await put('secrets/shop/a');
    await claim('disk');
    const { verdict, text, search } = await run(WEB);
    expect([verdict, search.otherDeletions?.objects.length]).toEqual(['complete', 1]);
    expect(text).toContain('Also deleted in this namespace: configmap/a');
    expect(text).toContain('Create the objects:');
    expect((await run({ resource: 'deploy' })).search.otherDeletions).toBeUndefined();
  });

  it("leave out a StatefulSet's earlier claim, which the summary names already", async () => {
    const { put, remove, run } = await startCluster();
    const spec = { volumeClaimTemplates: [{ metadata: { name: 'data' } }] };
    await put('persistentvolumeclaims/shop/data-db-5');
    await remove('persistentvolumeclaims/shop/data-db-5');
    await put('statefulsets/shop/db', 'good', {}, { spec });
    const { search } = await run({ resource: 'sts', name: 'db' });
    expect([search.deletedEarlier.length, search.otherDeletions?.objects]).toEqual([1, []]);
  });

  it('come before a custom resource, but not before another claim', async () => {
    const { put, claim, remove, run } = await startCluster();
    await put('example.com/widgets/shop/db');
    await put('persistentvolumeclaims/shop/logs');
    await claim('');
    await remove('persistentvolumeclaims/shop/logs', CLAIM);
    expect((await run({ resource: 'widgets', name: 'db' })).text).toContain('First recover');
    expect((await run(DATA)).text).toMatch(/probably needed.*Create the objects:/);
  });

  it('include a claim that is still terminating', async () => {
    const { web, claim, mark, run } = await startCluster();
    await web();
    const revision = await claim('disk');
    await mark(CLAIM);
    expect((await run(WEB)).search.otherDeletions?.objects).toMatchObject([
      { name: 'data', revision, isNeeded: true },
    ]);
  });

  it('get no commands if there are none', async () => {
    const { web, remove, run } = await startCluster();
    await web();
    await remove('deployments/shop/web');
    expect((await run(WEB)).text).not.toContain('To get them back');
  });

  it('get one command for the namespace if they are many, and one for what was gone by then', async () => {
    const { web, put, remove, run } = await startCluster();
    const paths = ['w', 'a', 'b', 'c'].map((name) => `secrets/shop/${name}`);
    for (const path of paths) await put(path);
    const revision = await web({ imagePullSecrets: [named] });
    await remove(...paths);
    expect((await run(WEB)).text.match(/recover .*?(?=-\w+\.yaml)/g)).toEqual([
      `recover -n shop --revision=${revision + 1} --show-secrets > recovered-${revision + 1}`,
      `recover secrets w -n shop --revision=${revision} --show-secrets > recovered-${revision}`,
    ]);
  });

  /** Runs each command of a summary. Returns the commands, and the names in their files. */
  async function follow(run: Awaited<ReturnType<typeof startCluster>>['run'], text: string) {
    const matches = [...text.matchAll(/recover (?:(\S+) )??(?:(\w+) )?-n shop --revision=(\d+)/g)];
    const names: string[] = [];
    for (const [, first, second, revision = ''] of matches) {
      const [resource, name] = [first, second].filter(Boolean);
      const { yaml } = await run({ resource, name, revision: BigInt(revision) });
      names.push(...(yaml.match(/(?<=^ {2}name: )lost\w+/gm) ?? []));
    }

    const commands = matches.map(([command]) => command.replace(/ --revision.*/, ''));
    return { commands, names: [...new Set(names)].sort() };
  }

  it('get commands that print custom resources and later objects too', async () => {
    const { web, put, remove, run } = await startCluster();
    const widgets = ['lost1', 'lost2'].map((name) => `example.com/widgets/shop/${name}`);
    const maps = ['lost3', 'lost4'].map((name) => `configmaps/shop/${name}`);
    for (const path of [...widgets, ...maps]) await put(path);
    await remove(...widgets, ...maps);
    await put('secrets/shop/lost5');
    await remove('secrets/shop/lost5');
    await web();
    const { text } = await run(WEB);
    expect(await follow(run, text)).toEqual({
      commands: [
        'recover widgets.example.com -n shop',
        'recover -n shop',
        'recover secrets lost5 -n shop',
      ],
      names: ['lost1', 'lost2', 'lost3', 'lost4', 'lost5'],
    });
    expect(text).not.toContain('leave out');
  });

  it('get a few commands, with the count of what those leave out', async () => {
    const { web, put, remove, run } = await startCluster();
    for (const name of ['lost1', 'lost2', 'lost3', 'lost4']) {
      await put(`configmaps/shop/${name}`);
      await remove(`configmaps/shop/${name}`);
    }

    await web();
    const { text } = await run(WEB);
    expect((await follow(run, text)).names).toHaveLength(3);
    expect(text).toContain('These commands leave out 1 object. ALL.');
    expect((await follow(run, (await run(WEB, {}, true)).text)).names).toHaveLength(4);
  });

  it("of custom resources need their own command in a namespace's summary too", async () => {
    const { put, remove, run } = await startCluster();
    const paths = ['example.com/widgets/shop/lost1', 'configmaps/shop/a'];
    for (const path of paths) await put(path);
    await remove(...paths);
    const { text } = await run({});
    expect((await follow(run, text)).names).toEqual(['lost1']);
    expect(text).toContain('To include 1 of the 2 deleted objects');
    await put('example.com/widgets/shop/b');
    const ofResource = await run({
      resource: 'widgets',
      revision: BigInt(await put('configmaps/shop/c')) - 1n,
    });
    expect(ofResource.text).toContain('To include the 1 deleted object');
  });

  it('need consent if etcd must replay much', async () => {
    const { web, claim, remove, run, store } = await startCluster();
    await claim('disk');
    await remove(CLAIM);
    store.putAll(utf8('/busy'), Array<Uint8Array>(6000).fill(utf8('1')));
    await web();
    const { verdict, text } = await run({ ...WEB, revision: store.revision });
    expect(verdict).toBe('complete');
    expect(text).toContain('Did not finish the search');
    const ask = vi.fn(() => Promise.resolve(true));
    const confirmed = await run(WEB, { ask });
    expect(ask).toHaveBeenCalledTimes(1);
    expect(confirmed.verdict).toBe('needsCheck');
    expect(confirmed.text).not.toContain('Did not finish');
  });
});

describe('a disk that is in use', () => {
  const csi = (driver: string, volumeHandle: string, more = {}) => ({
    csi: { driver, volumeHandle, ...more },
  });
  const local = (node: string) => ({
    local: { path: '/data' },
    nodeAffinity: { required: { nodeSelectorTerms: [{ matchFields: [{ values: [node] }] }] } },
  });

  it.each([
    [FOLDER, { hostPath: { type: 'Directory', path: '/data' }, storageClassName: 'b' }, true],
    [FOLDER, { hostPath: { path: '/other' } }, false],
    [csi('a', '1'), csi('a', '1', { volumeAttributes: { a: 'b' } }), true],
    [csi('a', '1'), csi('a', '2'), false],
    [csi('a', '1'), csi('b', '1'), false],
    [local('n1'), local('n1'), true],
    [local('n1'), local('n2'), false],
    [{}, {}, false],
  ])('compares %j with the later volume %j', async (first, second, isSame) => {
    const { volume, claim, remove, run } = await startCluster();
    await volume('old', first);
    await claim('old');
    await remove(CLAIM, 'persistentvolumes/old');
    await volume('new', second, 'depot');
    for (const query of [DATA, { resource: 'pv', name: 'old' }]) {
      const { verdict, text, yaml } = await run(query);
      expect(verdict).toBe(isSame ? 'diskTaken' : 'complete');
      expect(yaml).toContain('name: old');
      expect(text.includes('persistentvolume/new, which belongs to the PVC data in depot')).toBe(
        isSame,
      );
      for (const step of ['create -f', '--type=json']) expect(text.includes(step)).toBe(!isSame);
    }
  });

  it('describes only the first few', async () => {
    const { volume, remove, run } = await startCluster();
    for (const name of ['a', 'b', 'c', 'd']) {
      await volume(name, csi('x', name), 'shop', name);
      await remove(`persistentvolumes/${name}`);
      await volume(`new-${name}`, csi('x', name), 'depot', name);
    }
    const { text } = await run({ resource: 'pv' });
    expect(text.match(/Disk in use|Also in use: \S+/g)).toEqual([
      ...Array<string>(3).fill('Disk in use'),
      'Also in use: persistentvolume/a',
    ]);
    expect(text).toContain('Do not delete the other PVC or volume');
  });

  it('does not count volumes that existed side by side, also if one was recovered first', async () => {
    const { volume, claim, remove, run } = await startCluster();
    await volume('old', FOLDER);
    await volume('shared', FOLDER, 'depot');
    await claim('old');
    await remove(CLAIM);
    expect((await run(DATA)).verdict).toBe('complete');
    await remove('persistentvolumes/shared');
    await volume('shared', FOLDER, 'depot');
    expect((await run(DATA)).verdict).toBe('complete');
  });

  it.each([
    ['shop', 'logs', []],
    ['depot', 'data', ['old']],
  ])('names the claim %s/%s that has the volume now', async (namespace, name, foreign) => {
    const { volume, claim, remove, run } = await startCluster();
    await volume('old', FOLDER);
    await claim('old');
    await remove(CLAIM);
    await volume('old', FOLDER, namespace, name);
    const { verdict, text, search } = await run(DATA);
    expect([verdict, search.foreignVolumes]).toEqual(['diskTaken', foreign]);
    expect(text).toContain(`old now belongs to the PVC ${name} in ${namespace}.`);
    expect(text.includes('patch pv/old')).toBe(foreign.length === 0);
    expect((await run({})).search.foreignVolumes).toEqual(foreign);
  });
});

it.each([
  ['disk', 'Lost', 'needsCheck'],
  ['disk', 'Bound', 'complete'],
  ['another', 'Lost', 'complete'],
])('judges a deleted volume whose claim names %s and is %s', async (name, phase, expected) => {
  const { volume, claim, remove, run } = await startCluster();
  await volume('disk', FOLDER);
  await remove('persistentvolumes/disk');
  await claim(name, phase);
  const { verdict, text } = await run({ resource: 'pv', name: 'disk' });
  expect([verdict, text.includes('A Lost PVC')]).toEqual([expected, expected !== 'complete']);
});

it('fails for a namespace that was made again, until it has its workloads', async () => {
  const { web, put, mark, remove, run } = await startCluster();
  await web();
  await mark('namespaces/shop');
  await remove('deployments/shop/web', 'namespaces/shop');
  await put('namespaces/shop');
  await put('configmaps/shop/injected');
  expect((await run({})).verdict).toBe('needsCheck');
  await web();
  expect((await run({})).verdict).toBe('complete');
});

it('names the other namespaces that are terminating now, also for an earlier revision', async () => {
  const { put, web, mark, run } = await startCluster();
  for (const name of ['bank', 'calm', 'zoo']) await put(`namespaces/${name}`);
  const revision = BigInt(await web());
  for (const name of ['bank', 'shop', 'zoo']) await mark(`namespaces/${name}`);
  for (const query of [{}, WEB, { revision }]) {
    expect((await run(query)).text).toContain('which were being deleted: bank, zoo Pause');
  }
});
