import { beforeEach, expect, it, vi } from 'vitest';
import { openCountingQuery } from '#client/reports/audit/countingQuery';
import { window } from '#test/vscode/fake';

vi.mock('vscode', () => import('#test/vscode/fake'));

const request = vi.fn();

beforeEach(() => {
  request.mockImplementation((_, params) => ({
    text: JSON.stringify(params),
    warning: null,
  }));
});

it('opens the query of a log service without asking for files', async () => {
  window.showQuickPick.mockResolvedValue({ engine: 'kql' });
  await openCountingQuery({ request });
  expect(window.showOpenDialog).not.toHaveBeenCalled();
  expect(window.showTextDocument.mock.calls).toEqual([
    [{ content: '{"engine":"kql","files":null}', language: 'plaintext' }],
  ]);
});

it('opens the query for DuckDB only once logs are selected', async () => {
  window.showQuickPick.mockResolvedValue({ engine: 'duckdb' });
  await openCountingQuery({ request });
  window.showOpenDialog.mockResolvedValue([{ fsPath: '/logs/a.gz' }]);
  await openCountingQuery({ request });
  expect(window.showTextDocument.mock.calls).toEqual([
    [{ content: '{"engine":"duckdb","files":["/logs/a.gz"]}', language: 'sql' }],
  ]);
  expect(window.showWarningMessage).not.toHaveBeenCalled();
});

it('opens the query and shows the warning about the form of the logs', async () => {
  window.showQuickPick.mockResolvedValue({ engine: 'duckdb' });
  window.showOpenDialog.mockResolvedValue([{ fsPath: '/logs/a.csv' }]);
  request.mockResolvedValue({ text: 'SELECT', warning: 'found no file.' });
  await openCountingQuery({ request });
  expect(window.showTextDocument).toHaveBeenCalledOnce();
  expect(window.showWarningMessage.mock.calls).toEqual([['Found no file.']]);
});
