/** Explains the cost of a run from its own requests. */
import { isKeyPrefix } from '#common/text/keyPrefix';
import { rateText } from '#common/text/figures';
import { bytesText, counted, thousands } from '#common/text/numbers';
import { asSentence } from '#common/text/sentences';
import { fixedPagesRequests, fixedPagesText } from '#protocol/wording/costText';
import { MAX_PAGE_KEYS } from '#protocol/costs/doublingPages';
import { listCost } from '#protocol/costs/listCost';
import type { TotalEntry } from '#protocol/model';
import { isServed } from '#protocol/costs/served';
import type { KeyRange } from '../chart/keyRange';
import { completePages, isRunning, type Run, type RunRequest } from './run';
import { barsOf, filterName, hasGrown, listReads, requestsMade, selectorsOf } from './runPages';
import { objectsText } from './totalsText';

/** A percentage of fewer keys would pass for a measured rate. */
const MIN_KEYS_FOR_PERCENT = 100;

export const percent = (part: number, whole: number): string => rateText(part / whole, 2);

/**
 * Whether the totals give the selector's true match rate. A past run that was resumed checked some
 * keys twice, and skipped objects were never compared.
 */
export const hasExactRate = (run: Run, { returned }: TotalEntry): boolean =>
  run.skipped === 0 &&
  (requestsMade(run) !== null ||
    listReads(run).reduce((sum, read) => sum + read.matched, 0) === returned);

/** Whether the run went on with a continue token. */
export function hasSeveralLists(run: Run, total: TotalEntry): boolean {
  const limit = Number(run.query.limit);
  if (run.isContinued) return true;
  if (!run.follow || !(limit > 0)) return false;

  // A list that got full before the last key is followed by another, even without a match.
  return (
    total.returned > limit || (total.returned === limit && listReads(run).at(-1)?.matched === 0)
  );
}

/**
 * What the run would take if pages did not double, such as `100 requests`. Empty unless it finished
 * without a failed request.
 */
export function requestsWithFixedPages(run: Run): string {
  const { total } = run;
  const hasFailed = run.phase !== 'done' || listReads(run).some(({ error }) => error !== undefined);
  if (!total || isServed(total) || hasFailed) return '';

  // One namespace in all resources takes a request for each resource, whatever the size of a page.
  const { resource, namespace } = run.query;
  if (isKeyPrefix(resource) && namespace !== '') return '';

  return fixedPagesRequests(total, hasSeveralLists(run, total));
}

/** Explains a run's cost in one line for the chart, also while it runs. Empty unless a selector dropped keys. */
export function whyInShort(run: Run, { evaluated, matched }: KeyRange): string {
  if (selectorsOf(run).length === 0 || run.skipped > 0 || matched >= evaluated) return '';

  const cause = `etcd cannot filter by ${filterName(run)}`;
  const limit = Number(run.query.limit);
  const largest = barsOf(run).reduce((max, { asked }) => Math.max(max, asked), 0);
  const share = `${thousands(matched)} of ${counted(evaluated, 'key')}`;
  if (largest <= limit || matched === 0) return `${cause}, and ${share} matched.`;

  const growth = largest === MAX_PAGE_KEYS ? 'grow to the cap' : 'double in size';
  return `${cause}, so requests ${growth} until ${counted(limit, 'key matches', 'keys match')}.`;
}

/** Says how many of the checked objects match the selectors. Empty for a list that an API server served. */
function matchRateText(run: Run): string {
  const { total } = run;
  if (!total || isServed(total)) return '';

  const { examined, returned } = total;
  const selectors = selectorsOf(run).join(' and ');
  const skipped = run.skipped > 0 ? 'Unreadable objects were read and then skipped.' : '';
  if (selectors === '') return skipped || 'Without a selector, every object matches.';
  if (!hasExactRate(run, total)) return `${skipped} etcd cannot filter by ${selectors}.`.trim();
  if (returned >= examined) return `Every object checked matches ${selectors}.`;
  if (examined === 1) return `The only object checked does not match ${selectors}.`;

  const checked = `the ${objectsText(examined, run)} checked`;
  const share = shareText(returned, examined);
  const verb = returned === 1 && examined < MIN_KEYS_FOR_PERCENT ? 'matches' : 'match';
  return `${share} of ${checked} ${verb} ${selectors}, and etcd cannot filter by ${filterName(run)}.`;
}

function shareText(returned: number, examined: number): string {
  if (returned === 0) return 'None';

  const rate = examined < MIN_KEYS_FOR_PERCENT ? String(returned) : percent(returned, examined);
  const isUnderHalf = 2 * returned < examined;
  return isUnderHalf ? `Only ${rate}` : rate;
}

function growthText(run: Run, total: TotalEntry, reads: readonly RunRequest[]): string {
  const limit = Number(run.query.limit);
  const size = thousands(limit);
  const verb = 2 * limit > MAX_PAGE_KEYS ? 'grew' : 'doubled';
  const growth = reads.some((read) => read.limit === MAX_PAGE_KEYS)
    ? `So the pages ${verb} up to the cap of ${thousands(MAX_PAGE_KEYS)} keys, and the list read on`
    : 'So each page was twice as large as the one before,';
  if (hasSeveralLists(run, total)) {
    return `${growth} while fewer than ${size} had matched. With each continue token, the sizes started again at ${size}.`;
  }

  if (run.phase !== 'done') return `${growth} until the run was interrupted.`;
  return `${growth} until ${total.returned < limit ? 'no keys were left' : `${size} had matched`}.`;
}

