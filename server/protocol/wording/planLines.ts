/** A cost plan as lines of text: drawn for a terminal, or in sentences. */
import { joined } from '#common/text/sentences';
import { textWidth } from '#common/text/width';
import { wrapText } from '#common/text/wrapText';
import type { CostPlan, YourServer } from '../costs/costPlan';
import { gotDetails, laneLabels, type LaneLabels } from './planLabels';
import { planLead, planSentences, unsaidNote } from './planSentences';

const STROKES = { none: '─', known: '━', eitherOr: '╌', unknown: '┈' };

const START = 'etcd ';
/** With these widths, the columns of most plans begin at the same place, and fit 80. */
const MIN_ARROW_WIDTH = 26;
const MIN_SERVER_WIDTH = 30;
/** What a server does may wrap, but not in a narrower column than this. */
const MIN_WRAP_WIDTH = 27;

export interface DrawOptions {
  readonly columns: number;
  /** Takes the place of "its version is unknown". */
  readonly versionAdvice?: string;
  /** Gets the keys on an arrow. */
  readonly emphasize?: (text: string) => string;
}

/** Draws two or more lines for each lane. Undefined if they need more than `columns`. */
export function drawPlan(plan: CostPlan, options: DrawOptions): string[] | undefined {
  const { columns, versionAdvice, emphasize = (text: string): string => text } = options;
  const lanes = laneLabels(plan).map((lane) => ({
    ...lane,
    title: `${lane.name} ${lane.version}`.trim(),
    // Our own run is always measured, and that word would not fit 80 columns beside its size.
    detail: joined([...lane.details, lane.who === 'uncached' && lane.hasRun ? '' : lane.basis]),
    does: (lane.needsVersion ? versionAdvice : undefined) ?? workText(lane),
    // Only the lane that ran has a measured time and size.
    got: lane.hasRun || plan.ran === 'neither' ? gotDetails(plan) : [],
  }));
  const widest = (least: number, width: (lane: (typeof lanes)[number]) => number): number =>
    Math.max(least, ...lanes.map(width));
  const arrowWidth = widest(MIN_ARROW_WIDTH, ({ keys, detail }) =>
    Math.max(textWidth(keys) + ' ── '.length + '─>'.length, textWidth(detail) + 1),
  );
  const gotWidth = widest(0, ({ rows, got }) => Math.max(...[rows, ...got].map(textWidth)));
  const room = columns - START.length - arrowWidth - gotWidth - 2;
  const maxWorkWidth = Math.max(room, MIN_WRAP_WIDTH);
  const serverWidth = widest(Math.min(MIN_SERVER_WIDTH, room), ({ title, does }) =>
    Math.max(textWidth(title) + ' ─>'.length, Math.min(textWidth(does) + 1, maxWorkWidth)),
  );
  if (serverWidth > room) return undefined;

  const gotStart = START.length + arrowWidth + serverWidth + 2;
  return lanes.flatMap(({ arrow, keys, detail, title, does, rows, got }) => {
    const label = centered(` ${keys} `, arrowWidth - 1, STROKES[arrow]);
    const server = `${title} ${'─'.repeat(serverWidth - textWidth(title) - 2)}>`;
    const work = wrapText(does, '', '', serverWidth - 1);
    const arrived = packed(got, columns - gotStart);
    const below = Array.from({ length: Math.max(1, work.length, arrived.length) }, (_, i) => {
      // The space keeps a long detail from reading as one sentence with the next column.
      const left =
        ' '.repeat(START.length) + centered(i === 0 ? `${detail} ` : '', arrowWidth, ' ');
      const padding = ' '.repeat(serverWidth - textWidth(work[i] ?? ''));
      return `${left} ${work[i] ?? ''}${padding} ${arrived[i] ?? ''}`.trimEnd();
    });
    return [
      `${START}${label.replace(keys, () => emphasize(keys))}> ${server} ${rows}`,
      ...below,
    ].filter((line) => line !== '');
  });
}

const workText = ({ work: { before, figure = '', after = '' } }: LaneLabels): string =>
  before + figure + after;

/** Joins parts into as few lines as fit. */
function packed(parts: readonly string[], width: number): string[] {
  const lines: string[] = [];
  for (const part of parts) {
    const longer = joined([lines.at(-1) ?? '', part]);
    if (lines.length > 0 && textWidth(longer) <= width) lines[lines.length - 1] = longer;
    else lines.push(part);
  }

  return lines;
}

function centered(text: string, width: number, fill: string): string {
  const free = width - textWidth(text);
  return fill.repeat(Math.ceil(free / 2)) + text + fill.repeat(Math.floor(free / 2));
}

/** What stands for the drawing: one sentence for each lane, and what they leave unsaid. */
export function planTexts(plan: CostPlan): string[] {
  return [planLead(plan), ...planSentences(plan), unsaidNote(plan)].filter((text) => text !== '');
}

/** What the user's API server does, as one paragraph. */
export function yourServerText({ uncached: _, ...plan }: CostPlan): string {
  return planTexts(plan).join(' ');
}

/** What the user's API server would do for a list whose own runs a report shows in another way. */
export function unrunServerText(yours: YourServer, kind: CostPlan['kind'] | undefined): string {
  return yourServerText({ ran: 'neither', state: 'done', ...(kind && { kind }), got: {}, yours });
}
