/** Prints what a list of every kind on a context has covered. */
import type { KindsSearched } from '#protocol/queries/kindsSearched';
import {
  allGapLines,
  coverageText,
  gapsHeadline,
  shortGapLines,
} from '#protocol/wording/kindsText';
import type { GetPlan } from '../args/plan';
import { note, warn, type Context } from '../context';
import { failure } from '../exit';

/** A gap makes the command fail after its rows. Of a file's queries, each names its own gaps. */
export function noteKinds(
  kinds: KindsSearched,
  { verbose, receipt }: GetPlan,
  context: Context,
  isQuery: boolean,
): void {
  const isForPerson = receipt !== 'json';
  if (isForPerson) note(context, coverageText(kinds));
  if (kinds.gaps.length === 0) return;

  const text = isForPerson ? gapsText(kinds, verbose) : gapsHeadline(kinds);
  if (isQuery) warn(context, text);
  context.lateErrors?.push(failure(isQuery ? 'a query has not searched every kind' : text));
}

/** Has at most three lines, unless it is verbose. */
function gapsText(kinds: KindsSearched, isVerbose: boolean): string {
  const all = allGapLines(kinds);
  if (isVerbose) return [gapsHeadline(kinds), ...all].join('\n  ');

  const short = shortGapLines(kinds);
  const isWhole = short.join() === all.join();
  const [first, ...others] = short;
  const lines = [gapsHeadline(kinds) + (isWhole ? '' : ' (--verbose says more)'), first];
  if (others.length > 0) lines.push(others.join('. '));
  return lines.join('\n  ');
}
