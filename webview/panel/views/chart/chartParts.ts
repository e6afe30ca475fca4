/** Decides what the chart of a run shows around its bars: a caption, a strip of keys and a legend. */
import { servedByOf } from '#protocol/costs/costPlan';
import type { ChartContent } from '../../chart/chartContent';
import { BARS_HEIGHT } from '../../chart/chartLayout';
import { isReadAtOnce, type KeyRange } from '../../chart/keyRange';
import { awaitsEtcdCost, isRunning, type Run } from '../../run/run';
import { selectorsOf } from '../../run/runPages';
import { planOfRun } from '../../run/runPlan';
import { whyInShort } from '../../run/whyRun';
import type { LegendItem } from './strips';

/** The height of the bars below a plan of two lanes. */
const LOW_BARS_HEIGHT = 84;

export interface ChartParts {
  readonly lane: LaneOfBars;
  /** Why the pages have these sizes. Empty if there is nothing to explain. */
  readonly why: string;
  readonly strip?: KeyRange | undefined;
  /** The strip's figures are still being read. */
  readonly awaitsStrip: boolean;
  readonly marks: readonly LegendItem[];
  readonly hasContent: boolean;
}

export const NO_PARTS: ChartParts = {
  lane: { name: '', hasRun: true, height: BARS_HEIGHT },
  why: '',
  awaitsStrip: false,
  marks: [],
  hasContent: false,
};

export function chartParts(run: Run, bars?: ChartContent, range?: KeyRange): ChartParts {
  const strip = range && !isReadAtOnce(range, run) ? range : undefined;

  // A list without a limit is one request, so it will get no strip.
  const isPaged = Number(run.query.limit) > 0;
  const awaitsStrip = awaitsEtcdCost(run) && selectorsOf(run).length > 0 && isPaged;

  // Without bars, a context has no pages to explain.
  const why = range && (bars || !run.served) ? whyInShort(run, range) : '';
  return {
    lane: laneOfBars(run),
    why,
    strip,
    awaitsStrip,
    marks: bars ? marksOf(bars, run, strip !== undefined) : [],
    hasContent: Boolean(bars ?? strip) || awaitsStrip || why !== '',
  };
}

interface LaneOfBars {
  /** Empty if the plan has only this lane. */
  readonly name: string;
  readonly hasRun: boolean;
  readonly height: number;
}

/** The lane of the plan that the bars belong to. */
function laneOfBars(run: Run): LaneOfBars {
  const plan = planOfRun(run);
  const hasTwoLanes = plan.yours !== undefined && plan.uncached !== undefined;
  const height = hasTwoLanes ? LOW_BARS_HEIGHT : BARS_HEIGHT;
  if (!run.served) return { name: hasTwoLanes ? 'This run' : '', hasRun: true, height };

  // During Next page, the bars are still those of the earlier pages.
  const { etcdCost } = run;
  const hasRun = !etcdCost || servedByOf((etcdCost.plan ?? plan).yours?.lane) === 'etcd';
  return { name: hasRun ? '' : 'Without a cache', hasRun, height };
}

/** The legend's items for the chart's bars, without those that the key range's legend already has. */
function marksOf({ drawing }: ChartContent, run: Run, hasStrip: boolean): LegendItem[] {
  const { hasMatches, pages, pinned = [], clientPages = [] } = drawing;
  const marks: LegendItem[] = [];
  const add = (kind: string, label: string): number => marks.push({ kind, label });
  if (!hasStrip) add('fetched', 'fetched');
  if (!hasStrip && pages.some(({ unused = 0 }) => unused > 0)) add('unused', 'not checked');
  if (hasMatches) add('matched', 'matched');
  if (pinned.length > 0) add('outline', 'pinned run');
  if (clientPages.includes(2)) add('page-start', 'next LIST starts');

  // Each pending request is an outline, so the item would flicker while the list runs.
  const isPending = isRunning(run) && pages.some(({ asked }) => asked > 0);
  if (isPending || pages.some(({ asked, keys }) => asked > keys)) {
    add('asked', 'asked for, not received');
  }

  return marks;
}
