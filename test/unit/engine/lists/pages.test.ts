import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { readPages, type PageStore } from '#engine/lists/pages';
import type { ListOptions } from '#engine/store/interfaces';

/** Reads two pages of two objects, which arrive one at a time. Returns the order of events. */
async function eventsOf(overlaps: boolean, isSlow = false, size = 1): Promise<string[]> {
  const events: string[] = [];
  const store: PageStore<string> = {
    async getList({ predicate }, hooks) {
      const isFirst = predicate.continueToken === '';
      for (const object of isFirst ? ['a', 'b'] : ['c', 'd']) {
        events.push(`read ${object}`);
        await hooks?.onItems?.([{ object, key: Buffer.from(object), modRevision: 1n, size }]);
      }
      const end = { continueToken: isFirst ? 'next' : '', remainingItemCount: null };
      return { ...end, items: [], resourceVersion: 1n, unreadable: [], lastKey: undefined };
    },
  };
  const options = { predicate: { limit: 2n, continueToken: '' } } as ListOptions;
  const list = { store, options, keyPrefix: new Uint8Array(), toEnd: true, overlaps };
  const { rows } = await readPages(list, {
    signal: new AbortController().signal,
    onItems: async ([item]) => {
      if (isSlow) await nextTurn();
      events.push(`print ${item!.object}`);
    },
    onPage: () => void events.push('end'),
  });
  expect(rows).toBe(4);
  return events;
}

it('reads on only when the rows so far are printed', async () => {
  expect((await eventsOf(false, true)).join()).toBe(
    'read a,print a,read b,print b,end,read c,print c,read d,print d,end',
  );
});

it("sends the next LIST before a page's last rows are printed, if it may", async () => {
  expect((await eventsOf(true)).join()).toBe(
    'read a,print a,read b,read c,print b,end,print c,read d,print d,end',
  );
});

it.each([
  [7_999_999, 'read b,read c,print b'],
  [8_000_000, 'read b,print b,end,read c'],
])('overlaps only a page of under 16 MB: two objects of %i bytes', async (size, events) => {
  expect((await eventsOf(true, false, size)).join()).toContain(events);
});
