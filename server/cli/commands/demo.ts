/** `demo`: starts an in-process etcd with sample data. */
import { once } from 'node:events';
import { shellWord } from '#common/shell/shellWord';
import { cellText } from '#common/text/escape';
import { counted, thousands } from '#common/text/numbers';
import { startDemoEtcd, type DemoEtcd } from '#engine/sources/demo/demoEtcd';
import { replaceWatchedPods } from '#engine/sources/demo/replacePods';
import { seedCluster, type SeedSummary } from '#engine/sources/demo/seed/seed';
import type { DemoPlan } from '../args/demo';
import type { Context } from '../context';
import { ExitCode, failure, usageError } from '../exit';
import { interruptibleSteps } from '../terminal/interruptible';

/** Runs another command line of this program in the same process. */
export type RunInside = (argv: readonly string[], endpoint: string) => Promise<ExitCode>;

export async function runDemo(
  plan: DemoPlan,
  context: Context,
  runInside: RunInside,
): Promise<ExitCode> {
  if (plan.run.some((word) => /^--endpoints(=|$)/.test(word))) {
    throw usageError('--endpoints cannot be used with demo');
  }

  // The port opens first, to fail early if it is taken. Calls wait, or they would see an empty etcd.
  let seeding: Promise<SeedSummary> | undefined;
  const etcd = await startEtcd(plan, async () => {
    await Promise.allSettled([seeding]);
  });
  let stopReplacing: (() => void) | undefined;
  try {
    context.notes.status(`seeding ${thousands(plan.pods)} pods …`);
    const { pods, seed } = plan;
    const { signal } = context;
    const runStep = interruptibleSteps(signal);
    seeding = seedCluster(etcd.store, { pods, seed, withHistory: true, signal, runStep });
    const summary = await seeding;
    stopReplacing = replaceWatchedPods(etcd);
    context.notes.clearStatus();
    if (plan.run.length > 0) {
      context.notes.line(context.style.dim(introduction(etcd, summary, plan)));
      return await runInside(plan.run, etcd.endpoint);
    }

    await context.rows.write(instructions(etcd, summary, plan, context.invocation.program));
    if (!signal.aborted) await once(signal, 'abort');
    context.notes.line('stopped');
    return ExitCode.done;
  } finally {
    stopReplacing?.();
    await etcd.stop();
  }
}

async function startEtcd(plan: DemoPlan, onCall: () => Promise<void>): Promise<DemoEtcd> {
  try {
    return await startDemoEtcd({
      port: plan.port,
      rangeStream: plan.rangeStream,
      logCalls: false,
      onCall,
    });
  } catch (error) {
    const text = error instanceof Error ? error.message : String(error);
    const isPortTaken = text.includes('EADDRINUSE');
    const why = isPortTaken
      ? 'the port is taken; give another with --port, or 0 for any'
      : cellText(text);
    throw failure(`the demo cannot listen on 127.0.0.1:${plan.port}: ${why}`, { cause: error });
  }
}

function introduction(etcd: DemoEtcd, summary: SeedSummary, plan: DemoPlan): string {
  const stream = plan.rangeStream ? 'with' : 'without';
  return `embedded etcd at ${etcd.endpoint}, ${stream} RangeStream: ${thousands(summary.total)} objects, ${thousands(plan.pods)} Pods`;
}

function instructions(
  etcd: DemoEtcd,
  summary: SeedSummary,
  plan: DemoPlan,
  program: string,
): string {
  const endpointFlag = `--endpoints http://${etcd.endpoint}`;
  const examples = summary.selectors.flatMap(({ selector, matches, where }) => [
    `  ${counted(matches, 'pod')} with ${selector}, ${where}:`,
    `    ${program} get pods -l ${shellWord(selector)} --limit=100 ${endpointFlag}`,
  ]);
  return [
    introduction(etcd, summary, plan),
    'Try in another terminal:',
    ...examples,
    '  Other resources:',
    `    ${program} resources ${endpointFlag}`,
    `    ${program} get widgets.example.com ${endpointFlag}`,
    'Press Ctrl-C to stop.',
    '',
  ].join('\n');
}
