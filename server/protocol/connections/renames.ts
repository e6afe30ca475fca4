/** A saved etcd is known only by its name, so whatever keeps a name must follow its renames. */
import * as v from 'valibot';
import type { TypeOf } from '../messages/schema';

/** The former name, the next one and the time, oldest first. Earlier versions stored no time. */
export const Renames = v.array(v.tuple([v.string(), v.string(), v.optional(v.number())]));
export type Renames = TypeOf<typeof Renames>;

/**
 * The present name of the etcd that was called `name` at the time `namedAt`. Without a time, a rename
 * counts only if the name is free: no connection has it now.
 */
export function presentName(
  renames: Renames,
  name: string,
  namedAt: number | undefined,
  isFree = false,
): string {
  let present = name;
  let since = namedAt;
  for (const [former, next, at] of renames) {
    if (former !== present) continue;

    // A rename without a time leads straight to the last name.
    const isOfSource =
      at !== undefined && since !== undefined ? at > since : present === name && isFree;
    if (isOfSource) [present, since] = [next, at ?? 0];
  }

  return present;
}
