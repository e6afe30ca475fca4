import { beforeEach, expect, it, vi } from 'vitest';
import { LoginNotifications } from '#client/lsp/loginNotices';
import { window } from '#test/vscode/fake';

vi.mock('vscode', () => import('#test/vscode/fake'));

const report = vi.fn();
const onCancellationRequested = vi.fn<(listener: () => void) => void>();
const login = { id: 7, name: 'prod', message: 'Enter X1', hasEnded: false };

beforeEach(() => {
  window.withProgress.mockImplementation((_, work) =>
    work({ report }, { onCancellationRequested }),
  );
});

it('shows the messages of a login as text in one notification, until it ends', async () => {
  const notices = new LoginNotifications(vi.fn());
  await notices.update(login);
  await notices.update({ ...login, message: '[x](command:y)' });
  expect(window.withProgress).toHaveBeenCalledExactlyOnceWith(
    { location: 15, title: 'Logging in to "prod"', cancellable: true },
    expect.anything(),
  );
  expect(report.mock.calls).toEqual([[{ message: 'Enter X1' }], [{ message: '[x] (command:y)' }]]);
  await notices.update({ ...login, hasEnded: true });
  await expect(window.withProgress.mock.results[0]?.value).resolves.toBeUndefined();
});

it('passes Cancel on, and closes when the language server ends', async () => {
  const cancel = vi.fn();
  const notices = new LoginNotifications(cancel);
  await notices.update(login);
  onCancellationRequested.mock.calls[0]?.[0]();
  expect(cancel).toHaveBeenCalledExactlyOnceWith(7);
  await notices.closeAll();
  await expect(window.withProgress.mock.results[0]?.value).resolves.toBeUndefined();
});
