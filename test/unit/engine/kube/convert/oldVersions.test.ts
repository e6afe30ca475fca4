/** The expected values follow upstream's `conversion.go` of each version. */
import { describe, expect, it } from 'vitest';
import { canConvert, currentVersion, toServedVersion } from '#engine/kube/convert/convert';
import { CURRENT_STEPS, FURTHER_STEPS } from '#engine/kube/convert/versions';
import type { JsonObject, JsonValue } from '#engine/kube/decode/jsonValue';
import { kindShape } from '#engine/kube/kinds/shapes';

/** What is left of the converted object without its type. */
function converted(apiVersion: string, kind: string, members: JsonObject, wanted?: string) {
  const form = wanted === undefined ? {} : { apiVersion: wanted };
  const object = toServedVersion({ apiVersion, kind, ...members }, form);
  return Object.fromEntries(Object.entries(object).slice(2));
}

describe('the table of versions', () => {
  const steps = [...CURRENT_STEPS, ...FURTHER_STEPS];

  it('names only types that Kubernetes has', () => {
    const unknown = steps.filter(
      ({ kind, from, to }) => !kindShape(from, kind) || !kindShape(to, kind),
    );
    expect(unknown).toEqual([]);
  });

  it('reaches the current version in one step', () => {
    for (const { kind, to } of CURRENT_STEPS) {
      expect(currentVersion({ apiVersion: to, kind })).toBe(to);
    }
  });

  it.each([null, 7, 'text', [null, 7, []], {}])('takes %j in place of any member', (odd) => {
    const spec = {
      selector: odd,
      rules: odd,
      backend: odd,
      limited: odd,
      devices: odd,
      metrics: odd,
    };
    for (const { kind, from, to } of steps) {
      for (const members of [
        { metadata: odd, spec: odd, status: odd, endpoints: odd },
        { metadata: { annotations: odd }, spec, status: { currentMetrics: odd } },
      ]) {
        const stored = { apiVersion: from, kind, ...members };
        expect(toServedVersion(stored, { apiVersion: to })['apiVersion']).toBe(to);
      }
    }
  });

  it.each([
    ['batch/v1beta1', 'CronJob', 'batch/v1', true],
    ['batch/v1beta1', 'CronJob', 'batch/v1beta1', true],
    ['batch/v1', 'CronJob', 'batch/v1beta1', false],
    ['autoscaling/v2beta2', 'HorizontalPodAutoscaler', 'autoscaling/v1', true],
    ['autoscaling/v2', 'HorizontalPodAutoscaler', 'autoscaling/v2beta2', false],
    ['resource.k8s.io/v1alpha3', 'ResourceClaim', 'resource.k8s.io/v1', false],
    ['certificates.k8s.io/v1alpha1', 'ClusterTrustBundle', 'certificates.k8s.io/v1', true],
    ['certificates.k8s.io/v1', 'ClusterTrustBundle', 'certificates.k8s.io/v1beta1', true],
  ])('from %s, %s as %s: %s', (apiVersion, kind, wanted, can) => {
    expect(canConvert({ apiVersion, kind }, wanted)).toBe(can);
  });
});

it.each([
  [{ 'topology.kubernetes.io/zone': 'a', 'kubernetes.io/hostname': 'n1' }, { zone: 'a' }],
  [{ 'kubernetes.io/hostname': 'n2' }, { deprecatedTopology: { 'kubernetes.io/hostname': 'n2' } }],
  [{ rack: '7' }, { deprecatedTopology: { rack: '7' } }],
  [{}, {}],
])('an endpoint with the topology %j gets %j', (topology, members) => {
  const endpoints = [{ nodeName: 'n1', topology }];
  expect(converted('discovery.k8s.io/v1beta1', 'EndpointSlice', { endpoints })).toStrictEqual({
    endpoints: [{ nodeName: 'n1', ...members }],
  });
});

describe('a budget', () => {
  const key = 'pdb.kubernetes.io/deprecated-v1beta1-empty-selector-match';
  const none = { matchExpressions: [{ key, operator: 'Exists' }] };
  const all = { matchExpressions: [{ key, operator: 'DoesNotExist' }] };
  const web = { matchLabels: { app: 'web' } };
  const tier = { matchExpressions: [{ key: 'tier', operator: 'Exists' }] };

  it.each<[JsonValue, JsonValue]>([
    [{}, none],
    [{ matchLabels: {}, matchExpressions: [] }, none],
    [all, {}],
    [web, web],
    [tier, tier],
    [{ ...web, ...all }, web],
    [null, null],
  ])('with the selector %j selects by %j', (stored, selector) => {
    const members = { spec: { selector: stored } };
    expect(converted('policy/v1beta1', 'PodDisruptionBudget', members)).toStrictEqual({
      spec: { selector },
    });
  });
});

