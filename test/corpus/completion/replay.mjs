// Scores selector completion on real files: it deletes selectors, and looks for the author's text in
// the list. test/README.md has the method. It exits with 1 if an accepted item is invalid.
import { readFileSync, writeFileSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { root as project } from '../../../scripts/setup.mjs';
import { findHelm, newestHelm } from '../../helm/helm.mjs';
import { startEditor } from './editor.mjs';
import { accept } from './rows.mjs';
import { CURSOR, draw, groupBy, isRight, questionsFor, readFolder } from './selectors.mjs';
import { checkManifests, checkTemplates } from './validity.mjs';

const USAGE = `Usage: node test/corpus/completion/replay.mjs [OPTIONS] FOLDER...
  --program FILE  The etcd-list to score (default: dist/cli/main.js)
  --count N       Number of selectors to draw (default: 200)
  --seed TEXT     Seed of the draw (default: 1)
  --only REGEX    Draw only such kinds of selector or file, as in "Service chart"
  --accept N      Accept the first N items of each list, and check the result (default: 3)
  --rows FILE     Write each question and its answer as a line of JSON`;

const text = (value) => ({ type: 'string', default: value });
const { values: options, positionals: folders } = parseArgs({
  allowPositionals: true,
  options: {
    program: text(join(project, 'dist/cli/main.js')),
    count: text('200'),
    seed: text('1'),
    only: text(''),
    accept: text('3'),
    rows: text(''),
  },
});
const helm = findHelm(newestHelm);
if (folders.length === 0 || helm === undefined) {
  console.error(helm ? USAGE : 'Helm is missing: run node test/programs/get.mjs');
  process.exit(2);
}

const found = folders.flatMap((folder) => readFolder(resolve(folder), options.seed));
const rows = [];
/** The accepted items. */
const trials = [];

async function askAbout(editor, selector) {
  const { root, file, line, type, kind, name, before, after } = selector;
  for (const question of questionsFor(selector)) {
    const { document, ...asked } = question;
    const marked = before + document + after;
    const items = await editor.complete(file, marked);
    const texts = items.map(({ textEdit }) => textEdit.newText);
    const rank = texts.findIndex((each) => isRight(each, question, selector)) + 1;
    const place = { folder: basename(root), file, line: line + 1, name };
    const row = { ...place, type, kind, ...asked, rank, first: texts[0] };
    rows.push(row);
    // Two letters only filter the same items.
    for (const item of asked.variant === 'two letters' ? [] : items.slice(0, +options.accept)) {
      const accepted = accept(marked, item);
      const changed = accepted.slice(before.length, accepted.length - after.length);
      trials.push({ selector, row, item: item.textEdit.newText, document: changed });
    }
  }
}

async function replay(root, selectors) {
  const editor = await startEditor(resolve(options.program), helm, root);
  for (const [chart, inChart] of groupBy(selectors, (each) => each.chart)) {
    // The server keeps a chart's render while one of its files is open.
    const metadata = chart && join(chart, 'Chart.yaml');
    if (chart) {
      await editor.write(metadata, readFileSync(metadata, 'utf8'));
      const all = found.filter((each) => each.chart === chart);
      const shown = all.find(({ kind }) => kind === 'workload') ?? all[0];
      await editor.write(shown.file, shown.text);
      const character = shown.lines[shown.at].indexOf(':');
      await editor.waitForRender(shown.file, { line: shown.line, character });
    }
    for (const selector of inChart) {
      const { file } = selector;
      await askAbout(editor, selector);
      // A closed manifest would be missing from the index until it is read again.
      await (chart ? editor.close(file) : editor.complete(file, CURSOR + selector.text));
    }
    if (chart) await editor.close(metadata);
  }
  editor.stop();
}

function share(all, counts) {
  const count = all.filter(counts).length;
  const percent = Math.round((100 * count) / all.length);
  return all.length === 0 ? '-' : `${percent} % (${count} of ${all.length})`;
}

function printScores(title, groups) {
  const print = (cells) =>
    console.log(
      cells
        .map((cell) => cell.padEnd(24))
        .join('')
        .trimEnd(),
    );
  print([title, 'first', 'offered', 'wrong whole selector']);
  for (const [name, all] of [...groups].sort(([a], [b]) => a.localeCompare(b))) {
    // Nobody can guess a policy's peer.
    const guessable = all.filter(({ kind, part }) => kind !== 'policy peer' || part === 'key');
    const filled = all.filter(({ part, first }) => part === 'whole' && /[^:\s]$/.test(first ?? ''));
    print([
      name.slice(0, 23),
      share(guessable, ({ rank }) => rank === 1),
      share(all, ({ rank }) => rank > 0),
      share(filled, ({ rank }) => rank !== 1),
    ]);
  }
  console.log();
}

const chosen = found.filter(({ kind, type }) => new RegExp(options.only).test(`${kind} ${type}`));
const drawn = draw(chosen, Number(options.count));
for (const [root, all] of groupBy(drawn, (each) => each.root)) await replay(root, all);
for (const [chart, all] of groupBy(trials, ({ selector }) => selector.chart)) {
  if (chart) checkTemplates(helm, chart, all);
  else checkManifests(all);
}
if (options.rows) writeFileSync(options.rows, rows.map((it) => `${JSON.stringify(it)}\n`).join(''));

const scored = rows.filter(({ variant }) => variant === '');
console.log(`${drawn.length} of ${chosen.length} selectors, ${scored.length} scored questions\n`);
const tables = { selector: 'kind', file: 'type', folder: 'folder' };
for (const [title, field] of Object.entries(tables)) {
  const groups = groupBy(scored, (row) => row[field]);
  printScores(title, groups);
}
const byQuestion = groupBy(rows, ({ part, variant }) => (variant ? `${part}, ${variant}` : part));
printScores('question', byQuestion);
printScores('score', [['all', scored]]);

const byVerdict = groupBy(trials, ({ verdict }) => verdict);
const counts = ['valid', 'invalid', 'not checked'].map(
  (verdict) => `${byVerdict.get(verdict)?.length ?? 0} ${verdict}`,
);
console.log(`Accepted items: ${counts.join(', ')}`);
if (byVerdict.has('not checked')) {
  console.log('Not checked: Helm does not render that place, or the file was no YAML before.');
}
for (const { row, item } of byVerdict.get('invalid') ?? []) {
  console.log(`${row.file}:${row.line}: ${row.part} ${row.variant}: ${JSON.stringify(item)}`);
  process.exitCode = 1;
}
