/** Which source is asked: a status dot, its name, and a menu to change it. */
import { cellText } from '../../server/common/text/escape';
import { h, setHidden } from '../dom';
import type { Controller } from '../controller';
import { DEMO, isOpen, shortList } from '../sourceChoices';
import type { PanelState } from '../state';
import { addActions, moreAction, trustAction } from './failure';
import { menuButton } from './menu';
import type { MenuEntry } from './menuList';
import type { View } from './view';

export function connectionText({ status }: PanelState): string {
  switch (status.state) {
    case 'disconnected':
      return 'not connected';
    case 'connecting':
      return `connecting to ${status.name}…`;
    case 'connected':
      return status.name;
  }
}

/** More are in VS Code's own list, which can be searched. */
const MAX_OF_KIND = 5;

function sourceEntries(state: PanelState, controller: Controller): readonly MenuEntry[] {
  const { status, trusted } = state;
  // Only the demo cluster takes nothing from the workspace.
  const all = trusted ? state.connections : [];
  const some = shortList(all, MAX_OF_KIND, status);
  const demo = { source: DEMO, name: 'Demo cluster', detail: 'no setup needed' };
  const entries = [...some, demo].map(({ source, name, detail }) => ({
    text: cellText(name),
    ...(detail !== '' && { detail: cellText(detail) }),
    checked: isOpen(source, status),
    act: () => void controller.connect({ source }),
  }));
  return some.length < all.length ? [...entries, moreAction(controller)] : entries;
}

function entries(state: PanelState, controller: Controller): readonly MenuEntry[] {
  const log = {
    text: 'Show log',
    act: () => {
      controller.showLog();
    },
  };
  return [
    ...sourceEntries(state, controller),
    null,
    ...(state.trusted ? addActions(controller) : [trustAction(controller)]),
    ...(state.status.state === 'disconnected'
      ? []
      : [{ text: 'Disconnect', act: () => void controller.connect('disconnect') }]),
    log,
  ];
}

export interface ConnectionView extends View {
  /** Opens the menu. */
  open(): void;
}

export function connectionView(controller: Controller): ConnectionView {
  const menu = menuButton({
    text: '',
    label: 'Connection',
    className: 'connection',
    entries: () => entries(controller.store.state, controller),
  });
  const dot = h('span', { class: 'dot', 'aria-hidden': 'true' });
  const warning = h('span', { class: 'unreachable', hidden: '' }, 'unreachable');
  menu.button.prepend(dot);
  menu.button.querySelector('.menu-text')?.after(warning);
  return {
    element: menu.element,
    open() {
      menu.open(0);
    },
    update(state, previous) {
      if (state.status === previous?.status) return;
      const { status } = state;
      const unreachable = status.state === 'connected' && status.unreachable !== undefined;
      dot.className = `dot ${unreachable ? 'warning' : status.state}`;
      setHidden(warning, !unreachable);
      menu.setText(connectionText(state));
      menu.setRemark(unreachable ? 'unreachable' : '');
    },
  };
}
