import { expect, it } from 'vitest';
import { BUILT_IN } from '#engine/kube/resources/resources';
import { formatCount, resourceNoun } from '#engine/labelIndex/resourceNoun';

it('names every built-in resource by its kind, in singular and plural', () => {
  for (const { kind, resource } of BUILT_IN) {
    const { singular, plural } = resourceNoun(kind, resource);
    expect(singular).toBe(kind);
    expect(plural.toLowerCase()).toBe(resource);
    expect(plural.slice(0, 2)).toBe(kind.slice(0, 2));
  }
});

it.each([
  ['Pod', 'pods', 'Pods'],
  ['NetworkPolicy', 'networkpolicies', 'NetworkPolicies'],
  ['Ingress', 'ingresses', 'Ingresses'],
  ['Endpoints', 'endpoints', 'Endpoints'],
  ['ServiceCIDR', 'servicecidrs', 'ServiceCIDRs'],
  ['', 'widgets', 'widgets'],
  ['Person', 'humans', 'humans'],
])('turns the kind %j and the resource %j into %j', (kind, plural, many) => {
  expect(resourceNoun(kind, plural).plural).toBe(many);
});

it('formats a count with the singular or plural', () => {
  const pods = resourceNoun('Pod', 'pods');
  expect([0, 1, 4210].map((count) => formatCount(count, pods))).toEqual([
    '0 Pods',
    '1 Pod',
    '4,210 Pods',
  ]);
});
