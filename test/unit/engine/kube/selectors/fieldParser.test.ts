import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { FieldTransform, Span } from '#engine/kube/selectors/index';
import {
  escapeFieldValue,
  fieldSelectorOf,
  parseFieldSelector,
  parseFieldSelectorDetailed,
  SelectorError,
  unescapeFieldValue,
} from '#engine/kube/selectors/index';
import type * as counted from '#engine/kube/selectors/index';
import { bySize, runs } from '#test/testSize';
import { stepCounter } from '../../../support/countSteps';

const steps = stepCounter<typeof counted>('server/engine/kube/selectors/index.ts');

function written(text: string) {
  const cut = ({ start, end }: Span) => text.slice(start, end);
  return parseFieldSelectorDetailed(text).requirements.map(({ field, operator, value }) => [
    cut(field.span),
    operator && cut(operator.span),
    value && cut(value.span),
    value && value.text,
  ]);
}

describe('terms', () => {
  it('keep their source order and spans', () => {
    expect(written('b!=2,a==x\\,y,,c=,d')).toEqual([
      ['b', '!=', '2', '2'],
      ['a', '==', 'x\\,y', 'x,y'],
      ['c', '=', '', ''],
      ['d', null, null, null],
    ]);
  });

  it('split at the first operator', () => {
    expect(written('a!==b')).toEqual([['a', '!=', '=b', null]]);
    expect(written('a!!=b')).toEqual([['a!', '!=', 'b', 'b']]);
  });

  it('have tokens for each part, in order', () => {
    const { tokens } = parseFieldSelectorDetailed('😀=1,,b!=');
    expect(tokens.map(({ kind, span }) => [kind, span.start, span.end])).toEqual([
      ['Field', 0, 2],
      ['Operator', 2, 3],
      ['Value', 3, 4],
      ['Comma', 4, 5],
      ['Comma', 5, 6],
      ['Field', 6, 7],
      ['Operator', 7, 9],
    ]);
  });
});

describe('errors', () => {
  it.each([
    ['a=1,b', 4, 5],
    ['a=1,b=\\x', 6, 8],
    ['a=1,b=x\\😀', 7, 10],
    ['a=x\\', 3, 4],
    ['a=x=y', 3, 4],
    // The raw terms are sorted first, so the error is at the later one.
    ['z=\\q,a', 5, 6],
  ])('point at the offending characters of %j', (text, start, end) => {
    expect(parseFieldSelectorDetailed(text).error?.span).toEqual({ start, end });
  });

  it('from a transform point at the field and keep their cause', () => {
    const refused = new SelectorError('no such field', { start: 0, end: 0 });
    const transform: FieldTransform = (field, value) => {
      if (field === 'bad') throw refused;
      return [field, value];
    };
    const { error } = parseFieldSelectorDetailed('a=1,bad=2', transform);
    expect(error).toMatchObject({ message: 'no such field', span: { start: 4, end: 7 } });
    expect(error?.cause).toBe(refused);
  });

  it('of other types from a transform are rethrown', () => {
    const broken = () => {
      throw new TypeError('broken');
    };
    expect(() => parseFieldSelector('a=1', broken)).toThrow(TypeError);
  });

  it('in the syntax are thrown before any transform runs', () => {
    const calls: string[] = [];
    const transform: FieldTransform = (field, value) => {
      calls.push(field);
      return [field, value];
    };
    expect(() => parseFieldSelector('a=1,b', transform)).toThrow(SelectorError);
    expect(calls).toEqual([]);
  });
});

describe('any text', () => {
  const piece = fc.constantFrom(
    ...['a', 'metadata.name', '=', '==', '!=', '!', ',', '\\', '\\,', '\\=', '\\\\'],
    ...[' ', '\0', '😀', '\ud800', '\udc00', 'é', '\uffff', "'"],
  );

  it('parses, or fails with a SelectorError whose span is inside the text', async () => {
    await fc.assert(
      fc.property(fc.array(piece), (pieces) => {
        const text = pieces.join('');
        const { error, selector } = parseFieldSelectorDetailed(text);
        expect(error === null).toBe(selector !== null);
        if (error === null) return;
        expect(error.span.start).toBeGreaterThanOrEqual(0);
        expect(error.span.end).toBeLessThanOrEqual(text.length);
        expect(() => parseFieldSelector(text)).toThrow(SelectorError);
      }),
      runs(200, 2000),
    );
  });

  it('round-trips through escaping', async () => {
    await fc.assert(
      fc.property(fc.string({ unit: 'binary' }), fc.array(piece), (text, pieces) => {
        for (const value of [text, pieces.join('')]) {
          expect(unescapeFieldValue(escapeFieldValue(value))).toBe(value);
        }
      }),
    );
  });

  it('round-trips through toString', async () => {
    const requirement = fc.record({
      field: fc.constantFrom('a', 'b', 'metadata.name', 'é'),
      operator: fc.constantFrom('=' as const, '!=' as const),
      value: fc.array(piece).map((pieces) => pieces.join('')),
    });
    await fc.assert(
      fc.property(fc.array(requirement), (requirements) => {
        const once = parseFieldSelector(fieldSelectorOf(requirements).toString());
        const twice = parseFieldSelector(once.toString());
        expect(twice.requirements).toEqual(once.requirements);
        expect(once.requirements).toHaveLength(requirements.length);
        expect(once.requirements).toEqual(expect.arrayContaining(requirements));
      }),
      runs(100, 1000),
    );
  });
});

describe('a long text', () => {
  const termsOf = (count: number, part: (i: number) => string): string =>
    Array.from({ length: count }, (_, i) => part(i)).join();

  it.each<[string, (size: number) => string]>([
    ['backslashes', (size) => `a=${'\\'.repeat(size + 1)}`],
    ['commas', (size) => ','.repeat(size / 2)],
    ['terms', (size) => termsOf(size / 20, (i) => `f${i}=v`)],
    ['bad terms', (size) => termsOf(size / 20, (i) => `f${i}`)],
    ['bad escapes', (size) => termsOf(size / 20, (i) => `f${i}=\\q`)],
    ['equals signs', (size) => '='.repeat(size)],
    ['lone surrogates', (size) => `a=${'\ud800'.repeat(size / 4)}`],
    ['NULs', (size) => `a=${'\0'.repeat(size / 4)}`],
  ])('of %s is parsed in linear time', (_, textOf) => {
    const size = bySize(4_000, 100_000);
    const stepsFor = (text: string): number =>
      steps((selectors) => selectors.parseFieldSelectorDetailed(text));
    expect(stepsFor(textOf(2 * size))).toBeLessThan(2.5 * stepsFor(textOf(size)));
  });
});
