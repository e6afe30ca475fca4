import { expect, it } from 'vitest';
import { plainMessage } from '#engine/notices/failureText';

it('cuts and escapes the text that a message quotes', () => {
  expect(plainMessage(`\n${'a'.repeat(500)}`)).toBe(`\\n${'a'.repeat(499)}…`);
});

it('masks a JWT that the cut would split', () => {
  const token = Buffer.from('{"alg":"RS256","kid":"key"}').toString('base64url');
  expect(plainMessage(`${'a '.repeat(245)}${token}`)).not.toContain('eyJ');
});
