/** Turns errors into the code and sentence that the client gets. */
import { LSPErrorCodes, ErrorCodes, ResponseError } from 'vscode-languageserver/node';
import { ConnectionConfigError } from '../etcd/configError';
import { describeEtcdError } from '../etcd/describe';
import { EtcdError, type EtcdErrorCode } from '../etcd/errors';
import { DecodeError, TransformError } from '../kube/decode/errors';
import { cellText } from '../kube/print/cellText';
import { keyText } from '../kube/print/keyText';
import { SelectorError } from '../kube/selectors';
import { NotFoundError, RequestError, TokenLoopError, type RequestFault } from '../lists/errors';
import { FailureError, type Failure, type FailureCode } from '../protocol/errors';
import { bytes, mebibytes, thousands } from '../protocol/format';
import { StoreError, type StoreErrorCode } from '../store/errors';
import { ListFailedError } from '../store/interfaces';
import { TargetError } from '../targets/errors';
import { emptyRootText, type RootAdvice } from '../targets/emptyRootText';
import type { EmptyRoot } from '../targets/storedKeys';

/** The parameters of a request are not what the protocol says. */
export class InvalidParamsError extends FailureError {
  constructor(sentence: string) {
    super({ code: 'badRequest', sentence });
  }
}

/** Maximum length of untrusted text quoted in a message, in UTF-16 units. */
const LONGEST_REPEATED = 500;

/** Makes untrusted text safe for a message. */
export function plainText(text: string): string {
  const cut = text.length > LONGEST_REPEATED ? `${text.slice(0, LONGEST_REPEATED)}…` : text;
  return cellText(cut);
}

export const badRequest = (sentence: string, upstream?: string): FailureError =>
  new FailureError({
    code: 'badRequest',
    sentence,
    ...(upstream === undefined ? {} : { upstream }),
  });

const outside: ReadonlySet<FailureCode> = new Set(['etcd', 'timeout', 'overBudget', 'unreadable']);

/** Whether etcd or its data caused the failure. Its sentence may be logged. */
export const isEtcdFailure = ({ code }: Failure): boolean => outside.has(code);

const unreachable: ReadonlySet<EtcdErrorCode> = new Set([
  'unavailable',
  'deadline',
  'notEtcd',
  'tls',
]);

/** Whether any error in the cause chain shows that etcd did not answer. */
export function isUnreachable(error: unknown): boolean {
  if (error instanceof EtcdError) return unreachable.has(error.code);
  return error instanceof Error && error.cause !== undefined && isUnreachable(error.cause);
}

export const cancelled = (sentence = 'Stopped.'): FailureError =>
  new FailureError({ code: 'cancelled', sentence });

export function failureOf(error: unknown): Failure {
  if (error instanceof FailureError) return error.failure;
  if (error instanceof ListFailedError) return failureOf(error.cause);
  if (error instanceof StoreError) return storeFailure(error);
  if (error instanceof EtcdError) return etcdFailure(error);
  if (error instanceof ConnectionConfigError) return configFailure(error);
  if (error instanceof TargetError) return targetFailure(error);
  if (error instanceof SelectorError) {
    const sentence = `Invalid selector: ${withoutPeriod(plainText(error.message))}; ${SELECTOR_HINT}.`;
    return { code: 'badRequest', sentence, upstream: error.message };
  }
  if (error instanceof DecodeError || error instanceof TransformError) {
    const sentence = `An object cannot be read: ${unreadableText(error)}; look at its stored value.`;
    return { code: 'unreadable', sentence };
  }
  return (
    listFailure(error) ?? {
      code: 'internal',
      sentence: `Unexpected error: ${withoutPeriod(plainText(textOf(error)))}. See the log.`,
    }
  );
}

function listFailure(error: unknown): Failure | undefined {
  if (error instanceof RequestError) return requestFailure(error.fault);
  if (error instanceof NotFoundError) return notFoundFailure(error);
  if (!(error instanceof TokenLoopError)) return undefined;
  return {
    code: 'badRequest',
    sentence: `Stopped: the continue token does not lead past the key ${keyText(error.key)}, because tokens can only hold UTF-8 keys without empty or dotted parts; list without a limit to get the rest.`,
  };
}

