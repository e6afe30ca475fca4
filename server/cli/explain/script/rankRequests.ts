/** Ranks the requests of a script by what one pass costs. A bound never ranks among known figures. */
import type { Figure } from '#common/text/estimatedFigure';
import { findBasis } from '#explain/answer/basis';
import { estimateCost } from '#explain/cost/estimateCost';
import type { RequestCost } from '#explain/cost/model';
import type { ExplainRequest } from '#explain/ways/explainRequest';
import { parseRequest } from '#explain/ways/parseRequest';
import { STAND_IN } from '#selectors/language/script/getQueries';
import type { Estimated } from '../explainOutput';
import type { ScriptRequest } from './explainScript';

export type PricedRequest = ScriptRequest & Estimated;

/** The keys that a list ranges over. An unknown namespace may be any, so its range is the whole resource. */
export interface ListRange {
  readonly resource: string;
  readonly namespace: string;
  readonly isNamespaceUnknown: boolean;
  /** It is written for all namespaces, and so tends to be longer than a list of one, or of Nodes. */
  readonly spansNamespaces: boolean;
}

/** No namespace has such a character. It is the stand-in, a runbook's placeholder, or a variable in a URL. */
const NO_NAMESPACE = /[^a-z\d-]/;

/** Undefined for a request that reads one object, or none. */
export function rangeOf(asked: ExplainRequest | undefined): ListRange | undefined {
  const read = asked && !asked.named ? parseRequest(asked) : undefined;
  if (read?.kind !== 'request' || !read.request.narrowed.recursive) return undefined;

  const { resource, narrowed } = read.request;
  const isNamespaceUnknown = NO_NAMESPACE.test(narrowed.namespace);
  const namespace = isNamespaceUnknown ? '' : narrowed.namespace;
  const spansNamespaces = narrowed.namespace === '' && resource.namespaced !== false;
  return { resource: resource.name, namespace, isNamespaceUnknown, spansNamespaces };
}

/** A `curl` keeps its variables as they are written. */
export const hasUnknownSelector = ({ labelSelector, fieldSelector }: ExplainRequest): boolean =>
  [STAND_IN, '$'].some((unknown) => `${labelSelector},${fieldSelector}`.includes(unknown));

export interface RankedRequest {
  readonly request: PricedRequest;
  readonly resource: string;
  readonly range: ListRange | undefined;
  /** `either` depends on whether the watch cache still has the revision of the first page. */
  readonly servedBy: 'etcd' | 'both' | 'either' | 'cache';
  /** Keys from etcd. With `either`, if etcd serves. */
  readonly keys: Figure | undefined;
  readonly scanned: Figure | undefined;
  readonly rows: Figure | undefined;
  /** The namespace or the matches are unknown, so etcd may send fewer keys. */
  readonly isBound: boolean;
}

/** The costliest comes first. Leaves out a request that is refused, or that another server answers. */
export function rankRequests(requests: readonly PricedRequest[]): RankedRequest[] {
  const ranked = requests.flatMap((request) => priceRequest(request) ?? []);
  const ranks = new Map(ranked.map((each) => [each, rankOf(each)]));
  return ranked.toSorted((a, b) => {
    const [ofA = [], ofB = []] = [ranks.get(a), ranks.get(b)];
    return ofB.map((value, i) => value - (ofA[i] ?? 0)).find((gap) => gap !== 0) ?? 0;
  });
}

function priceRequest(request: PricedRequest): RankedRequest | undefined {
  const { asked: written, facts, stored } = request;
  if (written === undefined || written.servedBy === 'otherServer') return undefined;

  const range = rangeOf(written);
  const isNamespaceUnknown = range?.isNamespaceUnknown === true;
  const asked = isNamespaceUnknown ? { ...written, namespace: '' } : written;
  const { known } = findBasis(asked, facts, stored);
  const cost = estimateCost(asked, facts, known);
  if (cost.way === 'refused') return undefined;

  // With unknown matches, the same list without selectors shows how much there is to read.
  const whole = estimateCost({ ...asked, labelSelector: '', fieldSelector: '' }, facts, known);
  const keys = keysOnEtcd(cost);
  const mayUseIndex = asked.fieldSelector !== '';
  const hasRows = !isNamespaceUnknown && !hasUnknownSelector(asked) && range !== undefined;
  return {
    request,
    resource: asked.resource,
    range,
    servedBy: whoServes(cost),
    keys: keys ?? keysOnEtcd(whole),
    scanned: cost.scanned ?? (mayUseIndex ? undefined : whole.scanned),
    rows: hasRows ? cost.sent.objects : undefined,
    isBound: isNamespaceUnknown || keys === undefined,
  };
}

const readsEtcd = ({ way, laterWay = way }: RequestCost): boolean =>
  way !== 'watchCache' || laterWay !== 'watchCache';

/** Of two possible costs, those of the one that reads etcd. */
function keysOnEtcd(cost: RequestCost): Figure | undefined {
  return (readsEtcd(cost) ? cost : (cost.otherwise?.cost ?? cost)).etcd.keys;
}

function whoServes(cost: RequestCost): RankedRequest['servedBy'] {
  if (cost.otherwise && readsEtcd(cost) !== readsEtcd(cost.otherwise.cost)) return 'either';
  if (!readsEtcd(cost)) return 'cache';
  return cost.way === 'watchCache' ? 'both' : 'etcd';
}

/** Whether the keys are a figure to compare, and no bound or one of two. */
export const hasKnownKeys = ({ keys, isBound, servedBy }: RankedRequest): boolean =>
  keys !== undefined && !isBound && servedBy !== 'either';

export const mayReadKeys = ({ keys, servedBy }: RankedRequest): boolean =>
  servedBy !== 'cache' && keys?.likely !== 0;

/** Larger numbers rank first, and an earlier one decides before a later one. */
function rankOf(ranked: RankedRequest): number[] {
  const { request, range, servedBy, keys, scanned } = ranked;
  const isOnEtcd = mayReadKeys(ranked);
  const figure = isOnEtcd ? keys : scanned;
  const isKnown = isOnEtcd ? hasKnownKeys(ranked) : range?.isNamespaceUnknown === false;
  return [
    range !== undefined,
    isOnEtcd,
    figure?.likely !== 0,
    figure !== undefined,
    figure !== undefined && isKnown,
    figure?.likely ?? 0,
    servedBy === 'etcd',
    range?.spansNamespaces === true,
    request.place.loop !== undefined,
  ].map(Number);
}
