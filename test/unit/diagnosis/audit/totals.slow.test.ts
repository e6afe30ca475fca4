import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import type { AuditReport } from '#protocol/reports/audit';
import { countingQuery } from '#diagnosis/audit/query/countingQuery';
import { encodeSource, TOTALS_COLUMNS } from '#diagnosis/audit/query/totals';
import { runCommand } from '#test/processes/inProcess';
import { tempFolder } from '#test/tempFolder';

type Row = Record<string, string | number>;

const START = Date.UTC(2026, 2, 4);
const folder = tempFolder();

/** A day whose load wavers, with `change` from 02:10 to 02:12. */
const day = (change: Row = {}, source = encodeSource('insights')): Row[] =>
  Array.from({ length: 1440 }, (_, i) => ({
    totalsMinute: START / 60_000 + i,
    totalsLength: 1,
    totalFailed: i % 7 === 0 ? 2 : 0,
    totalTimeMs: 5000 + ((i * 37) % 70) * 100,
    totalRequests: 800 + ((i * 53) % 500),
    totalsSource: i === 0 ? source : '',
    ...((i === 130 || i === 131) && change),
  }));

const csv = (rows: readonly Row[]): string =>
  [TOTALS_COLUMNS, ...rows.map((row) => TOTALS_COLUMNS.map((name) => row[name] ?? 0))]
    .map((cells) => `${cells.join(',')}\n`)
    .join('');

const COUNTED = `period,firstAt,lastAt,userAgent,verb,requestURI,code,requests,totalMs
7200,${START},${START + 7_000_000},app/v1,get,/api/v1/namespaces/a/pods/b,200,500,900
`;

function file(name: string, text: string): string {
  writeFileSync(join(folder, name), text);
  return join(folder, name);
}

async function audit(input: string, ...args: string[]) {
  const { stdout, code } = await runCommand(['audit', '-', '-o', 'json', ...args], { input });
  expect(code).toBe(0);
  return JSON.parse(stdout) as AuditReport & { standouts: Record<string, unknown>[] | null };
}

const INCIDENT = { since: '2026-03-04T02:10:00.000Z', until: '2026-03-04T02:12:00.000Z' };
const FAILING = { totalFailed: 60 };

