/** Recognizes a client that gets 410 for the same revision again and again. */
import { thousands } from '#common/text/numbers';
import type { ErrorAdvice } from '#protocol/wording/errorAdvice';
import { groupsOf } from '#diagnosis/questions/groups';
import { CACHER, informerKind } from './errorContext';

/** A program may log one error twice. */
const MIN_REPEATS = 3;
/** As `kubectl logs --prefix` prints it. */
const POD_PREFIX = /^\[pod\/\S+\]/;

/** Says how often the commonest revision of a client got 410, and what to do. Undefined unless one repeats. */
export function describeRepeats(
  lines: readonly string[],
): Omit<ErrorAdvice, 'summary'> | undefined {
  const refusals = lines.flatMap((line) => {
    const revision = /too old resource version: (\d{1,20}) /.exec(line)?.[1];
    return revision === undefined || CACHER.test(line)
      ? []
      : { revision, kind: informerKind(line), pod: POD_PREFIX.exec(line)?.[0] };
  });

  // After a restart of the server, the informers of many kinds and Pods are refused the same revision once.
  const groups = groupsOf(refusals, ({ revision, kind, pod }) => `${revision} ${kind} ${pod}`);
  const [largest] = groups.sort((a, b) => b.length - a.length);
  if (largest === undefined || largest.length < MIN_REPEATS) return undefined;

  return {
    meaning: `The error repeats ${thousands(largest.length)} times for the same revision, ${largest[0].revision}. A client probably keeps asking for that revision, and misses all changes meanwhile.`,
    advice:
      "Make the client list again after a 410. Start its watch from the list's resourceVersion, not from an object's, which can be much older.",
  };
}
