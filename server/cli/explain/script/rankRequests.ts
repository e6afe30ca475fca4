/** Ranks the requests of a script by what one pass costs. An uncertain figure ranks by its lowest number. */
import type { Figure } from '#common/text/estimatedFigure';
import { thousands } from '#common/text/numbers';
import { servedByOf, type ServedBy } from '#protocol/costs/costPlan';
import {
  laneOn,
  rankedFigure,
  rankingValue,
  type RankedFigure,
} from '#protocol/costs/rankedFigure';
import { findBasis } from '#explain/answer/measure/basis';
import { yourServer } from '#explain/answer/plan/yourLane';
import { estimateCost } from '#explain/cost/estimateCost';
import type { KnownObjects } from '#explain/cost/model';
import type { ServerFacts } from '#explain/facts/serverFacts';
import { isVersionKnown } from '#explain/facts/versionCases';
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
  readonly line: number;
  readonly resource: string;
  readonly range: ListRange | undefined;
  /** `either` depends on the version, or on whether the watch cache still has the first page's revision. */
  readonly servedBy: ServedBy | 'either';
  /** Keys from etcd. */
  readonly keys: RankedFigure | undefined;
  readonly scanned: RankedFigure | undefined;
  readonly rows: Figure | undefined;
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
  const { way, sent } = estimateCost(asked, facts, known);
  if (way === 'refused') return undefined;

  const row = { request, line: request.place.line, resource: asked.resource, range };
  if (range === undefined) {
    const ofGet = priceGet(way === 'watchCache', facts);
    return { ...row, ...ofGet, scanned: undefined, rows: undefined };
  }

  const { servedBy, keys, scanned } = priceList(asked, facts, known);
  if (isNamespaceUnknown) {
    const bounds = { keys: asBound(keys), scanned: asBound(scanned) };
    return { ...row, servedBy, ...bounds, rows: undefined };
  }

  const rows = hasUnknownSelector(asked) ? undefined : sent.objects;
  return { ...row, servedBy, keys, scanned, rows };
}

/** A list's figures as the table of `run` has them. If its matches are unknown, prices it without its selectors. */
function priceList(
  asked: ExplainRequest,
  facts: ServerFacts,
  known: KnownObjects,
): Pick<RankedRequest, 'servedBy' | 'keys' | 'scanned'> {
  const laneOf = (list: ExplainRequest) => laneOn(yourServer(list, facts, { known }).lane);
  const own = laneOf(asked);
  const whole = laneOf({ ...asked, labelSelector: '', fieldSelector: '' });
  const servedBy = servedByOf(own) ?? 'either';

  // Whatever matches, a list to the end passes every object, unless a field has an index.
  const ownKeys = rankedFigure(own, 'keys');
  const wholeKeys = asked.toEnd ? rankedFigure(whole, 'keys') : undefined;
  const passesAll = asked.toEnd && asked.fieldSelector === '';
  const scanned =
    rankedFigure(own, 'scanned') ??
    (passesAll ? asEstimate(rankedFigure(whole, 'scanned')) : undefined);
  const readsAll = servedBy === 'etcd' && ownKeys?.value === undefined && wholeKeys !== undefined;
  const keys = readsAll ? asEstimate(wholeKeys) : (ownKeys ?? asBound(wholeKeys));
  return { servedBy, keys, scanned };
}

function priceGet(isCached: boolean, facts: ServerFacts): Pick<RankedRequest, 'servedBy' | 'keys'> {
  if (!isCached) return { servedBy: 'etcd', keys: { text: '1', value: 1, most: 1 } };
  if (isVersionKnown(facts)) return { servedBy: 'cache', keys: { text: '0', value: 0, most: 0 } };

  // Only the newest version serves a get from its cache.
  return { servedBy: 'either', keys: { text: '0 or 1', value: undefined, most: 1 } };
}

function asEstimate(figure: RankedFigure | undefined): RankedFigure | undefined {
  return figure?.value ? { ...figure, text: `~${thousands(figure.value)}` } : figure;
}

function asBound(figure: RankedFigure | undefined): RankedFigure | undefined {
  if (figure === undefined || figure.most === 0) return figure;

  const { most } = figure;
  return { text: `up to ~${thousands(Math.ceil(most))}`, value: undefined, most };
}

export const mayReadKeys = ({ keys, servedBy }: RankedRequest): boolean =>
  servedBy !== 'cache' && keys?.most !== 0;

/** The figure by which a list ranks: its keys from etcd, or else its scans. */
export const mainFigure = (list: RankedRequest): RankedFigure | undefined =>
  mayReadKeys(list) ? list.keys : list.scanned;

/** Larger numbers rank first, and an earlier one decides before a later one. */
function rankOf(ranked: RankedRequest): number[] {
  const { request, range, servedBy, rows } = ranked;
  const figure = mainFigure(ranked);
  return [
    range !== undefined,
    mayReadKeys(ranked),
    figure?.most !== 0,
    figure !== undefined,
    figure ? rankingValue(figure) : 0,
    figure?.value !== undefined,
    figure?.value ?? figure?.most ?? 0,
    servedBy === 'etcd',
    range?.spansNamespaces === true,
    request.place.loop !== undefined,
    rows?.likely ?? 0,
  ].map(Number);
}
