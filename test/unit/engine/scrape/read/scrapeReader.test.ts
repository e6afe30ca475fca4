import { describe, expect, it } from 'vitest';
import { ScrapeError } from '#engine/scrape/errors';
import { ScrapeReader } from '#engine/scrape/read/scrapeReader';
import { noListsText } from '#engine/scrape/read/noListsText';
import { bySize } from '#test/testSize';
import { DEPLOYMENTS, PODS, read, textOf } from '../texts';

const whole = textOf('storage', [PODS, DEPLOYMENTS]);

function values(text: string, piece?: number): [string, number][][] {
  return read(text, 'a.txt', piece).servers.map(({ counters }) =>
    [...counters.values()].map(({ role, value }) => [role, value]),
  );
}

describe('reading a scrape', () => {
  it('gives the same result for any chunk size and line ending', () => {
    const expected = values(whole);
    expect(expected[0]).toHaveLength(12);
    for (const piece of [1, 2, 7, 64, 1000]) expect(values(whole, piece)).toEqual(expected);
    expect(values(whole.replaceAll('\n', '\r\n'), 5)).toEqual(expected);
    expect(values(whole.replaceAll('\n', '\n\n   \n'), 5)).toEqual(expected);
  });

  it('keeps the list metrics and counts the other samples', () => {
    const scrape = read(whole);
    expect([scrape.kept, scrape.others, scrape.faultCount]).toEqual([12, 5, 0]);
    expect(scrape.lines).toBe(whole.split('\n').length - 1);
  });

  it('accepts the EOF marker, units and exemplars of OpenMetrics', () => {
    const open = whole
      .replace(/ 1234\n/, ' 1234 # {trace="1"} 0.4 1700000000.5\n')
      .replace('# TYPE etcd', '# UNIT etcd_request_duration_seconds seconds\n# TYPE etcd');
    const scrape = read(`${open}# EOF\n`);
    expect(scrape.servers.map(({ name }) => name)).toEqual(['a.txt']);
    expect(scrape.kept).toBe(12);
  });

  it('reports each broken line and reads the rest', () => {
    const lines = whole.split('\n');
    lines[2] = 'apiserver_storage_list_evaluated_objects_total{group="",resource="pods",stor';
    lines.splice(4, 0, '<html>', 'apiserver_storage_list_total{resource="x"} NaN');
    const scrape = read(lines.join('\n'));
    expect(scrape.faults).toEqual([
      { line: 3, why: 'its labels are not closed' },
      { line: 5, why: 'it does not begin with the name of a metric' },
      { line: 6, why: 'its value, NaN, is not a valid count' },
    ]);
    expect(scrape.kept).toBe(11);
  });

  it.each([
    ['+Inf', 'its value, Infinity, is not a valid count'],
    ['-1', 'its value, -1, is not a valid count'],
  ])('skips a counter with the value %s', (value, why) => {
    expect(read(`apiserver_storage_list_total{resource="pods"} ${value}\n`).faults).toEqual([
      { line: 1, why },
    ]);
  });

  it('keeps the first 20 errors and counts all', () => {
    const scrape = read('%\n'.repeat(1000));
    expect([scrape.faults.length, scrape.faultCount]).toEqual([20, 1000]);
    expect(noListsText(scrape)).toContain('is not in Prometheus text format');
  });

  it('skips a line longer than 1 MiB', () => {
    const scrape = read(`${'x'.repeat(3_000_000)}\n${whole}`, 'a.txt', 100_000);
    expect(scrape.faults).toEqual([{ line: 1, why: 'it is longer than 1 MiB' }]);
    expect(scrape.kept).toBe(12);
  });
});

describe('a truncated scrape', () => {
  it('reports the line that was cut', () => {
    const at = whole.lastIndexOf('resource="deployments"');
    const scrape = read(whole.slice(0, at));
    const line = whole.slice(0, at).split('\n').length;
    expect(scrape.faults).toEqual([
      { line, why: 'its labels are not closed: the text ends in the middle of it' },
    ]);
    expect(scrape.openEnd).toBe(line);
  });

  it('marks the last line as open when it may end inside a number', () => {
    const at = whole.indexOf('254000');
    const scrape = read(whole.slice(0, at + 3));
    expect(scrape.openEnd).toBe(whole.slice(0, at).split('\n').length);
    expect(scrape.faults).toEqual([]);
  });

  it('gives at most one error, wherever it is cut', () => {
    for (let end = 0; end < whole.length; end += 13) {
      const { faultCount, kept } = read(whole.slice(0, end));
      expect(faultCount).toBeLessThanOrEqual(1);
      expect(kept).toBeLessThanOrEqual(12);
    }
  });
});

