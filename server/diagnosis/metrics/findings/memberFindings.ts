/** Judges etcd's own metrics: a slow disk, slow peers, and changes of leader. */
import { shareText } from '#common/text/figures';
import { counted, thousands } from '#common/text/numbers';
import { shortened } from '#common/text/shorten';
import { duration } from '#common/text/time';
import type { Histogram, ScrapedMember } from '#engine/scrape/storage/etcdMetrics';
import type { Delay } from '#engine/scrape/names/storageRoles';
import type { ResourceItem } from '#protocol/reports/metrics';
import type { Card, Table } from '#protocol/reports/report';
import { sortBySeverity } from '#diagnosis/questions/verdict';
import {
  estimated,
  measured,
  numberColumn,
  tableOf,
  textColumn,
} from '#protocol/reportLayout/table';
import { findTrouble, judgeRoom } from '#diagnosis/usage/describeTrouble';
import type { MetricsFinding } from '../model';

interface Limit {
  readonly title: string;
  readonly noun: string;
  /** The advised limit for the 99th percentile. */
  readonly adviceMs: number;
  readonly alertMs: number;
  readonly nextStep: string;
}

const FASTER_DISK = 'Give etcd a faster disk, which no other program uses.';

/** The advice is from https://etcd.io/docs/latest/faq/, and the alerts from etcd's `contrib/mixin`. */
const LIMITS: Readonly<Record<Delay, Limit>> = {
  fsync: {
    title: "etcd's disk is slow",
    noun: 'fsync',
    adviceMs: 10,
    alertMs: 500,
    nextStep: FASTER_DISK,
  },
  commit: {
    title: "etcd's disk is slow",
    noun: 'commit',
    adviceMs: 25,
    alertMs: 250,
    nextStep: FASTER_DISK,
  },
  peer: {
    title: "etcd's members reach each other slowly",
    noun: 'round trip',
    adviceMs: 150,
    alertMs: 150,
    nextStep: 'Check the network between the members, and their CPU.',
  },
};
const PERCENTILE_SHARE = 0.01;
/** Fewer slow ones than this prove no lasting delay: a start or one pause of etcd explains them. */
const MIN_SLOW = 5;
/** etcd alerts at this many changes in 15 minutes. We take it per hour, since a mean hides bursts. */
const MANY_CHANGES = 4;
/** etcd's default heartbeat interval and election timeout. */
const HEARTBEAT_MS = 100;
const ELECTION_MS = 1000;

type Found = Omit<Card, 'when' | 'basis'> & Partial<Pick<Card, 'basis'>>;

function judgeDelay({ delays }: ScrapedMember, delay: Delay): Found[] {
  const { title, noun, adviceMs, alertMs, nextStep } = LIMITS[delay];
  const { meanMs = NaN, above = [], count = 0 } = delays[delay] ?? {};
  const areFew = (share: number): boolean => Math.round(share * count) < MIN_SLOW;
  const exceeded = (limit: number) =>
    above.find(({ ms, share }) => ms >= limit && share > PERCENTILE_SHARE && !areFew(share));
  const bucket = exceeded(alertMs) ?? exceeded(adviceMs);

  // A few very slow samples can lift the mean, which then proves no lasting delay.
  const isMeanOfFew = areFew(1) || above.some(({ ms, share }) => ms < meanMs && areFew(share));
  const typicalMs = isMeanOfFew ? NaN : meanMs;
  if (bucket === undefined && !(typicalMs > adviceMs)) return [];

  const figures = [
    Number.isNaN(meanMs) ? '' : `${noun}s take ${duration(meanMs)} on average`,
    bucket ? `${shareText(bucket.share, 1)} of ${noun}s took over ${duration(bucket.ms)}` : '',
    `99 % should take under ${duration(adviceMs)}`,
  ].filter((figure) => figure !== '');
  const severity = exceeded(alertMs) !== undefined || typicalMs > alertMs ? 'error' : 'warning';
  return [{ severity, title, figures, nextStep }];
}

/** The highest bucket bound of a histogram that some durations certainly exceeded. */
const slowest = (histogram: Histogram | undefined) =>
  histogram?.above.findLast(({ share }) => share > 0);

