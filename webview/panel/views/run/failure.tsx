/** A failed list in one sentence, with what can be done about it as buttons. */
import type { VNode } from 'preact';
import { cellText } from '#common/text/escape';
import type { Failure, FailureCode } from '#protocol/messages/errors';
import type { ListQuery } from '#protocol/model';
import { ENTER_PASSWORD, REOPEN_SNAPSHOT } from '#protocol/messages/failure';
import type { SourceId } from '#protocol/connections/sources';
import { settingIn } from '#protocol/names';
import type { SourceChoice } from '#protocol/messages/panel';
import type { Controller } from '../../controller';
import { lacks, resetUnsupported } from '../../query/query';
import { isElsewhere, type Run } from '../../run/run';
import { DEMO_CHOICE } from '../../query/sourceChoices';
import { smallerQuery } from '../../state/texts';
import { Button } from '../controls/toolkit';

export interface Action {
  readonly text: string;
  readonly tooltip?: string;
  readonly act: () => void;
}

const firstPage = { continueToken: '', resourceVersion: '', resourceVersionMatch: '' } as const;

function actionsFor(controller: Controller, run: Run, failure: Failure): readonly Action[] {
  const again = (text: string, over: Partial<ListQuery> = {}): Action => ({
    text,
    act: () => controller.lists.startAgain(over),
  });
  const log = logAction(controller);
  const onward: Action = {
    text: 'Continue at latest revision',
    tooltip: 'The remaining rows may be inconsistent with the rows already read',
    act: () => controller.lists.continueAtLatest(),
  };
  const { status } = controller.store.state;
  const canSkip = !lacks(status, 'skipUnreadable');
  const reset = resetUnsupported(run.query, status);
  const isHere = !isElsewhere(run, status);
  const isGone = controller.store.state.server === 'gone';
  const less = smallerQuery(run.query);
  const actions: Readonly<Record<FailureCode, () => readonly Action[]>> = {
    notFound: () => [],
    expired: () => [again('Start again', firstPage)],
    expiredWithContinue: () => [again('Start again', firstPage), ...(isHere ? [onward] : [])],
    tooLargeResourceVersion: () => [again('Read the latest revision', firstPage)],
    unreadable: () => [
      ...(failure.needsEncryptionConfig ? encryptionActions(controller, run) : []),
      canSkip ? again('Skip unreadable objects', { skipUnreadable: true }) : again('Run again'),
    ],
    overBudget: () => [again(less.text, less.over)],
    streamUnsupported: () => [again('Read in pages', { readMode: 'pages' })],
    notConnected: () => connectActions(controller),
    badRequest: () => [
      ...(Object.keys(reset).length > 0 ? [again('Run without unsupported options', reset)] : []),
      ...(failure.otherRoots ?? []).map((root) => rootAction(controller, root)),
    ],
    untrusted: () => [trustAction(controller)],
    timeout: () => [again('Run again'), log],
    etcd: () => [...loginActions(controller, run, failure), again('Run again'), log],
    // Run again appears once the server has restarted.
    internal: () => (isGone ? [log] : [again('Run again'), log]),
    cancelled: () => [again('Run again')],
  };
  const { contextNamespace: namespace } = failure;
  const offered =
    namespace !== undefined && isHere
      ? [again(`List in ${cellText(namespace)}`, { ...firstPage, namespace })]
      : [];
  if (failure.hasUntriedKinds && isHere) offered.push(tryAllAction(controller));
  if (failure.replacedSnapshot) return [reopenAction(controller, failure.replacedSnapshot, true)];
  if (failure.mustConnectAgain) return [chooseAction(controller), again('Run again')];
  return [...offered, ...actions[failure.code](), ...settingActions(controller, failure.sentence)];
}

const tryAllAction = (controller: Controller): Action => ({
  text: 'Try all kinds',
  tooltip: "Each forbidden kind leaves a 403 in the cluster's audit log",
  act: () => void controller.lists.tryEveryKind(),
});

/** Offers to enter the user or password that the list lacked. The button connects again, which asks for it. */
function loginActions(controller: Controller, run: Run, { needs }: Failure): readonly Action[] {
  const { source } = run;
  if (!source || isElsewhere(run, controller.store.state.status)) return [];
  if (needs === 'password') return [passwordAction(controller, source, true)];
  if (needs !== 'user') return [];
  return [{ text: 'Enter a user…', act: () => void controller.connect({ source }) }];
}

/** The button that asks for a snapshot's keys, and runs the list again. An etcd has them in its settings. */
export function encryptionActions(controller: Controller, run: Run): readonly Action[] {
  const { store, lists } = controller;
  const { source } = run;
  if (source?.kind !== 'snapshot' || isElsewhere(run, store.state.status)) return [];

  const ask = async (): Promise<void> => {
    const before = store.state.connectionChanges;
    await controller.connect({ source, asksForKeys: true });
    if (store.state.connectionChanges !== before) lists.startAgain();
  };

  return [{ text: 'Choose EncryptionConfiguration…', act: () => void ask() }];
}

async function connectAgain(
  controller: Controller,
  source: SourceId,
  runsAgain: boolean,
): Promise<void> {
  await controller.connect({ source });
  if (runsAgain && controller.store.state.status.state === 'connected') {
    controller.lists.startAgain();
  }
}

/** The button that opens the file that has replaced a snapshot. */
export const reopenAction = (controller: Controller, path: string, runsAgain = false): Action => ({
  text: REOPEN_SNAPSHOT,
  act: () => void connectAgain(controller, { kind: 'snapshot', id: path }, runsAgain),
});

