/** A cost plan in a terminal. */
import { cellText } from '#common/text/escape';
import { wrapText } from '#common/text/wrapText';
import type { CostPlan } from '#protocol/costs/costPlan';
import { drawPlan, planTexts } from '#protocol/wording/planLines';
import { planLead, planNote } from '#protocol/wording/planSentences';
import type { Context } from '../context';

interface Output {
  readonly isTTY: boolean;
  readonly columns?: number | undefined;
}

/** The columns that a drawing may fill. None in a pipe, and in a dumb terminal, which screen readers use. */
export function drawingColumns(output: Output, env: Context['env']): number {
  return output.isTTY && env['TERM'] !== 'dumb' ? (output.columns ?? 80) : 0;
}

export interface PlanOutput {
  readonly lines: readonly string[];
  /** A drawing has the run's requests, bytes and time, so the receipt need not repeat them. */
  readonly isDrawn: boolean;
}

/** Draws the plan of a run for standard error, or words it if the drawing does not fit. */
export function planOutput(plan: CostPlan, { notes, env, style }: Context): PlanOutput {
  const columns = drawingColumns(notes, env);
  const drawing = drawPlan(plan, { columns, emphasize: (text) => style.bold(text) });
  const wrap = (text: string | undefined): string[] =>
    text ? wrapText(cellText(text), '', '', notes.columns ?? Infinity) : [];

  const note = planNote(plan);
  const advice = note?.offersCounters ? wrap('To measure it, add --server-counters.') : [];
  if (drawing === undefined) {
    return { lines: [...planTexts(plan).flatMap(wrap), ...advice], isDrawn: false };
  }

  return {
    lines: [...wrap(planLead(plan)), ...drawing, ...wrap(note?.text), ...advice],
    isDrawn: true,
  };
}