/** Finds fsyncs that are too rare for the percentile, but outlast an election. */
function judgeStalls(member: ScrapedMember): Found[] {
  const { above = [], count = 0 } = member.delays.fsync ?? {};
  const worst = slowest(member.delays.fsync);
  if (worst === undefined || worst.ms < ELECTION_MS || judgeDelay(member, 'fsync').length > 0) {
    return [];
  }

  const figures = [...new Set([above.find(({ ms }) => ms >= HEARTBEAT_MS) ?? worst, worst])].map(
    ({ ms, share }) =>
      `${thousands(Math.round(share * count))} of ${counted(count, 'fsync')} took over ${duration(ms)}`,
  );
  const title = 'Writes to disk stalled, which can cost etcd its leader';
  const nextStep = 'Check the disk, and whether etcd or its machine was paused.';
  return [{ severity: 'warning', title, figures, nextStep }];
}

function judgeDatabase({ cluster }: ScrapedMember): Found[] {
  const trouble = cluster && findTrouble(cluster, false);
  if (trouble === undefined) return [];

  const { severity, title, figures, nextStep, basis } = trouble;
  return [{ severity, title, figures, nextStep, basis }];
}

type Bucket = Histogram['above'][number];

/** Whether a histogram has its total, and a bucket that passes the test. */
const hasBucket = (histogram: Histogram | undefined, test: (bucket: Bucket) => boolean): boolean =>
  histogram?.hasTotal === true && histogram.above.some(test);

/** Whether the metrics settle the 99th percentile of a delay: it is either slow, or within etcd's advice. */
function hasPercentile(member: ScrapedMember, delay: Delay): boolean {
  if (judgeDelay(member, delay).length > 0) return true;

  const histogram = member.delays[delay];
  const { adviceMs } = LIMITS[delay];

  // etcd's bounds double, so the first one above the advice is below twice the advice.
  const isProof = ({ ms, share }: Bucket): boolean =>
    ms < 2 * adviceMs && share <= PERCENTILE_SHARE;
  const isMeanSlow = (histogram?.meanMs ?? 0) > adviceMs;
  return hasBucket(histogram, isProof) && !isMeanSlow;
}

/** Whether the metrics settle the slowest fsyncs: they are either a finding, or too short to outlast an election. */
function hasFsyncTail(member: ScrapedMember): boolean {
  const hasFinding = judgeDelay(member, 'fsync').length > 0 || judgeStalls(member).length > 0;
  const isProof = ({ ms, share }: Bucket): boolean => ms < 2 * ELECTION_MS && share === 0;
  return hasFinding || hasBucket(member.delays.fsync, isProof);
}

/** Names what the metrics lack to judge a delay: its histogram, some buckets, or enough samples. */
function missingDelayText(member: ScrapedMember, delay: Delay): string {
  const { noun, adviceMs } = LIMITS[delay];
  const histogram = member.delays[delay];
  if (histogram === undefined) return `the time of any ${noun}`;

  const lacksOnlyTail = hasPercentile(member, delay);
  const hasLowBucket = hasBucket(histogram, ({ ms }) => ms < 2 * adviceMs);
  if (lacksOnlyTail || !hasLowBucket) return `all buckets of ${noun}s`;

  const { count, meanMs } = histogram;
  const mean = meanMs > 0 ? ` took ${duration(meanMs)} on average` : '';
  return `enough ${noun}s to judge (${thousands(count)}${mean})`;
}

/** Names what an all-clear needs, and a member's metrics lack. */
export function missingFigures(member: ScrapedMember): string[] {
  const { delays, hasLeader, leaderChanges, cluster } = member;
  const missing: string[] = [];
  const knowsFsyncs = hasPercentile(member, 'fsync') && hasFsyncTail(member);
  if (!knowsFsyncs) missing.push(missingDelayText(member, 'fsync'));
  if (!hasPercentile(member, 'commit')) missing.push(missingDelayText(member, 'commit'));

  // The only member of a cluster has no round trips.
  const hasPeers = delays.peer !== undefined;
  if (hasPeers && !hasPercentile(member, 'peer')) missing.push(missingDelayText(member, 'peer'));
  if (hasLeader === undefined || leaderChanges === undefined) missing.push('the leader');
  const knowsRoom = cluster !== undefined && judgeRoom(cluster) !== 'unknown';
  if (!knowsRoom) missing.push("the database's size and quota");
  return missing;
}

