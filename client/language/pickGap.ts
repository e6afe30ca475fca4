/** "Show the other selectors", which follows the check of a workspace or a cluster. */
import { window } from 'vscode';
import type { SelectorState } from '#common/text/coverageText';
import { cellText } from '#common/text/escape';
import { withoutIcons } from '../common/withoutIcons';

export const SHOW_GAPS = 'Show the other selectors';

/** Selectors that match nothing come first, since the Problems view does not have them. */
const GAP_ORDER: readonly SelectorState[] = ['unmatched', 'notChecked', 'withFinding', 'formOnly'];

/** Lists the selectors without a match, and returns the one that the user picks. */
export async function pickGap<Gap extends { readonly state: SelectorState; readonly text: string }>(
  gaps: readonly Gap[],
  labelOf: (gap: Gap) => string,
): Promise<Gap | undefined> {
  const items = GAP_ORDER.flatMap((state) => gaps.filter((gap) => gap.state === state)).map(
    (gap) => ({
      label: withoutIcons(cellText(labelOf(gap))),
      detail: withoutIcons(cellText(gap.text)),
      gap,
    }),
  );
  const title = 'etcd LIST: Selectors without a known match';
  return (await window.showQuickPick(items, { title, matchOnDetail: true }))?.gap;
}
