/** The servers' own counters. Read without our parser, which the drill tests too. */
import type { Resource } from '../../generate/drill/clients';
import type { ControlPlane } from './controlPlane';

const FETCHED = 'apiserver_storage_list_fetched_objects_total';
/** Since 1.37, the watch cache counts its lists under the same names as etcd's. */
const IN_CACHE = /storage="watchcache"/;

/** A timestamp may follow the value. */
const valueOf = (line: string): number => Number(line.replace(/\{.*\}/, '').split(' ')[1]);

export class Counters {
  private readonly lines: readonly string[];

  constructor(readonly text: string) {
    this.lines = text.split('\n').filter((line) => !line.includes('_bucket{'));
  }

  /** The sum of the series of this name whose labels match all patterns. */
  sum(name: string, ...labels: RegExp[]): number {
    return this.lines
      .filter((line) => line.startsWith(`${name}{`) || line.startsWith(`${name} `))
      .filter((line) => labels.every((label) => label.test(line)))
      .reduce((sum, line) => sum + valueOf(line), 0);
  }

  /** Keys that lists have fetched from etcd. */
  fetchedFromEtcd(resource: string): number {
    return this.sum(FETCHED, labelOf(resource)) - this.sum(FETCHED, labelOf(resource), IN_CACHE);
  }

  /** Objects that lists and new watches have taken from the watch cache. */
  scanned(resource: string): number {
    const own = labelOf(resource);
    const listed = Math.max(
      this.sum(FETCHED, own, IN_CACHE),
      this.sum('apiserver_cache_list_fetched_objects_total', own),
    );
    return listed + this.sum('apiserver_init_events_total', own);
  }

  /** The server's last count. The metric has the second name since 1.34. */
  storedObjects(resource: string): number {
    const names = ['apiserver_storage_objects', 'apiserver_resource_objects'];
    return Math.max(...names.map((name) => this.sum(name, labelOf(resource))));
  }

  /** Requests that changed the resource in etcd. */
  writes(resource: Resource): number {
    return this.sum('etcd_requests_total', /"(create|update|delete)"/, labelOf(resource));
  }
}

/** The label's name differs between metrics and releases, and its value may be a key prefix. */
export const labelOf = (resource: string): RegExp => new RegExp(`="/?${resource}"`);

export async function scrapeApiServer({ api }: ControlPlane): Promise<Counters> {
  const { status, text } = await api.get('/metrics', 'text/plain');
  if (status !== 200) throw new Error(`GET /metrics: ${status} ${text}`);
  return new Counters(text);
}

/** All bytes that etcd has sent to its clients. */
export async function etcdSentBytes({ etcdMetricsUrl }: ControlPlane): Promise<number> {
  const text = await (await fetch(`${etcdMetricsUrl}/metrics`)).text();
  return new Counters(text).sum('etcd_network_client_grpc_sent_bytes_total');
}
