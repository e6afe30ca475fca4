import { expect, it } from 'vitest';
import { storedKinds } from '#selectors/checks/cluster/storedKinds';

const resourcesWith = (definition: string): string[] =>
  storedKinds([definition]).map(({ resource }) => resource);

it.each([
  'gateways.networking.istio.io',
  'authorizationpolicies.security.istio.io',
  'workloadentries.networking.istio.io',
  'servicemonitors.monitoring.coreos.com',
])('reads %s if the cluster defines it', (definition) => {
  expect(resourcesWith(definition)).toContain(definition);
});

it('skips a kind of the same name in another group', () => {
  const definition = 'gateways.gateway.networking.k8s.io';
  expect(resourcesWith(definition)).not.toContain(definition);
});

it.each([
  ['networkpolicies.networking.k8s.io', true],
  ['podmonitors.monitoring.coreos.com', true],
  ['authorizationpolicies.security.istio.io', true],
  ['gateways.networking.istio.io', true],
  ['ciliumnetworkpolicies.cilium.io', true],
  ['sidecars.networking.istio.io', false],
  ['podmonitorings.monitoring.googleapis.com', false],
])('knows whether %s can select in other namespaces', (name, crosses) => {
  const kind = storedKinds([name]).find(({ resource }) => resource === name);
  expect(kind?.crossesNamespaces).toBe(crosses);
});
