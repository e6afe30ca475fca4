import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { CountedTexts } from '#engine/labelIndex/countedTexts';

function counted(counts: Readonly<Record<string, number>>): CountedTexts {
  const texts = Object.keys(counts).sort();
  return new CountedTexts(
    texts,
    Uint32Array.from(texts, (text) => counts[text] ?? 0),
  );
}

const names = (texts: CountedTexts, typed: string, most = 100) =>
  texts.find(typed, most).map(({ text }) => text);

describe('CountedTexts', () => {
  const texts = counted({
    app: 30,
    'app.kubernetes.io/name': 40,
    'app.kubernetes.io/instance': 40,
    App: 1,
    hostname: 5,
    'pod-template-hash': 90,
    tier: 7,
  });

  it('offers all by their counts, then by name, when nothing is typed', () => {
    expect(names(texts, '')).toEqual([
      'pod-template-hash',
      'app.kubernetes.io/instance',
      'app.kubernetes.io/name',
      'app',
      'tier',
      'hostname',
      'App',
    ]);
  });

  it('ranks exact prefix matches before case-insensitive ones', () => {
    expect(names(texts, 'app')).toEqual([
      'app.kubernetes.io/instance',
      'app.kubernetes.io/name',
      'app',
      'App',
    ]);
    expect(names(texts, 'App')).toEqual([
      'App',
      'app.kubernetes.io/instance',
      'app.kubernetes.io/name',
      'app',
    ]);
  });

  it('ranks the start of a segment before its middle, and also finds scattered letters', () => {
    expect(names(texts, 'name')).toEqual(['app.kubernetes.io/name', 'hostname']);
    expect(names(texts, 'pth')).toEqual(['pod-template-hash']);
    expect(names(texts, 'zz')).toEqual([]);
  });

  it('returns no more texts than the limit', () => {
    expect(texts.find('', 6)).toHaveLength(6);
    expect(texts.find('name', 1)).toEqual([{ text: 'app.kubernetes.io/name', count: 40 }]);
    expect(texts.find('name', 3)).toHaveLength(2);
    expect(texts.find('app', 1)).toHaveLength(1);
  });

  it('looks up counts and indexes by exact text', () => {
    expect(texts.countOf('tier')).toBe(7);
    expect(texts.countOf('tie')).toBe(0);
    expect(texts.indexOf('App')).toBe(0);
    expect(texts.indexOf('zz')).toBe(-1);
    expect(CountedTexts.uncounted(['b', 'a', 'b']).all).toEqual(['a', 'b']);
  });

  const text = fc.string({ unit: fc.constantFrom('a', 'b', 'B', '/', '-', '\u{1f600}', '\uffff') });

  it('finds the same texts as a full scan, ordered by count and name', async () => {
    const counts = fc.dictionary(text, fc.integer({ min: 1, max: 3 }), { noNullPrototype: true });
    await fc.assert(
      fc.property(counts, text, fc.integer({ min: 1, max: 6 }), (given, typed, most) => {
        const all = counted(given);
        const beginning = all.all
          .filter((each) => each.startsWith(typed))
          .map((each) => ({ text: each, count: all.countOf(each) }))
          .sort((a, b) => b.count - a.count || (a.text < b.text ? -1 : 1));
        const texts = all.find(typed, most);
        expect(texts.slice(0, beginning.length)).toEqual(beginning.slice(0, most));
        const isWithin = (each: string) => {
          let rest = each.toLowerCase();
          return [...Array(typed.length).keys()].every((i) => {
            const at = rest.indexOf(typed.toLowerCase().charAt(i));
            rest = rest.slice(at + 1);
            return at >= 0;
          });
        };
        const fitting = all.all.filter(isWithin);
        expect(texts.length).toBe(Math.min(most, fitting.length));
        expect(texts.every((each) => fitting.includes(each.text))).toBe(true);
        expect(new Set(texts.map((each) => each.text)).size).toBe(texts.length);
      }),
    );
  });
});
