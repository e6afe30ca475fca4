/** Runs the command line. Prints errors, and returns the exit code. */
import { cellText } from '#common/text/escape';
import { COMMAND_NAMES, parseArgs, type ParseOptions } from './args/parse';
import { findPossiblePasswords, STRAY_WORD } from './args/strayPassword';
import { closedByReader, note, warn, type Context } from './context';
import { CliError, ExitCode, usageError } from './exit';
import { STDIN } from './files/readText';
import { inputsOf, isFile, isPipe, keepHead } from './recognize/inputs';
import { withExpandedFiles } from './files/wildcards';
import type { Plan } from './args/commandPlan';
import type { ConnectionPlan } from './args/connection';

const HELP_WIDTH = 100;

const canRead = (path: string): boolean => isFile(path) || isPipe(path);

/** Runs a command line. Then prints the first error that the command left for after its output. */
export async function runApp(
  argv: readonly string[],
  context: Context,
  version: string,
  isDemo = false,
): Promise<ExitCode> {
  const code = await parseAndRun(argv, context, version, isDemo);
  const [late] = context.lateErrors?.splice(0) ?? [];
  if (late === undefined || closedByReader(context.signal)) return code;

  // It also follows an error such as "not found", which it may explain.
  context.notes.line(`${context.style.red('error:')} ${late.message}`);
  return code === ExitCode.done ? late.exitCode : code;
}

async function parseAndRun(
  argv: readonly string[],
  given: Context,
  version: string,
  isDemo: boolean,
): Promise<ExitCode> {
  let context = given;
  let unrepeatable = findPossiblePasswords(argv, COMMAND_NAMES);
  try {
    const width = Math.min(context.rows.columns ?? HELP_WIDTH, HELP_WIDTH);
    const isTerminal = context.rows.isTTY;
    const options = { env: context.env, version, width, isDemo, isTerminal, canRead };
    const parsed = parseArgs(argv, { ...options, invocation: context.invocation });
    if (parsed.kind === 'plan') {
      // If the password comes from elsewhere, the word after `--user NAME` is no password.
      if (!parsed.lacksPassword) unrepeatable = [];
      if (parsed.warning !== undefined) warn(context, parsed.warning);
      const plan = await withExpandedFiles(parsed.plan, context.signal);
      const list = plan.command === 'get' && { list: plan.request };
      context = {
        ...context,
        invocation: { ...context.invocation, ...parsed.invocation, ...list },
      };
      const completed = await withManifest(plan, context);
      if ('connection' in completed) {
        context = { ...context, certificateFile: completed.connection?.cert };
      }

      return await runOnInput(completed, context, options);
    }

    await context.rows.write(parsed.text);
    return parsed.exitCode ?? ExitCode.done;
  } catch (error) {
    const { describeError, reportError } = await import('./errors/describeError');
    const { text, exitCode } = describeError(error, context);
    const isRepeated = (word: string): boolean => text.includes(cellText(word));
    const mayLeak = exitCode === ExitCode.usage && unrepeatable.some(isRepeated);
    return reportError(mayLeak ? usageError(STRAY_WORD) : error, context);
  }
}

/** Replaces the plan's connection with the one that its manifest describes, if it names a manifest. */
async function withManifest(plan: Plan, context: Context): Promise<Plan> {
  if (!('connection' in plan) || plan.connection?.manifest === undefined) return plan;

  const { connectionFromManifest } = await import('./sources/connectionFromManifest');
  return { ...plan, connection: await connectionFromManifest(plan.connection.manifest, context) };
}

/**
 * Runs the command. If its input is meant for another command, `explain` runs that one instead, and
 * the others name it.
 */
