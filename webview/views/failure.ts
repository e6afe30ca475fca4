/** A failed list in one sentence, with what can be done about it as buttons. */
import type { Failure, FailureCode } from '../../server/protocol/errors';
import type { ListQuery } from '../../server/protocol/model';
import { settingIn } from '../../server/protocol/names';
import { h } from '../dom';
import type { Controller } from '../controller';
import { canResume, isElsewhere, type Run } from '../run';
import { smallerQuery } from '../texts';
import { button } from '../toolkit';

interface Action {
  readonly text: string;
  readonly tooltip?: string;
  readonly act: () => void;
}

const firstPage = { continueToken: '', resourceVersion: '', resourceVersionMatch: '' } as const;

export function actionsFor(controller: Controller, run: Run, failure: Failure): readonly Action[] {
  const again = (text: string, over: Partial<ListQuery> = {}): Action => ({
    text,
    act: () => {
      controller.startAgain(over);
    },
  });
  const log: Action = {
    text: 'Show log',
    act: () => {
      controller.showLog();
    },
  };
  const onward: Action = {
    text: 'Continue at latest revision',
    tooltip: 'The remaining rows may be inconsistent with the rows already read',
    act: () => {
      controller.continueAtLatest();
    },
  };
  const isHere = !isElsewhere(run, controller.store.state.status);
  const here: readonly Action[] = isHere && canResume(run) ? [resumeAction(controller)] : [];
  const isGone = controller.store.state.server === 'gone';
  const less = smallerQuery(run.query);
  const actions: Readonly<Record<FailureCode, () => readonly Action[]>> = {
    notFound: () => [],
    expired: () => [again('Start again', firstPage)],
    expiredWithContinue: () => [again('Start again', firstPage), ...(isHere ? [onward] : [])],
    tooLargeResourceVersion: () => [again('Read the latest revision', firstPage)],
    unreadable: () => [again('Skip unreadable objects', { skipUnreadable: true })],
    overBudget: () => [again(less.text, less.over)],
    streamUnsupported: () => [again('Read in pages', { readMode: 'pages' })],
    notConnected: () => [...connectActions(controller), ...here],
    badRequest: () => (failure.otherRoots ?? []).map((root) => rootAction(controller, root)),
    untrusted: () => [trustAction(controller)],
    timeout: () => [...here, again('Run again'), log],
    etcd: () => [...here, again('Run again'), log],
    // Run again appears once the server has restarted.
    internal: () => (isGone ? [log] : [...here, again('Run again'), log]),
    cancelled: () => [...here, again('Run again')],
  };
  return [...actions[failure.code](), ...settingActions(controller, failure.sentence)];
}

/** Opens the setting that a message names, if it names one. */
function settingActions(controller: Controller, message: string): readonly Action[] {
  const id = settingIn(message);
  if (id === undefined) return [];
  const act = (): void => {
    controller.openSetting(id);
  };
  return [{ text: 'Open setting', act }];
}

export const settingButtons = (controller: Controller, message: string): HTMLElement[] =>
  settingActions(controller, message).map(({ text, act }) => button(text, act).element);

export const resumeAction = (controller: Controller): Action => ({
  text: 'Resume',
  act: () => {
    controller.resume();
  },
});

/** For a connection whose own storage root holds nothing. */
export const rootAction = (controller: Controller, root: string): Action => ({
  text: `Use ${root}`,
  act: () => void controller.useRoot(root),
});

export const trustAction = (controller: Controller): Action => ({
  text: 'Manage workspace trust',
  act: () => {
    controller.manageTrust();
  },
});

export const demoAction = (controller: Controller): Action => ({
  text: 'Connect to demo cluster',
  act: () => void controller.connect('demo'),
});

export function connectActions(controller: Controller): readonly Action[] {
  const { connections, trusted } = controller.store.state;
  if (!trusted) return [demoAction(controller), trustAction(controller)];
  const named = connections.slice(0, 5).map((name) => ({
    text: `Connect to ${name}`,
    act: () => void controller.connect({ name }),
  }));
  return [
    ...named,
    demoAction(controller),
    { text: 'Add connection…', act: () => void controller.connect('add') },
  ];
}

/** `cost` is empty when nothing was read. A past run offers no action of its own: Run is one press away. */
export function failureView(
  controller: Controller,
  run: Run,
  failure: Failure,
  cost: string,
): HTMLElement {
  const actions = run.past ? [] : actionsFor(controller, run, failure);
  const showsKey = failure.key !== undefined && !failure.sentence.includes(failure.key);
  const showsUpstream = failure.upstream !== undefined && failure.upstream !== failure.sentence;
  return h(
    'div',
    {},
    h(
      'p',
      { class: 'failure-sentence' },
      failure.status !== undefined && h('span', { class: 'status-code' }, String(failure.status)),
      h('span', {}, failure.sentence),
    ),
    showsUpstream &&
      h('p', { class: 'quiet' }, 'kube-apiserver says: ', h('q', {}, failure.upstream ?? '')),
    showsKey && h('p', {}, 'Key ', h('code', {}, failure.key ?? '')),
    cost !== '' && h('p', { class: 'quiet' }, `Cost before the error: ${cost}`),
    actions.length > 0 &&
      h(
        'div',
        { class: 'actions' },
        ...actions.map(({ text, tooltip, act }, index) => {
          const { element } = button(text, act, index === 0 ? 'primary' : 'secondary');
          if (tooltip !== undefined) element.title = tooltip;
          return element;
        }),
      ),
  );
}