describe('several servers in one text', () => {
  const second = textOf('storage', [{ ...PODS, lists: 1 }]);

  it('are separated by their instance label', () => {
    const named = (instance: string) =>
      `apiserver_storage_list_total{resource="pods",instance="${instance}"} 3\n`;
    const { servers } = read(named('10.0.0.1:6443') + named('10.0.0.2:6443'));
    expect(servers.map(({ name, isInstance }) => [name, isInstance])).toEqual([
      ['10.0.0.1:6443', true],
      ['10.0.0.2:6443', true],
    ]);
  });

  it('are separated by repeated header comments when concatenated', () => {
    const { servers } = read(whole + second);
    expect(servers.map(({ name, lines }) => [name, lines[0]])).toEqual([
      ['a.txt#1', 3],
      ['a.txt#2', whole.split('\n').length + 2],
    ]);
  });

  it('are separated by an EOF marker, or by a repeated series', () => {
    const bare = (text: string) => text.replace(/^#.*\n/gm, '');
    expect(read(`${whole}# EOF\n${bare(second)}`).servers).toHaveLength(2);
    expect(read(bare(whole) + bare(second)).servers).toHaveLength(2);
  });

  it('are dropped when they have no list metrics', () => {
    const other = '# TYPE up gauge\nup{instance="node"} 1\nprocess_start_time_seconds 5\n';
    expect(read(other + other + whole).servers.map(({ name }) => name)).toEqual(['a.txt#2']);
  });
});

describe('samples with timestamps', () => {
  const line = (value: number, at: number) =>
    `apiserver_storage_list_total{resource="pods"} ${value} ${at}\n`;

  it('use the latest value of a repeated series', () => {
    const [server, ...others] = read(line(3, 1000e9) + line(5, 1015e9)).servers;
    expect(others).toEqual([]);
    expect([...(server?.counters.values() ?? [])].map(({ value }) => value)).toEqual([5]);
    expect(server?.at).toBe(1015e9);
  });

  it('are added up when they differ in other labels', () => {
    const job = (name: string, value: number) =>
      `apiserver_storage_list_total{resource="pods",job="${name}"} ${value} 1000000000000\n`;
    const { servers } = read(job('a', 3) + job('b', 4));
    expect([...(servers[0]?.counters.values() ?? [])].map(({ value }) => value)).toEqual([7]);
  });
});

describe('a hostile scrape', () => {
  const list = (labels: string): string => `apiserver_storage_list_total{${labels}} 1\n`;

  type Case = [string, number, (i: number) => string, string];
  const few: Case[] = [
    ['scrapes', 2000, () => list('resource="a"'), 'more than 1000 scrapes'],
    ['starts', 2000, () => 'process_start_time_seconds 1\n', 'more than 1000 scrapes'],
  ];
  const many: Case[] = [
    [
      'servers',
      60_000,
      (i) => `process_start_time_seconds{instance="${i}"} 1\n`,
      'it names more than 50000 servers',
    ],
    ['series', 210_000, (i) => list(`resource="r${i}"`), 'more than 200000 series'],
    [
      'series of one server',
      210_000,
      (i) => `process_start_time_seconds{x="${i}"} 1\n`,
      'more than 200000 series',
    ],
  ];

  it.each(bySize(few, [...few, ...many]))(
    'is rejected when it has too many %s',
    (_, count, line, why) => {
      const reader = new ScrapeReader('x');
      expect(() => {
        for (let i = 0; i < count; i += 1000) {
          reader.push(Array.from({ length: 1000 }, (_unused, j) => line(i + j)).join(''));
        }
      }).toThrow(why);
    },
  );
});

describe('input that is not in Prometheus text format', () => {
  it('is rejected or explained', () => {
    const reader = new ScrapeReader('x');
    expect(() => {
      reader.push('a\0b');
    }).toThrow(ScrapeError);
    expect(() => {
      new ScrapeReader('x').push('\x1f\ufffd\b');
    }).toThrow('it is compressed: unpack it first');
    expect(noListsText(read(''))).toContain('is empty');
    expect(noListsText(read('up 1\n'))).toContain('no list metrics of an API server');
    expect(noListsText(read('{"status":"success"}\n'))).toContain(
      'is not in Prometheus text format',
    );
    expect(noListsText(read('# only a comment\n'))).toContain('has no metrics');
    expect(noListsText(read(whole))).toBeUndefined();
  });
});
