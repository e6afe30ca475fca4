import { describe, expect, it } from 'vitest';
import { plainRequest } from '#engine/lists/request';
import { forecastOf, type ForecastRequest } from '#explain/compare/forecast';
import { wayNames } from '#explain/compare/model';
import { medianOf } from '#explain/compare/describeComparison';
import { describeForecast } from '#explain/compare/describeForecast';
import type { StoredKeys } from '#explain/cost/estimateModel';
import { estimateOf } from '#explain/answer/estimate/estimate';
import { measuredKeys } from '#explain/answer/estimate/estimateSample';
import { explain } from '#explain/answer/explain';
import { UNKNOWN_SERVER } from '#explain/facts/serverFacts';
import { explainRequestOf } from '#explain/ways/explainRequest';
import type { SpreadSample } from '#engine/samples/spreadSample';

/** 5 of 500 sampled objects match, spread over the whole range. */
const sample = sampleOf([1, 1, 1, 1, 1]);

function sampleOf(matches: readonly number[], over: Partial<SpreadSample> = {}): StoredKeys {
  return measuredKeys({
    keys: 20_000,
    places: matches.map((matched) => ({
      objects: 100,
      matched,
      bytes: 100_000,
      addedBytes: 0,
      matchedBytes: 0,
    })),
    isFair: true,
    unreadable: 0,
    cost: { requests: 503, keys: 20_500, bytes: 1_000_000 },
    ...over,
  });
}

const request = { ways: wayNames, limit: 100, filtered: true, toTheEnd: false };

const read = (of: StoredKeys, over: Partial<ForecastRequest> = {}) =>
  forecastOf(of, { ...request, ...over }).map(({ way, estimate }) => {
    const { requests, keys, bytes } = estimate!.cost;
    return [way, requests.likely, keys.likely, bytes?.likely];
  });

describe('the forecast of a comparison', () => {
  it('is estimated from the match rate of a sample', () => {
    expect(read(sample)).toEqual([
      ['pages', 7, 12_700, 12_700_000],
      ['stream', 1, 10_000, 10_000_000],
      ['naive', 100, 10_000, 10_000_000],
      ['adaptive', 4, 12_500, 12_500_000],
    ]);
  });

  it('adds up all lists of each way when following tokens to the end', () => {
    expect(read(sample, { toTheEnd: true }).map((way) => way.slice(0, 3))).toEqual([
      ['pages', 14, 22_700],
      ['stream', 1, 20_000],
      ['naive', 200, 20_000],
      ['adaptive', 8, 22_500],
    ]);
  });

  it('is the same for every way without a selector, or without objects', () => {
    const all = read(sampleOf([100, 100, 100, 100, 100]), { filtered: false });
    expect(new Set(all.map((way) => way.slice(1).join()))).toEqual(new Set(['1,100,100000']));
    const none = read(sampleOf([], { keys: 0, at: [] }));
    expect(new Set(none.map((way) => way.slice(1, 3).join()))).toEqual(new Set(['1,0']));
  });

  it('uses exact positions when the sample covers every object', () => {
    const few = sampleOf([3, 0, 0, 0], { keys: 400, at: [11, 12, 13] });
    expect(read(few, { limit: 2 }).map((way) => way.slice(0, 3))).toEqual([
      ['pages', 3, 14],
      ['stream', 1, 12],
      ['naive', 6, 12],
      ['adaptive', 3, 50],
    ]);
  });

  it('expects to read every key when nothing in the sample matched', () => {
    const rare = read(sampleOf([0, 0, 0, 0, 0]));
    expect(rare.map(([, , keys]) => keys)).toEqual([20_000, 20_000, 20_000, 20_000]);
  });

  it.each([
    [false, 'atEtcd', 'naive'],
    [true, 'toEnd', 'naiveToEnd'],
  ])('has the figures of explain, to the end: %s', (toTheEnd, ...names) => {
    const list = { ...plainRequest('pods', '', 100n), labelSelector: 'app=web' };
    const asked = { ...explainRequestOf(list), toEnd: toTheEnd };
    const { rows } = estimateOf(asked, explain(asked, UNKNOWN_SERVER), sample)!;
    const forecasts = forecastOf(sample, { ...request, ways: ['pages', 'naive'], toTheEnd });
    expect(forecasts.map(({ estimate }) => estimate!.cost)).toEqual(
      names.map((name) => rows.find((row) => row.name === name)!.cost),
    );
  });

  it('is shown as a table, with ranges if few objects match', () => {
    const forecasts = forecastOf(sample, { ...request, ways: ['pages', 'naive'] });
    const subject = { source: 'prod', filtered: true, toTheEnd: false };
    const [table] = describeForecast(forecasts, sample, subject).tables;
    expect(table?.rows.map(({ cells }) => cells.map(({ text }) => text))).toEqual([
      ['Doubling pages', '6 to 8', '6,300 to 20,000', '6.3 to 20.0 MB'],
      ['Fixed pages', '34 to 200', '3,400 to 20,000', '3.4 to 20.0 MB'],
      ['Total', '40 to 208', '9,700 to 40,000', '9.7 to 40.0 MB'],
    ]);
  });
});

it('medianOf returns the middle value, or the mean of the middle two', () => {
  expect([medianOf([3, 1, 2]), medianOf([4, 1, 2, 3]), medianOf([])]).toEqual([2, 2.5, 0]);
});