function judgeLeader(member: ScrapedMember): Found[] {
  const { hasLeader, hasRestarted, leaderChanges = 0, seconds = 0 } = member;
  const figures = leaderChanges > 0 ? [`${counted(leaderChanges, 'change')} of leader`] : [];
  if (hasLeader === false) {
    const nextStep =
      'A leader election needs a quorum. Check that most members are running, and can reach each other.';
    return [{ severity: 'error', title: 'etcd has no leader', figures, nextStep }];
  }

  if (hasRestarted) {
    const nextStep = 'Look in its log for why it stopped.';
    const title = 'A member of etcd restarted between the scrapes';
    return [{ severity: 'warning', title, figures, nextStep }];
  }

  if (leaderChanges < MANY_CHANGES * Math.max(1, seconds / 3600)) return [];

  const nextStep = 'Look for a slow disk, a slow network or restarts of members.';
  return [{ severity: 'warning', title: 'etcd often changes its leader', figures, nextStep }];
}

/** Words the time that a member's counters cover. */
function spanText({ isBetween, seconds }: ScrapedMember): string {
  const span = isBetween ? 'between the scrapes' : 'since etcd started';
  if (seconds === undefined) return span;
  return `${span} (${isBetween ? '' : 'at least '}${duration(1000 * seconds)})`;
}

/** One finding for each kind of trouble, with the figures of the worst member. */
export function memberFindings(members: readonly ScrapedMember[]): MetricsFinding[] {
  const judges = [
    ...(['fsync', 'commit', 'peer'] as const).map((delay) => ({
      judge: (member: ScrapedMember) => judgeDelay(member, delay),
      weigh: (member: ScrapedMember) => member.delays[delay]?.meanMs ?? 0,
    })),
    { judge: judgeStalls, weigh: (member: ScrapedMember) => slowest(member.delays.fsync)?.ms ?? 0 },
    {
      judge: judgeDatabase,
      weigh: ({ cluster }: ScrapedMember) => cluster?.databases[0]?.sizeBytes ?? 0,
    },
    { judge: judgeLeader, weigh: (member: ScrapedMember) => member.leaderChanges ?? 0 },
  ];
  const judged = judges.flatMap(({ judge, weigh }) =>
    members
      .toSorted((a, b) => weigh(b) - weigh(a))
      .flatMap((member) => judge(member).map((found) => ({ ...found, member }))),
  );
  const all = sortBySeverity(judged);
  return all
    .filter(({ title }, i) => all.findIndex((each) => each.title === title) === i)
    .map(({ member, ...card }) => {
      const when = `${members.length > 1 ? `${shortened(member.name)}, ` : ''}${spanText(member)}`;
      const sentence = `${card.title}: ${[...card.figures, when].join('; ')}.`;
      const about = { kind: 'etcd', program: 'etcd', server: '', resource: '' } as const;
      return { basis: 'measured', ...card, ...about, when, sentence, advice: [card.nextStep] };
    });
}

export const memberTable = (members: readonly ScrapedMember[]): Table<ResourceItem> =>
  tableOf(members, {
    title: 'Members of etcd',
    columns: [
      textColumn('Member', ({ name }) => shortened(name)),
      numberColumn('Mean fsync', ({ delays }) => measured(delays.fsync?.meanMs, duration)),
      numberColumn('Slowest fsync', ({ delays }) =>
        estimated(slowest(delays.fsync)?.ms, duration, '>'),
      ),
      numberColumn('Mean commit', ({ delays }) => measured(delays.commit?.meanMs, duration)),
      numberColumn('Slowest peer', ({ delays }) => measured(delays.peer?.meanMs, duration)),
      numberColumn('Leader changes', ({ leaderChanges }) => measured(leaderChanges, thousands)),
    ],
    item: () => ({ resource: null, standsOut: true, stored: null }),
  });
