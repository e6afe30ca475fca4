import { beforeEach, expect, it, vi } from 'vitest';
import { openCountingQuery } from '#client/audit/countingQuery';

const mocks = vi.hoisted(() => ({
  showQuickPick: vi.fn(),
  showOpenDialog: vi.fn(),
  showWarningMessage: vi.fn(),
  showTextDocument: vi.fn(),
  openTextDocument: vi.fn(),
  request: vi.fn(),
}));
vi.mock('vscode', () => ({ window: mocks, workspace: mocks }));

beforeEach(() => {
  vi.resetAllMocks();
  mocks.request.mockImplementation((_, params) => ({
    text: JSON.stringify(params),
    warning: null,
  }));
  mocks.openTextDocument.mockImplementation((options: unknown) => options);
});

it('opens the query of a log service without asking for files', async () => {
  mocks.showQuickPick.mockResolvedValue({ engine: 'kql' });
  await openCountingQuery(mocks);
  expect(mocks.showOpenDialog).not.toHaveBeenCalled();
  expect(mocks.showTextDocument.mock.calls).toEqual([
    [{ content: '{"engine":"kql","files":null}', language: 'plaintext' }],
  ]);
});

it('opens the query for DuckDB only once logs are selected', async () => {
  mocks.showQuickPick.mockResolvedValue({ engine: 'duckdb' });
  await openCountingQuery(mocks);
  mocks.showOpenDialog.mockResolvedValue([{ fsPath: '/logs/a.gz' }]);
  await openCountingQuery(mocks);
  expect(mocks.showTextDocument.mock.calls).toEqual([
    [{ content: '{"engine":"duckdb","files":["/logs/a.gz"]}', language: 'sql' }],
  ]);
  expect(mocks.showWarningMessage).not.toHaveBeenCalled();
});

it('opens the query and shows the warning about the form of the logs', async () => {
  mocks.showQuickPick.mockResolvedValue({ engine: 'duckdb' });
  mocks.showOpenDialog.mockResolvedValue([{ fsPath: '/logs/a.csv' }]);
  mocks.request.mockResolvedValue({ text: 'SELECT', warning: 'found no file.' });
  await openCountingQuery(mocks);
  expect(mocks.showTextDocument).toHaveBeenCalledOnce();
  expect(mocks.showWarningMessage.mock.calls).toEqual([['Found no file.']]);
});
