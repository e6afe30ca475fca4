import { beforeEach, expect, it, vi, type Mock } from 'vitest';
import { SettingsReader } from '#client/settings/settings';
import { eventually } from '../../../support/eventually';

interface Mocked {
  values: Record<string, unknown>;
  readonly showWarningMessage: Mock<(text: string, ...actions: string[]) => Promise<unknown>>;
}

const vscode = vi.hoisted((): Mocked => ({ values: {}, showWarningMessage: vi.fn() }));

vi.mock('vscode', () => ({
  ProgressLocation: {},
  commands: { executeCommand: () => undefined },
  window: { showWarningMessage: vscode.showWarningMessage },
  workspace: {
    getConfiguration: () => ({
      get: (name: string) => vscode.values[name],
      inspect: (name: string) => vscode.values[name],
    }),
  },
}));

const log = { warn: vi.fn<(text: string) => void>(), show: vi.fn<() => void>() };

beforeEach(() => {
  vi.clearAllMocks();
  vscode.showWarningMessage.mockResolvedValue(undefined);
});

it.each([
  [{ globalValue: { 'vs-kubernetes.kubeconfig': '/a' } }, '/a'],
  [{ globalValue: { kubeconfig: '/a' }, workspaceValue: { kubeconfig: '/b' } }, '/a'],
  [{ workspaceValue: { 'vs-kubernetes.kubeconfig': '/b' } }, undefined],
  [{ globalValue: { 'vs-kubernetes.kubeconfig': 7 } }, undefined],
])("takes the kubeconfig of Kubernetes Tools only from the user's settings: %j", (value, path) => {
  vscode.values = { 'vs-kubernetes': value };
  expect(new SettingsReader(log).toolsKubeconfig()).toBe(path);
});

it('shows the first invalid setting and logs all of them, once', async () => {
  vscode.values = { byteBudgetMiB: 'lots', deadlineSeconds: 0, rangeStream: 'yes' };
  vscode.showWarningMessage.mockResolvedValue('Show log');
  const settings = new SettingsReader(log);
  settings.read();
  settings.read();
  expect(log.warn.mock.calls.map(([text]) => text)).toEqual([
    expect.stringContaining('etcdList.rangeStream must be'),
    expect.stringContaining('etcdList.byteBudgetMiB must be'),
    expect.stringContaining('etcdList.deadlineSeconds must be'),
  ]);
  expect(vscode.showWarningMessage.mock.calls).toEqual([
    [expect.stringContaining('(2 more in the log'), 'Open setting', 'Show log'],
  ]);
  await eventually(() => {
    expect(log.show).toHaveBeenCalledTimes(1);
  });
});

it('warns again when a later error changes and the first stays the same', () => {
  vscode.values = { rangeStream: 'yes', byteBudgetMiB: 'lots' };
  const settings = new SettingsReader(log);
  settings.read();
  vscode.values = { rangeStream: 'yes', deadlineSeconds: 0 };
  settings.read();
  expect(vscode.showWarningMessage).toHaveBeenCalledTimes(2);
});

it('logs at most 100 errors', () => {
  vscode.values = { connections: Array.from({ length: 10_000 }, () => 7) };
  new SettingsReader(log).read();
  expect(log.warn).toHaveBeenCalledTimes(101);
  expect(log.warn.mock.lastCall?.[0]).toContain('9900 more');
});
