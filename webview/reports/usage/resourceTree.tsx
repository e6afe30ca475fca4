/** Resources, their namespaces, and the objects that the report names, each with a bar. */
import type { VNode } from 'preact';
import { useMemo } from 'preact/hooks';
import { cellText } from '#common/text/escape';
import type { Cell, Row } from '#protocol/reports/report';
import {
  isInside,
  LISTS_SECRETS,
  rowBytes,
  type RowList,
  type UsageAction,
  type UsageItem,
  type UsageReport,
} from '#protocol/reports/usage';
import { Bar } from '../barView';
import { TableView, type RowAction } from '../tableView';

export interface UsageProps {
  readonly report: UsageReport;
  readonly send: (action: UsageAction) => void;
}

type UsageRow = Row<UsageItem>;

const COLUMN = { objects: 1, size: 2, history: 3 } as const;
const MAX_OBJECTS = 10;
/** Few namespaces and objects, so that the next resource stays in view. */
const FIRST_ROWS = [10, 3, 3];

const DOWNLOADS_VALUES = ', which downloads their values';
const MEASURE_HINT = 'Press Enter to measure the objects of a resource.';
const LIST_HINT = 'Press Enter to list a row, open an object, or compare two of its revisions.';

const openedRow = ({ opened }: UsageReport, scope: RowList) =>
  opened?.find(
    ({ list }) => list.resource === scope.resource && list.namespace === scope.namespace,
  );

const textCell = (text: string): Cell => ({ value: text, text, certainty: 'measured' });

/** Gives each row that has a scope its largest objects as children, each object once. */
function withObjects(row: UsageRow, report: UsageReport): UsageRow {
  const scope = row.item?.scope;
  if (scope === undefined) {
    return { ...row, children: (row.children ?? []).map((each) => withObjects(each, report)) };
  }

  const opened = openedRow(report, scope);
  const objects = [...report.objects, ...(opened?.objects ?? [])]
    .filter(({ item }) => isInside(item?.object, scope))
    .sort((a, b) => rowBytes(b) - rowBytes(a))
    .filter(
      (each, i, all) =>
        i === all.findIndex(({ item }) => item?.object?.key === each.item?.object?.key),
    )
    .slice(0, MAX_OBJECTS)
    .map((each) => {
      const { namespace = '', name = '' } = each.item?.object ?? {};
      return namespace === scope.namespace
        ? each
        : { ...each, cells: [textCell(`${namespace}/${name}`), ...each.cells.slice(1)] };
    });
  const message = (text: string): UsageRow => ({ cells: [textCell(text)] });
  if (opened === undefined) return { ...row, children: [...objects, message('Reading objects…')] };

  if (opened.failure !== undefined) {
    return { ...row, children: [message(opened.failure), ...objects] };
  }

  return { ...row, children: objects.length > 0 ? objects : [message('No object stands out.')] };
}

/** What a click on the row does. `unsized` are the Secrets that the report only counted. */
export function actionOf(
  { cells, item }: UsageRow,
  send: UsageProps['send'],
  unsized?: RowList,
): RowAction | undefined {
  const name = cells[0]?.text ?? '';
  const { list, measure, object } = item ?? {};
  if (measure) {
    const cost = measure.resource === 'secrets' ? DOWNLOADS_VALUES : '';
    return { title: `Measure ${name}${cost}`, run: () => send({ kind: 'measure', list: measure }) };
  }

  if (list) {
    const cost = list.resource === unsized?.resource ? DOWNLOADS_VALUES : '';
    return { title: `List ${name}${cost}`, run: () => send({ kind: 'list', list }) };
  }

  // A deleted object cannot be opened: only its earlier revisions can be compared.
  if (object === undefined || (object.isDeleted === true && !object.revisions)) return undefined;

  return {
    title: object.revisions ? `Compare two revisions of ${name}` : `Open ${name}`,
    run: () => send({ kind: 'openObject', key: object.key }),
  };
}

export function ResourceTree({ report, send }: UsageProps): VNode | null {
  const table = useMemo(() => {
    const [resources] = report.tables;
    return (
      resources && { ...resources, rows: resources.rows.map((row) => withObjects(row, report)) }
    );
  }, [report]);
  if (table === undefined || table.rows.length === 0) return null;

  const bars = table.rows.flatMap(({ item }) => item?.bar ?? []);
  const scale = Math.max(
    1,
    ...bars.map(({ live, history, margin }) => live + Math.max(history, margin)),
  );
  const isBlamed = ({ item, children = [] }: UsageRow): boolean =>
    item?.scope ? isInside(report.blamed, item.scope) : children.some(isBlamed);

  // The namespaces of a single resource are in the report already, so showing them reads nothing.
  const isOnlyResource = (row: UsageRow): boolean => table.rows.length === 1 && !row.item?.scope;
  const key = (style: string, text: string): VNode => (
    <span>
      <Bar scale={1} segments={[[style, 0, 1]]} />
      {text}
    </span>
  );
  const bar = ({ item }: UsageRow): VNode | undefined => {
    if (item === undefined) return undefined;

    const { live, history, margin, isEstimated } = item.bar;
    return (
      <Bar
        scale={scale}
        segments={[
          [isEstimated ? 'fill estimated' : 'fill', 0, live],
          ['hatched', live, live + history],
          ['range', live - margin, live + margin],
        ]}
      />
    );
  };

  // In a report on one namespace, the resources themselves have that namespace.
  const namespaceButton = (row: UsageRow): VNode | undefined => {
    const namespace = row.item?.scope?.namespace;
    if (!namespace || table.rows.includes(row)) return undefined;

    return (
      <button
        title={`Show what fills the namespace ${cellText(namespace)}. This ${LISTS_SECRETS}.`}
        onClick={() => send({ kind: 'measure', list: { resource: '', namespace } })}
      >
        Whole namespace
      </button>
    );
  };

  const isMostlyHistory = bars[0] !== undefined && bars[0].history > bars[0].live;
  const hasSizes = !bars.some(({ isCount }) => isCount);
  const liveColumn = hasSizes ? COLUMN.size : COLUMN.objects;
  return (
    <>
      <div class="legend">
        {key('fill', hasSizes ? 'Live data' : 'Objects; their size is unknown')}
        {bars.some(({ history }) => history > 0) && key('hatched', 'History')}
        {bars.some(({ isEstimated }) => isEstimated) && key('fill estimated', 'Estimated (± or ~)')}
      </div>
      <TableView
        table={table}
        description={table.rows[0]?.item?.measure ? MEASURE_HINT : LIST_HINT}
        rankedColumn={isMostlyHistory ? COLUMN.history : liveColumn}
        firstRows={FIRST_ROWS}
        bar={bar}
        buttons={namespaceButton}
        action={(row) => actionOf(row, send, report.unsized)}
        startsOpen={(row) => isOnlyResource(row) || isBlamed(row)}
        onOpen={({ item }) => {
          if (item?.scope && !openedRow(report, item.scope)) {
            send({ kind: 'readObjects', list: item.scope });
          }
        }}
      />
    </>
  );
}
