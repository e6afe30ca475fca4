/** One call of a tool. It runs command lines in this process, so that both give the same answers. */
import { realpath } from 'node:fs/promises';
import { resolve } from 'node:path';
import { Readable } from 'node:stream';
import { isBelow } from '#common/files/localPath';
import { keepSlashes, untrustedShellWord } from '#common/shell/shellWord';
import type { McpPlan } from '../args/plan';
import type { Context } from '../context';
import { CliError, ExitCode, StoppedError, usageError } from '../exit';
import type { ReceiptLine } from '../receipts/receiptJson';
import type { CommandReport, ToolContext } from '../reports/handOver';
import { makeStyle } from '../terminal/style';
import { ToolLogin } from './toolLogin';

export type RunApp = (argv: readonly string[], context: ToolContext) => Promise<ExitCode>;

/** May skip a message that soon follows another, unless it is a login's prompt. */
export type SendProgress = (text: string, options?: { readonly isPrompt?: boolean }) => void;

interface Setting {
  readonly plan: McpPlan;
  readonly context: Context;
  readonly runApp: RunApp;
  readonly signal: AbortSignal;
  readonly onProgress: SendProgress;
  readonly findRoots: () => Promise<readonly string[]>;
}

interface RunOptions extends Pick<
  Context,
  'isSizeCheck' | 'beforeList' | 'onListed' | 'onServerCost'
> {
  readonly input?: string;
  /** Gets each line of a receipt. An error that it returns ends the command. */
  readonly onReceipt?: (line: ReceiptLine) => CliError | undefined;
  /** The command gets no variables that name a cluster. */
  readonly isOffline?: boolean;
}

interface Ending {
  readonly code: ExitCode;
  readonly output: string;
  readonly report: CommandReport | undefined;
  readonly error: string | undefined;
}

export class ToolError extends CliError {
  constructor(
    message: string,
    readonly details: object = {},
  ) {
    super(message, ExitCode.failed);
  }
}

export class ToolCall {
  private readonly messages: string[] = [];
  private argv: readonly string[] | undefined;
  private roots: readonly string[] = [];
  private readonly login: ToolLogin;

  constructor(private readonly setting: Setting) {
    const sendPrompt = (text: string): void => setting.onProgress(text, { isPrompt: true });
    this.login = new ToolLogin(setting.context.notes, sendPrompt);
  }

  get plan(): McpPlan {
    return this.setting.plan;
  }

  get signal(): AbortSignal {
    return this.setting.signal;
  }

  /** Sets the command for the user, if that is not the last one that ran. */
  offer(argv: readonly string[]): void {
    this.argv = argv;
  }

  /** The command's warnings and notes, and how the user can run it. */
  footer(): { readonly messages: readonly string[]; readonly command: string | undefined } {
    const words = ['etcd-list', ...(this.plan.isDemo ? ['demo', '--'] : []), ...(this.argv ?? [])];
    const command = this.argv && keepSlashes(words.map(untrustedShellWord).join(' '));

    // A tool may run several commands, which get the same warning from an API server.
    return { messages: [...new Set(this.messages)], command };
  }

  /** Runs a command, and returns its standard output. Rejects with `CliError`. */
  async run(argv: readonly string[], options: RunOptions = {}): Promise<string> {
    const { code, output, error } = await this.runToEnd(argv, options);
    if (code !== ExitCode.done) throw this.failure(error);
    return output;
  }

  /** Runs a command, and returns its report. Rejects with `CliError` if there is none. */
  async report(argv: readonly string[], options: RunOptions = {}): Promise<CommandReport> {
    const { report, error } = await this.runToEnd(argv, options);
    if (report === undefined) throw this.failure(error);

    // A command can fail after its report, as `audit` does for a log that is cut off.
    if (error !== undefined) this.messages.push(error);
    return report;
  }

  private failure(error = 'the command failed'): ToolError {
    return new ToolError(this.login.explain(error));
  }

  private async runToEnd(argv: readonly string[], options: RunOptions): Promise<Ending> {
    const { context, runApp, signal, onProgress } = this.setting;
    this.argv = argv;
    const stop = new AbortController();
    const interrupt = (): void => stop.abort(new StoppedError('interrupt'));
    if (signal.aborted) throw new ToolError('cancelled');

    signal.addEventListener('abort', interrupt);
    const output: string[] = [];
    let report: CommandReport | undefined;
    let error: string | undefined;
    const line = (text: string): void => void this.messages.push(text);

    const onReceipt = (receiptLine: ReceiptLine): void => {
      const reasonToStop = options.onReceipt?.(receiptLine);
      if (reasonToStop !== undefined) stop.abort(reasonToStop);
    };

    const write = (text: string): Promise<void> => {
      output.push(text);
      return Promise.resolve();
    };

    const status = (text: string): void => {
      if (!this.login.isPrompting) onProgress(text);
    };

    const [plain, style] = [{ isTTY: false, columns: undefined }, makeStyle(false)];
    const code = await runApp(argv, {
      env:
        options.isOffline === true ? { ...context.env, ETCDCTL_ENDPOINTS: undefined } : context.env,
      clock: context.clock,
      pinned: context.pinned,
      isSizeCheck: options.isSizeCheck,
      beforeList: options.beforeList,
      onListed: options.onListed,
      onServerCost: options.onServerCost,
      onReceipt,
      onReport: (given) => (report = given),
      onError: (text) => (error = text),
      readFile: context.readFile,
      rows: { ...plain, write },
      notes: { ...plain, line, login: this.login, status, clearStatus: () => undefined },
      style,
      rowStyle: style,
      signal: stop.signal,
      stdin: Readable.from([Buffer.from(options.input ?? '')]),
      invocation: { ...context.invocation, program: 'etcd-list', argv },
      outliveReader: () => undefined,
      askSecret: () =>
        Promise.reject(
          usageError(
            'the user must start this server with ETCDCTL_PASSWORD or --password-file, or with ETCD_LIST_KEY_PASSPHRASE for an encrypted key',
          ),
        ),
      confinement: { mayEnter: (folder) => this.roots.some((root) => isBelow(root, folder)) },
    });
    signal.removeEventListener('abort', interrupt);
    return { code, output: output.join(''), report, error };
  }

  /** Resolves links. A relative path starts at the first root that has it. Rejects with `CliError`. */
  async allowedPath(path: string): Promise<string> {
    if (this.roots.length === 0) {
      const found = await Promise.all((await this.setting.findRoots()).map(realPathOf));
      this.roots = found.filter((root) => root !== undefined);
    }

    for (const root of this.roots) {
      const real = await realPathOf(resolve(root, path));
      if (real !== undefined && this.roots.some((each) => isBelow(each, real))) return real;
    }

    // One message for both, so that it does not tell which files exist elsewhere.
    throw new ToolError(
      'the path does not exist, or leads out of the folders that may be read: ask the user to copy it into one of them',
      { path, folders: this.roots },
    );
  }
}

const realPathOf = (path: string): Promise<string | undefined> =>
  realpath(path).catch(() => undefined);
