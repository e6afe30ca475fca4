/**
 * All advice that changes what a valid selector selects, or what a budget allows. Any other finding
 * states the fact and its effect, since the right repair depends on what runs and what the user meant.
 *
 * `test/drill/advice.test.ts` must follow each entry on a real control plane, or it does not compile.
 * `test/unit/language/advice.test.ts` looks for advice that bypasses this table.
 */
export const ADVICE = {
  /** The steps are too long for a message. */
  changeSelector:
    'An installed workload must be recreated to change its selector, which can stop its Pods or leave them running without an owner: follow "Change a selector" in the manual (docs/selectors.md).',
  /** For a slip in one word, but not in the value of a node selector: its pool may be scaled to zero. */
  spelling: (word: string): string => `Did you mean ${word}?`,
} as const;
