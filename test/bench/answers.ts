/** Reduces outputs to lines that are the same if the answers are. */
import { createHash } from 'node:crypto';
import { createReadStream, readFileSync } from 'node:fs';
import { parse } from 'yaml';
import type { Answer } from './measure';

export const wholeText: Answer = (file) => readFileSync(file, 'utf8').trim();

export const fromJson =
  (describe: (json: unknown) => string): Answer =>
  (file) =>
    describe(JSON.parse(readFileSync(file, 'utf8')));

/** The text of a file that may not fit into a string, cut at each `separator`. */
async function* pieces(file: string, separator: RegExp): AsyncGenerator<string> {
  let rest = '';
  for await (const chunk of createReadStream(file, { encoding: 'utf8', highWaterMark: 2 ** 20 })) {
    const found = (rest + String(chunk)).split(separator);
    rest = found.pop() ?? '';
    yield* found;
  }
  yield rest;
}

/** Like JSON, with the keys in order. */
function canonical(value: unknown): string {
  if (typeof value !== 'object' || value === null) return JSON.stringify(value);
  if (Array.isArray(value)) return `[${value.map(canonical).join()}]`;
  const members = value as Record<string, unknown>;
  let text = '{';
  for (const key of Object.keys(members).sort()) text += `${key}:${canonical(members[key])},`;
  return `${text}}`;
}

/** Digests a list one item at a time. `readItem` returns undefined for the text around the items. */
async function digestList(
  file: string,
  separator: RegExp,
  readItem: (piece: string) => string | undefined,
): Promise<string> {
  const hash = createHash('sha256');
  let items = 0;
  for await (const piece of pieces(file, separator)) {
    const item = readItem(piece);
    if (item === undefined) continue;
    items++;
    hash.update(`${item}\n`);
  }
  if (items === 0) throw new Error('the output has no items');
  return `${items} items, SHA-256 ${hash.digest('hex').slice(0, 16)}`;
}

export type Output = 'name' | 'json' | 'yaml';

/** JSON is cut at each line that closes an item, and YAML before each line without indent. */
export const digests: Readonly<Record<Output, (file: string) => Promise<string>>> = {
  name: (file) => digestList(file, /\n/, (line) => (line === '' ? undefined : line)),
  json: (file) =>
    digestList(file, /\n {4}\},?\n/, (piece) => {
      const start = piece.indexOf('    {\n');
      return start < 0 ? undefined : canonical(JSON.parse(`${piece.slice(start)}}`));
    }),
  yaml: (file) =>
    digestList(file, /\n(?=\S)/, (piece) =>
      piece.startsWith('- ') ? canonical(parse(`${piece}\n`)) : undefined,
    ),
};

/** Digests NAMESPACE and NAME, which our table shares with kubectl's. */
export const tableNames: Answer = (file) =>
  digestList(file, /\n/, (line) => /^\S+ +\S+/.exec(line)?.[0].replace(/ +/, '/'));
