import { describe, expect, it } from 'vitest';
import { codes, deployment, object } from './support';

const pods = (labels: string): string => `podSelector: {matchLabels: {${labels}}}`;
const inNamespace = (name: string): string =>
  `namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: ${name}}}`;
const policy = (...peers: string[]): string =>
  object(
    'networking.k8s.io/v1',
    'NetworkPolicy',
    'rules, namespace: shop',
    `${pods('app: cart')}, ingress: [{from: [{${peers.join('}, {')}}]}]`,
  );

const CART = deployment('cart, namespace: shop', 'app: cart');
const OPERATOR = object('db.example/v1', 'Database', 'books');

describe('a podSelector and a namespaceSelector as two peers', () => {
  const PARTED = policy(inNamespace('mill'), pods('app: sieve'));

  it.each([
    ['the namespace has no such Pods', PARTED + CART],
    ['the podSelector comes first', policy(pods('app: sieve'), inNamespace('mill')) + CART],
    [
      'the Pods are in the other namespace',
      PARTED + deployment('a, namespace: mill', 'app: sieve'),
    ],
    [
      'the Pods have the name of the other namespace',
      policy(inNamespace('mill'), pods('app: mill')),
    ],
    ['the Pods are those of DNS', policy(inNamespace('kube-system'), pods('k8s-app: kube-dns'))],
  ])('are reported if %s', (_, text) => {
    expect(codes({ 'a.yaml': text })).toEqual(['separate-peers']);
  });

  it.each([
    ['they are one peer', policy(`${inNamespace('mill')}, ${pods('app: sieve')}`) + CART],
    ['the namespace has such Pods', PARTED + CART + deployment('a, namespace: shop', 'app: sieve')],
    ["the namespace's Pods are unknown", PARTED],
    ['an operator may create the Pods', PARTED + CART + OPERATOR],
    ['Pods opt in with the label', policy(inNamespace('mill'), pods('client: "true"')) + CART],
    [
      'the other peer has Pods of its own',
      policy(`${inNamespace('mill')}, ${pods('a: b')}`, pods('app: sieve')) + CART,
    ],
  ])('are not reported if %s', (_, text) => {
    expect(codes({ 'a.yaml': text })).toEqual([]);
  });
});

describe('a peer with one label more than a workload', () => {
  const files = (labels: string, own = 'app: till') => ({
    'a.yaml': policy(pods(labels)) + CART,
    'b.yaml': deployment('checkout, namespace: shop', own),
  });

  it("is reported if the others name the workload's application, or are its selector", () => {
    expect(codes(files('app: till, tier: web'))).toEqual(['selects-no-pod']);
    expect(codes(files('part: till, tier: web', 'part: till'))).toEqual(['selects-no-pod']);
  });

  it.each([
    [
      'the workload shares only a general label',
      files('env: live, tier: web', 'app: a, env: live'),
    ],
    ['the extra label names another application', files('plane: main, app: mail', 'plane: main')],
    ['an operator may create the Pods', { ...files('app: till, tier: web'), 'c.yaml': OPERATOR }],
  ])('is not reported if %s', (_, all) => {
    expect(codes(all)).toEqual([]);
  });
});
