/** Which source is asked: a status dot, its name, and a menu to change it. */
import type { VNode } from 'preact';
import { nameErrors } from '#protocol/connections/members';
import { cellText } from '#common/text/escape';
import type { Controller } from '../../controller';
import { DEMO_CHOICE, isOpen, firstChoices } from '../../query/sourceChoices';
import { addActions, logAction, moreAction, trustAction } from '../run/failure';
import { Menu } from '../controls/menu';
import type { MenuEntry } from '../controls/menuList';
import type { ViewProps } from '../view';
import type { PanelState } from '../../state/panelState';

function connectionText({ status }: PanelState): string {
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
  const some = firstChoices(all, MAX_OF_KIND, status);
  const demo = { source: DEMO_CHOICE, name: 'Demo cluster', detail: 'no setup needed' };
  const entries = [...some, demo].map(({ source, name, detail }) => ({
    text: cellText(name),
    ...(detail !== '' && { detail: cellText(detail) }),
    checked: isOpen(source, status),
    act: () => void controller.connect({ source }),
  }));

  // Only VS Code's list has "Open kubeconfig…" and "Import connection…".
  return trusted ? [...entries, moreAction(controller)] : entries;
}

function entries(state: PanelState, controller: Controller): readonly MenuEntry[] {
  return [
    ...sourceEntries(state, controller),
    null,
    ...(state.trusted ? addActions(controller) : [trustAction(controller)]),
    ...(state.status.state === 'disconnected'
      ? []
      : [{ text: 'Disconnect', act: () => void controller.connect('disconnect') }]),
    logAction(controller),
  ];
}

export function Connection({ state, controller }: ViewProps): VNode {
  const { status } = state;
  const isUnreachable = status.state === 'connected' && status.unreachable !== undefined;
  const errors = status.state === 'connected' ? nameErrors(status.members) : '';
  const problem = status.state === 'connected' && status.notReady ? 'not ready' : errors;
  const warning = isUnreachable ? 'unreachable' : problem;
  const hasWarning =
    warning !== '' || (status.state === 'connected' && status.damage !== undefined);
  return (
    <Menu
      text={connectionText(state)}
      label="Connection"
      class="connection"
      icon={<span class={`dot ${hasWarning ? 'warning' : status.state}`} aria-hidden="true" />}
      warning={warning || undefined}
      entries={() => entries(state, controller)}
    />
  );
}
