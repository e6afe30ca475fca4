/**
 * The wording of the engine's errors. Lists on an API server or a snapshot fail with some of them
 * too, so only errors that need a running etcd may name it.
 */
import { bytesText, thousands } from '#common/text/numbers';
import { upperFirst } from '#common/text/sentences';
import { EtcdError } from '#engine/etcd/errors';
import { TransformError } from '#engine/kube/decode/errors';
import { keyText } from '#engine/kube/print/keyText';
import type { FailureCode } from '#protocol/messages/failure';
import type { StoreError, StoreErrorCode } from '#engine/store/errors';
import { oversizeSubject } from '#engine/store/errorTexts';
import { ListFailedError } from '#engine/store/interfaces';
import { messageText, plainMessage, type FailureText } from './failureText';
import type { Remedies } from './remedies';
import { etcdFailure, heldRevisions } from './sourceFailures';

interface FailureRule {
  readonly code: FailureCode;
  /** `message` is the error's, safe to print. */
  readonly text: (message: string, remedies: Remedies, error: StoreError) => string;
  /** The error's message is ours, not the API server's. */
  readonly isOwn?: true;
}

const refusal: FailureRule = { code: 'badRequest', text: refusedText };
const unreadable: FailureRule = { code: 'unreadable', text: unreadableText };

const FAILURE_TEXTS: Readonly<Record<StoreErrorCode, FailureRule>> = {
  badRequest: refusal,
  plain: refusal,
  inconsistentReply: {
    code: 'etcd',
    text: (message) =>
      `etcd's answers contradict each other (${message}): check for a proxy between you and etcd`,
  },
  otherHistory: {
    code: 'etcd',
    text: (message) => `the watch cannot continue: ${message}`,
    isOwn: true,
  },
  invalidKey: {
    code: 'badRequest',
    text: (message) =>
      `the request is refused: ${message}; keys cannot have empty, "." or ".." parts, so check the name, namespace or prefix`,
  },
  expired: {
    code: 'expired',
    text: (_, { startAgain }, { cause }) =>
      `this revision is compacted (410 Gone). ${upperFirst(heldRevisions(cause) ?? startAgain)}`,
  },
  expiredWithContinue: {
    code: 'expiredWithContinue',
    text: (_message, _remedies, { cause }) =>
      `the continue token has expired (410 Gone): ${cause instanceof EtcdError ? 'etcd' : 'the cluster'} compacted its revision. Run the list again from its first page`,
  },
  tooLargeResourceVersion: {
    code: 'tooLargeResourceVersion',
    text: (message) =>
      `${message}: this revision does not exist yet; use an older one, or check that this is the right cluster`,
  },
  tooManyRequests: {
    code: 'timeout',
    text: (message, remedies, error) =>
      `the watch cache cannot answer now (429 Too Many Requests): ${error.oversize ? cacheFullText(message, remedies, error) : `${message}; try again`}`,
  },
  cacheFull: { code: 'overBudget', text: cacheFullText, isOwn: true },
  internal: unreadable,
  undecodable: { ...unreadable, isOwn: true },
  storeRead: unreadable,
  timeout: {
    code: 'timeout',
    text: (message, { raiseTimeout }) =>
      `the list timed out (${message}): try again, or ${raiseTimeout}`,
  },
  cancelled: { code: 'cancelled', text: () => 'stopped', isOwn: true },
  overBudget: { code: 'overBudget', text: overBudgetText, isOwn: true },
  streamUnsupported: {
    code: 'streamUnsupported',
    text: (message, { readPages }) => `${message}: ${readPages}`,
    isOwn: true,
  },
  etcd: {
    code: 'etcd',
    text: (message) => `etcd refused the read (${message}): see its own log for why`,
    isOwn: true,
  },
};

/** Adds to the advice of a 410 that objects may repeat. Its token restarts a stream, but never repeats a page. */
export function repeatsText(error: unknown): string {
  if (!(error instanceof ListFailedError) || error.cause.code !== 'expiredWithContinue') return '';

  const { streamed, returned } = error.receipt.total;
  return streamed && returned > 0 ? ', and repeat the objects of the stream that broke off' : '';
}

