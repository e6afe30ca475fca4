/** From when a cost is worth a finding. `docs/cli-reference.md` lists these figures. */
import type { Period } from './period';

/** A cost must reach both: the total rules out a blip, the rate a trickle over weeks. */
export interface Threshold {
  readonly total: number;
  readonly perSecond: number;
}

export const THRESHOLDS = {
  bytes: { total: 100e6, perSecond: 1e6 },
  seconds: { total: 5, perSecond: 0.05 },
  keys: { total: 10_000, perSecond: 100 },
  /** Keys that etcd read for nothing. */
  droppedKeys: { total: 900, perSecond: 1 },
  scanned: { total: 1e6, perSecond: 50_000 },
  initialEvents: { total: 10_000, perSecond: 100 },
  /** A lower total than for lists, since short watches are a second sign of a loop. */
  initialBytes: { total: 25e6, perSecond: 1e6 },
  /** Rejections and fallbacks; a share of `MANY_AFFECTED` does instead of the rate. */
  incidents: { total: 10, perSecond: 1 / 60 },
} as const satisfies Record<string, Threshold>;

export const MANY_AFFECTED = 0.01;
/** Every informer reads a resource once, however large it is. Load means reading it this often. */
export const MANY_PASSES = 10;
/** On a large cluster many resources pass the rates. Only those with this share are named. */
export const LARGE_SHARE = 0.1;
/** Mean seconds of a list. Kubernetes' objective for a list in one namespace. */
export const SLOW_LIST_SECONDS = 5;
/** Mean seconds of a watch. An informer's lasts 5 to 10 minutes. */
export const SHORT_WATCH_SECONDS = 60;

/** Without a period, only the total counts. */
export function reaches(
  amount: number | undefined,
  { total, perSecond }: Threshold,
  period: Period | undefined,
): boolean {
  return amount !== undefined && amount >= Math.max(total, perSecond * (period?.seconds ?? 0));
}

/** Puts different costs on one scale: the seconds in which the threshold's rate adds up to them. */
export const harmOf = (amount: number | undefined, { perSecond }: Threshold): number =>
  (amount ?? 0) / perSecond;
