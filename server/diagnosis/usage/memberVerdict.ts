/** Judges the files of etcd's members, from `etcdctl endpoint status` or etcd's own metrics. */
import { shareText } from '#common/text/figures';
import { bytesText } from '#common/text/numbers';
import { asSentence } from '#common/text/sentences';
import type { Cluster } from '#protocol/reports/etcdUsage';
import type { Advice, Finding, HealthCheck, Status } from '#protocol/reports/report';
import { describeFreeSpace } from './describeCause';
import { checkCluster, findTrouble, judgeRoom, needsNoRepair } from './describeTrouble';
import { findFreeSpace } from './findCauses';
import { planMaintenance } from './maintenance';

export interface MemberVerdict {
  readonly sentence: string;
  readonly status: Status;
  readonly health: readonly HealthCheck[];
  readonly findings: readonly Finding[];
}

const NO_LEADER: Finding = {
  severity: 'error',
  title: 'etcd has no leader',
  when: '',
  basis: 'stated',
  figures: [],
  nextStep:
    'A leader election needs a quorum. Check that most members are running, and can reach each other.',
  summary: 'etcd has no leader, so it refuses writes.',
  evidence: [],
  advice: [],
};

const DISARM: Advice = {
  text: 'This input cannot show alarms, so list them. If NOSPACE is the only one, allow writes again with "etcdctl alarm disarm". That clears every alarm, so never run it with CORRUPT.',
  commands: ['etcdctl alarm list'],
};

type Members = Cluster & { readonly lacksLeader: boolean; readonly lacksFiles: boolean };

export function judgeMembers(cluster: Members): MemberVerdict {
  const files = judgeFiles(cluster);
  if (!cluster.lacksLeader) return files;

  return {
    sentence: `${NO_LEADER.summary} ${files.sentence}`,
    status: 'trouble',
    health: [{ status: 'trouble', text: 'no leader' }, ...files.health],
    findings: [NO_LEADER, ...files.findings],
  };
}

/** Judges the members' database files by their alarms, their quota and their free space. */
function judgeFiles(cluster: Members): MemberVerdict {
  const trouble = findTrouble(cluster, false);
  const space = findFreeSpace(cluster.databases);
  const isSmall = needsNoRepair(cluster) && !cluster.lacksFiles;
  const described = space && describeFreeSpace(space);
  const free = described && isSmall ? { ...described, ...described.withoutRepair } : described;
  const health = checkCluster(cluster);
  const isUnknown = judgeRoom(cluster) === 'unknown';
  const quietStatus = isUnknown ? 'unknown' : 'healthy';
  const status = trouble ? 'trouble' : quietStatus;
  const card = trouble ?? (free && ({ ...free, severity: 'note', basis: 'measured' } as const));
  if (card === undefined) {
    const size = Math.max(...cluster.databases.map(({ sizeBytes }) => sizeBytes));
    const quota = Math.min(...cluster.databases.map(({ quotaBytes = Infinity }) => quotaBytes));
    const room = isUnknown
      ? 'its quota is unknown'
      : `that is ${shareText(size, quota)} of its quota`;
    return {
      sentence: `The database file has ${bytesText(size)}; ${room}.`,
      status,
      health,
      findings: [],
    };
  }

  // Free space explains only a lack of room.
  const cause = trouble?.lacksRoom === true ? free : undefined;
  const sentence = asSentence(cause ? `${card.clause}, and ${cause.clause}` : card.clause);

  // The input does not say where the members take commands.
  const needs = {
    frees: free && !isSmall ? 'freeSpace' : undefined,
    compaction: '',
    isSnapshot: true,
  } as const;

  // A full etcd has probably raised an alarm, even if this input shows none.
  const mayHaveAlarm = card.severity === 'error' && cluster.alarms.length === 0;
  const finding: Finding = {
    severity: card.severity,
    title: cause ? `${card.title}, and much of it is free space` : card.title,
    when: '',
    basis: card.basis,
    figures: [...card.figures, ...(cause?.figures.map((text) => `free: ${text}`) ?? [])],
    nextStep: cause?.nextStep ?? card.nextStep,
    summary: sentence,
    evidence: [],
    advice: [...planMaintenance(cluster, needs), ...(mayHaveAlarm ? [DISARM] : [])],
  };
  return { sentence, status, health, findings: [finding] };
}
