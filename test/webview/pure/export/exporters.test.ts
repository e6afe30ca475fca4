import { describe, expect, it } from 'vitest';
import { allColumns, withValueColumn } from '#protocol/rows/columns';
import {
  fileName,
  toCsv,
  rowsToJson,
  toNdjson,
  toReceipt,
} from '../../../../webview/panel/export/exporters';
import { freshRun } from '../../../../webview/panel/run/run';
import { afterEvents } from '../../../../webview/panel/run/runEvents';
import { emptyQuery } from '../../../../webview/panel/query/query';
import * as data from '../../support/data';

const csvCells = (name: string): string => toCsv([data.row(1, { name })]).split('\r\n')[1] ?? '';

describe('CSV', () => {
  it('has a header, CRLF, and one line per row', () => {
    const row = data.row(3, { labels: [['app', 'nginx']], created: '2026-01-02T03:04:05Z' });
    expect(toCsv([row])).toBe(
      'namespace,name,labels,created,resourceVersion,size\r\n' +
        'web,nginx-000003,app=nginx,2026-01-02T03:04:05Z,70003,2011\r\n',
    );
  });

  it.each(['=1+1', '+1', '-1+1', '@sum(a1)', '\t1', '|calc', '%0a'])(
    'keeps %j from being a formula',
    (name) => {
      expect(csvCells(name)).toContain(`'${name}`);
    },
  );

  it.each([
    ['a,b', '"a,b"'],
    ['a"b', '"a""b"'],
    ['a\nb', '"a\nb"'],
    [' a', '" a"'],
    ['=a"b', `"'=a""b"`],
  ])('quotes %j', (name, quoted) => {
    expect(csvCells(name)).toContain(`web,${quoted},`.replace('web', data.row(1).namespace));
  });
});

describe('JSON', () => {
  it('keeps a label named __proto__, exact versions and markup', () => {
    const row = data.row(1, {
      name: '<img onerror>',
      version: '9223372036854775807',
      labels: [['__proto__', 'x']],
    });
    const [read] = JSON.parse(rowsToJson([row])) as { name: string; resourceVersion: string }[];
    expect(read).toMatchObject({ name: '<img onerror>', resourceVersion: '9223372036854775807' });
    expect(rowsToJson([row])).toContain('"__proto__": "x"');
  });

  it('writes one line per row', () => {
    const lines = toNdjson(data.rows(0, 3)).split('\n');
    expect(lines).toHaveLength(4);
    expect(lines.pop()).toBe('');
    expect(lines.map((line) => (JSON.parse(line) as { name: string }).name)).toEqual(
      data.rows(0, 3).map(({ name }) => name),
    );
    expect(toNdjson([])).toBe('');
  });
});

describe('the shown columns', () => {
  const all = allColumns(
    { resource: 'events', headers: ['TYPE', 'MESSAGE', 'MESSAGE', '=A1'] },
    true,
  );
  const shown = withValueColumn(all.filter(({ id }) => id !== '=TYPE'));
  const rows = [data.row(3, { cells: ['Warning', 'no room', '@x', '=1+1'], value: 'hunter2' })];

  it('follow the fixed columns of a CSV file, without formulas, hidden columns and values', () => {
    const [header, line] = toCsv(rows).split('\r\n');
    expect(toCsv(rows, shown)).toBe(
      `${header},MESSAGE,MESSAGE 2,'=A1\r\n${line},no room,'@x,'=1+1\r\n`,
    );
  });

  it('follow the fixed fields of JSON', () => {
    const fixed = JSON.parse(toNdjson(rows)) as object;
    const whole = { ...fixed, MESSAGE: 'no room', 'MESSAGE 2': '@x', '=A1': '=1+1' };
    expect(toNdjson(rows, true, shown)).toBe(`${JSON.stringify(whole)}\n`);
    expect(JSON.parse(rowsToJson(rows, true, shown))).toEqual([whole]);
  });
});

describe('the receipt', () => {
  it("has the requests and totals under the command line's field names", () => {
    const body = { kind: 'request', request: data.request(1), done: true } as const;
    const run = afterEvents(freshRun('a', emptyQuery, false), [{ listId: 'a', seq: 0, body }]);
    const lines = toReceipt(run.requests, data.total()).trimEnd().split('\n');
    expect(lines.map((line) => JSON.parse(line) as unknown)).toEqual([
      { type: 'request', ...data.request(1) },
      { type: 'total', ...data.total() },
    ]);
  });
});

describe('file names', () => {
  it.each([
    ['pods', 'web', '84213', 'pods-web-rv84213.csv'],
    ['widgets.example.com', '', null, 'widgets.example.com.csv'],
    ['../../etc', 'a/b', null, '.._.._etc-a_b.csv'],
    ['', '', null, 'list.csv'],
  ])('names the file for %j in %j at %j', (resource, namespace, revision, name) => {
    expect(fileName(resource, namespace, revision, 'csv')).toBe(name);
  });
});
