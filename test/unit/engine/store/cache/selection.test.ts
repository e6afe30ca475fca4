import { expect, it } from 'vitest';
import { CachedItem } from '#engine/store/cache/cachedItem';
import { emptySelection, select, type SelectionOptions } from '#engine/store/cache/selection';
import { listOptions } from '#test/lists/testStore';
import { testDecoder, type TestObject } from '#test/objects/testObjects';

const object: TestObject = { name: 'a', namespace: '', labels: new Map(), fields: new Map() };

function selectFrom(count: number, more: Partial<SelectionOptions<TestObject>>) {
  const items = Array<CachedItem<TestObject>>(count).fill(new CachedItem('/a', object, 1n, 1));
  const selection = emptySelection<TestObject>();
  const options = {
    decoder: testDecoder(),
    predicate: listOptions().predicate,
    limit: 0n,
    clock: { now: () => 0, monotonic: () => 0 },
    signal: undefined,
    onItems: undefined,
    ...more,
  };
  return { selection, done: select(options, items, selection) };
}

it('passes on at most 10,000 objects at once', async () => {
  const sizes: number[] = [];
  await selectFrom(10_001, { onItems: (items) => void sizes.push(items.length) }).done;
  expect(sizes).toEqual([10_000, 1]);
});

it('pauses in a long scan, and stops there if it is cancelled', async () => {
  let ms = 0;
  const clock = { now: () => 0, monotonic: () => (ms += 1000) };
  const whole = selectFrom(200, { clock });
  await whole.done;
  const cancelled = selectFrom(200, { clock, signal: AbortSignal.abort() });
  await expect(cancelled.done).rejects.toMatchObject({ code: 'cancelled' });
  expect([whole.selection.examined, cancelled.selection.examined]).toEqual([200, 64]);
});
