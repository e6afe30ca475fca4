import { describe, expect, it } from 'vitest';
import { LineIndex } from '#common/sourceText/lines';

describe('LineIndex', () => {
  const text = 'ab\r\ncd\re\n\nf';

  it.each([
    [0, 1, 1],
    [2, 1, 3],
    [4, 2, 1],
    [7, 3, 1],
    [9, 4, 1],
    [10, 5, 1],
    [11, 5, 2],
    [99, 5, 90],
  ])('counts lines and columns from 1: offset %i', (offset, line, column) => {
    expect(new LineIndex(text).positionAt(offset)).toEqual({ line, column });
  });

  it('returns a line without its line ending', () => {
    const lines = new LineIndex(text);
    expect([0, 3, 4, 7, 9, 10].map((offset) => lines.lineAround(offset))).toEqual([
      { text: 'ab', start: 0 },
      { text: 'ab', start: 0 },
      { text: 'cd', start: 4 },
      { text: 'e', start: 7 },
      { text: '', start: 9 },
      { text: 'f', start: 10 },
    ]);
    expect(new LineIndex('').lineAround(0)).toEqual({ text: '', start: 0 });
  });
});
