/** Finds the minutes whose totals are far above those around them. */
import { sum } from '#common/collections/sum';
import { findRises, splitAtPauses } from '#diagnosis/questions/traffic/episodes';
import type { CountedRow, Period } from '#diagnosis/questions/model';
import { datesOf, quantile, rowsWithin, widened } from '#diagnosis/questions/traffic/periods';
import { countOf } from '#diagnosis/questions/traffic/rows';
import { AFFECTED, CALM_BEFORE_MS, CALM_QUANTILE, OBJECTIVE_MS } from '#diagnosis/questions/tuning';
import type { TotalsMeasure, TotalsRow } from '../log/forms/totalsRow';
import { MEASURE_COLUMNS } from '../query/totals';

/** The highest value of a period, and the median of the periods around. Or no request at all. */
export type Sign =
  | { readonly measure: TotalsMeasure; readonly peak: number; readonly usual: number }
  | { readonly measure: 'silence' };

export interface Standout extends Period {
  readonly signs: readonly Sign[];
  /** Something other than the number or the time of the requests stands out. */
  readonly hasSymptom: boolean;
  /** The summed duration of the period's requests. */
  readonly ms: number;
}

const MEASURES = Object.keys(MEASURE_COLUMNS) as TotalsMeasure[];

const within = (totals: readonly TotalsRow[], { since, until }: Period): TotalsRow[] =>
  totals.filter(({ start }) => start >= since && start <= until);

/** Drops a few requests long before or after all others, as from a wrong clock: the gap is no outage. */
function withoutStrays(totals: readonly TotalsRow[]): readonly TotalsRow[] {
  const periods = totals.map((row) => ({ row, since: row.start, until: row.start + row.lengthMs }));
  const runs = splitAtPauses(periods, CALM_BEFORE_MS).map((run) => run.map(({ row }) => row));
  const isBusy = (run: readonly TotalsRow[]): boolean =>
    sum(run.map(({ requests }) => requests)) >= AFFECTED.count;
  return runs.slice(Math.max(0, runs.findIndex(isBusy)), runs.findLastIndex(isBusy) + 1).flat();
}

/** Finds the periods in which a total rises or requests stop. Takes the totals of one result, sorted by time. */
export function findStandouts(all: readonly TotalsRow[]): Standout[] {
  const totals = withoutStrays(all);
  const bucketMs = totals[0]?.lengthMs ?? 0;
  const marked = [
    ...MEASURES.flatMap((measure) =>
      risesOf(totals, measure).map((rise) => ({ ...rise, measure })),
    ),
    ...findSilences(totals).map((gap) => ({ ...gap, measure: 'silence' as const })),
  ];
  return splitAtPauses(marked.sort((a, b) => a.since - b.since)).map((run) => {
    const since = run[0].since;
    const period = { since, until: Math.max(...run.map(({ until }) => until)) };
    const own = within(totals, period);
    const around = within(totals, widened(period, Math.max(CALM_BEFORE_MS, bucketMs))).filter(
      ({ start }) => start < since || start > period.until,
    );
    const signs = [...MEASURES, 'silence' as const]
      .filter((measure) => run.some((each) => each.measure === measure))
      .map((measure): Sign => {
        if (measure === 'silence') return { measure };

        const peak = Math.max(...own.map((row) => row[measure]));
        return { measure, peak, usual: quantile(around.map((row) => row[measure])) ?? 0 };
      });
    const hasSymptom = signs.some(({ measure }) => measure !== 'requests' && measure !== 'ms');
    return { ...period, signs, hasSymptom, ms: sum(own.map(({ ms }) => ms)) };
  });
}

/**
 * Finds where a total rises. Closes gaps and lifts dips to the calm load first, or the periods next
 * to them would look like rises.
 */
function risesOf(totals: readonly TotalsRow[], measure: TotalsMeasure): Period[] {
  const bucketMs = totals[0]?.lengthMs ?? 0;

  // A rise needs a count, so time counts as the slow answers that would fill it.
  const counts = totals.map((row) => row[measure] / (measure === 'ms' ? OBJECTIVE_MS.object : 1));
  const isLoad = measure === 'requests' || measure === 'ms';

  // The first and the last period may be incomplete.
  const calm = isLoad ? (quantile(counts.slice(1, -1), CALM_QUANTILE) ?? 0) : 0;
  const rows = counts.map((each, i): CountedRow => {
    // Start at bucket 1: a time of 0 means that a row has no time.
    const [first, last] = [(i + 1) * bucketMs, (i + 2) * bucketMs - 1];
    const count = Math.max(calm, each);
    return { outcome: 'served', status: 0, timed: 0, ms: 0, count, first, last };
  });
  const span = { bucketMs, times: datesOf(rows) };
  const startOf = (at: number): number => totals[Math.floor(at / bucketMs) - 1]?.start ?? 0;
  const used = rows.filter(({ count }) => count > 0);
  return findRises(used, span)
    .filter((rise) => countOf(rowsWithin(rows, rise, span)) >= AFFECTED.count)
    .map(({ since, until }) => ({ since: startOf(since), until: startOf(until) + bucketMs - 1 }));
}

/** Finds periods without a row. A gap after a nearly idle period is chance, and is skipped. */
const findSilences = (totals: readonly TotalsRow[]): Period[] =>
  totals.flatMap(({ start, lengthMs, requests }, i) => {
    const [since, next] = [start + lengthMs, totals[i + 1]?.start ?? 0];

    // An outage may begin early in a period.
    const before = Math.max(requests, totals[i - 1]?.requests ?? 0);
    return next > since && before >= AFFECTED.count ? [{ since, until: next - 1 }] : [];
  });
