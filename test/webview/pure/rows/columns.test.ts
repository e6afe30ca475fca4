import { describe, expect, it } from 'vitest';
import { compareOf, matchesFilter } from '../../../../webview/panel/rows/arrange';
import {
  allColumns,
  columnText,
  layoutColumns,
  wantedColumns,
  withChangedColumn,
  withLeaseColumn,
  withFoundInColumn,
  withValueColumn,
  type GridColumn,
} from '#protocol/rows/columns';
import type { ColumnChoice } from '#protocol/model';
import { copiedTable } from '../../../../webview/panel/export/tableText';
import * as data from '../../support/data';

const pods = allColumns({ resource: 'pods', headers: data.headers, wide: data.wide });
const needs = () => 100;
const titles = ({ columns }: ReturnType<typeof layoutColumns>) => columns.map(({ title }) => title);

describe('the columns of a list', () => {
  it('shows the most useful columns that fit, and hides empty ones', () => {
    const wanted = wantedColumns(pods, data.rows(0, 3), false);
    const at = (width: number) => titles(layoutColumns(pods, wanted, undefined, { width, needs }));
    expect(at(300)).toEqual(['NAMESPACE', 'NAME', 'STATUS']);
    expect(at(440)).toEqual(['NAMESPACE', 'NAME', 'READY', 'STATUS']);
    expect(at(620)).toEqual(['NAMESPACE', 'NAME', 'READY', 'STATUS', 'RESTARTS', 'AGE']);
    expect(at(720).slice(4)).toEqual(['RESTARTS', 'NODE', 'AGE']);
    expect(at(820).slice(4)).toEqual(['RESTARTS', 'IP', 'NODE', 'AGE']);
    expect(at(2000)).not.toContain('NOMINATED NODE');
    expect(at(2000)).toHaveLength(11);
    expect(wantedColumns(pods, data.rows(0, 3), true)).not.toContain('namespace');
  });

  it.each([
    [false, { isNamespaceAutomatic: true }, ['NAMESPACE', 'NAME']],
    [true, { isNamespaceAutomatic: true }, ['NAME']],
    [false, {}, ['NAME']],
  ])('with a chosen NAME, in one namespace (%s) and with %j, shows %j', (isOne, over, shown) => {
    const wanted = wantedColumns(pods, data.rows(0, 3), isOne);
    const choice = { shown: ['name'], widths: [], ...over };
    const room = { width: 2000, needs };
    expect(titles(layoutColumns(pods, wanted, choice, room))).toEqual(shown);
  });

  it('keeps the age in a narrow grid of one namespace, or of a resource without any', () => {
    const rows = data.rows(0, 3);
    const unscoped = rows.map((row) => ({ ...row, namespace: '' }));
    for (const wanted of [wantedColumns(pods, rows, true), wantedColumns(pods, unscoped, false)]) {
      const layout = layoutColumns(pods, wanted, undefined, { width: 300, needs });
      expect(titles(layout)).toEqual(['NAME', 'STATUS', 'AGE']);
    }
  });

  it('falls back to READY or TYPE in a narrow grid when there is no STATUS', () => {
    const narrow = { width: 300, needs };
    const of = (headers: readonly string[]) => {
      const all = allColumns({ resource: 'x', headers });
      return titles(layoutColumns(all, wantedColumns(all, [], true), undefined, narrow));
    };
    expect(of(['UP-TO-DATE', 'READY'])).toEqual(['NAME', 'READY', 'AGE']);
    expect(of(['TYPE', 'DATA'])).toEqual(['NAME', 'TYPE', 'AGE']);
    expect(of([])).toEqual(['NAME', 'AGE']);
  });

  it('gives SIZE no room that a default column lacks', () => {
    const wanted = wantedColumns(pods, data.rows(0, 3), false);
    const room = {
      width: 620,
      needs: ({ id }: GridColumn) => (id === '=RESTARTS' ? 250 : 100),
    };
    expect(titles(layoutColumns(pods, wanted, undefined, room))).toEqual([
      'NAMESPACE',
      'NAME',
      'READY',
      'STATUS',
    ]);
  });

  it("keeps a search's field in a narrow grid, and beside the user's choice", () => {
    const all = withFoundInColumn(pods);
    const wanted = wantedColumns(all, [data.row(0, { foundIn: 'spec.nodeName' })], false);
    const room = { width: 440, needs };
    expect(titles(layoutColumns(all, wanted, undefined, room))).toEqual([
      'NAMESPACE',
      'NAME',
      'FOUND IN',
      'STATUS',
    ]);
    expect(titles(layoutColumns(all, wanted, undefined, { ...room, width: 320 }))).not.toContain(
      'NAMESPACE',
    );
    const chosen = layoutColumns(all, wanted, { shown: ['name'], widths: [] }, { ...room });
    expect(titles(chosen)).toEqual(['NAME', 'FOUND IN']);
  });

  it('uses the columns and widths that the user chose', () => {
    const choice = { shown: ['name', '=IP'], widths: [{ id: 'name', width: 333 }] };
    const room = { width: 800, needs };
    const layout = layoutColumns(pods, ['name', 'size'], choice, room);
    expect(titles(layout)).toEqual(['NAME', 'IP']);
    expect(layout.tracks).toBe('333px 100px minmax(0, 1fr)');
  });

  it.each([
    [800, 100, '100px 100px minmax(0, 1fr)'],
    [1400, 500, '500px 500px minmax(0, 1fr)'],
    [800, 500, '500px 300px minmax(0, 1fr)'],
    [620, 500, '450px 170px minmax(0, 1fr)'],
  ])('at %d px, gives texts of %d px their room, and the rest to the end', (width, px, tracks) => {
    const room = { width, needs: () => px };
    expect(layoutColumns(pods, ['name', 'labels'], undefined, room).tracks).toBe(tracks);
  });

  it('gives the free width to a value', () => {
    const all = withValueColumn(allColumns(null));
    const room = { width: 800, needs };
    expect(layoutColumns(all, ['name', 'value'], undefined, room).tracks).toBe(
      '100px minmax(100px, 1fr)',
    );
  });

  it('cuts the name and then the status, but only the name among chosen columns', () => {
    const room = { width: 300, needs: () => 200 };
    const tracks = (choice?: ColumnChoice) =>
      layoutColumns(pods, ['name', '=STATUS'], choice, room).tracks;
    expect(tracks()).toBe('120px 180px minmax(0, 1fr)');
    expect(tracks({ shown: ['name', '=IP'], widths: [] })).toBe('120px 200px minmax(0, 1fr)');
  });

  it.each([
    [700, '420px 280px minmax(0, 1fr)'],
    [660, '400px 260px minmax(0, 1fr)'],
  ])('at %d px, cuts a wide CHANGED to a usual cell before it cuts the name', (width, tracks) => {
    const all = withChangedColumn(pods);
    const room = { width, needs: () => 420 };
    expect(layoutColumns(all, ['name', 'changed'], undefined, room).tracks).toBe(tracks);
  });

  it('cuts a long namespace only in a narrow grid', () => {
    const tracksAt = (width: number) =>
      layoutColumns(pods, ['name', 'namespace'], undefined, { width, needs: () => 200 }).tracks;
    expect([tracksAt(470), tracksAt(480)]).toEqual([
      '104px 200px minmax(0, 1fr)',
      '200px 200px minmax(0, 1fr)',
    ]);
  });

  it('sorts IP addresses by their numbers', () => {
    const sorted = [
      '9.0.0.0/8',
      '10.0.0.9',
      '10.0.0.10',
      '10.0.0.10:80',
      '10.2.0.1',
      '10.10.0.1',
      '<none>',
      '::1',
      '2001:db8:0:0:0:0:0:2',
      '2001:db8::a',
      'fd00::9',
      'fd00::10',
      'fd00::10/128',
      'fd00::1:0',
      'fd00:1::',
    ];
    const compare = compareOf({ column: '=IP', cell: 0, descending: false });
    const rows = sorted.toSorted().map((ip) => data.row(0, { cells: [ip] }));
    expect(rows.toSorted(compare).map(({ cells }) => cells?.[0])).toEqual(sorted);
  });

  it('filters by no cell that is only <none>', () => {
    const matches = (cell: string, filter: string) =>
      matchesFilter(data.row(0, { cells: ['Running', cell] }), filter, {});
    expect([matches('<none>', 'none'), matches('<none>', '!none')]).toEqual([false, true]);
    expect([matches('None', 'none'), matches('was <none>', 'none')]).toEqual([true, true]);
  });

  it('offers the storage columns except on a context, and hides them at first', () => {
    expect(pods.map(({ id }) => id)).toContain('encryption');
    expect(wantedColumns(pods, [], false)).not.toContain('encryption');
    expect(allColumns(null, true).map(({ id }) => id)).not.toContain('encryption');
  });

  it.each(['stored-as', 'encryption'])('sorts by %s', (column) => {
    const [row] = data.rows(0, 1);
    const older = { ...row!, storage: ['v1', 'aescbc (key1)'] };
    const newer = { ...row!, storage: ['v2', 'aescbc (key2)'] };
    expect(compareOf({ column, descending: false })(older, newer)).toBeLessThan(0);
  });

  it('gives two headers with the same name different IDs', () => {
    const ids = allColumns({ resource: 'x', headers: ['NAME', 'NAME'] }).map(({ id }) => id);
    expect(new Set(ids).size).toBe(ids.length);
  });
});

