/** Counts how often the lines of a log got 410 for the same revision. */
import { thousands } from '#common/text/numbers';
import { duration } from '#common/text/time';
import type { ErrorAdvice } from '#protocol/wording/errorAdvice';
import { lineTime } from '#diagnosis/audit/log/forms/logLines';
import { groupsOf } from '#diagnosis/questions/traffic/groups';
import { IF_410_IS_RETRIED } from '#diagnosis/reasons/listReasons';
import { CACHER } from './errorContext';

/** A program may log one error twice. */
const MIN_REPEATS = 3;

/** Adds to the usual `meaning` of 410 how often the commonest revision was refused. Undefined unless one repeats. */
export function describeRepeats(
  meaning: string,
  lines: readonly string[],
): Pick<ErrorAdvice, 'meaning'> | undefined {
  const refusals = lines.flatMap((line) => {
    const revision = /too old resource version: (\d{1,20}) /.exec(line)?.[1];
    return revision === undefined || CACHER.test(line) ? [] : { revision, line };
  });
  const groups = groupsOf(refusals, ({ revision }) => revision);
  const [largest] = groups.sort((a, b) => b.length - a.length);
  if (largest === undefined || largest.length < MIN_REPEATS) return undefined;

  const period = periodText(largest.map(({ line }) => line));
  const count = `Revision ${largest[0].revision} was refused ${thousands(largest.length)} times${period}.`;
  return { meaning: `${meaning} ${count} ${IF_410_IS_RETRIED}` };
}

/** The time from the earliest line to the latest, such as ` within 3 min`. Empty unless each line has a time. */
function periodText(lines: readonly string[]): string {
  const now = Date.now();
  const times = lines.flatMap((line) => lineTime(line, now)?.at ?? []).sort((a, b) => a - b);
  if (times.length < lines.length) return '';

  const ms = (times.at(-1) ?? 0) - (times[0] ?? 0);
  return ` within ${ms < 1000 ? 'a second' : duration(ms)}`;
}
