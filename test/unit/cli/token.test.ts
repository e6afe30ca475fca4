import { expect, it } from 'vitest';
import { runApp } from '#cli/app';
import { keptContext } from './support';

const token = Buffer.from('{"v":"meta.k8s.io/v1","rv":5,"start":"a"}').toString('base64url');

it.each([
  ['decode', 'undefined', 2, 'the variable was not set'],
  [
    'check',
    '${TOKEN}',
    1,
    'the variable was not set: paste the token, or use {{name.continue}} in a query file',
  ],
  ['decode', `${token}%3D`, 2, `Use ${token} instead`],
])('token %s %s names the likely cause', async (command, text, code, cause) => {
  const { context, notes } = keptContext();
  expect(await runApp(['token', command, text], context, '0')).toBe(code);
  expect(notes.join()).toContain(`${cause}. invalid continue token:`);
});
