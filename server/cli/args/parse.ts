/** Arguments and environment in, a plan out. Nothing is read and nothing printed here. */
import { Command, Help, type CommanderError } from 'commander';
import { wrapText } from '#common/text/wrapText';
import { ExitCode, usageError } from '../exit';
import { commandLine, demoWords, type GivenSource, type Invocation } from '../terminal/shell';
import { AdviceError, withoutSource, type Advise } from './advice';
import { normalizeArgv } from './argv';
import { auditCommand } from './audit';
import { compareCommand } from './compare';
import { CONNECTION_FLAGS, LIVE_CONNECTION_FLAGS, namesEtcd } from './connection';
import { contextFlags, sourcePlan, sourceWords, type SourceFlags } from './contextFlags';
import { demoCommand } from './demo';
import { explainCommand } from './explain';
import {
  addFlags,
  oneOf,
  toggle,
  type CommandSpec,
  type FlagTable,
  type Given,
  type PlanOptions,
} from './flags';
import { getCommand } from './get';
import * as help from './help';
import { historyCommand } from './history';
import { KubectlOnlyError } from './kubectlFlags';
import { lintCommand } from './lint';
import { lspCommand } from './lsp';
import { mcpCommand } from './mcp';
import { metricsCommand } from './metrics';
import { overviewCommand } from './overview';
import { HelpShown, translateParserError } from './parserErrors';
import { shells, type SourcePlan } from './plan';
import { recoverCommand } from './recover';
import { resourcesCommand } from './resources';
import { runCommand } from './run';
import { serveCommand } from './serve';
import { asksForPassword, refuseStrayPassword } from './strayPassword';
import { checkCommand, decodeCommand, encodeCommand } from './token';
import { usageCommand } from './usage';
import type { Plan } from './commandPlan';

export type Parsed =
  | {
      readonly kind: 'plan';
      readonly plan: Plan;
      readonly warning?: string | undefined;
      readonly lacksPassword: boolean;
      readonly invocation: Pick<Invocation, 'source' | 'demo'>;
    }
  | { readonly kind: 'text'; readonly text: string; readonly exitCode?: ExitCode };

export interface ParseOptions extends PlanOptions {
  readonly version: string;
  /** Columns that help may take. */
  readonly width: number;
  readonly invocation?: Invocation;
}

/** Parses the command line into a plan to run, or a text to print. Throws `CliError` with exit code 2 if it is wrong. */
export function parseArgs(argv: readonly string[], options: ParseOptions): Parsed {
  const printed: string[] = [];
  const plans: Plan[] = [];
  const advise: Advise = (command) =>
    withTypedSource(command, argv, options) ?? withoutSource(command);
  const program = buildProgram(options, printed, (plan) => void plans.push(plan), advise);
  const snapshots: string[] = [];
  for (const command of program.commands) {
    command.on('option:snapshot', (file: string) => snapshots.push(file));
  }

  if (argv.length === 0) {
    return { kind: 'text', text: introduction(program, options.width), exitCode: ExitCode.usage };
  }

  const words = normalizeArgv(argv, program);
  let given: SourceFlags = {};
  let lacksPassword = false;
  program.hook('preAction', (_program, command) => {
    given = command.opts();
    lacksPassword = asksForPassword(given, options.env);
    if (lacksPassword) refuseStrayPassword(words, command.args);
  });
  try {
    program.parse(words, { from: 'user' });
  } catch (error) {
    const hasContext = argv.some((word) => /^--(?:context|kubeconfig)(?:=|$)/.test(word));
    if (error instanceof KubectlOnlyError) {
      if (hasContext) throw usageError(error.onContext);

      const serve = withTypedSource('serve', argv, options);
      if (serve !== undefined) throw usageError(error.withServe(serve));
    }

    if (error instanceof AdviceError) throw usageError(error.describe(advise));
    if (!(error instanceof HelpShown)) throw error;
  }

  const plan = plans[0];
  if (plan === undefined) return { kind: 'text', text: printed.join('') };

  // `explain` parses the flags after its query itself, so Commander's values lack them.
  if (plan.command === 'explain') given = plan.given;
  const invocation =
    plan.command === 'demo'
      ? { demo: words.slice(0, words.indexOf('--') + 1) }
      : { source: givenSource(given, program, options) };
  return { kind: 'plan', plan, warning: describeUnread(snapshots), lacksPassword, invocation };
}

