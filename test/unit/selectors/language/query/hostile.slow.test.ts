import { describe, expect, it } from 'vitest';
import {
  MAX_FILE_LENGTH,
  MAX_REQUEST_LENGTH,
  MAX_YAML_LENGTH,
  MAX_BLOCKS,
  MAX_QUERY_DIAGNOSTICS,
} from '#selectors/language/query/options';
import { bySize } from '#test/testSize';
import type * as counted from './support';
import { stepCounter } from '../../../support/countSteps';
import { open } from './support';

/** Calls every method of the document; none may throw. */
function all(text: string, yaml = false, openFile = open) {
  const file = openFile(text, {}, yaml);
  const analysis = file.analyze();
  for (const offset of [0, 1, Math.floor(text.length / 2), text.length]) {
    file.completionContextAt(offset);
    file.selectorAt(offset);
  }
  const rest = [file.symbols(), file.folds(), file.semanticTokens(), file.format()];
  return { ...analysis, queries: file.queries(), rest };
}

const codes = (text: string, yaml = false) => all(text, yaml).diagnostics.map(({ code }) => code);

const steps = stepCounter<typeof counted>('test/unit/selectors/language/query/support.ts');

const stepsFor = (text: string, yaml = false): number =>
  steps((support) => all(text, yaml, support.open));

describe('a file that is too large', () => {
  it.each([
    ['of requests', 'list pods -n web -l app=nginx\n###\n'],
    ['of line breaks', '\n'],
  ])('%s is not checked', (_, unit) => {
    const text = unit.repeat(
      Math.ceil(bySize(MAX_FILE_LENGTH + 1, 10 * 1024 * 1024) / unit.length),
    );
    expect(codes(text)).toEqual(['not-checked']);
    expect(codes(text, true)).toEqual(['not-checked']);
  });
});

it('does not check a file of one line that is too large', () => {
  for (const begin of ['x', 'list pods -l ', 'GET /', '# ']) {
    const text = begin + 'a'.repeat(bySize(MAX_FILE_LENGTH, 5 * 1024 * 1024));
    expect(codes(text)).toEqual(['not-checked']);
    expect(codes(text, true)).toEqual(['not-checked']);
  }
});

const longLines: [string, string, string][] = [
  ['of a selector', 'list pods -l ', 'a=b,'],
  ['of words', 'kubectl get pods ', 'a '],
  ['of quotes', 'list pods ', "''"],
  ['of backslashes', 'list pods ', '\\'],
  ['of dollars', 'list pods ', "$'\\x41' "],
  ['of flags', 'list pods ', '-l a '],
  ['of an address', 'GET /api/v1/pods?labelSelector=', '%41'],
  ['of parameters', 'GET /api/v1/pods?', 'a=b&'],
  ['of slashes', 'GET ', '/'],
  ['of a comment', '# ', 'a '],
  ['of a separator', '###', '#'],
  ['of blanks', 'list', ' '],
];

describe('a long line', () => {
  const length = MAX_REQUEST_LENGTH + 1;

  it.each(bySize(longLines.slice(-5), longLines))(
    '%s is not checked, unless it starts with #',
    (_, begin, unit) => {
      const text = begin + unit.repeat(Math.ceil(length / unit.length));
      const { diagnostics, queries } = all(text);
      const isRead = text.startsWith('#');
      expect(diagnostics.some(({ code }) => code === 'not-checked')).toBe(!isRead);
      expect(queries.every(({ request }) => request === undefined)).toBe(true);
    },
  );
});

describe('a long request', () => {
  const most = bySize(8_000, 16_000);
  it.each([
    ['of values', 'list pods -l ', 'a=b,'],
    ['of one list', 'list pods -l a\\ in\\ \\(', 'b,'],
    ['of blanks', "list pods -l '", ' '],
    ['of parentheses', "list pods -l '", '('],
    ['of backslashes', 'list pods --field-selector ', '\\\\'],
    ['of quotes', 'list pods -l ', "''"],
    ['of line continuations', 'list pods ', '\\\n'],
    ['of an address', 'GET /api/v1/pods?labelSelector=', '%41'],
    ['of bad bytes', 'GET /api/v1/pods?labelSelector=', '%f0'],
    ['of unknown parameters', 'GET /api/v1/pods?', 'lablSelector=b&'],
    ['of headers', 'GET /api/v1/pods\n', 'A: b\n'],
    ['of lines', 'GET /api/v1/pods\n', '  &a=b\n'],
    ['of numbers', 'list pods --limit=', '1'],
    ['of underscores', 'kubectl get pods --chunk-size=', '1_'],
    ['of a resource', 'list ', 'a'],
    ['of a prefix', 'list /', 'a/'],
    ['of a token', 'list pods --continue ', 'eyJ2'],
    ['of braces', 'list pods --continue ', '{'],
  ])('%s is checked in linear time', (_, begin, unit) => {
    const textOf = (length: number): string =>
      begin + unit.repeat(Math.floor(length / unit.length));
    const { diagnostics, queries } = all(textOf(most));
    expect(diagnostics.map(({ code }) => code)).not.toContain('not-checked');
    expect(queries).toHaveLength(1);
    expect(stepsFor(textOf(most))).toBeLessThan(2.5 * stepsFor(textOf(most / 2)));
  });

  it('with very many contradictions is still checked', () => {
    const textOf = (count: number): string => {
      const values = Array.from({ length: count }, (_, i) => `v${i}`);
      return `list pods -l 'k in (${values.join(',')}),${values.map((value) => `k!=${value}`).join(',')}'`;
    };
    expect(codes(textOf(bySize(500, 3000)))).toContain('contradiction');
  });

  it('with very many duplicates gets a limited number of diagnostics', () => {
    const { diagnostics, omitted } = all(`list pods -l ${'a,'.repeat(bySize(11_000, 100_000))}a`);
    expect(diagnostics).toHaveLength(MAX_QUERY_DIAGNOSTICS);
    // The first requirement is no duplicate, and one diagnostic says that only 10,000 were
    // compared.
    expect(omitted).toEqual({ 'duplicate-requirement': 10_000 - MAX_QUERY_DIAGNOSTICS });
  });
});

