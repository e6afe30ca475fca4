/** The files and parts of files that are made from the code: `npm run docs` writes them. */
import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { format, resolveConfig } from 'prettier';
import { describe, expect, it } from 'vitest';
import { drillTables } from '../../drill/table';
import { commands } from './commands';
import { getFlags } from './getFlags';
import { importRules } from './importRules';
import { fileLimits, listLimits } from './limits';
import { manifest, texts } from './manifest';
import { connectionFields, diagnostics, settings } from './settings';
import { querySchema } from './querySchema';
import { decisions, gates, releases } from './versions';

const root = resolve(import.meta.dirname, '../../..');

/** By the file, and by the name in the comment above the part. */
const PAGES: Readonly<Record<string, Readonly<Record<string, () => string>>>> = {
  'docs/cli-reference.md': commands,
  'docs/settings.md': { settings, connectionFields, diagnostics, fileLimits, listLimits },
  'docs/explain.md': { decisions, gates, releases },
  'docs/bench.md': { drill: drillTables },
  'ARCHITECTURE.md': { importRules },
};

const json = (value: unknown): string => JSON.stringify(value, null, 2);

/** Files without marked parts. */
const FILES: Readonly<Record<string, () => string>> = {
  'package.json': () => json(manifest),
  'package.nls.json': () => json(texts),
  'client/assets/etcdlist.query.schema.json': () => json(querySchema()),
  'server/language/query/getFlags.ts': getFlags,
};

async function expectFile(name: string, text: string): Promise<void> {
  const path = join(root, name);
  const expected = await format(text, { ...(await resolveConfig(path)), filepath: path });
  await expect(
    expected,
    `${name} is out of date. To update it, run: npm run docs`,
  ).toMatchFileSnapshot(path);
}

const marked = /(<!-- generated: (\w+) -->\n).*?(<!-- end -->)/gs;

describe('the generated parts', () => {
  it.each(Object.entries(PAGES))('of %s are up to date', async (name, parts) => {
    const text = readFileSync(join(root, name), 'utf8');
    const found = [...text.matchAll(marked)].map(([, , part]) => part);
    expect(found.toSorted()).toEqual(Object.keys(parts).toSorted());
    const written = text.replace(
      marked,
      (_all, start: string, part: string, end: string) => `${start}\n${parts[part]?.()}\n\n${end}`,
    );
    await expectFile(name, written);
  });

  it.each(Object.entries(FILES))('of %s are up to date', (name, text) => expectFile(name, text()));
});
