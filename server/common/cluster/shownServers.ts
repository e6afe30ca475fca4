/** What an API server's continue tokens show of who serves its lists. */

export type PageServer = 'cache' | 'etcd';

/** Who served one resource just now, by the continue tokens. A member is absent if no token shows it. */
export interface Shown {
  /** A list without a resourceVersion. */
  readonly latest?: PageServer | undefined;
  /** The list's own first page, if it has a token or an exact revision. */
  readonly pinned?: PageServer | undefined;
  /** A list that accepts any recent revision. Since 1.31, etcd serves it only if there is no watch cache. */
  readonly any?: PageServer | undefined;
  /** The pages from the second on. The last entry also holds for all pages after it. */
  readonly laterPages?: readonly PageServer[] | undefined;
  /** A request of our own stood in for a page. Another API server may have got it. */
  readonly isProbed?: boolean | undefined;
}
