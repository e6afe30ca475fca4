import { describe, expect, it } from 'vitest';
import { found, marks, selects, yaml } from './support';

const object = (apiVersion: string, kind: string, spec: string): string =>
  `apiVersion: ${apiVersion}\nkind: ${kind}\nmetadata: {name: a}\nspec: ${spec}\n`;

describe('a misspelled selector field in a custom resource', () => {
  it.each([
    ['monitoring.coreos.com/v1', 'ServiceMonitor', '{selector: {matchlabels: {a: b}}}', 'selector'],
    ['monitoring.coreos.com/v1', 'ServiceMonitor', '{selector: {app: web}}', 'selector'],
    [
      'mutations.gatekeeper.sh/v1',
      'Assign',
      '{match: {labelSelector: {matchLabel: {a: b}}}}',
      'match.labelSelector',
    ],
    [
      'constraints.gatekeeper.sh/v1beta1',
      'K8sRequiredLabels',
      '{match: {namespaceSelector: {matchExpression: []}}}',
      'match.namespaceSelector',
    ],
    [
      'kyverno.io/v1',
      'ClusterPolicy',
      '{rules: [{match: {any: [{resources: {selector: {labels: {a: b}}}}]}}]}',
      'rules[0].match.any[0].resources.selector',
    ],
    ['argoproj.io/v1alpha1', 'Rollout', '{selector: {matchLabel: {a: b}}}', 'selector'],
    [
      'extensions.istio.io/v1alpha1',
      'WasmPlugin',
      '{selector: {matchExpressions: [{key: a, operator: Exists}]}}',
      'selector',
    ],
    ['networking.istio.io/v1beta1', 'ProxyConfig', '{selector: {labels: {a: b}}}', 'selector'],
    [
      'networking.istio.io/v1',
      'Sidecar',
      '{workloadSelector: {matchLabels: {a: b}}}',
      'workloadSelector',
    ],
  ])('is reported as an unknown field: %s %s %s', (apiVersion, kind, spec, path) => {
    const [diagnostic, ...others] = found(object(apiVersion, kind, spec));
    expect(others).toEqual([]);
    expect(diagnostic?.[0]).toBe('request');
    expect(diagnostic?.[2]).toBe(
      `strict decoding error: unknown field "spec.${path}.${diagnostic?.[1]}"`,
    );
  });

  it('is reported as having no effect when the CRD has no schema', () => {
    const text = object(
      'argoproj.io/v1alpha1',
      'Workflow',
      '{podGC: {labelSelector: {matchLabel: {a: b}}}}',
    );
    expect(found(text)).toEqual([
      [
        'no-effect',
        'matchLabel',
        '"matchLabel" has no effect in a selector, which takes matchLabels or matchExpressions.',
      ],
    ]);
  });

  it('is not reported in valid selectors', () => {
    const labels = '{selector: {matchLabels: {app: web}}}';
    const wasm = object('extensions.istio.io/v1alpha1', 'WasmPlugin', labels);
    const proxy = object('networking.istio.io/v1beta1', 'ProxyConfig', labels);
    expect([marks(wasm), marks(proxy)]).toEqual([[], []]);
    expect([selects(wasm), selects(proxy)]).toEqual([['pods -: app=web'], ['pods -: app=web']]);
  });
});

describe('the annotationSelector of a kustomization', () => {
  const kustomization = (selector: string): string => yaml`
    apiVersion: kustomize.config.k8s.io/v1beta1
    kind: Kustomization
    patches:
    - path: a.yaml
      target: {kind: Deployment, annotationSelector: "${selector}"}
    `;

  it('is parsed as a label selector', () => {
    expect(marks(kustomization('app=web,tier in (db'))).toEqual([['label-selector', 'b']]);
    expect(marks(kustomization('note=a b'))).toEqual([['label-selector', 'b']]);
    expect(marks(kustomization('app=web'))).toEqual([]);
  });

  it('is not offered as a query, because etcd-list cannot select by annotations', () => {
    expect(selects(kustomization('app=web'))).toEqual([]);
  });
});
