import { expect, it, vi } from 'vitest';
import { showRecovery } from '#client/objects/showRecovery';
import type { RecoveryDocument } from '#protocol/messages/historyParams';
import { pick, window } from '#test/vscode/fake';
import { handle } from '../support';

vi.mock('vscode', () => import('#test/vscode/fake'));

const opened = { key: '2f61', revision: 0 };

/** The server gives these answers in turn, with the texts "1", "2" and so on. Returns the requests. */
async function run(row: unknown, ...answers: Partial<RecoveryDocument>[]): Promise<unknown[]> {
  const request = vi.fn();
  for (const [index, answer] of answers.entries()) {
    const plain = { text: `${index + 1}`, lacksSecrets: false, toReplay: 0 };
    request.mockResolvedValueOnce({ ...plain, ...answer });
  }
  await showRecovery({ request }, { recoverySubject: () => ({ ...opened, handle }) }, row, handle);
  return request.mock.calls.map(([, params]: unknown[]) => params);
}

const shop = { kind: 'namespace', resource: 'pods', namespace: 'shop' };

it('opens a deleted object as unsaved YAML, without a question', async () => {
  const deleted = { key: '2f', revision: 7 };
  const earlier = { ...handle, number: 0 };
  expect(await run({ recovery: { ...deleted, handle: earlier } }, {})).toEqual([
    { handle: earlier, subject: deleted, confirmed: false, showSecrets: false },
  ]);
  expect(window.showTextDocument.mock.calls).toEqual([[{ language: 'yaml', content: '1' }]]);
  expect([window.showWarningMessage.mock.calls, window.showQuickPick.mock.calls]).toEqual([[], []]);
});

it('replays and includes Secrets once the user agrees, on the same connection', async () => {
  window.showWarningMessage.mockResolvedValue('Search');
  pick('Include Secrets');
  const subject = { namespace: 'shop' };
  expect(await run(shop, { toReplay: 9000 }, { lacksSecrets: true }, {})).toEqual([
    { handle, subject, confirmed: false, showSecrets: false },
    { handle, subject, confirmed: true, showSecrets: false },
    { handle, subject, confirmed: true, showSecrets: true },
  ]);
  expect(window.showWarningMessage.mock.calls[0]?.[0]).toContain('9,000 revisions');
  expect(window.showTextDocument.mock.calls).toMatchObject([[{ content: '3' }]]);
});

it.each([
  ['Show revision 7', [{ namespace: 'shop' }, { namespace: 'shop', revision: 7 }]],
  [undefined, [{ namespace: 'shop' }]],
])('offers the revision of a namespace that was made again: %s', async (answer, subjects) => {
  window.showWarningMessage.mockResolvedValue(answer);
  const requests = await run(shop, { earlier: { revision: 7, reason: 'Made again.' } }, {});
  expect(requests).toMatchObject(subjects.map((subject) => ({ subject })));
  expect(window.showTextDocument.mock.calls).toHaveLength(subjects.length);
});

it('opens the incomplete recovery if the user declines both', async () => {
  pick('Leave Secrets out');
  expect(await run(shop, { toReplay: 9000, lacksSecrets: true })).toHaveLength(1);
  expect(window.showTextDocument.mock.calls).toMatchObject([[{ content: '1' }]]);
});

it('opens nothing if the user dismisses the question about Secrets', async () => {
  expect(await run(shop, { lacksSecrets: true })).toHaveLength(1);
  expect(window.showTextDocument).not.toHaveBeenCalled();
});

it.each([undefined, 'etcd-list:/a.yaml'])(
  'recovers the open object for the argument %j',
  async (argument) => {
    expect(await run(argument, {})).toMatchObject([{ subject: opened }]);
  },
);

it.each([null, { label: 'Refresh' }])('refuses the argument %j', async (row) => {
  await expect(run(row)).rejects.toThrow('Choose an object or a namespace.');
});
