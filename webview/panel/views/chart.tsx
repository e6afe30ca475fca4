/** The chart of a run, with a bar for each page and a strip of its keys. It grows while the list runs. */
import type { VNode } from 'preact';
import { useMemo, useRef, useState } from 'preact/hooks';
import { chartContent, type ChartContent } from '../chartContent';
import { keyRangeOf } from '../keyRange';
import { isPinned } from '../pinnedRun';
import { requestsOf, type Run } from '../run';
import { hidesRun } from '../state';
import { whyInShort } from '../whyRun';
import { PageBars, useWidth } from './pageBars';
import { KeyStrip, unusedName } from './strips';
import { focusById, type ViewProps } from './view';

export function Chart({ state, controller: { store } }: ViewProps): VNode {
  const { run, pinned } = state;
  const box = useRef<HTMLDivElement>(null);
  const width = useWidth(box);
  const [isFolded, setFolded] = useState(false);
  const shown = useMemo(
    () => run && chartContent(run, isPinned(run, pinned) ? null : pinned),
    [run && requestsOf(run), run?.phase, run?.etcdCost, pinned],
  );
  const range = useMemo(
    () => (run ? keyRangeOf(run) : undefined),
    [run?.requests, run?.phase, run?.total, run?.etcdCost],
  );
  // Where there are bars, their caption says that they are worked out.
  const basis = run?.served && !shown ? 'Worked out, not measured.' : '';
  const why = run && range ? `${basis} ${whyInShort(run, range)}`.trim() : '';
  const showToken = (): void => {
    if (run)
      store.dispatch({
        type: 'tokenStep',
        step: { listId: run.listId, index: run.tokens.length - 1 },
      });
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
        <PageBars drawing={{ ...shown.drawing, width }} summary={shown.summary} onSelect={select} />
      ),
    [shown, width],
  );
  return (
    <section
      class={isFolded && shown ? 'chart-box folded' : 'chart-box'}
      aria-label={shown ? 'Page sizes' : 'Keys'}
      hidden={!(shown ?? range) || hidesRun(state)}
    >
      {range && <p class="chart-why">{why}</p>}
      <div class="chart-parts">
        <div ref={box} class="chart-bars" hidden={!shown}>
          <div class="chart-head">
            <button
              type="button"
              class="menu-button chart-fold"
              aria-expanded={!isFolded}
              onClick={() => setFolded(!isFolded)}
            >
              <span>{shown?.caption}</span>
              <span class="chevron" aria-hidden="true" />
            </button>
            <p class="chart-sizes">{shown?.line}</p>
            {run && shown && legendOf(shown, run, range !== undefined)}
          </div>
          {width > 0 && bars}
        </div>
        <div class="strips" hidden={!range}>
          {run && range && <KeyStrip run={run} range={range} onToken={showToken} />}
        </div>
      </div>
    </section>
  );
}

/** Without a range, as in an old run, a bar may include keys that were not evaluated. */
function legendOf({ drawing }: ChartContent, run: Run, hasRange: boolean): VNode {
  const { hasMatches, pages, pinned = [], clientPages = [] } = drawing;
  const item = (name: string, text: string): VNode => (
    <span>
      <span class={`swatch ${name}`} />
      {text}
    </span>
  );
  return (
    <p class="legend quiet" aria-hidden="true">
      {pinned.length > 0 && item('outline', 'pinned run')}
      {hasMatches && item('matched', 'matched')}
      {item('fetched', hasRange ? 'evaluated' : 'fetched')}
      {pages.some(({ unused = 0 }) => unused > 0) && item('unused', unusedName(run))}
      {clientPages.includes(2) && item('page-start', 'next page of the client')}
      {pages.some(({ asked, keys }) => asked > keys) && item('asked', 'asked for, not read')}
    </p>
  );
}
