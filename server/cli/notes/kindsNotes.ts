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

  if (isForPerson && kinds.gaps.some(({ why }) => why === 'wholeSecrets')) {
    note(context, '--show-secrets prints the Secrets too, with their values');
  }

  const lines = isForPerson ? gapLines(kinds, verbose) : [gapsHeadline(kinds)];
  if (isQuery) for (const line of lines) warn(context, line);
  const text = isQuery ? 'objects may be missing: see the warnings' : lines.join('\n  ');
  context.lateErrors?.push(failure(text));
}

/** At most three lines, unless they are verbose. */
function gapLines(kinds: KindsSearched, isVerbose: boolean): string[] {
  const [headline, all, short] = [gapsHeadline(kinds), allGapLines(kinds), shortGapLines(kinds)];
  if (isVerbose) return [headline, ...all];

  const hint = short.join() === all.join() ? '' : ' (--verbose says more)';
  const [first = '', ...others] = short;
  return [headline + hint, first, others.join('. ')].filter((line) => line !== '');
}
