/** The etcdctl commands that free space and allow writes again, for the user's shell. */
import { programWord } from '#common/shell/shellWord';
import { duration } from '#common/text/time';
import { userShell } from '#common/shell/userShell';
import {
  hasAlarm,
  type Cluster,
  type ClusterMember,
  type EtcdUsage,
} from '#protocol/reports/etcdUsage';
import type { Advice } from '#protocol/reports/report';
import { isUnread, judgeRoom } from './describeTrouble';

interface Needs {
  /** What fills etcd, if compacting or defragmenting removes it. */
  readonly frees: 'history' | 'freeSpace' | undefined;
  /** Sentences about the API server's own compaction; '' for none. */
  readonly compaction: string;
  /** The input is a snapshot, which does not say where its cluster is. */
  readonly isSnapshot: boolean;
}

/** The start of a command that sets a variable: etcdctl refuses a flag whose variable is set. */
function setVariable(name: string, value: string): string {
  const shell = userShell();

  // A member may advertise any text, and cmd.exe has no quotes that hold all of it.
  const address = value.replace(/[^\p{L}\w:/.,@[\]-]/gu, '\ufffd');
  if (shell === 'cmd') return `set "${name}=${address}" && `;
  return shell === 'powershell' ? `$env:${name}='${address}'; ` : `${name}=${programWord(value)} `;
}

const slowEtcdctl = (): string => `${setVariable('ETCDCTL_COMMAND_TIMEOUT', '5m')}etcdctl`;

const endpointVariable = (endpoint: string | undefined): string =>
  endpoint === undefined ? '' : setVariable('ETCDCTL_ENDPOINTS', endpoint);

/** What to know before running the commands. */
export function commandsNote(): string {
  const shell = userShell();
  const login =
    'ETCDCTL_CACERT, ETCDCTL_CERT and ETCDCTL_KEY if etcd uses TLS, and ETCDCTL_USER if it needs a login';
  const isWindowsShell = shell === 'cmd' || shell === 'powershell';
  if (!isWindowsShell) {
    return `The suggested commands were not run. They are for bash, zsh or fish. First export ${login}.`;
  }

  const name = shell === 'cmd' ? 'cmd.exe' : 'PowerShell';
  return `The suggested commands were not run. They are for ${name}. First set ${login}. The variables stay set, so close the terminal afterwards.`;
}

/** The maintenance steps, in the order in which to run them. */
export function planMaintenance(cluster: Cluster, needs: Needs): Advice[] {
  const { alarms, databases, members, isKine } = cluster;

  // These steps are for etcd, not for kine. A corrupt member must be replaced first.
  if (isKine || hasAlarm(alarms, 'CORRUPT')) return [];

  const room = judgeRoom(cluster);
  const first = endpointVariable(needs.isSnapshot ? undefined : databases[0]?.endpoint);
  const compact = compactStep(first, needs.compaction);
  const defragment = defragmentStep(members, first);
  if (!hasAlarm(alarms, 'NOSPACE')) {
    if (room === 'tight' || needs.frees === 'history') return [compact, defragment];
    return needs.frees === 'freeSpace' ? [defragment] : [];
  }

  const disarm = (text: string): Advice => ({ text, commands: [`${first}etcdctl alarm disarm`] });
  if (room === 'enough') return [disarm('Allow writes again. Disarming the alarm is enough.')];

  const last = disarm(
    'Allow writes again. The alarm returns if a file is still over --quota-backend-bytes.',
  );

  // All members hold the same data, so it fits into the others too.
  return room === 'partial' ? [defragment, last] : [compact, defragment, last];
}

const compactStep = (first: string, compaction: string): Advice => ({
  text: `${compaction} To drop all history now, save a snapshot and compact. Watches and paged lists that are behind must then start again.`.trim(),
  commands: [
    readRevision(first),
    `${first}${slowEtcdctl()} compact --physical ${userShell() === 'cmd' ? '%rev%' : '"$rev"'}`,
  ],
});

/**
 * The shell command that stores etcd's current revision in `rev`. The user reads the revision, so that
 * it includes what they have just deleted.
 */
