import { expect, it } from 'vitest';
import { exactly } from '#common/text/estimatedFigure';
import { describeComparison } from '#explain/compare/describeComparison';
import { describeForecast } from '#explain/compare/describeForecast';
import * as reports from '#test/reports/sampleReports';
import { verdictText as diagnosisText } from '../../../webview/reports/doctor/texts';

const { forecast, estimates, sample, subject, finishedWay, healthy, broken } = reports;

it('counts only the ways that this etcd supports in the question', () => {
  expect(forecast.report.verdict[0]).toBe(
    'The comparison reads the first page of this list 4 times from prod, about 88.7 MB in all.',
  );
  expect(reports.forecastWithoutStream.report.verdict[0]).toBe(
    'The comparison reads the first page of this list 3 times from prod, about 68.2 MB in all.',
  );
});

it('speaks of no first page if it compares the whole list', () => {
  const whole = { ...subject, toTheEnd: true };
  expect(describeForecast(estimates, sample, whole).verdict[0]).toContain(
    'reads this list 4 times',
  );

  const ways = [finishedWay('pages', 7), finishedWay('naive', 7)];
  const { verdict } = describeComparison({ revision: 9n, ways, agreed: 1 }, whole, true);
  expect(verdict[0]).toContain('returned the same 100 objects');
});

it('says when the estimate is a lower bound, and what it is based on', () => {
  const cost = { requests: exactly(1), keys: exactly(1), bytes: exactly(5e9) };
  const estimate = { cost, isPartial: true };
  const bounds = estimates.map((way) => ({ ...way, estimate }));
  const { verdict, tables, notes } = describeForecast(bounds, sample, subject);
  expect(verdict[0]).toContain('at least 20.0 GB');
  expect(tables[0]?.rows[0]?.cells[3]).toEqual({
    value: 5e9,
    text: '≥ 5.0 GB',
    certainty: 'estimated',
  });
  const read = '500 of 20,000 keys were read for this estimate. That took 503 requests and 2.2 MB.';
  expect(notes.slice(0, 3)).toEqual([
    'Estimated for 20,000 keys of about 2.0 kB, of which 80 to 480 match.',
    'About 1 % of keys match (95 % confidence: 0.4 % to 2.4 %). The estimate spreads them at random.',
    read,
  ]);
  const unfiltered = describeForecast(estimates, sample, { ...subject, filtered: false });
  expect(unfiltered.notes.slice(0, 2)).toEqual([
    'Estimated for 20,000 keys of about 2.0 kB.',
    read,
  ]);
});

it('says that the way with the fewest requests read the most bytes', () => {
  const ways = [finishedWay('pages', 7, 12_700), finishedWay('naive', 100, 10_000)];
  expect(reports.comparedOf(ways).report.verdict[0]).toContain(
    'But doubling pages read the most bytes: 25.4 MB, against 20.0 MB with fixed pages.',
  );
});

it.each([
  [
    1,
    3,
    'the stream (not in Kubernetes) took the fewest requests: 1, against 7 with doubling pages. But the stream had the largest reply: 20.0 MB, against 2.9 MB with doubling pages.',
  ],
  [
    2,
    2,
    'the stream (not in Kubernetes) and adaptive pages (not in Kubernetes) took the fewest requests: 2, against 7 with doubling pages. But the stream had the largest reply: 10.0 MB, against 2.9 MB with doubling pages; adaptive pages had the largest reply: 10.0 MB, against 2.9 MB with doubling pages.',
  ],
  [7, 7, 'none beat the 7 requests of doubling pages.'],
])('names the ways with the fewest requests: %i and %i', (stream, adaptive, end) => {
  const ways = [
    finishedWay('pages', 7),
    finishedWay('stream', stream),
    finishedWay('adaptive', adaptive),
  ];
  expect(reports.comparedOf(ways).report.verdict[0]).toBe(
    `All 3 ways returned the same first page of 100 objects on prod, and ${end}`,
  );
});

it('marks what etcd sent to a closed stream as a lower bound, even if it is 0', () => {
  const ways = [finishedWay('pages', 7), reports.closedStream(5000)];
  const { tables, notes } = reports.comparedOf(ways).report;
  const [pages, stream] = tables[0].rows.map(({ cells }) =>
    cells.map(({ text }) => text).join('|'),
  );
  expect(stream).toBe('Stream|1|≥ 5,000|≥ 0|5,000|100|≥ 10.0 MB|≥ 10.0 MB|203 ms');
  expect(pages).not.toContain('≥');
  expect(notes).toContainEqual(expect.stringMatching(/^≥ marks a lower bound: we closed/));
  expect(reports.compared.report.notes.join()).not.toContain('≥');
});

it('says "at least" when a closed stream read the most bytes', () => {
  const ways = [finishedWay('pages', 7), reports.closedStream(20_000)];
  expect(reports.comparedOf(ways).report.verdict[0]).toContain(
    'But the stream read the most bytes: at least 40.0 MB, against 20.0 MB with doubling pages.',
  );
});

it('does not say that another way read more than a closed stream', () => {
  const ways = [finishedWay('pages', 1), reports.closedStream(100)];
  expect(reports.comparedOf(ways).report.verdict[0]).toMatch(/1 request of doubling pages\.$/);
});

it('warns in the question that a stream which will be closed can exceed its estimate', () => {
  const warns = ({ notes }: typeof forecast.report) => notes.join().includes('more than estimated');
  expect(warns(forecast.report)).toBe(true);
  expect(warns(reports.forecastWithoutStream.report)).toBe(false);
  expect(warns(describeForecast(estimates, sample, { ...subject, toTheEnd: true }))).toBe(false);
});

it('names no winner of an unfinished comparison', () => {
  expect(reports.stopped.report.verdict[0]).toBe('1 of 3 ways finished on prod.');
});

it.each([
  [[healthy], /^prod works: no check failed\.$/],
  [[healthy, healthy], /^prod works: no check failed on its 2 endpoints\.$/],
  [
    [{ ...healthy, checks: [{ name: 'Alarms', outcome: 'skipped' as const, text: 'not known' }] }],
    /^prod can be read, but whether it has an alarm is unknown\.$/,
  ],
  [[broken], /^prod fails the TLS check: the certificate .* has expired\.$/],
  [[healthy, broken], /^1 of 2 endpoints of prod fails the TLS check: /],
  [[broken, healthy, broken], /^2 of 3 endpoints of prod fail, the first at the TLS check: /],
])('names the first failed check of a diagnosis: %#', (endpoints, verdict) => {
  expect(diagnosisText({ connection: 'prod', endpoints })).toMatch(verdict);
});

it('says first of all that the endpoints of a diagnosis belong to different clusters', () => {
  const split = ['1', '2'].map((id) => ({ endpoint: `etcd-${id}:2379`, clusterId: id }));
  const endpoints = [healthy, { ...healthy, comparison: { split } }];
  expect(diagnosisText({ connection: 'prod', endpoints })).toMatch(
    /^The endpoints belong to different clusters: etcd-1:2379 to 1; etcd-2:2379 to 2\. /,
  );
});

it('says how many members a diagnosis read', () => {
  const members = [healthy.endpoint, undefined, undefined].map((endpoint, i) => ({
    id: `${i}`,
    endpoint,
    clientUrl: undefined,
    isLeader: false,
  }));
  expect(diagnosisText({ connection: 'prod', endpoints: [{ ...healthy, members }] })).toBe(
    'prod works: no check failed. 1 of 3 members read.',
  );
});
