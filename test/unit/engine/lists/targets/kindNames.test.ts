import { expect, it } from 'vitest';
import { kindNames } from '#engine/lists/targets/kindNames';
import { BUILT_IN } from '#engine/kube/resources/resources';
import { builtInTarget, prefixTarget } from '#engine/lists/targets/target';

const builtIn = BUILT_IN.map((resource) =>
  kindNames(builtInTarget({ resource, version: resource.versions[0] ?? '' }, '/registry')),
);

it('names the kind of every built-in resource', () => {
  expect(builtIn.map((names) => names?.one)).toEqual(BUILT_IN.map(({ kind }) => kind));
});

it.each([
  ['Pod', 'Pods'],
  ['Ingress', 'Ingresses'],
  ['NetworkPolicy', 'NetworkPolicies'],
  ['Endpoints', 'Endpoints'],
  ['CSIStorageCapacity', 'CSIStorageCapacities'],
])('spells the plural of %s as %s', (one, many) => {
  expect(builtIn).toContainEqual({ one, many });
});

it('reads the kind of a custom resource from its definition, and never guesses', () => {
  const groupResource = { group: 'example.com', resource: 'labmice' };
  const target = { kind: 'objects', name: 'labmice.example.com', groupResource } as const;
  expect(kindNames({ ...target, objectKind: 'LabMouse' })?.many).toBe('LabMice');
  expect(kindNames(target)).toBeUndefined();
  expect(kindNames(prefixTarget('/registry/pods/'))).toBeUndefined();
});