describe.each(['extensions/v1beta1', 'networking.k8s.io/v1beta1'])(
  'an Ingress in %s',
  (version) => {
    const resource = { kind: 'Bucket', name: 'b' };

    it.each<[JsonObject, JsonObject]>([
      [{ serviceName: 'a', servicePort: 80 }, { service: { name: 'a', port: { number: 80 } } }],
      [{ serviceName: 'a', servicePort: '80' }, { service: { name: 'a', port: { name: '80' } } }],
      [{ serviceName: 'a', servicePort: 0 }, { service: { name: 'a', port: {} } }],
      [{ resource, servicePort: 0 }, { resource }],
    ])('has the backend %j as %j', (stored, backend) => {
      const paths = [{ backend: stored }, { backend: stored, pathType: 'Exact' }];
      const spec = { backend: stored, rules: [{ http: { paths } }, { host: 'bare' }] };
      const served = ['ImplementationSpecific', 'Exact'].map((pathType) => ({ backend, pathType }));
      expect(toServedVersion({ apiVersion: version, kind: 'Ingress', spec })).toStrictEqual({
        apiVersion: 'networking.k8s.io/v1',
        kind: 'Ingress',
        spec: { defaultBackend: backend, rules: [{ http: { paths: served } }, { host: 'bare' }] },
      });
    });
  },
);

it('renames the shares of a priority level, and keeps a share of zero', () => {
  const level = (version: string, members: JsonObject) =>
    converted(`flowcontrol.apiserver.k8s.io/${version}`, 'PriorityLevelConfiguration', members);
  expect(level('v1beta2', { spec: { limited: { assuredConcurrencyShares: 5 } } })).toStrictEqual({
    spec: { limited: { nominalConcurrencyShares: 5, lendablePercent: 0 } },
  });
  const annotations = { 'flowcontrol.k8s.io/v1beta3-preserve-zero-concurrency-shares': '' };
  const spec = { limited: { nominalConcurrencyShares: 0, lendablePercent: 40 } };
  expect(level('v1beta3', { metadata: { annotations }, spec })).toStrictEqual({
    metadata: {},
    spec,
  });
});

it('denies a missing parameter of an early policy binding', () => {
  const type = [
    'admissionregistration.k8s.io/v1alpha1',
    'ValidatingAdmissionPolicyBinding',
  ] as const;
  expect(converted(...type, { spec: { paramRef: { name: 'a' } } })).toEqual({
    spec: { paramRef: { name: 'a', parameterNotFoundAction: 'Deny' } },
  });
});

it('drops the members of a certificate request that v1 lacks', () => {
  const spec = { podName: 'a', pkixPublicKey: null, proofOfPossession: null };
  const type = ['certificates.k8s.io/v1beta1', 'PodCertificateRequest'] as const;
  expect(converted(...type, { spec })).toEqual({ spec });
  expect(converted(...type, { spec }, 'certificates.k8s.io/v1')).toEqual({
    spec: { podName: 'a' },
  });
});

it('moves the members of device requests and devices', () => {
  const version = 'resource.k8s.io/v1beta1';
  const exactly = { deviceClassName: 'gpu', count: 2, adminAccess: false };
  const choice = { name: 'b', firstAvailable: [{ name: 'x', deviceClassName: 'gpu' }] };
  const requests = [
    { name: 'a', ...exactly },
    { ...choice, deviceClassName: '' },
  ];
  const claim = { spec: { devices: { requests } } };
  const served = { spec: { devices: { requests: [{ name: 'a', exactly }, choice] } } };
  expect(converted(version, 'ResourceClaim', claim)).toStrictEqual(served);
  expect(converted(version, 'ResourceClaimTemplate', { spec: claim })).toStrictEqual({
    spec: served,
  });
  const devices = [{ name: 'a', basic: { allNodes: true } }, { name: 'b' }];
  expect(converted(version, 'ResourceSlice', { spec: { devices } })).toStrictEqual({
    spec: { devices: [{ name: 'a', allNodes: true }, { name: 'b' }] },
  });
});

