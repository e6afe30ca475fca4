/** The figures of a cost plan as text, no more precise than they are known. */
import type { Figure } from '#common/text/estimatedFigure';
import { bytesText, roughBytes, thousands } from '#common/text/numbers';
import { toFigure, type Amount, type CostPlan, type VersionRange } from '../costs/costPlan';

export type Noun = NonNullable<CostPlan['kind']>;

export const nounFor = (one: string): Noun => ({ one, many: `${one}s` });

export const KEYS = nounFor('key');

export const rowNoun = ({ kind, isDirect }: CostPlan): Noun =>
  kind ?? (isDirect ? KEYS : nounFor('object'));

/** An estimate gets a single figure only if the truth is within this factor of it. */
const MAX_ERROR_FACTOR = 2;

/** Whether a figure is too uncertain for one number, so that we show its range. */
export const isWide = ({ likely, low, high, doubt }: Figure): boolean =>
  doubt !== undefined || high > likely * MAX_ERROR_FACTOR || low < likely / MAX_ERROR_FACTOR;

/** `3,100`, or for an estimate `~3,900` or `100 to 5,023`. */
export function amountText(amount: Amount): string {
  const figure = toFigure(amount);
  const [low, high] = [Math.floor(figure.low), Math.ceil(figure.high)];
  if (low === high) return thousands(low);
  if (isWide(figure)) return `${thousands(low)} to ${thousands(high)}`;

  const rough = Math.round(Number(figure.likely.toPrecision(3)));
  return `~${thousands(Math.min(high, Math.max(low, rough)))}`;
}

/** `1 key` or `~3,900 keys`. */
export function amountOf(amount: Amount, { one, many }: Noun): string {
  const text = amountText(amount);
  return `${text} ${/^~?1$/.test(text) ? one : many}`;
}

/** `0 or 12,700`. More than two values would not fit an arrow, so they become a range. */
export function alternatives(amounts: readonly Amount[]): string {
  const texts = [...new Set(amounts.map(amountText))];
  const whole = rangeOver(amounts);

  // A range that includes the other value says all.
  return texts.length > 2 || texts.includes(whole) ? whole : texts.join(' or ');
}

export function rangeOver(amounts: readonly Amount[]): string {
  const figures = amounts.map(toFigure);
  const low = Math.min(...figures.map((figure) => figure.low));
  const high = Math.max(...figures.map((figure) => figure.high));
  return amountText({ likely: high, low, high, doubt: 'wide' });
}

/** `463.3 kB`, or for an estimate `~460 kB`. */
export function sizeOf(bytes: Amount): string {
  if (typeof bytes === 'number') return bytesText(bytes);
  if (bytes.high === 0) return bytesText(0);
  if (bytes.doubt === undefined) return `~${roughBytes(bytes.likely)}`;
  return `${roughBytes(bytes.low)} to ${roughBytes(bytes.high)}`;
}

/** Names a range of versions: `before 1.31`, `on 1.31 to 1.33` or `since 1.34`. */
export function versionsText({ from, to }: VersionRange): string {
  if (to === undefined) return from === undefined ? 'on every version' : `since ${from}`;
  if (from === undefined) return `before 1.${Number(to.slice('1.'.length)) + 1}`;
  return from === to ? `on ${from}` : `on ${from} to ${to}`;
}

interface WordedCase {
  readonly versions: VersionRange;
  readonly text: string;
}

/** Joins adjacent ranges of versions that have the same text. */
export function joinAlikeCases(cases: readonly WordedCase[]): WordedCase[] {
  const joined: WordedCase[] = [];
  for (const { versions, text } of cases) {
    const before = joined.at(-1)?.text === text ? joined.pop() : undefined;
    const { from } = before?.versions ?? versions;
    const { to } = versions;
    joined.push({ versions: { ...(from && { from }), ...(to && { to }) }, text });
  }

  return joined;
}
