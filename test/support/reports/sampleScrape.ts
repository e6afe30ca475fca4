/** Small scrapes of a Kubernetes 1.34 API server. */

interface Load {
  readonly lists: number;
  readonly bytes: number;
  readonly seconds: number;
  readonly rejected?: number;
  /** Absent for a resource that another server stores. */
  readonly keys?: number;
}

export function scrapeText(loads: Readonly<Record<string, Load>>): string {
  const lines = Object.entries(loads).flatMap(([resource, load]) => {
    const { lists, bytes, seconds, rejected = 0, keys } = load;
    const of = `group="",resource=${JSON.stringify(resource)}`;
    const stored = [
      `apiserver_storage_list_total{${of}} ${keys === 0 ? 0 : lists}`,
      `apiserver_storage_list_fetched_objects_total{${of}} ${keys}`,
      `apiserver_storage_list_returned_objects_total{${of}} ${keys}`,
      `apiserver_resource_objects{${of}} 20`,
    ];
    return [
      `apiserver_request_total{code="200",${of},verb="LIST"} ${lists}`,
      `apiserver_request_total{code="429",${of},verb="LIST"} ${rejected}`,
      `apiserver_response_sizes_sum{${of},verb="LIST"} ${bytes}`,
      `apiserver_request_duration_seconds_sum{${of},verb="LIST"} ${seconds}`,
      ...(keys === undefined ? [] : stored),
    ];
  });
  return `${['kubernetes_build_info{git_version="v1.34.3"} 1', ...lines].join('\n')}\n`;
}

export const quietLoads = {
  nodes: { lists: 4, bytes: 90_000, seconds: 0.02, keys: 0 },
  widgets: { lists: 2, bytes: 8000, seconds: 0.01 },
};

export const busyLoads = {
  ...quietLoads,
  pods: { lists: 40, bytes: 420e6, seconds: 3, rejected: 598, keys: 300 },
  events: { lists: 8, bytes: 30e6, seconds: 4, keys: 32_000 },
};
