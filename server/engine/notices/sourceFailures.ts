/** The wording of an etcd, an API server or a snapshot that cannot be read. */
import { CHECK_QUORUM } from '#common/text/quorum';
import {
  AllNamespacesError,
  KubeconfigChangedError,
  MissingContextError,
  needsLogin,
  StatusError,
  UntriedKindsError,
  type ClusterError,
  type ClusterErrorKind,
} from '#engine/sources/apiServer/client/errors';
import { nearest } from '#common/input/nearest';
import { bytesText } from '#common/text/numbers';
import { upperFirst } from '#common/text/sentences';
import type { ConnectionConfigError } from '#engine/etcd/configError';
import { etcdErrorParts } from '#engine/etcd/describe';
import {
  isEtcdError,
  isNoLeader,
  needsUser,
  type EtcdError,
  type EtcdErrorCode,
  type ReplySize,
} from '#engine/etcd/errors';
import { CHECK_SERVER_KEY, REPLACE_WEAK_KEY } from '#engine/etcd/tlsErrors';
import type { FailureCode } from '#protocol/messages/failure';
import { BoltError, UnusableSnapshotError } from '#engine/sources/snapshot/errors';
import { plainMessage, type FailureText } from './failureText';
import type { Remedies } from './remedies';
import { whyUnreadable } from './unreadableFile';

const ETCD_CODES: Partial<Record<EtcdErrorCode, FailureCode>> = {
  cancelled: 'cancelled',
  deadline: 'timeout',
  compacted: 'expired',
};

export function etcdFailure(error: EtcdError, remedies: Remedies): FailureText {
  if (error.code === 'replyTooLarge') {
    const sizes = error.replySize ? ` (${replySizeText(error.replySize, remedies)})` : '';
    const text = `a reply is larger than the byte budget${sizes}: ${remedies.raiseByteBudget}`;
    return { code: 'overBudget', text };
  }

  const held = heldRevisions(error);
  if (held !== undefined) return { code: ETCD_CODES[error.code] ?? 'etcd', text: held };

  const [problem, generalAdvice] = etcdErrorParts(error);
  const advice = etcdRemedy(error, remedies) ?? generalAdvice;
  return {
    code: ETCD_CODES[error.code] ?? 'etcd',
    text: advice === undefined ? `${problem}.` : `${problem}: ${advice}.`,
    ...(error.code === 'authentication' && { needs: 'password' }),
    ...(needsUser(error) && { needs: 'user' }),
  };
}

/** Names the revisions of a snapshot, if it was asked for another one. */
export function heldRevisions(error: unknown): string | undefined {
  if (!isEtcdError(error) || !error.isSnapshot) return undefined;
  return error.code === 'compacted' || error.code === 'futureRevision' ? error.message : undefined;
}

function replySizeText(size: ReplySize, { limitText }: Remedies): string {
  const allowed = `${limitText(size.limitBytes)} are allowed`;
  return size.bytes === undefined ? allowed : `${bytesText(size.bytes)}, and ${allowed}`;
}

function etcdRemedy(error: EtcdError, remedies: Remedies): string | undefined {
  const { code, fault, endpoint, method } = error;

  // A login and a watch need a leader in any case.
  const isRead = method === 'range' || method === 'rangeStream';
  if (isNoLeader(error) && isRead) {
    return `${CHECK_QUORUM}. To read this member's data, which may be old, ${remedies.readSerializably}`;
  }

  if (code === 'deadline') return `try again, or ${remedies.raiseTimeout}`;
  if (needsUser(error)) return remedies.setUser;

  switch (fault) {
    case 'noListener':
      return remedies.checkEndpoint?.(endpoint);
    case 'unsupportedServer':
      return CHECK_SERVER_KEY;
    case 'weakServerKey':
      return REPLACE_WEAK_KEY;
    case 'closedInHandshake':
    case 'closedOnPlainText':
    case 'closedAtOnce':
    case undefined:
      return undefined;
    default:
      return remedies.tls[fault];
  }
}

export function configFailure({ message, part }: ConnectionConfigError): FailureText {
  return {
    code: 'badRequest',
    text: plainMessage(message),
    ...(part === 'passphrase' && { needs: 'passphrase' }),
  };
}

