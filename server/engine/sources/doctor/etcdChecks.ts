/** Checks by reads what an etcd is, and what this user may read there. */
import { CHECK_QUORUM, NO_LEADER } from '#common/text/quorum';
import { prefixEnd } from '#common/cluster/bytes';
import { NEARLY_FULL } from '#common/cluster/databaseLimit';
import { cellText } from '#common/text/escape';
import { shareText } from '#common/text/figures';
import { counted } from '#common/text/numbers';
import { describeEtcdError, grantsText, unknownUserText } from '#engine/etcd/describe';
import {
  isEtcdError,
  isLearnerRefusal,
  isNoLeader,
  needsUser,
  type EtcdErrorCode,
} from '#engine/etcd/errors';
import type { EtcdReader, MemberStatus, RangeReply } from '#engine/etcd/interfaces';
import { listMembers, matchMembers, MEMBER_NOTE_MS } from '../clusterMembers';
import { probeRangeStream } from '#engine/etcd/probe';
import { normalizeRoot, rootBytes } from '#engine/kube/resources/resources';
import { findEmptyRoot } from '#engine/lists/targets/storedKeys';
import { hasAlarm, type ClusterMember } from '#protocol/reports/etcdUsage';
import { parseAlarms } from '../usage/alarms';
import type { CheckName, DiagnosedConnection, DoctorFinding, OwnConfig } from './model';

type Findings = Map<CheckName, DoctorFinding>;

export interface EtcdFindings {
  readonly findings: ReadonlyMap<CheckName, DoctorFinding>;
  /** Only the member at this endpoint counts as read. Empty if unknown, or if it is the only one. */
  readonly members: readonly ClusterMember[];
  /** In hex; undefined without a status. */
  readonly clusterId?: string;
  /** The settings with which the member gave its status. */
  readonly statusConfig?: OwnConfig;
}

const QUORUM_FIX = `The cluster has lost its quorum, or this member is cut off: ${CHECK_QUORUM}.`;

const NOT_KNOWN: DoctorFinding = { text: 'not known', skipped: true };

/** Checks an endpoint's gRPC, user, permission, version, alarms and RangeStream. Rejects only when the signal aborts. */
export async function checkEtcd(
  endpoint: string,
  subject: DiagnosedConnection,
  signal: AbortSignal,
): Promise<EtcdFindings> {
  const readers: EtcdReader[] = [];
  let lacksLeader = false;
  const { tls, auth } = subject;
  const configOf = (withUser: boolean): OwnConfig => ({
    endpoints: [endpoint],
    ...(tls && { tls }),
    ...(withUser && auth && { auth }),
    // The other checks can then still be made.
    ...(lacksLeader && { serializable: true }),
  });
  const open = (withUser: boolean): EtcdReader => {
    const reader = subject.open(configOf(withUser));
    readers.push(reader);
    return reader;
  };

  const statusOf = (reader: EtcdReader): Promise<MemberStatus | Error> =>
    attempt(reader.status(endpoint, { signal }), signal);
  const findings: Findings = new Map();
  try {
    const reader = open(false);
    const status = await statusOf(reader);
    if (status instanceof Error && !isForUsers(status)) {
      const fix = "Check that the address is that of an etcd member, and that member's log.";
      return { findings: findings.set('gRPC', { text: sentence(status), fix }), members: [] };
    }

    findings.set('gRPC', { text: 'etcd answers' });
    lacksLeader = !(status instanceof Error) && status.errors.includes(NO_LEADER);
    const anonymous = lacksLeader ? open(false) : reader;
    const allowed = await checkUser(anonymous, () => open(true), subject, signal, findings);

    // With authentication on, etcd 3.6 shows its version only to logged-in users.
    const known = status instanceof Error ? await statusOf(allowed) : status;
    findings.set('Version', version(known));
    const alarms = known instanceof Error ? NOT_KNOWN : checkAlarms(known, subject.words.usage);
    if (alarms !== undefined) findings.set('Alarms', alarms);
    findings.set('RangeStream', await rangeStream(allowed, subject, signal));
    if (known instanceof Error) return { findings, members: [] };

    const clusterId = (known.clusterId ?? 0n).toString(16);
    const members = await findMembers(allowed, known, signal);
    return { findings, members, clusterId, statusConfig: configOf(status instanceof Error) };
  } finally {
    for (const reader of readers) reader.close();
  }
}

