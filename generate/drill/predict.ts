/** The cost model's prediction for a client, given the true counts and stored sizes. */
import { exactly } from '../../server/common/text/estimatedFigure';
import { estimateCost } from '../../server/explain/cost/estimateCost';
import type { KnownObjects, RequestCost } from '../../server/explain/cost/model';
import { explainRequestOf, type ExplainRequest } from '../../server/explain/ways/explainRequest';
import { gatherFacts } from '../../server/explain/facts/gatherFacts';
import type { Client } from './clients';
import { clientOf, type Census, type Figures, type Measurement } from './measurements';

function requestOf({ resource, group, namespace = '', query, habit }: Client): ExplainRequest {
  const option = (name: string): string => query?.[name] ?? '';
  const list = explainRequestOf({
    resource: group === undefined ? resource : `${resource}.${group}`,
    namespace,
    labelSelector: option('labelSelector'),
    fieldSelector: option('fieldSelector'),
    limit: BigInt(option('limit')),
    toEnd: habit === 'walk',
    resourceVersion: option('resourceVersion'),
    resourceVersionMatch: option('resourceVersionMatch'),
    continueToken: '',
    stream: 'auto',
    skipUnreadable: false,
  });
  return {
    ...list,
    watch: habit === 'watch',
    sendInitialEvents: option('sendInitialEvents') === 'true' || undefined,
    deleteCollection: habit === 'deletecollection',
  };
}

function knownOf({ objects, keyBytes, valueBytes, inScope, matches }: Census): KnownObjects {
  return {
    keys: inScope,
    bytesPerKey: exactly((keyBytes + valueBytes) / objects),
    matches: { kind: 'share', share: exactly(matches / inScope), clustered: false, counted: true },
    resourceKeys: objects,
    resourceBytesPerKey: exactly(valueBytes / objects),
  };
}

function figuresOf(cost: RequestCost, { format }: Client): Figures {
  const likely = (figure: { likely: number } | undefined): number => figure?.likely ?? NaN;
  return {
    keys: likely(cost.etcd.keys),
    scanned: likely(cost.scanned),
    etcdBytes: likely(cost.etcd.bytes),
    clientBytes: likely(cost.sent[format ?? 'json']),
    seats: likely(cost.totalSeats),
  };
}

/** A figure that the model does not give is NaN. */
export function predict(release: string, measurement: Measurement): Measurement['figures'] {
  const client = clientOf(measurement);
  const facts = gatherFacts([{ origin: { kind: 'context' }, version: `v${release}` }]);
  const cost = estimateCost(requestOf(client), facts, knownOf(measurement.census));
  if (cost.way === 'refused') return 'refused';
  if (cost.otherwise === undefined) return figuresOf(cost, client);
  const minor = Number(release.split('.')[1]);
  // Since 1.38, the cache keeps the snapshot at the compacted revision (rule C8).
  const hasSnapshot = measurement.compacted !== true || minor >= 38;
  const isLikely = (cost.laterWay === 'watchCache') === hasSnapshot;
  return figuresOf(isLikely ? cost : cost.otherwise.cost, client);
}
