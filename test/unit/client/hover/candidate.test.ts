import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { candidateAt, MAX_HOVERED_LINE_LENGTH, tokenIn } from '#client/hover/candidate';
import { WEB_TOKEN_WARNING } from '#common/secrets/webTokens';
import { hoverToken, inspectLink } from '#lsp/tokens/tokenHover';
import { tokenAt } from '#selectors/language/continueTokens';
import { bySize, runs } from '#test/testSize';

const encode = (json: string): string => Buffer.from(json).toString('base64url');
const fields = '"v":"meta.k8s.io/v1","rv":7,"start":"a/b\\u0000"}';
const token = encode(`{${fields}`);
const at = (line: string, piece = token) => candidateAt(line, line.indexOf(piece) + 5);

/** Through the extension's filter and the language server's hover. */
async function hover(line: string, piece: string) {
  const candidate = at(line, piece);
  return (
    candidate && hoverToken({ ...candidate, before: '' }, undefined, new AbortController().signal)
  );
}

describe('the hover', () => {
  it.each(['_', '__', '___', '*', '**', '**_', '_**'])('finds a token within %s', async (mark) => {
    // Each length gives a different base64 ending.
    for (const name of ['b', 'bb', 'bbb']) {
      const each = encode(`{${fields.replace('a/b', `a/${name}`)}`);
      const line = `See ${mark}${each}${Array.from(mark).reverse().join('')} here`;
      expect(await hover(line, each)).toMatchObject({ token: each, start: 4 + mark.length });
    }
  });

  it('ignores a token at the end of a name', async () => {
    expect(await hover(`name_${token}`, token)).toBeUndefined();
  });

  it.each([0, 1, 2])('names a JSON Web Token that is encoded %i more times', async (times) => {
    let text = `${encode('{"alg":"RS256","kid":"k"}')}.${encode('{"sub":"me"}')}.c2lnbmF0dXJl`;
    for (let i = 0; i < times; i++) text = Buffer.from(text).toString('base64');
    expect(await hover(`token: ${text}`, text)).toMatchObject({
      markdown: WEB_TOKEN_WARNING,
      token: '',
    });
  });
});

describe('candidateAt', () => {
  it.each(['{', '{ ', '{\n', '{\r\n', '{\t'])(
    'finds a token whose JSON begins with %j',
    (begin) => {
      const odd = encode(begin + fields);
      expect(at(`continue: ${odd}`, odd)).toBeDefined();
    },
  );

  it.each([
    (text: string) => text,
    (text: string) => `continue: "${text}"`,
    (text: string) => `GET /api/v1/pods?limit=100&continue=${text}&watch=0`,
    (text: string) => `continue%3D${text}%26x`,
    (text: string) => `%22continue%22%3A%22${text}%22`,
    (text: string) => String.raw`{\"continue\":\"${text}\"}`,
    (text: string) => `(${text}).`,
    (text: string) => String.raw`{"log":"x\n${text}"}`,
    (text: string) => String.raw`x\\t${text}`,
    (text: string) => String.raw`continue\u003d${text}\u0026limit=5`,
    (text: string) => String.raw`\x3d${text}\x26`,
    (text: string) => `continue%253D${text}%2526limit`,
  ])('finds a token in surrounding text %#', (surround) => {
    const line = surround(token);
    const start = line.indexOf(token);
    for (const character of [start, start + 10, start + token.length]) {
      expect(candidateAt(line, character)).toEqual({ line, character, offset: 0 });
    }
  });

  it('returns nothing if the pointer is elsewhere or the text cannot be a token', () => {
    const line = `a: 1 continue: ${token} b: 2`;
    expect(candidateAt(line, 2)).toBeUndefined();
    expect(candidateAt(line, line.length)).toBeUndefined();
    for (const text of [
      'eyJ2IjoibWV0YS5',
      encode(` {${fields}`),
      'a'.repeat(50),
      'sha256:eyJ',
      'eyebrowTextColorDark',
      'ewma_decay_factor_seconds',
      `x${token}`,
      '',
    ]) {
      expect(candidateAt(text, Math.min(5, text.length))).toBeUndefined();
    }
  });

  it('picks the second of two tokens when the pointer is on it', () => {
    const line = `${token} ${token}`;
    expect(candidateAt(line, token.length + 3)?.character).toBe(token.length + 3);
  });

  it('cuts a long line around the pointer', () => {
    const before = 'x '.repeat(20_000);
    const line = `${before}${token}${' y'.repeat(20_000)}`;
    const found = candidateAt(line, before.length + 5);
    expect(found?.line).toHaveLength(MAX_HOVERED_LINE_LENGTH);
    const { line: part = '', character = 0, offset = 0 } = found ?? {};
    expect(part.slice(character - 5, character - 5 + token.length)).toBe(token);
    expect(offset + character).toBe(before.length + 5);
  });

  // An expression that backtracks would run until the test times out.
  it.each([
    ...['e', 'I', '%2', '25', '\\n', '\\u', 'ew ', 'ey'].map((piece) => [piece, false] as const),
    ...['ewo', 'eyJ'].map((piece) => [piece, true] as const),
  ])('searches a million repeats of %j', (piece, found) => {
    expect(tokenIn(piece.repeat(1_000_000))).toBe(found);
  });
});

