/** Runs kubectl or a credential plugin. */
import {
  spawn,
  type ChildProcess,
  type ChildProcessByStdio,
  type SpawnOptions,
} from 'node:child_process';
import { once } from 'node:events';
import { addAbortSignal, type Readable } from 'node:stream';
import { finished } from 'node:stream/promises';
import { cellText } from '#common/text/escape';
import { ProgramStartError, type ClusterError } from './errors';
import type { ProgramEnvironment } from '#common/process/searchPath';
import { findPrograms, notFound } from './findProgram';
import { stderrMasker } from './maskStderr';

export interface ProgramOptions {
  readonly env: ProgramEnvironment;
  /** Aborting it ends the program. */
  readonly signal: AbortSignal;
  /** `inherit` lets a credential plugin prompt in the terminal. */
  readonly stdin: 'inherit' | 'ignore';
  /** Called with each line of standard error, made safe to print. During a login, `from` marks the plugin's lines. */
  readonly onStderr: (line: string, from?: 'plugin') => void;
}

interface RunOptions extends ProgramOptions {
  /** Variables that replace those of `env` for this program. */
  readonly ownEnv?: ProgramEnvironment;
  /** With `inherit`, the program writes to our terminal, and `onStderr` gets nothing. */
  readonly stderr?: 'inherit' | 'pipe';
  /** Called with the file that the command turned out to mean. */
  readonly onStart?: (file: string) => void;
  /** Whether a credential plugin may have printed this line of standard error. */
  readonly isPluginLine: (line: string) => boolean;
}

/** A login may leave a program behind that keeps standard error open. */
const STDERR_WAIT_MS = 200;
/** A line that stays unfinished this long may be a prompt. */
const PROMPT_WAIT_MS = 300;

/** Yields standard output. Throws `ProgramStartError`, or the error of `failure`. */
export async function* runProgram(
  [command, ...args]: readonly [string, ...string[]],
  failure: () => ClusterError,
  { env, ownEnv, signal, stdin, stderr = 'pipe', onStderr, onStart, isPluginLine }: RunOptions,
): AsyncGenerator<Uint8Array> {
  signal.throwIfAborted();
  const files = findPrograms(command, env, ownEnv);
  const mask = stderrMasker(isPluginLine);

  let kill: (() => void) | undefined;
  let endLine: (() => void) | undefined;
  try {
    const child = spawnFirst(files, args, {
      argv0: command,
      env: { ...env, ...ownEnv },
      signal,
      stdio: [stdin, 'pipe', stderr],
      windowsHide: true,
    }) as ChildProcessByStdio<null, Readable, Readable | null>;
    if (child.pid !== undefined) {
      kill = () => child.kill();
      onStart?.(child.spawnfile);
    }

    const exited = once(child, 'exit') as Promise<[number | null]>;

    // Awaited below, after the output.
    exited.catch(() => undefined);
    if (child.stderr) endLine = readLines(child.stderr, (line) => onStderr(mask(line)));
    yield* addAbortSignal(signal, child.stdout) as AsyncIterable<Uint8Array>;
    const [code] = await exited;
    if (code === 0) return;

    const wait = { signal: AbortSignal.timeout(STDERR_WAIT_MS) };
    if (child.stderr) await finished(child.stderr, wait).catch(() => undefined);
  } catch (error) {
    signal.throwIfAborted();
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') throw notFound(command, error);

    throw new ProgramStartError(`${cellText(command)} did not start`, { cause: error });
  } finally {
    // The caller may stop reading early.
    kill?.();
    endLine?.();
  }

  throw failure();
}

/** Starts the first file that can start. Like the system's search, it skips a script whose interpreter is gone. */
function spawnFirst(
  [file, next, ...others]: readonly [string, ...string[]],
  args: readonly string[],
  options: SpawnOptions,
): ChildProcess {
  const child = spawn(file, args, options);
  if (child.pid !== undefined || next === undefined) return child;

  child.on('error', () => undefined);
  return spawnFirst([next, ...others], args, options);
}

/** Joins pieces into lines, since masking misses a part of a secret. Returns a function that ends the line. */
function readLines(stream: Readable, onLine: (line: string) => void): () => void {
  let unfinished = '';
  let timer: NodeJS.Timeout | undefined;
  const add = (piece: string): void => {
    const lines = (unfinished + piece).split('\n');
    unfinished = lines.pop() ?? '';
    if (lines.length > 0) {
      clearTimeout(timer);
      timer = undefined;
    }

    if (unfinished !== '') timer ??= setTimeout(endLine, PROMPT_WAIT_MS);
    for (const line of lines) onLine(line.trimEnd());
  };

  const endLine = (): void => {
    if (unfinished !== '') add('\n');
  };

  stream.setEncoding('utf8').on('data', add).on('end', endLine);
  return endLine;
}

const MAX_OUTPUT_BYTES = 1024 ** 2;

/** The output of a program that prints little. A longer one is cut off. */
export async function shortOutput(output: AsyncIterable<Uint8Array>): Promise<string> {
  const pieces: Uint8Array[] = [];
  let size = 0;
  for await (const piece of output) {
    pieces.push(piece);
    size += piece.length;
    if (size > MAX_OUTPUT_BYTES) break;
  }

  return Buffer.concat(pieces).toString();
}
