import { setImmediate as settle } from 'node:timers/promises';
import { expect, it, vi } from 'vitest';
import { Emitter } from '#client/common/emitter';
import type { LspCaller } from '#client/lsp/lspClient';
import { ClusterProblems } from '#client/objects/clusterProblems';
import type { StatusStore } from '#client/status/statusStore';
import { commands, diagnostics, pick, window } from '#test/vscode/fake';

vi.mock('vscode', () => import('#test/vscode/fake'));

const CHECKED = {
  objects: 3,
  problems: [{ uri: 'etcd-list:/a', level: 'warning', code: 'x', message: 'm', related: [] }],
  gaps: [
    { uri: 'etcd-list:/a', title: 'Service shop/a', state: 'withFinding', text: 'a' },
    { uri: 'etcd-list:/b', title: 'Service shop/b', state: 'unmatched', text: 'b' },
  ],
  notes: ['Not checked: a kind', 'Read 9 objects.'],
};

function setup({
  isLarge = false,
  kind = 'etcd',
  contextNamespace = undefined as string | undefined,
} = {}) {
  const requests: unknown[] = [];
  const request = vi.fn((_: string, params: { isConfirmed: boolean }, _token?: unknown) => {
    requests.push(params);
    return Promise.resolve(isLarge && !params.isConfirmed ? { toRead: 12_000 } : CHECKED);
  });
  const status = { state: 'connected', connectionNumber: 1, source: { kind }, contextNamespace };
  const changed = new Emitter<void>();
  const store = { status, changed } as unknown as StatusStore;
  const objects = { rereadNamed: vi.fn() };
  const problems = new ClusterProblems({ request } as unknown as LspCaller, store, objects);
  return { problems, request, requests, status, changed, objects };
}

it('ends with one line, and keeps the problems until another cluster is connected', async () => {
  const { problems, status, changed } = setup();
  await problems.check();
  expect(window.showInformationMessage.mock.calls.flat()).toEqual([
    'Found 1 problem in 3 stored objects with selectors. Not checked: a kind. Read 9 objects.',
    'Show the other selectors',
  ]);
  await settle();
  expect(window.showQuickPick).not.toHaveBeenCalled();
  expect(diagnostics.get('etcd-list:/a')).toMatchObject([
    { code: { target: { path: '/docs/x@checks.md' } } },
  ]);
  changed.fire();
  expect([...diagnostics.keys()]).toEqual(['etcd-list:/a']);
  status.connectionNumber = 2;
  changed.fire();
  expect(diagnostics.size).toBe(0);
});

it('reads the open objects again, since its problems lead to them', async () => {
  const { problems, objects } = setup();
  await problems.check();
  expect(objects.rereadNamed).toHaveBeenCalledOnce();
});

it('lists the other selectors, unmatched ones first, and opens the object of the chosen one', async () => {
  window.showInformationMessage.mockResolvedValue('Show the other selectors');
  pick('Service');
  await setup().problems.check();
  await expect
    .poll(() => commands.executeCommand.mock.lastCall)
    .toMatchObject(['vscode.open', { path: '/b' }]);
});

it.each([
  ['Read', 2, 1],
  [undefined, 1, 0],
])('reads a large cluster only if the answer is Read: %s', async (answer, sent, shown) => {
  window.showWarningMessage.mockResolvedValue(answer);
  const { problems, requests } = setup({ isLarge: true });
  await problems.check();
  expect(window.showWarningMessage.mock.calls[0]?.[0]).toContain('12,000 objects');
  expect([requests.length, diagnostics.size]).toEqual([sent, shown]);
});

it.each([
  ['shop', 'shop', ['shop']],
  ['shop', '', ['']],
  [undefined, ' team-a ', ['team-a']],
  ['shop', undefined, []],
])("offers the context's namespace %s, and follows the answer %j", async (own, typed, checked) => {
  window.showInputBox.mockResolvedValue(typed);
  const { problems, requests } = setup({ kind: 'context', contextNamespace: own });
  await problems.check();
  expect(requests).toMatchObject(checked.map((namespace) => ({ namespace, isConfirmed: false })));

  const [box] = window.showInputBox.mock.calls[0] ?? [];
  expect(box?.value).toBe(own ?? '');
  const refusedTexts = ['', 'a', ' a-1 ', 'a,b', 'a/b'].filter(
    (text) => box?.validateInput?.(text) !== undefined,
  );
  expect(refusedTexts).toEqual(['a,b', 'a/b']);
});

it('can be cancelled from its start, and keeps no problems of the last check', async () => {
  const { problems, request } = setup();
  await problems.check();
  request.mockRejectedValue(new Error('No answer.'));
  await expect(problems.check()).rejects.toThrow('No answer.');
  expect(window.withProgress.mock.lastCall?.[0]).toMatchObject({ cancellable: true });
  expect(request.mock.lastCall?.[2]).toHaveProperty('onCancellationRequested');
  expect(diagnostics.size).toBe(0);
});

it('keeps its handle, shows nothing and says so if the connection changes', async () => {
  window.showWarningMessage.mockResolvedValue('Read');
  const { problems, requests, status } = setup({ isLarge: true });
  vi.spyOn(status, 'connectionNumber', 'get').mockImplementation(() => 1 + requests.length);
  await expect(problems.check()).rejects.toThrow('The connection changed');
  expect(requests).toMatchObject([{ handle: { number: 1 } }, { handle: { number: 1 } }]);
  expect(diagnostics.size).toBe(0);
});

it('ends with a warning if the snapshot is damaged', async () => {
  const { problems, status } = setup();
  Object.assign(status, { damage: 'It is damaged.' });
  await problems.check();
  expect(window.showInformationMessage).not.toHaveBeenCalled();
  expect(window.showWarningMessage.mock.calls[0]?.[0]).toMatch(/^It is damaged\. Found 1 problem/);
});