/**
 * Adds the source of the refused arguments `argv` to a command. Undefined if they name no valid
 * source, or one that the command cannot read.
 */
function withTypedSource(
  command: string,
  argv: readonly string[],
  options: ParseOptions,
): string | undefined {
  const { invocation = { program: 'etcd-list', argv } } = options;
  const reader = addFlags(new Command(), { ...contextFlags(), ...CONNECTION_FLAGS });
  try {
    reader
      .exitOverride()
      .configureOutput({ writeErr: () => undefined })
      .parseOptions([...argv]);
    const given = reader.opts<SourceFlags>();

    // Either may hold a password.
    if (given.user?.includes(':') || given.endpoints?.includes('@')) return undefined;

    const { context, snapshot } = sourcePlan(given, {});
    const [demo, own, source] = [demoWords(invocation), command.split(' '), sourceWords(given)];
    if (demo.length + source.length === 0) return undefined;

    // The parser accepts these two, but the source would refuse them.
    if (context && own[0] === 'history') return undefined;
    if (snapshot && own.includes('--watch')) return undefined;

    // This trial parse throws if the advised command does not take the source's flags.
    buildProgram(options, [], () => undefined).parse([...own, ...source], { from: 'user' });
    return commandLine([...demo, ...own, ...source], invocation);
  } catch {
    return undefined;
  }
}

function givenSource(
  given: SourceFlags & { readonly skipUnreadable?: boolean },
  program: Command,
  { env }: ParseOptions,
): GivenSource {
  const words = [...sourceWords(given), ...(given.skipUnreadable ? ['--skip-unreadable'] : [])];
  const accepted = ({ options }: Command): string[] =>
    words.filter((word) => options.some(({ long }) => long === word.split('=')[0]));
  const flags = new Map(program.commands.map((command) => [command.name(), accepted(command)]));

  // We advise `doctor` before etcd has accepted the user, so a colon may start a password.
  const masked = flags.get('doctor')?.map((word) => word.replace(/^--user=.*:.*/s, '--user=NAME'));
  return { namesEtcd: namesEtcd(given, env), flags: flags.set('doctor', masked ?? []) };
}

function describeUnread(snapshots: readonly string[]): string | undefined {
  const last = snapshots.at(-1);
  const unread = snapshots.filter((file) => file !== last);
  if (unread.length === 0) return undefined;
  return `only the last --snapshot is read: ${last}, not ${unread.join(', ')}. Run the command once for each file`;
}

type Accept = (plan: Plan) => void;