describe('the totals of each minute', () => {
  const minuteOf = (row: Row) => Number(row['totalsMinute']) - START / 60_000;

  it('show an outage that begins early in a minute', async () => {
    const rows = day({ totalRequests: 3 }).filter(
      (row) => minuteOf(row) <= 130 || minuteOf(row) >= 160,
    );
    expect((await audit(csv(rows))).standouts).toMatchObject([{ signs: ['silence'] }]);
  });

  it('show no outage before a stray last line', async () => {
    const stray = { totalsMinute: START / 60_000 + 4000, totalsLength: 1, totalRequests: 1 };
    expect((await audit(csv([...day(), stray]))).standouts).toEqual([]);
  });

  it('show failures that last for most of the day', async () => {
    const fails = (row: Row) => minuteOf(row) >= 100 && minuteOf(row) < 1400;
    const rows = day().map((row) => ({ ...row, totalFailed: fails(row) ? 500 : 0 }));
    expect((await audit(csv(rows))).standouts).toMatchObject([
      { since: '2026-03-04T01:40:00.000Z', signs: ['failed'] },
    ]);
  });

  it.each([
    ['failed', FAILING],
    ['throttled', { totalThrottled: 30 }],
    ['refused', { totalRefused: 30 }],
    ['slow', { totalSlow: 30 }],
    ['ms', { totalTimeMs: 60_000 }],
    ['requests', { totalRequests: 6000 }],
  ])('name the minutes in which %s rises, and count no request', async (sign, change) => {
    expect(await audit(csv(day(change)))).toMatchObject({
      status: 'unknown',
      total: { requests: 0 },
      skipped: [],
      standouts: [
        {
          ...INCIDENT,
          signs: [sign],
          command:
            'etcd-list audit --print-query insights --since 2026-03-04T02:05Z --until 2026-03-04T02:17Z',
        },
      ],
    });
  });

  it.each([
    ['a calm day', day()],
    ['a day with a dip', day({ totalRequests: 20, totalTimeMs: 100 })],
    [
      'a log that only touches its first minute',
      [{ totalsMinute: START / 60_000 - 1, totalsLength: 1, totalRequests: 4 }, ...day()],
    ],
  ])('name no minutes and give no all-clear for %s', async (_, rows) => {
    const report = await audit(csv(rows));
    expect(report).toMatchObject({ status: 'unknown', standouts: [] });
    expect(report.headline).toMatch(/^No time stands out .* Totals name no client/);
  });

  it('name a gap, and not the hours beside it', async () => {
    const { standouts } = await audit(csv(day().toSpliced(130, 20)));
    expect(standouts).toMatchObject([{ since: INCIDENT.since, signs: ['silence'] }]);
  });

  it('give a long incident a command whose periods are at most a minute', async () => {
    const rows = day().map((row, i) => (i >= 130 && i < 400 ? { ...row, ...FAILING } : row));
    const { standouts } = await audit(csv(rows));
    const [, , ...args] = String(standouts?.[0]?.['command']).split(' ');
    expect((await runCommand(['audit', ...args])).stdout).toContain(' 60 as period');
  });

  it('are read as Logs Insights prints them, in any order', async () => {
    const results = day(FAILING)
      .reverse()
      .map((row) => Object.entries(row).map(([field, value]) => ({ field, value: `${value}` })));
    const result = { results, statistics: { recordsMatched: 1e6 }, status: 'Complete' };
    const whole = await audit(JSON.stringify(result, null, 2));
    expect(whole).toMatchObject({ standouts: [INCIDENT], blindSpots: [expect.any(String)] });
    const running = await audit(JSON.stringify({ ...result, status: 'Running' }));
    expect(running.blindSpots).toContainEqual(expect.stringContaining('there may be more'));
  });

  it('are not added to counted rows, in another file or in the same one', async () => {
    const totals = csv(day(FAILING));
    const expected = { total: { requests: 500 }, standouts: [INCIDENT], skipped: [] };
    expect(await audit(COUNTED, file('totals.csv', totals))).toMatchObject(expected);
    expect(await audit(COUNTED + totals)).toMatchObject(expected);
    expect(await audit(totals + COUNTED)).toMatchObject(expected);
  });

  it('are suggested for a coarse result that lacks them', async () => {
    const { standouts, headline } = await audit(COUNTED);
    expect([standouts, headline]).toEqual([null, expect.stringContaining('insights-totals')]);
  });

  it('follow --since and --until', async () => {
    const path = file('times.csv', csv(day(FAILING)));
    const print = async (...args: string[]) => (await runCommand(['audit', path, ...args])).stdout;
    expect(await print('--until', '03:00')).toMatch(
      /fail than usual +02:10:00–02:12:00 UTC.*\n.*up to 60 failed.*\n {2}→ To find the cause, count that time:\n/,
    );
    expect(await print('--since', '2h')).toContain('No time stands out');
  });

  it("quote DuckDB's files, which --anonymize hides", async () => {
    const totals = csv(day(FAILING, encodeSource('duckdb', ['acme $(id)/*.gz', '-a'])));
    const { stdout } = await runCommand(['audit', '-'], { input: totals });
    expect(stdout).toContain("02:17Z 'acme $(id)/*.gz' ./-a | duckdb -csv | etcd-list audit -\n");
    expect(JSON.stringify(await audit(totals, '--anonymize'))).not.toContain('acme');
  });

  it.each(['athena', 'kql', 'insights-totals'] as const)('have all columns in %s', (engine) => {
    const query = countingQuery(engine, { files: [], now: START });
    for (const column of TOTALS_COLUMNS) {
      expect(query).toMatch(new RegExp(`as ${column}|${column} =`, 'i'));
    }
  });

  it.each([
    [6, 1],
    [30, 5],
  ])('fit %i days into Logs Insights with periods of %i min', (days, length) => {
    const input = { files: [], now: START, since: -days * 86_400_000 };
    const query = countingQuery('insights-totals', input);
    expect(query).toContain(`, ${length} as totalsLength`);
    expect(query.length).toBeLessThan(10_000);
  });
});
