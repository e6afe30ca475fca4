/**
 * Reads an API server through the user's own kubectl, so that logins, plugins and proxies work as usual.
 * `kubectl get --raw` only sends GET requests.
 */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import { addAbortSignal } from 'node:stream';
import { finished } from 'node:stream/promises';
import { decodedText } from '../common/decodedText';
import { cellText } from '../kube/print/cellText';
import { ClusterError, StatusError, type StatusFields } from './errors';

export interface KubectlOptions {
  readonly env: Readonly<Record<string, string | undefined>>;
  /** Ends kubectl. */
  readonly signal: AbortSignal;
  /** `inherit` lets a login plugin prompt in the terminal. */
  readonly stdin: 'inherit' | 'ignore';
  /** Called with each line of standard error, made safe to print. */
  readonly onStderr: (line: string) => void;
}

/** Reads a path of one API server, in pieces. Throws `ClusterError`. */
export type GetPath = (path: string) => AsyncIterable<string>;

export function getRaw(
  context: string,
  path: string,
  options: KubectlOptions,
): AsyncGenerator<string> {
  const what = `${cellText(path)} in context ${cellText(context)}`;
  return runKubectl([`--context=${context}`, 'get', '--raw', path], what, options);
}

/** The contexts of the kubeconfig. Contacts no server. */
export async function contextNames(options: KubectlOptions): Promise<string[]> {
  const args = ['config', 'get-contexts', '--output=name'];
  const names = await text(runKubectl(args, 'the kubeconfig', options));
  return names.split(/\r?\n/).filter((name) => name !== '');
}

/** A login may leave a program behind that keeps standard error open. */
const STDERR_WAIT_MS = 200;

async function* runKubectl(
  args: readonly string[],
  what: string,
  { env, signal, stdin, onStderr }: KubectlOptions,
): AsyncGenerator<string> {
  signal.throwIfAborted();
  const child = spawn('kubectl', args, {
    env: { ...env },
    signal,
    stdio: [stdin, 'pipe', 'pipe'],
    windowsHide: true,
  });
  const exited = once(child, 'exit') as Promise<[number | null]>;
  // Awaited below, after the output.
  exited.catch(() => undefined);
  let status: StatusFields | undefined;
  child.stderr.setEncoding('utf8').on('data', (lines: string) => {
    for (const line of lines.trimEnd().split(/\r?\n/).map(cellText)) {
      status ??= parseStatusLine(line);
      onStderr(line);
    }
  });
  try {
    yield* decodedText(addAbortSignal(signal, child.stdout));
    const [code] = await exited;
    if (code === 0) return;
  } catch (error) {
    signal.throwIfAborted();
    const isMissing = (error as NodeJS.ErrnoException).code === 'ENOENT';
    const why = isMissing
      ? 'kubectl was not found: install it, or add its folder to PATH'
      : 'kubectl did not start';
    throw new ClusterError(why, { cause: error });
  } finally {
    // The caller may stop reading early.
    if (child.pid !== undefined) child.kill();
  }
  const wait = { signal: AbortSignal.timeout(STDERR_WAIT_MS) };
  await finished(child.stderr, wait).catch(() => undefined);
  const message = `kubectl could not read ${what}`;
  throw status === undefined ? new ClusterError(message) : new StatusError(message, status);
}

/** kubectl prints the reason of a Status, but not its code. */
const STATUS_BY_REASON: ReadonlyMap<string, number> = new Map([
  ['BadRequest', 400],
  ['Unauthorized', 401],
  ['Forbidden', 403],
  ['NotFound', 404],
  ['MethodNotAllowed', 405],
  ['NotAcceptable', 406],
  ['Expired', 410],
  ['Gone', 410],
  ['Invalid', 422],
  ['TooManyRequests', 429],
  ['InternalError', 500],
  ['ServerTimeout', 500],
  ['ServiceUnavailable', 503],
  ['Timeout', 504],
]);

function parseStatusLine(line: string): StatusFields | undefined {
  const [, reason = '', upstream = ''] =
    /^Error from server \((\w+)\): (.*)$/.exec(line) ??
    /^error: You must be logged in to the server \(((Unauthorized))\)$/.exec(line) ??
    [];
  const status = STATUS_BY_REASON.get(reason);
  return status === undefined ? undefined : { status, reason, upstream, continueToken: '' };
}
