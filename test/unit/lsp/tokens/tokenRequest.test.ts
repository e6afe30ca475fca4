import { expect, it } from 'vitest';
import { findTokenRequest } from '#lsp/tokens/tokenRequest';
import type { FoundToken } from '#selectors/language/continueTokens';

const token = Buffer.from('{"v":"meta.k8s.io/v1","rv":7,"start":"a\\u0000"}').toString('base64url');

it.each([10, 40_000])('finds the request in a log line with %i more letters', async (letters) => {
  const text = `${'x'.repeat(letters)} sent /api/v1/pods?limit=5&continue=${token} twice`;
  const start = text.indexOf(token);
  const found = { token, start, end: start + token.length } as FoundToken;
  expect(await findTokenRequest(text, found)).toMatchObject({ resource: 'pods', limit: '5' });
});
