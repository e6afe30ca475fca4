/** A sentence and an exit code for each error. */
import { ConnectionConfigError } from '../etcd/configError';
import { describeEtcdError } from '../etcd/describe';
import { isEtcdError, type EtcdError, type EtcdErrorCode } from '../etcd/errors';
import { SelectorError } from '../kube/selectors/types';
import { NotFoundError, RequestError, TokenLoopError } from '../lists/errors';
import { StoreError, type StoreErrorCode } from '../store/errors';
import { ListFailedError } from '../store/interfaces';
import { emptyRootText, type RootAdvice } from '../targets/emptyRootText';
import { TargetError } from '../targets/errors';
import type { EmptyRoot } from '../targets/storedKeys';
import { DEFAULT_ENDPOINT } from './args/connection';
import { EMPTY_PREFIX } from './args/get';
import { codeFrame, positionText } from './codeFrame';
import { CliError, ExitCode, StoppedError } from './exit';
import { cell, keyText } from './output/text';
import { printSize, thousands } from './quantities';
import { SKIP_HINT, unreadableText } from './unreadableObjects';
import { whyUnwritable } from './unwritableFile';

export interface ErrorDescription {
  /** What is printed, without `error:`; empty for silence. May hold several lines. */
  readonly text: string;
  readonly exitCode: ExitCode;
}

/** The command that continues after a 410. */
export type ContinueHint = (token: string) => string;

export function describeError(error: unknown, continueHint?: ContinueHint): ErrorDescription {
  if (error instanceof ListFailedError) return describeError(error.cause, continueHint);
  if (error instanceof CliError) return { text: error.message, exitCode: error.exitCode };
  if (error instanceof StoppedError) {
    return { text: error.by === 'pipe' ? '' : error.message, exitCode: error.exitCode };
  }
  if (error instanceof StoreError) return explainStore(error, continueHint);
  if (isEtcdError(error)) return explainEtcd(error);
  if (error instanceof ConnectionConfigError) return usage(error.message);
  if (error instanceof SelectorError) return usage(error.message);
  if (error instanceof TargetError) return explainTarget(error);
  return explainList(error) ?? failed(unexpected(error));
}

function explainList(error: unknown): ErrorDescription | undefined {
  if (error instanceof RequestError) return usage(requestText(error));
  if (error instanceof NotFoundError) return failed(notFoundText(error));
  return error instanceof TokenLoopError ? failed(tokenLoopText(error)) : undefined;
}

function requestText({ fault }: RequestError): string {
  switch (fault.kind) {
    case 'noResource':
      return 'name a resource, such as pods, or a prefix, such as /registry/pods/';
    case 'emptyPrefix':
      return EMPTY_PREFIX;
    case 'namespaceOfPrefix':
      return '--namespace cannot be used with a prefix: append the namespace to the prefix';
    case 'options':
      return `invalid options: ${fault.problems.map(({ message }) => cell(message)).join('; ')}`;
    case 'invalidName':
      return `"${cell(fault.name)}" is not a valid name: ${fault.reason}`;
    case 'noNamespace':
      return `${cell(fault.resource)} are namespaced: add -n with the namespace of "${cell(fault.name)}"`;
    default: {
      const flag = fault.kind === 'labelSelector' ? '--selector' : '--field-selector';
      const { message, span, advice } = fault.error;
      const refused = `${flag} is refused at ${positionText(fault.text, span)}: ${message}`;
      const frame = codeFrame(fault.text, span);
      return [refused, ...frame, ...(advice === undefined ? [] : [cell(advice)])].join('\n');
    }
  }
}

function notFoundText({ resource, object, namespace, emptyRoot }: NotFoundError): string {
  const where = namespace === '' ? '' : ` in namespace "${cell(namespace)}"`;
  const hint = emptyRoot === undefined ? '' : `. ${emptyRootSentence(emptyRoot)}`;
  return `${resource} "${cell(object)}" not found${where}${hint}`;
}

const tokenLoopText = ({ key }: TokenLoopError): string =>
  `stopped: the continue token does not lead past the key ${keyText(key)}, because tokens can only hold UTF-8 keys without empty or dotted parts; list without a limit to get the rest`;

