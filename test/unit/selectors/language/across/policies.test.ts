import { resolve } from 'node:path';
import { describe, expect, it } from 'vitest';
import { applyEdits } from '#common/sourceText/mappedText';
import { ObjectIndex } from '#selectors/language/across/objectIndex';
import type { Diagnostic } from '#selectors/language/diagnostics';
import { openDocument } from '#selectors/language/openDocument';
import { runRules } from '#selectors/language/across/runRules';

type Files = Readonly<Record<string, string>>;

function check(files: Files): Diagnostic[] {
  const index = new ObjectIndex();
  const analyzed = Object.entries(files).map(([file, text]) => {
    const path = resolve('/repo', file);
    const analysis = openDocument({ uri: path, languageId: '', text })!.analyze();
    index.set(path, analysis.summary);
    return { path, analysis };
  });
  return analyzed.flatMap(({ path, analysis }) => runRules(analysis, { index, path }).diagnostics);
}

const codes = (files: Files): string[] => check(files).map(({ code }) => code);

const object = (version: string, kind: string, name: string, spec = ''): string =>
  `---\n{apiVersion: ${version}, kind: ${kind}, metadata: {name: ${name}}, spec: {${spec}}}\n`;
const policy = (spec: string, name = 'rules, namespace: shop'): string =>
  object('networking.k8s.io/v1', 'NetworkPolicy', name, spec);
const pods = (labels: string): string => `podSelector: {matchLabels: {${labels}}}`;
const spaces = (labels: string): string => `namespaceSelector: {matchLabels: {${labels}}}`;
const from = (peer: string): string =>
  policy(`podSelector: {}, ingress: [{from: [{${peer}}]}]`, 'cart, namespace: shop');
const namespace = (name: string): string => object('v1', 'Namespace', name);

const CONTAINERS = 'spec: {containers: [{name: a}]}';
const CART = object(
  'apps/v1',
  'Deployment',
  'cart, namespace: shop',
  `selector: {matchLabels: {app: cart}}, template: {metadata: {labels: {app: cart}}, ${CONTAINERS}}`,
);
const PATCH = object('apps/v1', 'Deployment', 'mail, namespace: shop', `template: {${CONTAINERS}}`);

describe('a selector that differs from a workload in one value', () => {
  const files = {
    'cart.yaml': CART.replace('labels: {app: cart}', 'labels: {app: cart, part: shop, tier: web}'),
    'policy.yaml': policy(pods('part: shop, tier: web-front')),
  };

  it('is reported if no other selector asks for the value of the workload', () => {
    expect(check(files).map(({ message }) => message)).toEqual([
      expect.stringContaining('has tier=web instead of tier=web-front'),
    ]);
  });

  it.each([
    ['policy', (labels: string) => policy(pods(labels))],
    ['peer', (labels: string) => from(pods(labels))],
  ])('is reported in a %s only if the two values share a word', (_, write) => {
    const found = (tier: string) =>
      codes({ ...files, 'policy.yaml': write(`part: shop, tier: ${tier}`) });
    expect(found('public-web')).toEqual(['selects-no-pod']);
    expect(found('session')).toEqual([]);
    expect(found('webhook')).toEqual([]);
  });

  it('is reported in a Service without a shared word', () => {
    const service = object(
      'v1',
      'Service',
      'pay, namespace: shop',
      'selector: {part: shop, tier: payments}',
    );
    expect(codes({ 'cart.yaml': files['cart.yaml'], 'service.yaml': service })).toEqual([
      'selects-no-pod',
    ]);
  });

  it('is not reported if the workload is a component with a selector of its own', () => {
    const service = object('v1', 'Service', 'web, namespace: shop', 'selector: {tier: web}');
    expect(codes({ ...files, 'service.yaml': service })).toEqual([]);
  });
});

describe('the podSelector of a NetworkPolicy', () => {
  const ALLOWS = policy(`${pods('app: crat')}, ingress: [{}]`);

  it.each([
    ['no rules', policy(pods('app: crat')), 'the policy blocks nothing'],
    ['rules', ALLOWS, 'does not protect these Pods. If another policy'],
    [
      'a default deny',
      ALLOWS + policy('podSelector: {}', 'deny'),
      'cuts the traffic that it should allow, since NetworkPolicy deny',
    ],
    [
      'a default deny of egress',
      ALLOWS + policy('podSelector: {}, policyTypes: [Egress]', 'deny'),
      'does not protect these Pods. If another policy',
    ],
  ])('says what a miss does with %s', (_, text, effect) => {
    const found = check({ 'a/p.yaml': text, 'a/w.yaml': CART });
    expect(found.map(({ code }) => code)).toEqual(['selects-no-pod']);
    expect(found[0]!.message).toContain(effect);
  });

  it.each([
    '[{op: remove, path: /spec/podSelector/matchLabels/tier}]',
    '{spec: {podSelector: {matchLabels: {tier: null}}}}',
  ])('reports no miss that the patch %s repairs', (patch) => {
    const files = { 'p.yaml': policy(pods('app: cart, tier: api')) + CART };
    const kustomization = `resources: [p.yaml]\npatches:\n- target: {kind: NetworkPolicy}\n  patch: '${patch}'`;
    expect(codes(files)).toEqual(['selects-no-pod']);
    expect(codes({ ...files, 'kustomization.yaml': kustomization })).toEqual([]);
  });

  it('finds the workload that its label names in another folder', () => {
    const files = {
      'policies/p.yaml': policy(pods('app: cart, tier: api')),
      'apps/cart/w.yaml': CART,
    };
    expect(codes(files)).toEqual(['selects-no-pod']);
  });

  it.each([
    ['a match', policy(pods('app: cart')) + CART],
    ['unknown Pods', policy(pods('app: mail')) + CART],
    ['a patch without labels', policy(pods('app: mail')) + PATCH],
  ])('reports no miss for %s', (_, text) => {
    expect(codes({ 'p.yaml': text })).not.toContain('selects-no-pod');
  });
});

