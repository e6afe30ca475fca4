import { expect, it, vi } from 'vitest';
import { ReadTurns } from '#lsp/connections/etcd/readTurns';

const { signal } = new AbortController();
const nextTurn = () => new Promise(setImmediate);

/** A read that lasts until the test ends it. */
function heldRead() {
  let end = (): void => undefined;
  const ended = new Promise<void>((resolve) => (end = resolve));
  return { run: vi.fn(() => ended), end };
}

it('holds a sample back until all lists have ended, also one that began later', async () => {
  const turns = new ReadTurns();
  const [first, second, sample] = [heldRead(), heldRead(), heldRead()];
  void turns.list(first.run, signal);
  void turns.sample(sample.run, signal);
  void turns.list(second.run, signal);
  first.end();
  await nextTurn();
  expect(sample.run).not.toHaveBeenCalled();
  second.end();
  await nextTurn();
  expect(sample.run).toHaveBeenCalledOnce();
});

it.each(['ends', 'is cancelled'])('holds a list back until its wait %s', async (how) => {
  const [turns, cancel] = [new ReadTurns(), new AbortController()];
  const [sample, list] = [heldRead(), heldRead()];
  void turns.sample(sample.run, signal);
  void turns.list(list.run, cancel.signal);
  await nextTurn();
  expect(list.run).not.toHaveBeenCalled();
  if (how === 'ends') sample.end();
  else cancel.abort();
  await nextTurn();
  expect(list.run).toHaveBeenCalledOnce();
});
