import { describe, expect, it } from 'vitest';
import {
  diagnostic,
  type DiagnosticCode,
  sumCounts,
  totalCount,
  limitDiagnostics,
  omittedText,
} from '#selectors/language/diagnostics';

const at = (code: DiagnosticCode, start: number, message = code as string) =>
  diagnostic(code, message, { start, end: start + 1 });

describe('limitDiagnostics', () => {
  const all = [
    at('empty-selector', 0),
    at('label-value', 9),
    at('contradiction', 5),
    at('duplicate-requirement', 1),
    at('label-key', 7),
  ];

  it('returns all diagnostics in document order when they fit', () => {
    const { diagnostics, omitted } = limitDiagnostics(all, 5);
    expect(diagnostics.map(({ span }) => span.start)).toEqual([0, 1, 5, 7, 9]);
    expect(omitted).toEqual({});
  });

  it('keeps the most severe ones and counts the rest', () => {
    const { diagnostics, omitted } = limitDiagnostics(all, 3);
    expect(diagnostics.map(({ code }) => code)).toEqual([
      'contradiction',
      'label-key',
      'label-value',
    ]);
    expect(omitted).toEqual({ 'empty-selector': 1, 'duplicate-requirement': 1 });
    const own = limitDiagnostics(all, 1, ({ code }) =>
      code === 'duplicate-requirement' ? 'error' : 'hint',
    );
    expect(own.diagnostics.map(({ code }) => code)).toEqual(['duplicate-requirement']);
  });

  it('keeps each not-checked message at least once', () => {
    const limits = [
      at('not-checked', 20, 'deep'),
      at('not-checked', 21, 'deep'),
      at('not-checked', 30, 'large'),
    ];
    const { diagnostics, omitted } = limitDiagnostics([...all, ...limits], 1);
    expect(diagnostics.map(({ message }) => message)).toEqual(['deep', 'large']);
    expect(totalCount(omitted)).toBe(6);
    expect(
      limitDiagnostics([...all, ...limits], 4).diagnostics.map(({ span }) => span.start),
    ).toEqual([7, 20, 21, 30]);
  });

  it('sums and describes the omitted counts', () => {
    const sum = sumCounts([{ query: 2 }, {}, { query: 3, values: 1 }]);
    expect(sum).toEqual({ query: 5, values: 1 });
    expect(totalCount(sum, (code) => code === 'values')).toBe(1);
    expect(omittedText(1000, 6342)).toBe(
      'Only 1,000 of 7,342 findings are shown, the most severe ones.',
    );
  });
});
