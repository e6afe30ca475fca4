import { expect, it, vi } from 'vitest';
import { LargeReads } from '#client/common/largeReads';
import { window } from '#test/vscode/fake';
import { handle } from '../support';

vi.mock('vscode', () => import('#test/vscode/fake'));

it('asks once for each connection and resource, and again after a no', async () => {
  let open = handle;
  const reads = new LargeReads(vi.fn());
  const ask = async (resource: string, answer?: string) => {
    window.showWarningMessage.mockReset().mockResolvedValue(answer);
    const isAgreed = await reads.confirm({ text: 'Read 52 MB?', resource, handle: open });
    return { isAgreed, prompts: window.showWarningMessage.mock.calls.length };
  };
  expect(await ask('pods')).toEqual({ isAgreed: false, prompts: 1 });
  expect(await ask('pods', 'Read everything')).toEqual({ isAgreed: true, prompts: 1 });
  expect(await ask('pods ')).toEqual({ isAgreed: true, prompts: 0 });
  expect(await ask('secrets')).toEqual({ isAgreed: false, prompts: 1 });
  open = { ...handle, number: 2 };
  expect(await ask('pods')).toEqual({ isAgreed: false, prompts: 1 });
});

it('remembers a yes to the rest of a run as well', async () => {
  const reads = new LargeReads(vi.fn());
  const read = { text: 'Read the rest?', resource: 'pods', handle };
  window.showWarningMessage.mockResolvedValueOnce('Read the rest');
  expect(await reads.confirm({ ...read, isRest: true })).toBe(true);
  expect(await reads.confirm(read)).toBe(true);
});

it('calls every kind as the panel does, and says that Cancel keeps the rows', async () => {
  const read = { text: 'Read the rest?', resource: '/registry/', handle, isRest: true };
  window.showWarningMessage.mockReset();
  await new LargeReads(vi.fn()).confirm(read);
  expect(window.showWarningMessage.mock.calls[0]?.[0]).toMatch(
    /asked again for all kinds on this connection\. If you cancel, you keep the rows/,
  );
});

it('asks each time before a watch cache is filled', async () => {
  const reads = new LargeReads(vi.fn());
  const read = { text: 'Fill it?', resource: 'pods', handle, fillsCache: true };
  window.showWarningMessage.mockResolvedValueOnce('Fill the watch cache');
  expect(await reads.confirm(read)).toBe(true);
  window.showWarningMessage.mockResolvedValueOnce(undefined);
  expect(await reads.confirm(read)).toBe(false);
});

it('calls afterDialog only when it has shown a dialog', async () => {
  const afterDialog = vi.fn();
  const reads = new LargeReads(afterDialog);
  for (const answer of [undefined, 'Read everything', 'not asked']) {
    window.showWarningMessage.mockResolvedValue(answer);
    await reads.confirm({ text: 'Read 52 MB?', resource: 'pods', handle });
  }
  expect(afterDialog).toHaveBeenCalledTimes(2);
});
