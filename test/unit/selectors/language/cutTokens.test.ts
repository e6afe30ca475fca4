import { expect, it } from 'vitest';
import { hoverToken } from '#lsp/tokens/tokenHover';
import { pastedToken } from '#selectors/language/continueTokens';
import { explainToken } from '#selectors/language/explainContinueToken';

const encode = (text: string): string => Buffer.from(text).toString('base64url');
const head = '{"v":"meta.k8s.io/v1","rv":';
const token = encode(String.raw`${head}84213,"start":"web/café-1\u0000"}`);

async function hover(text: string, before = 'next '): Promise<string | undefined> {
  const hovered = { line: before + text, character: before.length + 1, before: '' };
  const found = await hoverToken(hovered, undefined, new AbortController().signal);
  return found?.markdown.replace(/&#(\d+);/g, (_, code: string) => String.fromCharCode(+code));
}

it.each([
  ['{"v":"meta.k', 'Its revision and start key are missing.'],
  [`${head}842`, 'Its revision and start key are missing.'],
  [`${head}84213,"sta`, 'It continues at revision 84213. Its start key is missing.'],
  [`${head}-1,"start":"web/ca`, 'It continues after web/ca… at the latest revision.'],
  [String.raw`${head}7,"start":"web/a\u00`, 'It continues after web/a… at revision 7.'],
  [String.raw`${head}7,"start":"web/a\u0000"`, 'It continues after web/a at revision 7.'],
])('shows what is left of %s', async (json, rest) => {
  const cut = encode(json);
  const first = `This continue token is cut off at ${cut.length} characters.`;
  expect(await hover(`${cut}...`)).toBe(`${first} ${rest}`);
});

it('never shows a wrong revision or key, wherever the token is cut', async () => {
  for (let length = 16; length < token.length; length++) {
    const text = (await hover(token.slice(0, length))) ?? '';
    expect(text).toMatch(/^This continue token is cut off at /);
    expect(text).not.toMatch(/revision (?!84213|and)/);
    const key = /after (.*?)…? at/.exec(text)?.[1] ?? '';
    expect('web/café-1'.slice(0, key.length)).toBe(key);
  }
});

it('reads the kind and the namespace from the URL', async () => {
  const url = '/api/v1/namespaces/shop/pods?continue=';
  expect(await hover(encode(`${head}7,"start":"car`), url)).toContain('after Pod shop/car… at');
});

it.each([
  '{"version":3,"sources":["a.ts"',
  '{"v":"1.2.3","password":"hunter2',
  '{"v":"meta.example.com/v1","rv":7,"sta',
  '{"auths":{"registry":{"auth":"',
  `${head}7,"start":"a"}and more`,
])('shows no hover for the base64 of %s', async (json) => {
  expect(await hover(encode(json))).toBeUndefined();
});

it.each([
  [`GET /api/v1/pods?continue=${token.slice(0, 50)}... 200`, 'cut off'],
  [`failed at ${token.slice(0, 50)} [truncated]`, 'cut off'],
  [`${token.slice(0, 50)}  ${token.slice(50)}`, 'altered'],
])('distinguishes a cut token from a wrapped one in %s', (text, cause) => {
  expect(explainToken(pastedToken(text).token, undefined).advice).toContain(cause);
});