function readRevision(first: string): string {
  const status = 'etcdctl endpoint status -w';
  switch (userShell()) {
    case 'powershell':
      return `${first}$rev = (${status} json | ConvertFrom-Json).Status.header.revision | Select-Object -First 1`;
    case 'cmd':
      return `set rev=& ${first}for /f "tokens=1,3" %a in ('${status} fields') do @if %a=="Revision" set rev=%b`;
    default:
      return `export rev=$(${first}${status} fields | awk '/"Revision"/ {print $3; exit}')`;
  }
}

const PAUSE = 'A member serves no requests while it is being defragmented.';
const BEFORE_DEFRAGMENTING =
  'First make sure that you have a snapshot, and disk space for a second copy of the file.';

function defragmentStep(members: readonly ClusterMember[], first: string): Advice {
  if (members.length === 0) {
    return {
      text: `Defragment all members in turn. ${PAUSE} It is best to do the leader last, but this command does not ensure that. ${BEFORE_DEFRAGMENTING}`,
      commands: [`${first}${slowEtcdctl()} defrag --cluster`],
    };
  }

  if (members.some(({ isUnlisted }) => isUnlisted)) {
    return {
      text: `Defragment each member in turn. Through the proxy, this command reaches only one, so give it each member's own address. ${PAUSE} ${BEFORE_DEFRAGMENTING}`,
      commands: [`${first}${slowEtcdctl()} defrag`],
    };
  }

  // An endpoint that reached only some of the members may be a load balancer.
  const isAdvertised = members.some(isUnread);
  const targets = members
    .toSorted((a, b) => Number(a.isLeader) - Number(b.isLeader))
    .map(({ id, endpoint, clientUrl }) => ({ id, url: isAdvertised ? clientUrl : endpoint }));
  const known = targets.filter(({ url }) => url !== undefined);
  const order = members.some(({ isLeader }) => isLeader) ? ', the leader last' : '';
  const sentences = [
    `Defragment each member in turn${order}. ${PAUSE}`,
    BEFORE_DEFRAGMENTING,
    isAdvertised && 'If a member is down, bring it back first, or all requests may stall.',
    isAdvertised && 'These are the addresses that the members advertise.',
    new Set(known.map(({ url }) => url)).size < known.length &&
      `Some are the same, so run each command on the host of its member: ${known.map(({ id }) => id).join(', ')}.`,
    ...targets.map(
      ({ id, url }) => url === undefined && `Member ${id} advertises no usable address.`,
    ),
  ];
  return {
    text: sentences.filter((sentence) => sentence !== false).join(' '),
    commands: known.map(({ url }) => `${endpointVariable(url)}${slowEtcdctl()} defrag`),
  };
}

/** An API server compacts every 5 minutes, up to the revision of 5 minutes before. */
const MAX_USUAL_AGE_MS = 15 * 60_000;
const SETTING = "the API server's --etcd-compaction-interval (default 5m)";

/** Says whether compaction runs, and what to check. etcd stores no times, so `managedFields` date its history. */
export function describeCompaction(usage: EtcdUsage): string {
  const { compacted, historyAgeMs: age, alarms } = usage;
  if (!usage.hasKubernetes) {
    const state = compacted === 0 ? '' : `Compaction has run, up to revision ${compacted}. `;
    return `${state}To limit history for good, set etcd's --auto-compaction-retention on each member, such as to 1h. Clients then cannot read or watch from older revisions.`;
  }

  if (age !== undefined && age > MAX_USUAL_AGE_MS) {
    const state = compacted === 0 ? 'has never run' : 'has stopped or is rare';
    return `Compaction ${state}, and history goes back at least ${duration(age)}: check ${SETTING}.`;
  }

  // The API server must write a key before each compaction.
  if (hasAlarm(alarms, 'NOSPACE')) return 'The API server cannot compact a full etcd.';

  if (compacted === 0) {
    return `Compaction has never run. Unless the cluster is new, check ${SETTING}.`;
  }

  return age === undefined
    ? `Compaction has run, up to revision ${compacted}. If that number stays the same, check ${SETTING}.`
    : 'Compaction seems to run, so this history goes about 10 minutes after the writes stop.';
}
