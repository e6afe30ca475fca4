import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { utf8 } from '#common/cluster/bytes';
import {
  encodeTokenFields,
  explainToken,
  unescapeTokenText,
  escapeText,
} from '#selectors/language/explainContinueToken';
import {
  escapeMarkdown,
  tokenMarkdown,
  type TokenContext,
} from '#selectors/language/tokenMarkdown';
import {
  findTokens,
  listKindIn,
  resourceBeforeToken,
  pastedToken,
  tokenAt,
} from '#selectors/language/continueTokens';
import { encodeContinue } from '#engine/store/tokens/continueToken';
import type * as counted from '#selectors/language/continueTokens';
import { bySize, runs } from '#test/testSize';
import { stepCounter } from '../../support/countSteps';

const prefix = utf8('/registry/pods/');
const token = encodeContinue(utf8('/registry/pods/web/nginx-1\0'), prefix, 84213n);
const base64 = (json: string): string => Buffer.from(json).toString('base64url');

const nothingKnown: TokenContext = { kind: '', namespace: '', remarks: [] };

const steps = stepCounter<typeof counted>('server/selectors/language/continueTokens.ts');

/** The steps for a text of this length that repeats one piece. */
const stepsFor = (piece: string, length: number): number =>
  steps((tokens) => {
    const text = piece.repeat(Math.ceil(length / piece.length));
    tokens.pastedToken(text);
    tokens.tokenAt(text, length / 2);
    tokens.resourceBeforeToken(text, text.length);
  });

