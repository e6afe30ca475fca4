// Types the selectors of whole manifests key by key, with Enter at the end of each line, and counts what
// Enter does. test/README.md has the method. It exits with 1 if Enter changes a line or is swallowed.
import { basename, join, relative, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { root as project } from '../../../scripts/setup.mjs';
import { findCheckouts } from '../checkouts.mjs';
import { match, startEditor } from './editor.mjs';
import { draw, groupBy, readFolder } from './selectors.mjs';
import { typeLine, withoutExtension } from './typist.mjs';

const OUTCOMES = {
  'new line': 'begins a new line',
  swallowed: 'only closes the list',
  word: 'changes the line with a word of the file',
};
const FAULTS = ['swallowed', 'word'];
/** Programs write longer files, and each key would parse one again. */
const MAX_FILE_LENGTH = 20_000;

const text = (value) => ({ type: 'string', default: value });
const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    program: text(join(project, 'dist/cli/main.js')),
    count: text('40'),
    seed: text('1'),
    corpus: { type: 'boolean' },
  },
});

function chooseFolders() {
  if (positionals.length > 0) return positionals.map((folder) => resolve(folder));
  if (!options.corpus) return [join(import.meta.dirname, 'manifests')];
  return findCheckouts().map(({ folder }) => folder);
}

/** The lines to type, without comments, and the index of the first. */
function linesToType({ lines, at, body, isMap }) {
  const column = (line) => line.search(/[^ -]|$/);
  const isOutside = (line, i) =>
    i > 0 && (line.search(/[^ ]/) < column(lines[at]) || /^ *#/.test(line));
  const end = isMap ? -1 : body.findIndex(isOutside);
  const own = end < 0 ? body : body.slice(0, end);
  return { first: isMap ? at + 1 : at, own: own.map((line) => line.replace(/ +#.*| +$/, '')) };
}

/** The rest of the file is there, and the selector grows line by line. */
async function typeSelector(editor, selector) {
  const { root, file, lines, before, after } = selector;
  const server = {
    match,
    triggers: editor.triggers,
    list: (...asked) => editor.list(file, ...asked),
  };
  const { first, own } = linesToType(selector);
  const below = ['', ...lines.slice(first + own.length)].join('\n') + after;
  const rows = [];
  for (const [i, line] of own.entries()) {
    const above = before + [...lines.slice(0, first + i), ''].join('\n');
    const place = `${basename(root)}/${relative(root, file)}:${above.split('\n').length}`;
    const alone = await typeLine({ ...withoutExtension, match }, above, line, below);
    rows.push({ place, line, alone, ...(await typeLine(server, above, line, below)) });
  }
  // A closed manifest would be missing from the index until it is read again.
  await editor.write(file, selector.text);
  return rows;
}

const found = chooseFolders()
  .flatMap((folder) => readFolder(folder, options.seed))
  .filter((selector) => selector.text.length <= MAX_FILE_LENGTH);
const drawn = draw(found, Number(options.count));
const rows = [];
for (const [root, selectors] of groupBy(drawn, (each) => each.root)) {
  console.error(`Typing ${selectors.length} selectors in ${basename(root)}`);
  const editor = await startEditor(resolve(options.program), undefined, root);
  for (const selector of selectors) rows.push(...(await typeSelector(editor, selector)));
  editor.stop();
}

const faults = rows.filter(({ outcome }) => FAULTS.includes(outcome));
for (const { place, line, outcome, result } of faults) {
  const change = result === line ? '' : `, to "${result.trim()}"`;
  console.log(`${place}: after "${line.trim()}", Enter ${OUTCOMES[outcome]}${change}`);
}
console.log(`${drawn.length} of ${found.length} selectors, ${rows.length} lines`);
const print = (title, ...cells) =>
  console.log(title.padEnd(42) + cells.map((cell) => String(cell).padStart(20)).join(''));
print('Enter', 'with the extension', 'without it');
for (const [name, title] of Object.entries(OUTCOMES)) {
  const count = (all) => all.filter(({ outcome }) => outcome === name).length;
  print(title, count(rows), count(rows.map(({ alone }) => alone)));
}
if (faults.length > 0 || rows.length === 0) process.exitCode = 1;
