/**
 * Selectors that do not match their own Pods, and missing selectors, which the API server also
 * warns of.
 */
import { describe, expect, it } from 'vitest';
import { found, marks } from '../support';

const pod = (spec: string, labels = '{app: web}'): string =>
  `apiVersion: v1\nkind: Pod\nmetadata: {labels: ${labels}}\nspec: {${spec}}\n`;
const spread = (selector: string): string =>
  `topologySpreadConstraints: [{topologyKey: zone, labelSelector: ${selector}}]`;

describe('a spread constraint', () => {
  it('is reported when it does not select its own Pods', () => {
    const text = pod(spread('{matchLabels: {app: api}}'));
    expect(marks(text)).toEqual([['selects-no-pod', 'app: api']]);
    const template = `apiVersion: apps/v1\nkind: Deployment\nspec: {template: {metadata: {labels: {app: web}}, spec: {${spread('{matchLabels: {app: api}}')}}}}\n`;
    expect(marks(template)).toEqual([['selects-no-pod', 'app: api']]);
  });

  it.each([
    ['app: api', 'app=web instead of app=api'],
    ['apq: web', 'app=web instead of apq=web'],
    ['tier: db', 'no label tier=db'],
  ])('says what the Pod has in place of %s', (label, has) => {
    const [[, , message] = []] = found(pod(spread(`{matchLabels: {${label}}}`)));
    expect(message).toBe(
      `This spread constraint counts only other Pods, so it does not spread its own: the Pod has ${has}.`,
    );
  });

  it.each(['indent 4 | trim', 'nindent 4'])('is checked below a template with %s', (pipe) => {
    const below = (line: string): string =>
      pod('').replace(
        ' {}',
        `\n  topologySpreadConstraints:\n  - {{ toYaml . | ${pipe} }}\n    ${line}`,
      );
    const misses = below('labelSelector: {matchLabels: {app: api}}');
    expect(marks(misses)).toEqual([['selects-no-pod', 'app: api']]);
    // The template may write the selector.
    expect(marks(below('topologyKey: zone'))).toEqual([]);
  });

  it('says for each release what an empty selector counts', () => {
    const [[code, , message] = []] = found(pod(spread('{}')));
    expect(code).toBe('empty-selector');
    expect(message).toMatch(/1\.37.* counts no Pod.* 1\.38, it counts all Pods/);
  });

  it.each([
    pod(spread('{}, matchLabelKeys: [app]')),
    pod(spread('{matchLabels: {app: web}}')),
    pod(spread('{matchLabels: {app: api}}'), '{{ .labels }}'),
    pod(spread('{matchLabels: {pod-template-hash: a}}')),
    pod(spread('{matchLabels: {app: api}}'))
      .replace('v1', 'monitoring.coreos.com/v1')
      .replace('Pod', 'Prometheus'),
  ])('is not reported when it may select its own Pods: %j', (text) => {
    expect(marks(text)).toEqual([]);
  });
});

describe('a missing labelSelector', () => {
  it.each([
    ['topologySpreadConstraints: [{topologyKey: zone}]', 'spec.topologySpreadConstraints[0]'],
    [
      'affinity: {podAntiAffinity: {preferredDuringSchedulingIgnoredDuringExecution: [{podAffinityTerm: {topologyKey: zone, labelSelector: null}}]}}',
      'spec.affinity.podAntiAffinity.preferredDuringSchedulingIgnoredDuringExecution[0].podAffinityTerm',
    ],
  ])('is reported with the warning of the API server: %s', (spec, path) => {
    expect(found(pod(spec))).toEqual([
      [
        'selects-no-pod',
        'topologyKey',
        `The selector is missing. ${path}.labelSelector: a null labelSelector results in matching no pod`,
      ],
    ]);
  });
});

describe('a PodDisruptionBudget', () => {
  const budget = (selector: string): string =>
    `apiVersion: policy/v1\nkind: PodDisruptionBudget\nspec: {selector: ${selector}}\n---\n`;

  it('is reported when it selects no Pod of its file', () => {
    expect(marks(budget('{matchLabels: {app: api}}') + pod(''))).toEqual([
      ['selects-no-pod', 'api'],
    ]);
    expect(marks(budget('{matchLabels: {app: web}}') + pod(''))).toEqual([]);
    const expression = '{matchExpressions: [{key: app, operator: Exists}]}';
    expect(marks(budget(expression) + pod(''))).toEqual([]);
  });
});
