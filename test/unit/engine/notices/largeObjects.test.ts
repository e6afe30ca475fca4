import { expect, it, vi } from 'vitest';
import type { PreparedList } from '#engine/lists/prepare';
import { LargeObjects } from '#engine/notices/largeObjects';
import { servedItem } from '#engine/sources/apiServer/servedItem';

const list = { target: { kind: 'objects', root: '/registry', path: '/pods' } } as PreparedList;

it("serializes only an API server's object that is the largest so far", () => {
  const items = [500, 100, 900, 300].map((length) =>
    servedItem({ data: 'x'.repeat(length) }, list.target),
  );
  const spies = items.map(({ object }) => vi.spyOn(object, 'value', 'get'));

  new LargeObjects({ etcd: undefined }, list).add(items);

  expect(spies.map(({ mock }) => mock.calls.length > 0)).toEqual([true, false, true, false]);
});
