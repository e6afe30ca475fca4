/** What all report pages share: the messages, the title, progress with Cancel, and the answer. */
import { render, type ComponentChildren, type FunctionComponent, type VNode } from 'preact';
import { cellText } from '#common/text/escape';
import { utcClock, utcDay } from '#common/text/utcTime';
import { ENTER_PASSWORD, REOPEN_SNAPSHOT } from '#protocol/messages/failure';
import { settingIn } from '#protocol/names';
import type {
  ReportAction,
  ReportMessage,
  ReportStatus,
  StoreMessage,
} from '#protocol/reports/report';

export interface PageProps<Shown, Action = never> {
  readonly title: string;
  readonly report: Shown | null;
  /** When the report was read. */
  readonly readAt?: number | undefined;
  readonly status: ReportStatus;
  readonly isRunning: boolean;
  readonly send: (action: Action | ReportAction) => void;
}

const IDLE: ReportStatus = { kind: 'status', state: 'idle', text: '' };

const UNREADABLE: ReportStatus = { ...IDLE, text: 'Cannot show these figures. Read them again.' };

const OUTDATED_TEXTS = {
  reload: 'before the window was reloaded',
  failure: 'and kept because the latest read failed',
};

export function startPage<Shown, Action>(Page: FunctionComponent<PageProps<Shown, Action>>): void {
  const api = acquireVsCodeApi();
  const send = (action: Action | ReportAction): void => api.postMessage(action);
  let page: PageProps<Shown, Action> = {
    title: '',
    report: null,
    status: IDLE,
    isRunning: false,
    send,
  };
  window.addEventListener(
    'message',
    ({ data }: MessageEvent<ReportMessage<Shown> | StoreMessage | { kind?: never } | null>) => {
      if (data?.kind === undefined) return;

      if (data.kind === 'store') {
        api.setState(data.page);
        return;
      }

      page =
        data.kind === 'status'
          ? { ...page, status: data, isRunning: data.state === 'running' }
          : { ...page, title: data.title, report: data.report, readAt: data.readAt };
      try {
        show(<Page {...page} />);
      } catch (error) {
        // Another build with the same version number may have stored a report of another shape.
        console.error(error);
        show(null);
        show(
          <Page
            {...page}
            report={null}
            status={page.status.state === 'idle' ? UNREADABLE : page.status}
          />,
        );
      }
    },
  );
  window.addEventListener('keydown', ({ key }) => {
    if (key === 'Escape') send({ kind: 'cancel' });
  });
  send({ kind: 'ready' });
}

/** Shows a report outside VS Code, where nothing answers the page's actions. */
export function showSavedPage<Shown, Action>(
  Page: FunctionComponent<PageProps<Shown, Action>>,
  title: string,
  report: Shown,
): void {
  show(<Page title={title} report={report} status={IDLE} isRunning={false} send={() => {}} />);
}

function show(page: VNode | null): void {
  const focused = document.activeElement;
  render(page, document.querySelector('main') ?? document.body);

  // If the focused button has disappeared, a keyboard user needs a new place on the page.
  if (focused instanceof HTMLButtonElement && !focused.checkVisibility()) {
    (document.getElementById('refresh') ?? document.getElementById('answer'))?.focus();
  }
}

/** Says when a report was read, and whether it is outdated. Hidden while a fresh report still grows. */
function ReadTime({ report, readAt, status, isRunning }: PageProps<unknown>): VNode | null {
  const { outdatedBy } = status;
  if (report === null || readAt === undefined || (isRunning && !outdatedBy)) return null;

  const time = `${utcDay(readAt)} ${utcClock(readAt)} UTC`;
  if (!outdatedBy) return <span class="muted">Read at {time}</span>;

  return (
    <span class="outdated">
      Old figures: read at {time}, {OUTDATED_TEXTS[outdatedBy]}
    </span>
  );
}

interface FrameProps {
  readonly page: PageProps<unknown>;
  /** Undefined while there is no report. */
  readonly answer: string | undefined;
  /** A card shows the answer, so only a screen reader needs it here. */
  readonly hasCard?: boolean;
  /** Undefined hides the button. */
  readonly refreshLabel: string | undefined;
  /** Shown in the header, before the refresh button. */
  readonly buttons?: ComponentChildren;
  readonly children?: ComponentChildren;
}

export function Frame(props: FrameProps): VNode {
  const { page, answer, hasCard = false, refreshLabel, buttons, children } = props;
  const { title, status, isRunning, send } = page;
  const { state, text } = status;

  // One button refreshes and cancels, so that it keeps the focus.
  const label = isRunning ? 'Cancel' : refreshLabel;
  const hasAnswer = state === 'idle' && answer !== undefined;
  return (
    <>
      <header>
        <h1>{title}</h1>
        <ReadTime {...page} />
        {state === 'failed' && settingIn(text) !== undefined && (
          <button onClick={() => send({ kind: 'openSetting' })}>Open setting</button>
        )}
        {status.replacedSnapshot !== undefined && (
          <button onClick={() => send({ kind: 'reopenSnapshot' })}>{REOPEN_SNAPSHOT}</button>
        )}
        {status.needsPassword && (
          <button onClick={() => send({ kind: 'enterPassword' })}>{ENTER_PASSWORD}</button>
        )}
        {status.readOther !== undefined && (
          <button onClick={() => send({ kind: 'readOther' })}>{status.readOther}</button>
        )}
        <>{buttons}</>
        {label !== undefined && (
          <button
            key="refresh"
            id="refresh"
            onClick={() => send({ kind: isRunning ? 'cancel' : 'refresh' })}
          >
            {label}
          </button>
        )}
      </header>
      <div role="progressbar" aria-label="Working" class={state} />
      {/* While it is busy, screen readers wait for the result instead of reading each step. */}
      <p id="answer" role="status" tabIndex={-1} class={state} aria-busy={isRunning}>
        {text}
        {hasAnswer && (
          <span class={hasCard ? 'unseen' : undefined}>{`${text && ' '}${cellText(answer)}`}</span>
        )}
      </p>
      {children}
    </>
  );
}