function explainEtcd(error: EtcdError): ErrorDescription {
  const exitCode = error.code === 'compacted' ? ExitCode.expired : ExitCode.failed;
  return { text: etcdSentence(error), exitCode };
}

function explainTarget({ kind, message, emptyRoot }: TargetError): ErrorDescription {
  if (emptyRoot !== undefined) return usage(`${message}. ${emptyRootSentence(emptyRoot)}`);
  if (kind === 'unservedVersion') return usage(message);
  if (kind === 'unknownResource')
    return usage(`${message}; "etcd-list resources" lists those that are stored`);
  return failed(`${message}; list its prefix, such as /registry/GROUP/PLURAL/, instead`);
}

const failed = (text: string): ErrorDescription => ({ text, exitCode: ExitCode.failed });
const usage = (text: string): ErrorDescription => ({ text, exitCode: ExitCode.usage });

/** For all other errors: no stack trace, no control characters. */
function unexpected(error: unknown): string {
  const { code, syscall, path } = (error ?? {}) as Partial<NodeJS.ErrnoException>;
  if (code !== undefined && syscall === 'write' && path === undefined) {
    return `cannot write to standard output: ${whyUnwritable(code)}`;
  }
  if (code !== undefined && syscall !== undefined) {
    const where = path === undefined ? '' : ` ${cell(path)}`;
    return `cannot ${cell(syscall)}${where}: ${cell(code)}`;
  }
  const message = error instanceof Error ? error.message : String(error);
  return `unexpected error: ${cell(message)}`;
}

type Explain = (error: StoreError, hint: ContinueHint | undefined) => ErrorDescription;

const byCode: Readonly<Record<StoreErrorCode, Explain>> = {
  badRequest: (error) => usage(refused(error)),
  plain: (error) => usage(`the request is refused: ${cell(error.message)}`),
  inconsistentReply: (error) =>
    failed(
      `${cell(error.message)}: etcd's answers contradict each other; check for a proxy between you and etcd`,
    ),
  otherHistory: (error) => failed(`the watch cannot continue: ${cell(error.message)}`),
  invalidKey: (error) =>
    usage(
      `${cell(error.message)}: keys cannot have empty, "." or ".." parts; check the name or prefix`,
    ),
  expired: (error) => ({
    text: `410 Expired: ${error.message}\netcd has compacted this revision: leave out --resource-version and --continue to list the current state`,
    exitCode: ExitCode.expired,
  }),
  expiredWithContinue: (error, hint) => ({
    text: expiredWithContinue(error, hint),
    exitCode: ExitCode.expired,
  }),
  tooLargeResourceVersion: (error) =>
    failed(
      `${error.message}: etcd has not reached this revision yet; use an older one, or check that this is the right etcd`,
    ),
  tooManyRequests: (error) =>
    failed(
      `429 Too Many Requests: ${inSizes(cell(error.message))}: the watch cache cannot answer now`,
    ),
  cacheFull: (error) =>
    failed(`${inSizes(cell(error.message))}: raise --watch-cache-limit, or list from etcd`),
  internal: (error) => failed(unreadableText(error, SKIP_HINT)),
  undecodable: (error) => failed(unreadableText(error, SKIP_HINT)),
  storeRead: (error) => failed(unreadableText(error, SKIP_HINT)),
  timeout: (error) => failed(`timed out: ${cell(error.message)}`),
  cancelled: () => ({ text: 'interrupted', exitCode: ExitCode.interrupted }),
  overBudget: (error) => failed(overBudget(error)),
  streamUnsupported: (error) =>
    failed(`${cell(error.message)}: use --stream=auto to read pages instead`),
  etcd: (error) =>
    failed(isEtcdError(error.cause) ? etcdSentence(error.cause) : cell(error.message)),
};

function explainStore(error: StoreError, hint: ContinueHint | undefined): ErrorDescription {
  return byCode[error.code](error, hint);
}

function refused(error: StoreError): string {
  const text = cell(error.message);
  if (error.message.startsWith('invalid continue token')) {
    return `${text}\nuse the token of an earlier page of the same list; "etcd-list token decode" shows what it contains`;
  }
  if (error.message.includes('when using continue')) {
    return `${text}: leave out --resource-version, because the token has its own revision`;
  }
  return `the request is refused: ${text}`;
}