describe('a peer of a NetworkPolicy', () => {
  const EDGE = { 'namespaces/edge.yaml': namespace('edge') };
  const TEAM = from(spaces('team: edge'));

  it.each([
    ['a typo', from(pods('app: crat'))],
    [
      'a typo in a named namespace',
      from(`${spaces('kubernetes.io/metadata.name: shop')}, ${pods('app: crat')}`),
    ],
    ['a typo in egress', policy(`podSelector: {}, egress: [{to: [{${pods('app: crat')}}]}]`)],
  ])('cuts traffic with %s', (_, text) => {
    expect(check({ 'p.yaml': text + CART })).toMatchObject([
      { code: 'selects-no-pod', message: expect.stringContaining('cuts the traffic') as string },
    ]);
  });

  it.each([
    ['team: edge', []],
    ['name: edge', []],
    ['kubernetes.io/metadata.name: egde', ['kubernetes.io/metadata.name: edge']],
  ])('gets one warning for the namespaces with %s, and a fix only for a typo', (labels, fixed) => {
    const text = from(spaces(labels));
    const found = check({ 'a/b/p.yaml': text, ...EDGE });
    expect(found.map(({ code }) => code)).toEqual(['selects-no-namespace']);
    expect(found[0]!.fixes.map(({ edits }) => applyEdits(text, edits))).toEqual(
      fixed.map((each) => from(spaces(each))),
    );
  });

  it.each<[string, string, Files?]>([
    ['unknown Pods beside a workload with the name of the policy', from(pods('app: mail')) + CART],
    [
      'Pods of another namespace',
      from(`${spaces('kubernetes.io/metadata.name: x')}, ${pods('app: crat')}`) + CART,
    ],
    [
      'a rule that policyTypes turns off',
      policy(`podSelector: {}, policyTypes: [Ingress], egress: [{to: [{${pods('app: crat')}}]}]`) +
        CART,
    ],
    ['the name label', from(spaces('kubernetes.io/metadata.name: edge'))],
    ['an unknown Namespace', from(spaces('team: mail'))],
    ['another Namespace with the label', TEAM + namespace('b, labels: {team: edge}')],
    ['a templated Namespace', TEAM, { 'c/d/n.yaml': namespace('$N, labels: {team: $T}') }],
    ['a label of Flux', from(spaces('kustomize.toolkit.fluxcd.io/name: edge'))],
    [
      'a label from Kustomize',
      TEAM,
      {
        'namespaces/kustomization.yaml': 'resources: [edge.yaml]\nlabels: [{pairs: {team: edge}}]',
      },
    ],
    [
      'a label from Flux',
      TEAM,
      {
        'f.yaml': object(
          'kustomize.toolkit.fluxcd.io/v1',
          'Kustomization',
          'a',
          'commonMetadata: {labels: {team: edge}}',
        ),
      },
    ],
    [
      'a label from Argo CD',
      TEAM,
      {
        'f.yaml': object(
          'argoproj.io/v1alpha1',
          'Application',
          'a',
          'syncPolicy: {managedNamespaceMetadata: {labels: {team: edge}}}',
        ),
      },
    ],
  ])('reports no miss for %s', (_, text, more) => {
    const found = codes({ 'a/p.yaml': text, ...EDGE, ...more });
    expect(found.filter((code) => code.startsWith('selects-no-'))).toEqual([]);
  });
});

describe('a wrapper', () => {
  const wrap = (...items: string[]): Files => ({
    'w.yaml': object(
      'work.example.com/v1',
      'Work',
      'cart',
      `workload: {manifests: [${items.join().replaceAll(/---|\n/g, '')}]}`,
    ),
  });

  it('has its objects compared', () => {
    const service = (labels: string): string =>
      object('v1', 'Service', 'cart', `selector: {${labels}}`);
    expect(codes(wrap(CART, service('app: cart, tier: api')))).toEqual(['selects-no-pod']);
    expect(codes(wrap(CART, service('app: cart')))).toEqual([]);
  });

  it.each([
    [
      'a built-in kind',
      object(
        'autoscaling/v2',
        'HorizontalPodAutoscaler',
        'cart',
        'metrics: [{pods: {metric: {selector: {matchLabels: {queue: x/y}}}}}]',
      ),
      'contradiction',
    ],
    [
      'a custom kind',
      object('example.com/v1', 'Drain', 'cart', pods('queue: x/y')),
      'probably-invalid',
    ],
    ['something that is no object', `{${pods('queue: x/y')}}`, 'probably-invalid'],
  ])('has a mistake in %s marked once', (_, item, code) => {
    expect(codes(wrap(CART, item))).toEqual([code]);
  });

  it('may hold a part of a workload', () => {
    expect(codes(wrap(PATCH))).toEqual([]);
  });
});
