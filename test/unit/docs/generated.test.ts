/** The parts of the manual that are made from the code: `npm run docs` writes them. */
import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { format, resolveConfig } from 'prettier';
import { describe, expect, it } from 'vitest';
import { commands } from './commands';
import { importRules } from './importRules';
import { fileLimits, listLimits } from './limits';
import { connectionFields, diagnostics, settings } from './settings';
import { querySchema } from './querySchema';
import { decisions, gates, releases } from './versions';

const docs = resolve(import.meta.dirname, '../../../docs');

/** By the file, from `docs/`, and by the name in the comment above the part. */
const PAGES: Readonly<Record<string, Readonly<Record<string, () => string>>>> = {
  'cli-reference.md': commands,
  'settings.md': { settings, connectionFields, diagnostics, fileLimits, listLimits },
  'explain.md': { decisions, gates, releases },
  '../ARCHITECTURE.md': { importRules },
};

const marked = /(<!-- generated: (\w+) -->\n).*?(<!-- end -->)/gs;

describe('the generated parts', () => {
  it.each(Object.entries(PAGES))('of %s are up to date', async (name, parts) => {
    const page = join(docs, name);
    const text = readFileSync(page, 'utf8');
    const found = [...text.matchAll(marked)].map(([, , part]) => part);
    expect(found.toSorted()).toEqual(Object.keys(parts).toSorted());
    const written = text.replace(
      marked,
      (_all, start: string, part: string, end: string) => `${start}\n${parts[part]?.()}\n\n${end}`,
    );
    const options = await resolveConfig(page);
    const expected = await format(written, { ...options, filepath: page });
    await expect(
      expected,
      `${name} is out of date. To update it, run: npm run docs`,
    ).toMatchFileSnapshot(page);
  });
});

it('The schema of YAML queries has the fields that are read', async () => {
  const path = resolve(docs, '../client/assets/etcdlist.query.schema.json');
  const options = await resolveConfig(path);
  const expected = await format(JSON.stringify(querySchema(), null, 2), {
    ...options,
    filepath: path,
  });
  await expect(
    expected,
    'etcdlist.query.schema.json is out of date. To update it, run: npm run docs',
  ).toMatchFileSnapshot(path);
});
