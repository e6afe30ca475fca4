/** The error for a user who named no source, and has no etcd at the default endpoint. */
import { isPrefix } from '#engine/lists/request';
import { refusePrefixOnContext } from '#engine/sources/apiServer/everyKind/refusal';
import type { Plan } from '../args/commandPlan';
import { DEFAULT_ENDPOINT } from '../args/connection';
import { parseArgs } from '../args/parse';
import { commandLine, type Invocation } from '../terminal/shell';

/** The error if the user named no cluster. It offers the sources that can run the command, and contacts none. */
export function noSourceText(invocation: Invocation): string {
  const { argv, typedArgv = argv } = invocation;
  const onContext = [...typedArgv, '--context', '.'];
  const lines = [`you named no cluster, and no etcd answers at ${DEFAULT_ENDPOINT}`];
  if (runsOnContext(tryPlan(onContext)) && runsOnContext(tryPlan([...argv, '--context=.']))) {
    lines.push("To use kubectl's current context:", `  ${commandLine(onContext, invocation)}`);
  }

  const onBackup = tryPlan([...argv, '--snapshot', 'FILE']);
  const needsLive = onBackup === undefined || (onBackup.command === 'get' && onBackup.watch);
  const backup = needsLive ? '' : ' For a backup, add --snapshot FILE.';
  return [...lines, `For etcd, add --endpoints HOST:2379.${backup}`].join('\n');
}

function tryPlan(argv: readonly string[]): Plan | undefined {
  try {
    const parsed = parseArgs(argv, { env: {}, version: '', width: 0 });
    return parsed.kind === 'plan' ? parsed.plan : undefined;
  } catch {
    return undefined;
  }
}

/** Whether a command works through an API server. The parser accepts some that it would refuse or partly ignore. */
function runsOnContext(plan: Plan | undefined): boolean {
  if (plan === undefined || plan.command === 'history' || plan.command === 'recover') return false;
  if (!('connection' in plan) || plan.connection?.context?.unusedFlags.length !== 0) return false;
  if (plan.command === 'serverUsage') return !plan.ignoresExact;
  if (plan.command === 'usage') return !isPrefix(plan.scope);
  if (plan.command !== 'get') return true;

  const { request, table, keysOnly, explain, revision, serveFrom, watch } = plan;
  if (isPrefix(request) && refusePrefixOnContext(request, watch !== undefined)) return false;
  if (keysOnly || table.showStorage || revision !== undefined) return false;
  if (explain || request.skipUnreadable || request.stream !== 'auto') return false;
  return serveFrom.kind === 'etcd';
}