describe('agreement with the language server', () => {
  const json = fc
    .tuple(
      fc.constantFrom('{', '{ ', '{\n'),
      fc.constantFrom('"v":1,"rv":1}', '"rv":7,"start":"?>?~~"}', fields),
      fc.string({ unit: 'binary', maxLength: 12 }),
    )
    .map(([begin, rest, extra]) =>
      extra === '' ? begin + rest : `${begin}${JSON.stringify(extra)}:1,${rest}`,
    );
  const written = fc
    .tuple(
      json,
      fc.constantFrom('base64', 'base64url'),
      fc.constantFrom('', '=', '==', '%3D', '%253D%253D', '\\u003d', '\\x3d\\x3d'),
    )
    .map(
      ([text, alphabet, padding]) =>
        Buffer.from(text)
          .toString(alphabet as BufferEncoding)
          .replace(/=+$/, '') + padding,
    );
  const between = fc.constantFrom(
    '',
    ' ',
    '"',
    '+',
    '/',
    '=',
    '%22',
    '%3D',
    '%25253D',
    '\\n',
    '\\\\r',
    '\\u003d',
    '\\u0022',
    '\\x3D',
    'ex',
    'ey',
    '-',
    'a',
  );
  const line = fc
    .array(fc.oneof(written, between, fc.string({ maxLength: 5 })), { maxLength: 9 })
    .map((parts) => parts.join(''));

  it('returns a candidate wherever the server finds a token', async () => {
    let found = 0;
    await fc.assert(
      fc.property(line, (text) => {
        for (let at = 0; at <= text.length; at++) {
          if (tokenAt(text, at) === undefined) continue;
          found += 1;
          expect(candidateAt(text, at)).toEqual({ line: text, character: at, offset: 0 });
        }
      }),
      runs(80, 400),
    );
    expect(found).toBeGreaterThan(bySize(100, 500));
  });

  it('both find the shortest token, and one with + and /', () => {
    const odd = '{"v":1,"start":"?>?>??","rv":1}';
    for (const text of ['{"v":1,"rv":1}', odd]) {
      const short = Buffer.from(text).toString('base64').replace(/=+$/, '');
      expect(tokenAt(short, 1)?.token).toBe(short);
      expect(candidateAt(short, 1)).toBeDefined();
    }
    expect(Buffer.from(odd).toString('base64')).toMatch(/[+/]/);
  });
});

it('tokenIn finds a token anywhere in a text', () => {
  expect(tokenIn(`a\nb ${token}`)).toBe(true);
  expect(tokenIn('hello world')).toBe(false);
});

it('inspectLink escapes any token so that it cannot end the link', () => {
  const odd = `a")](x)'*\n${token}`;
  const [, argument = ''] =
    /^\[Inspect\]\(command:etcdList\.inspectToken\?([^()\s]*)\)$/.exec(inspectLink(odd)) ?? [];
  expect(JSON.parse(decodeURIComponent(argument))).toEqual([odd]);
});

describe('the text sent to the server', () => {
  it.each(['x', ' ', token, `continue=${token}&`])(
    'is only the part around the pointer in a 5 MB line of %s',
    (piece) => {
      const whole = piece.repeat(Math.ceil(5_000_000 / piece.length));
      for (const pointer of [0, 2_500_000, whole.length]) {
        const found = candidateAt(whole, pointer);
        expect(found?.line.length ?? 0).toBeLessThanOrEqual(MAX_HOVERED_LINE_LENGTH);
      }
    },
  );
});