/** The code `etcd` stands for any transport. */
const CLUSTER_CODES: Readonly<Record<ClusterErrorKind, FailureCode>> = {
  unreachable: 'etcd',
  login: 'etcd',
  timeout: 'timeout',
  overBudget: 'overBudget',
  config: 'badRequest',
  other: 'badRequest',
};

const STATUS_CODES: ReadonlyMap<number, FailureCode> = new Map([
  [400, 'badRequest'],
  [422, 'badRequest'],
  [429, 'timeout'],
  [504, 'timeout'],
]);

const STATUS_ADVICE: ReadonlyMap<number, string> = new Map([
  [403, 'ask for a role that allows this, or use another context'],
  [429, 'the API server is busy: try again later'],
]);

const CLUSTER_WIDE_ADVICE =
  'if you may read only some namespaces, name one. Otherwise, ask for a role that allows this';

/** Words a failure of an API server or a kubeconfig, with advice on what to do next. */
export function clusterFailure(error: ClusterError, remedies: Remedies): FailureText {
  if (error instanceof KubeconfigChangedError) {
    const text = `${error.message}. Check the kubeconfig, and then ${remedies.connectAgain}`;
    return { code: CLUSTER_CODES[error.kind], text, mustConnectAgain: true };
  }

  if (error instanceof UntriedKindsError) {
    const failure = clusterFailure(error.refusal, remedies);
    const untried = `Everyday kinds, such as Pods and Services, were all refused, so the other kinds were not tried. To try them, ${remedies.tryEveryKind}`;
    const text = `${failure.text.replace(/\.$/, '')}. ${untried}`;
    return { ...failure, text, hasUntriedKinds: true };
  }

  if (!(error instanceof StatusError)) {
    // The message of a timeout or of the byte budget already ends in the front end's advice.
    const next = error instanceof MissingContextError ? `: ${contextAdvice(error, remedies)}` : '';
    return { code: CLUSTER_CODES[error.kind], text: error.message + next };
  }

  const { status, message } = error;
  const advice = statusAdvice(error, remedies);
  const contextNamespace = error instanceof AllNamespacesError ? error.contextNamespace : undefined;
  return {
    code: STATUS_CODES.get(status) ?? 'etcd',
    text: advice === undefined ? message : `${message.replace(/\.$/, '')}. ${upperFirst(advice)}`,
    status,
    ...(contextNamespace !== undefined && { contextNamespace }),
  };
}

function contextAdvice({ contexts, wanted }: MissingContextError, remedies: Remedies): string {
  const some = (names: readonly string[]) => names.slice(0, 3).map(plainMessage).join(' or ');
  if (contexts.length === 0) return remedies.setKubeconfig;
  if (wanted === undefined) return `name one with --context, such as ${some(contexts)}`;

  // VS Code shows only a part of a long name, such as that of an EKS cluster.
  const longer = contexts.filter((each) => each.includes(wanted));
  const similar = some(longer.length > 0 ? longer : nearest(wanted, contexts));
  return similar === '' ? `use another one, such as ${some(contexts)}` : `did you mean ${similar}?`;
}

function statusAdvice(error: StatusError, { inNamespace }: Remedies): string | undefined {
  // A role for the anonymous user would be one for everybody.
  if (needsLogin(error)) {
    const file = plainMessage(error.kubeconfig ?? 'the kubeconfig');
    return `log in to the cluster again, or renew the credentials in ${file}`;
  }

  if (!(error instanceof AllNamespacesError)) return STATUS_ADVICE.get(error.status);
  if (error.contextNamespace === undefined) return CLUSTER_WIDE_ADVICE;
  return `try the context's namespace: ${inNamespace(plainMessage(error.contextNamespace))}`;
}

export function snapshotFailure(cause: unknown, path?: string): FailureText {
  const file = path === undefined ? 'the snapshot' : `the snapshot ${plainMessage(path)}`;
  return { code: 'badRequest', text: `${file} cannot be read: ${whyNoSnapshot(cause)}` };
}

function whyNoSnapshot(cause: unknown): string {
  if (cause instanceof UnusableSnapshotError) return plainMessage(cause.message);

  return cause instanceof BoltError
    ? `${cause.message}; use a file of "etcdctl snapshot save", or the data directory of a stopped etcd`
    : whyUnreadable(cause, Infinity);
}
