/** How fast the server answered, and how many requests failed or were throttled. */
import { perSecondText, shareText } from '#common/text/figures';
import { counted, thousands } from '#common/text/numbers';
import { duration } from '#common/text/time';
import type { HealthCheck } from '#protocol/reports/report';
import { REQUEST_TIMEOUT_MS } from '#diagnosis/audit/log/timeLimit';
import { isOutage, symptomsOf, type Cause } from './causes';
import { slowMeanMs } from './symptoms/contrast';
import type { CountedInput, CountedRow, Traffic } from './model';
import { isForOneObject, showsLatency } from './traffic/latency';
import { countOf, hasFailed, medianMs, msPerRequest, rowsOf, wasServed } from './traffic/rows';
import { isExpectedRefusal } from './symptoms/statedCauses';
import { serverShare, type Symptom } from './symptoms/symptoms';
import { AFFECTED, MIN_SLOW_MS, OBJECTIVE_MS, RISE } from './tuning';

/** A server whose typical answer for one object takes this long is not fast. */
const MAX_FAST_MS = 200;

/** Whether so many requests are slow that the 99th percentile is. A single one may be chance. */
export const isInTail = (count: number, total: number): boolean =>
  count > Math.max(1, AFFECTED.share * total);

/** Formats a count as the input had it. The values of a query result may have been multiplied by `scale`. */
export const unscaledText = (count: number, scale: number): string =>
  scale > 1 ? perSecondText(count / scale) : thousands(count);

/**
 * The checks of a report's health line. `otherRows` belong to no `Traffic`: a log's table was full, or a
 * scrape's requests went to an aggregated API. `mayLackFailures` says that failed ones may be missing.
 * The rows' counts are `scale` times those of the input.
 */
export function checkHealth(
  input: Pick<CountedInput, 'traffic' | 'singleRequests'>,
  otherRows: readonly CountedRow[],
  causes: readonly Cause[],
  mayLackFailures: boolean,
  scale = 1,
): HealthCheck[] {
  const traffic = input.traffic.filter(({ isSlowOnly }) => isSlowOnly !== true);
  const own = new Set(input.traffic);
  const symptoms = causes.flatMap(symptomsOf).flatMap((each) => partOf(each, own));
  const rows = [...rowsOf(traffic), ...otherRows];
  const recounted = symptoms.map((each) => ({ ...each, meanMs: slowMeanMs(each, input) }));
  const checks = [checkSpeed(traffic, recounted)];

  // Slowness, failures and outages already show as trouble. Any other cause says nothing of the tails.
  const isSlowOrFailing = symptoms.some(({ kind }) => kind === 'slow' || kind === 'failing');
  if (causes.some(isOutage)) checks.push({ status: 'trouble', text: 'silent for a while' });
  else if (!isSlowOrFailing) checks.push(...checkTails(traffic));
  if (!rows.some(({ status }) => status > 0)) {
    return [...checks, { status: 'unknown', text: 'failures unknown' }];
  }

  const total = countOf(rows);
  const reportedErrors = rowsOf(symptoms.filter(({ kind }) => kind !== 'slow'));
  const probeRows = rowsOf(traffic.filter(({ kind }) => kind === 'healthCheck'));
  const requestsText = (count: number): string =>
    scale > 1 ? `${unscaledText(count, scale)} requests` : counted(count, 'request');
  const checkErrors = (verb: string, isError: (row: CountedRow) => boolean): HealthCheck => {
    const count = countOf(rows.filter(isError));
    const share = shareText(count, total);
    const probes = countOf(probeRows.filter(isError));
    const ofProbes =
      probes > 0 ? `, including ${counted(Math.ceil(probes / scale), 'health check')}` : '';
    if (count > AFFECTED.share * total || reportedErrors.some(isError)) {
      return { status: 'trouble', text: `${requestsText(count)} ${verb} (${share})${ofProbes}` };
    }

    const text = count === 0 ? `no requests ${verb}` : `${share} of requests ${verb}`;
    return mayLackFailures
      ? { status: 'unknown', text: `${text} in these rows` }
      : { status: 'healthy', text };
  };

  const failures = checkErrors('failed', hasFailed);
  const isInDoubt = failures.status !== 'trouble' && traffic.some(outlastsTimeLimit);
  checks.push(isInDoubt ? PROBABLY_CUT_OFF : failures);
  checks.push(checkErrors('throttled', ({ outcome }) => outcome === 'throttled'));

  // Of the other 4xx, only denials count: healthy programs get 404 and 409 all the time.
  const denials = rows.filter(({ status }) => status === 401 || status === 403);
  const denied = countOf(denials) - countExpectedRefusals(traffic, symptoms);
  if (denied > Math.max(AFFECTED.count, AFFECTED.share * total)) {
    const text = `${requestsText(denied)} denied with 401 or 403 (${shareText(denied, total)})`;
    checks.push({ status: 'trouble', text });
  }

  return checks;
}