describe('an autoscaler', () => {
  const scaler = (version: string, members: JsonObject, wanted?: string) =>
    converted(`autoscaling/${version}`, 'HorizontalPodAutoscaler', members, wanted);
  const annotated = (texts: Record<string, string>) => {
    const named = Object.entries(texts).map(
      ([name, text]) => [`autoscaling.alpha.kubernetes.io/${name}`, text] as const,
    );
    return { annotations: Object.fromEntries(named) };
  };
  const cpu = (averageUtilization: number) => ({
    type: 'Resource',
    resource: { name: 'cpu', target: { type: 'Utilization', averageUtilization } },
  });
  const cpuNow = (current: JsonObject) => ({
    type: 'Resource',
    resource: { name: 'cpu', current },
  });
  const selector = { matchLabels: { queue: 'a' } };
  const metric = { name: 'jobs', selector };
  const describedObject = { kind: 'Service', name: 'web' };
  const flat = '"metricName":"jobs"';
  const ofService = `"target":{"kind":"Service","name":"web"},${flat}`;
  const labels = JSON.stringify(selector);

  it.each<[string, string, JsonObject]>([
    [
      'object',
      `${ofService},"targetValue":"5","selector":${labels}`,
      { describedObject, metric, target: { type: 'Value', value: '5' } },
    ],
    [
      'object',
      `${ofService},"targetValue":"0","selector":${labels},"averageValue":"2"`,
      { describedObject, metric, target: { type: 'AverageValue', averageValue: '2' } },
    ],
    [
      'pods',
      `${flat},"targetAverageValue":"1k","selector":${labels}`,
      { metric, target: { type: 'AverageValue', averageValue: '1k' } },
    ],
    [
      'external',
      `${flat},"metricSelector":${labels},"targetValue":"3"`,
      { metric, target: { type: 'Value', value: '3' } },
    ],
    [
      'resource',
      '"name":"cpu","targetAverageValue":"100m"',
      { name: 'cpu', target: { type: 'AverageValue', averageValue: '100m' } },
    ],
    [
      'resource',
      '"name":"memory","targetAverageUtilization":60',
      { name: 'memory', target: { type: 'Utilization', averageUtilization: 60 } },
    ],
    [
      'containerResource',
      '"name":"cpu","targetAverageUtilization":60,"container":"app"',
      { name: 'cpu', container: 'app', target: { type: 'Utilization', averageUtilization: 60 } },
    ],
  ])('has the metric %s {%s} in an annotation of v1', (source, text, nested) => {
    const type = source.charAt(0).toUpperCase() + source.slice(1);
    const metrics = `[{"type":"${type}","${source}":{${text}}}]`;
    const v1 = { metadata: annotated({ metrics }), spec: {}, status: { currentReplicas: 0 } };
    const spec = { metrics: [{ type, [source]: nested }] };
    const v2 = { metadata: {}, spec, status: { currentMetrics: null } };
    expect(scaler('v1', v1)).toStrictEqual(v2);
    expect(scaler('v2', v2, 'autoscaling/v1')).toStrictEqual(v1);
    const beta = { spec: { metrics: JSON.parse(metrics) as JsonValue } };
    expect(scaler('v2beta1', beta)).toStrictEqual({ spec });
  });

  it('has its CPU target last, and 80% if it has no target', () => {
    const metadata = annotated({ metrics: '[{"type":"Pods"}]' });
    expect(scaler('v1', { metadata, spec: { targetCPUUtilizationPercentage: 50 } })).toEqual({
      metadata: {},
      spec: { metrics: [{ type: 'Pods' }, cpu(50)] },
    });
    expect(scaler('v1', { spec: {} })).toEqual({ spec: { metrics: [cpu(80)] } });
  });

  it.each(['{', '7', `[{"a":${'['.repeat(50)}${']'.repeat(50)}}]`])(
    'ignores the annotation %s',
    (text) => {
      const metadata = annotated({
        metrics: text,
        behavior: text,
        'current-metrics': text.slice(1),
      });
      const status = { currentCPUUtilizationPercentage: 9 };
      expect(scaler('v1', { metadata, spec: {}, status })).toStrictEqual({
        metadata: {},
        spec: { metrics: [cpu(80)] },
        status: { currentMetrics: [cpuNow({ averageUtilization: 9 })] },
      });
    },
  );

  it('has its status and behavior in annotations of v1', () => {
    const metadata = annotated({
      'current-metrics':
        '[{"type":"Resource","resource":{"name":"cpu","currentAverageUtilization":9,"currentAverageValue":"5m"}}]',
      conditions: '[{"type":"AbleToScale","message":"a \\u003c b"}]',
      behavior:
        '{"ScaleUp":null,"ScaleDown":{"StabilizationWindowSeconds":0,"SelectPolicy":null,' +
        '"Policies":[{"Type":"Pods","Value":1,"PeriodSeconds":9}],"Tolerance":null}}',
    });
    const v1 = {
      metadata,
      spec: { targetCPUUtilizationPercentage: 50 },
      status: { currentReplicas: 2, currentCPUUtilizationPercentage: 9 },
    };
    const policies = [{ type: 'Pods', value: 1, periodSeconds: 9 }];
    const v2 = {
      metadata: {},
      spec: {
        metrics: [cpu(50)],
        behavior: { scaleDown: { stabilizationWindowSeconds: 0, policies } },
      },
      status: {
        currentReplicas: 2,
        currentMetrics: [cpuNow({ averageUtilization: 9, averageValue: '5m' })],
        conditions: [{ type: 'AbleToScale', message: 'a < b' }],
      },
    };
    expect(scaler('v1', v1)).toStrictEqual(v2);
    expect(scaler('v2', v2, 'autoscaling/v1')).toStrictEqual(v1);
  });

  it('has its tolerances in annotations of v2beta2', () => {
    const metadata = annotated({ 'scale-down-tolerance': '50m' });
    const scaleUp = { selectPolicy: 'Max' };
    expect(scaler('v2beta2', { metadata, spec: { behavior: { scaleUp } } })).toStrictEqual({
      metadata: {},
      spec: { behavior: { scaleUp, scaleDown: { tolerance: '50m' } } },
    });
  });
});
