import { describe, expect, it } from 'vitest';
import { gatherFacts } from '#explain/facts/gatherFacts';
import { requests, scrapeText } from '../../engine/scrape/series';
import { read } from '../../engine/scrape/texts';
import { atRest, auditHabits, START, type Habit } from './traffic';

const LISTS: Habit = {
  program: 'poller',
  request: 'list /api/v1/pods',
  from: 60,
  to: 160,
  every: 1,
  ms: 300,
};

describe('the bytes that 100 lists of 1.5 MB of JSON sent', () => {
  /** The server started and was scraped so many seconds after the log begins. */
  function auditWith(count: number, bytes: number, started = -100, scraped = 200) {
    const scrape = read(
      scrapeText([
        `process_start_time_seconds ${START / 1000 + started}`,
        `go_memstats_last_gc_time_seconds ${START / 1000 + scraped}`,
        requests('pods', { count, bytes }),
      ]),
    );
    const stored = new Map([['pods', { keys: 1000, bytes: 1e6 }]]);
    const facts = gatherFacts([{ origin: { kind: 'context' }, version: '1.34', stored, scrape }]);
    return auditHabits([...atRest(200).slice(0, 2), LISTS], {
      facts: () => Promise.resolve(facts),
    });
  }

  it('are no more than a scrape counted, in the saving, the total and the groups', async () => {
    const audit = await auditWith(100, 20e6);
    const { findings, total } = audit.report;
    expect(findings[0]?.advice?.saves).toMatch(/20 MB sent as JSON/);
    expect(total.sentBytes).toBeCloseTo(20e6, -1);
    expect(audit.groups()[0]?.price.sentBytes).toBe(total.sentBytes);
  });

  it('follow a scrape that covers half of them', async () => {
    const { report } = await auditWith(50, 10e6, -100, 109.9);
    expect(report.total.sentBytes).toBeCloseTo(20e6, -1);
  });

  it.each<[string, Parameters<typeof auditWith>]>([
    ['counted more', [500, 900e6]],
    ['is older than the lists', [500, 1e6, -100, 50]],
    ['is of a server that started later', [500, 1e6, 180, 300]],
    ['is of a server that got fewer lists', [10, 1e6]],
  ])('stay as they are if the scrape %s', async (_, scrape) => {
    expect((await auditWith(...scrape)).report.total.sentBytes).toBeCloseTo(150e6, -5);
  });
});

it('does not price all lists of an incident by one fast list at its onset', async () => {
  const during = (second: number) => (second >= 60 && second < 160 ? 300 : 10);
  const loadWith = async (...more: Habit[]) => {
    const habits = [...atRest(300, 20, during), { ...LISTS, ms: 9000 }, ...more];
    const poller = (await auditHabits(habits)).report.programs.find(
      ({ name }) => name === 'poller',
    )!;
    return poller.load / poller.requests;
  };
  const withFastList = await loadWith({ ...LISTS, from: 50, to: 51, ms: 40 });
  expect(withFastList / (await loadWith())).toBeCloseTo(1, 1);
});

it.each([
  ['a calm server', 1],
  ['a server that they slow down', 30],
])('gives the same lists about the same load in any time range, on %s', async (_, slowdown) => {
  const during = (ms: number) => (second: number) =>
    second >= 60 && second < 160 ? ms * slowdown : ms;
  const habits = [...atRest(300, 20, during(10)), { ...LISTS, ms: during(300) }];
  const loads = [];
  for (const [from, to] of [
    [0, 300],
    [60, 160],
    [30, 160],
    [100, 140],
  ] as const) {
    const { report } = await auditHabits(habits, {
      since: START + 1000 * from,
      until: START + 1000 * to,
    });
    const poller = report.programs.find(({ program }) => program === 'poller')!;
    loads.push(poller.load / poller.requests);
  }
  expect(Math.max(...loads) / Math.min(...loads)).toBeLessThan(2);
});
