/** The page "What fills etcd". The extension measures; this page shows the result. */
import { settingIn } from '../../server/protocol/names';
import type {
  StorageUsage,
  UsageAction,
  UsageMessage,
  UsageStatus,
} from '../../server/protocol/usage';
import { h, replaceChildren, setHidden, setText } from '../dom';
import { databaseView } from './databaseView';
import { summaryText } from './texts';
import { UsageGrid } from './usageGrid';

type Command = Extract<UsageAction, { kind: 'command' }>['command'];

class UsagePage {
  private usage: StorageUsage | null = null;
  private isRunning = false;
  private readonly title = h('h1');
  /** One button for both, so that it keeps the focus. */
  private readonly refresh = this.button('Refresh', () => (this.isRunning ? 'cancel' : 'refresh'));
  private readonly readAll = this.button('Read all values…', () => 'readAll');
  private readonly openSetting = this.button('Open setting', () => 'openSetting');
  private readonly progress = h('div', { role: 'progressbar', 'aria-label': 'Measuring' });
  private readonly status = h('p', { role: 'status' });
  private readonly databases = h('div', { class: 'databases' });
  private readonly notes = h('div', { class: 'notes' });
  private readonly grid = new UsageGrid((list) => {
    this.send({ kind: 'list', list });
  });

  constructor(private readonly send: (action: UsageAction) => void) {}

  get elements(): Element[] {
    const header = h('header', {}, this.title, this.openSetting, this.readAll, this.refresh);
    return [header, this.progress, this.status, this.databases, this.grid.element, this.notes];
  }

  receive(message: UsageMessage): void {
    if (message.kind === 'status') this.showStatus(message);
    else this.showReport(message.source, message.usage);
  }

  private showReport(source: string, usage: StorageUsage | null): void {
    this.usage = usage;
    setText(this.title, `What fills etcd: ${source}`);
    if (usage === null) return;
    replaceChildren(this.databases, ...usage.databases.map(databaseView));
    replaceChildren(this.notes, ...usage.notes.map((note) => h('p', {}, note)));
    this.grid.show(usage);
  }

  private showStatus({ state, text }: UsageStatus): void {
    const { usage } = this;
    const hadFocus = [this.readAll, this.openSetting].some((one) => one === document.activeElement);
    this.isRunning = state === 'running';
    setText(this.refresh, this.isRunning ? 'Cancel' : 'Refresh');
    setHidden(this.refresh, false);
    setHidden(this.readAll, this.isRunning || (usage?.total.marginBytes ?? 0) === 0);
    setHidden(this.openSetting, state !== 'failed' || settingIn(text) === undefined);
    if (hadFocus) this.refresh.focus();
    this.progress.className = this.status.className = state;
    // Screen readers wait for the result instead of reading each step.
    this.status.ariaBusy = String(this.isRunning);
    setText(this.status, state === 'idle' && usage ? `${text} ${summaryText(usage)}`.trim() : text);
  }

  private button(label: string, command: () => Command): HTMLButtonElement {
    const button = h('button', { type: 'button', hidden: true }, label);
    button.addEventListener('click', () => {
      this.send({ kind: 'command', command: command() });
    });
    return button;
  }
}

const api = acquireVsCodeApi();
const send = (action: UsageAction): void => {
  api.postMessage(action);
};
const page = new UsagePage(send);
document.querySelector('main')?.append(...page.elements);
window.addEventListener(
  'message',
  ({ data }: MessageEvent<UsageMessage | { kind?: never } | null>) => {
    if (data?.kind !== undefined) page.receive(data);
  },
);
window.addEventListener('keydown', ({ key }) => {
  if (key === 'Escape') send({ kind: 'command', command: 'cancel' });
});
send({ kind: 'command', command: 'ready' });
