/** Arithmetic on figures. A result is unknown if one of its parts is. */
import { exactly, type Figure } from '#common/text/estimatedFigure';

type Maybe = Figure | undefined;

export function combine(a: Figure, b: Figure, by: (x: number, y: number) => number): Figure {
  const doubt = a.doubt ?? b.doubt;
  return {
    likely: by(a.likely, b.likely),
    low: by(a.low, b.low),
    high: by(a.high, b.high),
    ...(doubt && { doubt }),
  };
}

export const plus = (a: Maybe, b: Maybe): Maybe => a && b && combine(a, b, (x, y) => x + y);

export const sumOf = (figures: readonly Figure[]): Figure =>
  figures.reduce((sum, figure) => combine(sum, figure, (x, y) => x + y), exactly(0));

/** Multiplies a count by a size. Zero objects have zero bytes, even if their size is unknown. */
export function times(count: Maybe, each: Maybe): Maybe {
  return count?.high === 0
    ? count
    : count && each && combine(count, each, (x, y) => Math.round(x * y));
}

type Known<T> = { [Name in keyof T]?: Exclude<T[Name], undefined> };

/** Drops the unknown figures. */
export function onlyKnown<T extends object>(figures: T): Known<T> {
  const known = Object.entries(figures).filter(([, figure]) => figure !== undefined);
  return Object.fromEntries(known) as Known<T>;
}

/** The range from the lowest value to the highest. The first value is the likely one. */
export function spanOf([likely = 0, ...others]: readonly number[]): Figure {
  return { likely, low: Math.min(likely, ...others), high: Math.max(likely, ...others) };
}

/** Extends a figure's range to those of others. */
export const widened = (figure: Figure, others: readonly Figure[]): Figure => ({
  ...figure,
  low: Math.min(figure.low, ...others.map(({ low }) => low)),
  high: Math.max(figure.high, ...others.map(({ high }) => high)),
});
