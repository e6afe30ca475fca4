/** Estimates what follows the first page of a list. */
import { isKeyPrefix } from '#common/text/keyPrefix';
import type { Figure } from '#common/text/estimatedFigure';
import { expiryTexts, FOLLOWS, readsEarlierState, type PageCount } from '#common/text/laterPages';
import { estimateCost } from '#explain/cost/estimateCost';
import type { KnownObjects, RequestCost } from '#explain/cost/model';
import type { CostedPlan } from '#explain/cost/plan';
import { countText } from '../figureText';
import { laterCostText } from './laterCostText';

/** What a run from the first object on has measured. */
export interface RunPace {
  readonly returned: number;
  readonly durationMs: number;
  /** The run's last page had a continue token. */
  readonly hasMore: boolean;
}

const ONLY_WITH_TOKEN = 'only if the client sends the continue token.';

/** Paragraphs on the cost of reading all pages, and the risk of 410 Gone. None for a list known to fit one page. */
export function toTheEnd(
  plan: CostedPlan,
  cost: RequestCost,
  known: KnownObjects,
  pace: RunPace | undefined,
): string[] {
  const { asked, facts, kind, limit } = plan;
  const isPaged = limit > 0 && (kind === 'list' || kind === 'walk');

  // A token does not show how much of the list is left.
  if (!isPaged || asked.from.kind !== 'beginning' || isKeyPrefix(asked.resource)) return [];

  const walk = kind === 'walk' ? cost : estimateCost({ ...asked, toEnd: true }, facts, known);
  const rest = kind === 'list' ? restText(walk, limit, known, pace) : [];
  const texts = rest.map((text) => `${text} ${laterCostText(plan, known)}`.trim());
  if (walk.requests === undefined || pace === undefined) return texts;

  const pageMs = pace.durationMs / Math.max(1, Math.ceil(pace.returned / limit));
  const pages = pageCount(walk, walk.requests);
  return [...texts, ...expiryTexts(pages, pageMs, readsEarlierState(asked, false))];
}

function restText(
  walk: RequestCost,
  limit: number,
  { keys }: KnownObjects,
  pace: RunPace | undefined,
): string[] {
  const { requests: pages, sent } = walk;
  const { objects } = sent;
  if (objects && pages && objects.likely > limit) {
    const more: Figure = {
      ...objects,
      likely: objects.likely - limit,
      low: Math.max(0, objects.low - limit),
      high: objects.high - limit,
    };
    const rest = countText(more, ...FOLLOWS);
    return [`${rest}, in ${pageCount(walk, pages).text} in all, but ${ONLY_WITH_TOKEN}`];
  }

  const mayHaveMore = pace?.hasMore ?? (objects?.high ?? keys ?? Infinity) > limit;
  return mayHaveMore ? [`Any further objects follow ${ONLY_WITH_TOKEN}`] : [];
}

function pageCount({ isPartial }: RequestCost, pages: Figure): PageCount {
  const text = (isPartial ? 'at least ' : '') + countText({ ...pages, isBound: isPartial }, 'page');
  return { likely: pages.likely, text, isMinimum: isPartial };
}
