/** The table of programs, which open into their requests. */
import type { VNode } from 'preact';
import { cellText } from '#common/text/escape';
import type { TracedRequest } from '#protocol/reports/audit';
import { measureTitle, type AuditMeasure } from '#protocol/reports/auditMeasures';
import type { AuditAction, AuditItem, AuditPageReport } from '#protocol/reports/auditPage';
import type { Row } from '#protocol/reports/report';
import { Bar } from '../barView';
import { TableView } from '../tableView';
import { colorOf } from './timeline';

/** Further programs are behind "Show more". */
const MAX_PROGRAMS = 10;
const MAX_REQUESTS = 3;

/** Undefined in an exported page. */
export type Send = ((action: AuditAction) => void) | undefined;

interface ProgramsProps {
  readonly report: AuditPageReport;
  readonly measure: AuditMeasure;
  /** If false, the rows are in the order of the measure. */
  readonly putsFindingsFirst: boolean;
  /** The columns' leaders and the rows with a remark come before "Show more". */
  readonly showsNotableRows: boolean;
  /** The requests of the selected entry or finding. */
  readonly marked: readonly TracedRequest[];
  readonly colored: readonly string[];
  readonly send: Send;
}

export function ProgramTable(props: ProgramsProps): VNode {
  const { report, measure, putsFindingsFirst, showsNotableRows, marked, colored, send } = props;
  const [table] = report.shown.tables;
  const title = measureTitle(measure, report);
  const valueOf = ({ item }: Row<AuditItem>): number => item?.counts[measure] ?? 0;
  const isMarked = ({ item }: Row<AuditItem>): boolean =>
    marked.some(
      ({ caller, request }) =>
        caller === item?.caller && (item.request === null || item.request === request),
    );

  // Marked rows come first, then rows in the order of their findings, then those without one.
  const placeOf = (row: Row<AuditItem>): number => {
    if (!putsFindingsFirst) return 0;
    if (isMarked(row)) return -1;
    return row.item?.findings[0] ?? report.findings.length;
  };

  const ranked = (all: readonly Row<AuditItem>[], shown: number): Row<AuditItem>[] => {
    const sorted = all.toSorted((a, b) => placeOf(a) - placeOf(b) || valueOf(b) - valueOf(a));
    return (showsNotableRows ? withNotableRows(sorted, shown) : sorted).map((row) => ({
      ...row,
      children: ranked(row.children ?? [], MAX_REQUESTS),
    }));
  };

  const routine = table.rows.filter(({ item }) => putsFindingsFirst && item?.isRoutine);
  const rows = ranked(
    table.rows.filter((row) => !routine.includes(row)),
    MAX_PROGRAMS - routine.length,
  );

  // Behind the findings, the routine is the last row before "Show more".
  rows.splice(MAX_PROGRAMS - 1, 0, ...ranked(routine, 1));
  const scale = Math.max(Number.MIN_VALUE, ...rows.map(valueOf));
  return (
    <TableView
      table={{ ...table, rows }}
      rankedColumn={table.columns.findIndex(({ header }) => header === title)}
      firstRows={[MAX_PROGRAMS, MAX_REQUESTS, MAX_REQUESTS]}
      startsOpen={(row) => isMarked(row) || row.item?.notable === 'remark'}
      keepsNote={({ item }) => item?.notable === 'remark' && item.request !== null}
      isMarked={isMarked}
      bar={(row) => (
        <div style={{ '--accent': `var(--${colorOf(row.item?.caller, colored)})` }}>
          <Bar scale={scale} segments={[['fill', 0, valueOf(row)]]} />
        </div>
      )}
      buttons={({ item, cells }) => item && requestButtons(item, cells[0]?.text ?? '', send)}
    />
  );
}

/** Moves the notable rows up until they are among the first `shown`. The very first row keeps its place. */
function withNotableRows(rows: readonly Row<AuditItem>[], shown: number): Row<AuditItem>[] {
  const notable = rows.filter(({ item }) => item?.notable !== undefined);
  const first = new Set([...new Set([...rows.slice(0, 1), ...notable, ...rows])].slice(0, shown));
  return rows.toSorted((a, b) => Number(first.has(b)) - Number(first.has(a)));
}

/** The buttons that explain, run or show a logged request. `about` tells a screen reader which request it is. */
export function requestButtons(
  { uri, caller, filter }: Pick<AuditItem, 'uri' | 'caller' | 'filter'>,
  about: string,
  send: Send,
): VNode | null {
  if ((uri === null && filter === undefined) || send === undefined) return null;

  const button = (label: string, kind: 'explain' | 'run'): VNode | null =>
    uri === null ? null : (
      <button
        aria-label={`${label} ${cellText(about)}`}
        onClick={() => send({ kind, uri, caller })}
      >
        {label}
      </button>
    );
  return (
    <span class="request-buttons">
      {button('Explain', 'explain')}
      {button('Run', 'run')}
      {showRequestsButton(filter, `of ${caller}`, send)}
    </span>
  );
}

export function showRequestsButton(
  filter: AuditItem['filter'],
  about: string,
  send: Send,
  isTabStop = true,
): VNode | null {
  if (filter === undefined || send === undefined) return null;

  return (
    <button
      class="show-requests"
      aria-label={`Show requests ${cellText(about)}`}
      tabIndex={isTabStop ? 0 : -1}
      onClick={() => send({ kind: 'requests', filter })}
    >
      Show requests
    </button>
  );
}
