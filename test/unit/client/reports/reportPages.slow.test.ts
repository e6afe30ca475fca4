import { expect, it, vi } from 'vitest';
import { Uri, type WebviewPanel } from 'vscode';
import type { MetricsSubject } from '#client/reports/metrics/metricsSession';
import { subjectFormat } from '#client/reports/metrics/subjectFormat';
import { ReportPages } from '#client/reports/reportPages';
import { ReportSession } from '#client/reports/reportSession';
import { MAX_STORED_LENGTH } from '#client/reports/storedPage';
import { window } from '#test/vscode/fake';

vi.mock('vscode', () => import('#test/vscode/fake'));

const context = { context: { kind: 'context', id: 'prod' } } as const;
const figures = { pods: 3 };

/** A window with one tab. `last` has the tab's latest message of each kind. */
function openWindow(version = '1') {
  const read = vi.fn((): Promise<object> => Promise.resolve(figures));
  const subjects: MetricsSubject[] = [];
  class Session extends ReportSession<object> {
    refresh(): Promise<void> {
      return this.run('Reading…', async ({ show }) => {
        show(await read());
      });
    }
    protected act(): Promise<void> {
      return Promise.resolve();
    }
  }
  const last: Record<string, Record<string, unknown>> = {};
  const listeners: ((message: unknown) => unknown)[] = [];
  const listening = { dispose: vi.fn() };
  const panel = {
    dispose: vi.fn(),
    onDidDispose: () => listening,
    webview: {
      cspSource: '',
      asWebviewUri: String,
      postMessage: (message: { kind: string }) => (last[message.kind] = message),
      onDidReceiveMessage: (listener: (typeof listeners)[0]) =>
        listeners.push(listener) && listening,
    },
  };
  window.createWebviewPanel.mockReturnValue(panel);
  const pages = new ReportPages<MetricsSubject, object>(
    Uri.file('/extension'),
    'metrics',
    (subject, tab) => {
      subjects.push(subject);
      return new Session('Metrics', tab);
    },
  );
  pages.register(version, subjectFormat);
  const serializer = window.registerWebviewPanelSerializer.mock.lastCall![1];
  const press = (kind: string) => Promise.all(listeners.map((listener) => listener({ kind })));
  const show = async (subject: MetricsSubject): Promise<unknown> => {
    await Promise.all([pages.show(subject), press('ready')]);
    return JSON.parse(JSON.stringify(last['store']?.['page']));
  };
  const restore = async (state: unknown): Promise<void> => {
    await serializer.deserializeWebviewPanel(panel as unknown as WebviewPanel, state);
    await press('ready');
  };
  return { read, subjects, last, panel, press, show, restore };
}

it('brings a page back with its figures and their time, and reads only when asked', async () => {
  const before = openWindow();
  const state = await before.show(context);
  const { read, subjects, last, press, restore } = openWindow();
  await restore(state);
  expect([subjects, last['report'], read.mock.calls]).toEqual([
    [context],
    before.last['report'],
    [],
  ]);
  expect(last['status']).toMatchObject({ outdatedBy: 'reload' });
  await press('refresh');
  expect(last['status']).toEqual({ kind: 'status', state: 'idle', text: '' });
  expect(read).toHaveBeenCalledOnce();
});

it('keeps the figures and their time after a failed refresh, and marks them', async () => {
  const { read, last, press, show } = openWindow();
  await show(context);
  const shown = last['report'];
  read.mockRejectedValueOnce(new Error('No answer'));
  await press('refresh');
  expect(last['report']).toBe(shown);
  expect(last['status']).toMatchObject({ state: 'failed', outdatedBy: 'failure' });
});

it.each([
  ['of another version', '0', figures],
  ['that is too large', '1', { text: 'x'.repeat(MAX_STORED_LENGTH) }],
])('brings a page back without a report %s', async (_, version, report) => {
  const before = openWindow(version);
  before.read.mockResolvedValue(report);
  const state = await before.show(context);
  expect(JSON.stringify(state).length).toBeLessThan(1000);
  const { subjects, last, restore } = openWindow();
  await restore(state);
  expect([subjects, last['report']?.['report']]).toEqual([[context], null]);
  expect(last['status']?.['text']).toMatch(/not kept/);
});

it('does not store pasted text', async () => {
  const pasted = { kind: 'text', name: 'the clipboard', text: 'hunter2' } as const;
  const state = await openWindow().show({ older: [], newer: [pasted] });
  expect(JSON.stringify(state)).not.toContain('hunter2');
  const { last, restore } = openWindow();
  await restore(state);
  expect(last['report']?.['report']).toEqual(figures);
});

const stored = { version: '1', key: 'k', title: '' };
it.each([undefined, 'text', {}, { ...stored, subject: '{' }, { ...stored, subject: '7' }])(
  'closes a tab whose state is %j',
  async (state) => {
    const { panel, subjects, restore } = openWindow();
    await restore(state);
    expect([panel.dispose.mock.calls.length, subjects]).toEqual([1, []]);
  },
);

it('closes a restored tab if its page was opened again meanwhile', async () => {
  const { panel, subjects, show, restore } = openWindow();
  await restore(await show(context));
  expect([panel.dispose.mock.calls.length, subjects.length]).toEqual([1, 1]);
});
