/** The short answer of the Explain tab. */
import { bytesText, thousands } from '#common/text/numbers';
import { activeFilters } from '#engine/lists/request';
import type {
  ExplainedList,
  ExplainParams,
  ListSummary,
  WayFigures,
} from '#protocol/messages/explain';
import { laneOn, rankedFigure } from '#protocol/costs/rankedFigure';
import type { CostWithLane, Format } from '#explain/cost/model';
import { findBasis } from '#explain/answer/measure/basis';
import type { StoredKeys } from '#explain/cost/estimateModel';
import { keysText, storedText } from '#explain/answer/estimate/estimateText';
import { etcdExceptions } from '#explain/answer/whyEtcd';
import { otherEtcdOf } from '#explain/answer/otherEtcd';
import { askedFormat } from '#explain/cost/sizes';
import type { ExplainRequest } from '#explain/ways/explainRequest';
import type { ServerFacts } from '#explain/facts/serverFacts';
import { sizeText } from '#explain/answer/figureText';
import type { Explanation } from '#explain/ways/model';
import { parseStoredKeys } from '#explain/answer/estimate/parseStoredKeys';
import { servedBasis } from '#explain/answer/measure/servedRun';
import {
  summarize,
  withoutUnusedPages,
  type EstimateBasis,
  type MissingInput,
} from '#explain/answer/summary/summary';

interface Explained {
  readonly explanation: Explanation;
  readonly facts: ServerFacts;
  readonly asked: ExplainRequest;
  readonly stored: StoredKeys | undefined;
  /** The query's client follows every token, as kubectl does. A run shows how far it read itself. */
  readonly readsAllPages?: boolean;
}

const UNKNOWN = 'unknown';

const MISSING_TEXTS: Readonly<Record<MissingInput, string>> = {
  counts: 'How many objects there are is unknown.',
  matchRate: 'How many objects match is unknown.',
  objectSize: 'The size of the objects is unknown.',
};

export function listSummary(
  explained: Explained,
  finished: ExplainParams['run'],
): ListSummary & Pick<ExplainedList, 'exceptions'> {
  // Prefer a run's figures to a sample's, but not to typed ones, which may be for another cluster.
  const run = finished?.given && isGiven(explained.stored) ? undefined : finished;
  const asked = { ...explained.asked, toEnd: (run?.isWalk ?? explained.readsAllPages) === true };
  const basis = chooseBasis({ ...explained, asked }, run);
  const durationMs = finished?.firstPageMs;
  const pace =
    durationMs === undefined
      ? undefined
      : { returned: Number(asked.limit), durationMs, hasMore: true };
  const hasTypedFigures = run?.served !== undefined && isGiven(explained.stored);
  const known = { ...basis.known, keysOfRun: hasTypedFigures ? undefined : run?.keys };
  const subject = { ...explained, asked, basis: { ...basis, known, pace } };
  const summary = summarize(subject);
  const { answer, plan, costs, cost, missing, toTheEnd } = summary;
  const { noSaving } = summary;
  const needsCounts = missing === 'counts' && !run;
  const missingText = missing && !needsCounts ? MISSING_TEXTS[missing] : '';
  const hasFigures = summary.basis !== '' && missing !== 'counts';

  // From page 2 on, the Continue token tab counts the later pages, unless the user has typed other figures.
  const isPastFirstPage = run !== undefined && pace === undefined;
  const tokenTabCounts = isPastFirstPage && !hasTypedFigures;
  return {
    exceptions: etcdExceptions(withoutUnusedPages(subject)),
    ...(plan && { plan }),
    answer,
    costs: costs.filter(({ isImplied }) => !isImplied),
    toTheEnd: tokenTabCounts ? [] : toTheEnd,
    basis: `${lookAheadText(cost, basis)} ${summary.basis} ${missingText}`.trim(),
    ...(needsCounts && { needsCounts }),
    ...(cost && hasFigures && { figures: ownFigures(asked, cost, basis) }),
    ...(noSaving && { noSaving }),
    cheaper: summary.cheaper.map(({ name, title, saves, changes, cost: other, format }) => ({
      name,
      title,
      saves,
      changes,
      ...formatFigures(other, format === 'json' ? askedFormat(asked) : format),
    })),
  };
}

/** Explains why the watch cache scans a few more objects than the run checked: it looks ahead after a full page. */
function lookAheadText(cost: CostWithLane | undefined, { known }: EstimateBasis): string {
  const { matches } = known;
  if (cost?.way !== 'watchCache' || !cost.scanned || matches?.kind !== 'run') return '';

  const extra = cost.scanned.likely - (matches.checkpoints.at(-1)?.keys ?? 0);
  const isOnePerPage = extra >= 1 && extra <= (cost.requests?.likely ?? 1);
  if (laneOn(cost.lane)?.is === 'eitherOr' || !isOnePerPage) return '';
  return `After a full page the cache looks at the next object, so it scans ${thousands(extra)} more than this run checked.`;
}

const isGiven = (stored: StoredKeys | undefined): boolean => stored?.source.kind === 'given';

function chooseBasis(
  { asked, facts, stored }: Explained,
  run: ExplainParams['run'],
): EstimateBasis {
  if (run?.served && !isGiven(stored)) return servedBasis(asked, facts, run.served, stored);

  const ofRun = run?.given ? parseStoredKeys(run.given) : stored;
  if (typeof ofRun !== 'object' || !run || run.served) return findBasis(asked, facts, stored);

  // A run that found nothing has counted the keys of the wrong etcd.
  if (ofRun.keys === 0 && otherEtcdOf(asked, facts) !== undefined) return { known: {}, text: '' };

  const { known } = findBasis(asked, facts, isGiven(stored) ? undefined : stored);
  const text = activeFilters(asked).length > 0 ? storedText(ofRun) : keysText(ofRun);
  return { known: { ...known, ...ofRun }, text: `this run: ${text}` };
}

function ownFigures(
  asked: ExplainRequest,
  cost: CostWithLane,
  { sent }: EstimateBasis,
): WayFigures {
  // A run has measured whole objects.
  if (asked.asksTable) return formatFigures(cost, askedFormat(asked));
  return { ...formatFigures(cost, 'json'), ...(sent && { sent: bytesText(sent.bytes) }) };
}

function formatFigures({ lane, sent }: CostWithLane, format: Format): WayFigures {
  const bytes = sent[format];
  return {
    etcdKeys: rankedFigure(lane, 'keys')?.text ?? UNKNOWN,
    scanned: rankedFigure(lane, 'scanned')?.text ?? UNKNOWN,
    sent: bytes ? sizeText(bytes) : UNKNOWN,
  };
}
