/** Says whether etcd refuses writes or soon will, and what we could not see of that. */
import {
  DEFAULT_QUOTA,
  findLimit,
  findNearLimit,
  FULL,
  NEARLY_FULL,
  shareOfLimit,
  type Provider,
} from '#common/cluster/databaseLimit';
import { shareText } from '#common/text/figures';
import { bytesText } from '#common/text/numbers';
import {
  hasAlarm,
  type Cluster,
  type ClusterMember,
  type DatabaseUsage,
} from '#protocol/reports/etcdUsage';
import type { Card, HealthCheck, Severity } from '#protocol/reports/report';

/** `partial`: the members that we read have room, and the others may have none. */
type Room = 'tight' | 'unknown' | 'partial' | 'enough';

export const isUnread = ({ endpoint }: ClusterMember): boolean => endpoint === undefined;

const lacksMember = (members: readonly ClusterMember[]): boolean =>
  members.some((member) => isUnread(member) || member.isUnlisted);

export function judgeRoom({ databases, members, isKine }: Cluster): Room {
  // etcd's limits do not apply to kine's database.
  if (isKine) return 'unknown';

  const isTight = ({ sizeBytes, quotaBytes }: DatabaseUsage): boolean =>
    quotaBytes === undefined
      ? findNearLimit(sizeBytes) !== undefined
      : sizeBytes >= NEARLY_FULL * quotaBytes;
  if (databases.some(isTight)) return 'tight';

  if (databases.length === 0 || databases.some(({ quotaBytes }) => quotaBytes === undefined)) {
    return 'unknown';
  }

  return members.length === 0 || lacksMember(members) ? 'partial' : 'enough';
}

/** A smaller database is not worth the risk of a repair: this is 5 % of etcd's default quota. */
const MIN_REPAIRED_BYTES = 100_000_000;

/** Whether every member is known to be small and healthy, so that nothing needs compacting, defragmenting or deleting. */
export function needsNoRepair(cluster: Cluster): boolean {
  const { databases, members, alarms, memberErrors = [] } = cluster;
  const isSmall = databases.every(({ sizeBytes }) => sizeBytes < MIN_REPAIRED_BYTES);
  const isKnown = databases.length > 0 && !lacksMember(members);
  const isHealthy = alarms.length + memberErrors.length === 0 && judgeRoom(cluster) !== 'tight';
  return isSmall && isKnown && isHealthy;
}

/** Whether a database's size limit is known: its quota, its provider's, or etcd's default if it fits within that. */
export const hasKnownLimit = (
  { sizeBytes, quotaBytes }: Pick<DatabaseUsage, 'sizeBytes'> & Partial<DatabaseUsage>,
  provider?: Provider,
): boolean => {
  const limit = findLimit(sizeBytes, provider);
  return quotaBytes !== undefined || (provider ? limit !== undefined : limit === DEFAULT_QUOTA);
};

function findFullest({ databases }: Cluster) {
  return databases
    .map(({ sizeBytes, quotaBytes }) => {
      const limit = quotaBytes === undefined ? findNearLimit(sizeBytes) : undefined;
      return { sizeBytes, limit, share: sizeBytes / (quotaBytes ?? limit?.bytes ?? Infinity) };
    })
    .toSorted((a, b) => b.share - a.share || b.sizeBytes - a.sizeBytes)[0];
}

function fullestText(cluster: Cluster): string {
  const fullest = findFullest(cluster);
  return fullest?.limit === undefined
    ? `${shareText(fullest?.share ?? 0, 1)} of its quota`
    : `${shareOfLimit(fullest.sizeBytes, fullest.limit)} (its own quota is unknown)`;
}

/** The severity for a database file near its limit, by the share of the limit that it fills. */
export const severityOfShare = (share: number): Severity => (share >= FULL ? 'error' : 'warning');

export interface Trouble extends Omit<Card, 'when'> {
  /** The start of the verdict. */
  readonly clause: string;
  /** etcd lacks room, so whatever takes the space is the cause. */
  readonly lacksRoom: boolean;
}

