/** Builds the series of a test scrape. */
import { read } from './texts';
import { metricsReport, type MetricsReportOptions } from '#diagnosis/metrics/report';

export const DAY = 86_400;

export const server = (version: string, uptime: number): string[] => [
  `kubernetes_build_info{git_version="${version}"} 1`,
  'process_start_time_seconds 1700000000',
  `go_memstats_last_gc_time_seconds ${1_700_000_000 + uptime}`,
];

/** The labels of 1.34 and later. */
export const labels = (name: string): string => {
  const [resource, ...group] = name.split('.');
  return `group="${group.join('.')}",resource="${resource}"`;
};

export const stored = (name: string, count: number): string =>
  `apiserver_resource_objects{${labels(name)}} ${count}`;

interface Requests {
  readonly verb?: string;
  readonly code?: number;
  readonly count: number;
  readonly bytes?: number;
  readonly seconds?: number;
}

export function requests(name: string, given: Requests): string[] {
  const { verb = 'LIST', code = 200, count, bytes = 0, seconds = 0 } = given;
  const all = `${labels(name)},scope="cluster",subresource="",verb="${verb}"`;
  const total = `apiserver_request_total{code="${code}",${all}} ${count}`;
  if (code !== 200) return [total];
  return [
    total,
    `apiserver_response_sizes_sum{${all}} ${bytes}`,
    `apiserver_request_duration_seconds_sum{${all}} ${seconds}`,
    `apiserver_request_duration_seconds_count{${all}} ${count}`,
    ...buckets(all, count, seconds / count),
  ];
}

/** The buckets of requests that all take the same time. `of` is the label list. */
export const buckets = (of: string, count: number, seconds: number): string[] =>
  [0.1, 0.2, 1, 30].map(
    (le) =>
      `apiserver_request_duration_seconds_bucket{${of},le="${le}"} ${seconds <= le ? count : 0}`,
  );

interface Lists {
  readonly lists: number;
  readonly fetched: number;
  readonly returned?: number;
  readonly requests?: number;
}

/** `of` is the label list. */
export const fromEtcd = (of: string, given: Lists): string[] => [
  `apiserver_storage_list_total{${of}} ${given.lists}`,
  `apiserver_storage_list_fetched_objects_total{${of}} ${given.fetched}`,
  `apiserver_storage_list_evaluated_objects_total{${of}} ${given.fetched}`,
  `apiserver_storage_list_returned_objects_total{${of}} ${given.returned ?? given.fetched}`,
  `etcd_requests_total{${of},operation="list"} ${given.requests ?? given.lists}`,
];

export const fromCache = (of: string, given: Lists): string[] => [
  `apiserver_cache_list_total{${of}} ${given.lists}`,
  `apiserver_cache_list_fetched_objects_total{${of}} ${given.fetched}`,
  `apiserver_cache_list_returned_objects_total{${of}} ${given.returned ?? given.fetched}`,
];

export const checks = (name: string, count: number, status = 'success'): string =>
  `apiserver_storage_consistency_checks_total{${labels(name)},status="${status}"} ${count}`;

export type Lines = readonly (string | readonly string[])[];

export const scrapeText = (lines: Lines): string => `${lines.flat().join('\n')}\n`;

export const reportOn = (lines: Lines, options: Partial<MetricsReportOptions> = {}) =>
  metricsReport([read(scrapeText(lines))], [], {
    sort: undefined,
    byServer: false,
    top: undefined,
    seconds: undefined,
    ...options,
  });
