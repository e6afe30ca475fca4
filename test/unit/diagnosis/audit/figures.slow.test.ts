import { expect, it } from 'vitest';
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

it('does not cap the bytes of one client by what a scrape counted for all', async () => {
  const scrape = read(
    scrapeText([
      `process_start_time_seconds ${START / 1000 - 100}`,
      `go_memstats_last_gc_time_seconds ${START / 1000 + 200}`,
      requests('pods', { count: 100, bytes: 20e6 }),
    ]),
  );
  const stored = new Map([['pods', { keys: 1000, bytes: 1e6 }]]);
  const facts = gatherFacts([{ origin: { kind: 'context' }, version: '1.34', stored, scrape }]);
  const { report } = await auditHabits([...atRest(200).slice(0, 2), LISTS], {
    facts: () => Promise.resolve(facts),
  });
  expect(report.total.sentBytes).toBeCloseTo(150e6, -5);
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
