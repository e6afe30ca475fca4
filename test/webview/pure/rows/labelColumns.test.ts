import { describe, expect, it } from 'vitest';
import type { ColumnChoice, ListRow } from '#protocol/model';
import {
  allColumns,
  columnClass,
  columnOrder,
  columnText,
  labelColumn,
  layoutColumns,
  wantedColumns,
  withLabelColumns,
} from '#protocol/rows/columns';
import { rowsToJson, toCsv } from '../../../../webview/panel/export/exporters';
import { countLabelKeys, shownLabels } from '../../../../webview/panel/rows/labelColumns';
import { initialState } from '../../../../webview/panel/state/state';
import * as data from '../../support/data';

const rowWith = (labels: Record<string, string>): ListRow =>
  data.row(0, { labels: Object.entries(labels) });
const rows = [{ name: 'v10' }, { app: 'a' }, { name: 'v9', app: 'b' }, { name: '' }].map(rowWith);

describe("a label's column", () => {
  const column = labelColumn('name');

  it('sorts an empty value first and a missing label last, and tells them apart', () => {
    for (const order of [rows, rows.toReversed()]) {
      const texts = order.toSorted(columnOrder(column.id)).map((row) => columnText(column, row, 0));
      expect(texts).toEqual(['""', 'v9', 'v10', '<none>']);
    }
  });

  it('is exported beside the field of the same name', () => {
    const { name } = rows[0]!;
    const values = ['v10', '<none>', 'v9', ''];
    expect(JSON.parse(rowsToJson(rows, true, [column]))).toMatchObject(
      values.map((value) => ({ name, 'label:name': value })),
    );
    expect(toCsv(rows, [column])).toContain('size,label:name');
  });

  it('takes no CSS class and no line break from its key', () => {
    const odd = labelColumn('a age\nb');
    expect([columnClass(odd), odd.title]).toEqual(['cell own', 'label:a age\\nb']);
    expect(allColumns(null).map(columnClass)).toContain('cell age');
  });

  const pods = allColumns({ resource: 'pods', headers: data.headers, wide: data.wide });
  const all = withLabelColumns(pods, [labelColumn('rare')]);
  const layoutAt = (width: number, choice?: ColumnChoice) =>
    layoutColumns(all, wantedColumns(all, data.rows(0, 3), true), choice, {
      width,
      needs: () => 100,
    });

  it.each([
    [300, undefined, 'NAME label:rare STATUS'],
    [500, undefined, 'NAME label:rare READY STATUS AGE'],
    [600, undefined, 'NAME label:rare READY STATUS RESTARTS AGE'],
    [600, { shown: ['name'], widths: [] }, 'NAME label:rare'],
  ])('is shown at %i px with the choice %j, though no row has it', (width, choice, titles) => {
    expect(
      layoutAt(width, choice)
        .columns.map(({ title }) => title)
        .join(' '),
    ).toBe(titles);
  });

  it('makes the grid scroll instead of cutting the status', () => {
    expect(layoutAt(250).tracks).toBe('100px 100px 100px minmax(0, 1fr)');
  });
});

it('shows no label before the first list', () => {
  expect(shownLabels(initialState())).toEqual([]);
});

it('counts the rows of each key, the commonest first and then by name', () => {
  const counts = countLabelKeys([rowWith({ z: '', b: '' }), ...rows]);
  expect([...counts].join(' ')).toBe('name,3 app,2 b,1 z,1');
});

it.each([
  ['=NODE', 0],
  ['name', undefined],
])('sorts the numbers in %s by value', (id, cell) => {
  const sorted = ['node', 'node-9', 'node-9a', 'node-11', 'node-19', 'node-101', 'node-a', 'x1'];
  const mixed = sorted.map((name) => data.row(0, { name, cells: [name] })).toReversed();
  expect(mixed.toSorted(columnOrder(id, cell)).map(({ name }) => name)).toEqual(sorted);
});
