/** How fast the server answered, and how many requests failed or were throttled. */
import { shareText } from '../../common/text/figures';
import { counted, thousands } from '../../common/text/numbers';
import { duration } from '../../common/text/time';
import type { HealthCheck } from '../../protocol/report';
import { REQUEST_TIMEOUT_MS } from '../audit/log/timeLimit';
import { symptomsOf, type Cause } from './causes';
import { wasServed, type CountedRow, type RequestOutcome, type Traffic } from './model';
import { isForOneObject, showsPace, slowLimitMs } from './pace';
import { countOf } from './periods';
import { isExpectedRefusal } from './statedCauses';
import { serverShare, type Symptom } from './symptoms';
import { AFFECTED, OBJECTIVE_MS, RISE } from './tuning';

/** A server whose typical answer for one object takes this long is not fast. */
const MAX_FAST_MS = 200;

/** Whether so many requests are slow that the 99th percentile is. A single one may be chance. */
export const isInTail = (count: number, of: number): boolean =>
  count > Math.max(1, AFFECTED.share * of);

/** `dropped` are the requests that a full table has no traffic for. */
export function checkHealth(
  all: readonly Traffic[],
  dropped: readonly CountedRow[],
  causes: readonly Cause<Traffic>[],
  lacksFailures: boolean,
): HealthCheck[] {
  const traffic = all.filter(({ isSlowOnly }) => isSlowOnly !== true);
  const symptoms = causes.flatMap(symptomsOf);
  const rows = [...traffic.flatMap((each) => each.rows), ...dropped];
  const checks = [checkSpeed(traffic, symptoms)];
  if (causes.length === 0) checks.push(...checkTails(traffic));
  if (causes.some((cause) => cause.kind === 'restart' && cause.gap !== undefined))
    checks.push({ status: 'trouble', text: 'silent for a while' });
  if (!rows.some(({ status }) => status > 0))
    return [...checks, { status: 'unknown', text: 'failures unknown' }];
  const total = countOf(rows);
  const check = (fate: string, ...outcomes: RequestOutcome[]): HealthCheck => {
    const isSuch = ({ outcome }: CountedRow): boolean => outcomes.includes(outcome);
    const count = countOf(rows.filter(isSuch));
    const isTrouble =
      count > AFFECTED.share * total ||
      symptoms.some(
        ({ kind, affected }) => kind !== 'slow' && affected.some((each) => each.rows.some(isSuch)),
      );
    const share = shareText(count, total);
    if (isTrouble) return { status: 'trouble', text: `${thousands(count)} ${fate} (${share})` };
    const text = `${count === 0 ? 'none' : share} ${fate}`;
    return lacksFailures
      ? { status: 'unknown', text: `${text} in these rows` }
      : { status: 'healthy', text };
  };
  const failures = check('failed', 'failed', 'lost');
  const isInDoubt = failures.status !== 'trouble' && traffic.some(outlastsTimeLimit);
  checks.push(isInDoubt ? PROBABLY_CUT_OFF : failures, check('throttled', 'throttled'));
  // Healthy programs get 404 and 409 all the time.
  const reported = new Set(
    symptoms
      .filter(({ kind }) => kind === 'refused')
      .flatMap(({ affected }) => affected.map((each) => each.traffic)),
  );
  const expected = traffic
    .filter((each) => !reported.has(each))
    .flatMap((each) => each.rows.filter((row) => isExpectedRefusal(each, row)));
  const denied =
    countOf(rows.filter(({ status }) => status === 401 || status === 403)) - countOf(expected);
  if (denied > Math.max(AFFECTED.count, AFFECTED.share * total))
    checks.push({
      status: 'trouble',
      text: `${thousands(denied)} denied with 401 or 403 (${shareText(denied, total)})`,
    });
  return checks;
}

/** The server logs 200 for a list that it cuts off. No input shows whether its limit was raised. */
const outlastsTimeLimit = ({ kind, rows }: Traffic): boolean =>
  kind === 'list' && rows.some((row) => wasServed(row) && row.ms / row.timed >= REQUEST_TIMEOUT_MS);

const PROBABLY_CUT_OFF: HealthCheck = {
  status: 'unknown',
  text: `lists over ${REQUEST_TIMEOUT_MS / 1000} s were probably cut off`,
};

/** Judges speed by requests for one object, since the time of a list depends on its size. */
function checkSpeed(
  traffic: readonly Traffic[],
  symptoms: readonly Symptom<Traffic>[],
): HealthCheck {
  const ms = medianMs(traffic.filter(isForOneObject).flatMap(({ rows }) => rows.filter(showsPace)));
  if (ms === undefined) return { status: 'unknown', text: 'answer time unknown' };
  const worstOf = (wanted: Symptom<Traffic>['kind'], minMs: number): number =>
    symptoms
      .filter(({ kind, meanMs }) => kind === wanted && meanMs >= minMs)
      .reduce((most, { meanMs }) => Math.max(most, meanMs), 0);
  // A request that fails only after seconds was slow too.
  const worstMs = worstOf('slow', 0) || worstOf('failing', OBJECTIVE_MS.object);
  const hasPeak = worstMs >= RISE * ms;
  const isSlow = ms >= MAX_FAST_MS || worstMs >= Math.min(ms, slowLimitMs(0));
  return {
    status: isSlow ? 'trouble' : 'healthy',
    text: `answers in ${duration(ms)}${hasPeak ? `, but some in ${duration(worstMs)}` : ''}`,
  };
}

/** Finds slow and cut-off requests that are too few for an incident, and that the median hides. */
function checkTails(traffic: readonly Traffic[]): HealthCheck[] {
  const lists = traffic.filter(({ kind }) => kind === 'list');
  const isCutOff = ({ outcome, status, timed }: CountedRow): boolean =>
    outcome === 'lost' && status === 200 && timed > 0;
  const cutOff = countOf(lists.flatMap(({ rows }) => rows.filter(isCutOff)));
  const lateText = (some: readonly Traffic[], limitMs: number, noun: string): string => {
    const served = some.flatMap((each) => {
      const share = serverShare(each);
      return each.rows.filter(wasServed).map((row) => ({ ...row, ms: share * row.ms }));
    });
    const late = countOf(served.filter(({ ms, timed }) => timed > 0 && ms / timed >= limitMs));
    return isInTail(late, countOf(served))
      ? `${counted(late, noun)} took over ${duration(limitMs)}`
      : '';
  };
  return [
    cutOff > 0 ? `${counted(cutOff, 'list')} cut off at the time limit, but logged with 200` : '',
    lateText(traffic.filter(isForOneObject), OBJECTIVE_MS.object, 'request'),
    lateText(lists, OBJECTIVE_MS.list, 'list'),
  ].flatMap((text) => (text === '' ? [] : { status: 'trouble', text }));
}

/** The median duration. Each request counts with the mean of its row. */
function medianMs(rows: readonly CountedRow[]): number | undefined {
  const means = rows
    .map(({ ms, timed }) => ({ ms: ms / timed, count: timed }))
    .sort((a, b) => a.ms - b.ms);
  let left = countOf(means) / 2;
  return means.find(({ count }) => (left -= count) <= 0)?.ms;
}