function requestFailure(fault: RequestFault): Failure {
  const sentence = requestSentence(fault);
  const upstream =
    fault.kind === 'options' ? fault.problems[0]?.message : 'error' in fault && fault.error.message;
  return { code: 'badRequest', sentence, ...(upstream ? { upstream } : {}) };
}

function requestSentence(fault: RequestFault): string {
  switch (fault.kind) {
    case 'noResource':
      return 'Choose a resource, such as pods.';
    case 'emptyPrefix':
      return 'Enter a prefix such as /registry/pods/: an empty one would read every key.';
    case 'namespaceOfPrefix':
      return 'Append the namespace to the prefix.';
    case 'options':
      return refusedSentence(plainText(fault.problems[0]?.message ?? ''));
    case 'invalidName':
      return `"${plainText(fault.name)}" is not a valid name: ${fault.reason}.`;
    case 'noNamespace':
      return `${fault.resource} are namespaced: write the namespace of "${plainText(fault.name)}".`;
    case 'labelSelector':
      return `Invalid label selector: ${plainText(fault.error.message)}; ${SELECTOR_HINT}.`;
    case 'fieldSelector':
      return fault.error.advice === undefined
        ? `Invalid field selector: ${plainText(fault.error.message)}; ${FIELD_HINT}.`
        : plainText(`${fault.error.advice} ${fault.error.message}`);
  }
}

const FIELD_HINT = 'use the syntax of kubectl and fields of this resource, such as metadata.name=x';

function notFoundFailure({ resource, object, namespace }: NotFoundError): Failure {
  const where = namespace === '' ? '' : ` in namespace "${plainText(namespace)}"`;
  return { code: 'notFound', sentence: `${resource} "${plainText(object)}" not found${where}.` };
}

/** What a request is answered with when its handler threw. */
export function responseError(error: unknown): ResponseError<Failure> {
  const failure = failureOf(error);
  return new ResponseError(rpcCode(error, failure), failure.sentence, failure);
}

function rpcCode(error: unknown, { code }: Failure): number {
  if (error instanceof InvalidParamsError) return ErrorCodes.InvalidParams;
  if (code === 'cancelled') return LSPErrorCodes.RequestCancelled;
  return code === 'internal' ? ErrorCodes.InternalError : LSPErrorCodes.RequestFailed;
}

const etcdCodes: Partial<Record<EtcdErrorCode, FailureCode>> = {
  cancelled: 'cancelled',
  deadline: 'timeout',
  replyTooLarge: 'overBudget',
  compacted: 'expired',
};

/** The setting that fixes the error. */
const SETTINGS: Partial<Record<EtcdErrorCode, string>> = {
  deadline: 'the setting etcdList.deadlineSeconds',
  replyTooLarge: 'the setting etcdList.byteBudgetMiB, then connect again',
  userEmpty: '"user" of the connection in etcdList.connections; the password is asked for',
  other: "see etcd's own log for more",
};

function etcdFailure(error: EtcdError): Failure {
  const where = SETTINGS[error.code];
  const said = inSizes(withoutPeriod(describeEtcdError(error)));
  return {
    code: etcdCodes[error.code] ?? 'etcd',
    sentence: where === undefined ? `${said}.` : `${said} (${where}).`,
    ...(error.code === 'authentication' ? { needs: 'password' as const } : {}),
  };
}

function configFailure(error: ConnectionConfigError): Failure {
  return {
    code: 'badRequest',
    sentence: plainText(error.message),
    ...(error.part === 'passphrase' ? { needs: 'passphrase' as const } : {}),
  };
}

const ROOT_ADVICE: RootAdvice = {
  use: (root) => `the storage root ${root}`,
  otherwise: 'Set the "root" of this connection in the setting etcdList.connections.',
};

