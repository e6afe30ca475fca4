/** The page "What fills etcd". The extension measures; this page shows the result. */
import type { VNode } from 'preact';
import { cellText } from '#common/text/escape';
import type { Advice } from '#protocol/reports/report';
import {
  remediesOf,
  COUNT_ALL,
  LISTS_SECRETS,
  type DatabaseSize,
  type UsageAction,
  type UsageReport,
  type UsageTable,
} from '#protocol/reports/usage';
import { Bar } from '../barView';
import { Cards, HealthLine } from '../cardView';
import { Frame, startPage, type PageProps } from '../page';
import { TableView } from '../tableView';
import { AdviceView, Notes, Paragraphs } from '../textViews';
import { actionOf, ResourceTree, type UsageProps } from './resourceTree';

function UsagePage(page: PageProps<UsageReport, UsageAction>): VNode {
  const { report, isRunning, send } = page;
  const namespace = report?.offeredNamespace;
  const readAll = !isRunning && report?.unread && (
    <button onClick={() => send({ kind: 'readAll' })}>Read all values…</button>
  );
  return (
    <Frame
      page={page}
      answer={report?.verdict[0]}
      hasCard={Boolean(report?.findings.length)}
      refreshLabel="Refresh"
      buttons={readAll}
    >
      {!isRunning && namespace !== undefined && (
        <p>
          <button
            class="primary"
            onClick={() => send({ kind: 'measure', list: { resource: '', namespace } })}
          >
            Show what fills the namespace {cellText(namespace)}
          </button>{' '}
          This {LISTS_SECRETS}.
        </p>
      )}
      {!isRunning && report?.offersCount && (
        <button onClick={() => send({ kind: 'countAll' })}>{COUNT_ALL}</button>
      )}
      {report && <Body report={report} send={send} />}
    </Frame>
  );
}

function Body({ report, send }: UsageProps): VNode {
  const { health, verdict, blindSpots = [], tables, databases, notes, hasAlarm, blamed } = report;
  const { remarks = [], unsized } = report;
  const steps = remediesOf(report);

  // Findings on the members may come before the one on what fills etcd.
  const lead = Math.max(
    0,
    report.findings.findIndex(({ advice }) => advice.length > 0),
  );

  // With an alarm, the steps are too urgent for a fold.
  const findings = report.findings.map((each) => (hasAlarm ? { ...each, advice: [] } : each));
  const copy = (advice: Advice): void => send({ kind: 'copy', remedy: steps.indexOf(advice) });
  const hasQuota = databases.some(({ quotaBytes }) => quotaBytes !== undefined);
  const files = (
    <div class={hasAlarm ? 'cards trouble' : 'cards'}>{databases.map(databaseView)}</div>
  );
  const compare = blamed?.revisions && (
    <button class="primary" onClick={() => send({ kind: 'openObject', key: blamed.key })}>
      Compare two revisions
    </button>
  );
  return (
    <>
      <Paragraphs texts={report.summary ?? []} />
      <HealthLine checks={health} />
      <Cards findings={findings} buttons={(_, index) => index === lead && compare} onCopy={copy} />
      <Paragraphs texts={[...verdict.slice(1), ...remarks, ...blindSpots]} />
      {hasQuota && files}
      {hasAlarm && steps.length > 0 && (
        <section class="part">
          <h2>What to do</h2>
          <ol>
            {steps.map((advice) => (
              <li>
                <AdviceView advice={advice} onCopy={copy} />
              </li>
            ))}
          </ol>
        </section>
      )}
      <ResourceTree report={report} send={send} />
      {unsized && (
        <p>
          <button onClick={() => send({ kind: 'measure', list: unsized })}>Measure Secrets</button>{' '}
          This downloads their values. The shares above leave out Secrets.
        </p>
      )}
      {tables.slice(1).map((table) => (
        <section class="part">
          <h2>{table.title}</h2>
          <ObjectTable table={table} send={send} />
        </section>
      ))}
      {!hasQuota && files}
      <Notes texts={notes} />
    </>
  );
}

/** The table of the largest objects, whose rows open, or that of the related objects. */
function ObjectTable({
  table,
  send,
}: { readonly table: UsageTable } & Pick<UsageProps, 'send'>): VNode {
  const firstRows = [table.firstRows ?? Infinity];
  return table.rows[0]?.item ? (
    <TableView table={table} firstRows={firstRows} action={(row) => actionOf(row, send)} />
  ) : (
    <TableView table={table} firstRows={firstRows} keepsNote={() => true} />
  );
}

/** Shows how full a member's data file is. Without a quota there is no bar, which would look full. */
function databaseView({ text, sizeBytes, inUseBytes, quotaBytes }: DatabaseSize): VNode {
  const used = inUseBytes || sizeBytes;
  return (
    <section>
      {quotaBytes !== undefined && (
        <Bar
          scale={quotaBytes}
          segments={[
            ['used', 0, used],
            ['free', used, sizeBytes],
          ]}
        />
      )}
      <p>{cellText(text)}</p>
    </section>
  );
}

startPage(UsagePage);
