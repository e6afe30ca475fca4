/** Which etcd is asked: a status dot, its name, and a menu to change it. */
import { h, setHidden } from '../dom';
import type { Controller } from '../controller';
import { nameOf, type PanelState } from '../state';
import { trustAction } from './failure';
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

function entries(state: PanelState, controller: Controller): readonly MenuEntry[] {
  const { status, connections } = state;
  const isConnected = status.state === 'connected';
  const isDemo = isConnected && status.isDemo;
  const log = {
    text: 'Show log',
    act: () => {
      controller.showLog();
    },
  };
  // Only the demo cluster takes nothing from the workspace.
  const named = (state.trusted ? connections : []).map((name) => ({
    text: name,
    checked: isConnected && !isDemo && nameOf(status) === name,
    act: () => void controller.connect({ name }),
  }));
  return [
    ...named,
    {
      text: 'Demo cluster',
      detail: 'no setup needed',
      checked: isDemo,
      act: () => void controller.connect('demo'),
    },
    null,
    state.trusted
      ? { text: 'Add connection…', act: () => void controller.connect('add') }
      : trustAction(controller),
    ...(status.state === 'disconnected'
      ? []
      : [{ text: 'Disconnect', act: () => void controller.connect('disconnect') }]),
    log,
  ];
}

export function connectionView(controller: Controller): View {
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
