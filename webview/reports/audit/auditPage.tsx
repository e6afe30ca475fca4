/** Puts the parts of the audit page together. */
import type { VNode } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import { cellText } from '#common/text/escape';
import type { AuditEpisode, AuditFinding, TracedRequest } from '#protocol/reports/audit';
import {
  callersOf,
  chooseCards,
  failuresOf,
  MAX_CARDS,
  measureOf,
  MEASURES,
  measureTitle,
  type AuditMeasure,
} from '#protocol/reports/auditMeasures';
import type { AuditAction, AuditPageReport } from '#protocol/reports/auditPage';
import { Cards, CardView, HealthLine } from '../cardView';
import { Frame, type PageProps } from '../page';
import { RankBy } from '../rankBy';
import { Notes, Paragraphs } from '../textViews';
import { Bands, EntryList } from './entries';
import { ProgramTable, requestButtons, type Send } from './programs';
import { MAX_COLORS, Timeline } from './timeline';
import { Warnings } from './warnings';

export type AuditPageProps = PageProps<AuditPageReport, AuditAction>;

export function AuditPage(page: AuditPageProps & { readonly isSaved?: boolean }): VNode {
  const { report, isRunning } = page;
  const send = page.isSaved ? undefined : page.send;
  const buttons = send && report && !isRunning && (
    <>
      {report.total.requests > 0 && (
        <button
          title={
            report.cluster === null
              ? 'A log has no object counts or sizes. Reading them from its cluster improves the estimates.'
              : 'Estimate from the log alone, for example if the sizes are from the wrong cluster.'
          }
          onClick={() => send({ kind: report.cluster === null ? 'addSizes' : 'removeSizes' })}
        >
          {report.cluster === null ? 'Add object sizes…' : 'Remove object sizes'}
        </button>
      )}
      <button onClick={() => send({ kind: 'export' })}>Export…</button>
    </>
  );
  const answer = report?.shown.verdict[0];
  return (
    <Frame
      page={page}
      answer={answer}
      hasCard={Boolean(report?.shown.findings.length)}
      refreshLabel={send && 'Refresh'}
      buttons={buttons}
    >
      {report && <Content report={report} send={send} />}
    </Frame>
  );
}

interface ContentProps {
  readonly report: AuditPageReport;
  readonly send: Send;
}

interface SelectedEntry {
  readonly report: AuditPageReport;
  /** The index of the finding; -1 for a plain fact. */
  readonly index: number;
  readonly entry: AuditEpisode | undefined;
  /** Where the user selected it. Its card opens there, since the first cards may be out of view. */
  readonly place: 'cards' | 'list' | 'chart';
}

function cardSelection(report: AuditPageReport, index: number): SelectedEntry {
  const entry = report.episodes.find(({ findings }) => findings.includes(index));
  return { report, index, entry, place: 'cards' };
}

interface Measures {
  /** What the programs are ranked by. */
  readonly measure: AuditMeasure;
  /** What the timeline draws. */
  readonly charted: AuditMeasure;
  readonly choices: readonly AuditMeasure[];
}

/** Takes the user's measure, or else the selected finding's. */
function chooseMeasures(
  report: AuditPageReport,
  finding: AuditFinding | undefined,
  chosen: AuditMeasure | undefined,
): Measures {
  const { total } = report;

  // The user's choice stays in the next report, if that has any of it.
  const wanted = [chosen, measureOf(finding), 'load' as const];
  const measure = wanted.find((each) => each !== undefined && total[each] > 0) ?? 'requests';

  // The timeline has a chart of the failures anyway.
  const isFailure = chosen === undefined && failuresOf(report).includes(measure);
  const charted = isFailure && total.load > 0 ? 'load' : measure;
  const choices = MEASURES.filter((each) => each === measure || total[each] > 0);
  return { measure, charted, choices };
}

