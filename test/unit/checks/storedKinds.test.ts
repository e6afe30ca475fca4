import { expect, it } from 'vitest';
import { storedKinds } from '../../../server/checks/cluster/storedKinds';

const resourcesWith = (definition: string): string[] =>
  storedKinds([definition]).map(({ resource }) => resource);

it.each([
  'gateways.networking.istio.io',
  'authorizationpolicies.security.istio.io',
  'servicemonitors.monitoring.coreos.com',
])('reads %s if the cluster defines it', (definition) => {
  expect(resourcesWith(definition)).toContain(definition);
});

it('skips a kind of the same name in another group', () => {
  const definition = 'gateways.gateway.networking.k8s.io';
  expect(resourcesWith(definition)).not.toContain(definition);
});
