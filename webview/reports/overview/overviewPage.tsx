/** The health of a cluster, and a card for each of three questions. Each leads to the page that shows more. */
import type { ComponentChildren, VNode } from 'preact';
import { cellText } from '#common/text/escape';
import {
  allAdvice,
  QUESTIONS,
  type Bars,
  type OverviewAction,
  type OverviewPageReport,
  type OverviewPart,
} from '#protocol/reports/overview';
import type { Advice } from '#protocol/reports/report';
import { COUNT_ALL } from '#protocol/reports/usage';
import { Bar } from '../barView';
import { Cards, HealthLine, Mark } from '../cardView';
import { Frame, type PageProps } from '../page';
import { Bullets, Notes, Paragraphs } from '../textViews';
import { ListForm } from './listForm';

type Props = PageProps<OverviewPageReport, OverviewAction> & { readonly isSaved?: boolean };
type Question = OverviewPart['question'];

export function OverviewPage(page: Props): VNode {
  const { report, isSaved = false } = page;
  const about = report?.about.length ? report.about.join(' · ') : undefined;
  return (
    <Frame page={page} answer={about} refreshLabel={isSaved ? undefined : 'Refresh'}>
      {report && <Dashboard {...page} report={report} />}
    </Frame>
  );
}

function Dashboard(page: Props & { readonly report: OverviewPageReport }): VNode {
  const { report, isRunning, isSaved = false, send } = page;
  const { health, missing, damage, namespace = '', parts, blindSpots, hasMetrics = false } = report;
  const buttons = (question: Question, isAnswered: boolean): VNode => {
    // If the account may not read this part, its page would only show an error.
    const mayOpen = isAnswered || missing === undefined;
    return (
      <div class="actions">
        {question === 'usage' && mayOpen && (
          <button onClick={() => send({ kind: 'openUsage' })}>Usage</button>
        )}
        {question === 'usage' && !isRunning && report.offersCount && (
          <button onClick={() => send({ kind: 'countAll' })}>{COUNT_ALL}</button>
        )}
        {question === 'load' && hasMetrics && mayOpen && (
          <button onClick={() => send({ kind: 'openMetrics' })}>Metrics</button>
        )}
        {question === 'load' && (
          <button onClick={() => send({ kind: 'openAuditLog' })}>
            {isAnswered && !hasMetrics ? 'Open the sample log' : 'Open an audit log…'}
          </button>
        )}
      </div>
    );
  };

  const copy = (advice: Advice): void =>
    send({ kind: 'copy', advice: allAdvice(report).indexOf(advice) });
  const placeholder = (question: Question): string => {
    if (isRunning) return 'Waiting for the answer…';
    return question === 'load' ? 'Unknown. An audit log can show the load.' : 'Unknown.';
  };

  // The load arrives last. Its place is kept, so that the cards rarely move.
  const usual: readonly Question[] = hasMetrics ? ['load', 'usage'] : ['usage', 'load'];
  const order = new Set([...(isRunning ? [] : parts.map(({ question }) => question)), ...usual]);
  return (
    <>
      <div aria-live="polite">
        <HealthLine checks={health} />
        {damage !== undefined && (
          <p class="missing">
            <Mark of="warning" />
            {cellText(damage)}
          </p>
        )}
        {missing !== undefined && (
          <p class="missing">
            <Mark of="note" />
            {cellText(missing)}
          </p>
        )}
      </div>
      <div class="dashboard">
        {[...order].map((question) => {
          const part = parts.find((each) => each.question === question);
          return (
            <Section key={question} title={QUESTIONS[question]}>
              <div aria-live="polite">
                {part ? (
                  <Answer
                    part={part}
                    isDamaged={damage !== undefined}
                    onCopy={isSaved ? undefined : copy}
                  />
                ) : (
                  <p class="muted">{placeholder(question)}</p>
                )}
              </div>
              {part && <Proof part={part} />}
              {!isSaved && buttons(question, part !== undefined)}
            </Section>
          );
        })}
        {!isSaved && (
          <Section title="What a list costs">
            <ListForm namespace={namespace} onRun={(list) => send({ kind: 'list', ...list })} />
          </Section>
        )}
      </div>
      {!isRunning && blindSpots.length > 0 && (
        <details>
          <summary>Caveats</summary>
          <Bullets texts={blindSpots} />
        </details>
      )}
    </>
  );
}

interface SectionProps {
  readonly title: string;
  readonly children: ComponentChildren;
}

function Section({ title, children }: SectionProps): VNode {
  return (
    <section class="question" aria-label={title}>
      <h2>{title}</h2>
      {children}
    </section>
  );
}

interface AnswerProps {
  readonly part: OverviewPart;
  readonly isDamaged: boolean;
  readonly onCopy: ((advice: Advice) => void) | undefined;
}

function Answer({
  part: { question, status, verdict, findings, bars },
  isDamaged,
  onCopy,
}: AnswerProps): VNode {
  // Bars of known sizes say what these sentences say.
  const hasAllBars = Boolean(bars?.rows.length) && bars?.rows.every(({ length }) => length > 0);
  const isCalm = status !== 'trouble' && findings.length === 0 && !isDamaged;
  if (question === 'usage' && isCalm && hasAllBars) {
    return (
      <details>
        <summary>No finding</summary>
        <Paragraphs texts={verdict} />
      </details>
    );
  }

  // The details of cheaper requests are for the metrics page.
  const cards = findings.map((card) => (question === 'load' ? { ...card, advice: [] } : card));
  return (
    <>
      <Cards findings={cards} onCopy={onCopy} />
      <Paragraphs texts={findings.length > 0 ? verdict.slice(1) : verdict} />
    </>
  );
}

function Proof({ part: { status, gauge, bars, notes } }: { readonly part: OverviewPart }): VNode {
  return (
    <>
      {gauge && (
        <div class={`gauge ${status}`}>
          <p>{gauge.text}</p>
          <Bar scale={gauge.limitBytes} segments={[['fill', 0, gauge.sizeBytes]]} />
        </div>
      )}
      {bars && <BarList {...bars} />}
      {notes.length > 0 && <Notes texts={notes} />}
    </>
  );
}

function BarList({ title, rows }: Bars): VNode {
  return (
    <>
      <p class="caption muted">{title}</p>
      {rows.length > 0 && (
        <ul class="bars" aria-label={title}>
          {rows.map(({ name, length, figure }) => (
            <li key={name}>
              <span title={cellText(name)}>{cellText(name)}</span>
              <Bar scale={1} segments={[['fill', 0, length]]} />
              <span>{figure.text}</span>
            </li>
          ))}
        </ul>
      )}
    </>
  );
}
