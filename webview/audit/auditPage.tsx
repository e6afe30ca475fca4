/** Puts the parts of the audit page together. */
import type { VNode } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import { cellText } from '../../server/common/text/escape';
import {
  MEASURE_TITLES,
  measureOf,
  MEASURES,
  type Measure,
} from '../../server/protocol/auditMeasures';
import type { AuditAction, AuditItem, AuditPageReport } from '../../server/protocol/auditPage';
import type { Row } from '../../server/protocol/report';
import { Bar } from '../report/barView';
import { Frame, type PageProps } from '../report/page';
import { RankBy } from '../report/rankBy';
import { TableView } from '../report/tableView';
import { Findings, Notes, Paragraphs } from '../report/textViews';
import { colorClass, Timeline } from './timeline';
import { Warnings } from './warnings';

/** More are behind "Show more". */
const MAX_PROGRAMS = 10;

/** Undefined in an exported page. */
type Send = ((action: AuditAction) => void) | undefined;

export type AuditPageProps = PageProps<AuditPageReport, AuditAction>;

export function AuditPage(page: AuditPageProps & { readonly isSaved?: boolean }): VNode {
  const { report, isRunning } = page;
  const send = page.isSaved ? undefined : page.send;
  const buttons = send && report && !isRunning && (
    <>
      {report.total.requests > 0 && (
        <button
          onClick={() => send({ kind: report.cluster === null ? 'addSizes' : 'removeSizes' })}
        >
          {report.cluster === null ? 'Add sizes…' : 'Remove sizes'}
        </button>
      )}
      <button onClick={() => send({ kind: 'export' })}>Export…</button>
    </>
  );
  const answer = report?.shown.verdict[0];
  return (
    <Frame page={page} answer={answer} refreshLabel={send && 'Refresh'} buttons={buttons}>
      {report && <Content report={report} send={send} />}
    </Frame>
  );
}

interface ContentProps {
  readonly report: AuditPageReport;
  readonly send: Send;
}

function Content({ report, send }: ContentProps): VNode {
  const { shown, total } = report;
  const [answer, ...verdict] = shown.verdict;
  const [chosen, choose] = useState<Measure>();
  // The user's choice stays in the next report, if that has any of it.
  const wanted = [chosen, measureOf(report.findings[0]), 'load' as const];
  const measure = wanted.find((each) => each !== undefined && total[each] > 0) ?? 'requests';
  const choices = MEASURES.filter((each) => each === measure || total[each] > 0);
  const hasRequests = total.requests > 0;
  // The timeline has the button that leads back to the whole log.
  const showsTimeline = hasRequests || (report.isNarrowed && send !== undefined);
  return (
    <>
      <Paragraphs texts={verdict} />
      <Findings
        findings={shown.findings}
        answer={answer}
        isFirstOpen={!hasRequests}
        buttons={(finding) => {
          const request = report.findings[shown.findings.indexOf(finding)];
          return request && requestButtons(request, `the request of ${request.caller}`, send);
        }}
      />
      <Warnings report={report} />
      <p class="coverage">{cellText(report.coverage)}</p>
      {hasRequests && (
        <RankBy
          choices={choices.map((value) => ({ value, title: MEASURE_TITLES[value] }))}
          chosen={measure}
          onChoose={choose}
        />
      )}
      {showsTimeline && report.timeline && (
        <Timeline
          report={report}
          timeline={report.timeline}
          measure={measure}
          onRange={send && ((range) => send({ kind: 'range', range }))}
        />
      )}
      <Programs report={report} measure={measure} send={send} />
      <Notes texts={shown.notes} />
    </>
  );
}

/** Ranked bars that open into their requests. The program of the first finding starts open. */
function Programs({ report, measure, send }: ContentProps & { readonly measure: Measure }): VNode {
  const [table] = report.shown.tables;
  const rows = useMemo(() => rankRows(table.rows, measure), [table, measure]);
  const scale = Math.max(Number.MIN_VALUE, valueOf(rows[0], measure));
  return (
    <TableView
      table={{ ...table, rows }}
      rankedColumn={table.columns.findIndex(({ header }) => header === MEASURE_TITLES[measure])}
      firstRows={[MAX_PROGRAMS]}
      startsOpen={({ item }) => item?.caller === report.findings[0]?.caller}
      bar={(row, [program = row]) => (
        <Bar
          scale={scale}
          segments={[[colorClass(rows.indexOf(program)), 0, valueOf(row, measure)]]}
        />
      )}
      buttons={({ item, cells }) => item && requestButtons(item, cells[0]?.text ?? '', send)}
    />
  );
}

const valueOf = (row: Row<AuditItem> | undefined, measure: Measure): number =>
  row?.item?.counts[measure] ?? 0;

const rankRows = (rows: readonly Row<AuditItem>[], measure: Measure): Row<AuditItem>[] =>
  rows
    .toSorted((a, b) => valueOf(b, measure) - valueOf(a, measure))
    .map((row) => ({ ...row, children: rankRows(row.children ?? [], measure) }));

/** `about` tells a screen reader which request it is. */
function requestButtons(
  { uri, caller }: Pick<AuditItem, 'uri' | 'caller'>,
  about: string,
  send: Send,
): VNode | null {
  if (uri === null || send === undefined) return null;
  const button = (label: string, kind: 'explain' | 'run'): VNode => (
    <button aria-label={`${label} ${cellText(about)}`} onClick={() => send({ kind, uri, caller })}>
      {label}
    </button>
  );
  return (
    <span class="request-buttons">
      {button('Explain', 'explain')}
      {button('Run', 'run')}
    </span>
  );
}
