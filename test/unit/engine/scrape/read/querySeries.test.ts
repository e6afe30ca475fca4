/** Prometheus query results, in the formats of its documentation and promtool's source. */
import { describe, expect, it } from 'vitest';
import { ScrapeError } from '#engine/scrape/errors';
import { metricsReport } from '#diagnosis/metrics/report';
import { noListsText } from '#engine/scrape/read/noListsText';
import { read } from '../texts';

const FETCHED = 'apiserver_storage_list_fetched_objects_total';
const OPTIONS = { sort: 'fetched', byServer: false, top: undefined, seconds: undefined } as const;

interface Series {
  readonly labels: Readonly<Record<string, string>>;
  readonly values: readonly (readonly [time: number, value: string])[];
}

const series = (instance: string, name: string, ...values: Series['values']): Series => ({
  labels: { __name__: name, group: '', resource: 'pods', instance, job: 'apiserver' },
  values,
});

const instant: readonly Series[] = [
  series('10.0.0.1:6443', FETCHED, [1435781451.781, '5000']),
  series('10.0.0.1:6443', 'up', [1435781451.781, '1']),
  series('10.0.0.2:6443', FETCHED, [1435781451.781, '7000']),
];

const range: readonly Series[] = [
  series(
    '10.0.0.1:6443',
    FETCHED,
    [1435781430, '4000'],
    [1435781445, '4500'],
    [1435781460, '5000'],
  ),
  // This list ran after the range began.
  series('10.0.0.1:6443', 'apiserver_storage_list_total', [1435781445, '1'], [1435781460, '3']),
  series('10.0.0.2:6443', FETCHED, [1435781431, '7000'], [1435781461, '7000']),
];

const result = (all: readonly Series[], isRange: boolean) =>
  all.map(({ labels, values }) => ({
    metric: labels,
    ...(isRange ? { values } : { value: values[0] }),
  }));

const api = (all: readonly Series[], isRange: boolean, space?: number): string =>
  JSON.stringify(
    {
      status: 'success',
      data: { resultType: isRange ? 'matrix' : 'vector', result: result(all, isRange) },
    },
    undefined,
    space,
  );

/** Upstream: `Sample.String` and `SampleStream.String` in `prometheus/common/model`. */
const promtool = (all: readonly Series[], isRange: boolean): string =>
  all
    .map(({ labels: { __name__: name = '', ...labels }, values }) => {
      const pairs = Object.entries(labels).map(([label, value]) => `${label}="${value}"`);
      const lines = values.map(([time, value]) => `${value} @[${time}]`);
      return `${name}{${pairs.sort().join(', ')}} =>${isRange ? '\n' : ' '}${lines.join('\n')}\n`;
    })
    .join('');

describe('an instant query', () => {
  it.each([
    ['the API', api(instant, false)],
    ['the API, indented', api(instant, false, 3)],
    ['promtool', promtool(instant, false)],
    ['promtool -o json', JSON.stringify(result(instant, false))],
  ])('from %s is read as one scrape per server', (_, text) => {
    for (const piece of [1, text.length]) {
      const scrape = read(text, 'a', piece);
      expect(scrape).toMatchObject({ faultCount: 0, others: 1, start: undefined });
      expect(scrape.servers.map(({ name, at }) => [name, at])).toEqual([
        ['10.0.0.1:6443', 1435781451781],
        ['10.0.0.2:6443', 1435781451781],
      ]);
      expect(metricsReport([scrape], [], OPTIONS)).toMatchObject({
        span: 'total',
        etcd: [{ resource: 'pods', fetched: 12_000 }],
      });
    }
  });
});

describe('a range query', () => {
  it.each([
    ['the API', api(range, true)],
    ['promtool', promtool(range, true)],
    ['promtool -o json', JSON.stringify(result(range, true))],
  ])('from %s gives the increases over the range', (_, text) => {
    const report = metricsReport([read(text)], [], OPTIONS);
    expect(report).toMatchObject({
      span: 'between',
      seconds: 30,
      etcd: [{ resource: 'pods', fetched: 1000, lists: 3 }],
    });
  });
});

describe('an unusable query result', () => {
  it('points to a query that works if it has neither names nor the labels of requests', () => {
    const unnamed = { metric: { job: 'api' }, value: [1435781451, '3.5'] };
    const text = JSON.stringify({ status: 'success', data: { result: [unnamed] } });
    expect(read(text).faults).toMatchObject([{ why: expect.stringContaining('rate(') as string }]);
    const lines = read('{job="api"} => 3.5 @[1435781451]\n');
    expect(lines.faults).toMatchObject([{ why: expect.stringContaining('rate(') as string }]);
  });

  it('is rejected with the reason', () => {
    const error = '{"status":"error","errorType":"bad_data","error":"parse error \\u001b[2J"}';
    expect(() => read(error)).toThrow('Prometheus answered with an error: parse error  [2J');
    expect(() => read(api(instant, false).slice(0, -20))).toThrow(ScrapeError);
    expect(noListsText(read('{"a":1}'))).toContain('is not in Prometheus text format');
    expect(noListsText(read(api([], false)))).toContain('matched no series');
  });

  it('is not confused with a sample whose name is quoted', () => {
    expect(read(`{"${FETCHED}",resource="pods"} 7\n`).servers).toHaveLength(1);
  });
});

describe('requests that are labelled by Go type', () => {
  it.each([
    ['*core.PodList', 'pods'],
    ['*core.EndpointsList', 'endpoints'],
    ['*networking.NetworkPolicyList', 'networkpolicies.networking.k8s.io'],
    ['*storage.StorageClassList', 'storageclasses.storage.k8s.io'],
    ['*apps.DeploymentList', 'deployments.apps'],
  ])('count %s under %s', (type, resource) => {
    const text = [
      `${FETCHED}{resource="${resource}"} 5000`,
      `etcd_request_duration_seconds_sum{operation="list",type="${type}"} 2.5`,
      `etcd_request_duration_seconds_count{operation="list",type="${type}"} 10`,
    ];
    const { etcd } = metricsReport([read(`${text.join('\n')}\n`)], [], OPTIONS);
    expect(etcd).toMatchObject([{ resource, fetched: 5000, requests: 10, requestSeconds: 2.5 }]);
  });

  it('stay in their own row for custom resources, which share one type', () => {
    const text =
      'etcd_request_duration_seconds_count{operation="list",type="*unstructured.UnstructuredList"} 10\n';
    const { etcd } = metricsReport([read(text)], [], OPTIONS);
    expect(etcd).toMatchObject([{ resource: '*unstructured.UnstructuredList', requests: 10 }]);
  });
});
