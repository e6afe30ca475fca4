/** Runs a command line, or a tool of `mcp`, in this process. */
import { Readable } from 'node:stream';
import { runApp } from '#cli/app';
import { parseArgs } from '#cli/args/parse';
import type { McpPlan } from '#cli/args/plan';
import type { Context, Environment } from '#cli/context';
import { CliError, StoppedError } from '#cli/exit';
import { ToolCall } from '#cli/mcp/toolCall';
import { TOOLS } from '#cli/mcp/tools';
import { systemClock } from '#common/time/clock';
import { readSmallFile } from '#common/files/smallFile';
import { keptContext } from '../../unit/cli/support';
import type { Outcome } from './sweep';

export interface CommandOptions {
  readonly env?: Environment;
  readonly stdin?: string;
  readonly isTerminal?: boolean;
  /** The folders that a tool may read. */
  readonly roots?: string[];
}

export interface StartedCommand {
  /** Resolves with the exit code. */
  readonly ended: Promise<number>;
  stdout(): string;
  stderr(): string;
  /** As Ctrl-C does. */
  interrupt(): void;
}

function commandContext(argv: readonly string[], options: CommandOptions) {
  const { env = {}, stdin = '', isTerminal = false } = options;
  const kept = keptContext();
  const { rows, notes, signal } = kept.context;
  const context: Context = {
    ...kept.context,
    env: { NO_COLOR: '1', ...env },
    clock: systemClock,
    rows: { ...rows, isTTY: isTerminal },
    notes: { ...notes, isTTY: isTerminal, status: () => undefined },
    invocation: { program: 'etcd-list', argv },
    stdin: Readable.from([Buffer.from(stdin)]),
    readFile: (path) => readSmallFile(path, { signal }),
  };
  return { ...kept, context };
}

export function startCommand(
  argv: readonly string[],
  options: CommandOptions = {},
): StartedCommand {
  const { context, rows, notes, stop } = commandContext(argv, options);
  return {
    ended: runApp(argv, context, 'test'),
    stdout: () => rows.join(''),
    stderr: () => notes.map((line) => `${line}\n`).join(''),
    interrupt: () => stop.abort(new StoppedError('interrupt')),
  };
}

/** Calls a tool of `etcd-list mcp FLAGS`, without the protocol around it. */
export async function callTool(
  flags: readonly string[],
  name: keyof typeof TOOLS,
  input: object,
  options: CommandOptions = {},
): Promise<Outcome> {
  const argv = ['mcp', ...flags];
  const { context } = commandContext(argv, options);
  const parsing = { version: 'test', width: 100, isDemo: false, isTerminal: false };
  const parsed = parseArgs(argv, { ...parsing, env: context.env, canRead: () => false });
  const call = new ToolCall({
    plan: (parsed as { plan: unknown }).plan as McpPlan,
    context,
    runApp: (words, inner) => runApp(words, inner, 'test'),
    signal: context.signal,
    onProgress: () => undefined,
    findRoots: () => Promise.resolve(options.roots ?? []),
  });
  const withoutBigints = (_: string, value: unknown) =>
    typeof value === 'bigint' ? Number(value) : value;
  const lines = (value: object): string => `${JSON.stringify(value, withoutBigints, 1)}\n`;
  try {
    const result = await TOOLS[name].run(input, call);
    return { code: 0, answer: lines(result), messages: lines(call.footer()) };
  } catch (error) {
    if (!(error instanceof CliError)) throw error;
    return { code: 1, answer: '', messages: `${error.message}\n${lines(call.footer())}` };
  }
}
