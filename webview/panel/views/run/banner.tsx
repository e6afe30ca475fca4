/** Above the results: the server is gone, a snapshot is damaged, the query is for another source, something failed, or an error was pasted. */
import type { VNode } from 'preact';
import { cellText } from '#common/text/escape';
import { adviceParts, type AdvicePart } from '#protocol/wording/errorAdvice';
import type { Failure } from '#protocol/messages/errors';
import { saysServerGone } from '../../state/serverState';
import { intendedText, isGone } from '../../query/sourceChoices';
import {
  Actions,
  chooseAction,
  connectAction,
  logAction,
  passwordAction,
  reopenAction,
  settingActions,
  type Action,
} from './failure';
import type { ViewProps } from '../view';
import type { PanelState } from '../../state/panelState';

function serverBanner({ state, controller }: ViewProps): VNode | null {
  if (state.server === 'up' || saysServerGone(state)) return null;

  const isGone = state.server === 'gone';
  const again = { text: 'Run again', act: () => controller.lists.startAgain() };
  const log = logAction(controller);
  return (
    <div class="banner">
      <p>
        {isGone
          ? (state.serverFailure?.sentence ?? 'The language server stopped. Restarting…')
          : 'The language server restarted. The rows shown are unchanged.'}
      </p>
      <Actions actions={isGone ? [log] : [again, log]} hasPrimary={!isGone} />
    </div>
  );
}

/** Warns that the open snapshot, or the one that the rows are from, is damaged. Cannot be dismissed. */
function damageBanner({ state: { status, run } }: ViewProps): VNode | null {
  const open = status.state === 'connected' ? status.damage : undefined;
  const texts = [...new Set([run?.damage, open])].filter(Boolean);
  if (texts.length === 0) return null;

  return (
    <section class="banner damage" aria-label="Damaged snapshot">
      {texts.map((text) => (
        <p>
          <span class="dot warning" aria-hidden="true" />
          {text}
        </p>
      ))}
    </section>
  );
}

/** The failure for the banner. Omits a connection error that the empty state already shows. */
function troubleOf({ trouble, status, run, tab, trusted }: PanelState): Failure | null {
  const showsEmptyState = run === null && tab === 'rows' && trusted;
  const isConnectionError =
    status.state === 'disconnected' && status.failure?.sentence === trouble?.sentence;
  const isSaidBelow = showsEmptyState && isConnectionError;
  return isSaidBelow ? null : trouble;
}

function remediesFor(failure: Failure, controller: ViewProps['controller']): readonly Action[] {
  if (failure.replacedSnapshot) return [reopenAction(controller, failure.replacedSnapshot)];
  if (failure.mustConnectAgain) return [chooseAction(controller)];

  const { status } = controller.store.state;
  if (failure.needs === 'password' && status.state === 'connected') {
    return [passwordAction(controller, status.source)];
  }

  return settingActions(controller, failure.sentence);
}

function troubleBanner({ state, controller }: ViewProps): VNode | null {
  const failure = troubleOf(state);
  if (!failure) return null;

  const act = (): void => controller.store.dispatch({ type: 'trouble', failure: null });
  return (
    // Cancelling is not an error.
    <div class={failure.code === 'cancelled' ? 'banner' : 'banner trouble'}>
      <p>{failure.sentence}</p>
      <Actions actions={[...remediesFor(failure, controller), { text: 'Dismiss', act }]} />
    </div>
  );
}

function intendedBanner({ state, controller }: ViewProps): VNode | null {
  const { intended, status } = state;
  if (!intended?.isShown || status.state === 'connecting') return null;

  const other =
    status.state === 'connected'
      ? { text: `Run on "${cellText(status.name)}"`, act: () => controller.lists.runHere() }
      : {
          text: 'Dismiss',
          act: () => controller.store.dispatch({ type: 'intended', intended: null }),
        };
  const connect = isGone(intended.source, state)
    ? chooseAction(controller)
    : connectAction(controller, intended);
  return (
    <div class="banner intended">
      <p>{intendedText(intended, state)}</p>
      <Actions actions={[connect, other]} hasPrimary />
    </div>
  );
}

function errorsBanner({ state: { pastedErrors }, controller }: ViewProps): VNode | null {
  if (pastedErrors.length === 0) return null;

  const act = (): void => controller.store.dispatch({ type: 'pastedErrors', errors: [] });
  const linked = ({ text, command }: AdvicePart): VNode | string =>
    command === undefined ? (
      text
    ) : (
      <button type="button" class="link" onClick={() => controller.send('openPage', { command })}>
        {text}
      </button>
    );
  return (
    <div class="banner pasted-errors">
      <section aria-label="Explained errors" tabIndex={0}>
        {pastedErrors.map(({ summary, meaning, advice }) => (
          <p>
            <strong>{summary}</strong> {meaning}
            <br />
            {adviceParts(advice).map(linked)}
          </p>
        ))}
      </section>
      <Actions actions={[{ text: 'Dismiss', act }]} />
    </div>
  );
}

export function Banners(view: ViewProps): VNode {
  const banners = [serverBanner, damageBanner, intendedBanner, troubleBanner, errorsBanner].map(
    (banner) => banner(view),
  );
  return (
    <div class="banners" hidden={banners.every((banner) => banner === null)}>
      {banners}
    </div>
  );
}

/** Puts the focus on the button that connects to the intended source. */
export function focusBanner(): void {
  // A new button of the library can take the focus at the next frame.
  requestAnimationFrame(() =>
    document.querySelector<HTMLElement>('.intended .actions > *')?.focus(),
  );
}
