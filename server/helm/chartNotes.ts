/** Remarks on what a chart leaves to its user: dependencies, links and values. */
import { join } from 'node:path';
import { nextLineStart } from '../common/sourceText/lines';
import { diagnostic } from '../language/diagnostics';
import { UNRENDERED, type CheckedTemplate, type Finding } from './model';
import { UNPACKED, type ChartFiles } from './readChart';
import { isPartial, type Template } from './template';

const TOP = { start: 0, end: 0 };

/** Moves an error to Chart.yaml, since a packed dependency has no file to mark. */
export function inDependency({ code, message, switches = '' }: Finding, template: string): Finding {
  const advice = `In the dependency's template ${template.replaceAll(UNPACKED, '')}:`;
  return { ...diagnostic(code, message, TOP), advice, switches };
}

/** The results for Chart.yaml and the ignored templates of the chart in `folder`, by absolute path. */
export function otherFiles(
  chart: ChartFiles,
  folder: string,
  errors: readonly Finding[],
): [string, CheckedTemplate][] {
  const result = (path: string, diagnostics: readonly Finding[]): [string, CheckedTemplate] => {
    const text = chart.textAt(path);
    const judged = [{ start: 0, end: text.length }];
    return [path, { ...UNRENDERED, text, diagnostics, judged }];
  };
  const notes: string[] = [];
  if (chart.missing.length > 0)
    notes.push(
      `Not checked: dependencies that are not downloaded (${[...new Set(chart.missing)].join(', ')}). Run helm dependency build.`,
    );
  if (chart.skippedLinks.length > 0)
    notes.push(
      `Not read: links that are broken or leave the checked folder (${chart.skippedLinks.join(', ')}). Check a folder that holds their targets.`,
    );
  const results = chart.ignored.map((path) => result(path, []));
  const found = [...errors, ...notes.map((each) => diagnostic('not-checked', each, TOP))];
  if (found.length > 0) results.push(result(join(folder, 'Chart.yaml'), found));
  return results;
}

/**
 * The remark for the label `key`, if it is empty because the user is meant to set a value. A value that
 * values.yaml does not mention may be a typo, so its warning stays.
 */
export function unsetValue(
  found: Finding,
  key: string,
  [own, ...others]: readonly [Template, ...Template[]],
  chart: ChartFiles,
): Finding | undefined {
  const atPlace = own.keys.filter(({ start }) => start === found.span.start);
  const lines = [own, ...others.filter(({ name }) => isPartial(name))].flatMap(({ text, keys }) =>
    (text === own.text ? atPlace : keys)
      .filter(({ name }) => name === key)
      .map(({ end }) => text.slice(end, nextLineStart(text, end))),
  );
  const part = chart.parts.findLast(({ folder }) => own.name.startsWith(folder));
  const words = new Set(chart.text(`${part?.folder ?? ''}values.yaml`).match(/\w+(?=["']?:)/g));
  const [, path, last = ''] = /\.Values\.((?:\w+\.)*(\w+))/.exec(lines[0] ?? '') ?? [];
  if (path === undefined || !words.has(last)) return undefined;
  const name = (path.startsWith('global.') ? '' : (part?.values ?? '')) + path;
  const message = `The label ${key} is empty until you set the value ${name}.`;
  return { ...found, ...diagnostic('unset-value', message, found.span) };
}