/** Describes etcd's alarm, or a database that is nearly full. Undefined if etcd works and has room. */
export function findTrouble(cluster: Cluster, isSnapshot: boolean): Trouble | undefined {
  const names = alarmNames(cluster).join(' and ');
  const room = judgeRoom(cluster);
  const { share = 0, limit } = findFullest(cluster) ?? {};
  const fullness = fullestText(cluster);
  const full = {
    figures: room === 'unknown' ? [] : [fullness],
    nextStep: 'Save a snapshot. Then compact, defragment, and find what fills etcd.',
    lacksRoom: true,
  };
  if (names === '') {
    if (room !== 'tight') return undefined;

    const title = `etcd ${limit === undefined ? 'is' : 'seems'} nearly full`;
    const basis = limit === undefined ? 'measured' : 'guessed';
    const clause = `etcd is at ${fullness}`;
    return { ...full, title, clause, severity: severityOfShare(share), basis };
  }

  const clause = isSnapshot
    ? `etcd had the alarm ${names} when this file was saved`
    : `etcd refuses writes (alarm ${names})`;
  const alarm = { ...full, clause, severity: 'error', basis: 'stated' } as const;
  if (hasAlarm(cluster.alarms, 'CORRUPT')) {
    const title = `etcd ${isSnapshot ? 'had' : 'has'} raised its corruption alarm`;
    const nextStep =
      "Copy every member's data directory, then replace the corrupt member. Disarm the alarm last.";
    const figures = findRaisers('CORRUPT', cluster).map((member) => `raised by ${member}`);
    return { ...alarm, title, figures, nextStep, lacksRoom: false };
  }

  // A snapshot shows only the past, so it cannot say whether etcd has room now.
  if (isSnapshot) return { ...alarm, title: 'etcd was full' };
  if (names !== 'NOSPACE' || room === 'unknown') return { ...alarm, title: 'etcd refuses writes' };

  if (room === 'tight') {
    return {
      ...alarm,
      title: 'etcd is full',
      clause: 'etcd is full and refuses writes (alarm NOSPACE)',
    };
  }

  return {
    ...alarm,
    // NOSPACE stays on after space is freed, until somebody disarms it.
    title: `etcd refuses writes, although ${room === 'enough' ? 'it has' : 'the members that were read have'} room`,
    clause:
      room === 'enough'
        ? `etcd refuses writes because the alarm NOSPACE is left over: it is at only ${fullness}`
        : `${clause}, although what was read is at only ${fullness}`,
    nextStep: room === 'enough' ? 'Disarm the alarm.' : 'Defragment all members, then disarm it.',
    lacksRoom: false,
  };
}

export const alarmNames = ({ alarms }: Cluster): string[] => [
  ...new Set(alarms.map(({ alarm }) => alarm)),
];

/** Names the members that raised an alarm, such as `member 8e9e (10.0.0.5:2379)`. Empty if they are unknown. */
function findRaisers(name: string, { alarms, members }: Cluster): string[] {
  const raisers = alarms
    .filter(({ alarm, memberId }) => alarm === name && memberId !== '')
    .map(({ memberId }) => {
      const endpoint = members.find(({ id }) => id === memberId)?.endpoint;
      return endpoint === undefined ? memberId : `${memberId} (${endpoint})`;
    });
  if (raisers.length === 0) return [];
  return [`${raisers.length === 1 ? 'member' : 'members'} ${raisers.join(', ')}`];
}

export const alarmText = (name: string, cluster: Cluster): string =>
  [`alarm ${name}`, ...findRaisers(name, cluster)].join(' on ');

/** The health check for the size of the database file. `fullness` is undefined if the limit is unknown. */
export function checkFile(
  bytes: number,
  fullness: string | undefined,
  isTight: boolean,
): HealthCheck {
  const text = `database ${bytesText(bytes)}, ${fullness ?? 'limit unknown'}`;
  if (fullness === undefined) return { status: 'unknown', text };
  return { status: isTight ? 'trouble' : 'healthy', text };
}

export function checkCluster(cluster: Cluster): HealthCheck[] {
  const checks = alarmNames(cluster).map((name): HealthCheck => ({
    status: 'trouble',
    text: alarmText(name, cluster),
  }));
  const [fullest, room] = [findFullest(cluster), judgeRoom(cluster)];
  const fullness = room === 'unknown' ? undefined : fullestText(cluster);
  return fullest ? [...checks, checkFile(fullest.sizeBytes, fullness, room === 'tight')] : checks;
}

/** Says what is unknown about an alarm, such as members that were not read, in clauses for the end of the verdict. */
export function describeAlarmGaps(cluster: Cluster, isSnapshot: boolean): string[] {
  const { alarms, members } = cluster;
  if (isSnapshot || alarms.length === 0) return [];

  const unread = members.filter(isUnread).map(({ id }) => id);
  const alarmed = unread.filter((id) => alarms.some(({ memberId }) => memberId === id));
  const room = hasAlarm(alarms, 'CORRUPT') ? undefined : judgeRoom(cluster);
  const named = (ids: readonly string[]): string =>
    `${ids.length === 1 ? 'member' : 'members'} ${ids.join(', ')}`;
  const clauses: string[] = [];
  if (alarmed.length > 0) {
    clauses.push(`the alarm belongs to ${named(alarmed)}, which this report did not read`);
  }

  if (room === 'partial') {
    const others = unread.length > 0 ? named(unread) : 'other members';
    clauses.push(`${others} may still be full: give the endpoints of all members to check`);
  }

  if (room === 'unknown') {
    clauses.push(
      'its quota is unknown: if every file is well below it, disarming the alarm is enough',
    );
  }

  return clauses;
}
