/** The environment of a command: input, output and the signal that stops it. */
import type { Readable } from 'node:stream';
import type { Clock } from '#common/time/clock';
import { cellText } from '#common/text/escape';
import type { EtcdReader } from '#engine/etcd/interfaces';
import type { PreparedList } from '#engine/lists/prepare';
import type { PinnedKubeconfig } from '#engine/sources/apiServer/client/pinnedKubeconfig';
import { StoppedError, type CliError } from './exit';
import type { PrintedItem } from './output/rows';
import type { ReceiptLine } from './receipts/receiptJson';
import type { MessageOutput, RowOutput } from './terminal/outputStreams';
import type { SecretQuestion } from './terminal/prompt';
import type { Invocation } from './terminal/shell';
import type { Style } from './terminal/style';

export type Environment = Readonly<Record<string, string | undefined>>;

export interface Context {
  readonly env: Environment;
  readonly clock: Clock;
  readonly rows: RowOutput;
  /** From now on, a reader that closes standard output does not stop the command: rows are dropped. */
  readonly outliveReader: () => void;
  /**
   * The command goes on, and then fails with the first of these. Its own failure keeps its exit code.
   * Absent for a tool of `mcp`, which gives its answer with the warnings.
   */
  readonly lateErrors?: CliError[];
  readonly notes: MessageOutput;
  /** If present, notes and warnings wait here, because a list's rows would scroll them away. */
  readonly heldNotes?: string[] | undefined;
  /** Style of standard error. */
  readonly style: Style;
  /** Aborts on Ctrl-C and when standard output closes; the reason is a `StoppedError`. */
  readonly signal: AbortSignal;
  /** For printing the command that continues a list. */
  readonly invocation: Invocation;
  /** The client certificate for etcd, which errors name: a manifest may have chosen it. */
  readonly certificateFile?: string | undefined;
  /** Asks for a secret on the terminal with hidden input. Rejects where there is no terminal. */
  readonly askSecret: (question: SecretQuestion) => Promise<string>;
  /** Asks for a yes. Absent where there is no terminal to ask on. */
  readonly confirm?: (question: string) => Promise<boolean>;
  readonly readFile: (path: string) => Promise<Uint8Array>;
  readonly stdin: Readable;
  /** Set for an assistant: the process's standard input is taken, and only some folders may be searched. */
  readonly confinement?: { readonly mayEnter: (folder: string) => boolean };
  /** Set for an assistant, whose commands must all read the same cluster. */
  readonly pinned?: PinnedKubeconfig | undefined;
  /** Set if `explain` only checks the size of an assistant's list. */
  readonly isSizeCheck?: boolean | undefined;
  /** Set for an assistant's list on etcd. Called before the first page, and rejects to refuse it. */
  readonly beforeList?:
    ((list: PreparedList, etcd: EtcdReader, signal: AbortSignal) => Promise<void>) | undefined;
  /** Set for an assistant's list, since `-o name` prints no namespaces. Gets the rows before they are printed. */
  readonly onListed?: ((items: readonly PrintedItem[]) => void) | undefined;
  /** Set for an assistant's list on etcd. Gets the sentence on the user's API server, which a JSON receipt lacks. */
  readonly onServerCost?: ((sentence: string) => void) | undefined;
  /** Set for an assistant's list. Gets the lines of a JSON receipt, which are then not printed. */
  readonly onReceipt?: ((line: ReceiptLine) => void) | undefined;
  /** Set for an assistant. Gets the error that ends the command, which is then not printed. */
  readonly onError?: ((text: string) => void) | undefined;
  /** Style of standard output. */
  readonly rowStyle: Style;
}

/** Prints a warning. Stored text in it cannot move the cursor. */
export function warn(context: Context, text: string): void {
  printOrHold(context, `${context.style.yellow('warning:')} ${cellText(text)}`);
}

export function note(context: Context, text: string): void {
  printOrHold(context, context.style.dim(`note: ${cellText(text)}`));
}

function printOrHold({ heldNotes, notes }: Context, line: string): void {
  if (heldNotes) heldNotes.push(line);
  else notes.line(line);
}

/** A context that holds no notes back. Use it for a note that explains a wait, or lets the user stop in time. */
export const atOnce = (context: Context): Context => ({ ...context, heldNotes: undefined });

export function printHeldNotes({ heldNotes = [], notes }: Context): void {
  for (const line of heldNotes.splice(0)) notes.line(line);
}

/** Whether the reader of standard output has closed it: then nothing more is printed. */
export function closedByReader(signal: AbortSignal): boolean {
  const reason: unknown = signal.reason;
  return signal.aborted && reason instanceof StoppedError && reason.by === 'pipe';
}

const STATUS_INTERVAL_MS = 100;

/** Returns a function that shows progress, but no more often than a terminal should be drawn. */
export function throttledStatus({ clock, notes }: Context): (text: () => string) => void {
  let nextAt = 0;
  return (text) => {
    const now = clock.monotonic();
    if (now < nextAt) return;

    nextAt = now + STATUS_INTERVAL_MS;
    notes.status(text());
  };
}
