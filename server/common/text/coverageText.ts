/** How many selectors ended in each state, as the terminal and the editor say it. */
import { thousands } from './numbers';

const STATE_WORDS = {
  matched: 'matched',
  withFinding: 'with a finding',
  unmatched: 'with no match here',
  formOnly: 'checked for form only',
  notChecked: 'not checked',
} as const;

export type SelectorState = keyof typeof STATE_WORDS;

export type Coverage = Readonly<Record<SelectorState, number>>;

/** Empty if there are no selectors. */
export function coverageText(coverage: Coverage): string {
  const parts = (Object.keys(STATE_WORDS) as SelectorState[])
    .filter((state) => coverage[state] > 0)
    .map((state) => `${thousands(coverage[state])} ${STATE_WORDS[state]}`);
  return parts.length === 0 ? '' : `Selectors: ${parts.join(', ')}`;
}
