/** Values of the wrong type. Each message ends with the error of kube-apiserver 1.34. */
import { describe, expect, it } from 'vitest';
import { found, marks } from '../support';

const policy = (selector: string): string =>
  `apiVersion: networking.k8s.io/v1\nkind: NetworkPolicy\nspec: {podSelector: ${selector}}\n`;
const pod = (spec: string): string => `apiVersion: v1\nkind: Pod\nspec: {${spec}}\n`;
const expression = (rest: string): string => policy(`{matchExpressions: [{${rest}}]}`);

describe('a value of the wrong type', () => {
  it.each([
    [
      'string',
      'LabelSelectorRequirement.spec.podSelector.matchExpressions.values of type []string',
      expression('key: a, operator: In, values: one'),
      'one',
    ],
    [
      'object',
      'LabelSelectorRequirement.spec.podSelector.matchExpressions.values of type []string',
      expression('key: a, operator: In, values: {b: c}'),
      '{b: c}',
    ],
    [
      'array',
      'LabelSelectorRequirement.spec.podSelector.matchExpressions.values of type string',
      expression('key: a, operator: In, values: [[b]]'),
      '[b]',
    ],
    [
      'array',
      'LabelSelectorRequirement.spec.podSelector.matchExpressions.key of type string',
      expression('key: [a], operator: Exists'),
      '[a]',
    ],
    [
      'object',
      'LabelSelectorRequirement.spec.podSelector.matchExpressions.operator of type v1.LabelSelectorOperator',
      expression('key: a, operator: {b: c}'),
      '{b: c}',
    ],
    [
      'array',
      'LabelSelector.spec.podSelector.matchLabels of type map[string]string',
      policy('{matchLabels: [a]}'),
      '[a]',
    ],
    [
      'number',
      'LabelSelector.spec.podSelector.matchLabels of type map[string]string',
      policy('{matchLabels: 5}'),
      '5',
    ],
    [
      'object',
      'LabelSelector.spec.podSelector.matchLabels of type string',
      policy('{matchLabels: {a: {b: c}}}'),
      '{b: c}',
    ],
    [
      'object',
      'LabelSelector.spec.podSelector.matchExpressions of type []v1.LabelSelectorRequirement',
      policy('{matchExpressions: {key: a}}'),
      '{key: a}',
    ],
    [
      'string',
      'LabelSelector.spec.podSelector.matchExpressions of type v1.LabelSelectorRequirement',
      policy('{matchExpressions: [Exists]}'),
      'Exists',
    ],
    [
      'string',
      'ServiceSpec.spec.selector of type map[string]string',
      'apiVersion: v1\nkind: Service\nspec: {selector: app=web}\n',
      'app=web',
    ],
    [
      'string',
      'ObjectMeta.metadata.labels of type map[string]string',
      'apiVersion: v1\nkind: Pod\nmetadata: {labels: a=b}\n',
      'a=b',
    ],
    [
      'string',
      'PodSpec.spec.nodeSelector of type map[string]string',
      pod('nodeSelector: a=b'),
      'a=b',
    ],
    [
      'string',
      'TopologySpreadConstraint.spec.topologySpreadConstraints.matchLabelKeys of type []string',
      pod('topologySpreadConstraints: [{labelSelector: {matchLabels: {a: b}}, matchLabelKeys: a}]'),
      'a',
    ],
    [
      'array',
      'TopologySpreadConstraint.spec.topologySpreadConstraints.topologyKey of type string',
      pod('topologySpreadConstraints: [{labelSelector: {matchLabels: {a: b}}, topologyKey: [a]}]'),
      '[a]',
    ],
  ])('is reported with the API server error: %s for %s', (json, field, text, at) => {
    const [only, ...others] = found(text);
    expect(others).toEqual([]);
    expect(only?.[1]).toBe(at);
    expect(only?.[2]).toMatch(
      /^Must be a (?:map of "key: value" pairs|list|string), not a (?:map|list|string|number)\. json: /,
    );
    expect(only?.[2]).toContain(`json: cannot unmarshal ${json} into Go struct field ${field}`);
  });

  it.each([
    [policy('app=web'), 'app=web', 'Must be a map of "key: value" pairs, not a string.'],
    [policy('[app]'), '[app]', 'Must be a map of "key: value" pairs, not a list.'],
    [
      pod(
        'affinity: {podAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {topologyKey: a}}}',
      ),
      '{topologyKey: a}',
      'Must be a list, not a map.',
    ],
    [pod('topologySpreadConstraints: {maxSkew: 1}'), '{maxSkew: 1}', 'Must be a list, not a map.'],
  ])('is reported in %j', (text, at, message) => {
    expect(found(text)).toEqual([['request', at, message]]);
  });

  it('is marked at its key when it spans several lines', () => {
    const text = policy('').replace(
      /spec.*/,
      'spec:\n  podSelector:\n    matchLabels:\n    - a\n    - b',
    );
    expect(marks(text)).toEqual([['request', 'matchLabels']]);
  });

  it.each(['{{ .Values.selector }}', '${SELECTOR}', 'null', '{matchLabels: "$(LABELS)"}'])(
    'is not reported for a template, a variable or null: %s',
    (selector) => {
      expect(marks(policy(selector))).toEqual([]);
    },
  );
});

/** `kubectl apply` drops such a label; `create` and `apply --server-side` store "". */
describe('a label without a value', () => {
  const REST = 'kubectl create stores an empty value.';

  it.each([
    [
      policy('{matchLabels: {app: web, role: }}'),
      'role',
      'so that the selector matches more objects; ',
    ],
    [
      policy('{matchLabels: {app: web, role: ~}}'),
      '~',
      'so that the selector matches more objects; ',
    ],
    [
      'apiVersion: v1\nkind: Service\nspec:\n  selector:\n    app:\n',
      'app',
      'so that the selector matches more objects; ',
    ],
    [pod('nodeSelector: {disk: null}'), 'null', 'so that the selector matches more objects; '],
    [
      '{"apiVersion": "v1", "kind": "Pod", "metadata": {"labels": {"a": null}}}',
      'null',
      'drops this label; ',
    ],
  ])('is reported in %j', (text, at, why) => {
    const [only, ...others] = found(text);
    expect([only?.[0], only?.[1], others]).toEqual(['read-as-other', at, []]);
    expect(only?.[2]).toContain(`${why}${REST}`);
  });

  it('is not reported for an explicit empty string or a template', () => {
    expect(marks(policy('{matchLabels: {a: "", b: {{ .b }}}}'))).toEqual([]);
  });
});