async function runOnInput(plan: Plan, context: Context, options: ParseOptions): Promise<ExitCode> {
  if (plan.command === 'explain' && plan.subject.kind !== 'list') {
    const { routeExplain } = await import('./recognize/routeExplain');
    const routed = await routeExplain(plan, context, options);
    return routed.plan ? runCommand(routed.plan, routed.context, options.version) : ExitCode.done;
  }

  const inputs = inputsOf(plan);
  const stdinHead = inputs.includes(STDIN) ? keepHead(context.stdin) : [];
  const suggestCommand = async (): Promise<string | undefined> => {
    if (inputs.length === 0 || context.signal.aborted) return undefined;

    const { findRightCommand } = await import('./recognize/readers');
    return findRightCommand(plan, Buffer.concat(stdinHead), context);
  };

  const code = await runCommand(plan, context, options.version).catch(async (error: unknown) => {
    const suggestion = await suggestCommand();
    if (suggestion === undefined) throw error;

    const { text, exitCode } = (await import('./errors/describeError')).describeError(
      error,
      context,
    );
    throw new CliError(`${text}\n${suggestion}`, exitCode, { cause: error });
  });

  // `lint` takes any text for YAML, so it does not fail on another command's input.
  const suggestion = plan.command === 'lint' ? await suggestCommand() : undefined;
  if (suggestion !== undefined) note(context, suggestion);
  return code;
}

/** Runs the plan's command. Loads only that command's code, for a fast start. */
async function runCommand(plan: Plan, context: Context, version: string): Promise<ExitCode> {
  const done = (): ExitCode => ExitCode.done;
  switch (plan.command) {
    case 'get': {
      const { runGet } = await import('./commands/get');
      return runGet(plan, await withPlainText(plan.connection, context)).then(done);
    }
    case 'run': {
      const { runQueries } = await import('./commands/run');
      return runQueries(plan, await withPlainText(plan.connection, context));
    }
    case 'demo':
      return (await import('./commands/demo')).runDemo(plan, context, (argv, endpoint) =>
        runApp(argv, insideDemo(context, endpoint), version, true),
      );
    case 'mcp':
      return (await import('./commands/mcp')).runMcp(plan, context, version, (argv, inner) =>
        runApp(argv, inner, version, plan.isDemo),
      );
    case 'serve':
      return (await import('./commands/serve')).runServe(plan, context);
    case 'lint':
      return (await import('./commands/lint')).runLint(plan, context, version);
    case 'lsp':
      return (await import('./commands/lsp')).runLsp(plan, context);
    case 'completion':
      return (await import('./commands/completion')).runCompletion(plan, context).then(done);
    case 'probe':
      return (await import('./commands/probe')).runProbe(plan, context);
    case 'doctor':
      return (await import('./commands/doctor')).runDoctor(plan, context);
    case 'explain':
      return (await import('./commands/explain')).runExplain(plan, context);
    case 'compare':
      return (await import('./commands/compare')).runCompare(plan, context);
    case 'resources':
      return (await import('./commands/resources')).runResources(plan, context).then(done);
    case 'history':
      return (await import('./commands/history')).runHistory(plan, context).then(done);
    case 'recover':
      return (await import('./commands/recover')).runRecover(plan, context);
    case 'usage':
      return (await import('./commands/usage')).runUsage(plan, context).then(done);
    case 'serverUsage':
      return (await import('./commands/serverUsage')).runServerUsage(plan, context).then(done);
    case 'audit':
      return (await import('./commands/audit')).runAudit(plan, context).then(done);
    case 'auditQuery':
      return (await import('./commands/auditQuery')).runAuditQuery(plan, context).then(done);
    case 'overview':
      return (await import('./commands/overview')).runOverview(plan, context);
    case 'metrics':
      return (await import('./commands/metrics')).runMetrics(plan, context);
    default:
      return (await import('./commands/token')).runToken(plan, context);
  }
}

/** Makes printed commands use http:// endpoints, even if TLS variables are set. */
async function withPlainText(connection: ConnectionPlan, context: Context): Promise<Context> {
  const { usesPlainText } = await import('./sources/connectionConfig');
  return {
    ...context,
    invocation: { ...context.invocation, usesPlainText: usesPlainText(connection) },
  };
}

/** Points a command at the demo's etcd. Drops etcdctl's variables, since the demo has neither TLS nor users. */
function insideDemo(context: Context, endpoint: string): Context {
  const kept = Object.entries(context.env).filter(([name]) => !name.startsWith('ETCDCTL_'));
  return { ...context, env: { ...Object.fromEntries(kept), ETCDCTL_ENDPOINTS: endpoint } };
}
