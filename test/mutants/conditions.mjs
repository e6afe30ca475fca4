// Finds the conditions of `if` and `?:` in the source, and wraps each in a switch.
import { createHash } from 'node:crypto';
import { parsers } from 'prettier/plugins/babel';

export const hash = (text) => createHash('sha256').update(text).digest('hex').slice(0, 16);

function* conditionNodes(node) {
  if (node === null || typeof node !== 'object') return;
  if (node.type === 'IfStatement' || node.type === 'ConditionalExpression') yield node.test;
  for (const [key, child] of Object.entries(node)) if (key !== 'loc') yield* conditionNodes(child);
}

/** A condition's ID has no line number, so it stays the same when the code around it changes. */
export function findConditions(file, source) {
  const { program } = parsers['babel-ts'].parse(source, { filepath: file });
  const repeats = new Map();
  return [...conditionNodes(program)].map(({ start, end, loc }) => {
    const text = source.slice(start, end).replaceAll(/\s+/g, ' ');
    repeats.set(text, (repeats.get(text) ?? 0) + 1);
    const id = hash(`${file} ${text} ${repeats.get(text)}`);
    return { id, file, line: loc.start.line, lastLine: loc.end.line, text, start, end };
  });
}

export function draw(conditions, count, seed) {
  return conditions
    .map((condition) => ({ condition, rank: hash(`${seed} ${condition.id}`) }))
    .sort((a, b) => (a.rank < b.rank ? -1 : 1))
    .slice(0, count)
    .map(({ condition }) => condition);
}

/** Passes the value of each condition in `ids` through the function that `switch.mjs` defines. */
export function addSwitches(file, source, ids) {
  const insertions = findConditions(file, source)
    .filter(({ id }) => ids.has(id))
    .flatMap(({ id, start, end }) => [
      { at: start, text: ` globalThis.conditionSwitch('${id}', ` },
      { at: end, text: ')' },
    ]);
  return insertions
    .sort((a, b) => b.at - a.at)
    .reduce((code, { at, text }) => code.slice(0, at) + text + code.slice(at), source);
}
