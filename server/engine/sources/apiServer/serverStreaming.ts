/** Whether an API server reads etcd with RangeStream, from its metrics. */
import type { Scrape, ServerScrape } from '#engine/scrape/model';
import type { RangeStreamAnswer } from '#protocol/connections/status';
import type { MetricRole } from '#engine/scrape/names/metricRole';

export interface ServerStreaming {
  readonly rangeStream: RangeStreamAnswer;
  /** A sentence that says how we know. */
  readonly evidence: string;
}

const GATE = 'EtcdRangeStream';
/** Kubernetes 1.37 added the gate. A much later version will have removed it. */
const MIN_STREAMING_MINOR = 37;

export function rangeStreamFrom({ servers: [server] }: Scrape): ServerStreaming {
  // Upstream does not count a stream that etcd refuses as unimplemented.
  if (server && countStreams(server, 'requestCount') > countStreams(server, 'requestErrors')) {
    const evidence = "The API server's metrics count lists that it streamed from etcd.";
    return { rangeStream: { answer: 'supported' }, evidence };
  }

  const gate = server?.gates.get(GATE);
  if (gate === false) return pagedBecause(`The feature gate ${GATE} is off`);

  const tooOld = gate === undefined ? tooOldToStream(server?.version ?? '') : undefined;
  if (tooOld) return tooOld;

  const reason = gate
    ? `The feature gate ${GATE} is on, but the API server has streamed no list. Its etcd may be older than 3.7.`
    : `The API server's metrics show neither a streamed list nor the feature gate ${GATE}.`;
  return { rangeStream: { answer: 'unknown', reason }, evidence: reason };
}

/** Says that the server reads in pages, if its version, such as `v1.34.3-eks`, predates RangeStream. */
export function tooOldToStream(version: string): ServerStreaming | undefined {
  const minor = Number(/^v?1\.(\d+)/.exec(version)?.[1]);
  if (!(minor < MIN_STREAMING_MINOR)) return undefined;
  return pagedBecause(`Kubernetes 1.${minor} has no feature gate ${GATE}`);
}

const pagedBecause = (why: string): ServerStreaming => ({
  rangeStream: { answer: 'gateOff' },
  evidence: `${why}, so this API server never reads a list from etcd as a stream.`,
});

function countStreams({ counters }: ServerScrape, role: MetricRole): number {
  return [...counters.values()]
    .filter((counter) => counter.role === role && counter.operation === 'listStream')
    .reduce((sum, { value }) => sum + value, 0);
}
