/** Which labels the grid shows as columns, and which others its rows offer. */
import type { ColumnChoice, ListRow } from '#protocol/model';
import { byText } from '#protocol/rows/cellOrder';
import type { PanelState } from '../state/panelState';
import { fullResourceName } from '../query/query';

export const NO_CHOICE: ColumnChoice = { widths: [] };

export const choiceFor = (
  choices: PanelState['columnChoices'],
  resource: string,
): ColumnChoice | undefined => (Object.hasOwn(choices, resource) ? choices[resource] : undefined);

/** The name under which the columns of the shown list are remembered. */
export function columnsResource({ run, resources }: PanelState): string {
  if (!run) return '';
  return run.columns?.resource ?? fullResourceName(run.query, resources);
}

/** The keys of a pasted `-L`, if it was pasted for this query's resource. */
export function pastedLabelsFor(
  { pastedLabels, resources }: PanelState,
  query: PanelState['query'],
): readonly string[] {
  if (!pastedLabels) return [];

  const isSameResource =
    fullResourceName(pastedLabels.query, resources) === fullResourceName(query, resources);
  return isSameResource ? pastedLabels.keys : [];
}

/** The keys of the shown list's label columns: the remembered ones, then the pasted ones. */
export function shownLabels(state: PanelState, resource = columnsResource(state)): string[] {
  const remembered = choiceFor(state.columnChoices, resource)?.labels ?? [];
  const pasted = state.run ? pastedLabelsFor(state, state.run.query) : [];
  return [...new Set([...remembered, ...pasted])];
}

/** The number of rows that have each label key, the commonest first. */
export function countLabelKeys(rows: readonly ListRow[]): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  for (const { labels } of rows) {
    for (const [key] of labels) counts.set(key, (counts.get(key) ?? 0) + 1);
  }

  return new Map([...counts].sort(([a, one], [b, two]) => two - one || byText(a, b)));
}
