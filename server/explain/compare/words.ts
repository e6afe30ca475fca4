/** A comparison in sentences. */
import { counted, thousands } from '#common/text/numbers';
import { isStoreError } from '#engine/store/errors';
import { AnswersDifferError } from './difference';
import type { ComparisonFailedError, Comparison, WayName } from './model';
import { TokenLeadError } from './runWay';

const WAY_TEXTS: Readonly<Record<WayName, string>> = {
  pages:
    'pages start at the limit and double, up to 10,000 keys. An API server without a watch cache reads this way',
  stream: 'etcd sends chunks in one call (RangeStream), which we close when the list is complete',
  naive: 'every page as large as the limit',
  adaptive: 'pages sized by the match rate so far',
};

interface ComparedList {
  readonly filtered: boolean;
  readonly toTheEnd: boolean;
}

export interface ComparedSubject extends ComparedList {
  /** Ends the sentence that says how to get median times. */
  readonly howToRepeat?: string;
  /** What the user's API server does for this list. Absent if none could send it. */
  readonly userServer?: string | undefined;
  /** The name of the etcd. */
  readonly source: string;
}

export const NO_STREAM = 'This etcd has no RangeStream';

/** Whether this read method is ours alone. API servers use doubling pages, and stream no filtered list with a limit. */
export function isOurWay(way: WayName, { filtered, toTheEnd }: ComparedList): boolean {
  return way === 'stream' ? filtered && !toTheEnd : way !== 'pages';
}

export function describeWay(way: WayName, list: ComparedList): string {
  if (way === 'stream' && list.toTheEnd) return 'one RangeStream of the list without its limit';
  if (!isOurWay(way, list)) return WAY_TEXTS[way];

  const when = way === 'stream' ? ' if a list has both a limit and a selector' : '';
  return `${WAY_TEXTS[way]}. Kubernetes does not read this way${when}`;
}

/** Says what all runs agreed on. */
export function samenessText(comparison: Comparison, toTheEnd: boolean): string {
  const { agreed, revision, ways } = comparison;
  const returned = ways.find(({ figures }) => figures !== undefined)?.figures?.returned ?? 0;
  const at = String(revision ?? 0n);
  const objects = `${counted(returned, 'object')} at revision ${at}`;
  if (agreed === 0) return `${objects}; only one way could run, so nothing was compared`;

  const what = toTheEnd ? 'keys, revisions and values' : 'keys, revisions, values and token';
  return `all ${thousands(agreed + 1)} runs gave the same ${objects}: ${what}`;
}

export interface ComparisonFailure {
  readonly kind: 'differ' | 'token' | 'expired';
  readonly sentence: string;
}

/** A failure specific to comparing; undefined for ordinary list errors. */
export function comparisonFailure(failed: ComparisonFailedError): ComparisonFailure | undefined {
  const { cause, comparison } = failed;
  if (cause instanceof AnswersDifferError) return { kind: 'differ', sentence: cause.message };
  if (cause instanceof TokenLeadError) return { kind: 'token', sentence: cause.message };

  const { revision } = comparison;
  const expired = isStoreError(cause, 'expired') || isStoreError(cause, 'expiredWithContinue');
  if (!expired || revision === null) return undefined;

  const sentence = `410 Gone: revision ${revision} was compacted during the comparison: try again with fewer ways or rounds`;
  return { kind: 'expired', sentence };
}

export const hasFigures = ({ ways }: Comparison): boolean =>
  ways.some(({ figures, broken }) => (figures ?? broken) !== undefined);
