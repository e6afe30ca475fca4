import { expect, it } from 'vitest';
import { ResultSplitter } from '#engine/scrape/read/resultSplitter';

const SERIES = [{ metric: { a: '],"{\\', result: [] }, values: [[1, '2']] }, { metric: {} }];
const answer = (result: unknown[]) => ({
  warnings: ['"result":['],
  data: { a: [1], result, b: [2] },
});

function split(text: string, size: number): { series: unknown[]; rest: unknown } {
  const series: unknown[] = [];
  const splitter = new ResultSplitter((one) => series.push(one));
  for (let at = 0; at < text.length; at += size) splitter.push(text.slice(at, at + size));
  return { series, rest: splitter.end() };
}

it.each([1, 2, 7, 1000])('finds the series in pieces of %i characters', (size) => {
  expect(split(JSON.stringify(answer(SERIES), null, 2), size)).toEqual({
    series: SERIES,
    rest: answer([]),
  });
  expect(split(JSON.stringify(SERIES), size)).toEqual({ series: SERIES, rest: [] });
  expect(split('[ ]', size)).toEqual({ series: [], rest: [] });
});

it.each([
  '[',
  '[{}',
  '[{},',
  '[{},]',
  '[,{}]',
  '[{}}',
  '[{}]]',
  '[{}][{}]',
  '{"data":{"result":[{}]',
])('refuses %s', (text) => {
  expect(() => split(text, 1)).toThrow(SyntaxError);
});

it('refuses a series of more than 32 MiB', () => {
  expect(() => split(`["${'a'.repeat(2 ** 25)}`, 2 ** 20)).toThrow('more than 32 MiB');
});