export const emptyRootSentence = (emptyRoot: EmptyRoot): string =>
  plainText(emptyRootText(emptyRoot, ROOT_ADVICE));

function targetFailure({ kind, message, emptyRoot }: TargetError): Failure {
  const what = plainText(message.charAt(0).toUpperCase() + message.slice(1));
  if (emptyRoot !== undefined) {
    const sentence = `${what}. ${emptyRootSentence(emptyRoot)}`;
    return { code: 'badRequest', sentence, otherRoots: emptyRoot.others };
  }
  if (kind === 'unservedVersion') return { code: 'badRequest', sentence: `${what}.` };
  return kind === 'unknownResource'
    ? { code: 'badRequest', sentence: `${what}. Choose one from the list.` }
    : {
        code: 'unreadable',
        sentence: `${what}; list its prefix, such as /registry/GROUP/PLURAL/, instead.`,
      };
}

const MIB = 1024 * 1024;

/** Formats the numbers in a message. */
function inSizes(text: string): string {
  const budget = (digits: string): string => `${thousands(Math.round(Number(digits) / MIB))} MiB`;
  return text
    .replace(/\breading (\d+) keys\b/, (_, keys: string) => `reading ${thousands(keys)} keys`)
    .replace(/\babout (\d+) bytes\b/, (_, size: string) => `about ${bytes(Number(size))}`)
    .replace(/\bbudget of (\d+)\b/, (_, most: string) => `budget of ${budget(most)}`)
    .replace(
      /\bReceived message larger than max \((\d+) vs\.? (\d+)\)/i,
      (_, came: string, most: string) => `${bytes(Number(came))}, and ${budget(most)} are allowed`,
    );
}

/** Matches the confirmation prompt: counts with separators, memory in the setting's unit. */
function inMemory(text: string): string {
  return text
    .replace(/\b(\d+) objects\b/, (_, objects: string) => `${thousands(objects)} objects`)
    .replace(
      /\babout (\d+) bytes, more than its limit of (\d+)/,
      (_, size: string, most: string) => {
        const [taken, limit] = [mebibytes(Number(size)), mebibytes(Number(most))];
        return taken === limit
          ? `a little more than its limit of ${limit}`
          : `about ${taken}, more than its limit of ${limit}`;
      },
    );
}

interface Wording {
  readonly code: FailureCode;
  readonly sentence: (text: string, error: StoreError) => string;
}

export const SELECTOR_HINT = 'use the syntax of kubectl, such as app=web,tier in (a,b)';

/** The API server's refusal with what to do about it. `text` is made plain already. */
export function refusedSentence(text: string): string {
  const hint = text.startsWith('invalid continue token')
    ? 'start again without the token, or look at it in the token inspector'
    : 'check resourceVersion, resourceVersionMatch and the continue token';
  return `The request is refused: ${text}; ${hint}.`;
}

const refusal: Wording = {
  code: 'badRequest',
  sentence: refusedSentence,
};
const unreadable: Wording = {
  code: 'unreadable',
  sentence: (text, error) => {
    const key = error.key === undefined ? 'An object' : keyText(error.key);
    const cause = error.cause instanceof TransformError ? unreadableText(error.cause) : text;
    return `${key} cannot be read: ${cause}. Skip unreadable objects to list the others.`;
  },
};

/** Maximum objects named in a message. The rest are only counted. */
const NAMED_OBJECTS = 3;

/** Describes the unreadable objects collected before the list failed. */
function unreadableObjects(text: string, { objects }: StoreError): string {
  if (objects.length === 0) {
    return `Objects cannot be read: ${text}. Skip unreadable objects to list the others.`;
  }
  const named = objects
    .slice(0, NAMED_OBJECTS)
    .map(({ key, error }) => `${keyText(key)} cannot be read: ${unreadableText(error)}`);
  const left = objects.length - named.length;
  const more = left === 0 ? '' : `; ${left} more`;
  return `${named.join('; ')}${more}. Skip unreadable objects to list the others.`;
}

