/** Words an error for the terminal and for the receipt, and picks the exit code. */
import { cellText } from '#common/text/escape';
import { shortened } from '#common/text/shorten';
import { withoutWebTokens } from '#common/secrets/webTokens';
import { SHARD_FILTER } from '#common/text/listFilters';
import { NotFoundError, RequestError, TokenLoopError } from '#engine/lists/errors';
import type { CommandError } from '#engine/lists/totals';
import { heldRevisions } from '#engine/notices/sourceFailures';
import { repeatsText, unreadableObjects } from '#engine/notices/storeFailures';
import { ClusterError, KubeconfigFileError } from '#engine/sources/apiServer/client/errors';
import { EtcdError } from '#engine/etcd/errors';
import { ScrapeError } from '#engine/scrape/errors';
import { describeFailure } from '#engine/notices/describeFailure';
import { emptyRootSentence as rootSentence } from '#engine/notices/requestFailures';
import type { Failure, FailureCode } from '#protocol/messages/failure';
import { isStoreError, type StoreError, isUnreadable } from '#engine/store/errors';
import { ListFailedError } from '#engine/store/interfaces';
import type { EmptyRoot } from '#engine/lists/targets/storedKeys';
import { recordedError } from '#engine/store/receipt/receipt';
import { codeFrame, positionText } from '../terminal/codeFrame';
import { warn, type Context } from '../context';
import { CliError, ExitCode, StoppedError } from '../exit';
import { noSourceText } from '../sources/noSourceText';
import { FLAG_REMEDIES, flagRemedies } from './remedies';
import { refusalAdvice, SELECTOR_FLAGS } from '#selectors/language/selectors/selectorAdvice';
import { sameSourceCommand } from '../sources/sameSourceCommand';
import { continueCommand, type Invocation } from '../terminal/shell';
import { whyUnwritable } from '../files/unwritableFile';

interface ErrorDescription {
  /** What is printed, without `error:`; empty for silence. May hold several lines. */
  readonly text: string;
  readonly exitCode: ExitCode;
}

/** The text and exit code for any error. With `context`, the commands that it advises have the user's source. */
export function describeError(thrown: unknown, context?: Context): ErrorDescription {
  const error = thrown instanceof ListFailedError ? thrown.cause : thrown;
  if (error instanceof CliError) return { text: error.message, exitCode: error.exitCode };

  if (error instanceof StoppedError) {
    return { text: error.by === 'pipe' ? '' : error.message, exitCode: error.exitCode };
  }

  const remedies =
    context && flagRemedies((name) => sameSourceCommand([name], context), context.certificateFile);
  const { failure, text } = describeFailure(error, remedies ?? FLAG_REMEDIES);
  const exitCode = chooseExitCode(error, failure.code);
  if (exitCode === ExitCode.interrupted) return { text: 'interrupted', exitCode };

  const isExpired = failure.code === 'expired' || failure.code === 'expiredWithContinue';
  const own = isExpired
    ? expiredText(thrown, failure, context?.invocation)
    : terminalText(error, failure);
  return { text: own ?? text, exitCode };
}

const EXIT_CODES: Partial<Record<FailureCode, ExitCode>> = {
  badRequest: ExitCode.usage,
  expired: ExitCode.expired,
  expiredWithContinue: ExitCode.expired,
  cancelled: ExitCode.interrupted,
};

function chooseExitCode(error: unknown, code: FailureCode): ExitCode {
  if (error instanceof KubeconfigFileError) return ExitCode.usage;

  // Whatever their code, these are caused by neither wrong arguments nor a signal.
  const hasFailed =
    error instanceof ClusterError ||
    error instanceof ScrapeError ||
    error instanceof TokenLoopError ||
    (error instanceof EtcdError && error.code === 'cancelled');
  return hasFailed ? ExitCode.failed : (EXIT_CODES[code] ?? ExitCode.failed);
}

/** Terminal-specific text: errors that need several lines, and file system errors. */
function terminalText(error: unknown, failure: Failure): string | undefined {
  if (error instanceof RequestError) return selectorText(error);
  if (isUnreadable(error)) return unreadableText(error, FLAG_REMEDIES.skipUnreadable);

  return failure.code === 'internal' ? systemErrorText(error) : undefined;
}

function selectorText({ fault }: RequestError): string | undefined {
  if (!('error' in fault)) return undefined;

  const { kind, text, resource = '' } = fault;
  const flag = kind === 'shardSelector' ? SHARD_FILTER.flag : SELECTOR_FLAGS[kind];
  const { message, span } = fault.error;
  const advice =
    kind === 'shardSelector'
      ? undefined
      : (fault.error.advice ?? refusalAdvice(kind, text, resource));
  const refused = `${flag} is refused at ${positionText(text, span)}: ${message}`;
  const frame = codeFrame(text, span);
  return [refused, ...frame, ...(advice === undefined ? [] : [cellText(advice)])].join('\n');
}

function expiredText(
  thrown: unknown,
  failure: Failure,
  invocation: Invocation | undefined,
): string | undefined {
  const { upstream, continueToken: token } = failure;
  if (upstream === undefined) return undefined;

  const gone = `410 Gone: ${upstream}`;
  if (token !== undefined && invocation === undefined) return `${gone}\ncontinue token: ${token}`;

  // Only `get` can go on from a token.
  if (token !== undefined && invocation?.list !== undefined) {
    const risks = `may miss changes to the earlier pages${repeatsText(thrown)}`;
    const command = continueCommand(invocation, token);
    return `${gone}\nto continue at the latest revision (${risks}): ${command}`;
  }

  const error = thrown instanceof ListFailedError ? thrown.cause : thrown;
  const held = isStoreError(error) ? heldRevisions(error.cause) : undefined;
  return `${gone}\nthis revision is compacted: ${held ?? startAgain(invocation)}`;
}

