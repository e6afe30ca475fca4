/** An audit report of one hour in 60 buckets, for tests of its page. */
import type {
  AuditEpisode,
  AuditFigures,
  AuditFinding,
  AuditProgram,
  AuditReport,
} from '#protocol/reports/audit';
import type { AuditPageReport } from '#protocol/reports/auditPage';
import { pageReport } from '#diagnosis/audit/layOutAudit';
import { gatherFacts } from '#explain/facts/gatherFacts';

export const START = Date.UTC(2026, 2, 9, 10);
export const MINUTE = 60_000;
const LENGTH = 60;

const figures = (load: number, requests: number, throttled = 0): AuditFigures => ({
  requests,
  writes: 0,
  throttled,
  refused: 0,
  unfinished: 0,
  load,
  seconds: load,
  etcdReads: 0,
  etcdKeys: null,
  etcdBytes: null,
  sentBytes: null,
  scanned: null,
});

/** It sends one request a minute, from minute `first` on. */
function program(name: string, seconds: number, first = 0, throttled = 0): AuditProgram {
  const each = (value: number) => Array.from({ length: LENGTH }, (_, i) => (i < first ? 0 : value));
  const minutes = LENGTH - first;
  const sums = figures(seconds * minutes, minutes, throttled * minutes);
  const row = { ...sums, verb: 'list', resource: 'pods', isWorstCase: false, mostWritten: null };
  return {
    ...sums,
    name,
    program: name,
    agents: [`${name}/1.0`],
    users: [`system:serviceaccount:ops:${name}`],
    addresses: ['10.0.0.7'],
    userCount: 1,
    addressCount: 3,
    from: START + first * MINUTE,
    to: START + LENGTH * MINUTE,
    buckets: {
      load: each(seconds),
      requests: each(1),
      throttled: each(throttled),
      writes: each(0),
      refused: each(0),
      unfinished: each(0),
    },
    rows: [
      {
        ...row,
        request: `list pods -A -l owner=${name}`,
        uri: `/api/v1/pods?labelSelector=owner%3D${name}`,
        hasQuery: name !== 'victim',
        servedBy: 'watch cache',
        advice: `Use an informer in ${name}.`,
      },
    ],
    moreRows: 2,
  };
}

const tracedList = (caller: string) => ({
  caller,
  request: `list pods -A -l owner=${caller}`,
  rates: { before: 0, during: 2 },
});

/** An incident that is about the list of `caller`. Its times are in minutes. */
export function entry(
  caller: string,
  rank: number,
  minutes: readonly (readonly [number, number])[],
  change: Partial<AuditEpisode> = {},
): AuditEpisode {
  const times = minutes.map(([from, to]) => ({
    since: START + from * MINUTE,
    until: START + to * MINUTE,
  }));
  return {
    kind: 'incident',
    severity: 'error',
    rank,
    since: times[0]?.since ?? null,
    until: times[0]?.until ?? null,
    count: times.length,
    times,
    isOngoing: false,
    effect: 'answers took 2 s',
    cause: `${caller} lists Pods`,
    findings: [rank],
    requests: [tracedList(caller)],
    ...change,
  };
}

export const PLAIN_FACT = {
  kind: 'burst',
  severity: 'note',
  effect: '',
  findings: [],
} as const;

/** Four incidents, of which one comes back, a plain fact, a habit, and a finding without an entry. */
export function eventfulAudit(): AuditReport {
  const audit = finishedAudit();
  const callers = ['crawler', 'agent-1', 'agent-2', 'agent-3', 'agent-4', 'victim'];
  const findings = callers.map((caller): AuditFinding => ({
    ...audit.findings[0]!,
    caller,
    title: `Card of ${caller}`,
    trace: { measure: 'load', requests: [tracedList(caller)] },
    ...(caller === 'victim' && { causedBy: 'crawler' }),
  }));
  const episodes = [
    entry('agent-1', 1, [[2, 4]]),
    entry('agent-3', 3, [
      [10, 12],
      [50, 52],
    ]),
    entry('agent-5', 5, [[15, 18]], PLAIN_FACT),
    entry('agent-2', 2, [[22, 24]]),
    entry('crawler', 0, [[30, 45]]),
    entry('agent-4', 4, [[0, 60]], { kind: 'habit', severity: 'warning', effect: '' }),
  ];
  return { ...audit, findings, episodes };
}

/** `culprit` appears in every kind of text. */
export function finishedAudit(culprit = 'crawler'): AuditReport {
  const headline = `${culprit} loads the API server most.`;
  const finding = {
    kind: 'apiServerLoad',
    severity: 'warning',
    title: `${culprit} lists Pods every minute`,
    when: 'since 10:30 UTC, ongoing',
    figures: ['30 lists (none before)', '80 % of the load'],
    nextStep: `Change ${culprit}.`,
    auditIDs: [],
    basis: 'measured',
    isOngoing: false,
    episodes: [],
    changes: [],
    program: culprit,
    caller: culprit,
    summary: headline,
    evidence: [`${culprit} sent 30 lists.`],
    since: START + 30 * MINUTE,
    until: START + 60 * MINUTE,
    isFromStart: false,
    advice: { change: `Change ${culprit}.`, saves: 'It saves 29 lists.', sideEffect: '' },
    uri: '/api/v1/pods',
    trace: { measure: 'load', requests: [tracedList(culprit)] },
  } as const;
  const small = Array.from({ length: 10 }, (_, i) => program(`agent-${i}`, 0.1));
  return {
    headline,
    from: START,
    to: START + LENGTH * MINUTE,
    status: 'trouble',
    health: [{ status: 'healthy', text: 'typical get or write 8.0 ms' }],
    blindSpots: [],
    total: figures(210, 690, 60),
    findings: [
      finding,
      {
        ...finding,
        kind: 'throttled',
        trace: { measure: 'throttled', requests: [tracedList('victim')] },
        title: `Throttled beside ${culprit}`,
        summary: `Throttled beside ${culprit}.`,
      },
    ],
    episodes: [entry(culprit, 0, [[30, 60]], { findings: [0, 1] })],
    moreEpisodes: 0,
    timeline: { start: START, bucketMs: MINUTE, length: LENGTH },
    programs: [program(culprit, 4, 30), program('victim', 0.5, 0, 1), ...small],
    skipped: [{ file: `${culprit}.log`, reason: 'unreadable lines', count: 4 }],
    warnings: [`${culprit}.log: skipped 4 unreadable lines.`],
    notes: [`This assumes Kubernetes 1.37 for ${culprit}.`],
    isAnonymized: false,
  };
}

export const auditReport = (
  report = finishedAudit(),
  scope: Partial<Pick<AuditPageReport, 'isNarrowed' | 'cluster'>> = {},
): AuditPageReport =>
  pageReport({ report, facts: gatherFacts([]) }, { isNarrowed: false, cluster: null, ...scope });
