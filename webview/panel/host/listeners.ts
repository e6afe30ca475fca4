/** What the page does with each notification of the host. */
import { isStillOpen } from '#protocol/messages/handle';
import type { PanelClient, PanelListeners } from '#protocol/messages/panelRpc';
import { PLAIN_VIEW } from '#protocol/queries/panelList';
import { sameQuery } from '#protocol/queries/sameQuery';
import type { Controller } from '../controller';
import { explainText } from '../query/paste';
import { workOutAgain } from '../run/workOut';
import type { Store } from '../state/store';
import { connectionChanged } from '../state/texts';

export function listeners(
  store: Store,
  controller: () => Controller,
  rpc: () => PanelClient,
): PanelListeners {
  return {
    status: (status) => store.dispatch({ type: 'status', status }),
    listEvents: (events) => {
      store.dispatch({ type: 'events', events });
      controller().lists.taken(events);
    },
    resourcesSoFar: (soFar) => controller().names.showSoFar(soFar),
    watchCaches: (watchCaches) => store.dispatch({ type: 'watchCaches', watchCaches }),
    history: (history) => store.dispatch({ type: 'history', history }),
    inspectToken: (given) => controller().inspector.inspect(given),
    shown: () => controller().inspector.checkAgain(),
    focusQuery: () => controller().focus('start'),
    runQuery: ({ handle, query, follow, repeats, isLink, client }) => {
      if (!isStillOpen(handle, store.state.status)) {
        store.dispatch({ type: 'trouble', failure: connectionChanged });
      } else if (isLink) controller().trail.goTo(query);
      else {
        // A filter and a sort belong to the list on the screen.
        const { run } = store.state;
        const isShown = run !== null && sameQuery(run.query, query);
        const view = isShown ? {} : { view: PLAIN_VIEW };
        store.dispatch({ type: 'tab', tab: 'rows' });
        void controller().lists.runGiven(repeats ?? { query, extent: follow ? 'all' : 1, ...view });
        controller().explainer.setClient(client);
      }
    },
    showPast: (entry) => controller().lists.showPast(entry),
    explainQuery: (given) => controller().explainGiven(given),
    explainText: ({ text }) => void explainText(controller(), rpc(), text),
    explainAnew: () => {
      workOutAgain(store, rpc());
      controller().explainer.again();
    },
    connections: (connections) => store.dispatch({ type: 'connections', connections }),
    serverGone: ({ recovered, failure }) =>
      store.dispatch({ type: 'server', recovered, ...(failure && { failure }) }),
    trusted: (trusted) => store.dispatch({ type: 'trusted', trusted }),
  };
}
