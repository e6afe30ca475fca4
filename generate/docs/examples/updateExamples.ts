/** Writes the output of each marked command into a guide. CONTRIBUTING.md describes the marks. */
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { runCommand } from './runCommand';

const MARK = '<!-- example';
const EXAMPLE =
  /^(<!-- example(?: exit=(\d+))?(?: lines=([\d,-]+))? -->\n+```console\n\$ (.+)\n)[^]*?^```$/m;
const FILE = /^```\w+\n(# ((?:[\w-]+\/)*[\w.-]+\.\w+)\n[^]*?)^```$/gm;

export const readGuide = (root: string, name: string): string =>
  readFileSync(join(root, name), 'utf8').replaceAll('\r\n', '\n');

export function guidesWithExamples(root: string): string[] {
  const pages = readdirSync(join(root, 'docs')).filter((name) => name.endsWith('.md'));
  return ['README.md', ...pages.map((name) => `docs/${name}`)].filter((name) =>
    readGuide(root, name).includes(MARK),
  );
}

/** Keeps ranges such as `1-3,7,10-`, with `…` for each gap. */
function selectLines(lines: readonly string[], ranges: string): string[] {
  const kept: string[] = [];
  let end = 0;
  for (const range of ranges.split(',')) {
    const [first, last = first] = range.split('-');
    const start = Number(first) - 1;
    if (start >= lines.length) throw new Error(`No line ${first} in:\n${lines.join('\n')}`);
    if (start > end) kept.push('…');
    end = last ? Number(last) : lines.length;
    kept.push(...lines.slice(start, end));
  }
  if (end < lines.length) kept.push('…');
  return kept;
}

function saveShownFiles(text: string): void {
  for (const [, content = '', name = ''] of text.matchAll(FILE)) {
    mkdirSync(dirname(name), { recursive: true });
    writeFileSync(name, content);
  }
}

async function updateExample(text: string): Promise<string> {
  const [, head, exitCode = '0', ranges = '1-', command] = EXAMPLE.exec(text) ?? [];
  if (!command) throw new Error(`Cannot read this example:\n${text.slice(0, 200)}`);
  const lines = selectLines(await runCommand(command, Number(exitCode)), ranges);
  return text.replace(EXAMPLE, () => `${head}${lines.join('\n')}\n\`\`\``);
}

/** Returns the guide's new text. It changes the current folder meanwhile, so run one at a time. */
export async function updateExamples(root: string, guide: string): Promise<string> {
  const previousFolder = process.cwd();
  const folder = mkdtempSync(join(tmpdir(), 'etcd-list-guide-'));
  process.chdir(folder);
  try {
    cpSync(join(root, 'samples'), folder, { recursive: true });
    let updated = '';
    for (const part of guide.split(new RegExp(`(?=${MARK})`))) {
      updated += part.startsWith(MARK) ? await updateExample(part) : part;
      saveShownFiles(part);
    }
    return updated;
  } finally {
    process.chdir(previousFolder);
    rmSync(folder, { recursive: true });
  }
}