export function buildProgram(
  options: ParseOptions,
  printed: string[],
  accept: Accept,
  advise = withoutSource,
): Command {
  const program = new Command('etcd-list');
  const shape = (command: Command, { examples, notes = '' }: help.HelpText): Command =>
    command
      .configureOutput({
        writeOut: (out) => printed.push(out),
        writeErr: () => undefined,
        getOutHelpWidth: () => options.width,
      })
      .exitOverride((error: CommanderError) => {
        throw translateParserError(command, error, advise);
      })
      .showSuggestionAfterError(false)
      .helpOption('-h, --help', 'Show this help')
      .configureHelp({ formatHelp: (self, helper) => helpWith(examples, self, helper) })
      .addHelpText('after', notes);
  shape(program, help.programHelp)
    .description('Run Kubernetes LIST requests on etcd, read-only, and see what they cost.')
    .version(options.version, '--version', 'Print the version')
    .helpCommand('help [command]', 'Show the help of a command')
    .enablePositionalOptions();
  const add = <T extends FlagTable>(
    name: string,
    spec: CommandSpec<T, Plan>,
    parent = program,
  ): void => {
    const command = shape(parent.command(name).description(spec.description), spec.help);
    for (const [syntax, about] of Object.entries(spec.operands ?? {})) {
      command.argument(syntax, about);
    }

    spec.configure?.(command);
    addFlags(command, spec.flags).action(() =>
      accept(spec.plan(command.args, command.opts<Given<T>>(), options)),
    );
  };

  add('overview', overviewCommand);
  add('get', getCommand);
  const token = shape(program.command('token'), help.tokenHelp);
  token.description('Decode, check or encode continue tokens');
  add('decode', decodeCommand, token);
  add('check', checkCommand, token);
  add('encode', encodeCommand, token);
  add('probe', {
    description: 'Show the version, health and RangeStream support of etcd',
    help: help.probeHelp,
    flags: LIVE_CONNECTION_FLAGS,
    plan: connecting('probe'),
  });
  add('doctor', {
    description: 'Find out why a connection fails',
    help: help.doctorHelp,
    flags: LIVE_CONNECTION_FLAGS,
    plan: connecting('doctor'),
  });
  add('resources', resourcesCommand);
  add('usage', usageCommand);
  add('history', historyCommand);
  add('recover', recoverCommand);
  add('serve', serveCommand);
  add('lint', lintCommand);
  add('lsp', lspCommand);
  add('run', runCommand);
  add('explain', explainCommand);
  add('audit', auditCommand);
  add('metrics', metricsCommand);
  add('compare', compareCommand);
  add('mcp', mcpCommand);
  add('demo', demoCommand);
  add('completion', {
    description: 'Print a script that completes commands in a shell',
    help: help.completionHelp,
    operands: { '[shell]': shells.join('|') },
    flags: { candidates: toggle('--candidates', undefined) },
    plan([shell], { candidates }) {
      if (shell !== undefined) {
        return { command: 'completion', shell: oneOf('SHELL', shell, shells) };
      }

      if (candidates === true) return { command: 'completion', shell };

      throw usageError(`completion needs a shell: ${shells.join(', ')}`);
    },
  });
  return program;
}

function connecting(command: SourcePlan['command']) {
  return (_operands: unknown, given: SourceFlags, { env }: PlanOptions): SourcePlan => ({
    command,
    connection: sourcePlan(given, env),
  });
}

/** Formats a command's help. The examples follow the description, where a reader looks first, and are never wrapped. */
function helpWith(examples: string, command: Command, helper: Help): string {
  const text = Help.prototype.formatHelp.call(helper, command, helper);
  const [usage, description, ...flags] = text.split('\n\n');
  const rest = command.parent
    ? flags
    : [commandList(command, helper.helpWidth), `${flags[0] ?? ''}\n`];
  return [usage, description, `Examples:${examples}`, ...rest].join('\n\n');
}

const QUESTIONS: readonly (readonly [question: string, commands: readonly string[]])[] = [
  ['What does this list cost?', ['get', 'explain', 'compare', 'run']],
  ['Is this token or selector right?', ['token', 'lint', 'lsp']],
  ['What is in my etcd or its backup?', ['serve', 'history', 'recover', 'resources', 'usage']],
  ['What is wrong with my cluster?', ['overview', 'audit', 'metrics', 'mcp']],
  ['How do I get started?', ['demo', 'doctor', 'probe', 'completion', 'help']],
];

export const COMMAND_NAMES = QUESTIONS.flatMap(([, names]) => names);

function commandList(program: Command, columns: number | undefined): string {
  const commands = program.createHelp().visibleCommands(program);
  const descriptions = new Map(commands.map((each) => [each.name(), each.description()]));
  const width = Math.max(...commands.map((each) => each.name().length));
  const indent = ' '.repeat(width + 4);
  const line = (name: string): string =>
    wrapText(descriptions.get(name) ?? '', `  ${name.padEnd(width)}  `, indent, columns).join('\n');
  return QUESTIONS.map(([question, names]) => [question, ...names.map(line)].join('\n')).join(
    '\n\n',
  );
}

/** What the program prints without arguments. */
const introduction = (program: Command, width: number): string => `${program.description()}

${commandList(program, width)}

Try it without a cluster: etcd-list demo -- get pods -l app=nginx --limit=100
For flags and examples: etcd-list COMMAND --help
`;
