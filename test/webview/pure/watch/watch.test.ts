import { expect, it } from 'vitest';
import type { GridSort } from '#protocol/model';
import type { WatchStep } from '#protocol/messages/watch';
import { seeded } from '#test/seeded';
import { arrange } from '../../../../webview/panel/rows/arrange';
import { RowModel } from '../../../../webview/panel/rows/rowModel';
import { afterUpdate, noWatch, type WatchState } from '../../../../webview/panel/watch/watchState';
import { row, rows } from '../../support/data';

const after = (watch: WatchState, steps: WatchStep[], at = 1, isBehind = false): WatchState =>
  afterUpdate(watch, { steps, cost: noWatch.cost, skipped: 0, isBehind }, at);

it.each<[string, GridSort | null]>([
  ['', null],
  ['running', null],
  ['', { column: 'size', descending: false }],
  ['running', { column: 'RESTARTS', cell: 2, descending: true }],
])('orders changed rows like a new list, with filter "%s" and sort %j', (filter, sort) => {
  const random = seeded(1);
  const pick = (count: number): number => Math.floor(random() * count);
  const model = new RowModel();
  const stored = new Map<string, string>();
  let watch = noWatch;
  for (let round = 1; round < 40; round++) {
    const steps = Array.from({ length: 10 }, (_, at): WatchStep => {
      const changed = row(pick(50), { key: row(pick(30)).key, version: `${round}${at}` });
      const kind = pick(3) === 0 ? 'DELETED' : 'MODIFIED';
      if (kind === 'DELETED') stored.delete(changed.key);
      else stored.set(changed.key, changed.version);
      return { kind, row: changed };
    });
    watch = after(watch, steps);
    const all = watch.rows!;
    expect(all.map(({ version }) => version)).toEqual(
      [...stored.keys()].sort().map((key) => stored.get(key)),
    );
    model.replace(all, filter, sort);
    const order = arrange(all, filter, sort).next().value ?? all.keys();
    expect([...model.shown()]).toEqual([...order].map((index) => all[index]));
  }
});

it.each([false, true])('filters later rows by value only if values are shown: %s', (isShown) => {
  const model = new RowModel(() => ({ showsValues: isShown }));
  model.replace([row(1, { value: 'hunter2' })], 'hunter', null);
  model.append([row(2, { value: 'hunter3' })], 'hunter');
  expect(model.rowCount).toBe(isShown ? 2 : 0);
});

it('keeps the old rows and their time until a new list is complete', () => {
  const old = after({ ...noWatch, rows: rows(0, 3) }, [{ kind: 'watching' }], 1);
  const partial = after(old, [{ kind: 'listing' }, { kind: 'row', row: row(7) }], 2);
  expect(partial).toMatchObject({ rows: old.rows, currentAt: 1 });
  const again = after(partial, [{ kind: 'listing' }, { kind: 'row', row: row(8) }], 3);
  expect(after(again, [{ kind: 'listed', revision: '9' }], 4)).toMatchObject({
    rows: [row(8)],
    currentAt: 4,
    resumeAfter: '9',
  });
});

it('does not count the rows as current while changes are waiting', () => {
  const current = after(noWatch, [{ kind: 'watching' }], 1);
  const behind = after(current, [{ kind: 'ADDED', row: row(1) }], 2, true);
  expect(behind.currentAt).toBe(1);
  expect(after(behind, [], 3).currentAt).toBe(3);
});

it('begins the next watch with a list if this one ends between a 410 and its new list', () => {
  const changed = after(noWatch, [{ kind: 'ADDED', row: row(1) }]);
  expect(after(changed, [{ kind: 'expired', retryInMs: 0 }]).resumeAfter).toBe('0');
});