function expiredWithContinue(error: StoreError, hint: ContinueHint | undefined): string {
  const lines = [`410 Expired: ${error.message}`];
  const token = error.continueToken;
  if (token !== undefined) {
    lines.push(`continue token: ${token}`);
    if (hint !== undefined)
      lines.push(
        `to continue at the latest revision (objects may be missing or repeated): ${hint(token)}`,
      );
  }
  return lines.join('\n');
}

/** Keys and bytes as people read them, where a text of the engine or of gRPC counts them. */
function inSizes(text: string): string {
  const size = (digits: string | undefined): string => printSize(Number(digits));
  return text
    .replace(
      /\breading (\d+) keys\b/,
      (_, keys: string) => `reading ${thousands(BigInt(keys))} keys`,
    )
    .replace(
      /\b(\d+) (objects|earlier states)\b/g,
      (_, count: string, what: string) => `${thousands(BigInt(count))} ${what}`,
    )
    .replace(/\babout (\d+) bytes\b/, (_, digits: string) => `about ${size(digits)}`)
    .replace(
      /\b(budget|limit) of (\d+)\b/,
      (_, what: string, digits: string) => `${what} of ${size(digits)}`,
    )
    .replace(
      /^.*\((\d+) vs\.? (\d+)\)$/,
      (_, came: string, most: string) => `${size(came)}, and ${size(most)} are allowed`,
    );
}

/** Refused by an estimate before the read, or by the transport when the reply came. */
function overBudget(error: StoreError): string {
  const text = inSizes(cell(error.message));
  const what = isEtcdError(error.cause)
    ? `an etcd response is larger than the byte budget (${text})`
    : text;
  return `${what}: raise --byte-budget, or use smaller pages (--chunk-size or --limit)`;
}

const FLAGS: Partial<Record<EtcdErrorCode, (message: string, endpoint: string) => string>> = {
  deadline: () => ' Set the timeout with --command-timeout.',
  userEmpty: () => ' Use --user and --password-file.',
  tls: tlsRemedy,
  unavailable: (message, endpoint) => {
    if (message.includes('expects TLS')) return WANTS_TLS;
    if (!/ECONNREFUSED|resolution failed/.test(message)) return '';
    return endpoint === DEFAULT_ENDPOINT ? NO_ETCD_HERE : OTHER_ADDRESS;
  },
};

const NO_ETCD_HERE =
  ' Name your etcd with --endpoints, ask an API server with --context (get, usage and metrics), or start a demo here with "etcd-list demo --port 2379".';
const OTHER_ADDRESS = ' Check --endpoints, or run "etcd-list doctor" to find the cause.';

const WANTS_TLS = ' For TLS, write https:// before the endpoint.';

const TLS_REMEDIES: readonly (readonly [RegExp, string])[] = [
  [
    /self[- ]signed|unable to (get|verify)|issuer certificate/i,
    ' Use --cacert with the CA that signed the server certificate.',
  ],
  [
    /certificate required|bad certificate|handshake failure/i,
    ' The server may require a client certificate: use --cert and --key.',
  ],
  [
    /wrong version number|packet length too long|record layer|EPROTO/i,
    ' If the port does not use TLS, write http:// instead of https:// and leave out the TLS flags.',
  ],
  [/altnames/i, ' Use a host name or address that is in the server certificate.'],
];

function tlsRemedy(message: string): string {
  return TLS_REMEDIES.find(([pattern]) => pattern.test(message))?.[1] ?? '';
}

/** The transport's sentence, with the flags of this command line where it asks for a setting. */
export function etcdSentence(error: EtcdError): string {
  return describeEtcdError(error) + (FLAGS[error.code]?.(error.message, error.endpoint) ?? '');
}

const ROOT_ADVICE: RootAdvice = {
  use: (root) => `--root ${root}`,
  otherwise: 'Set the storage root of the API server with --root.',
};

export const emptyRootSentence = (emptyRoot: EmptyRoot): string =>
  cell(emptyRootText(emptyRoot, ROOT_ADVICE));
