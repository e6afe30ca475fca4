// Checks the text after an item was accepted. Each check sets `verdict` in its trials.
import { spawnSync } from 'node:child_process';
import { cpSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isMap, parseAllDocuments, visit } from 'yaml';
import { CURSOR } from './selectors.mjs';

/** A comment that finds the cursor's line again, also in Helm's output. */
const MARK = ' # accepted';

/** Gives a bare key a value, as the user would next. */
const finished = (document) =>
  document
    .replace(new RegExp(`(?<=matchLabels:)\\s*${CURSOR}`), ` {}${CURSOR}`)
    .replace(`: ${CURSOR}`, `: x${CURSOR}`)
    .replace(new RegExp(`${CURSOR}(.*)`), `$1${MARK}`);

/** Valid YAML, in which the selector at the mark is a map of strings. */
function isValid(text, { isMap: hasLabels, field }) {
  const documents = parseAllDocuments(text, { logLevel: 'silent' });
  if (documents.some(({ errors }) => errors.length > 0)) return false;
  let labels;
  for (const document of documents) {
    visit(document, {
      Pair(_, { key, value }) {
        if (key?.value === field && key.range[0] < text.indexOf(MARK)) labels = value;
      },
    });
  }
  if (!hasLabels) return true;
  return isMap(labels) && labels.items.every(({ value }) => typeof value?.value === 'string');
}

export function checkManifests(trials) {
  for (const trial of trials) {
    const { selector, document } = trial;
    if (isValid(finished(document), selector)) trial.verdict = 'valid';
    else {
      const original = parseAllDocuments(selector.lines.join('\n'), { logLevel: 'silent' });
      const isYaml = original.every(({ errors }) => errors.length === 0);
      trial.verdict = isYaml && !selector.text.includes('{{') ? 'invalid' : 'not checked';
    }
  }
}

/** Renders each trial as one more template in a copy of the chart, so that one run of Helm checks many. */
export function checkTemplates(helm, chart, trials) {
  const copy = mkdtempSync(join(tmpdir(), 'replay-'));
  const render = (flags) =>
    spawnSync(helm, ['template', copy, ...flags], { encoding: 'utf8', maxBuffer: 2 ** 30 });
  try {
    cpSync(chart, copy, { recursive: true });
    for (const trial of trials) trial.verdict = 'not checked';
    if (render([]).status !== 0) return;
    const conditions = /\bif (?:and )?\.Values\.([\w.]+\.(?:enabled|create))\b/g;
    const switches = trials.flatMap(({ selector }) => [...selector.text.matchAll(conditions)]);
    const flags = [];
    // Turn optional objects on, as far as the chart accepts that.
    for (const flag of new Set(switches.map(([, path]) => `--set=${path}=true`))) {
      if (render([...flags, flag]).status === 0) flags.push(flag);
    }
    const fileOf = (index) => join(copy, 'templates', `trial-${index}.yaml`);
    for (const [index, { selector, document }] of trials.entries()) {
      writeFileSync(fileOf(index), selector.before + finished(document) + selector.after);
    }
    let run = render(flags);
    for (; run.status !== 0; run = render(flags)) {
      const index = /trial-(\d+)\.yaml/.exec(run.stderr)?.[1];
      if (index === undefined) throw new Error(`Helm fails on ${chart}: ${run.stderr}`);
      trials[index].verdict = 'invalid';
      rmSync(fileOf(index));
    }
    for (const printed of run.stdout.split(/^---$/m)) {
      const trial = trials[/^# Source: .*trial-(\d+)\.yaml$/m.exec(printed)?.[1]];
      if (trial && printed.includes(MARK)) {
        trial.verdict = isValid(printed, trial.selector) ? 'valid' : 'invalid';
      }
    }
  } finally {
    rmSync(copy, { recursive: true });
  }
}
