import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { GridSort, ListRow } from '#protocol/model';
import { arrange } from '../../../../webview/panel/rows/arrange';
import { RowModel } from '../../../../webview/panel/rows/rowModel';
import * as data from '../../support/data';

function arranged(rows: readonly ListRow[], filter: string, sort: GridSort | null) {
  const work = arrange(rows, filter, sort);
  let steps = 0;
  let step = work.next();
  for (; !step.done; step = work.next()) steps += 1;
  return { order: step.value, steps };
}

const names = (model: RowModel): string[] => Array.from(model.shown(), ({ name }) => name);

describe('the order of rows', () => {
  it('is the list order without a filter or sort', () => {
    expect(arranged(data.rows(0, 3), '', null).order).toBeNull();
  });

  it.each([
    ['node-1  WEB', [0, 1]],
    ['!running', [1, 2]],
    ['node-1 !Running', [1]],
    ['node-1 !', [0, 1]],
    ['!node-1 !pending', []],
  ])('keeps the rows that fit every word of "%s"', (filter, kept) => {
    const rows = [
      ['Running', 'node-1'],
      ['CrashLoopBackOff', 'node-1'],
      ['Pending', 'node-2'],
    ].map((cells) => data.row(0, { cells }));
    expect([...arranged(rows, filter, null).order!]).toEqual(kept);
  });

  it.each([
    ['!Running !Completed', [1, 2, 3, 4, 5]],
    ['!error', [0, 1, 4, 5]],
    ['!ready', [0, 1, 2, 3, 5]],
    ['!import', [0, 1, 3, 4, 5]],
    ['completed', [1]],
  ])('excludes a state only by the cells that have it: "%s"', (filter, kept) => {
    const rows = [
      data.row(0, { cells: ['Running'] }),
      data.row(1, { cells: ['ImagePullBackOff'], labels: [['completed', 'false']] }),
      data.row(2, { cells: ['Error', 'running-node'], name: 'long-running-import' }),
      data.row(3, { cells: ['Init:Error'] }),
      data.row(4, { cells: ['Ready,SchedulingDisabled'] }),
      data.row(5, { cells: ['NotReady'] }),
    ];
    expect([...arranged(rows, filter, null).order!]).toEqual(kept);
  });

  it.each([
    ['!failed', ['Warning', 'FailedScheduling']],
    ['!error', ['Warning', 'Failed', 'Error: ImagePullBackOff']],
    ['!complete', ['0/1', 'Completed']],
  ])('excludes by the start of a word in a cell: "%s"', (filter, cells) => {
    expect(arranged([data.row(0, { cells })], filter, null).order).toHaveLength(0);
  });

  it('excludes a plain key by any word, since it has no state', () => {
    const rows = [data.row(0, { name: '/jobs/running/1', cells: [], value: '' })];
    expect(arranged(rows, '!running', null).order).toHaveLength(0);
  });

  it('matches a stable sort by any column', async () => {
    const columns = ['namespace', 'name', 'labels', 'age', 'version', 'size'] as const;
    await fc.assert(
      fc.property(
        fc.array(fc.nat({ max: 40 }), { maxLength: 300 }),
        fc.constantFrom(...columns),
        fc.boolean(),
        (numbers, column, descending) => {
          const rows = numbers.map((number) => data.row(number));
          const key = (row: ListRow): string | number => {
            if (column === 'age') return -Date.parse(row.created);
            if (column === 'version') return Number(row.version);
            if (column === 'labels') return row.labels.map((label) => label.join('=')).join(',');
            return row[column];
          };
          const compare = (a: string | number, b: string | number): number => {
            if (a < b) return -1;
            return a > b ? 1 : 0;
          };
          const sign = descending ? -1 : 1;
          const expected = rows
            .map((row, index) => ({ index, value: key(row) }))
            .sort((a, b) => sign * compare(a.value, b.value) || a.index - b.index)
            .map(({ index }) => index);
          expect(Array.from(arranged(rows, '', { column, descending }).order ?? [])).toEqual(
            expected,
          );
        },
      ),
    );
  });

  it('compares versions above 2^53 by value', () => {
    const versions = ['9007199254740993', '9007199254740992', '99'];
    const rows = versions.map((version, index) => data.row(index, { version }));
    const { order } = arranged(rows, '', { column: 'version', descending: false });
    expect(Array.from(order ?? [])).toEqual([2, 1, 0]);
  });

  it('sorts counts, ages and ratios by value', () => {
    const sorted = (cells: readonly string[], column = '=X'): (string | undefined)[] => {
      const rows = cells.map((cell, index) => data.row(index, { cells: ['x', cell] }));
      const { order } = arranged(rows, '', { column, cell: 1, descending: false });
      return Array.from(order ?? [], (index) => cells[index]);
    };
    expect(sorted(['10 (2d ago)', '9', '<none>'])).toEqual(['9', '10 (2d ago)', '<none>']);
    for (const column of ['=DURATION', '=LAST SCHEDULE', '=REQUESTEDDURATION', '=TIMEADDED']) {
      expect(sorted(['3d4h', '12m', '45s', '2y'], column)).toEqual(['45s', '12m', '3d4h', '2y']);
    }
    for (const column of ['=CPU', '=USAGE']) {
      expect(sorted(['2', '1500m', '250m', '1'], column)).toEqual(['250m', '1', '1500m', '2']);
    }
    const signed = ['-1Ki', '-10', '-1', '-500m', '0', '1000', '-'];
    expect(sorted(signed.toReversed())).toEqual(signed);
    const sizes = ['900', '1k', '1Ki', '500Mi', '1G', '1Gi', '1.5Gi', '20Gi', '1Ti', '<unset>'];
    expect(sorted(sizes.toReversed())).toEqual(sizes);
    expect(sorted(['10/12', '9/12'])).toEqual(['9/12', '10/12']);
    expect(sorted(['10.0.10.1', '10.0.9.1'])).toEqual(['10.0.9.1', '10.0.10.1']);
  });

  it('filters by name, cell or label, ignoring case', () => {
    const rows = [
      data.row(0),
      data.row(1, { name: 'Other' }),
      data.row(2, { labels: [['x', 'OTHER']] }),
      data.row(3, { cells: ['Another'] }),
    ];
    expect(Array.from(arranged(rows, 'oTHer', null).order ?? [])).toEqual([1, 2, 3]);
  });

  it('is computed in small steps', () => {
    const { steps } = arranged(data.rows(0, 50_000), 'nginx', { column: 'name', descending: true });
    expect(steps).toBeGreaterThan(100);
  });
});

