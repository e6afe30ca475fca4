import { expect, it, vi } from 'vitest';
import { SettingsReader } from '#client/settings/settings';
import { window, workspace } from '#test/vscode/fake';

vi.mock('vscode', () => import('#test/vscode/fake'));

const log = { warn: vi.fn<(text: string) => void>(), show: vi.fn<() => void>() };

function configure(values: Record<string, unknown>): void {
  const get = (name: string) => values[name];
  workspace.getConfiguration.mockReturnValue({ get, inspect: get });
}

it.each([
  [{ globalValue: { 'vs-kubernetes.kubeconfig': '/a' } }, '/a'],
  [{ globalValue: { kubeconfig: '/a' }, workspaceValue: { kubeconfig: '/b' } }, '/a'],
  [{ workspaceValue: { 'vs-kubernetes.kubeconfig': '/b' } }, undefined],
  [{ globalValue: { 'vs-kubernetes.kubeconfig': 7 } }, undefined],
])("takes the kubeconfig of Kubernetes Tools only from the user's settings: %j", (value, path) => {
  configure({ 'vs-kubernetes': value });
  expect(new SettingsReader(log).toolsKubeconfig()).toBe(path);
});

it('shows the first invalid setting and logs all of them, once', async () => {
  configure({ byteBudgetMiB: 'lots', deadlineSeconds: 0, rangeStream: 'yes' });
  window.showWarningMessage.mockResolvedValue('Show log');
  const settings = new SettingsReader(log);
  settings.read();
  settings.read();
  expect(log.warn.mock.calls.map(([text]) => text)).toEqual([
    expect.stringContaining('etcdList.rangeStream must be'),
    expect.stringContaining('etcdList.byteBudgetMiB must be'),
    expect.stringContaining('etcdList.deadlineSeconds must be'),
  ]);
  expect(window.showWarningMessage.mock.calls).toEqual([
    [expect.stringContaining('(2 more in the log'), 'Open setting', 'Show log'],
  ]);
  await expect.poll(() => log.show).toHaveBeenCalledTimes(1);
});

it('warns again when a later error changes and the first stays the same', () => {
  configure({ rangeStream: 'yes', byteBudgetMiB: 'lots' });
  const settings = new SettingsReader(log);
  settings.read();
  configure({ rangeStream: 'yes', deadlineSeconds: 0 });
  settings.read();
  expect(window.showWarningMessage).toHaveBeenCalledTimes(2);
});

it('logs at most 100 errors', () => {
  configure({ connections: Array.from({ length: 10_000 }, () => 7) });
  new SettingsReader(log).read();
  expect(log.warn).toHaveBeenCalledTimes(101);
  expect(log.warn.mock.lastCall?.[0]).toContain('9900 more');
});
