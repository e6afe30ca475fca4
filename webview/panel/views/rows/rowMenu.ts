/** The context menu of the selected rows. */
import { cellText } from '#common/text/escape';
import { counted } from '#common/text/numbers';
import { linkTitles, type LinkName } from '#protocol/messages/links';
import type { ListColumns, ListQuery, ListRow } from '#protocol/model';
import { isPlainValue, labelTitle } from '#protocol/rows/columns';
import type { Controller } from '../../controller';
import { hasCommand } from '../../export/outputs';
import { emptyQuery, lacks } from '../../query/query';
import { shownLabels } from '../../rows/labelColumns';
import { isRunning } from '../../run/run';
import type { MenuEntry } from '../controls/menuList';

/** The menu scrolls; Nodes often have dozens of labels. */
const MAX_LABELS = 200;

export function rowMenuEntries(
  rows: readonly ListRow[],
  controller: Controller,
  copyTable: () => void,
): readonly MenuEntry[] {
  const [row] = rows;
  const names = rows.map(({ name }) => name).join('\n');
  const some = (noun: string): string => (rows.length > 1 ? counted(rows.length, noun) : noun);
  const copies: readonly MenuEntry[] = [
    {
      text: `Copy ${some('name')}`,
      act: () => controller.outputs.copy(names, rows.length > 1 ? 'names' : 'name'),
    },
    { text: `Copy ${some('row')} with headers`, act: copyTable },
  ];
  if (!row || rows.length > 1) return copies;

  const history = [{ text: 'Show history', act: () => controller.rows.showHistory(row) }];
  if (!isPlainValue(row)) {
    history.push({
      text: 'Show manifests for recovery',
      act: () => controller.rows.showRecovery(row),
    });
  }

  return [
    {
      text: isPlainValue(row) ? 'Open value' : 'Open as YAML',
      act: () => controller.rows.open(row),
    },
    ...(lacks(controller.store.state.status, 'history') ? [] : history),
    ...linksFor(row, controller),
    null,
    ...copies,
    ...commandsFor(row, controller),
    ...filtersFor(row, controller),
    ...labelColumnsFor(row, controller),
  ];
}

function linksFor(row: ListRow, controller: Controller): readonly MenuEntry[] {
  const columns = controller.store.state.run?.columns;
  const isObject = row.value === undefined;
  if (!columns || !isObject) return [];

  const items = linkNames(row, columns).map((name) => ({
    text: linkTitles[name],
    act: () => void controller.rows.followLink(name, row),
  }));
  const [kind, group] = typeOf(row, columns);
  if (kind !== 'Namespace' || group !== '') return [null, ...items];

  const usage = {
    text: 'Show what fills etcd (lists Secrets)',
    act: () => controller.rows.showNamespaceUsage(row),
  };
  return [null, usage, ...items];
}

/** What follows the first dot of a name such as `deployments.apps`. */
const groupIn = (name: string): string => /\.(.+)/.exec(name)?.[1] ?? '';

/** A row's kind and API group, which is empty for the core group. */
function typeOf({ cells, storage }: ListRow, columns: ListColumns): [kind: string, group: string] {
  if (columns.kind) return [columns.kind.one, groupIn(columns.resource)];

  // Among several kinds, the stored version names the group. On a context, the cell does.
  const cell = cells?.[columns.headers.indexOf('KIND')] ?? '';
  return [cell.replace(/\..*/, ''), /(.+)\//.exec(storage?.[0] ?? '')?.[1] ?? groupIn(cell)];
}

function linkNames(row: ListRow, columns: ListColumns): readonly LinkName[] {
  // A custom kind may have the name of a built-in one.
  const [kind, group] = typeOf(row, columns);
  if (kind === 'Event' && ['', 'events.k8s.io'].includes(group)) return ['object'];

  if (kind === 'Deployment' && ['apps', 'extensions'].includes(group)) {
    return ['pods', 'replicaSets', 'events', 'owner'];
  }

  if (kind === 'Namespace' && group === '') return ['contents', 'events', 'owner'];

  if (kind === 'StatefulSet' && group === 'apps') return ['pods', 'claims', 'events', 'owner'];

  // In a list of several kinds, any object may select Pods, unless its row says otherwise.
  const leadsToPods = row.leadsToPods ?? columns.leadsToPods ?? !columns.kind;
  return leadsToPods ? ['pods', 'events', 'owner'] : ['events', 'owner'];
}

/** The menu entries that copy a row as a kubectl command. Plain keys and undecoded rows get none. */
function commandsFor(row: ListRow, controller: Controller): readonly MenuEntry[] {
  const { run } = controller.store.state;
  if (!run || !hasCommand(run, 'kubectl')) return [];
  if (!run.served && row.created === '') return [];

  const query: ListQuery = {
    ...emptyQuery,
    resource: run.query.resource,
    namespace: row.namespace,
    fieldSelector: `metadata.name=${row.name}`,
    limit: '',
    named: true,
  };
  const copy = (text: string, which: 'kubectl' | 'kubectlRaw'): MenuEntry => ({
    text,
    act: () => void controller.outputs.copyCommandOf(query, which, 'kubectl command'),
  });
  return [copy('Copy as kubectl', 'kubectl'), copy('Copy as kubectl --raw', 'kubectlRaw')];
}

function filtersFor({ labels }: ListRow, controller: Controller): readonly MenuEntry[] {
  const { run } = controller.store.state;
  if (!run || isRunning(run)) return [];

  const items = labels
    .map(([key, value]) => `${key}=${value}`)
    .filter((term) => !hasTerm(run.query.labelSelector, term))
    .slice(0, MAX_LABELS)
    .map((term) => ({
      text: `Filter by ${cellText(term)}`,
      act: () => controller.rows.filterByLabel(term),
    }));
  return items.length === 0 ? [] : [null, ...items];
}

function labelColumnsFor({ labels }: ListRow, { store, rows }: Controller): readonly MenuEntry[] {
  const shown = shownLabels(store.state);
  const items = labels.slice(0, MAX_LABELS).map(([key]) => ({
    text: `${shown.includes(key) ? 'Remove' : 'Add'} column ${labelTitle(key)}`,
    act: () => rows.showLabel(key, !shown.includes(key)),
  }));
  return items.length === 0 ? [] : [null, ...items];
}

/** Whether a label selector has the term `key=value`, in any spelling. */
const hasTerm = (selector: string, term: string): boolean =>
  selector.replaceAll(/\s/g, '').replaceAll('==', '=').split(',').includes(term);
