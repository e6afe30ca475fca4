// Finds the `if` conditions of the source, draws some, and wraps each in a switch.
import { createHash } from 'node:crypto';
import { readdirSync, readFileSync } from 'node:fs';
import { join, sep } from 'node:path';
import { parsers } from 'prettier/plugins/babel';
import { root } from '../../scripts/setup.mjs';
import { FLOORS } from '../coverage/floors.mjs';

export const hash = (text) => createHash('sha256').update(text).digest('hex').slice(0, 16);

export const sourceFiles = Object.keys(FLOORS).flatMap((folder) =>
  readdirSync(join(root, folder), { recursive: true })
    .filter((name) => name.endsWith('.ts'))
    .map((name) => `${folder}/${name.replaceAll(sep, '/')}`),
);

function* ifTests(node) {
  if (node === null || typeof node !== 'object') return;
  if (node.type === 'IfStatement') yield node.test;
  for (const [key, child] of Object.entries(node)) if (key !== 'loc') yield* ifTests(child);
}

/** A condition's ID has no line number, so it stays the same when the code around it changes. */
function findConditions(file, source) {
  const repeats = new Map();
  return [...ifTests(parsers['babel-ts'].parse(source, {}).program)].map(({ start, end, loc }) => {
    const text = source.slice(start, end).replaceAll(/\s+/g, ' ');
    repeats.set(text, (repeats.get(text) ?? 0) + 1);
    const id = hash(`${file} ${text} ${repeats.get(text)}`);
    return { id, file, line: loc.start.line, text, start, end };
  });
}

export const allConditions = () =>
  sourceFiles.flatMap((file) => findConditions(file, readFileSync(join(root, file), 'utf8')));

export function draw(conditions, count, seed) {
  return conditions
    .map((condition) => ({ condition, rank: hash(`${seed} ${condition.id}`) }))
    .sort((a, b) => (a.rank < b.rank ? -1 : 1))
    .slice(0, count)
    .map(({ condition }) => condition);
}

/** Passes each condition's value through the function that `switch.mjs` defines. */
export function addSwitches(file, source) {
  const insertions = findConditions(file, source).flatMap(({ id, start, end }) => [
    { at: start, text: `globalThis.conditionSwitch('${id}', ` },
    { at: end, text: ')' },
  ]);
  return insertions
    .sort((a, b) => b.at - a.at)
    .reduce((code, { at, text }) => code.slice(0, at) + text + code.slice(at), source);
}
