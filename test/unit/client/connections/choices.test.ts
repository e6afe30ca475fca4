import { expect, it, vi } from 'vitest';
import { chooseConnection } from '#client/connections/choices';
import { commands, pick, window } from '#test/vscode/fake';

vi.mock('vscode', () => import('#test/vscode/fake'));

it('shows the detail of each source and escapes icon syntax', async () => {
  window.showQuickPick.mockImplementation(async (items) => (await items)[1]);
  const choice = await chooseConnection([
    {
      source: { kind: 'etcd', id: 'prod' },
      name: 'prod',
      detail: 'https://10.0.0.1:2379, 10.0.0.2:2379',
    },
    { source: { kind: 'context', id: 'c' }, name: '$(x)', detail: '$(y):1' },
  ]);
  expect(choice).toEqual({ kind: 'context', id: 'c' });
  const [offered, options] = window.showQuickPick.mock.calls[0] ?? [];
  const items = (await offered) ?? [];
  expect(items.slice(0, 2).map(({ label, description }) => [label, description])).toEqual([
    ['prod', 'https://10.0.0.1:2379, 10.0.0.2:2379'],
    ['$ (x)', '$ (y):1'],
  ]);
  expect(options).toMatchObject({ matchOnDescription: true });
});

it('marks the current context', async () => {
  window.showQuickPick.mockResolvedValue(undefined);
  const source = { kind: 'context', id: 'c' } as const;
  await chooseConnection([{ source, name: 'c', detail: 'kubeconfig context', isCurrent: true }]);
  const items = await window.showQuickPick.mock.lastCall?.[0];
  expect(items?.[0]?.description).toBe('current · kubeconfig context');
});

it.each([
  ['New etcd connection…', 'etcdList.addConnection'],
  ['Open etcd snapshot…', 'etcdList.openSnapshot'],
  ['Import connection…', 'etcdList.importConnection'],
  ['Look for contexts again', 'etcdList.listContext'],
  ['Open kubeconfig…', 'etcdList.openKubeconfig'],
  ['Remove kubeconfig…', 'etcdList.removeKubeconfig'],
])('runs the command of "%s"', async (row, command) => {
  pick(row);
  expect(await chooseConnection([], true)).toBeUndefined();
  expect(commands.executeCommand).toHaveBeenLastCalledWith(command);
});
