/** The safe steps are too long for a message. `test/drill/advice.test.ts` follows those of the manual. */
export const CHANGE_SELECTOR =
  'An installed workload must be recreated to change its selector, which can stop its Pods or leave them running without an owner: follow "Change a selector" in the manual (docs/selectors.md).';
