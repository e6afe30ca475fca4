/** A summary as lines for a terminal. */
import { truncate } from '#common/text/escape';
import { counted } from '#common/text/numbers';
import { elideMiddle } from '#common/text/shorten';
import { textWidth } from '#common/text/width';
import { LINE_WIDTH, wrapText } from '#common/text/wrapText';
import { withoutWebTokens } from '#common/secrets/webTokens';
import type { CostPlan } from '#protocol/costs/costPlan';
import { drawPlan } from '#protocol/wording/planLines';
import { planLead, planNote } from '#protocol/wording/planSentences';
import type { CheaperWay } from '#explain/cost/model';
import { hasSurprisingSeats, type CostLine } from '../costLines';
import type { Summary } from './summary';

export const MAX_SUMMARY_LINES = 20;

const MAX_ANSWER_LINES = 7;
const MAX_PARAGRAPH_LINES = 3;
const MAX_COST_LINES = 2;
const PAYER_WIDTH = 14;

export interface SummaryLayout {
  /** Maximum number of lines; `Infinity` shows everything. */
  readonly maxLines: number;
  /** A sentence on how to get the missing figures; empty for none. */
  readonly advice: string;
  /** Where the user finds what did not fit; empty if there is no such place. */
  readonly more: string;
  /** The columns that a drawing of the plan may fill. Default: none, so that sentences stand for it. */
  readonly drawingColumns?: number | undefined;
}

/** Lays out a summary: always the answer and the costs, then notes and cheaper ways as far as they fit. */
export function summaryLines(
  summary: Summary,
  layout: SummaryLayout,
  width = LINE_WIDTH,
): string[] {
  const { maxLines, advice, more } = layout;
  const wrap: Wrap = (text, start, most, indent = start.length) => {
    // Tokens are hidden first, because a part of one is no longer recognized.
    const lines = wrapText(withoutWebTokens(text), start, ' '.repeat(indent), width);

    // A narrow terminal needs more lines for the same text.
    return maxLines === Infinity
      ? lines
      : cut(lines, Math.ceil((most * LINE_WIDTH) / width), width);
  };

  const { plan } = summary;
  const isShort = plan !== undefined && maxLines !== Infinity;
  const head = isShort ? planLines(plan, summary, layout, wrap) : headLines(summary, advice, wrap);
  const notes = [...summary.notes.map((note) => `Note: ${note}`), ...summary.toTheEnd].map((text) =>
    wrap(text, '', MAX_PARAGRAPH_LINES),
  );
  const caveats = summary.noSaving ? [wrap(summary.noSaving, '  ', MAX_COST_LINES)] : [];
  const cheaper = [...caveats, ...summary.cheaper.map((way) => wayLines(way, wrap))].map(
    (lines, i) => (i === 0 ? ['', 'Cheaper', ...lines] : lines),
  );
  const blocks = [...notes, ...cheaper];
  if (head.length + blocks.flat().length <= maxLines) return [...head, ...blocks.flat()];

  let room = maxLines - head.length - 1;

  // The best way matters more than the paragraphs on later pages.
  const byPriority = new Set([
    ...notes.slice(0, summary.notes.length),
    ...cheaper.slice(0, caveats.length + 1),
    ...blocks,
  ]);
  const fitting: string[][] = [];
  for (const block of byPriority) {
    room -= block.length;
    if (room < 0) break;

    fitting.push(block);
  }

  const shown = blocks.filter((block) => fitting.includes(block));
  const leftWays = cheaper.slice(caveats.length).filter((way) => !fitting.includes(way)).length;
  const leftNotes = blocks.length - shown.length - leftWays;
  const left = [
    leftNotes > 0 && counted(leftNotes, 'more note'),
    leftWays > 0 && counted(leftWays, 'more cheaper way'),
  ].filter(Boolean);
  return [...head, ...shown.flat(), `${left.join(' and ')}: ${more}`];
}

/** `start` begins the first line; the others are indented as far, or by `indent`. */
type Wrap = (text: string, start: string, maxLines: number, indent?: number) => string[];

/** Shortens very long words, and cuts a paragraph that has too many lines. */
function cut(whole: readonly string[], maxLines: number, width: number): string[] {
  const lines = whole.map((line) => elideMiddle(line, LINE_WIDTH));
  if (lines.length <= maxLines) return lines;

  let last = `${lines[maxLines - 1] ?? ''} …`;
  while (textWidth(last) > width) last = truncate(last, last.length - 2);
  return [...lines.slice(0, maxLines - 1), last];
}

function headLines(summary: Summary, advice: string, wrap: Wrap): string[] {
  const { answer, basis, costs, plan, request } = summary;
  const below = [plan && serverSentence(plan), basis, advice].filter(Boolean).join(' ');
  return [
    ...wrap(answer, '', MAX_ANSWER_LINES),
    '',
    elideMiddle(withoutWebTokens(request), LINE_WIDTH),
    ...costs.flatMap(({ payer, text }, i) =>
      wrap(text, `  ${payer.padEnd(PAYER_WIDTH)}`, i === 0 ? MAX_PARAGRAPH_LINES : MAX_COST_LINES),
    ),
    ...(below === '' ? [] : wrap(below, '', MAX_ANSWER_LINES)),
  ];
}

/** The plan names only the minor version, and not where we read it. */
export const serverSentence = ({ yours }: CostPlan): string =>
  yours?.server ? `For ${yours.server}.` : '';

/** A list's plan without the small print. Sentences stand for a drawing that does not fit. */
function planLines(plan: CostPlan, summary: Summary, layout: SummaryLayout, wrap: Wrap): string[] {
  const { answer, remarks = [], request, cost, costs, shortBasis } = summary;
  const { drawingColumns: columns = 0, advice } = layout;
  const drawing = drawPlan(plan, { columns, versionAdvice: 'set --kubernetes-version' });
  const paragraph = (...texts: (string | undefined)[]): string[] => {
    const text = texts.filter(Boolean).join(' ');
    return text === '' ? [] : wrap(text, '', MAX_ANSWER_LINES);
  };

  const requestLine = elideMiddle(withoutWebTokens(request), LINE_WIDTH);
  const top = drawing
    ? [
        ...paragraph(planLead(plan)),
        requestLine,
        '',
        ...drawing,
        '',
        ...paragraph(planNote(plan)?.text, ...remarks),
      ]
    : [...paragraph(answer), '', requestLine];
  const matters = ({ payer }: CostLine): boolean =>
    payer === 'Informer' ||
    (payer === 'Flow control' && cost !== undefined && hasSurprisingSeats(cost));
  return [
    ...top,
    ...costs.filter(matters).flatMap(({ payer, text }) => {
      const subject =
        payer === 'Flow control'
          ? 'Under API Priority and Fairness, reading one object takes 1 seat. This request'
          : "A controller's cache (informer) of these objects";
      return wrap(`${subject} ${text}.`, '', MAX_PARAGRAPH_LINES);
    }),
    ...paragraph(serverSentence(plan), shortBasis, advice),
  ];
}

function wayLines({ title, saves, changes }: CheaperWay, wrap: Wrap): string[] {
  return [
    ...wrap(`${title}: saves ${saves}.`, '  ', MAX_COST_LINES, 4),
    ...wrap(changes, '    ', MAX_COST_LINES),
  ];
}
