import type { Span } from '#engine/kube/selectors/index';
import { diagnostic, type Diagnostic } from '../diagnostics';

/** Objects of a page, from a decimal int64; 0 for no limit, which is what a negative one means too. */
export function pageSize(limit: string): bigint {
  const size = limit === '' ? 0n : BigInt(limit);
  return size > 0n ? size : 0n;
}

/** False for an empty, zero or negative limit. Invalid numbers are reported elsewhere. */
export function hasLimit(limit: string): boolean {
  return limit !== '' && !(/^[+-]?\d+$/.test(limit) && pageSize(limit) === 0n);
}

/** `asked` is the span of the follow option, which needs a limit. */
export function pagingOf(
  asked: Span | undefined,
  limit: string | undefined,
  diagnostics: Diagnostic[],
): 'toEnd' | 'one' {
  if (asked === undefined) return 'one';
  if (hasLimit(limit ?? '')) return 'toEnd';
  const message = 'Has no effect without a limit: everything is read at once.';
  diagnostics.push(diagnostic('no-effect', message, asked));
  return 'one';
}
