/** What `overview` and `metrics` print while they watch an API server, and after Ctrl-C. */
import { lowerFirst } from '#common/text/sentences';
import type { ServerHealth } from '#engine/scrape/live/serverHealth';
import { readinessText } from '#diagnosis/metrics/findings/liveFindings';
import { closedByReader, warn, type Context } from '../context';

/** Returns a listener that warns once if the API server is not ready, long before the report. */
export function warnIfNotReady(context: Context): (health: ServerHealth) => void {
  let hasWarned = false;
  return ({ readiness }) => {
    if (hasWarned || readiness.isReady !== false) return;

    hasWarned = true;
    warn(context, lowerFirst(readinessText(readiness)).replace(/\.$/, ''));
  };
}

/** Writes to standard output. After Ctrl-C it still writes, and then throws for the exit code. */
export async function writeAnswer(text: string, { rows, signal }: Context): Promise<void> {
  const afterStop = signal.aborted && !closedByReader(signal);
  await rows.write(text, { afterStop });
  if (afterStop) signal.throwIfAborted();
}
