import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { inspectLink } from '#lsp/tokens/tokenHover';
import { encodeTokenFields, explainToken } from '#selectors/language/explainContinueToken';
import { tokenMarkdown } from '#selectors/language/tokenMarkdown';

const prefix = new TextEncoder().encode('/registry/pods/');

const nasty = fc.oneof(
  fc.constantFrom(
    '[x](command:workbench.action.terminal.new)',
    '<img src=x onerror=alert(1)>',
    '<a href="command:x">y</a>',
    '![i](https://evil.example/i.png)',
    'https://evil.example www.evil.example me@evil.example',
    '$(zap) **bold** `code` ~~x~~ | a | b |',
    '\n\n# heading\n- item\n```js\nx\n```',
    '&lt;b&gt; &#60;b&#62; &NewLine;',
    '\u202e\u200b\u0000\u001b[31m',
    '[ref]: command:x',
  ),
  fc.string({ unit: 'binary' }),
);

/** Characters with a meaning in Markdown or HTML. Our own sentences contain none of them. */
const acting = /[&<>\\`*_{}[\]()#+\-!|~@/"'$\n]|(?![ ])[\p{Cc}\p{Cf}]/u;
const unescaped = (text: string): string => text.replaceAll(/&#\d+;/g, '');

describe('the Markdown of a token', () => {
  it('escapes every part of the token', async () => {
    await fc.assert(
      fc.property(nasty, nasty, fc.bigInt(-5n, 5n), (version, start, revision) => {
        for (const each of ['meta.k8s.io/v1', version]) {
          const token = encodeTokenFields(each, revision, start);
          const context = { kind: version, namespace: start, remarks: [version] };
          const markdown = tokenMarkdown(explainToken(token, prefix), context);
          expect(unescaped(markdown)).not.toMatch(acting);
          expect(markdown).not.toMatch(/command:|https?:/);
        }
      }),
    );
  });

  it('has an Inspect link that carries the whole token safely', async () => {
    await fc.assert(
      fc.property(nasty, (text) => {
        const link = inspectLink(text);
        const [, argument = ''] =
          /^\[Inspect\]\(command:etcdList\.inspectToken\?([^()\s'*<>[\]]*)\)$/.exec(link) ?? [];
        expect(JSON.parse(decodeURIComponent(argument))).toEqual([text]);
      }),
    );
  });
});
