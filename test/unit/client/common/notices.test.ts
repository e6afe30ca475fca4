import { readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import * as notices from '#client/common/notices';
import { commands, QuickInputButtons, window } from '#test/vscode/fake';

vi.mock('vscode', () => import('#test/vscode/fake'));

const evil = 'There is no object /registry/[x](command:evil) now.';
const harmless = 'There is no object /registry/[x] (command:evil) now.';
/** The syntax that VS Code renders as a link in a notification. */
const link = /\[[^\]]+\]\(\s*(?:command|https?|file):/i;

it('opens a text prompt after VS Code has given the focus back to a page', async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const focusPage = vi.fn();
  setTimeout(focusPage, 50);
  const answer = notices.askText({ title: 'New etcd connection', prompt: 'Name' });
  await vi.runAllTimersAsync();
  await answer;
  expect(window.showInputBox).toHaveBeenCalledAfter(focusPage);
});

describe('a password prompt', () => {
  function ask(problem?: (text: string) => string | undefined, canGoBack = false) {
    const on = () => vi.fn<(listener: () => void) => void>();
    const box = {
      value: 'typed',
      focused: 0,
      validationMessage: undefined,
      set valueSelection(_: unknown) {
        this.focused++;
      },
      onDidAccept: on(),
      onDidHide: on(),
      onDidChangeValue: on(),
      onDidTriggerButton: on(),
      show: vi.fn(),
      dispose: vi.fn(),
    };
    window.createInputBox.mockReturnValueOnce(box);
    const answer = notices.askText({
      title: '',
      prompt: evil,
      password: true,
      ...(canGoBack && { canGoBack }),
      ...(problem && { problem }),
    });
    return { box, answer, accept: box.onDidAccept.mock.calls[0]![0] };
  }

  beforeEach(() => {
    vi.useFakeTimers();
    return () => vi.useRealTimers();
  });

  it('is dismissed by its Back button', async () => {
    const { box, answer } = ask(undefined, true);
    expect(box).toHaveProperty('buttons', [QuickInputButtons.Back]);
    box.onDidTriggerButton.mock.calls[0]![0]();
    expect(await answer).toBeUndefined();
  });

  it('takes the focus back until it is answered', async () => {
    const { box, answer, accept } = ask();
    vi.advanceTimersByTime(170);
    accept();
    vi.advanceTimersByTime(60_000);
    expect(await answer).toBe('typed');
    expect(box).toMatchObject({ focused: 3, password: true, prompt: harmless });
  });

  it('lets the user leave after a while', () => {
    const { box } = ask();
    vi.advanceTimersByTime(60_000);
    // The 40th turn is due at the same moment as the end.
    expect(box.focused).toBeOneOf([39, 40]);
  });

  it('stays open on a text that is not valid', () => {
    const { box, accept } = ask(() => 'Paste a command.');
    accept();
    expect(box.validationMessage).toBe('Paste a command.');
    expect(box.dispose).not.toHaveBeenCalled();
  });
});

describe('notices', () => {
  it.each(['[x](command:y)', '[x]](command:y)', '[[x](command:y)](command:z)', '](](command:x)'])(
    'breaks the link in %s',
    (text) => {
      expect(notices.notificationText(text)).not.toMatch(link);
      expect(notices.notificationText(text)).not.toContain('](');
      expect(notices.notificationText(text).replaceAll(' ', '')).toBe(text);
    },
  );

  it('breaks links in every kind of message, and keeps the actions', async () => {
    window.showErrorMessage.mockResolvedValue('b');
    expect(await notices.showError(evil, 'a', 'b')).toBe('b');
    await notices.showWarning(evil, 'a');
    await notices.showInformation(evil);
    expect(window.showErrorMessage).toHaveBeenCalledWith(harmless, 'a', 'b');
    expect(window.showWarningMessage).toHaveBeenCalledWith(harmless, 'a');
    expect(window.showInformationMessage).toHaveBeenCalledWith(harmless);
    window.showWarningMessage.mockResolvedValue('Yes');
    expect(await notices.confirmed(evil, 'Yes')).toBe(true);
    expect(window.showWarningMessage).toHaveBeenLastCalledWith(harmless, { modal: true }, 'Yes');
  });

  it.each(['showInformation', 'showWarning', 'showError'] as const)(
    '%s offers to open the setting that the text names',
    async (show) => {
      const text = 'Change etcdList.metrics.port.';
      window[`${show}Message`].mockResolvedValueOnce('Open setting');
      expect(await notices[show](text, 'a')).toBeUndefined();
      expect(window[`${show}Message`]).toHaveBeenCalledWith(text, 'Open setting', 'a');
      expect(commands.executeCommand).toHaveBeenCalledWith(
        'workbench.action.openSettings',
        '@id:etcdList.metrics.port',
      );
    },
  );

  it('breaks links in cancellable progress notifications', async () => {
    const [report, token] = [vi.fn(), {}];
    window.withProgress.mockImplementation((_, work) => work({ report }, token));
    const tokens: unknown[] = [];
    await notices.showProgress(evil, (shown) => {
      tokens.push(shown.token);
      shown.report(evil);
      return Promise.resolve();
    });
    const [how] = window.withProgress.mock.calls[0] ?? [];
    expect(how).toEqual({ location: 15, title: harmless, cancellable: true });
    expect(report.mock.calls).toEqual([[{ message: harmless }]]);
    expect(tokens).toEqual([token]);
  });

  it('breaks links in input prompts and validation messages', async () => {
    const problem = (text: string) => (text === '' ? undefined : text);
    await notices.askText({ title: 't', prompt: evil, problem });
    const [box] = window.showInputBox.mock.calls[0] ?? [];
    expect(box).toMatchObject({ title: 't', prompt: harmless, ignoreFocusOut: true });
    expect(box?.validateInput?.(evil)).toBe(harmless);
    expect(box?.validateInput?.('')).toBeUndefined();
  });
});

it('the extension shows messages only through the notices module', () => {
  const root = resolve(import.meta.dirname, '../../../../client');
  const files = readdirSync(root, { recursive: true, encoding: 'utf8' })
    .map((file) => file.replaceAll('\\', '/'))
    .filter((file) => file.endsWith('.ts'));
  const calls =
    /\b(?:show(?:Information|Warning|Error)Message|showInputBox|createInputBox|createQuickPick|withProgress)\b/;
  const found = files.filter((file) => calls.test(readFileSync(join(root, file), 'utf8')));
  expect(found).toEqual(['common/notices.ts']);
  // A quick pick does not render links in its labels.
  const picks = files.filter((file) =>
    /showQuickPick/.test(readFileSync(join(root, file), 'utf8')),
  );
  expect(picks.sort()).toEqual([
    'connections/choices.ts',
    'connections/fieldPrompts.ts',
    'connections/importPrompts.ts',
    'language/pickGap.ts',
    'objects/showRecovery.ts',
    'queries/choices.ts',
    'reports/audit/auditPages.ts',
    'reports/audit/auditSession.ts',
    'reports/audit/countingQuery.ts',
    'reports/metrics/choice.ts',
    'status/runFromMenu.ts',
    'terminal/kubectlTerminal.ts',
    'workbench.ts',
  ]);
});