/** The part of a symptom that this traffic suffered, which may be that of one caller. */
function partOf(symptom: Symptom, own: ReadonlySet<Traffic>): Symptom | [] {
  const [first, ...others] = symptom.affected.filter(({ traffic }) => own.has(traffic));
  if (first === undefined) return [];

  const affected = [first, ...others] as const;
  return { ...symptom, affected, rows: affected.flatMap(({ rows }) => rows) };
}

/** Counts Kubernetes' own refusals in a terminating namespace, unless a finding is about them. */
function countExpectedRefusals(all: readonly Traffic[], symptoms: readonly Symptom[]): number {
  const refused = symptoms.flatMap(({ kind, affected }) => (kind === 'refused' ? affected : []));
  const reported = new Set(refused.map(({ traffic }) => traffic));
  const others = all.filter((traffic) => !reported.has(traffic));
  return countOf(others.flatMap((each) => each.rows.filter((row) => isExpectedRefusal(each, row))));
}

/**
 * Whether a served list reached the default time limit. The server cuts off a list at its time limit,
 * but logs 200. No input shows if that limit was raised.
 */
const outlastsTimeLimit = ({ kind, rows }: Traffic): boolean =>
  kind === 'list' && rows.some((row) => wasServed(row) && msPerRequest(row) >= REQUEST_TIMEOUT_MS);

const PROBABLY_CUT_OFF: HealthCheck = {
  status: 'unknown',
  text: `lists over ${REQUEST_TIMEOUT_MS / 1000} s were probably cut off`,
};

/** Judges speed by requests for one object, since the time of a list depends on its size. */
function checkSpeed(traffic: readonly Traffic[], symptoms: readonly Symptom[]): HealthCheck {
  const ms = medianMs(rowsOf(traffic.filter(isForOneObject)).filter(showsLatency));
  if (ms === undefined) return { status: 'unknown', text: 'latency unknown' };

  const maxMeanMs = (wanted: Symptom['kind'], minMs: number): number =>
    symptoms
      .filter(({ kind, meanMs }) => kind === wanted && meanMs >= minMs)
      .reduce((most, { meanMs }) => Math.max(most, meanMs), 0);

  // A request that fails only after seconds was slow too.
  const worstMs = maxMeanMs('slow', 0) || maxMeanMs('failing', OBJECTIVE_MS.object);
  const hasPeak = worstMs >= RISE * ms;

  // The median is high, or a symptom is at least as slow as the median or as `MIN_SLOW_MS`.
  const isSlow = ms >= MAX_FAST_MS || worstMs >= Math.min(ms, MIN_SLOW_MS);
  let text = `typical get or write ${duration(ms)}`;
  if (hasPeak) text += `, but ${duration(worstMs)} for some requests`;
  else if (worstMs > 0 && isSlow && ms < MAX_FAST_MS) text += ', but some requests are slow';
  return { status: isSlow ? 'trouble' : 'healthy', text };
}

/** Finds slow and cut-off requests that are too few for an incident, and that the median hides. */
function checkTails(traffic: readonly Traffic[]): HealthCheck[] {
  const lists = traffic.filter(({ kind }) => kind === 'list');
  const isCutOff = ({ outcome, status, timed }: CountedRow): boolean =>
    outcome === 'lost' && status === 200 && timed > 0;
  const cutOff = countOf(rowsOf(lists).filter(isCutOff));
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
