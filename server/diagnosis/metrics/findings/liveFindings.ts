/** The findings that only a live server shows: failed checks, outages, and requests that do not end. */
import { sum } from '#common/collections/sum';
import { counted, thousands } from '#common/text/numbers';
import { asSentence, upperFirst } from '#common/text/sentences';
import { duration } from '#common/text/time';
import { utcClock } from '#common/text/utcTime';
import type { InFlight, RequestSample } from '#engine/scrape/live/requestsInFlight';
import type {
  ServerHealth,
  ServerOutage,
  ServerReadiness,
  SlowRequest,
} from '#engine/scrape/live/serverHealth';
import type { HealthCheck } from '#protocol/reports/report';
import { listText } from '#diagnosis/questions/wording/kindsText';
import { sortBySeverity } from '#diagnosis/questions/verdict';
import { reasonOfCheck } from '#diagnosis/reasons/findReason';
import { unknownReadiness } from '../blindSpots';
import { inFlightText, sampleText } from './describeSample';
import { headlineOf } from './findings';
import type { MetricsFinding } from '../model';
import type { MetricsReport } from '../reportModel';

const MAX_NAMED_CHECKS = 3;
/** After a shorter outage, only single requests have failed. */
const MIN_DOWN_MS = 3000;
const API_SERVER = { kind: 'apiServer', program: 'kube-apiserver', severity: 'error' } as const;

type Live = Omit<MetricsFinding, 'server' | 'resource'>;

/** Adds a live server's findings to the counters'. A failed check or an outage ranks above them, slow requests below. */
export function withLiveFindings(
  ofCounters: readonly MetricsFinding[],
  health: ServerHealth | undefined,
): MetricsFinding[] {
  const live = health === undefined ? [] : findLive(health);
  const check = live.find(({ basis }) => basis === 'stated');

  // A failed check replaces a finding about the same part, and a guess about the server.
  const isReplaced = ({ kind, basis }: MetricsFinding): boolean =>
    kind === check?.kind || (basis === 'guessed' && (kind === 'etcd' || kind === 'apiServer'));
  const kept = check === undefined ? ofCounters : ofCounters.filter((each) => !isReplaced(each));
  const isDown = check !== undefined || health?.outage !== undefined;
  return sortBySeverity(isDown ? [...live, ...kept] : [...kept, ...live]);
}

/** The verdict on a reading that is still running, or that ended without its last scrapes. */
export function judgeWithoutCounters(
  health: ServerHealth,
  sample: RequestSample | undefined,
): Pick<MetricsReport, 'status' | 'health' | 'blindSpots' | 'verdict'> {
  const { readiness, outage, stalled, whyIncomplete } = health;
  const findings = findLive(health);
  const blindSpots = [
    whyIncomplete === undefined
      ? 'Its load is not known yet.'
      : `The load is not judged: ${whyIncomplete}.`,
    ...unknownReadiness(health).map(({ sentence }) => sentence),
  ];
  const sentences =
    findings.length === 0 ? [readinessText(readiness), ...blindSpots] : [headlineOf(findings)];

  // These two findings have named the requests in flight.
  if (outage === undefined && stalled.length === 0) sentences.push(sampleText(sample));
  return {
    status: findings.length > 0 ? 'trouble' : 'unknown',
    health: checkReadiness(health),
    blindSpots,
    verdict: { headline: sentences.join(' ').trim(), findings, notes: [] },
  };
}

function findLive({ readiness, outage, stalled, slowest }: ServerHealth): MetricsFinding[] {
  const notReady = readiness.failures > 0 ? describeNotReady(readiness) : undefined;
  const down = outage && describeOutage(outage);
  const waits: Live[] = [];
  if (stalled.length > 0) waits.push(describeStalled(stalled));
  if (slowest !== undefined) waits.push(describeSlow(slowest));
  const [first, ...rest] = [notReady, down, ...waits].filter((each) => each !== undefined);
  if (first === undefined) return [];

  // The waits are evidence of the first finding, not faults of their own.
  const proof = rest.filter((each) => each !== down).map(({ sentence }) => sentence);
  const findings: Live[] = [{ ...first, evidence: [...(first.evidence ?? []), ...proof] }];
  if (down !== undefined && down !== first) findings.push(down);
  return findings.map((each) => ({ ...each, server: '', resource: '' }));
}

/** Says whether the API server is ready. Empty before the first answer of `/readyz`. */
export function readinessText(readiness: ServerReadiness): string {
  if (readiness.failures > 0) return describeNotReady(readiness).sentence;
  return readiness.answers > 0 ? 'The API server is ready.' : '';
}

const READ_LOG = "Look for the check's name in the API server's log, which has the reason.";

function describeNotReady(readiness: ServerReadiness): Live {
  const { isReady, answers, failures, failedChecks, failedAt = 0 } = readiness;
  const stated = failedChecks.map(reasonOfCheck).find((each) => each !== undefined);
  const named = failedChecks.slice(0, MAX_NAMED_CHECKS);
  if (failedChecks.length > named.length) named.push(`${failedChecks.length - named.length} more`);
  const checks = `${failedChecks.length > 1 ? 'checks' : 'check'} ${listText(named)}`;
  const state = isReady === true ? 'was not ready for a while' : 'is not ready';
  const found = {
    ...API_SERVER,
    basis: 'stated',
    title: `The API server ${state}`,
    when: `${isReady === true ? 'at' : 'since'} ${utcClock(failedAt)} UTC`,
    figures: [
      `${checks} failed`,
      `${thousands(failures)} of ${counted(answers, 'answer')} of /readyz`,
    ],
    nextStep: READ_LOG,
    sentence: `The API server ${state}: its ${checks} failed.`,
    evidence: [
      `/readyz first failed at ${utcClock(failedAt)} UTC (${thousands(failures)} of ${counted(answers, 'answer')}).`,
    ],
    advice: [READ_LOG],
  } as const;
  if (stated === undefined) return found;

  const { id, fault, title, meaning, advice, nextStep = advice } = stated.reason;
  return {
    ...found,
    ...(fault === 'etcd' && { kind: 'etcd', program: 'etcd' }),
    reason: id,
    title: upperFirst(title(stated.name)),
    nextStep,
    evidence: [`${asSentence(title(stated.name))} ${meaning}`, ...found.evidence],
    advice: [advice],
  };
}