it('takes few extra steps for very many headers after very many errors', () => {
  const headers = bySize(2_400, 40_000);
  const faults = `GET /api/v1/pods\n${' & b\n'.repeat(bySize(1_200, 20_000))}`;
  const text = `${faults}${'A:\n'.repeat(headers)}`;
  expect(text.length).toBeLessThan(MAX_REQUEST_LENGTH);
  const { diagnostics, omitted } = all(text);
  const told = diagnostics.filter(({ message }) => message === 'Headers are ignored.');
  // It is the least severe diagnostic, so it may be omitted.
  expect(told.length + (omitted['no-effect'] ?? 0)).toBe(1);
  expect(stepsFor(text)).toBeLessThan(2 * stepsFor(`${faults}${'# \n'.repeat(headers)}`));
});

describe('a file of many blocks', () => {
  const blocks = bySize(100, 2_000);

  it('looks for similar resource names only for diagnostics that it shows', () => {
    const unknown = 'list deploymints\n';
    const shown = "list pods -l 'a b'\n###\n".repeat(MAX_QUERY_DIAGNOSTICS);
    const analysisOf = (text: string) => steps((support) => support.open(text).analyze());
    expect(analysisOf(shown + unknown) - analysisOf(shown)).toBeLessThan(analysisOf(unknown) / 10);
  });

  it('is checked when every selector is invalid', () => {
    const blanks = ' '.repeat(100);
    const text = `list pods -l 'a${blanks}b'\n###\n`.repeat(blocks);
    expect(text.length).toBeLessThan(MAX_FILE_LENGTH);
    expect(codes(text)).toHaveLength(Math.min(blocks, MAX_QUERY_DIAGNOSTICS));
  });

  it('stops at the block limit and reports it, even among very many diagnostics', () => {
    const text = "list pods -l 'a b'\n###\n".repeat(2 * MAX_BLOCKS);
    const file = open(text);
    const { diagnostics, omitted } = file.analyze();
    expect(file.queries()).toHaveLength(MAX_BLOCKS);
    expect(diagnostics).toHaveLength(MAX_QUERY_DIAGNOSTICS);
    expect(omitted).toEqual({ 'label-selector': MAX_BLOCKS - MAX_QUERY_DIAGNOSTICS + 1 });
    const { code, message, span } = diagnostics.at(-1)!;
    expect([code, message, text.slice(span.start, span.end)]).toEqual([
      'not-checked',
      'Only the first 10,000 blocks are checked.',
      '###',
    ]);
  });

  it('is checked in linear time, and up to the block limit, when it has no separators', () => {
    const textOf = (count: number): string => 'list pods\n'.repeat(count);
    expect(stepsFor(textOf(400))).toBeLessThan(2.5 * stepsFor(textOf(200)));
    expect(open(textOf(MAX_BLOCKS + 5)).queries()).toHaveLength(MAX_BLOCKS);
  });

  it('is checked when every block has a misspelled reference', () => {
    const block = (i: number) => `# @name na${i}\nlist po --continue {{nb${i}.continue}}\n###\n`;
    const text = Array.from({ length: blocks }, (_, i) => block(100_000 + i)).join('');
    expect(text.length).toBeLessThan(MAX_FILE_LENGTH);
    const { diagnostics, omitted } = all(text);
    expect(diagnostics.length + (omitted.query ?? 0)).toBe(blocks);
    expect(diagnostics[1]?.fixes.map(({ title }) => title)).toEqual(['Change to na100000']);
  });

  it('is checked when every block continues from the same query', () => {
    const text =
      '# @name a\nlist pods --limit=5\n' +
      '###\nlist pods --limit=5 --continue {{a.continue}}\n'.repeat(bySize(500, 2000));
    expect(codes(text)).toEqual([]);
  });

  it('is checked when many names resemble an unknown reference', () => {
    const named = Array.from(
      { length: bySize(200, 800) },
      (_, i) => `# @name name${i}\nlist pods\n###\n`,
    );
    const asks = bySize(50, 200);
    const asked = 'list pods --continue {{nam.continue}}\n###\n'.repeat(asks);
    expect(codes(named.join('') + asked)).toHaveLength(asks);
  });
});

