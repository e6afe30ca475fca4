/** What follows the first page of a list: how many pages, and whether their tokens last. */
import type { Figure } from '../../common/text/estimatedFigure';
import { duration } from '../../common/text/time';
import { estimateCost } from '../cost/estimateCost';
import type { KnownObjects, RequestCost } from '../cost/model';
import { readsEarlierState, type CostedPlan } from '../cost/plan';
import { countText } from './figureText';

/** What a run from the first object on has measured. */
export interface RunPace {
  readonly returned: number;
  readonly durationMs: number;
  /** The run's last page had a continue token. */
  readonly hasMore: boolean;
}

/**
 * Upstream's `DefaultCompactInterval`. Each compaction goes up to the revision that the one before
 * saw, so a revision lasts between one and two intervals.
 */
const COMPACTION_MINUTES = 5;
const COMPACTION_MS = COMPACTION_MINUTES * 60_000;

/** With fewer pages, each may take over half a minute. */
const MANY_PAGES = 10;

const ONLY_WITH_TOKEN = 'only if the client sends the continue token.';

/** Paragraphs; none for a list that is known to fit one page. */
export function toTheEnd(
  plan: CostedPlan,
  cost: RequestCost,
  known: KnownObjects,
  pace: RunPace | undefined,
): string[] {
  const { asked, facts, kind, limit } = plan;
  const isPaged = limit > 0 && (kind === 'list' || kind === 'walk');
  // A token does not show how much of the list is left.
  if (!isPaged || asked.from.kind !== 'beginning' || asked.resource.startsWith('/')) return [];
  const walk = kind === 'walk' ? cost : estimateCost({ ...asked, toEnd: true }, facts, known);
  const texts = kind === 'list' ? restText(walk, limit, known, pace) : [];
  const pages = walk.requests;
  if (pages === undefined) return texts;
  const pageMs = pace && pace.durationMs / Math.max(1, Math.ceil(pace.returned / limit));
  const isSlow = pageMs !== undefined && pages.likely > 1 && pageMs * pages.likely > COMPACTION_MS;
  if (pages.likely < MANY_PAGES && !isSlow) return texts;
  texts.push(expiryText(plan, walk, pages));
  if (pageMs !== undefined) texts.push(paceText(pageMs, walk, pages));
  return texts;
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
    const rest = countText(more, 'more object follows', 'more objects follow');
    return [`${rest}, in ${pagesText(walk, pages)} in all, but ${ONLY_WITH_TOKEN}`];
  }
  const mayHaveMore = pace?.hasMore ?? (objects?.high ?? keys ?? Infinity) > limit;
  return mayHaveMore ? [`Any further objects follow ${ONLY_WITH_TOKEN}`] : [];
}

const pagesText = ({ isPartial }: RequestCost, pages: Figure): string =>
  (isPartial ? 'at least ' : '') + countText({ ...pages, isBound: isPartial }, 'page');

function expiryText({ asked }: CostedPlan, { isPartial }: RequestCost, pages: Figure): string {
  const since = readsEarlierState(asked) ? ' after it was current' : '';
  const each = `${isPartial ? 'less than' : 'about'} ${duration(COMPACTION_MS / pages.likely)}`;
  return [
    `All pages are read at the revision of the first. It lasts ${COMPACTION_MINUTES} to ${2 * COMPACTION_MINUTES} min${since},`,
    `assuming --etcd-compaction-interval=${COMPACTION_MINUTES}m. That leaves ${each} a page, or the list may end with`,
    '410 Gone. If that is tight, raise the limit, or fetch all pages before you process them.',
  ].join(' ');
}

function paceText(pageMs: number, walk: RequestCost, pages: Figure): string {
  const totalMs = pageMs * pages.likely;
  const takes = `At this run's ${duration(pageMs)} a page, ${pagesText(walk, pages)} take ${duration(totalMs)}`;
  if (totalMs > 2 * COMPACTION_MS) return `${takes}: expect 410 Gone.`;
  if (totalMs > COMPACTION_MS) return `${takes}: the list may end with 410 Gone.`;
  if (walk.isPartial) return `${takes} or more.`;
  return `${takes}. That leaves the client ${duration(COMPACTION_MS - totalMs)} for its own work.`;
}