describe('a token in a text', () => {
  it.each([
    ['raw', token, 'raw'],
    ['a line of its own', `  ${token}\n`, 'raw'],
    ['quoted', `"${token}"`, 'quoted'],
    ['in single quotes', `'${token}'`, 'quoted'],
    ['a URL', `https://k:6443/api/v1/pods?limit=500&continue=${token}&watch=0`, 'parameter'],
    ['an encoded URL', `uri=%2Fapi%2Fv1%2Fpods%3Fcontinue%3D${token}%26limit%3D5`, 'parameter'],
    ['JSON', `{"metadata":{"continue":"${token}","resourceVersion":"5"}}`, 'metadata'],
    ['JSON in JSON', `{"log":"{\\"continue\\":\\"${token}\\"}"}`, 'metadata'],
    ['YAML', `metadata:\n  continue: ${token}\n  resourceVersion: "5"`, 'metadata'],
    ['a log line', `I1129 trace.go:236] "List" key:/pods (${token}) took 3s`, 'text'],
    ['between escaped newlines', String.raw`{"log":"list\n${token}\n"}`, 'text'],
    ['after a tab', String.raw`"a\t${token}"`, 'text'],
    [
      'JSON with escapes',
      String.raw`{"uri":"/api/v1/pods?continue\u003d${token}\u0026x"}`,
      'parameter',
    ],
    [
      'after an escaped ampersand',
      String.raw`/pods?x=1\u0026continue=${token}\u0026y`,
      'parameter',
    ],
    ['escaped quotes', String.raw`x\u0022${token}\u0022`, 'text'],
    ['a C string', String.raw`/pods?continue\x3d${token}\x26x`, 'parameter'],
    ['a URL in a URL', `u=x%253Fcontinue%253D${token}%2526limit`, 'parameter'],
    ['a command', `kubectl get --raw '/api/v1/pods?continue=${token}'`, 'parameter'],
  ])('is found: %s', (_, text, place) => {
    const found = pastedToken(text);
    expect(found).toMatchObject({ token, place });
    expect(text.slice(found.start, found.end)).toBe(token);
  });

  it('is found with other field orders, whitespace, versions and missing fields', () => {
    for (const json of [
      '{"rv":5,"start":"a\\u0000","v":"meta.k8s.io/v1"}',
      '{ "v": "meta.k8s.io/v1", "rv": 5 }',
      '{\n"V":"meta.k8s.io/v2","RV":5,"START":"a"}',
      '{"rv":"five","start":"a"}',
    ]) {
      const line = `x ${base64(json)} y`;
      expect([...findTokens(line)].map((each) => each.token)).toEqual([base64(json)]);
    }
  });

  it('is not found in a JWT or other lookalikes', () => {
    const jwt = `${base64('{"alg":"RS256","typ":"JWT"}')}.${base64('{"sub":"x","start":1}')}.sig`;
    for (const text of [
      jwt,
      base64('{"v":1,"other":2}'),
      'eyJ2Ijoi',
      `x${token}`,
      token.slice(0, -9),
    ]) {
      expect([...findTokens(`see ${text} there`)]).toEqual([]);
    }
  });

  it('keeps its padding, plain or percent-encoded, which upstream rejects', () => {
    expect(pastedToken(`x?continue=${token}%3D%3D&a`)).toMatchObject({
      token: `${token}==`,
      percentEncoded: true,
    });
    expect(pastedToken(`${token}=`)).toMatchObject({ token: `${token}=`, percentEncoded: false });
    expect(explainToken(`${token}=`, prefix)).toMatchObject({
      verdict: 'notAToken',
      json: '{"v":"meta.k8s.io/v1","rv":84213,"start":"web/nginx-1\\\\u0000"}'.replace(
        '\\\\',
        '\\',
      ),
    });
  });

  it.each(['%253D', String.raw`\u003d`, String.raw`\x3D`, '%3d'])(
    'includes padding that is escaped as %s',
    (escape) => {
      for (const text of [`x ${token}${escape}${escape}&a`, `${token}${escape}${escape}`]) {
        expect(pastedToken(text).token).toBe(`${token}==`);
      }
    },
  );

  it.each([
    ['that are not JSON', 'eyJAAAAAAAAAAAAAAA '],
    ['that end like JSON', `${base64('{"AAAAAAAAA:}')} `],
    ['that are JWT headers', `${base64('{"alg":"RS256","typ":"JWT"}')}.`],
  ])('is found among many candidates %s', (_, piece) => {
    const length = bySize(50_000, 300_000);
    expect(stepsFor(piece, 2 * length)).toBeLessThan(2.5 * stepsFor(piece, length));
    expect(pastedToken(piece.repeat(500) + token).token).toBe(token);
  });

  it('is read as one token when wrapped over lines, as the API server does', () => {
    const wrapped = `${token.slice(0, 20)}\r\n${token.slice(20)}`;
    expect(explainToken(pastedToken(wrapped).token, prefix).verdict).toBe('ok');
  });

  it('is the first one when several are on separate lines', () => {
    const other = encodeContinue(utf8('/registry/pods/x\0'), prefix, 7n);
    expect(pastedToken(`${token}\n${other}\n`)).toMatchObject({ token, start: 0 });
  });

  it('is the value of the continue parameter, even if that is invalid', () => {
    const url = 'https://k/api/v1/pods?limit=5&continue=abc%2F&watch=0';
    const found = pastedToken(url);
    expect(found).toMatchObject({ token: 'abc/', place: 'parameter', percentEncoded: true });
    expect(url.slice(found.start, found.end)).toBe('abc%2F');
    expect(pastedToken('x?continue=%zz').token).toBe('%zz');
  });

  it('is read in full when it is long', () => {
    const long = encodeContinue(utf8(`/registry/pods/${'x'.repeat(80_000)}`), prefix, 7n);
    expect(explainToken(pastedToken(long).token, prefix).verdict).toBe('ok');
  });

  it('is found under the cursor', () => {
    const other = encodeContinue(utf8('/registry/pods/x\0'), prefix, 7n);
    const line = `${token} ${other}`;
    expect(tokenAt(line, 0)?.token).toBe(token);
    expect(tokenAt(line, token.length)?.token).toBe(token);
    expect(tokenAt(line, token.length + 1)?.token).toBe(other);
    expect(tokenAt(`abc ${token}`, 1)).toBeUndefined();
    expect(tokenAt(line, 1e9)).toBeUndefined();
  });

  it.each(['eyJ2', 'ey-', 'e', '%3D', 'continue='])(
    'is searched for in linear time: %s',
    (piece) => {
      const length = bySize(20_000, 150_000);
      expect(stepsFor(piece, 2 * length)).toBeLessThan(2.5 * stepsFor(piece, length));
    },
  );

  it('never throws on random input', async () => {
    await fc.assert(
      fc.property(fc.string({ unit: 'binary', maxLength: 300 }), (text) => {
        for (const each of [text, base64(text), base64(`{"v":"meta.k8s.io/v1",${text}}`)]) {
          const facts = explainToken(pastedToken(each).token, prefix);
          expect(tokenMarkdown(facts, nothingKnown)).not.toMatch(/<[a-z]/i);
        }
      }),
      runs(50, 300),
    );
  });
});