function onePageText({ phase }: Run, total: TotalEntry): string {
  if (phase !== 'done') return '';
  return total.continue === '' ? 'One page reached the last key.' : 'One page filled the limit.';
}

/** Explains the sizes of the run's pages, and what doubling them saved and cost. */
function pagesText(run: Run, total: TotalEntry, reads: readonly RunRequest[]): string[] {
  const limit = Number(run.query.limit);
  const grew = reads.some((read) => read.limit > limit);
  if (!grew) {
    if (reads.length === 1) return [onePageText(run, total)];

    const isCapped = limit >= MAX_PAGE_KEYS && selectorsOf(run).length > 0;
    const cap = `Pages of ${thousands(MAX_PAGE_KEYS)} keys or more do not grow.`;
    return [`Each request asked for ${counted(limit, 'key')}.`, isCapped ? cap : ''];
  }

  const fixed = requestsWithFixedPages(run);
  const hasSaved = fixed !== '' && (total.naiveRequests ?? 0) > listCost(total).requests;
  const unused = total.fetched - total.examined;
  const hasReadTooMany = unused > 0 && run.phase === 'done';
  const doubling = hasSaved ? 'In return, doubling' : 'Doubling';
  return [
    growthText(run, total, reads),
    hasSaved ? asSentence(fixedPagesText(limit, fixed)) : '',
    hasReadTooMany ? `${doubling} read ${counted(unused, 'key')} more than needed.` : '',
  ];
}

const isOnSnapshot = ({ source }: Run): boolean => source?.kind === 'snapshot';

/** The words "etcd sent", or "etcd would have sent" for a snapshot, which involves no etcd. */
const etcdSent = (run: Run): string => (isOnSnapshot(run) ? 'etcd would have sent' : 'etcd sent');

const ON_SNAPSHOT = 'This run read a snapshot file, in the way that an API server reads etcd.';

function streamText(run: Run, total: TotalEntry, reads: readonly RunRequest[]): string {
  const chunks = reads[0]?.chunkSizes?.length ?? reads[0]?.chunks ?? 0;
  if (reads.length === 1 && chunks <= 1) {
    return `${etcdSent(run)} the keys as a stream of one chunk.`;
  }

  const largest = `no reply was larger than ${bytesText(total.largestReplyBytes)}`;
  if (reads.length > 1) return `${etcdSent(run)} the keys as streams, and ${largest}.`;
  return `${etcdSent(run)} the keys as one stream of ${counted(chunks, 'chunk')}, so ${largest}.`;
}

const NEVER_STREAMS =
  'A list with both a limit and a selector is read in pages, even from an etcd that can stream.';

function readingText(run: Run, total: TotalEntry, reads: readonly RunRequest[]): string[] {
  const hasLimit = Number(run.query.limit) > 0;
  if (total.streamed) return [streamText(run, total, reads)];

  if (reads.some(({ error }) => error?.code === 'replyTooLarge')) {
    const next = total.error ? '' : ', so this tool read smaller ones';
    return [`A page was larger than the byte budget${next}. An API server has no such budget.`];
  }

  const noStream =
    total.refusedStreams && !isOnSnapshot(run) ? 'This etcd has no RangeStream.' : '';
  if (!hasLimit) {
    const size = bytesText(total.largestReplyBytes);
    const isOneReply = reads.filter(({ keys }) => keys > 0).length === 1;
    const text = `Without a limit or a stream, ${etcdSent(run)} all keys in one reply of ${size}.`;
    return [isOneReply ? text : '', noStream];
  }

  const why = selectorsOf(run).length > 0 && reads.length > 1 ? NEVER_STREAMS : noStream;
  return [...pagesText(run, total, reads), why];
}

function cacheText(run: Run): string {
  if (run.phase !== 'done') return '';

  const filled = isOnSnapshot(run)
    ? 'The cache was filled from the snapshot file.'
    : 'The cache lists from etcd when it starts, and then watches for changes.';
  return `The local watch cache answered this run from memory. ${filled}`;
}

/** Explains the inferred bars of a list through an API server, if they grow. */
function workedOutText(run: Run): string {
  if (run.isWorkingOut || !hasGrown(run, barsOf(run))) return '';
  return `etcd cannot filter by ${filterName(run)}. While too few objects match, a server without a watch cache asks etcd again for twice as many keys, up to ${thousands(MAX_PAGE_KEYS)}.`;
}

/** Explains a run's pages in a paragraph, without the figures of its plan. Empty while the list runs, and if it read nothing. */
export function whyRun(run: Run): string {
  const { total } = run;
  if (isRunning(run) || !total) return '';
  if (isServed(total)) return workedOutText(run);
  if (total.servedBy === 'watchcache') return cacheText(run);

  const reads = listReads(run);
  if (total.servedBy === 'mixed') {
    return 'The watch cache answered some pages of this run, and etcd the others.';
  }

  if (reads.length === 0 || total.examined === 0) return '';

  if (reads.every(({ operation }) => operation === 'get')) {
    return 'The name selects one key, so only that key was read.';
  }

  const sentences = [matchRateText(completePages(run)), ...readingText(run, total, reads)];
  if (isOnSnapshot(run)) sentences.unshift(ON_SNAPSHOT);
  return sentences.filter((text) => text !== '').join(' ');
}