/** Words an outage by its length: it has not ended, it was only a moment, or it lasted. */
function outageWords({
  at,
  ms,
  path,
}: ServerOutage): Pick<Live, 'severity' | 'title' | 'when' | 'sentence'> {
  const time = `${utcClock(at)} UTC`;
  if (ms === undefined) {
    return {
      severity: 'error',
      title: 'The API server stopped answering',
      when: `since ${time}`,
      sentence: `The API server stopped answering at ${time}.`,
    };
  }

  if (ms < MIN_DOWN_MS) {
    return {
      severity: 'warning',
      title: 'The API server did not answer for a moment',
      when: `at ${time}`,
      sentence: `Our request for ${path} failed at ${time}, but the API server answered again.`,
    };
  }

  return {
    severity: 'error',
    title: `The API server did not answer for ${duration(ms)}`,
    when: `at ${time}`,
    sentence: `The API server did not answer for ${duration(ms)}, from ${time}.`,
  };
}

/** Words the finding about our own failed requests, with the requests that were in flight just before. */
function describeOutage(outage: ServerOutage): Live {
  const { failedRequests, error, before } = outage;
  const { severity, title, when, sentence } = outageWords(outage);
  const inFlight =
    before?.length === 0
      ? 'The last samples show no request in flight.'
      : before && `In flight just before: ${inFlightText(before)}.`;
  const figures = [`${thousands(failedRequests)} of our requests failed`];
  if (before?.length) figures.push(`before it: ${inFlightText(before.slice(0, 1))}`);
  return {
    ...API_SERVER,
    severity,
    title,
    when,
    figures,
    nextStep: 'Check whether it restarted or ran out of memory, and the network in front of it.',
    basis: 'measured',
    sentence: `${sentence} ${inFlight ?? ''}`.trim(),
    evidence: [
      error === undefined
        ? `${thousands(failedRequests)} of our requests got no answer.`
        : `${thousands(failedRequests)} of our requests failed; the first: ${error}.`,
    ],
    advice: [
      'Check whether the API server restarted or ran out of memory, and the load balancer and the network in front of it.',
    ],
  };
}

function describeStalled(stalled: readonly InFlight[]): Live {
  const count = sum(stalled.map((each) => each.count));
  const oldest = stalled.reduce((ms, { ageMs }) => Math.max(ms, ageMs), 0);
  return {
    ...API_SERVER,
    basis: 'measured',
    title: 'Requests are stalled in the API server',
    when: '',
    figures: [counted(count, 'request'), `for up to ${duration(oldest)}`],
    nextStep: "Find what they wait for in the traces of the API server's log.",
    sentence: `${counted(count, 'request')} are stalled in the API server, for up to ${duration(oldest)}: ${inFlightText(stalled)}.`,
    evidence: ["The wait of a stalled request does not count as its client's load."],
    advice: [
      "Find what they wait for, such as etcd or a webhook, in the traces of the API server's log.",
    ],
  };
}

const describeSlow = ({ path, ms, isAnswered }: SlowRequest): Live => ({
  ...API_SERVER,
  basis: 'measured',
  title: 'The API server answers slowly',
  when: '',
  figures: [`${path}: ${isAnswered ? 'answered after' : 'no answer in'} ${duration(ms)}`],
  nextStep: 'Check the CPU and the memory of the API server, etcd, and your network.',
  sentence: `Our own request for ${path} ${isAnswered ? 'was answered only after' : 'got no answer in'} ${duration(ms)}.`,
  evidence: ['A healthy server begins to answer it within a second or two.'],
  advice: ['Check the CPU and the memory of the API server, etcd, and your network to the server.'],
});

/** The part of the health line that only a live server shows. */
export function checkReadiness(health: ServerHealth | undefined): HealthCheck[] {
  if (health === undefined) return [];

  const { readiness, outage } = health;
  if (outage !== undefined && outage.ms === undefined) {
    return [{ status: 'trouble', text: 'API server does not answer' }];
  }

  if (readiness.answers === 0) return [{ status: 'unknown', text: 'readiness unknown' }];

  const notReady = readiness.isReady === true ? 'was not ready' : 'not ready';
  const check = (part: string, hasFailed: boolean): HealthCheck =>
    hasFailed
      ? { status: 'trouble', text: `${part} ${notReady}` }
      : { status: 'healthy', text: `${part} ready` };
  const isEtcd = (name: string): boolean => reasonOfCheck(name)?.reason.fault === 'etcd';
  const hasEtcdFailed = readiness.failedChecks.some(isEtcd);
  return [
    check('API server', readiness.failures > 0),
    hasEtcdFailed || readiness.hasEtcdPassed === true
      ? check('etcd', hasEtcdFailed)
      : { status: 'unknown', text: 'etcd not checked' },
  ];
}