it('rejects a query name of 600 characters', () => {
  expect(codes(`# @name ${'a'.repeat(600)}\nlist pods\n`)).toEqual(['query']);
});

describe('YAML', () => {
  const TOO_DEEP = 'This file is nested too deeply to check.';
  const TOO_LARGE = 'This file is too large to check: more than 256 KiB.';

  it.each([
    ['that is nested deeply', '[', TOO_DEEP],
    ['of maps in maps', '{a: ', TOO_DEEP],
    ['of indentation', '- ', TOO_DEEP],
    ['of members', 'resource: pods\n', 'Duplicate field resource.'],
    ['of other members', 'lmit: 1\n', /^Unknown field "lmit": it has no effect\./],
    ['of anchors', '- &a [*a]\n', /^Must be a mapping with fields/],
    [
      'of quotes',
      '"',
      /^(?:Must be a mapping|Correct the syntax here: unexpected double-quoted-scalar)/,
    ],
    ['of colons', ':\n', /^(?:Unknown field|Missing resource)/],
    ['of merges', '<<: {a: b}\n', /^Missing resource/],
    ['of tabs', '\t', ''],
  ])('%s is checked, or reported as too deep or too large', (_, unit, message) => {
    const text = unit.repeat(Math.floor(MAX_YAML_LENGTH / bySize(32, 4) / unit.length));
    const { diagnostics, omitted } = all(text, true);
    const others = diagnostics.filter((each) => !/^Missing resource/.test(each.message));
    for (const each of others) expect(each.message).toMatch(message);
    expect(diagnostics.length > 0).toBe(message !== '');
    expect(diagnostics.length).toBeLessThanOrEqual(MAX_QUERY_DIAGNOSTICS);
    const isMuch = Object.keys(omitted).length > 0;
    expect(isMuch).toBe(diagnostics.length === MAX_QUERY_DIAGNOSTICS);
    const longer = unit.repeat(Math.ceil((MAX_YAML_LENGTH + 1) / unit.length));
    const refused = all(longer, true).diagnostics.map((each) => each.message);
    expect(refused).toEqual([TOO_LARGE]);
  });

  it.each([
    ['of members', (i: number) => `resource: pods${i}\n`],
    ['of other members', (i: number) => `limi${i}: 1\n`],
    ['of anchors', (i: number) => `a${i}: &a${i} [*a${i}]\n`],
    ['of merges', (i: number) => `<<: {a${i}: b}\n`],
  ])('%s is checked in linear time', (_, part) => {
    const textOf = (count: number): string =>
      Array.from({ length: count }, (__, i) => part(i)).join('');
    const most = bySize(400, 1600);
    expect(textOf(most).length).toBeLessThan(MAX_YAML_LENGTH);
    expect(stepsFor(textOf(most), true)).toBeLessThan(2.5 * stepsFor(textOf(most / 2), true));
  });

  it('with too many documents reports the limit', () => {
    const { diagnostics } = all('---\nresource: pods\n'.repeat(MAX_BLOCKS + 1), true);
    const others = diagnostics.filter(({ message }) => !/^Missing resource/.test(message));
    expect(others.map(({ message }) => message)).toEqual([
      'Only the first 10,000 queries are checked.',
    ]);
  });

  it('with very many diagnostics still reports the limit', () => {
    const text = '---\nx: a\n'.repeat(MAX_BLOCKS + 1);
    const { diagnostics, omitted } = open(text, {}, true).analyze();
    expect(diagnostics).toHaveLength(MAX_QUERY_DIAGNOSTICS);
    expect(omitted).not.toEqual({});
    expect(diagnostics.at(-1)?.message).toBe('Only the first 10,000 queries are checked.');
  });

  it('with an alias bomb is not expanded', () => {
    const levels = Array.from({ length: 30 }, (_, i) => {
      const before = i === 0 ? '"x"' : `*a${i - 1}`;
      return `- &a${i} [${Array.from({ length: 9 }, () => before).join(', ')}]`;
    });
    const text = `x:\n${levels.map((level) => `  ${level}`).join('\n')}\nresource: *a29\n`;
    const { diagnostics } = all(text, true);
    const told = diagnostics.filter(({ code }) => code === 'query');
    expect(told.map(({ message }) => message)).toEqual(['resource must be a single value.']);
    const { start, end } = told[0]!.span;
    expect(text.slice(start, end)).toBe('*a29');
  });
});
