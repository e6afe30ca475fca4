/** The servers' own counters. Read without our parser, which the drill tests too. */
import type { Resource } from './clients';
import type { ControlPlane } from './controlPlane';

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
      .reduce((sum, line) => sum + Number(line.slice(line.lastIndexOf(' ') + 1)), 0);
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
