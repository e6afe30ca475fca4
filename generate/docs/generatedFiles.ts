/** The files, and parts of pages, that are made from the code. */
import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { format, resolveConfig } from 'prettier';
import { manifest } from '../contributes/manifest';
import { collectTexts } from '../contributes/texts';
import { drillTable } from '../drill/table';
import { checks } from './checks';
import { allFlags, variables } from './commands';
import { getFlags } from './getFlags';
import { importRules } from './importRules';
import { inputLimits, usageLimits } from './inputLimits';
import { editorLimits, fileLimits } from './limits';
import { connectionFields, settings } from './settings';
import { projectSchema } from './projectSchema';
import { querySchema } from './querySchema';
import { reasons } from './reasons';
import { diagnosis, usageCauses, verdicts } from './thresholds';
import { decisions, gates, releases } from './versions';

const root = resolve(import.meta.dirname, '../..');

/** By the file, and by the name in the comment above the part. */
const PAGES: Readonly<Record<string, Readonly<Record<string, () => string>>>> = {
  'docs/diagnosis.md': { reasons },
  'docs/explain.md': { decisions },
  'docs/cli-reference.md': { variables, allFlags },
  'docs/limits.md': {
    inputLimits,
    usageLimits,
    fileLimits,
    editorLimits,
    diagnosis,
    verdicts,
    usageCauses,
  },
  'docs/settings.md': { settings, connectionFields },
  'docs/checks.md': { checks },
  'docs/rules.md': { gates, releases },
  'test/drill/README.md': { drill: drillTable },
  'ARCHITECTURE.md': { importRules },
};

const read = (name: string): string => readFileSync(join(root, name), 'utf8');

const json = (value: unknown): string => JSON.stringify(value, null, 2);

/** Files without marked parts. */
const FILES: Readonly<Record<string, () => string>> = {
  'package.json': () => json({ ...(JSON.parse(read('package.json')) as object), ...manifest }),
  'package.nls.json': () => json(collectTexts(manifest)),
  'client/assets/etcdlist.project.schema.json': () => json(projectSchema()),
  'client/assets/etcdlist.query.schema.json': () => json(querySchema()),
  'server/selectors/language/query/forms/getFlags.ts': getFlags,
};

const MARKED = /(<!-- generated: (\w+) -->\n).*?(<!-- end -->)/gs;

function withParts(name: string, parts: Readonly<Record<string, () => string>>): string {
  const page = read(name);
  const marks = [...page.matchAll(MARKED)].map(([, , part]) => part).toSorted();
  const needed = Object.keys(parts).toSorted();
  if (marks.join() !== needed.join()) {
    throw new Error(`${name} needs one <!-- generated: NAME --> for each of ${needed.join(', ')}`);
  }
  return page.replace(
    MARKED,
    (_all, start: string, part: string, end: string) => `${start}\n${parts[part]?.()}\n\n${end}`,
  );
}

/** Removes the layout that Prettier gives to JSON and to tables. */
function withoutLayout(name: string, text: string): string {
  if (name.endsWith('.json')) return JSON.stringify(JSON.parse(text));
  return text.replace(/^\|.*/gm, (row) => row.replace(/ +/g, ' ').replace(/\| (:?)-+/g, '| $1-'));
}

/** The new text of each file that is out of date, by its path from the root. */
export async function outdatedFiles(): Promise<Map<string, string>> {
  const generated = [
    ...Object.entries(PAGES).map(([name, parts]) => [name, withParts(name, parts)] as const),
    ...Object.entries(FILES).map(([name, text]) => [name, text()] as const),
  ];
  const outdated = new Map<string, string>();
  for (const [name, text] of generated) {
    const current = read(name).replaceAll('\r\n', '\n');

    // Prettier takes seconds for these files, and `fmt:check` checks their layout.
    if (withoutLayout(name, text) === withoutLayout(name, current)) continue;

    const filepath = join(root, name);
    const formatted = await format(text, { ...(await resolveConfig(filepath)), filepath });
    if (formatted !== current) outdated.set(name, formatted);
  }
  return outdated;
}
