import { expect, it, vi } from 'vitest';
import { LargeReads } from '#client/common/largeReads';
import { window } from '#test/vscode/fake';
import { handle } from '../support';

vi.mock('vscode', () => import('#test/vscode/fake'));

it('asks once for each connection and resource, and again after a no', async () => {
  let open = handle;
  const reads = new LargeReads();
  const ask = async (resource: string, answer?: string) => {
    window.showWarningMessage.mockReset().mockResolvedValue(answer);
    const isAgreed = await reads.confirm('Read 52 MB?', resource, open);
    return { isAgreed, prompts: window.showWarningMessage.mock.calls.length };
  };
  expect(await ask('pods')).toEqual({ isAgreed: false, prompts: 1 });
  expect(await ask('pods', 'Read everything')).toEqual({ isAgreed: true, prompts: 1 });
  expect(await ask('pods ')).toEqual({ isAgreed: true, prompts: 0 });
  expect(await ask('secrets')).toEqual({ isAgreed: false, prompts: 1 });
  open = { ...handle, number: 2 };
  expect(await ask('pods')).toEqual({ isAgreed: false, prompts: 1 });
});

it('calls afterDialog only when it has shown a dialog', async () => {
  const reads = new LargeReads();
  const afterDialog = vi.fn();
  for (const answer of [undefined, 'Read everything', 'not asked']) {
    window.showWarningMessage.mockResolvedValue(answer);
    await reads.confirm('Read 52 MB?', 'pods', handle, afterDialog);
  }
  expect(afterDialog).toHaveBeenCalledTimes(2);
});
