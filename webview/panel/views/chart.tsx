/** The chart of a run, with a bar for each page. It grows while the list runs. */
import type { VNode } from 'preact';
import { useMemo, useRef, useState } from 'preact/hooks';
import { chartContent, type ChartContent } from '../chartContent';
import { findCutPages } from '../chartLayout';
import { isPinned } from '../pinnedRun';
import { requestsOf } from '../run';
import { hidesRun } from '../state';
import { PageBars, useWidth } from './pageBars';
import type { ViewProps } from './view';

export function Chart({ state, controller: { store } }: ViewProps): VNode {
  const { run, pinned } = state;
  const box = useRef<HTMLElement>(null);
  const width = useWidth(box);
  const [isFolded, setFolded] = useState(false);
  const shown = useMemo(
    () => run && chartContent(run, isPinned(run, pinned) ? null : pinned),
    [run && requestsOf(run), run?.phase, pinned],
  );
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
      ref={box}
      class={isFolded ? 'chart-box folded' : 'chart-box'}
      aria-label={shown?.name}
      hidden={!shown || hidesRun(state)}
    >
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
        {shown && legendOf(shown)}
      </div>
      {width > 0 && bars}
    </section>
  );
}

function legendOf({ name: chart, drawing }: ChartContent): VNode | null {
  const { hasMatches, pages, pinned = [], clientPages = [] } = drawing;
  const showsKeys = chart === 'Page sizes';
  if (!showsKeys && pinned.length === 0) return null;
  const item = (name: string, text: string): VNode => (
    <span>
      <span class={`swatch ${name}`} />
      {text}
    </span>
  );
  return (
    <p class="legend quiet" aria-hidden="true">
      {showsKeys && hasMatches && item('matched', 'matched')}
      {showsKeys && item('fetched', hasMatches ? 'read and dropped' : 'read')}
      {clientPages.includes(2) && item('page-start', 'next page of the client')}
      {pinned.length > 0 && item('outline', 'pinned run')}
      {showsKeys && hasMatches && findCutPages(pages).includes(true) && (
        <span>+ the limit was reached</span>
      )}
      {pages.some(({ asked, keys }) => asked > keys) && item('asked', 'asked for, not read')}
    </p>
  );
}