describe('positions in the grid', () => {
  it('have a divider before the rows of a later revision, even when filtered', () => {
    const model = new RowModel();
    model.append(data.rows(0, 4), '');
    model.setSnapshots([{ at: 2, revision: '9', before: '4' }]);
    expect(model.length).toBe(5);
    expect(model.at(2)).toEqual({ kind: 'divider', revision: '9' });
    expect(model.at(3)).toMatchObject({ kind: 'row', later: true, row: { name: 'nginx-000002' } });
    model.setOrder(Uint32Array.of(0, 3), 4, '', true);
    expect(model.at(1)).toMatchObject({ kind: 'divider' });
    expect(model.at(2)).toMatchObject({ later: true });
    model.setOrder(Uint32Array.of(3, 0), 4, '', false);
    expect(model.length).toBe(2);
    expect(model.at(0)).toMatchObject({ later: true, revision: '9' });
    expect(model.at(1)).toMatchObject({ later: false, revision: null });
  });

  it('append new rows that pass the filter', () => {
    const model = new RowModel();
    model.append(data.rows(0, 2), '');
    model.setOrder(Uint32Array.of(1, 0), 2, '1', false);
    model.append(data.rows(10, 2), '1');
    expect(names(model)).toEqual(['nginx-000001', 'nginx-000000', 'nginx-000010', 'nginx-000011']);
    expect(model.at(9)).toBeUndefined();
  });
});