describe('the resource before a token', () => {
  it.each([
    ['GET /api/v1/namespaces/web/pods?continue=', { resource: 'pods', namespace: 'web' }],
    [
      '"/apis/apps/v1/deployments?limit=5&continue=',
      { resource: 'deployments.apps', namespace: '' },
    ],
    ['/api/v1/namespaces?continue=', { resource: 'namespaces', namespace: '' }],
  ])('is read from %s', (text, listed) => {
    expect(resourceBeforeToken(text, text.length)).toEqual(listed);
  });

  it('is unknown without an API path right before the token', () => {
    for (const text of ['continue=', '/api/v1/pods?x=1 and continue=', '/api/v2/pods?continue=']) {
      expect(resourceBeforeToken(text, text.length)).toBeUndefined();
    }
  });
});

describe('explainToken', () => {
  it.each([
    [token, 'ok', ''],
    ['bm9wZQ', 'notAToken', 'invalid continue token: continue key is not valid: '],
    [encodeTokenFields('v2', 5n, 'a'), 'unrecognizedVersion', 'encoded version v2'],
    [encodeTokenFields('meta.k8s.io/v1', 0n, 'a'), 'zeroRevision', 'start resourceVersion'],
    [encodeTokenFields('meta.k8s.io/v1', 5n, ''), 'emptyStart', 'encoded start key empty'],
    [
      encodeTokenFields('meta.k8s.io/v1', 5n, '../s'),
      'uncleanStart',
      'continue key is not valid: ../s',
    ],
    [encodeTokenFields('meta.k8s.io/v1', 5n, 'a//b'), 'uncleanStart', 'a//b'],
  ] as const)('gives %s the verdict %s', (text, verdict, upstream) => {
    const facts = explainToken(text, prefix);
    expect(facts.verdict).toBe(verdict);
    expect(facts.upstreamError).toContain(upstream);
    expect(facts.why).not.toBe('');
    expect(facts.resumesAt === '').toBe(verdict !== 'ok');
  });

  it('shows the NUL and explains revision -1', () => {
    expect(explainToken(token, prefix)).toMatchObject({
      start: 'web/nginx-1\\x00',
      resumesAt: '/registry/pods/web/nginx-1\\x00',
      resourceVersion: '84213',
    });
    const inconsistent = encodeTokenFields('meta.k8s.io/v1', -1n, 'a');
    expect(explainToken(inconsistent, prefix).revisionMeaning).toContain('latest revision');
    expect(explainToken(token, undefined)).toMatchObject({ verdict: 'ok', resumesAt: '' });
  });
});

describe('escapeText', () => {
  it('round-trips through unescapeText', async () => {
    await fc.assert(
      fc.property(fc.string({ unit: 'binary' }), (text) => {
        const shown = escapeText(text);
        expect(unescapeTokenText(shown)).toBe(text);
        expect(shown).not.toMatch(/[\p{Cc}\p{Cf}]/u);
      }),
    );
    expect(unescapeTokenText('a\\x0')).toBeUndefined();
    expect(unescapeTokenText('a\\')).toBeUndefined();
    expect(unescapeTokenText('\\u{110000}')).toBeUndefined();
  });
});

