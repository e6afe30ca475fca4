/** The menu that chooses the grid's columns, and the labels that it shows as columns. */
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import { counted } from '#common/text/numbers';
import { labelTitle } from '#protocol/rows/columns';
import { countLabelKeys, shownLabels } from '../../rows/labelColumns';
import { Menu } from '../controls/menu';
import type { MenuEntry } from '../controls/menuList';
import type { ViewProps } from '../view';
import type { Grid } from './grid';

/** Rarer keys are in a list that the user can search. */
const MAX_OFFERED_LABELS = 10;

export function ColumnsMenu({ controller, grid }: ViewProps & { readonly grid: Grid }): VNode {
  const { store, rows } = controller;
  const [counts, setCounts] = useState(countLabelKeys([]));
  const [offered, setOffered] = useState<readonly string[]>([]);

  // Count once, so that no entry moves while rows arrive or the user unchecks it.
  const onOpen = (): void => {
    const found = countLabelKeys(grid.model.rows);
    const commonest = [...found.keys()].slice(0, MAX_OFFERED_LABELS);
    setCounts(found);
    setOffered([...new Set([...commonest, ...shownLabels(store.state)])]);
  };

  const entries = (): MenuEntry[] => {
    const shown = shownLabels(store.state);
    const labels = offered.map((key): MenuEntry => ({
      text: labelTitle(key),
      detail: counted(counts.get(key) ?? 0, 'row'),
      checked: shown.includes(key),
      isCheckbox: true,
      act: () => rows.showLabel(key, !shownLabels(store.state).includes(key)),
    }));
    if (counts.size > MAX_OFFERED_LABELS) {
      const detail = counted(counts.size, 'key');
      labels.push({ text: 'Find a label…', detail, act: () => void rows.pickLabel(counts) });
    }

    if (labels.length > 0) labels.push(null);
    const reset = { text: 'Reset columns', act: () => grid.columns.reset() };
    return [...grid.columns.entries(), null, ...labels, reset];
  };

  return <Menu text="Columns" class="columns" side="at-end" entries={entries} onOpen={onOpen} />;
}
