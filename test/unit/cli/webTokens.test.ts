/** A JSON Web Token, pasted wherever a continue token can go. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { runApp } from '../../../server/cli/app';
import { hasWebToken } from '../../../server/common/webTokens';
import { hoverToken } from '../../../server/features/token';
import { pastedToken } from '../../../server/language/continueTokens';
import { explainToken } from '../../../server/language/explainContinueToken';
import { emptyToken, reduceToken } from '../../../webview/tokenState';
import { keptContext } from './support';

const encode = (value: object): string => Buffer.from(JSON.stringify(value)).toString('base64url');
const header = encode({ alg: 'RS256', kid: 'made-up' });
const payload = encode({ sub: 'carol', exp: 1900000000 });
const signature = 'bWFkZS11cC1zaWduYXR1cmU';
const jwt = `${header}.${payload}.${signature}`;
const continueToken = encode({ v: 'meta.k8s.io/v1', rv: 7, start: 'web/"sub":\0' });

const folder = mkdtempSync(join(tmpdir(), 'etcd-list-tokens-'));
afterAll(() => {
  rmSync(folder, { recursive: true });
});

function expectHidden(output: string): void {
  expect(output).toContain('JSON Web Token');
  expect(output).toContain('credential');
  for (const part of [header, payload, signature]) expect(output).not.toContain(part.slice(0, 15));
  expect(output).not.toContain('carol');
}

async function run(argv: readonly string[]): Promise<{ code: number; output: string }> {
  const { context, rows, notes } = keptContext();
  const code = await runApp(argv, context, '1');
  return { code, output: [...rows, ...notes].join('\n') };
}

describe.each([
  ['alone', jwt],
  ['after Bearer', `Bearer ${jwt}`],
  ['in quotes', `"${jwt}"`],
  ['as its header', header],
  ['as its payload', payload],
  ['cut off', payload.slice(0, 22)],
  ['without its header', `${payload}.${signature}`],
])('a JSON Web Token %s', (_, text) => {
  it.each([
    ['token decode', 2],
    ['token decode Bearer', 2],
    ['token check', 1],
    ['get pods --continue Bearer', 2],
    ['explain pods --continue', 2],
    ['get pods --snapshot missing.db --continue', 2],
  ])('is named and not shown by %s', async (command, exitCode) => {
    const { code, output } = await run([...command.split(' '), text]);
    expectHidden(output);
    expect(code).toBe(exitCode);
  });

  it.each([
    ['q.etcdlist', `list pods --continue '${text}'\n###\n${text}\n`],
    ['q.etcdlist.yaml', `resource: pods\ncontinue: '${text}'\n`],
  ])('is named and not shown by lint and run in %s', async (name, content) => {
    const file = join(folder, name);
    writeFileSync(file, content);
    for (const format of ['text', 'json', 'sarif']) {
      expectHidden((await run(['lint', file, '-o', format])).output);
    }
    expectHidden((await run(['run', file, '--snapshot', 'missing.db'])).output);
  });

  it('is named and removed by the inspector', () => {
    const facts = explainToken(pastedToken(text).token, undefined);
    expectHidden(JSON.stringify(facts));
    const message = { type: 'tokenFacts', facts: { ...facts, token: '', foundIn: '' } } as const;
    expect(reduceToken(emptyToken(text), message).text).toBe('');
  });

  it('is named and not shown by a hover', async () => {
    const hovered = { line: `token: ${text}`, character: 20, before: '' };
    expectHidden(
      JSON.stringify(await hoverToken(hovered, undefined, new AbortController().signal)),
    );
  });
});

it('still finds the continue token of a command that also has a credential', () => {
  const text = `curl -H "Authorization: Bearer ${jwt}" 'https://h/api/v1/pods?continue=${continueToken}'`;
  expect(explainToken(pastedToken(text).token, undefined).verdict).toBe('ok');
});

it.each([continueToken, `${continueToken}.a.b`, encode({ v: 'meta.k8s.io/v1', exp: 1 })])(
  'does not take a continue token for a credential: %s',
  (text) => {
    expect(hasWebToken(text)).toBe(false);
  },
);

it('shows no JSON that lacks all fields of a continue token', () => {
  expect(explainToken(encode({ password: 'hunter2' }), undefined).json).toBe('');
});
