/** The chart of a run, with a bar for each page and a strip of its keys. It grows while the list runs. */
import type { VNode } from 'preact';
import { useMemo, useRef, useState } from 'preact/hooks';
import { servedByOf } from '#protocol/costs/costPlan';
import { chartContent, type ChartContent } from '../../chart/chartContent';
import { BARS_HEIGHT } from '../../chart/chartLayout';
import { isReadAtOnce, keyRangeOf } from '../../chart/keyRange';
import type { PanelState } from '../../panelState';
import { pinToDraw } from '../../run/pinnedRun';
import {
  awaitsEtcdCost,
  isElsewhere,
  isRunning,
  listsEveryKind,
  requestsOf,
  type Run,
} from '../../run/run';
import { selectorsOf } from '../../run/runPages';
import { planOfRun } from '../../run/runPlan';
import { hidesRun } from '../../state';
import { whyInShort } from '../../run/whyRun';
import { PageBars, useWidth } from './pageBars';
import { KeyStrip, markItems, Strip, type LegendItem } from './strips';
import { useMediaQuery } from '../controls/mediaQuery';
import { focusById, type ViewProps } from '../view';

/** The height of the bars below a plan of two lanes. */
const LOW_BARS_HEIGHT = 84;
/** The share of their height that the bars keep in a short panel, which needs the room for rows. */
const SHORT_SHARE = 2 / 3;
/** The most bars that keep their labels beside the strip in a panel of 860 px. */
const FEW_BARS = 8;

export function Chart({ state, controller: { store } }: ViewProps): VNode {
  // A list of every kind has no pages of etcd to draw.
  const run = state.run && listsEveryKind(state.run) ? null : state.run;
  const pinned = run && pinToDraw(run, state);
  const box = useRef<HTMLDivElement>(null);
  const width = useWidth(box);
  const isShort = useMediaQuery('(max-height: 699px)');
  const isNarrow = useMediaQuery('(max-width: 519px)');
  const [isFolded = isNarrow, setFolded] = useState<boolean>();
  const shown = useMemo(
    () => run && chartContent(run, pinned),
    [run && requestsOf(run), run?.phase, run?.etcdCost, pinned],
  );
  const isStripBeside = useStripBeside(shown);
  const range = useMemo(
    () => (run ? keyRangeOf(run) : undefined),
    [run?.requests, run?.phase, run?.total, run?.etcdCost],
  );
  const isAwaited = run !== null && awaitsEtcdCost(run) && selectorsOf(run).length > 0;
  const strip = run && range && !isReadAtOnce(range, run) ? range : undefined;

  // A list without a limit is one request, so it will get no strip.
  const awaitsStrip = isAwaited && Number(run.query.limit) > 0;
  const { name, hasRun, height: fullHeight } = laneOfBars(run);
  const height = isShort ? Math.round(fullHeight * SHORT_SHARE) : fullHeight;

  // Without bars, a context has no pages to explain.
  const why = run && range && (shown || !run.served) ? whyInShort(run, range) : '';
  const hasContent = Boolean(shown ?? strip) || awaitsStrip || why !== '';
  const caption = (
    <span class="chart-why">
      {name !== '' && <b>{`${name}: `}</b>}
      {why || shown?.caption}
    </span>
  );
  const marks = run && shown ? marksOf(shown, run, strip !== undefined) : [];
  const showToken = (): void => {
    if (run) {
      store.dispatch({
        type: 'tokenStep',
        step: { listId: run.listId, index: run.tokens.length - 1 },
      });
    }

    store.dispatch({ type: 'tab', tab: 'token' });
    focusById('tab-token');
  };

  const select = (index: number): void => {
    const n = shown?.requestAt(index);
    if (n !== undefined) store.dispatch({ type: 'request', n });
  };

  const bars = useMemo(
    () =>
      shown && (
        <PageBars
          drawing={{ ...shown.drawing, width, height }}
          summary={shown.summary}
          onSelect={select}
        />
      ),
    [shown, width, height],
  );
  const classes = ['chart-box'];
  if (isStripBeside) classes.push('side-by-side');
  if (isFolded && shown) classes.push('folded');
  if (shown && !hasRun) classes.push('would');
  if (isOfOtherConnection(state)) classes.push('elsewhere');
  return (
    <section
      class={classes.join(' ')}
      aria-label={shown ? 'Page sizes' : 'Keys'}
      hidden={!hasContent || hidesRun(state)}
    >
      <div class="chart-head">
        {!shown && why !== '' && <p>{caption}</p>}
        <button
          type="button"
          class="menu-button chart-fold"
          hidden={!shown}
          aria-expanded={!isFolded}
          onClick={() => setFolded(!isFolded)}
        >
          {shown && caption}
          <span class="chevron" aria-hidden="true" />
        </button>
        {shown && <p class="chart-sizes">{shown.line}</p>}
      </div>
      <div ref={box} class="chart-room" />
      <div class="chart-parts">
        <div class="chart-bars" hidden={!shown}>
          {width > 0 && bars}
        </div>
        <div class="strips">
          {run && strip && <KeyStrip run={run} range={strip} marks={marks} onToken={showToken} />}
          {awaitsStrip && (
            <Strip title="keys" parts={[{ kind: 'open', size: 1, label: 'end unknown' }]}>
              Reading…
            </Strip>
          )}
          {!strip && !awaitsStrip && shown && (
            <ul class="strip-labels" aria-hidden="true">
              {markItems(marks)}
            </ul>
          )}
        </div>
      </div>
    </section>
  );
}

/** Whether the strip of keys goes beside the bars, and not below them. */
function useStripBeside(shown: ChartContent | null | undefined): boolean {
  // A window of 1,400 px leaves about this much beside the side bar.
  const isWide = useMediaQuery('(min-width: 1020px)');
  const needsRows = useMediaQuery('(min-width: 860px) and (max-height: 699px)');

  // After Next page, only the new bars need labels.
  const { pages = [], newest = 0 } = shown?.drawing ?? {};
  return isWide || (needsRows && pages.length - newest <= FEW_BARS);
}

/** Whether the query bar names another connection than the run's, even one that is still opening. */
function isOfOtherConnection({ run, status }: PanelState): boolean {
  if (!run) return false;
  return status.state === 'connecting' ? status.name !== run.connection : isElsewhere(run, status);
}

interface LaneOfBars {
  /** Empty if the plan has only this lane. */
  readonly name: string;
  readonly hasRun: boolean;
  readonly height: number;
}

/** The lane of the plan that the bars belong to. */
function laneOfBars(run: Run | null): LaneOfBars {
  const plan = run && planOfRun(run);
  const hasTwoLanes = plan?.yours !== undefined && plan.uncached !== undefined;
  const height = hasTwoLanes ? LOW_BARS_HEIGHT : BARS_HEIGHT;
  if (!run?.served) return { name: hasTwoLanes ? 'This run' : '', hasRun: true, height };

  // During Next page, the bars are still those of the earlier pages.
  const { etcdCost } = run;
  const hasRun = !etcdCost || servedByOf((etcdCost.plan ?? plan)?.yours?.lane) === 'etcd';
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
