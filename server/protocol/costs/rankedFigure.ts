/** One figure of a lane, as a table of queries shows and ranks it. */
import { alternatives, isWide } from '../wording/planFigures';
import { casesOf, isKnown, toFigure, type Lane, type VersionRange } from './costPlan';

export type FigureName = 'keys' | 'scanned' | 'requests';

export interface RankedFigure {
  /** `3,100`, `~3,900` or `0 or ~3,900`. */
  readonly text: string;
  /** Undefined for an either-or and for a wide range, which cannot be ranked. */
  readonly value: number | undefined;
  /** The most that it can be. */
  readonly most: number;
}

/** Undefined unless each case of the lane has the figure. */
export function rankedFigure(lane: Lane | undefined, name: FigureName): RankedFigure | undefined {
  const cases = lane ? casesOf(lane) : [];
  const amounts = cases.flatMap((each) => (isKnown(each) ? (each.work[name] ?? []) : []));
  const figures = amounts.map(toFigure);
  const [first] = figures;
  if (first === undefined || figures.length < cases.length) return undefined;

  const isCertain = figures.every((each) => each.likely === first.likely && !isWide(each));
  return {
    text: alternatives(figures),
    value: isCertain ? Math.round(first.likely) : undefined,
    most: Math.max(...figures.map(({ high }) => high)),
  };
}

/** The ranges of versions that serve a lane differently, the oldest first. None if its version decides nothing. */
export function versionRangesOf(lane: Lane | undefined): VersionRange[] {
  const cases = lane?.is === 'eitherOr' && lane.on === 'version' ? lane.cases : [];

  // A range with two cases is named once.
  return cases.flatMap(({ versions, hasSnapshot }) =>
    versions && hasSnapshot !== false ? versions : [],
  );
}

/** What a lane is on one range of versions. Default: the newest. */
export function laneOn(lane: Lane | undefined, versions?: VersionRange): Lane | undefined {
  if (lane?.is !== 'eitherOr' || lane.on !== 'version') return lane;

  const cases = lane.cases.filter((each) => each.versions?.to === versions?.to);
  return cases.length > 1 ? { is: 'eitherOr', on: 'keptRevision', cases } : cases[0]?.lane;
}
