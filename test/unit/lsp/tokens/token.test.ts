import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { utf8 } from '#common/cluster/bytes';
import { WEB_TOKEN_WARNING } from '#common/secrets/webTokens';
import { hoverToken } from '#lsp/tokens/tokenHover';
import { encodeContinue } from '#engine/store/tokens/continueToken';
import { refusalOf, startClient, type Client } from '#test/processes/lspClient';

let client: Client;

beforeAll(async () => {
  client = await startClient();
});

afterAll(() => client.stop());

describe('tokens', () => {
  const token = encodeContinue(utf8('/registry/pods/web/a\0'), utf8('/registry/pods/'), 42n);

  it('are decoded alone, from a URL and from a list, unless they are credentials', async () => {
    const decode = (text: string) =>
      client.request('etcdList/decodeToken', { text, resource: '', namespace: '', askEtcd: false });
    expect(await decode(` ${token}\n`)).toEqual({
      token,
      json: '{"v":"meta.k8s.io/v1","rv":42,"start":"web/a\\u0000"}',
      version: 'meta.k8s.io/v1',
      resourceVersion: '42',
      start: 'web/a\\x00',
      resumesAt: '/registry/pods/web/a\\x00',
      verdict: 'ok',
      upstreamError: '',
      why: expect.any(String) as string,
      revisionMeaning: '',
      listed: 'pods in all namespaces',
    });
    const url = `https://k/api/v1/pods?limit=5&continue=${token}%3D&x=1`;
    expect(await decode(url)).toMatchObject({
      token: `${token}=`,
      verdict: 'notAToken',
      upstreamError: expect.stringContaining('illegal base64 data') as string,
    });
    const list = JSON.stringify({ metadata: { resourceVersion: '5', continue: token } }, null, 2);
    expect(await decode(list)).toMatchObject({ token, verdict: 'ok' });
    const claims = Buffer.from('{"sub":"carol","exp":1}').toString('base64url');
    expect(await decode(`Bearer ${claims}`)).toMatchObject({
      verdict: 'credential',
      token: '',
      json: '',
    });
  });

  it.each([
    `https://k/api/v1/configmaps?limit=5&continue=${token}`,
    `list configmaps -A --limit=5 --continue=${token}`,
  ])("resume at a key of their request's resource, not the query's: %s", async (text) => {
    const params = { text, resource: 'pods', namespace: '', askEtcd: false };
    expect(await client.request('etcdList/decodeToken', params)).toMatchObject({
      resumesAt: '/registry/configmaps/web/a\\x00',
      listed: 'configmaps in all namespaces',
      isListOfText: true,
    });
  });

  it('are encoded from edited fields', async () => {
    const encode = (extra: object) =>
      client.request('etcdList/encodeToken', {
        version: 'meta.k8s.io/v1',
        resourceVersion: '42',
        start: 'web/a\\x00',
        resource: 'pods',
        namespace: '',
        ...extra,
      });
    const made = async (extra: object) => {
      const { token: text, verdict } = await encode(extra);
      return [Buffer.from(text, 'base64url').toString(), verdict];
    };
    const json = (rv: string, start: string, version = 'meta.k8s.io/v1') =>
      `{"v":"${version}","rv":${rv},"start":"${start}"}`;
    const start = String.raw`web/a\u0000`;
    expect(await made({})).toEqual([json('42', start), 'ok']);
    expect(await made({ resourceVersion: '0' })).toEqual([json('0', start), 'zeroRevision']);
    expect(await made({ start: '' })).toEqual([json('42', ''), 'emptyStart']);
    expect(await made({ start: '../secrets/a' })).toEqual([
      json('42', '../secrets/a'),
      'uncleanStart',
    ]);
    expect(await made({ version: 'v2' })).toEqual([json('42', start, 'v2'), 'unrecognizedVersion']);
    const beyond = '9223372036854775808';
    expect(await made({ resourceVersion: beyond })).toEqual([json(beyond, start), 'notAToken']);
    expect((await refusalOf(encode({ start: 'a\\q' }))).failure.code).toBe('badRequest');
    expect((await refusalOf(encode({ resourceVersion: 'x' }))).failure.code).toBe('badRequest');
  });

  it('have a hover only on their own characters', async () => {
    const line = `GET /api/v1/namespaces/web/pods?limit=5&continue=${token} 200`;
    const start = line.indexOf(token);
    const hover = (character: number) => client.request('etcdList/hoverToken', { line, character });
    const found = await hover(start + 3);
    expect(found).toMatchObject({ start, end: start + token.length, token });
    expect(found?.markdown).toMatch(/^Continues after web&#47;a at revision 42\./);
    expect(await hover(2)).toBeNull();
  });
});

describe('the hover', () => {
  const hover = (line: string) =>
    client.request('etcdList/hoverToken', { line, character: line.length - 5 });
  const token = encodeContinue(utf8('/web/nginx-009900\0'), utf8('/'), 42n);

  it('warns about a credential, and does not return it', async () => {
    const parts = ['{"alg":"RS256"}', '{"sub":"carol","exp":1}', 'signature'];
    const credential = parts.map((part) => Buffer.from(part).toString('base64url')).join('.');
    expect(await hover(`Bearer ${credential}`)).toMatchObject({
      markdown: WEB_TOKEN_WARNING,
      token: '',
    });
  });

  it('explains a token that was cut off', async () => {
    const cut = token.slice(0, -12);
    const found = await hover(`/api/v1/pods?continue=${cut}`);
    expect(found?.token).toBe(cut);
    expect(found?.markdown).toMatch(/cut/i);
  });

  it('claims no position for a token that the API server refuses', async () => {
    const refused = Buffer.from('{"v":"meta.k8s.io/v1","rv":0,"start":"a"}').toString('base64url');
    expect((await hover(`continue=${refused}`))?.markdown).toMatch(
      /^The API server refuses this continue token/,
    );
  });

  it('has no Inspect link in other editors', async () => {
    const text = { line: token, character: 3, before: '' };
    const found = await hoverToken(text, undefined, new AbortController().signal, false);
    expect(found?.markdown).toMatch(/^Continues after/);
    expect(found?.markdown).not.toContain('Inspect');
  });
});

it.each([
  { resource: 'podz', namespace: '' },
  { resource: 'pods', namespace: '../secrets' },
])('names no list for a token in %j', async (list) => {
  const text = encodeContinue(utf8('/a\0'), utf8('/'), 42n);
  const facts = await client.request('etcdList/decodeToken', { text, askEtcd: false, ...list });
  expect([facts.verdict, facts.listed]).toEqual(['ok', undefined]);
});
