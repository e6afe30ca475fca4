/** The chart of a run, with a bar for each page and a strip of its keys. It grows while the list runs. */
import type { VNode } from 'preact';
import { useMemo, useRef, useState } from 'preact/hooks';
import { chartContent, type ChartContent } from '../../chart/chartContent';
import { keyRangeOf, type KeyRange } from '../../chart/keyRange';
import type { PanelState } from '../../state/panelState';
import { pinToDraw } from '../../run/pinnedRun';
import { isElsewhere, listsEveryKind, requestsOf, type Run } from '../../run/run';
import { hidesRun } from '../../state/state';
import { chartParts, NO_PARTS, type ChartParts } from './chartParts';
import { PageBars, useWidth } from './pageBars';
import { KeyStrip, markItems, Strip } from './strips';
import { useMediaQuery } from '../controls/mediaQuery';
import { focusById, type ViewProps } from '../view';

/** The share of their height that the bars keep in a short panel, which needs the room for rows. */
const SHORT_SHARE = 2 / 3;
/** The most bars that keep their labels beside the strip in a panel of 860 px. */
const FEW_BARS = 8;

export function Chart({ state, controller }: ViewProps): VNode {
  // A list of every kind has no pages of etcd to draw.
  const run = state.run && listsEveryKind(state.run) ? null : state.run;
  const box = useRef<HTMLDivElement>(null);
  const width = useWidth(box);
  const isShort = useMediaQuery('(max-height: 699px)');
  const isNarrow = useMediaQuery('(max-width: 519px)');
  const [isFolded = isNarrow, setFolded] = useState<boolean>();

  const content = useChartContent(run, state);
  const isStripBeside = useStripBeside(content);
  const range = useKeyRange(run);
  const parts = run ? chartParts(run, content, range) : NO_PARTS;
  const { lane } = parts;
  const height = isShort ? Math.round(lane.height * SHORT_SHARE) : lane.height;

  const select = (index: number): void => {
    const n = content?.requestAt(index);
    if (n !== undefined) controller.store.dispatch({ type: 'request', n });
  };

  const bars = useMemo(
    () =>
      content && (
        <PageBars
          drawing={{ ...content.drawing, width, height }}
          summary={content.summary}
          onSelect={select}
        />
      ),
    [content, width, height],
  );

  const classes = ['chart-box'];
  if (isStripBeside) classes.push('side-by-side');
  if (isFolded && content) classes.push('folded');
  if (content && !lane.hasRun) classes.push('would');
  if (isOfOtherConnection(state)) classes.push('elsewhere');
  return (
    <section
      class={classes.join(' ')}
      aria-label={content ? 'Page sizes' : 'Keys'}
      hidden={!parts.hasContent || hidesRun(state)}
    >
      <ChartHead content={content} parts={parts} isFolded={isFolded} onFold={setFolded} />
      <div ref={box} class="chart-room" />
      <div class="chart-parts">
        <div class="chart-bars" hidden={!content}>
          {width > 0 && bars}
        </div>
        <div class="strips">
          {run && <Strips run={run} content={content} parts={parts} controller={controller} />}
        </div>
      </div>
    </section>
  );
}

interface PartsProps {
  readonly content: ChartContent | undefined;
  readonly parts: ChartParts;
}

interface HeadProps extends PartsProps {
  readonly isFolded: boolean;
  readonly onFold: (isFolded: boolean) => void;
}

/** The caption. If there are bars, it is the button that folds them. */
function ChartHead({ content, parts: { lane, why }, isFolded, onFold }: HeadProps): VNode {
  const caption = (
    <span class="chart-why">
      {lane.name !== '' && <b>{`${lane.name}: `}</b>}
      {why || content?.caption}
    </span>
  );
  return (
    <div class="chart-head">
      {!content && why !== '' && <p>{caption}</p>}
      <button
        type="button"
        class="menu-button chart-fold"
        hidden={!content}
        aria-expanded={!isFolded}
        onClick={() => onFold(!isFolded)}
      >
        {content && caption}
        <span class="chevron" aria-hidden="true" />
      </button>
      {content && <p class="chart-sizes">{content.line}</p>}
    </div>
  );
}

type StripsProps = PartsProps & Pick<ViewProps, 'controller'> & { readonly run: Run };

/** The strip of keys, or its placeholder, or else only the legend of the bars. */
function Strips({ run, content, parts, controller: { store } }: StripsProps): VNode {
  const { strip, awaitsStrip, marks } = parts;
  const showToken = (): void => {
    const step = { listId: run.listId, index: run.tokens.length - 1 };
    store.dispatch({ type: 'tokenStep', step });
    store.dispatch({ type: 'tab', tab: 'token' });
    focusById('tab-token');
  };

  return (
    <>
      {strip && <KeyStrip run={run} range={strip} marks={marks} onToken={showToken} />}
      {awaitsStrip && (
        <Strip title="keys" parts={[{ kind: 'open', size: 1, label: 'end unknown' }]}>
          Reading…
        </Strip>
      )}
      {!strip && !awaitsStrip && content && (
        <ul class="strip-labels" aria-hidden="true">
          {markItems(marks)}
        </ul>
      )}
    </>
  );
}

/** The run's bars and their texts. Undefined if it needs none. */
function useChartContent(run: Run | null, state: PanelState): ChartContent | undefined {
  const pinned = run && pinToDraw(run, state);
  return useMemo(
    () => (run ? chartContent(run, pinned) : undefined),
    [run && requestsOf(run), run?.phase, run?.etcdCost, pinned],
  );
}

function useKeyRange(run: Run | null): KeyRange | undefined {
  return useMemo(
    () => (run ? keyRangeOf(run) : undefined),
    [run?.requests, run?.phase, run?.total, run?.etcdCost],
  );
}

/** Whether the strip of keys goes beside the bars, and not below them. */
function useStripBeside(content: ChartContent | undefined): boolean {
  // A window of 1,400 px leaves about this much beside the side bar.
  const isWide = useMediaQuery('(min-width: 1020px)');
  const needsRows = useMediaQuery('(min-width: 860px) and (max-height: 699px)');

  // After Next page, only the new bars need labels.
  const { pages = [], newest = 0 } = content?.drawing ?? {};
  return isWide || (needsRows && pages.length - newest <= FEW_BARS);
}

/** Whether the query bar names another connection than the run's, even one that is still opening. */
function isOfOtherConnection({ run, status }: PanelState): boolean {
  if (!run) return false;
  return status.state === 'connecting' ? status.name !== run.connection : isElsewhere(run, status);
}
