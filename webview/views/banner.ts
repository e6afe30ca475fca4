/** Above the results: the server is gone, the query is for another source, or something else failed. */
import { cellText } from '../../server/common/text/escape';
import type { Failure } from '../../server/protocol/errors';
import { h, replaceChildren, setHidden } from '../dom';
import type { Controller } from '../controller';
import { saysServerGone } from '../serverState';
import { intendedText } from '../sourceChoices';
import type { PanelState } from '../state';
import { button } from '../toolkit';
import { actionButtons, connectAction, settingButtons } from './failure';
import type { View } from './view';

function serverBanner(state: PanelState, controller: Controller): HTMLElement | null {
  if (state.server === 'up' || saysServerGone(state)) return null;
  const gone = state.server === 'gone';
  const text = gone
    ? (state.serverFailure?.sentence ?? 'The language server stopped. Restarting…')
    : 'The language server restarted. The rows shown are unchanged.';
  const log = button('Show log', () => {
    controller.showLog();
  }).element;
  const again = button(
    'Run again',
    () => {
      controller.startAgain();
    },
    'primary',
  ).element;
  return h(
    'div',
    { class: 'banner' },
    h('p', {}, text),
    h('div', { class: 'actions' }, ...(gone ? [log] : [again, log])),
  );
}

/** Omits a connection error that the empty state already shows. */
function troubleOf({ trouble, status, run, tab, trusted }: PanelState): Failure | null {
  const isSaidBelow =
    run === null &&
    tab === 'rows' &&
    trusted &&
    status.state === 'disconnected' &&
    status.failure?.sentence === trouble?.sentence;
  return isSaidBelow ? null : trouble;
}

function troubleBanner(failure: Failure | null, controller: Controller): HTMLElement | null {
  if (!failure) return null;
  const dismiss = button('Dismiss', () => {
    controller.store.dispatch({ type: 'trouble', failure: null });
  });
  return h(
    'div',
    // Cancelling is not an error.
    { class: failure.code === 'cancelled' ? 'banner' : 'banner trouble' },
    h('p', {}, failure.sentence),
    h(
      'div',
      { class: 'actions' },
      ...settingButtons(controller, failure.sentence),
      dismiss.element,
    ),
  );
}

function intendedBanner(
  { intended, status }: PanelState,
  controller: Controller,
): HTMLElement | null {
  if (!intended?.isShown || status.state === 'connecting') return null;
  const other =
    status.state === 'connected'
      ? {
          text: `Run on ${cellText(status.name)}`,
          act: () => {
            controller.runHere();
          },
        }
      : {
          text: 'Dismiss',
          act: () => {
            controller.store.dispatch({ type: 'intended', intended: null });
          },
        };
  return h(
    'div',
    { class: 'banner intended' },
    h('p', {}, intendedText(intended, status)),
    h('div', { class: 'actions' }, ...actionButtons([connectAction(controller, intended), other])),
  );
}

export interface Banners extends View {
  /** Puts the focus on the button that connects to the intended source. */
  focusAction(): void;
}

export function bannerView(controller: Controller): Banners {
  const element = h('div', { class: 'banners' });
  let shown: readonly unknown[] | undefined;
  return {
    element,
    focusAction() {
      // A new button of the library can take the focus at the next frame.
      requestAnimationFrame(() => {
        element.querySelector<HTMLElement>('.intended .actions > *')?.focus();
      });
    },
    update(state) {
      const { server, serverFailure, intended, status } = state;
      const trouble = troubleOf(state);
      const open = intended && `${status.state} ${state.connectionNumber}`;
      const next = [server, serverFailure, saysServerGone(state), trouble, intended, open];
      if (shown && next.every((value, index) => value === shown?.[index])) return;
      shown = next;
      const banners = [
        serverBanner(state, controller),
        intendedBanner(state, controller),
        troubleBanner(trouble, controller),
      ];
      replaceChildren(element, ...banners);
      setHidden(
        element,
        banners.every((banner) => banner === null),
      );
    },
  };
}