describe('the hover of a token', () => {
  const hoverText = (token: string, context: Partial<TokenContext> = {}) =>
    tokenMarkdown(explainToken(token, prefix), { ...nothingKnown, ...context }).replace(
      /&#(\d+);/g,
      (_, code: string) => String.fromCharCode(Number(code)),
    );
  const of = (rv: bigint, start: string) => encodeTokenFields('meta.k8s.io/v1', rv, start);

  it('shows where the list continues and whether it still can', () => {
    const after = of(1234567n, 'web/checkout-7d9c\u0000');
    expect(hoverText(after, { kind: 'Pod', remarks: ['Still valid on a.'] })).toBe(
      'Continues after Pod web/checkout-7d9c at revision 1234567. Still valid on a.',
    );
    expect(hoverText(after)).toBe('Continues after web/checkout-7d9c at revision 1234567.');
    expect(hoverText(of(-1n, 'web/a'), { namespace: 'x' })).toBe(
      'Continues at x/web/a at the latest revision. Such a token comes with 410 Gone: later pages may not match the earlier ones.',
    );
  });

  it('shows the API server error for an invalid token', () => {
    expect(hoverText(of(0n, 'web/a\u0000'))).toMatch(
      /^The API server refuses this continue token: invalid continue token: /,
    );
  });

  it('reads the kind from the surrounding list', () => {
    expect(listKindIn('{"kind":"PodList","metadata":{"continue":"')).toBe('Pod');
    expect(listKindIn('kind: NodeList\nmetadata:\n  continue: ')).toBe('Node');
    expect(listKindIn('kind: List\nkinds: PodList')).toBe('');
  });

  it.each(['---\n', 'kind: List\n', `continue: ${of(5n, 'a')}\n`])(
    'ignores the kind of an earlier list before %j',
    (between) => {
      expect(listKindIn(`kind: PodList\n${between}continue: `)).toBe('');
    },
  );

  it('says what a leading slash of the start key shows, and omits it', () => {
    expect(hoverText(of(5n, '/web/a\u0000'))).toBe(
      'Continues after web/a at revision 5. A watch cache made this token.',
    );
  });
});

describe('Markdown', () => {
  it('escapes untrusted text', () => {
    const hostile =
      '<img src=x onerror=alert(1)> [a](command:x) `code` **b** http://evil\n# h | $(x)';
    const escaped = escapeMarkdown(hostile);
    expect(escaped).not.toMatch(/[<>`*[\]()|$\n]|command:|http:/);
    const decoded = escaped.replace(/&#(\d+);/g, (_, code: string) =>
      String.fromCharCode(Number(code)),
    );
    expect(decoded).toBe(hostile.replace('\n', ' '));
    const facts = explainToken(encodeTokenFields('meta.k8s.io/v1', 5n, hostile), prefix);
    expect(tokenMarkdown(facts, nothingKnown)).not.toMatch(/<img|\]\(/);
  });
});

describe('a token after a flag', () => {
  const sent = Buffer.from('{"v":"meta.k8s.io/v1","rv":5,"start":"a\\u0000"}').toString(
    'base64url',
  );

  it.each(['--continue=', '-continue ', 'continue=', '  --continue  "'])(
    'is found after %s',
    (before) => {
      const text = `${before}${sent}${before.endsWith('"') ? '"' : ''}`;
      const found = pastedToken(text);
      expect(found).toMatchObject({ token: sent, place: 'parameter' });
      expect(text.slice(found.start, found.end)).toBe(sent);
    },
  );

  it('is returned even if it is not a valid token', () => {
    expect(pastedToken('--continue=abc')).toMatchObject({ token: 'abc', place: 'parameter' });
  });
});