const byCode: Readonly<Record<StoreErrorCode, Wording>> = {
  badRequest: refusal,
  plain: refusal,
  inconsistentReply: {
    code: 'etcd',
    sentence: (text) =>
      `etcd's answers contradict each other: ${text}. Check for a proxy between you and etcd.`,
  },
  otherHistory: { code: 'etcd', sentence: (text) => `The watch cannot continue: ${text}.` },
  invalidKey: {
    code: 'badRequest',
    sentence: (text) =>
      `${text}: a key has no empty, "." or ".." parts; check the namespace or prefix.`,
  },
  expired: {
    code: 'expired',
    sentence: () => 'etcd has compacted this revision (410 Expired). Run the list again.',
  },
  expiredWithContinue: {
    code: 'expiredWithContinue',
    sentence: () =>
      'etcd has compacted the revision of this list (410 Expired). Run it again, or continue at the latest revision, which may miss or repeat changed objects.',
  },
  tooLargeResourceVersion: {
    code: 'tooLargeResourceVersion',
    sentence: (text) =>
      `${text}: etcd has not reached this revision yet; use an older one, or check that this is the right etcd.`,
  },
  tooManyRequests: {
    code: 'timeout',
    sentence: (text) => `The watch cache cannot answer now (429): ${text}; try again.`,
  },
  cacheFull: {
    code: 'overBudget',
    sentence: (text) =>
      `Too large for its limit: ${inMemory(text)}. Raise the setting etcdList.watchCache.memoryLimitMiB, stop another watch cache, or serve the list from etcd.`,
  },
  internal: unreadable,
  undecodable: unreadable,
  storeRead: { code: 'unreadable', sentence: unreadableObjects },
  timeout: {
    code: 'timeout',
    sentence: (text) =>
      `The list timed out: ${text}. Try again, or raise etcdList.deadlineSeconds.`,
  },
  cancelled: { code: 'cancelled', sentence: () => 'Stopped.' },
  overBudget: {
    code: 'overBudget',
    sentence: (text) =>
      `Too large for one reply: ${inSizes(text)}. Set a limit, or raise etcdList.byteBudgetMiB and connect again.`,
  },
  streamUnsupported: {
    code: 'streamUnsupported',
    sentence: () => 'This etcd does not support RangeStream. Read in pages.',
  },
  etcd: {
    code: 'etcd',
    sentence: (text) => `etcd refused the read (${text}): see its own log for why.`,
  },
};

/** Codes whose message is not the API server's. */
const ownTexts: ReadonlySet<StoreErrorCode> = new Set([
  'undecodable',
  'otherHistory',
  'overBudget',
  'cacheFull',
  'streamUnsupported',
  'cancelled',
  'etcd',
]);

function storeFailure(error: StoreError): Failure {
  if (error.code === 'etcd' && error.cause instanceof EtcdError) return etcdFailure(error.cause);
  const { code, sentence } = byCode[error.code];
  const key = error.key ?? (error.objects.length === 1 ? error.objects[0]?.key : undefined);
  return {
    code,
    sentence: sentence(withoutPeriod(plainText(error.message)), error),
    ...(ownTexts.has(error.code) ? {} : { upstream: error.message }),
    ...(error.status === undefined ? {} : { status: error.status }),
    ...(error.continueToken === undefined ? {} : { continueToken: error.continueToken }),
    ...(key === undefined ? {} : { key: keyText(key) }),
  };
}

/** Why an object cannot be read, without a period at the end. */
export function unreadableText(error: Error): string {
  if (!(error instanceof TransformError)) return withoutPeriod(plainText(error.message));
  const hint = error.reason === 'noConfig' ? ADD_CONFIG : '';
  return `${plainText(error.sentence)}${hint}`;
}

const ADD_CONFIG = '. Add "encryptionConfig" to the connection in etcdList.connections to read it';

const withoutPeriod = (text: string): string => text.replace(/\.$/, '');

const textOf = (error: unknown): string => (error instanceof Error ? error.message : String(error));
