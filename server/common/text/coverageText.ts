/** How many selectors match, as the terminal and the editor say it. */
import { counted, thousands } from './numbers';

export type SelectorState = 'matched' | 'withFinding' | 'unmatched' | 'formOnly' | 'notChecked';

export type Coverage = Readonly<Record<SelectorState, number>>;

/** Says how many selectors match; empty if there are none. `lister` is the flag or command that lists the others. */
export function coverageText(coverage: Coverage, lister?: string): string {
  const { matched, formOnly, notChecked } = coverage;
  const all = Object.values(coverage).reduce((total, count) => total + count, 0);
  if (all === 0) return '';

  const undecided = formOnly + notChecked;

  // "0 of 13 selectors match" would read as if all were broken.
  if (matched === 0 && undecided > 0) {
    const why = lister ? `; ${lister} says why` : '';
    const judged = all - undecided;
    return judged === 0
      ? `${counted(all, 'selector')} could not be judged${why}`
      : `${shareText(0, judged)}, and ${thousands(undecided)} more could not be judged${why}`;
  }

  const doubt =
    undecided > 0 ? `, including ${thousands(undecided)} that lint could not judge` : '';
  const others = lister && matched < all ? `; ${lister} lists the rest${doubt}` : '';
  return shareText(matched, all) + others;
}

function shareText(matched: number, all: number): string {
  const verb = matched === 1 || all === 1 ? 'matches' : 'match';
  return `${thousands(matched)} of ${counted(all, 'selector')} ${verb}`;
}