export function storeFailure(error: StoreError, remedies: Remedies): FailureText {
  const { cause, status, continueToken, objects } = error;
  const isPassedThrough = error.code === 'etcd' || error.code === 'overBudget';
  if (isPassedThrough && cause instanceof EtcdError) return etcdFailure(cause, remedies);

  const { code, text, isOwn } = FAILURE_TEXTS[error.code];
  const key = error.key ?? (objects.length === 1 ? objects[0]?.key : undefined);
  const causes = [cause, ...objects.map((object) => object.error)];
  return {
    code,
    text: text(messageText(error), remedies, error),
    ...(!isOwn && { upstream: error.message }),
    ...(status !== undefined && { status }),
    ...(continueToken !== undefined && { continueToken }),
    ...(key !== undefined && { key: keyText(key) }),
    ...(causes.some(needsEncryptionConfig) && { needsEncryptionConfig: true }),
  };
}

/** Whether an object cannot be read because no EncryptionConfiguration, or another one, was given. */
export const needsEncryptionConfig = (error: unknown): boolean =>
  error instanceof TransformError && ['noConfig', 'missingKey'].includes(error.reason);

/** Words a refused request, with advice. The API server tells these refusals apart only by their text. */
function refusedText(message: string, { inspectToken, resourceVersion }: Remedies): string {
  const refused = `the request is refused: ${message}`;
  if (message.startsWith('invalid continue token')) {
    return `${refused}; use the token of an earlier page of the same list, or ${inspectToken}`;
  }

  return message.includes('when using continue')
    ? `${refused}; leave out ${resourceVersion}, because the token has its own revision`
    : refused;
}

function overBudgetText(message: string, remedies: Remedies, { oversize }: StoreError): string {
  const what = oversize
    ? `${oversizeSubject(oversize, thousands)} about ${bytesText(oversize.bytes)}, more than the byte budget of ${remedies.limitText(oversize.limitBytes)}`
    : message;
  return `${what}: ${remedies.raiseByteBudget}`;
}

function cacheFullText(message: string, remedies: Remedies, error: StoreError): string {
  const { oversize } = error;
  const { limitText, raiseCacheLimit } = remedies;
  if (oversize === undefined) return `${message}: ${raiseCacheLimit}`;
  if (oversize.of === 'read') return overBudgetText(message, remedies, error);

  const [size, limit] = [limitText(oversize.bytes), limitText(oversize.limitBytes)];

  // Rounding can make the two sizes read the same.
  const more = size === limit ? 'a little more' : `about ${size}, more`;
  return `${oversizeSubject(oversize, thousands)} ${more} than its limit of ${limit}: ${raiseCacheLimit}`;
}

/** The other objects are only counted. */
const MAX_NAMED_OBJECTS = 3;

function unreadableText(_: string, remedies: Remedies, error: StoreError): string {
  const all = unreadableObjects(error, remedies);
  const left = all.length - MAX_NAMED_OBJECTS;
  const more = left > 0 ? [`${left} more`] : [];
  return [...all.slice(0, MAX_NAMED_OBJECTS), ...more, remedies.skipUnreadable].join('; ');
}

const lacksConfig = (error: unknown): error is TransformError =>
  error instanceof TransformError && error.reason === 'noConfig';

/** One text for each object that a list failed on. Only one says how to add an EncryptionConfiguration. */
export function unreadableObjects(error: StoreError, remedies: Remedies): string[] {
  const { objects } = error;
  const all = objects.length > 0 ? objects : [{ key: error.key, error: error.cause ?? error }];
  const firstWithoutConfig = all.findIndex((each) => lacksConfig(each.error));
  return all.map(({ key, error: cause }, index) => {
    const repeatsAdvice = lacksConfig(cause) && index > firstWithoutConfig;
    const reason = repeatsAdvice ? plainMessage(cause.sentence) : unreadableReason(cause, remedies);
    return `${key ? keyText(key) : 'an object'} cannot be read: ${reason}`;
  });
}

/** Names the provider and key of an encrypted value; else quotes the decoder. Has no period. */
export function unreadableReason(error: unknown, remedies: Remedies, what = 'it'): string {
  if (!(error instanceof TransformError)) return messageText(error);

  const hint =
    error.reason === 'noConfig' ? `. ${remedies.addEncryptionConfig} to read ${what}` : '';
  return `${plainMessage(error.sentence)}${hint}`;
}
