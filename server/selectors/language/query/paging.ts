import type { Span } from '#engine/kube/selectors/index';
import { diagnostic, type Diagnostic } from '../diagnostics';

/** Converts a limit, a decimal int64, to objects per page. An empty or negative one gives 0, for no limit. */
export function pageSize(limit: string): bigint {
  const size = limit === '' ? 0n : BigInt(limit);
  return size > 0n ? size : 0n;
}

/** False for an empty, zero or negative limit. Invalid numbers are reported elsewhere. */
export function hasLimit(limit: string): boolean {
  return limit !== '' && !(/^[+-]?\d+$/.test(limit) && pageSize(limit) === 0n);
}

/** Whether a query reads one page or all. `asked` is the span of the follow option, which needs a limit. */
export function pagingOf(
  asked: Span | undefined,
  limit: string | undefined,
  diagnostics: Diagnostic[],
): 'toEnd' | 'one' {
  if (asked === undefined) return 'one';
  if (hasLimit(limit ?? '')) return 'toEnd';

  const message = 'Following pages has no effect without a limit: everything is read at once.';
  diagnostics.push(diagnostic('no-effect', message, asked));
  return 'one';
}
