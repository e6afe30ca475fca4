import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { redact } from '#client/lsp/redact';
import { bySize } from '#test/testSize';

const secret = fc.string({ unit: 'binary', minLength: 6 }).map((text) => `s3cr3t${text}`);

describe('redacting a trace', () => {
  it.each([undefined, 2, 4])(
    'removes passwords and passphrases, indented by %s',
    async (indent) => {
      await fc.assert(
        fc.property(secret, secret, (password, passphrase) => {
          const connection = { name: 'x', endpoints: ['a:1'], user: 'reader' };
          const sent = JSON.stringify({ connection, password, passphrase }, null, indent);
          const traced = redact(`Sending request 'etcdList/connect - (3)'.\nParams: ${sent}`);
          expect(traced).not.toContain('s3cr3t');
          expect(traced).toContain('"reader"');
        }),
      );
    },
  );

  it('removes the user and password of an endpoint', () => {
    const endpoints = ['http://me:hunter2@h:1', 'https://h:2'];
    const traced = redact(JSON.stringify({ connection: { endpoints } }));
    expect(traced).not.toContain('hunter2');
    expect(traced).toContain('https://h:2');
  });

  it.each([undefined, 4])(
    'removes credentials from malformed endpoints, indented by %s',
    (indent) => {
      const password = 'hunter2';
      const odd = [
        `root:${password}@h:2379`,
        `http://u:${password}/w@h`,
        `https://u:p@${password}@h`,
        `u:a b"${password} c@h`,
        `${password}@h`,
      ];
      const connection = { name: 'x', endpoints: ['a:1', ...odd, 'b:2'], user: 'reader' };
      const status = { members: odd.map((endpoint) => ({ endpoint, version: '3.6' })) };
      const traced = redact(JSON.stringify({ connection, status }, null, indent));
      expect(traced).not.toContain(password);
      expect(JSON.parse(traced)).toMatchObject({
        connection: { user: 'reader' },
        status: { members: odd.map(() => ({ version: '3.6' })) },
      });
      for (const kept of ['"a:1"', '"b:2"', '@h:2379']) expect(traced).toContain(kept);
      const sentence = `The endpoint "root:${password}@h:1" has no port; nor has http://u:${password}/x@h.`;
      expect(redact(JSON.stringify({ sentence }))).not.toContain(password);
    },
  );

  it('keeps document URIs', () => {
    const uri = 'file:///a:b/@types/x@2.yaml';
    expect(redact(JSON.stringify({ textDocument: { uri } }))).toContain(uri);
  });

  it('removes the text of an opened object, masked or revealed', () => {
    for (const masked of [true, false]) {
      const opened = { title: 'a', text: 'password: aHVudGVyMg==\n"x"', warning: '', masked };
      expect(redact(JSON.stringify(opened))).not.toContain('aHVudGVyMg');
    }
  });

  it('removes the text of an opened or changed document', () => {
    const opened = {
      textDocument: { uri: 'file:///a', languageId: 'yaml', text: 'password: hunter2' },
    };
    const changed = { contentChanges: [{ range: {}, text: 'hunter' }, { text: 'hunter2' }] };
    for (const params of [opened, changed]) {
      expect(redact(JSON.stringify(params, null, 4))).not.toContain('hunter');
    }
  });

  it('removes the lines and results of hovers, and keeps positions', () => {
    const part = (value: object) => Buffer.from(JSON.stringify(value)).toString('base64url');
    const jwt = `${part({ alg: 'RS256' })}.${part({ sub: 'system:serviceaccount:a:b' })}.c2lnbmF0dXJl`;
    const markdown = `**Not a continue token** ${jwt}`;
    const hover = {
      contents: { kind: 'markdown', value: markdown },
      range: { start: { line: 7 } },
    };
    const pasted = `kind: Secret\ndata:\n  password: ${jwt}`;
    const facts = { token: jwt, json: jwt, start: '' };
    for (const indent of [undefined, 4]) {
      for (const message of [
        { line: `Authorization: "Bearer ${jwt}"`, character: 12 },
        { position: { line: 3, character: 12 }, line: `\\"${jwt}` },
        hover,
        { markdown, start: 0, end: 9, token: jwt },
        facts,
        { text: pasted, resource: '', namespace: '', askEtcd: true },
        { token: pasted, json: '' },
      ]) {
        const traced = redact(JSON.stringify(message, null, indent));
        for (const piece of jwt.split('.')) expect(traced).not.toContain(piece);
        expect(() => JSON.parse(traced) as unknown).not.toThrow();
      }
    }
    expect(JSON.parse(redact(JSON.stringify(hover)))).toMatchObject({
      range: { start: { line: 7 } },
    });
  });

  it('redacts many megabytes without a stack overflow', () => {
    const length = bySize(3_000_000, 21_000_000);
    const large = 'a\\"'.repeat(length / 3);
    const opened = redact(`{"title":"a","text":"${large}","warning":"","masked":false}`);
    expect(JSON.parse(opened)).toMatchObject({ text: '(not traced)', masked: false });
    expect(redact(`{"password":"${large}","user":"x"}`)).toBe(
      '{"password":"(not traced)","user":"x"}',
    );
    expect(redact(`{"password":"${large}`)).toBe('{"password":"(not traced)');
    expect(redact(`//${'x'.repeat(length)}`)).toHaveLength(length + 2);
  });

  it('treats JSON inside a secret as part of the secret', () => {
    const password = '","password":"hunter2';
    expect(JSON.parse(redact(JSON.stringify({ password, user: 'x' })))).toEqual({
      password: '(not traced)',
      user: 'x',
    });
  });

  it('removes the text of unknown members at any depth, and keeps numbers', () => {
    const message = {
      kind: 'kept',
      isNew: 'hunter2',
      list: ['hunter2', { kind: 'kept' }, 'hunter2', ['hunter2'], 7],
      endpoints: ['a:1', 'b:2'],
      count: 7,
    };
    for (const indent of [undefined, 4]) {
      const traced = redact(JSON.stringify(message, null, indent));
      expect(traced).not.toContain('hunter2');
      expect(JSON.parse(traced)).toMatchObject({
        kind: 'kept',
        list: { 1: { kind: 'kept' }, 4: 7 },
        endpoints: ['a:1', 'b:2'],
        count: 7,
      });
    }
  });

  it('removes error messages, which quote the input, and keeps their code', () => {
    const header = "[Trace - 1:02 PM] Received response 'etcdList/list - (3)' in 5ms.";
    const words = `unable to parse "hunter2 (7). hunter2\nhunter2" here`;
    const data = JSON.stringify({ code: 'badRequest', sentence: 'hunter2' }, null, 4);
    const traced = redact(`${header} Request failed: ${words} (-32803).\nError data: ${data}\n`);
    expect(traced).not.toContain('hunter2');
    expect(traced).toContain(`${header} Request failed: (not traced) (-32803).`);
    expect(traced).toContain('"code": "badRequest"');
  });

  it('still redacts after a stray quote in a line that is not JSON', () => {
    expect(redact('a disk of 5"\n{"text":"hunter2"}')).not.toContain('hunter2');
  });
});
