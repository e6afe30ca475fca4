/** The page "API server metrics". The language server judges; this page shows the result. */
import type { VNode } from 'preact';
import { useState } from 'preact/hooks';
import type { MetricsAction, MetricsPageReport, ResourceItem } from '#protocol/reports/metrics';
import type { Row, Table } from '#protocol/reports/report';
import { Bar } from '../barView';
import { Cards, HealthLine } from '../cardView';
import { Frame, startPage, type PageProps } from '../page';
import { RankBy } from '../rankBy';
import { TableView, type RowAction } from '../tableView';
import { Notes, Paragraphs } from '../textViews';

type Send = (action: MetricsAction) => void;

const MEASURE_SECONDS = [10, 60];

const REFRESH_LABELS: Readonly<Record<MetricsPageReport['origin'], string | undefined>> = {
  context: 'Refresh',
  measurement: 'Since server start',
  file: 'Refresh',
  text: undefined,
};

const isLive = ({ origin }: MetricsPageReport): boolean =>
  origin === 'context' || origin === 'measurement';

function MetricsPage(page: PageProps<MetricsPageReport, MetricsAction>): VNode {
  const { report, isRunning, send } = page;
  const buttons = report && (
    <>
      <button onClick={() => send({ kind: 'openText' })}>Open as text</button>
      {isLive(report) &&
        !isRunning &&
        MEASURE_SECONDS.map((seconds) => (
          <button onClick={() => send({ kind: 'measure', seconds })}>
            Measure {seconds} seconds
          </button>
        ))}
    </>
  );
  return (
    <Frame
      page={page}
      answer={report?.verdict[0]}
      hasCard={Boolean(report?.findings.length)}
      refreshLabel={report ? REFRESH_LABELS[report.origin] : 'Refresh'}
      buttons={buttons}
    >
      {report && <Content report={report} send={send} />}
    </Frame>
  );
}

function Content({ report, send }: { report: MetricsPageReport; send: Send }): VNode {
  const { health, verdict, findings, blindSpots = [], tables, notes, ranking } = report;
  const [resources, ...counters] = tables;
  const [chosen, choose] = useState<number>();
  const isKnown = (column: number | undefined): boolean =>
    column !== undefined && resources.rows.some(({ cells }) => cells[column]?.value !== null);
  const ranked = [chosen, ranking.suggested, ...ranking.columns].find(isKnown) ?? ranking.suggested;

  // Unknown figures come last, after 0.
  const valueOf = ({ cells }: Row): number => Number(cells[ranked]?.value ?? -1);
  const sorted = resources.rows.toSorted((a, b) => valueOf(b) - valueOf(a));
  const scale = Math.max(Number.MIN_VALUE, ...sorted.map(valueOf));

  // The rows that a finding names, and the longest bars.
  const long = sorted
    .slice(0, findings.length > 0 ? 5 : 0)
    .filter((row) => valueOf(row) > scale / 10);
  const first = sorted.filter((row) => row.item?.standsOut === true || long.includes(row));

  const hint = isLive(report) ? 'list it on this context' : 'explain a list of it';
  const action = ({ item }: Row<ResourceItem>): RowAction | undefined => {
    const resource = item?.resource ?? null;
    if (resource === null) return undefined;

    const title = `${isLive(report) ? 'List' : 'Explain a list of'} ${resource}`;
    return { title, run: () => send({ kind: 'list', resource }) };
  };

  const bars = (title: string, rows: Row<ResourceItem>[]): VNode => (
    <TableView
      table={{ ...resources, title, rows }}
      description={`Press Enter on a resource to ${hint}.`}
      rankedColumn={ranked}
      bar={(row) => <Bar scale={scale} segments={[['fill', 0, valueOf(row)]]} />}
      action={action}
    />
  );
  const choices = ranking.columns.map((value) => ({
    value,
    title: resources.columns[value]?.header ?? '',
    isDisabled: !isKnown(value),
  }));
  const rankBy = sorted.length > 0 && (
    <>
      <RankBy choices={choices} chosen={ranked} onChoose={choose} />
      {sorted.some(action) && <p class="muted">Select a resource to {hint}.</p>}
    </>
  );
  return (
    <>
      <HealthLine checks={health} />
      <Cards findings={findings} />
      <Paragraphs texts={verdict.slice(1)} />
      {first.length > 0 && rankBy}
      {bars('Resources', first)}
      <Notes texts={[...blindSpots, ...notes]} />
      <details>
        <summary>Details and other resources</summary>
        {first.length === 0 && rankBy}
        {bars(
          'Other resources',
          sorted.filter((row) => !first.includes(row)),
        )}
        {counters.map((table, i) => (
          <Counters table={table} onCopy={() => send({ kind: 'copyTable', table: i + 1 })} />
        ))}
      </details>
    </>
  );
}

function Counters({ table, onCopy }: { table: Table; onCopy: () => void }): VNode {
  const { title, rows } = table;
  return (
    <section class="counters">
      <div class="heading">
        <h2>{title}</h2>
        {rows.length > 0 && (
          <button aria-description={title} onClick={onCopy}>
            Copy as CSV
          </button>
        )}
      </div>
      {rows.length === 0 ? <p class="muted">None</p> : <TableView table={table} />}
    </section>
  );
}

startPage(MetricsPage);
