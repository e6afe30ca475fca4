import { expect, it, vi } from 'vitest';
import { saveFile } from '#client/common/saveFile';
import { Uri, window, workspace } from '#test/vscode/fake';

vi.mock('vscode', () => import('#test/vscode/fake'));

it('suggests a file name without slashes or colons, and writes where the user chooses', async () => {
  const chosen = Uri.file('/reports/pods.csv');
  window.showSaveDialog.mockResolvedValue(chosen);
  expect(await saveFile('etcd:2379/web\\pods.csv', 'text', {})).toBe(true);
  const options = window.showSaveDialog.mock.lastCall?.[0];
  expect(options).toHaveProperty(
    'defaultUri.path',
    expect.stringContaining('etcd-2379-web-pods.csv'),
  );
  expect(workspace.fs.writeFile).toHaveBeenCalledWith(chosen, new TextEncoder().encode('text'));
});
