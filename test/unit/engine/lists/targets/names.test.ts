/**
 * `definitions.jsonl` has definitions as kube-apiserver 1.34.3 stored them. The expected answers come
 * from kubectl 1.34.3 on that server.
 */
import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { utf8, utf8Lossy } from '#common/cluster/bytes';
import { resolveResource } from '#engine/lists/targets/resolveResource';
import { fakeEtcd, lookup } from './fakeEtcd';

const lines = readFileSync(new URL('definitions.jsonl', import.meta.url), 'utf8')
  .trim()
  .split('\n');
const definitions = lines.map((line): [string, Uint8Array] => {
  const { metadata } = JSON.parse(line) as { metadata: { name: string } };
  return [`/registry/apiextensions.k8s.io/customresourcedefinitions/${metadata.name}`, utf8(line)];
});
const services =
  'v1. v1.apps v1.networking.k8s.io v1.resource.k8s.io v1.scheduling.k8s.io v1.zoo.example.com';
const stored = new Map<string, Uint8Array>([
  ...definitions,
  ...services.split(' ').map((name): [string, Uint8Array] => {
    return [`/registry/apiregistration.k8s.io/apiservices/${name}`, utf8('{}')];
  }),
  ['/registry/ipaddresses/10.96.0.1', utf8('{}')],
]);

async function resolved(word: string, keys: ReadonlyMap<string, Uint8Array> = stored) {
  const from = lookup(fakeEtcd(keys).range);
  const target = await resolveResource(word, from);
  return { ...target, notices: from.notices };
}

