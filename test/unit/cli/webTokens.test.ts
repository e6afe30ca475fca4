/** A JSON Web Token, pasted wherever a continue token can go. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { runApp } from '#cli/app';
import { messageOutput } from '#cli/terminal/outputStreams';
import { hasWebToken, replaceWebTokens, WEB_TOKEN_WARNING } from '#common/secrets/webTokens';
import { hoverToken } from '#lsp/tokens/tokenHover';
import { pastedToken } from '#selectors/language/continueTokens';
import { explainToken } from '#selectors/language/explainContinueToken';
import { tempFolder } from '#test/tempFolder';
import { emptyToken, reduceToken } from '../../../webview/panel/tokens/tokenState';
import { keptContext } from './support';

const encode = (value: object): string => Buffer.from(JSON.stringify(value)).toString('base64url');
const encodedAgain = (text: string): string => Buffer.from(text).toString('base64');
const header = encode({ alg: 'RS256', kid: 'made-up' });
const payload = encode({ sub: 'carol', exp: 1900000000 });
const signature = 'bWFkZS11cC1zaWduYXR1cmU';
const jwt = `${header}.${payload}.${signature}`;
const continueToken = encode({ v: 'meta.k8s.io/v1', rv: 7, start: 'web/"sub":\0' });

const folder = tempFolder();

function expectHidden(output: string): void {
  expect(output).toContain('JSON Web Token');
  expect(output).toContain('credential');
  for (const part of [header, payload, signature, encodedAgain(jwt)]) {
    expect(output).not.toContain(part.slice(0, 15));
  }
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
  ['after an escaped space', `Bearer%20${jwt}`],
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
  ])('is recognized and hidden by %s', async (command, exitCode) => {
    const { code, output } = await run([...command.split(' '), text]);
    expectHidden(output);
    expect(code).toBe(exitCode);
  });

  it.each([
    ['q.etcdlist', `list pods --continue '${text}'\n###\n${text}\n`],
    ['q.etcdlist.yaml', `resource: pods\ncontinue: '${text}'\n`],
  ])('is recognized and hidden by lint and run in %s', async (name, content) => {
    const file = join(folder, name);
    writeFileSync(file, content);
    for (const format of ['text', 'json', 'sarif']) {
      expectHidden((await run(['lint', file, '-o', format])).output);
    }
    expectHidden((await run(['run', file, '--snapshot', 'missing.db'])).output);
  });

  it('is recognized and removed by the inspector', () => {
    const facts = explainToken(pastedToken(text).token, undefined);
    expectHidden(JSON.stringify(facts));
    const message = {
      type: 'tokenFacts',
      facts: { ...facts, token: '', checkedAt: 0 },
    } as const;
    expect(reduceToken(emptyToken({ tokenText: text }), message).text).toBe('');
  });

  it('is recognized and hidden by a hover', async () => {
    const hovered = { line: `token: ${text}`, character: 20, before: '' };
    expectHidden(
      JSON.stringify(await hoverToken(hovered, undefined, new AbortController().signal)),
    );
  });
});

it.each(['token decode', 'token check', 'get pods --continue'])(
  "recognizes a token from a Secret's data in %s",
  async (command) => {
    expectHidden((await run([...command.split(' '), encodedAgain(jwt)])).output);
  },
);

it('still finds the continue token of a command that also has a credential', () => {
  const text = `curl -H "Authorization: Bearer ${jwt}" 'https://h/api/v1/pods?continue=${continueToken}'`;
  expect(explainToken(pastedToken(text).token, undefined).verdict).toBe('ok');
});

it('shows no part of a JSON Web Token in a hover, wherever it is cut off', async () => {
  for (let length = 1; length <= jwt.length; length++) {
    const hovered = { line: `${jwt.slice(0, length)}...`, character: 0, before: '' };
    const hover = await hoverToken(hovered, undefined, new AbortController().signal);
    expect(hover?.markdown).toBe(length < 15 ? undefined : WEB_TOKEN_WARNING);
  }
});

it('removes a credential that was pasted together with a continue token', () => {
  const facts = { ...explainToken(continueToken, undefined), token: continueToken };
  const message = {
    type: 'tokenFacts',
    facts: { ...facts, besideCredential: true, checkedAt: 0 },
  } as const;
  expect(reduceToken(emptyToken({ tokenText: `${jwt} ${continueToken}` }), message).text).toBe(
    continueToken,
  );
});

it.each([
  continueToken,
  encodedAgain(continueToken),
  `${continueToken}.a.b`,
  encode({ v: 'meta.k8s.io/v1', exp: 1 }),
])('does not mistake a continue token for a credential: %s', (text) => {
  expect(hasWebToken(text)).toBe(false);
});

it('shows no JSON that lacks all fields of a continue token', () => {
  expect(explainToken(encode({ password: 'hunter2' }), undefined).json).toBe('');
});

describe('a JSON Web Token in a query', () => {
  const path = `/api/v1/pods?continue=${jwt}`;

  it.each([
    `GET ${path}`,
    `kubectl get --raw '${path}'`,
    `GET /api/v1/pods?labelSelector=${jwt}`,
    `GET /api/v1/pods?resourceVersion=${jwt}`,
    `list pods --field-selector metadata.name=${jwt}`,
    `list ${path}`,
  ])('is not shown by explain: %s', async (query) => {
    const file = join(folder, 'explained.etcdlist');
    writeFileSync(file, query);
    for (const subject of [query, file]) {
      expectHidden((await run(['explain', subject])).output);
      const { output } = await run(['explain', '-o', 'json', subject]);
      expectHidden(JSON.stringify(JSON.parse(output)));
    }
  });

  it('is not shown by explain in a key prefix', async () => {
    expectHidden((await run(['explain', path])).output);
  });

  it('is not shown in receipts, notes or the status line', () => {
    let written = '';
    const write = (text: string): boolean => (written += text) !== '';
    const notes = messageOutput({ isTTY: true, columns: 200, write, on: () => undefined });
    notes.status(`reading ${path}`);
    notes.line(`no keys below ${path}/ found`);
    expectHidden(written);
  });
});

describe('an ordinary name', () => {
  const part = fc.oneof(
    fc.constantFrom('framework', 'firewood', 'homeworld', 'view0', 'keyJar', 'ewog', 'ewoi'),
    fc.stringMatching(/^[a-z0-9-]{1,20}$/),
  );
  const label = fc.array(part, { minLength: 1, maxLength: 3 }).map((parts) => parts.join(''));
  const name = fc.array(label, { minLength: 1, maxLength: 6 }).map((labels) => labels.join('.'));
  const examples: [string][] = [
    ['frameworks.frameworkcontroller.microsoft.com'],
    ['framework-components.prod.yaml'],
  ];

  it('is not mistaken for a JSON Web Token', async () => {
    await fc.assert(
      fc.property(name, (text) => {
        expect(hasWebToken(text)).toBe(false);
      }),
      { examples, numRuns: 1000 },
    );
  });

  it('is kept when a token directly follows it', () => {
    expect(replaceWebTokens(`framework-${jwt}`, () => 'TOKEN')).toBe('framework-TOKEN');
  });
});

it.each([
  '{ "alg": "none" }',
  '{\n  "alg": "none"\n}',
  '{\n\t"alg": "none"}',
  '{\r\n"alg": "none"}',
])('recognizes a token whose header is %j', (json) => {
  const token = `${Buffer.from(json).toString('base64url')}.${payload}.${signature}`;
  expect(replaceWebTokens(token, () => 'TOKEN')).toBe('TOKEN');
});
