/** What an informer would hold for a watch or for its first list, and the ways to hold less. */
import { isKeyPrefix } from '#common/text/keyPrefix';
import { cheaperWays } from '#explain/cost/cheaperWays';
import { estimateCost } from '#explain/cost/estimateCost';
import { estimateWithLane } from '#explain/cost/lane';
import { estimateHeap } from '#explain/cost/informerHeap';
import type { CheaperWay, KnownObjects, RequestCost, InformerHeap } from '#explain/cost/model';
import type { CostedPlan } from '#explain/cost/plan';
import type { ExplainRequest } from '#explain/ways/explainRequest';
import type { CostLine } from '../costLines';
import { sizeText } from '../figureText';

export interface Informer {
  readonly heap: InformerHeap;
  readonly line: CostLine;
  /** The cost of the request that fills the informer. */
  readonly start: RequestCost;
  /** The request's cheaper ways, with the heap of those that change it. */
  readonly cheaper: readonly CheaperWay[];
}

/** An informer holds every match, whatever its request's limit or version. */
const START = {
  watch: true,
  resourceVersion: '0',
  resourceVersionMatch: '',
  sendInitialEvents: undefined,
} satisfies Partial<ExplainRequest>;

const HOLD_LESS: readonly CheaperWay['name'][] = ['indexedField', 'oneNamespace', 'metadataOnly'];

/**
 * Estimates the memory and the start of an informer that sends this request, and finds ways to hold
 * less. Undefined for a request that no informer sends. `ways` are the request's own cheaper ways.
 */
export function explainInformer(
  { asked, facts, kind, list }: CostedPlan,
  known: KnownObjects,
  ways: readonly CheaperWay[],
): Informer | undefined {
  const isFirstList = asked.resourceVersion === '0' && kind !== 'deleteCollection';
  const isCollection = list.narrowed.recursive && !isKeyPrefix(asked.resource);
  if (!isCollection || !(asked.watch || isFirstList)) return undefined;

  const start = estimateCost({ ...asked, ...START }, facts, known);
  const heap = estimateHeap(list.resource, known, start.sent.objects);
  const line = { payer: 'Informer', text: informerText(heap) } as const;
  if (heap.bytes?.high === 0) return { heap, line, start, cheaper: ways };

  const withHeap = (way: CheaperWay, { sent }: RequestCost): CheaperWay => {
    const informer = estimateHeap(list.resource, known, sent.objects, way.format === 'metadata');

    // The heap of an average node or namespace says little about the one that the user would choose.
    const isAverage = way.name === 'indexedField' || way.name === 'oneNamespace';
    const size = isAverage ? undefined : heapText(informer);
    const changes = size ? `${way.changes} An informer holds ${size}.` : way.changes;
    return { ...way, changes, informer };
  };

  const smaller = cheaperWays({ ...asked, ...START }, facts, known).filter(
    // The namespace of all matches leaves as many objects to hold.
    ({ name, namespace }) => HOLD_LESS.includes(name) && namespace === undefined,
  );

  // A resumed watch sends no current objects, so these ways save only memory.
  const cost = estimateWithLane(asked, facts, known);
  const own = kind === 'watch' ? smaller.map((way) => ({ ...way, saves: 'memory', cost })) : ways;
  const cheaper = own.map((way) => {
    const filled = smaller.find(({ name }) => name === way.name);
    return filled ? withHeap(way, filled.cost) : way;
  });
  if (asked.labelSelector === '') {
    const selected = { ...asked, labelSelector: 'key=value' };
    const unmatched = { ...known, matches: undefined };
    const way = { ...SELECTOR, cost: estimateWithLane(selected, facts, unmatched) };
    const at = cheaper.findIndex(({ name }) => name === 'protobuf');
    const filled = estimateCost({ ...selected, ...START }, facts, unmatched);
    cheaper.splice(at < 0 ? cheaper.length : at, 0, withHeap(way, filled));
  }

  return { heap, line, start, cheaper };
}

const SELECTOR = {
  name: 'labelSelector',
  title: 'With a label selector',
  saves: 'sending and holding the other objects',
  changes: 'Returns only the objects that match.',
  format: 'json',
} as const;

function heapText({ bytes, bytesPerObject }: InformerHeap): string | undefined {
  if (bytes) return sizeText(bytes);
  return bytesPerObject && `${sizeText(bytesPerObject)} per object`;
}

function informerText(heap: InformerHeap): string {
  const size = heapText(heap);
  if (size === undefined) return 'would hold every object that it gets: memory unknown';

  const form = heap.form === 'typed' ? 'typed Go structs' : 'unstructured objects; typed need less';
  return `would hold ${size} of live Go heap, assuming ${form}`;
}
