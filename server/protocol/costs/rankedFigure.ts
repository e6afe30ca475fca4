/** One figure of a lane, as a table of queries shows and ranks it. */
import { alternatives, isWide } from '../wording/planFigures';
import {
  casesOf,
  isKnown,
  toFigure,
  type Lane,
  type LaneCase,
  type VersionRange,
} from './costPlan';

export type FigureName = 'keys' | 'scanned' | 'requests';

export interface RankedFigure {
  /** `3,100`, `~3,900` or `0 or ~3,900`. */
  readonly text: string;
  /** Undefined for an either-or and for a wide range, which cannot be ranked. */
  readonly value: number | undefined;
  /** The least that it can be. Absent for 0. */
  readonly least?: number;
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
    least: Math.min(...figures.map(({ low }) => low)),
    most: Math.max(...figures.map(({ high }) => high)),
  };
}

/** What a figure counts as in a ranking: an uncertain one with its lowest number. */
export const rankingValue = ({ value, least = 0 }: RankedFigure): number => value ?? least;

const versionCasesOf = (lane: Lane | undefined): readonly LaneCase[] =>
  lane?.is === 'eitherOr' && lane.on === 'version' ? lane.cases : [];

const minorOf = (version: string | undefined, ifOpen: number): number =>
  version === undefined ? ifOpen : Number(version.slice('1.'.length));

/** The ranges of versions within which each lane is served alike, the oldest first. None if the version decides nothing. */
export function versionRangesOf(lanes: readonly (Lane | undefined)[]): VersionRange[] {
  const ranges = lanes.flatMap(versionCasesOf).map(({ versions }) => versions ?? {});
  const sorted = (end: keyof VersionRange, ifOpen: number): (string | undefined)[] => {
    const ends = [...new Set(ranges.map((range) => range[end]))].map((version) => ({ version }));
    ends.sort((a, b) => minorOf(a.version, ifOpen) - minorOf(b.version, ifOpen));
    return ends.map(({ version }) => version);
  };

  const tos = sorted('to', Infinity);
  return sorted('from', 0).map((from, index) => {
    const to = tos[index];
    return { ...(from && { from }), ...(to && { to }) };
  });
}

/** What a lane is on one range of versions. Default: the newest. */
export function laneOn(lane: Lane | undefined, versions?: VersionRange): Lane | undefined {
  const all = versionCasesOf(lane);
  if (all.length === 0) return lane;

  const endOf = (range: VersionRange | undefined): number => minorOf(range?.to, Infinity);
  const covering = all.find((each) => endOf(each.versions) >= endOf(versions));
  const cases = all.filter((each) => each.versions?.to === covering?.versions?.to);
  return cases.length > 1 ? { is: 'eitherOr', on: 'keptRevision', cases } : cases[0]?.lane;
}
