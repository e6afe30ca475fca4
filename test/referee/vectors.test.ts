/** Asks the pinned release the vectors about selectors and tokens, so that they cannot go stale. */
import { readFileSync } from 'node:fs';
import { beforeAll, describe, expect, it } from 'vitest';
import { tell } from './enough';
import { Oracle, oracleMissing, type Parsed } from './oracle';

interface Case {
  readonly id: string;
  readonly input: Readonly<Partial<Record<string, string>>>;
  readonly expect: Readonly<Partial<Record<string, string>>>;
}

function casesOf(topic: string): readonly Case[] {
  const text = readFileSync(new URL(`../vectors/${topic}.json`, import.meta.url), 'utf8');
  return (JSON.parse(text) as { cases: Case[] }).cases;
}

const decoded = (base64 = '', to: BufferEncoding = 'utf8'): string =>
  Buffer.from(base64, 'base64').toString(to);

function mustBeSelector({ text = '', error }: Parsed, { id, expect: wanted }: Case): void {
  expect([text, decoded(error)], id).toEqual([wanted['canonical'] ?? '', wanted['error'] ?? '']);
}

describe.skipIf(oracleMissing())('the vectors', () => {
  let oracle: Oracle;
  beforeAll(async () => {
    oracle = await Oracle.start();
    return () => oracle.stop();
  });

  it('have upstream’s answers for label selectors', async (context) => {
    const cases = casesOf('label-parse');
    for (const one of cases) {
      mustBeSelector(await oracle.parseSelector('labels', one.input['selector']!, []), one);
    }
    tell(context, 'vectors', cases.length);
  });

  it('have upstream’s answers for field selectors', async (context) => {
    const cases = casesOf('field-parse').filter(
      ({ input }) => input['call'] === 'parse' && !('transform' in input),
    );
    for (const one of cases) {
      mustBeSelector(await oracle.parseSelector('fields', one.input['text']!, []), one);
    }
    tell(context, 'vectors', cases.length);
  });

  it('have upstream’s answers for continue tokens', async (context) => {
    const cases = casesOf('continue-decode');
    for (const { id, input, expect: wanted } of cases) {
      const { key, revision, error } = await oracle.parseToken(
        input['token']!,
        input['keyPrefix']!,
      );
      const { keyHex = '', rv, error: whole = '', errorPrefix = '', errorDetail = '' } = wanted;
      expect([decoded(key, 'hex'), revision, decoded(error)], id).toEqual([
        keyHex,
        rv,
        whole + errorPrefix + errorDetail,
      ]);
    }
    tell(context, 'vectors', cases.length);
  });
});
