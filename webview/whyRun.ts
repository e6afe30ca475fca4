/** Explains the cost of a run from its own requests, and derives the inputs of an estimate. */
import { rateText } from '../server/common/text/figures';
import { bytesText, counted, thousands } from '../server/common/text/numbers';
import type { GivenCost } from '../server/protocol/explain';
import { listCost } from '../server/protocol/listCost';
import type { TotalEntry } from '../server/protocol/model';
import { isServed } from '../server/protocol/served';
import { MAX_PAGE_SIZE } from './chartLayout';
import { isRunning, type Run, type RunRequest } from './run';
import { listReads, selectorsOf } from './runPages';
import { objectsText } from './totalsText';
import { whyServed } from './whyServed';

const percent = (part: number, whole: number): string => rateText(part / whole, 2);

/** After Resume some keys were checked twice, and skipped objects were never compared. */
const hasExactRate = (run: Run, { returned }: TotalEntry): boolean =>
  run.unreadable.length === 0 &&
  (run.past || listReads(run).reduce((sum, read) => sum + read.matched, 0) === returned);

function matchRateText(run: Run, total: TotalEntry): string {
  const { examined, returned } = total;
  const selectors = selectorsOf(run).join(' and ');
  if (run.unreadable.length > 0) return 'Unreadable objects were read and then skipped.';
  if (selectors === '') return 'Without a selector, no key is read and then dropped.';
  if (!hasExactRate(run, total)) return `etcd cannot filter by ${selectors}.`;
  if (returned >= examined) return `Every object checked matches ${selectors}.`;
  const checked = `the ${objectsText(examined, run)} checked`;
  const by = run.query.labelSelector.trim() === '' ? 'field' : 'label';
  const rate = percent(returned, examined);
  const share = returned === 0 ? 'None' : 2 * returned < examined ? `Only ${rate}` : rate;
  return `${share} of ${checked} match ${selectors}, and etcd cannot filter by ${by}.`;
}

function growthText(run: Run, total: TotalEntry, reads: readonly RunRequest[]): string {
  const limit = Number(run.query.limit);
  const size = thousands(limit);
  const growth =
    2 * limit > MAX_PAGE_SIZE
      ? 'So the pages grew'
      : 'So each page was twice as large as the one before';
  if (reads.slice(1).some((read) => read.limit === limit)) {
    return `${growth}, while fewer than ${size} had matched. After every ${size} matches, the sizes started again at ${size}.`;
  }
  if (run.phase !== 'done') return `${growth}, until the list was interrupted.`;
  return `${growth}, until ${total.returned < limit ? 'no keys were left' : `${size} had matched`}.`;
}

function pagesText(run: Run, total: TotalEntry, reads: readonly RunRequest[]): string[] {
  const limit = Number(run.query.limit);
  const grew = reads.some((read) => read.limit > limit);
  const size = thousands(limit);
  if (!grew) {
    if (reads.length === 1) return run.phase === 'done' ? ['The list ended after one page.'] : [];
    const isCapped = limit >= MAX_PAGE_SIZE && selectorsOf(run).length > 0;
    const cap = `Pages of ${thousands(MAX_PAGE_SIZE)} keys or more do not grow.`;
    return [`Each request asked for ${size} keys.`, isCapped ? cap : ''];
  }
  const fixed = total.naiveRequests ?? 0;
  const hasSaved = fixed > listCost(total).requests;
  const unused = total.fetched - total.examined;
  return [
    growthText(run, total, reads),
    reads.some((read) => read.limit === MAX_PAGE_SIZE)
      ? `Pages stop growing at ${thousands(MAX_PAGE_SIZE)} keys.`
      : '',
    hasSaved ? `Fixed pages of ${size} would have taken ${counted(fixed, 'request')}.` : '',
    unused > 0 && run.phase === 'done'
      ? `${hasSaved ? 'In return, doubling' : 'Doubling'} read ${counted(unused, 'key')} more than needed.`
      : '',
  ];
}

function streamText(total: TotalEntry, reads: readonly RunRequest[]): string {
  const chunks = reads[0]?.chunkSizes?.length ?? reads[0]?.chunks ?? 0;
  if (reads.length === 1 && chunks <= 1) return 'etcd sent the keys as a stream of one chunk.';
  const largest = `no reply was larger than ${bytesText(total.largestReplyBytes)}`;
  if (reads.length > 1) return `etcd answered with streams, so ${largest}.`;
  return `etcd sent the keys as one stream of ${counted(chunks, 'chunk')}, so ${largest}.`;
}

function readingText(run: Run, total: TotalEntry, reads: readonly RunRequest[]): string[] {
  if (total.streamed) return [streamText(total, reads)];
  const noStream = total.refusedStreams ? 'This etcd has no RangeStream.' : '';
  if (!(Number(run.query.limit) > 0)) {
    const size = bytesText(total.largestReplyBytes);
    return [`Without a limit or a stream, etcd sent all keys in one reply of ${size}.`, noStream];
  }
  if (reads.some(({ error }) => error?.code === 'replyTooLarge')) {
    const text =
      'A page was larger than the byte budget, so this tool read smaller ones. An API server would not.';
    return [text];
  }
  const isFiltered = selectorsOf(run).length > 0 && reads.length > 1;
  const neverStreams = 'A list with both a limit and a selector is never streamed.';
  return [...pagesText(run, total, reads), isFiltered ? neverStreams : noStream];
}

/** Empty while the list runs, and if it read nothing. */
export function whyRun(run: Run): string {
  const { total } = run;
  if (isRunning(run) || !total) return '';
  if (isServed(total)) return whyServed(run, total);
  if (total.servedBy === 'watchcache') {
    return `The watch cache answered this run: it checked ${objectsText(total.evaluated, run)} in memory. The cache read them from etcd when it started.`;
  }
  const reads = listReads(run);
  if (total.servedBy === 'mixed') {
    return 'The watch cache answered some pages of this run, and etcd the others.';
  }
  if (reads.length === 0 || total.examined === 0) return '';
  if (reads.every(({ operation }) => operation === 'get')) {
    return 'The name selects one key, so etcd read only that key.';
  }
  const sentences = [matchRateText(run, total), ...readingText(run, total, reads)];
  return sentences.filter((text) => text !== '').join(' ');
}

/** How many keys the list ranges over; undefined if the run does not show it. */
function keysInRange(run: Run, total: TotalEntry): number | undefined {
  const count = listReads(run)[0]?.keysInRange;
  if (count !== undefined) return count;
  // A resumed run has examined some keys twice.
  if (run.before !== null && total.examined !== total.returned) return undefined;
  if (total.continue === '') return total.examined;
  return total.remainingItemCount === null ? undefined : total.examined + total.remainingItemCount;
}

/** The inputs of an estimate; undefined unless etcd served the run from its start without a failure. */
export function givenByRun(run: Run): GivenCost | undefined {
  const { total } = run;
  const isWhole = run.phase === 'done' && run.query.continueToken === '';
  if (!total || !isWhole || total.servedBy !== undefined) return undefined;
  const keys = keysInRange(run, total);
  const reads = listReads(run);
  const fetched = reads.reduce((sum, read) => sum + read.keys, 0);
  if (keys === undefined || fetched === 0 || !hasExactRate(run, total)) return undefined;
  const size = reads.reduce((sum, read) => sum + read.bytes, 0) / fetched;
  const rate = percent(total.returned, total.examined).replace(' ', '');
  return {
    keys: String(keys),
    matchRate: selectorsOf(run).length === 0 ? '' : rate,
    objectSize: `${Math.round(size)}B`,
    clustered: false,
  };
}