async function findMembers(
  etcd: EtcdReader,
  status: MemberStatus,
  signal: AbortSignal,
): Promise<ClusterMember[]> {
  const members = matchMembers(await listMembers(etcd, signal, MEMBER_NOTE_MS), [status]);
  return members.length > 1 || members[0]?.isUnlisted ? members : [];
}

/** Awaits a read, and returns its error instead of throwing it, unless the signal has aborted. */
async function attempt<T>(read: Promise<T>, signal: AbortSignal): Promise<T | Error> {
  try {
    return await read;
  } catch (error) {
    signal.throwIfAborted();
    return error instanceof Error ? error : new Error(String(error));
  }
}

function version(status: MemberStatus | Error): DoctorFinding {
  if (status instanceof Error) return NOT_KNOWN;

  const { isKine } = status;

  // Alarms have a check of their own.
  const errors = status.errors.filter((error) => parseAlarms([error]).length === 0);
  const name = `${isKine ? 'kine for etcd' : 'etcd'} ${cellText(status.version)}`;
  if (errors.length === 0) return { text: name };

  const fix = errors.includes(NO_LEADER)
    ? QUORUM_FIX
    : 'Check that most members of etcd run and reach each other, and read their logs.';
  return { text: `${name}; it reports: ${errors.map(cellText).join(', ')}`, fix };
}

function checkAlarms(status: MemberStatus, usage = 'etcd-list usage'): DoctorFinding | undefined {
  const alarms = parseAlarms(status.errors);
  if (alarms.length === 0) return undefined;

  const names = alarms.map(({ alarm, memberId }) =>
    memberId ? `${alarm} on member ${memberId}` : alarm,
  );
  return {
    text: `${names.join(', ')}: etcd refuses writes`,
    fix: hasAlarm(alarms, 'CORRUPT')
      ? "Copy every member's data directory, then replace the corrupt member. Restoring a snapshot loses all later writes."
      : noSpaceFix(status, usage),
  };
}

function noSpaceFix({ dbSizeBytes, quotaBytes }: MemberStatus, usage: string): string {
  const [size, quota] = [Number(dbSizeBytes), Number(quotaBytes)];
  const step =
    size < NEARLY_FULL * quota
      ? `This member is at only ${shareText(size, quota)} of its quota. If all members have room, disarming the alarm is enough.`
      : 'Save a snapshot, compact and defragment every member, then disarm the alarm.';
  return `${step} "${usage}" shows what fills etcd, and the commands to run.`;
}

const NEEDS_USER: ReadonlySet<EtcdErrorCode> = new Set(['userEmpty', 'permissionDenied']);

const isForUsers = (error: Error): boolean => isEtcdError(error) && NEEDS_USER.has(error.code);

