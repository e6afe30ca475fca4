/** The cost model's prediction for a client, given the true counts and stored sizes. */
import { exactly } from '../../server/common/text/estimatedFigure';
import { casesOf, likelyOf } from '../../server/protocol/costs/costPlan';
import { estimateWithLane } from '../../server/explain/cost/lane';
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
  const cost = estimateWithLane(requestOf(client), facts, knownOf(measurement.census));
  if (cost.way === 'refused') return 'refused';

  const figures = figuresOf(cost, client);
  if (cost.lane.is !== 'eitherOr' || measurement.compacted !== true) return figures;

  const withoutSnapshot = casesOf(cost.lane).at(-1);
  const keys = likelyOf(withoutSnapshot, 'keys') ?? NaN;
  const scanned = likelyOf(withoutSnapshot, 'scanned') ?? NaN;
  const etcdBytes = Math.round(keys * (cost.bytesPerKey?.likely ?? NaN));
  return { ...figures, keys, scanned, etcdBytes };
}