const OLD_REVISION_FLAG = /^--(?:revision|resource-version|continue)(?:=|$)/;

/** How to read the current state. A command such as `usage` refuses the flags that name an older one. */
function startAgain(invocation: Invocation | undefined): string {
  if (invocation === undefined || invocation.list !== undefined) return FLAG_REMEDIES.startAgain;

  const namesRevision = invocation.argv.some((word) => OLD_REVISION_FLAG.test(word));
  return namesRevision ? FLAG_REMEDIES.startAgain : 'run the command again';
}

function systemErrorText(error: unknown): string | undefined {
  const { code, syscall, path } = (error ?? {}) as Partial<NodeJS.ErrnoException>;
  if (code === undefined || syscall === undefined) return undefined;

  if (syscall === 'write' && path === undefined) {
    return `cannot write to standard output: ${whyUnwritable(code)}`;
  }

  return `cannot ${cellText(syscall)}${path === undefined ? '' : ` ${cellText(path)}`}: ${cellText(code)}`;
}

/** Returns a handler that lets the command print what it has, and then fail with the error. */
export function failAfterAnswer(context: Context): (error: Error) => void {
  return (error) => {
    const { text } = describeError(error, context);

    // An assistant gets either an answer or an error, so it gets the answer with a warning.
    if (context.lateErrors === undefined) warn(context, text);
    else context.lateErrors.push(new CliError(text, ExitCode.failed));
  };
}

export const emptyRootAdvice = (emptyRoot: EmptyRoot): string =>
  rootSentence(emptyRoot, FLAG_REMEDIES);

/** Converts an error into a code and a message for receipts. An error of the engine keeps its own. */
export function commandError(error: unknown): CommandError {
  if (error instanceof ListFailedError) return commandError(error.cause);
  if (error instanceof CliError) return { code: error.code, message: error.message };
  if (error instanceof ClusterError) return { code: 'failed', message: error.message };

  if (error instanceof NotFoundError) {
    return { code: 'notFound', message: describeError(error).text };
  }

  if (error instanceof TokenLoopError) {
    return { code: 'tokenLeadsBack', message: describeError(error).text };
  }

  if (error instanceof StoppedError) return { code: 'cancelled', message: error.message };

  const recorded = recordedError(error);
  const token = isStoreError(error) ? error.continueToken : undefined;
  return token === undefined ? recorded : { ...recorded, continue: token };
}

const MAX_NAMED_OBJECTS = 10;

/**
 * Says why objects cannot be read: one sentence for a single object, or a line for each of several.
 * `hint` says what to do, and may be empty.
 */
export function unreadableText(error: StoreError, hint: string): string {
  const end = hint === '' ? '' : `; ${hint}`;
  const reasons = unreadableObjects(error, FLAG_REMEDIES);
  const [first = '', second] = reasons;
  if (second === undefined) return `${first}${end}`;

  const omitted = reasons.length - MAX_NAMED_OBJECTS;
  return [
    `${reasons.length} objects cannot be read${endedBy(error)}${end}`,
    ...reasons.slice(0, MAX_NAMED_OBJECTS).map((reason) => `  ${reason}`),
    ...(omitted > 0 ? [`  … ${omitted} more`] : []),
  ].join('\n');
}

/** A clause for a list that ended early: the engine stops after 100 unreadable objects, or at any other error. */
const endedBy = ({ objects, causes }: StoreError): string =>
  causes.length > objects.length ? ', and the list ended there' : '';

/** Words the errors whose next step is a command on a line of its own. */
function textWithNextStep(thrown: unknown, context: Context): string | undefined {
  const error = thrown instanceof ListFailedError ? thrown.cause : thrown;
  const { invocation } = context;
  const cause = isStoreError(error) ? error.cause : error;

  // If the user named no etcd, we only tried the default endpoint, so say how to name a source.
  if (cause instanceof EtcdError && cause.fault === 'noListener') {
    return invocation.source?.namesEtcd === false ? noSourceText(invocation) : undefined;
  }

  if (!(error instanceof NotFoundError) || !error.hasHistory || error.emptyRoot) return undefined;

  const { resource, object, namespace } = error;
  const words = ['history', `${resource}/${object}`, ...(namespace ? ['-n', namespace] : [])];
  const { text } = describeError(new NotFoundError(resource, object, namespace));
  return `${text}\nIf it was deleted, this may still show it:\n  ${sameSourceCommand(words, context)}`;
}

export function reportError(error: unknown, context: Context): ExitCode {
  const { notes, style, signal, onError } = context;
  const reason: unknown = signal.reason;

  // After a stop, the error is only its consequence, so report why we stopped.
  const actual = signal.aborted && reason instanceof Error ? reason : error;
  const { text: described, exitCode } = describeError(actual, context);
  const text = textWithNextStep(actual, context) ?? described;
  notes.clearStatus();

  // Messages repeat arguments, which may contain terminal control sequences.
  const message = exitCode === ExitCode.expired ? text : shortened(withoutWebTokens(text));
  const safe = message.split('\n').map(cellText).join('\n');
  if (safe === '') return exitCode;

  const line = actual instanceof StoppedError ? safe : `${style.red('error:')} ${safe}`;
  if (onError) onError(line);
  else notes.line(line);
  return exitCode;
}