function Content({ report, send }: ContentProps): VNode {
  const { shown, total } = report;
  const [, ...verdict] = shown.verdict;
  const [selection, setSelection] = useState<SelectedEntry>();

  // A selection belongs to one report. A new report starts at its first card.
  const { index, entry, place } =
    selection?.report === report ? selection : cardSelection(report, 0);
  const finding = report.findings[index];
  const marked = entry?.requests ?? finding?.trace?.requests;
  const [chosen, choose] = useState<AuditMeasure>();
  const { measure, charted, choices } = chooseMeasures(report, finding, chosen);
  const colored = useMemo(
    () => coloredPrograms(report, marked, charted),
    [report, marked, charted],
  );
  const select = (next: SelectedEntry): void => {
    setSelection(next);
    choose(undefined);
  };

  const entriesIn = (where: SelectedEntry['place']) => ({
    report,
    selected: entry,
    onSelect: (next: AuditEpisode) =>
      select({ report, index: next.findings[0] ?? -1, entry: next, place: where }),
  });
  const buttons = (_: unknown, at: number): VNode | null | undefined => {
    const request = report.findings[at];
    const filter = request?.trace?.filters?.[0];
    return (
      request && requestButtons({ ...request, filter }, `the request of ${request.caller}`, send)
    );
  };

  const shownFinding = shown.findings[index];
  const card = shownFinding && (
    <CardView key={`card ${index}`} finding={shownFinding} index={index} buttons={buttons} />
  );
  const hasFindings = report.findings.length > 0 || marked !== undefined;
  const putsFindingsFirst = hasFindings && chosen === undefined;
  const hasRequests = total.requests > 0;

  // The timeline has the button that leads back to the whole log.
  const showsTimeline = hasRequests || (report.isNarrowed && send !== undefined);
  return (
    <>
      <HealthLine checks={shown.health} />
      <Cards
        findings={shown.findings}
        selection={{ index, select: (at) => select(cardSelection(report, at)) }}
        isFolded={(at) => !isFirstCard(report, at)}
        buttons={buttons}
      />
      <div class="muted">
        <Paragraphs texts={[...verdict, ...(shown.blindSpots ?? [])]} />
      </div>
      {showsTimeline && report.timeline && (
        <Timeline
          report={report}
          timeline={report.timeline}
          measure={charted}
          bands={<Bands {...entriesIn('chart')} timeline={report.timeline} />}
          card={place === 'chart' && card}
          colored={colored}
          onRange={send && ((range) => send({ kind: 'range', range }))}
        />
      )}
      <EntryList {...entriesIn('list')} card={place === 'list' && card} send={send} />
      <Warnings report={report} />
      <p class="coverage">{cellText(report.coverage)}</p>
      {hasRequests && (
        <RankBy<AuditMeasure | undefined>
          choices={[
            ...(hasFindings ? [{ value: undefined, title: 'Findings' }] : []),
            ...choices.map((value) => ({ value, title: measureTitle(value, report) })),
          ]}
          chosen={putsFindingsFirst ? undefined : measure}
          onChoose={choose}
        />
      )}
      <ProgramTable
        report={report}
        measure={measure}
        putsFindingsFirst={putsFindingsFirst}
        showsNotableRows={chosen === undefined}
        marked={marked ?? []}
        colored={colored}
        send={send}
      />
      <Notes texts={shown.notes} />
    </>
  );
}

/**
 * Whether the card at `index` is among those shown at first. The cards of a query's totals follow
 * those of the findings, and fill the places that are left.
 */
function isFirstCard(report: AuditPageReport, index: number): boolean {
  const cards = chooseCards(report);
  const finding = report.findings[index];
  if (finding !== undefined) return cards.includes(finding);
  return index - report.findings.length < MAX_CARDS - cards.length;
}

/**
 * Chooses the programs that get their own color: those of the first cards and of the marked requests.
 * If `measure` is 0 for all of these, takes the programs for which it is highest.
 */
function coloredPrograms(
  report: AuditPageReport,
  marked: readonly TracedRequest[] | undefined,
  measure: AuditMeasure,
): string[] {
  const names = report.programs
    .filter((program) => program[measure] > 0)
    .sort((a, b) => b[measure] - a[measure])
    .map(({ name }) => name);

  // The cards come first, so that a selection does not change their colors.
  const ofCards = chooseCards(report).flatMap((finding) => callersOf(finding).slice(0, 1));
  const wanted = new Set([...ofCards, ...(marked ?? []).map(({ caller }) => caller)]);
  const own = [...wanted].filter((name) => names.includes(name));
  return (own.length > 0 ? own : names).slice(0, MAX_COLORS);
}
