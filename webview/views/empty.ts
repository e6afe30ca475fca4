/** The first step, where there are no rows yet. */
import { h, replaceChildren, setHidden } from '../dom';
import type { Controller } from '../controller';
import { EXAMPLE_SELECTOR } from '../demoExample';
import type { PanelState } from '../state';
import { button } from '../toolkit';
import { actionButtons, connectActions, demoAction, settingButtons, trustAction } from './failure';
import type { View } from './view';

function untrusted(controller: Controller): HTMLElement {
  const demo = demoAction(controller);
  const trust = trustAction(controller);
  return h(
    'div',
    {},
    h('p', { class: 'empty-title' }, 'Restricted Mode'),
    h('p', {}, 'Try the demo cluster, or trust this workspace to connect to your own cluster.'),
    h(
      'div',
      { class: 'actions' },
      button(demo.text, demo.act, 'primary').element,
      button(trust.text, trust.act).element,
    ),
  );
}

function connecting(): HTMLElement {
  return h('div', {}, h('p', { class: 'empty-title' }, 'Connecting…'));
}

function disconnected(state: PanelState, controller: Controller): HTMLElement {
  const failure = state.status.state === 'disconnected' ? state.status.failure : undefined;
  return h(
    'div',
    {},
    h('p', { class: 'empty-title' }, failure ? 'Not connected' : 'See what a LIST costs'),
    h(
      'p',
      {},
      failure?.sentence ??
        'Connect to a kubeconfig context, an etcd or a snapshot to see what a Kubernetes LIST takes. Read-only.',
    ),
    h(
      'div',
      { class: 'actions' },
      ...actionButtons(connectActions(controller)),
      ...settingButtons(controller, failure?.sentence ?? ''),
    ),
  );
}

function connected(controller: Controller): HTMLElement {
  const { query, example } = controller.store.state;
  const { resource } = query;
  const name = resource === '' ? 'pods' : resource;
  const start = button(
    `List ${name}`,
    () => void controller.run(false, { resource: name }),
    'primary',
  );
  return h(
    'div',
    {},
    h('p', { class: 'empty-title' }, 'Ready'),
    example === 'shown' &&
      h(
        'p',
        {},
        `Few Pods here have the label ${EXAMPLE_SELECTOR}. List them to see what etcd reads.`,
      ),
    h(
      'p',
      {},
      'Choose a resource, or paste a kubectl command, a URL or a log line. Until you select Run, only names and a sample of objects are read, for suggestions as you type.',
    ),
    h('div', { class: 'actions' }, start.element),
  );
}

export function emptyView(controller: Controller): View {
  const element = h('div', { class: 'empty' });
  const relevant = (state: PanelState): readonly unknown[] => [
    state.ready,
    state.run === null,
    state.status.state,
    state.status.state === 'disconnected' ? state.status.failure : undefined,
    state.trusted,
    state.connections,
    state.query.resource,
    state.example,
  ];
  return {
    element,
    update(state, previous) {
      const before = previous ? relevant(previous) : [];
      if (relevant(state).every((value, index) => value === before[index])) return;
      setHidden(element, state.run !== null);
      if (!state.ready || state.run) replaceChildren(element);
      else if (state.status.state === 'connected') replaceChildren(element, connected(controller));
      else if (state.status.state === 'connecting') replaceChildren(element, connecting());
      else if (!state.trusted) replaceChildren(element, untrusted(controller));
      else replaceChildren(element, disconnected(state, controller));
    },
  };
}