/** Definitions of these plurals with a short name each. */
function customResources(shortNames: Readonly<Record<string, string>>): Map<string, Uint8Array> {
  const prefix = '/registry/apiextensions.k8s.io/customresourcedefinitions/';
  const all = Object.entries(shortNames).map(([plural, shortName]): [string, Uint8Array] => {
    const singular = plural.replace(/s$/, '');
    const kind = singular.charAt(0).toUpperCase() + singular.slice(1);
    const text = (lines[0] ?? '')
      .replaceAll('crates', plural)
      .replaceAll('crate', singular)
      .replaceAll('Crate', kind)
      .replace(/"acceptedNames":\{/, `$&"shortNames":["${shortName}"],`);
    return [`${prefix}${plural}.shop.example.com`, utf8(text)];
  });
  return new Map(all.sort(([a], [b]) => (a < b ? -1 : 1)));
}

describe('resolving a resource name as kubectl does', () => {
  it.each([
    ['workloads', 'workloads.acme.example.com'],
    ['Workloads', 'workloads.acme.example.com'],
    ['workload', 'workloads.acme.example.com'],
    ['wl', 'workloads.acme.example.com'],
    ['workloads.scheduling.k8s.io', 'workloads.scheduling.k8s.io'],
    ['podgroups', 'podgroups.volcano.example.com'],
    ['ipaddresses', 'ipaddresses.networking.k8s.io'],
    ['ip', 'ipaddresses.networking.k8s.io'],
    ['ipa', 'ipaddresses.ipam.example.com'],
    ['resourceslices', 'resourceslices.resource.k8s.io'],
    ['tk', 'tickets.alpha.example.com'],
    ['tick', 'tickets.alpha.example.com'],
    ['gizmos', 'gizmos.alpha.example.com'],
    ['Gizmo', 'gizmos.alpha.example.com'],
    ['gizmo.beta', 'gizmos.beta.example.com'],
    ['gz.beta.example.com', 'gizmos.beta.example.com'],
    ['gz.v1.beta.example.com', 'gizmos.beta.example.com'],
    ['lamp.example.com', 'lamps.example.com'],
    ['lp.example.com', 'lamps.example.com'],
    ['Lamp.v1.example.com', 'lamps.example.com'],
    ['LAMPS', 'lamps.example.com'],
    ['lamps.v1.', 'lamps.example.com'],
    ['lamps.', 'lamps.example.com'],
    ['lamps.exam', 'lamps.example.com'],
    ['pods.v1.', 'pods'],
    ['deploy.app', 'deployments.apps'],
    ['sc.storage', 'storageclasses.storage.k8s.io'],
    ['ponny', 'ponies.zoo.example.com'],
    ['Pony.zoo.example.com', 'ponies.zoo.example.com'],
    ['data', 'data.lake.example.com'],
  ])('resolves %s to %s', async (word, name) => {
    expect((await resolved(word)).name).toBe(name);
  });

  it.each(['ipaddresses', 'ipaddress', 'IPAddress'])(
    'resolves %s to a custom resource if the cluster does not serve the built-in one',
    async (word) => {
      const older = new Map([...stored].filter(([key]) => !key.includes('/ipaddresses/')));
      const { name, notices } = await resolved(word, older);
      expect(name).toBe('ipaddresses.ipam.example.com');
      expect(notices).toContain(
        `"${word}" is ${name}, since this cluster does not serve ipaddresses.networking.k8s.io`,
      );
    },
  );

  it('keeps an unserved built-in plural without a custom namesake, and searches no definitions', async () => {
    const without = new Map([...stored].filter(([key]) => !key.includes('/ipaddresses')));
    expect(await resolved('ipaddresses', without)).toMatchObject({
      name: 'ipaddresses.networking.k8s.io',
      notices: [],
    });
  });

  // `ta` is a short name of tasks that the API server did not accept, since `tk` was taken.
  it.each(['ta', 'datas', 'lamps.v9.example.com', 'deployments.v1beta1.apps'])(
    'rejects %s',
    async (word) => {
      await expect(resolved(word)).rejects.toThrow(/no resource|not served in version/);
    },
  );

  it('notes the other resource with the same short name', async () => {
    expect((await resolved('tk')).notices).toContain(
      'short name "tk" could also match lower priority resource tokens.beta.example.com',
    );
  });

  it('reads only definitions that begin with a built-in short name, and says which share it', async () => {
    const stored = customResources({ pools: 'po', ports: 'po', shops: 'po' });
    const { name, notices } = await resolved('po', stored);
    expect(name).toBe('pods');
    expect(notices).toEqual([
      'reading 2 CRDs to check the short name "po"',
      '"po" is pods',
      'short name "po" could also match lower priority resource pools.shop.example.com',
      'short name "po" could also match lower priority resource ports.shop.example.com',
    ]);
    expect((await resolved('deploy', customResources({}))).notices).toEqual([]);
    expect((await resolved('ev', customResources({}))).notices).toEqual([
      '"ev" is events',
      'short name "ev" could also match lower priority resource events.events.k8s.io',
    ]);
  });

  it('says how many definitions it reads to find a word', async () => {
    const notices = async (shortNames: Readonly<Record<string, string>>) =>
      (await resolved('ab', customResources(shortNames))).notices[0];
    expect(await notices({ shops: 'ab' })).toBe('reading 1 CRD to find the resource');
    expect(await notices({ shops: 'ab', stores: 'st' })).toBe(
      'reading 2 CRDs to find the resource',
    );
  });

  it("prefers a custom resource's plural to a built-in short name", async () => {
    expect((await resolved('po', customResources({ po: '' }))).name).toBe('po.shop.example.com');
  });

  it.each(['deploys', 'deploies'])(
    'prefers the singular of %s to a built-in short name',
    async (plural) => {
      const stored = [...customResources({ deploys: '' })].map(
        ([key, value]): [string, Uint8Array] => [
          key.replace('deploys', plural),
          utf8(Buffer.from(value).toString().replaceAll('deploys', plural)),
        ],
      );
      expect((await resolved('deploy', new Map(stored))).name).toBe(`${plural}.shop.example.com`);
    },
  );

  it('finds a name among hundreds of definitions, and a singular with few reads', async () => {
    const names = Array.from({ length: 800 }, (_, i) => [`thing${i}xs`, `th${i}`] as const);
    const etcd = fakeEtcd(customResources(Object.fromEntries(names)));
    const find = (word: string) => resolveResource(word, lookup(etcd.range));
    expect((await find('thing799x')).name).toBe('thing799xs.shop.example.com');
    expect(etcd.asked.length).toBeLessThan(4);
    expect((await find('th799')).name).toBe('thing799xs.shop.example.com');
  });
});

it('looks for a word in 64 MiB of definitions, and says where it stopped', async () => {
  const names = Array.from({ length: 100 }, (_, i) => [`thing${i + 100}s`, `th${i}`] as const);
  const large = [...customResources(Object.fromEntries(names))].map(
    ([key, value]): [string, Uint8Array] => {
      // Trailing spaces make the definition larger without changing it.
      return [key, Buffer.concat([value, Buffer.alloc(1024 * 1024, ' ')])];
    },
  );
  const { name, notices } = await resolved('th60', new Map(large));
  expect(name).toBe('thing160s.shop.example.com');
  const stopped =
    'the search ended at 64 MiB, after 75 of 100 CRDs: use the full name, such as thing100s.shop.example.com';
  expect(notices).toContain(stopped);
  const from = lookup(fakeEtcd(new Map(large)).range);
  await expect(resolveResource('th99', from)).rejects.toThrow('there is no resource "th99"');
  expect(from.notices).toContain(stopped);
});

describe('versions of a custom resource', () => {
  it('use the version that kubectl prefers, with its fields', async () => {
    const crates = await resolved('crates');
    expect(crates.version).toBe('v2');
    expect(crates.fieldTransform('spec.size', '3')).toEqual(['spec.size', '3']);
    const before = await resolved('crates.v1.shop.example.com');
    expect(() => before.fieldTransform('spec.size', '3')).toThrow('field label not supported');
    expect((await resolved('regions')).version).toBe('v1');
  });

  it('are listed in the error when the requested one is not served', async () => {
    await expect(resolved('lamps.v9.example.com')).rejects.toThrow(
      /^lamps\.example\.com is not served in version v9: use v1$/,
    );
    const unserved = [...stored].map(([key, value]): [string, Uint8Array] => {
      const text = utf8Lossy(value).replaceAll('"served":true', '"served":false');
      return [key, utf8(text)];
    });
    await expect(resolved('lamps.v1.example.com', new Map(unserved))).rejects.toThrow(
      /^lamps\.example\.com is not served in version v1$/,
    );
  });

  it('convert an object by changing only its apiVersion', async () => {
    const { decoder } = await resolved('crates');
    const value = utf8(
      '{"apiVersion":"shop.example.com/v1","kind":"Crate","metadata":{"name":"a"}}',
    );
    const item = { key: utf8('/a'), modRevision: 1n };
    const { object } = decoder({ readsFields: false, onNonObject: () => undefined }).decode(
      value,
      item,
    );
    expect(object?.apiVersion).toBe('shop.example.com/v2');
  });

  it('fall back to the stored version when conversion needs a webhook', async () => {
    const { version, notices } = await resolved('valves');
    expect(version).toBe('v1');
    expect(notices.at(-1)).toBe(
      'showing valves.example.com in the stored version v1: a webhook converts it to v2 for kubectl',
    );
  });

  it('declare fields and columns for all versions or for each', async () => {
    const { columns, fieldTransform } = await resolved('lamps');
    expect(columns?.headers).toEqual(['COLOR', 'WATTS', 'READY', 'SINCE']);
    expect(fieldTransform('spec.color', 'red')).toEqual(['spec.color', 'red']);
  });
});

describe('resources without a definition', () => {
  const keys = new Map(
    [
      '/openshift.io/routes/shop/web',
      '/registry/apiregistration.k8s.io/apiservices/v1alpha1.wardle.example.com',
      '/registry/flowers.example.com/roses/red',
      '/registry/wardle.example.com/wardle.example.com/flunders/default/one',
    ].map((key): [string, Uint8Array] => [key, utf8('{}')]),
  );

  it.each([
    ['flunders', '/wardle.example.com/wardle.example.com/flunders', true],
    ['Flunder', '/wardle.example.com/wardle.example.com/flunders', true],
    ['flunder.wardle.example.com', '/wardle.example.com/wardle.example.com/flunders', true],
    ['flunders.wardle.example.com', '/wardle.example.com/wardle.example.com/flunders', true],
    ['roses.flowers.example.com', '/flowers.example.com/roses', false],
  ])('%s is listed by its keys', async (word, path, namespaced) => {
    expect(await resolved(word, keys)).toMatchObject({ path, namespaced });
  });

  it('are found directly below their own storage root', async () => {
    const from = lookup(fakeEtcd(keys).range, '/openshift.io');
    expect(await resolveResource('routes', from)).toMatchObject({
      path: '/routes',
      name: 'routes',
    });
  });

  it.each(['/registry', '/registry/wardle.example.com'])(
    'are found below %s in the etcd of an aggregated API server',
    async (root) => {
      const own = new Map([...keys].filter(([key]) => key.includes('/flunders/')));
      const from = lookup(fakeEtcd(own).range, root);
      for (const word of ['flunders', 'flunder']) {
        expect(await resolveResource(word, from)).toMatchObject({
          name: 'flunders.wardle.example.com',
          namespaced: true,
        });
      }
    },
  );

  it('do not include the storage name of a built-in resource', async () => {
    const nodes = new Map([['/registry/minions/one', utf8('{}')]]);
    await expect(resolved('minions', nodes)).rejects.toThrow('there is no resource "minions"');
  });

  it('are not found below an empty root, and other roots are suggested', async () => {
    const from = lookup(fakeEtcd(keys).range, '/other');
    await expect(resolveResource('widgets', from)).rejects.toMatchObject({
      emptyRoot: { root: '/other', others: ['/registry', '/openshift.io'] },
    });
  });
});