/** Adds the checks of the login and the read permission to `findings`. Returns the reader that may read most. */
async function checkUser(
  anonymous: EtcdReader,
  openWithUser: () => EtcdReader,
  subject: DiagnosedConnection,
  signal: AbortSignal,
  findings: Findings,
): Promise<EtcdReader> {
  const { auth, root, words } = subject;
  const first = await readRoot(anonymous, root, signal);
  const isRefused = isEtcdError(first) && NEEDS_USER.has(first.code);
  if (!isRefused) {
    findings.set('User', first instanceof Error ? NOT_KNOWN : { text: 'not required' });
    findings.set('Permission', await permission(first, anonymous, subject, signal));
    return anonymous;
  }

  if (auth === undefined) {
    if (needsUser(first)) {
      const name = first.denied?.unknownUser;
      const text = name === undefined ? 'etcd requires a user' : `etcd ${unknownUserText(name)}`;
      findings.set('User', { text, fix: `Set ${words.user} to an etcd user.`, field: 'user' });
      return anonymous;
    }

    // If etcd denies a read without a login, it took the user from the client certificate.
    const isKnown = first.denied?.grants !== undefined;
    findings.set('User', isKnown ? { text: 'the client certificate names the user' } : NOT_KNOWN);
    findings.set('Permission', await permission(first, anonymous, subject, signal));
    return anonymous;
  }

  const reader = openWithUser();
  const second = await readRoot(reader, root, signal);
  const user = JSON.stringify(cellText(auth.username));
  if (isEtcdError(second, 'authentication')) {
    const fix = `Check ${words.user} and ${words.password}.`;
    findings.set('User', {
      text: `etcd does not accept ${user} with this password`,
      fix,
      field: 'user',
    });
    return anonymous;
  }

  const isAccepted = !(second instanceof Error) || isEtcdError(second, 'permissionDenied');
  findings.set('User', isAccepted ? { text: `etcd accepts ${user}` } : NOT_KNOWN);
  findings.set('Permission', await permission(second, reader, subject, signal));
  return reader;
}

/** Reads one key below the storage root, without its value. */
function readRoot(
  reader: EtcdReader,
  root: string,
  signal: AbortSignal,
): Promise<RangeReply | Error> {
  const key = rootBytes(root);
  const range = { key, rangeEnd: prefixEnd(key), limit: 1n, keysOnly: true };
  return attempt(reader.range(range, { signal }), signal);
}

async function permission(
  read: RangeReply | Error,
  etcd: EtcdReader,
  { root, words }: DiagnosedConnection,
  signal: AbortSignal,
): Promise<DoctorFinding> {
  const prefix = cellText(normalizeRoot(root));
  if (isEtcdError(read, 'permissionDenied')) {
    const grants = read.denied?.grants;
    if (grants !== undefined && grants.length > 0) {
      return { text: `${prefix} is refused and not checked; ${grantsText(grants)}`, skipped: true };
    }

    const text = `this user may not read ${prefix}${grants ? `: ${grantsText(grants)}` : ''}`;
    const ask = grants ? 'Set' : 'If this user may read a prefix, list that one. Otherwise set';
    const fix = `${ask} ${words.user} to another user, or read through the API server. A user with access to ${prefix} can read every Secret, so grant it only to an administrator.`;
    return { text, fix, field: 'user' };
  }

  if (isLearnerRefusal(read)) {
    const fix =
      'A learner serves only serializable reads until it is promoted. Use the other members.';
    return { text: sentence(read), fix };
  }

  if (read instanceof Error) {
    const fix = isNoLeader(read) ? QUORUM_FIX : 'Check the health of the etcd cluster.';
    return { text: sentence(read), fix };
  }

  if (read.count > 0n) return { text: `may read ${prefix} (${counted(read.count, 'key')})` };

  const others = await findEmptyRoot({ etcd, root, signal }).catch(() => undefined);
  const other = others?.others[0];
  return {
    text: `may read ${prefix}, but nothing is stored there`,
    field: 'root',
    fix:
      other === undefined
        ? `If the API server runs with --etcd-prefix=PREFIX, set ${words.root('PREFIX')}.`
        : `This etcd has keys below ${cellText(other)}: set ${words.root(cellText(other))}.`,
  };
}

async function rangeStream(
  reader: EtcdReader,
  { root }: DiagnosedConnection,
  signal: AbortSignal,
): Promise<DoctorFinding> {
  const probe = await probeRangeStream(reader, rootBytes(root), { signal });
  signal.throwIfAborted();
  if (probe.answer === 'supported') return { text: 'supported' };

  const result =
    probe.answer === 'notSupported'
      ? 'A list without a limit arrives as one reply'
      : 'Support is unknown';
  return { text: `${cellText(probe.reason).replace(/\.$/, '')}. ${result}.`, skipped: true };
}

const sentence = (error: unknown): string => cellText(describeEtcdError(error)).replace(/\.$/, '');