export const passwordAction = (
  controller: Controller,
  source: SourceId,
  runsAgain = false,
): Action => ({
  text: ENTER_PASSWORD,
  act: () => void connectAgain(controller, source, runsAgain),
});

/** The button that opens the setting that a message names, if it names one. */
export function settingActions(controller: Controller, message: string): readonly Action[] {
  const id = settingIn(message);
  if (id === undefined) return [];

  const act = (): void => controller.send('openSetting', { id });
  return [{ text: 'Open setting', act }];
}

export const logAction = (controller: Controller): Action => ({
  text: 'Show log',
  act: () => controller.send('showLog', null),
});

/** The button that switches to another storage root, for a connection whose own holds nothing. */
export const rootAction = (controller: Controller, root: string): Action => ({
  text: `Use ${root}`,
  act: () => void controller.useRoot(root),
});

export const trustAction = (controller: Controller): Action => ({
  text: 'Manage workspace trust',
  act: () => controller.send('manageTrust', null),
});

export const connectAction = (
  controller: Controller,
  { source, name }: Pick<SourceChoice, 'source' | 'name'>,
): Action => ({
  text: `Connect to ${source.kind === 'demo' ? 'demo cluster' : cellText(name)}`,
  act: () => void controller.connect({ source }),
});

const demoAction = (controller: Controller): Action =>
  connectAction(controller, { source: DEMO_CHOICE, name: '' });

export const moreAction = (controller: Controller): Action => ({
  text: 'All connections…',
  act: () => void controller.connect('choose'),
});

export const chooseAction = (controller: Controller): Action => ({
  ...moreAction(controller),
  text: 'Connect…',
});

const etcdAction = (controller: Controller): Action => ({
  text: 'New etcd connection…',
  act: () => void controller.connect('add'),
});

export const addActions = (controller: Controller): readonly Action[] => [
  etcdAction(controller),
  { text: 'Open snapshot…', act: () => void controller.connect('snapshot') },
];

export function connectActions(
  controller: Controller,
  demo = demoAction(controller),
): readonly Action[] {
  const { connections, trusted } = controller.store.state;
  if (!trusted) return [demo, trustAction(controller)];

  // The host sorts them: the one used last, and then a pinned context or the current one.
  const some = connections.filter(({ isCurrent }, index) => index === 0 || isCurrent);
  const named = some.map((choice) => {
    const action = connectAction(controller, choice);
    const isAmbiguous = some.some((other) => other !== choice && other.name === choice.name);
    const text = isAmbiguous ? `${action.text} (${choice.source.kind})` : action.text;
    return { ...action, text, tooltip: cellText(choice.detail) };
  });
  return [
    ...named,
    demo,
    etcdAction(controller),
    { ...moreAction(controller), text: 'Other ways to connect…' },
  ];
}

interface ButtonsProps {
  readonly actions: readonly Action[];
  /** The first action is the primary one. */
  readonly hasPrimary?: boolean;
}

export function Buttons({ actions, hasPrimary = false }: ButtonsProps): VNode {
  return (
    <>
      {actions.map(({ text, tooltip, act }, index) => (
        <Button
          key={text}
          title={tooltip || undefined}
          isPrimary={hasPrimary && index === 0}
          onClick={act}
        >
          {text}
        </Button>
      ))}
    </>
  );
}

export function Actions(props: ButtonsProps): VNode | null {
  return props.actions.length === 0 ? null : (
    <div class="actions">
      <Buttons {...props} />
    </div>
  );
}

interface FailureProps {
  readonly controller: Controller;
  readonly run: Run;
  readonly failure: Failure;
}

const isExpired = ({ code }: Failure): boolean =>
  code === 'expired' || code === 'expiredWithContinue';

/** Says what to do after a 410. Undefined where the failure's own sentence says more. */
function expiryAdvice({ controller, run, failure }: FailureProps): string | undefined {
  // A past run has no buttons, and a snapshot's sentence names the revisions that it has.
  if (!isExpired(failure) || run.past || run.source?.kind === 'snapshot') return undefined;

  const canContinue =
    failure.code === 'expiredWithContinue' && !isElsewhere(run, controller.store.state.status);
  return canContinue
    ? 'Start again: the token has expired. If you continue at the latest revision instead, the pages may be inconsistent.'
    : 'The revision of this list has been compacted, so it can no longer be read. "Start again" lists the latest revision.';
}

function upstreamQuote(run: Run, { sentence, upstream }: Failure): VNode | null {
  if (upstream === undefined || upstream === sentence) return null;

  return (
    <p class="quiet">
      {run.pages.length > 0 ? 'kube-apiserver says: ' : 'An API server would say: '}
      <q>{upstream}</q>
    </p>
  );
}

/** Shows why a list failed, with buttons that help. A past run gets none, since Run is one press away. */
export function FailureView(props: FailureProps): VNode {
  const { controller, run, failure } = props;
  const { status, sentence, key } = failure;
  const advice = expiryAdvice(props);
  const quote = upstreamQuote(run, failure);
  const hasFold = isExpired(failure) && (advice !== undefined || quote !== null);
  return (
    <div class="failure">
      <div>
        <p class="failure-sentence">
          {status !== undefined && <span class="status-code">{status}</span>}
          <span>{advice ?? sentence}</span>
        </p>
        {!hasFold && quote}
        {key !== undefined && !sentence.includes(key) && (
          <p>
            Key <code>{key}</code>
          </p>
        )}
        <Actions actions={run.past ? [] : actionsFor(controller, run, failure)} hasPrimary />
        {hasFold && (
          <details>
            <summary>Full error</summary>
            {advice !== undefined && <p class="quiet">{sentence}</p>}
            {quote}
          </details>
        )}
      </div>
    </div>
  );
}
