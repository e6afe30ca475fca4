import { expect, it, vi } from 'vitest';
import { copyToClipboard } from '#client/common/statusMessage';
import { window } from '#test/vscode/fake';

vi.mock('vscode', () => import('#test/vscode/fake'));

it.each([
  ['', 'Copied kubectl'],
  ['all pages', 'Copied kubectl. Unlike your list: all pages'],
])('confirms a copy whose difference from the list is "%s"', async (difference, message) => {
  await copyToClipboard('kubectl get pods', 'kubectl', difference);
  expect(window.setStatusBarMessage.mock.lastCall?.[0]).toBe(message);
});
