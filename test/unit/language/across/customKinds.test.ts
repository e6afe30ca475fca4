import { describe, expect, it } from 'vitest';
import { codes, deployment, messages, object } from './support';

const OVEN = deployment('oven, namespace: bakery', 'app: oven');
const withOven = (text: string): string[] => codes({ 'a.yaml': text, 'oven.yaml': OVEN });

describe('an Istio policy', () => {
  const policy = (namespace: string, labels: string, kind = 'AuthorizationPolicy'): string =>
    object(
      'security.istio.io/v1',
      kind,
      `oven, namespace: ${namespace}`,
      `selector: {matchLabels: {${labels}}}`,
    );

  it('selects from all namespaces if it is in the root namespace', () => {
    expect(withOven(policy('istio-system', 'app: oven'))).toEqual([]);
    expect(withOven(policy('istio-system', 'app: ovne'))).toEqual(['selects-no-pod']);
  });

  it.each([
    ['shop', 'AuthorizationPolicy'],
    ['istio-system', 'PeerAuthentication'],
  ])('misses the Pods of another namespace from %s, as a %s', (namespace, kind) => {
    expect(messages({ 'a.yaml': policy(namespace, 'app: oven', kind) + OVEN })).toEqual([
      expect.stringContaining('has these labels, but is in namespace bakery'),
    ]);
  });

  it.each([
    ['a gateway', policy('istio-system', 'istio: ingress')],
    ["a gateway's name", policy('bakery', 'gateway.networking.k8s.io/gateway-name: door')],
    ['a label that Istio adds', policy('bakery', 'service.istio.io/canonical-name: oven')],
  ])('may have the name of a workload, and select %s', (_, text) => {
    expect(withOven(text)).toEqual([]);
  });
});

it("says that a VMServiceScrape reads a Service's own labels", () => {
  const scrape = object(
    'operator.victoriametrics.com/v1beta1',
    'VMServiceScrape',
    'oven',
    'selector: {matchLabels: {app: oven}}',
  );
  expect(
    messages({ 'a.yaml': scrape + object('v1', 'Service', 'oven', 'selector: {app: oven}') }),
  ).toEqual([expect.stringContaining("A VMServiceScrape reads the Service's metadata.labels")]);
});
