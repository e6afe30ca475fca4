/** Sentences that several findings about valid selectors share. Neither says which side is right. */
export const ADVICE = {
  changeSelector:
    'An installed workload must be recreated to change its selector, which can stop its Pods or leave them running without an owner: see "Change a selector" in the manual (docs/selectors.md).',
  /** For a slip in one word, but not in the value of a node selector: its pool may be scaled to zero. */
  spelling: (word: string): string => `Did you mean ${word}?`,
} as const;