it('copies a table so that a spreadsheet neither runs nor converts its cells', () => {
  const row = data.row(1, { name: '@x', cells: ['1/2', '<b>'] });
  const columns = allColumns({ resource: 'x', headers: ['READY', 'STATUS'] }, true).slice(1, 4);
  const { text, html } = copiedTable(columns, [row], true);
  expect(text).toBe("NAME\tREADY\tSTATUS\n'@x\t1/2\t<b>");
  expect(html).toContain(`<td style="mso-number-format:'\\@'" sdnum="1033;0;@">1/2</td>`);
  expect(html).toContain('&#60;b&#62;</td>');
});

it('offers the lease as a column, but does not show it by default', () => {
  const columns = withLeaseColumn(allColumns(null));
  expect(columns.map(({ title }) => title)).toContain('LEASE');
  expect(wantedColumns(columns, [], false)).not.toContain('lease');
  const [row] = data.rows(0, 1);
  const compare = compareOf({ column: 'lease', descending: false });
  expect(compare({ ...row!, lease: '0a' }, { ...row!, lease: '0b' })).toBeLessThan(0);
});

describe('a cell that is an age', () => {
  const lastSeen = allColumns({ resource: 'events', headers: ['LAST SEEN'] }).find(
    ({ cell }) => cell === 0,
  )!;
  const seenAt = (time: string) => data.row(0, { cells: ['0s'], times: [time] });
  const [older, newer] = [seenAt('2026-06-01T11:55:00Z'), seenAt('2026-06-01T11:59:30Z')];
  const unknown = data.row(0, { cells: ['<unknown>'], times: [''] });

  it('counts on, and is copied as its time', () => {
    const texts = [older, newer, unknown].map((row) => columnText(lastSeen, row, data.now));
    expect(texts).toEqual(['5m', '30s', '<unknown>']);
    expect(lastSeen.copy(older)).toBe('2026-06-01T11:55:00Z');
  });

  it('sorts by its time, whenever its text was printed', () => {
    const compare = compareOf({ column: lastSeen.id, cell: 0, descending: false });
    expect([unknown, older, newer].toSorted(compare)).toEqual([newer, older, unknown]);
  });
});

it.each([
  ['<none>', ['tier'], true],
  ['!<none>', ['app', 'tier'], false],
  ['<none>', ['app'], false],
  ['<none>', [], false],
])('filters by %s in the label columns %j: %s', (filter, labelKeys, isShown) => {
  const row = data.row(0, { cells: [], labels: [['app', '']] });
  expect(matchesFilter(row, filter, { labelKeys })).toBe(isShown);
});
