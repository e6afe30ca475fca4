import { describe, expect, it } from 'vitest';
import { codes, deployment, messages, object, service } from './support';

describe('a WorkloadEntry', () => {
  const NAME = 'till, namespace: shop';
  const LABELS = 'app: till, host: metal';
  const SELECTOR = `selector: {matchLabels: {${LABELS}}}`;
  const PODS = deployment(NAME, 'app: till, host: cloud');
  const entry = (metadata = 'namespace: shop', labels = LABELS): string =>
    object('networking.istio.io/v1', 'WorkloadEntry', `rack, ${metadata}`, `labels: {${labels}}`);

  it.each([
    ['a Service', service(NAME, LABELS)],
    ["Istio's policy", object('security.istio.io/v1', 'AuthorizationPolicy', NAME, SELECTOR)],
  ])('is a match for %s in its namespace', (_, selecting) => {
    const beside = (text: string): string[] =>
      codes({ 'a.yaml': PODS + selecting, 'b/b.yaml': text });
    expect(beside(entry())).toEqual([]);
    expect(beside(entry('namespace: shop, labels: {host: metal}', 'app: till'))).toEqual([]);
    expect(beside(entry('namespace: shop, labels: {host: old}'))).toEqual(['selects-no-pod']);
    expect(beside(entry('namespace: other'))).toEqual(['selects-no-pod']);
  });

  it('is no match for a budget', () => {
    const budget = object('policy/v1', 'PodDisruptionBudget', NAME, SELECTOR);
    expect(codes({ 'a.yaml': PODS + budget + entry() })).toEqual(['selects-no-pod']);
  });
});

describe('a monitor with matchNames', () => {
  const MONITOR = object(
    'monitoring.coreos.com/v1',
    'ServiceMonitor',
    'till, namespace: tower',
    'selector: {matchLabels: {team: order}}, namespaceSelector: {matchNames: [prod]}',
  );
  const labelled = (namespace: string, team: string): string =>
    object('v1', 'Service', `till, namespace: ${namespace}, labels: {team: ${team}}`);

  it.each(['order', 'ordre'])(
    'names its near miss, though another namespace has team=%s',
    (team) => {
      const text = MONITOR + labelled('test', team) + labelled('prod', 'orders');
      expect(messages({ 'a.yaml': text })).toEqual([
        expect.stringContaining('has team=orders instead of team=order'),
      ]);
    },
  );

  it('says where its only match is, and gives no advice', () => {
    expect(messages({ 'a.yaml': MONITOR + labelled('test', 'order') })).toEqual([
      expect.stringMatching(/is in namespace test, which matchNames leaves out\.$/),
    ]);
  });
});
