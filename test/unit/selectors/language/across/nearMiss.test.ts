import { describe, expect, it } from 'vitest';
import { check, codes, deployment, messages, object, service, type Files } from './support';

describe('the object that a warning names', () => {
  const SERVICE = service('shop', 'app: shop, part: checkout');
  const NAMESAKE = deployment('shop', 'app: store, part: front');

  it('is the one with the fewest differences, not the one with the same name', () => {
    const files = { 'a.yaml': SERVICE + NAMESAKE, 'b.yaml': deployment('till', 'app: shop') };
    expect(messages(files)).toEqual([
      'This Service selects no Pod: Deployment till (b.yaml:2) has no label part=checkout.',
    ]);
  });

  it('is the one with a typo, not the one with another value', () => {
    const files = {
      'a.yaml': SERVICE + deployment('shop', 'app: shop, part: front'),
      'b.yaml': deployment('till', 'app: shop, part: chekout'),
    };
    expect(messages(files)).toEqual([expect.stringContaining('Deployment till')]);
  });

  it('is the one with the same name if the closer one has a Service of its own', () => {
    const till = deployment('till', 'app: shop, part: till') + service('till', 'part: till');
    expect(messages({ 'a.yaml': SERVICE + NAMESAKE, 'b.yaml': till })).toEqual([
      expect.stringContaining('Deployment shop'),
    ]);
  });

  it('is no mere neighbor if a workload with a Service of its own has more of the labels', () => {
    const till = deployment('till', 'app: shop, part: till') + service('till', 'part: till');
    expect(messages({ 'a.yaml': SERVICE + till + deployment('mail', 'app: mail') })).toEqual([]);
  });

  it("does not hide the warning beside an operator's object", () => {
    const others = deployment('till', 'app: shop') + object('db.example/v1', 'Database', 'books');
    expect(messages({ 'a.yaml': SERVICE + NAMESAKE, 'b.yaml': others })).toEqual([
      expect.stringContaining('Deployment till'),
    ]);
  });
});

describe('a selector with a near miss beside it', () => {
  it('is not reported if a namesake matches in the namespace that the near miss lacks', () => {
    const files = {
      'examples/a.yaml': service('shop, namespace: live', 'app: shop') + deployment('shop', 'a: b'),
      'install/b.yaml': deployment('shop, namespace: live', 'app: shop'),
    };
    expect(messages(files)).toEqual([]);
    expect(messages({ ...files, 'install/b.yaml': deployment('shop', 'app: shop') })).toHaveLength(
      1,
    );
  });

  it("is not reported for the label that Argo CD gives to an Application's objects", () => {
    const selector = 'selector: {matchLabels: {app: shop, app.kubernetes.io/instance: store}}';
    const files = {
      'shop/a.yaml':
        object('monitoring.coreos.com/v1', 'ServiceMonitor', 'shop', selector) +
        object('v1', 'Service', 'shop, labels: {app: shop}'),
    };
    const application = object('argoproj.io/v1alpha1', 'Application', 'store');
    expect(messages(files)).toHaveLength(1);
    expect(messages({ ...files, 'argo/apps/store.yaml': application })).toEqual([]);
  });
});

describe('a selector whose last match an edit took away', () => {
  const OPERATOR = object('db.example/v1', 'Database', 'front');
  const files = (labels: string): Files => ({
    'service.yaml': service('front', 'app: shop, role: primary') + OPERATOR,
    'till.yaml': deployment('till', labels),
  });
  const BEFORE = { app: 'shop', role: 'primary' };

  it.each(['app: store, role: primary', 'app: shop'])(
    "is reported beside an operator's object, after a change to %s",
    (labels) => {
      expect(check(files(labels))).toEqual([]);
      expect(check(files(labels), { till: BEFORE })).toMatchObject([
        { code: 'selects-no-pod', message: expect.stringContaining('Deployment till') as string },
      ]);
    },
  );

  it('is not reported if another workload still matches', () => {
    const other = { 'other.yaml': deployment('other', 'app: shop, role: primary') };
    expect(check({ ...files('app: store'), ...other }, { till: BEFORE })).toEqual([]);
  });
});

describe('labels that a controller adds', () => {
  const workload = (version: string, kind: string, more = ''): string =>
    object(
      version,
      kind,
      'shop',
      `${more}template: {metadata: {labels: {app: shop}}, spec: {containers: [{name: a}]}}`,
    );

  it.each(['deployment', 'deploymentconfig'])('include %s for a DeploymentConfig only', (key) => {
    const selecting = service('shop', `${key}: till`);
    expect(
      codes({ 'a.yaml': selecting + workload('apps.openshift.io/v1', 'DeploymentConfig') }),
    ).toEqual([]);
    expect(codes({ 'a.yaml': selecting + deployment('shop', 'app: shop') })).toEqual([
      'selects-no-pod',
    ]);
  });

  it("include those of a Rollout's canaryMetadata", () => {
    const rollout = (canary: string): Files => ({
      'a.yaml':
        service('shop', 'app: shop, track: next') +
        workload(
          'argoproj.io/v1alpha1',
          'Rollout',
          `selector: {matchLabels: {app: shop}}, strategy: {canary: {${canary}}}, `,
        ),
    });
    expect(codes(rollout('canaryMetadata: {labels: {track: next}}'))).toEqual([]);
    expect(codes(rollout(''))).toEqual(['selects-no-pod']);
  });
});

it.each([
  ['shop', ['selects-no-pod']],
  ['example', []],
])('compares a Service named %s with a namesake in another folder: %j', (name, expected) => {
  const files = { 'a/s.yaml': service(name, 'app: one'), 'b/d.yaml': deployment(name, 'app: two') };
  expect(codes(files)).toEqual(expected);
});

describe('a typo beside many Pods', () => {
  const pods = ['flour', 'water', 'yeast']
    .flatMap((app) =>
      Array.from({ length: 20 }, (_, i) =>
        object('v1', 'Pod', `${app[0] ?? ''}${i}, namespace: mill, labels: {app: ${app}}`),
      ),
    )
    .join('');
  const selecting = (version: string, kind: string, spec: string): string[] =>
    messages({ 'a.yaml': pods + object(version, kind, 'keep, namespace: mill', spec) });
  const budget = (label: string): string[] =>
    selecting('policy/v1', 'PodDisruptionBudget', `selector: {matchLabels: {${label}}}`);
  const policy = (label: string): string[] =>
    selecting('networking.k8s.io/v1', 'NetworkPolicy', `podSelector: {matchLabels: {${label}}}`);

  it("is found in a PodDisruptionBudget's value", () => {
    expect(budget('app: yaest')).toEqual([expect.stringContaining('app=yeast')]);
  });

  it("is found in a NetworkPolicy's short key", () => {
    expect(policy('ap: yeast')).toEqual([expect.stringContaining('app=yeast')]);
  });

  it.each(['app: barley', 'tier: yeast', 'ap: barley'])('is not seen in %s', (label) => {
    expect(policy(label)).toEqual([]);
  });
});
