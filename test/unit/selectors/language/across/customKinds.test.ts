import { describe, expect, it } from 'vitest';
import { openDocument } from '#selectors/language/openDocument';
import { codes, deployment, messages, object } from './support';

const OVEN = deployment('oven, namespace: bakery', 'app: oven');
const withOven = (text: string): string[] => codes({ 'a.yaml': text, 'oven.yaml': OVEN });

describe('a Cilium policy', () => {
  const policy = (spec: string, name = 'rules, namespace: shop'): string =>
    object('cilium.io/v2', 'CiliumNetworkPolicy', name, spec);
  const from = (labels: string): string =>
    policy(`endpointSelector: {}, ingress: [{fromEndpoints: [{matchLabels: {${labels}}}]}]`);
  const own = (selector: string): string =>
    policy(`endpointSelector: {${selector}}`, 'oven, namespace: bakery');
  const IN_BAKERY = '"k8s:io.kubernetes.pod.namespace": bakery';

  it.each([
    ['the source k8s', (app: string) => own(`matchLabels: {"k8s:app": ${app}}`)],
    ['the source any', (app: string) => own(`matchLabels: {"any:app": ${app}}`)],
    [
      'a source in an expression',
      (app: string) => own(`matchExpressions: [{key: "k8s:app", operator: In, values: [${app}]}]`),
    ],
    [
      'a service account',
      (app: string) => own(`matchLabels: {app: ${app}, io.cilium.k8s.policy.serviceaccount: a}`),
    ],
    [
      'a namespace that Cilium ignores',
      (app: string) => own(`matchLabels: {app: ${app}, io.kubernetes.pod.namespace: shop}`),
    ],
    ['a peer in a named namespace', (app: string) => from(`app: ${app}, ${IN_BAKERY}`)],
    [
      'a peer in labelled namespaces',
      (app: string) => from(`app: ${app}, io.cilium.k8s.namespace.labels.team: bakers`),
    ],
    [
      'no namespace',
      (app: string) =>
        object(
          'cilium.io/v2',
          'CiliumClusterwideNetworkPolicy',
          'all',
          `endpointSelector: {matchLabels: {app: ${app}, ${IN_BAKERY}}}`,
        ),
    ],
  ])('gets a warning only for a typo, with %s', (_, write) => {
    expect(withOven(write('oven'))).toEqual([]);
    expect(withOven(write('ovne'))).toEqual(['selects-no-pod']);
  });

  it.each([
    ['a reserved label', own('matchLabels: {"reserved:init": ""}')],
    ['a peer in its own namespace', from('app: ovne')],
    ['a peer in a third namespace', from('app: ovne, io.kubernetes.pod.namespace: mill')],
    ['another cluster', from(`app: ovne, ${IN_BAKERY}, io.cilium.k8s.policy.cluster: east`)],
    ['a templated namespace', own('matchLabels: {app: oven, io.kubernetes.pod.namespace: $NS}')],
  ])('gets no warning for %s', (_, text) => {
    expect(withOven(text)).toEqual([]);
  });

  it('gets a warning, not an error, for an invalid key after its source', () => {
    expect(withOven(own('matchLabels: {"k8s:my app": oven}'))).toEqual(['contradiction']);
  });

  it.each([
    [`"k8s:app": oven, ${IN_BAKERY}`, 'bakery', 'app=oven'],
    ['app: oven, io.cilium.k8s.policy.serviceaccount: a', 'shop', undefined],
    ['app: oven, io.cilium.k8s.namespace.labels.team: a', undefined, undefined],
  ])('lists the Pods of the peer %s only if labels say it all', (labels, namespace, text) => {
    const opened = openDocument({ uri: 'a.yaml', languageId: '', text: from(labels) });
    const { target, alternatives } = opened!.analyze().selectors.at(-1)!;
    expect([target.namespace, alternatives?.[0]?.labels]).toEqual([namespace, text]);
  });
});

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

it.each([
  ['bakery', 'ovne', ['selects-no-pod']],
  ['bakery', 'mixer', []],
  ['mill', 'ovne', []],
])('compares a monitor of %s for %s with far workloads: %j', (namespace, app, expected) => {
  const spec = `namespaceSelector: {matchNames: [${namespace}]}, selector: {matchLabels: {app: ${app}}}`;
  const scrape = object('operator.victoriametrics.com/v1beta1', 'VMPodScrape', 'heat', spec);
  expect(codes({ 'monitoring/a.yaml': scrape, 'apps/oven/b.yaml': OVEN })).toEqual(expected);
});
