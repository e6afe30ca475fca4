/** Puts the page together: state, requests to the host, and the views. */
import { render, type VNode } from 'preact';
import type { PanelClient } from '#protocol/messages/panelRpc';
import { followContextNamespace } from './query/contextNamespace';
import { Controller } from './controller';
import { FocusKeeper } from './views/query/focus';
import { connectHost, type VsCodeApi } from './host/host';
import { listeners } from './host/listeners';
import { listenForPaste } from './query/paste';
import { isRunning } from './run/run';
import { readSaved, savedParts, savedState } from './state/savedState';
import { initialState } from './state/state';
import { Store } from './state/store';
import { connectTrail } from './views/query/back';
import { Banners, focusBanner } from './views/run/banner';
import { Chart } from './views/chart/chart';
import { Empty } from './views/rows/empty';
import { ExplainTab } from './views/explain/explainTab';
import { goToFilter } from './views/rows/filterKeys';
import { Footer } from './views/rows/footer';
import { Grid } from './views/rows/grid';
import { Announcer } from './views/run/live';
import { connectNextPage } from './views/rows/nextPageKey';
import { focusQuery, focusStops, QueryBar } from './views/query/queryBar';
import { Results } from './views/rows/results';
import { Tabs } from './views/controls/tabs';
import { TokenTab } from './views/tokens/tokenTab';
import { RunOf } from './views/run/runOf';
import { TotalsView } from './views/run/totals';
import { RequestsTab } from './views/chart/requestsTab';
import type { ViewProps } from './views/view';
import { WatchCacheList } from './views/watch/watchCaches';
import type { PanelState } from './state/panelState';

interface PanelProps extends ViewProps {
  readonly grid: Grid;
  readonly announcer: Announcer;
}

function Panel({ grid, announcer, ...view }: PanelProps): VNode {
  const rows = (
    <div class="rows-part">
      <Empty {...view} />
      <Results {...view} grid={grid} />
    </div>
  );
  return (
    <>
      <h1 class="heard">etcd LIST Explorer</h1>
      <QueryBar {...view} />
      <Banners {...view} />
      <WatchCacheList {...view} />
      <TotalsView {...view} />
      <Chart {...view} />
      <Tabs
        {...view}
        parts={[
          { tab: 'rows', title: 'Results', content: rows },
          { tab: 'roundTrips', title: 'Requests', content: <RequestsTab {...view} /> },
          { tab: 'explain', title: 'Explain', content: <ExplainTab {...view} /> },
          { tab: 'token', title: 'Continue token', content: <TokenTab {...view} /> },
        ]}
      >
        <RunOf {...view} />
      </Tabs>
      <Footer {...view} shownTable={() => grid.shownTable()} />
      <div class="heard" role="status" aria-live="polite">
        {/* A new element makes a screen reader say the same text again. */}
        <span key={announcer.count}>{announcer.text}</span>
      </div>
    </>
  );
}

/** Suppresses the default menu except on text fields and selected text, since it has only Cut, Copy and Paste. */
function limitContextMenu(event: MouseEvent): void {
  const [target] = event.composedPath();
  const isField = target instanceof HTMLInputElement || target instanceof HTMLTextAreaElement;
  if (!isField && getSelection()?.isCollapsed !== false) event.preventDefault();
}

export function startWebview(api: VsCodeApi, root: HTMLElement): void {
  const store = new Store(initialState(readSaved(api)));
  const rpc: PanelClient = connectHost(
    api,
    listeners(
      store,
      () => controller,
      () => rpc,
    ),
  );
  const controller: Controller = new Controller(store, rpc, (target) => {
    store.show();
    if (target === 'banner') focusBanner();
    else if (target === 'start') focus.toStart();
    else focusQuery(target, controller);
  });
  followContextNamespace(controller, rpc);
  const parts = { controller, grid: new Grid(controller), announcer: new Announcer() };
  const show = (state: PanelState): void => {
    root.hidden = !state.ready;
    render(<Panel {...parts} state={state} />, root);
  };

  const closed = new AbortController();
  const { signal } = closed;
  root.replaceChildren();
  show(store.state);
  connectTrail(controller, parts.grid, signal);
  connectNextPage(controller, signal);
  root.addEventListener('contextmenu', limitContextMenu);

  // A menu or a list of suggestions takes Escape first.
  document.addEventListener(
    'keydown',
    ({ key, defaultPrevented, isComposing }) => {
      if (key === 'Escape' && !defaultPrevented && !isComposing) controller.lists.stop();
    },
    { signal },
  );
  document.addEventListener('keydown', (event) => goToFilter(event, store), { signal });
  document.addEventListener('keydown', keepShortcut, { signal });

  // On a busy machine, the next key may arrive before the next frame and meet the old page.
  for (const type of ['click', 'keydown']) root.addEventListener(type, () => store.showChanges());
  const focus: FocusKeeper = new FocusKeeper(focusStops());
  store.subscribe((state, previous) => {
    const held = document.activeElement;
    parts.announcer.follow(state, previous);
    show(state);
    focus.afterChange(held, isRunning(state.run) || state.counting);
    if (state.trouble !== previous?.trouble) {
      root.querySelector('.banner.trouble')?.scrollIntoView({ block: 'nearest' });
    }

    const before = previous && savedParts(previous);
    if (savedParts(state).some((value, index) => value !== before?.[index])) {
      api.setState(savedState(state));
    }
  });
  window.addEventListener(
    'pagehide',
    () => {
      closed.abort();
      controller.dispose();
      render(null, root);
    },
    { once: true },
  );
  listenForPaste(controller, rpc);
  void controller.start();
}

/**
 * Hides a shortcut that the page has handled, such as Ctrl+A, from VS Code. It listens on the window
 * and ignores `preventDefault`. Keys such as Ctrl+PageDown still reach it, to switch tabs.
 */
function keepShortcut(event: KeyboardEvent): void {
  const isShortcut = (event.ctrlKey || event.metaKey) && event.key.length === 1;
  if (isShortcut && event.defaultPrevented) event.stopPropagation();
}
