/** Tells statuses from kinds. `uniq -c` counts the columns STATUS, TYPE and REASON of `kubectl get` as it counts kinds. */

const STATUSES = new Set(
  `running pending terminating progressing complete ready notready active bound available healthy
  unhealthy outofsync true false normal warning errimagepull containercreating clusterip`.split(
    /\s+/,
  ),
);

/** Such as Evicted, FailedMount or CrashLoopBackOff. Kinds are nouns, such as Seed or Testbed. */
const STATUS_FORM = /[^be]ed$|^failed|backoff$/;

/** A script may also print these for an object whose kind it cannot read. */
const VAGUE = new Set(['error', 'unknown']);

/** Whether counted names, in lower case, are statuses. One that is known decides for the others. */
export function areStatuses(names: readonly string[]): boolean {
  if (names.every((name) => VAGUE.has(name))) return true;
  return names.some((name) => STATUSES.has(name) || STATUS_FORM.test(name));
}
