/** Words what holds objects that are being deleted. We state it, and never advise removing a finalizer. */
import { cellText, plainText } from '#common/text/escape';
import { thousands } from '#common/text/numbers';
import { firstOf } from '#common/text/sentences';
import { utcClock, utcDay } from '#common/text/utcTime';

/** Names one or more finalizers, such as `the finalizer kubernetes.io/pvc-protection`. */
export const finalizersText = (names: readonly string[]): string =>
  `the finalizer${names.length > 1 ? 's' : ''} ${firstOf(names.map(plainText))}`;

/** The objects of a list that are being deleted. */
export interface Deletions {
  readonly count: number;
  /** The one whose deletion began first, and when, in ms since 1970. */
  readonly first: { readonly name: string; readonly since: number };
  readonly finalizers: readonly string[];
}

const timeText = (at: number): string => `${utcDay(at)} ${utcClock(at)} UTC`;

/** Follows "being deleted". Empty without names: some replies lack a Namespace's finalizers. */
export const heldByText = (finalizers: readonly string[]): string =>
  finalizers.length > 0 ? `, held by ${finalizersText(finalizers)}` : '';

export function deletionsText({ count, first, finalizers }: Deletions): string {
  const name = plainText(first.name);
  const [since, held] = [timeText(first.since), heldByText(finalizers)];
  if (count === 1) return `1 object (${name}) is being deleted, since ${since}${held}`;

  // The finalizers are those of all objects, so they must not follow the name of one.
  return `${thousands(count)} objects are being deleted${held}; the first (${name}) since ${since}`;
}

/** `conditions` are the true ones, which say what the namespace waits for. */
export function terminatingText(
  name: string,
  since: number,
  conditions: readonly string[],
): string {
  const subject = `the namespace ${plainText(name)} is Terminating, since ${timeText(since)}`;
  return [subject, ...conditions.map((each) => cellText(each))].join('. ');
}
