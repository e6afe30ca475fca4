/** Asks the front end about the server and its objects, as far as the log needs it. */
import type { JsonValue } from '#engine/kube/decode/jsonValue';
import type { KnownObjects } from '#explain/cost/model';
import { totalsOf } from '#diagnosis/questions/groups';
import { auditLogEvidence, type Evidence } from '#explain/facts/evidence';
import type { ServerFacts } from '#explain/facts/serverFacts';
import type { ExplainRequest } from '#explain/ways/explainRequest';
import { hasSelector, isRead, readsCollection } from './count/requestShape';
import type { TallyRow } from './count/row';
import type { RequestTally } from './count/tally';
import { CostModel } from './rank/costModel';
import { planRow, readsEtcd, type PricedRow, type Walks } from './rank/priceRows';

export interface FactSources {
  /**
   * Joins what the log shows with all other inputs; without any, `gatherFacts([ofLog])`. `toCount` names
   * the resources and namespaces whose counts would help, as `countStored` takes them.
   */
  readonly facts: (
    ofLog: Evidence,
    toCount: (facts: ServerFacts) => string[],
  ) => Promise<ServerFacts>;
  /** Tries a selector on stored objects. Undefined if that is not possible. */
  readonly sample?:
    | ((request: ExplainRequest, facts: ServerFacts) => Promise<KnownObjects | undefined>)
    | undefined;
  /** Lists the cluster's FlowSchemas. Undefined if that is not possible. */
  readonly flowSchemas?: (() => Promise<readonly JsonValue[] | undefined>) | undefined;
}

export const MAX_COUNTED_NAMESPACES = 200;
const MAX_SAMPLES = 5;
/** Lighter lists are not worth a sample only to learn what they send. */
const MIN_SAMPLED_MS = 1000;

export function askFacts(
  tally: RequestTally,
  walks: Walks,
  sources: FactSources,
): Promise<ServerFacts> {
  const rows = [...tally.table.rows.values()].filter(({ shape }) => isRead(shape));
  return sources.facts(auditLogEvidence(tally.serverAgents), (facts) => [
    ...new Set([...rows.map(({ shape }) => shape.resource), 'namespaces', 'nodes']),
    ...namespacesToCount(rows, walks, facts),
  ]);
}

/** The namespaces that are listed from etcd most often, as `PLURAL.GROUP/NAMESPACE`. */
function namespacesToCount(rows: readonly TallyRow[], walks: Walks, facts: ServerFacts): string[] {
  const model = new CostModel(facts);
  const lists = rows
    .filter(({ shape }) => shape.scope === 'namespace' && readsCollection(shape))
    .filter((row) => readsEtcd(planRow(row, walks, model)))
    .flatMap(({ shape, namespaces }) =>
      [...namespaces].map(([name, count]) => [`${shape.resource}/${name}`, count] as const),
    );
  return totalsOf(lists)
    .slice(0, MAX_COUNTED_NAMESPACES)
    .map(([name]) => name);
}

/** Samples the heaviest selectors: their matches decide what a list sends and etcd reads. */
export async function sampleSelectors(
  rows: readonly PricedRow[],
  facts: ServerFacts,
  { sample }: FactSources,
): Promise<Map<TallyRow, KnownObjects>> {
  const samples = new Map<TallyRow, KnownObjects>();
  if (sample === undefined) return samples;

  const heaviest = rows
    .filter(needsSample)
    .sort((a, b) => Number(decidesKeys(b)) - Number(decidesKeys(a)) || b.row.weight - a.row.weight)
    .slice(0, MAX_SAMPLES);
  for (const { row, request } of heaviest) {
    // A row has the pages of many tokens, so its matches are those of the whole range.
    const known = request && (await sample({ ...request, from: { kind: 'beginning' } }, facts));
    const { matches } = known ?? {};
    if (matches !== undefined && matches.kind !== 'unknown') samples.set(row, { matches });
  }

  return samples;
}

const decidesKeys = (priced: PricedRow): boolean =>
  readsEtcd(priced) && priced.row.shape.limit !== '0';

/**
 * Whether a row's selector is worth trying on stored objects. Skips lists read in several pages,
 * whose pages show how many match, and rows with several selectors or namespaces.
 */
function needsSample(priced: PricedRow): boolean {
  const { shape, namespaces } = priced.row;
  const isOneRequest =
    namespaces.size === 1 && !(shape.labelSelector + shape.fieldSelector).includes('*');
  const isList = shape.verb === 'list' && priced.pages === undefined;
  const matters =
    decidesKeys(priced) || (readsCollection(shape) && priced.row.weight >= MIN_SAMPLED_MS);
  return matters && hasSelector({ ...shape, isSharded: false }) && isList && isOneRequest;
}
