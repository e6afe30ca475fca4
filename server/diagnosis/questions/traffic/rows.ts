/** Selects and adds up counted rows. */
import { sum } from '#common/collections/sum';
import type { CountedRow, RequestOutcome, Traffic } from '../model';
export const wasServed = ({ outcome }: CountedRow): boolean => outcome === 'served';

export const withOutcome = (rows: readonly CountedRow[], ...any: RequestOutcome[]): CountedRow[] =>
  rows.filter(({ outcome }) => any.includes(outcome));

export const rowsOf = (groups: readonly Pick<Traffic, 'rows'>[]): CountedRow[] =>
  groups.flatMap(({ rows }) => rows);

/** Whether the request got 5xx, timed out, or has no end. A 429 or another 4xx is not a failure. */
export const hasFailed = ({ outcome }: CountedRow): boolean =>
  outcome === 'failed' || outcome === 'lost';

/** Whether a row states a fault in the server or in something that it calls, so that its senders are victims. */
export function blamesServer({ stated }: Pick<CountedRow, 'stated'>): boolean {
  const fault = stated?.reason.fault;
  return fault !== undefined && fault !== 'client' && fault !== 'flowControl';
}

/** Whether the requests got 429, and state no other reason than flow control. */
export const isFlowControlRejection = ({ outcome, stated }: CountedRow): boolean =>
  outcome === 'throttled' && (stated === undefined || stated.reason.fault === 'flowControl');

export function countOf(rows: readonly Pick<CountedRow, 'count'>[]): number {
  let total = 0;
  for (const { count } of rows) total += count;
  return total;
}

export const totalMs = (rows: readonly CountedRow[]): number => sum(rows.map(({ ms }) => ms));

/** The mean duration of the requests; NaN if none has one, so that any comparison with it fails. */
export const meanMs = (rows: readonly CountedRow[]): number =>
  totalMs(rows) / sum(rows.map(({ timed }) => timed));

/** The median duration. Each request counts with the mean of its row. */
export function medianMs(rows: readonly CountedRow[]): number | undefined {
  const means = rows
    .map(({ ms, timed }) => ({ ms: ms / timed, count: timed }))
    .sort((a, b) => a.ms - b.ms);
  let left = countOf(means) / 2;
  for (const { ms, count } of means) {
    left -= count;
    if (left <= 0) return ms;
  }

  return undefined;
}

/** `meanMs` of one row. */
export const msPerRequest = ({ ms, timed }: CountedRow): number => ms / timed;

/** Whether `part` is more than half of `whole`. Without `whole`, `part` is a share from 0 to 1. */
export const isMost = (part: number, whole = 1): boolean => part > whole / 2;
export const isHalfOrMore = (part: number, whole = 1): boolean => part >= whole / 2;
export const isMostOf = (part: readonly CountedRow[], all: readonly CountedRow[]): boolean =>
  isMost(countOf(part), countOf(all));
