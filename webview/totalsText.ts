/** What a list cost, in the texts of the totals. */
import {
  amplification,
  bytes,
  counted,
  duration,
  rowCountText,
  thousands,
  visible,
} from '../server/protocol/format';
import { listCost, notCountedText } from '../server/protocol/listCost';
import { isRunning, ownReadsOf, progressOf, type Progress, type Run } from './run';

export interface TotalsText {
  readonly fetched: string;
  readonly evaluated: string;
  readonly returned: string;
  readonly amplification: string;
  readonly cost: string;
  readonly naive: string;
}

const phases: Readonly<Record<Run['phase'], string>> = {
  running: 'running',
  stopping: 'stopping',
  stopped: 'stopped',
  failed: '',
  done: '',
};

const served = {
  etcd: '',
  watchcache: 'served from the watch cache',
  mixed: 'served partly from the watch cache',
} as const;

export const countingText = 'Counting keys…';

const phaseText = ({ phase }: Run, counting: boolean): string =>
  counting ? countingText : phases[phase];

const joined = (parts: readonly string[]): string =>
  parts.filter((part) => part !== '').join(' · ');

/** While a list runs its requests are the source; its totals once they are known. */
function countsOf(run: Run): Omit<Progress, 'bytes'> & { readonly evaluated: string } {
  const live = progressOf(run);
  const { total } = run;
  if (isRunning(run) || !total) return { ...live, evaluated: isRunning(run) ? '…' : '–' };
  const { fetched, returned } = total;
  return { ...listCost(total), fetched, returned, evaluated: thousands(total.evaluated) };
}

function costText(run: Run, counting: boolean): string {
  const { total } = run;
  const counts = countsOf(run);
  const revision = total?.resourceVersion ?? null;
  return joined([
    served[total?.servedBy ?? 'etcd'],
    counted(counts.requests, 'request'),
    bytes(progressOf(run).bytes),
    duration(counts.durationMs),
    revision === null ? '' : `revision ${revision}`,
    total?.streamed ? 'streamed' : '',
    // Last, so that nothing moves when it goes.
    phaseText(run, counting),
  ]);
}

/** @param counting Whether what another read would bring is being counted. */
export function totalsText(run: Run, counting = false): TotalsText {
  const { total } = run;
  const counts = countsOf(run);
  // A watch cache scans objects in memory, not in etcd.
  const isCached = total?.servedBy === 'watchcache';
  const naive = isRunning(run) || isCached ? null : (total?.naiveRequests ?? null);
  return {
    fetched: thousands(counts.fetched),
    evaluated: counts.evaluated,
    returned: thousands(counts.returned),
    amplification: isCached ? '–' : (amplification(counts.fetched, counts.returned) ?? '–'),
    cost: costText(run, counting),
    naive: naive === null ? '' : `With a fixed page size: ${counted(naive, 'request')}`,
  };
}

/** Our size samples and refused streams, which the sentence leaves out; empty if none. */
export const ownReadsText = (run: Run): string => notCountedText(ownReadsOf(run));

/** `100 Pods`, `1 Pod`. Without a kind, `100 widgets`, `1 object`; of a prefix, keys. */
function objectsText(count: number, { columns, kind, query }: Run): string {
  if (kind) return visible(counted(count, kind.one, kind.many));
  if (query.resource.startsWith('/')) return counted(count, 'key');
  const [resource = ''] = (columns?.resource ?? query.resource).trim().split('.');
  return count === 1 || resource === ''
    ? counted(count, 'object')
    : `${thousands(count)} ${resource}`;
}

/** `100 Pods took 7 requests · 12,700 keys read · 24.8 MB · 312 ms`; it grows while the list runs. */
export function sentenceOf(run: Run): string {
  const { requests, fetched, returned, durationMs } = countsOf(run);
  const what = objectsText(returned, run);
  const made = counted(requests, 'request');
  const isCached = run.total?.servedBy === 'watchcache';
  return joined([
    isRunning(run) ? `${what} so far · ${made}` : `${what} took ${made}`,
    isCached ? 'served from the watch cache' : `${counted(fetched, 'key')} read`,
    bytes(progressOf(run).bytes),
    duration(durationMs),
    run.phase === 'running' ? '' : phases[run.phase],
  ]);
}

/** How many rows there are, and whether more follow. */
export function rowsText(run: Run): string {
  const count = run.past ? (run.total?.returned ?? 0) : run.rowCount;
  const rows = counted(count, 'row');
  if (isRunning(run)) return run.follow ? `${rows} · loading` : `${rows} so far`;
  if (run.past) return `${rows} · from history (${run.connection})`;
  if (run.failure || run.phase === 'stopped') return `${rows} · partial`;
  const { query, total } = run;
  const remaining = total?.continue ? total.remainingItemCount : 0;
  return rowCountText(count, remaining, query.continueToken !== '');
}
