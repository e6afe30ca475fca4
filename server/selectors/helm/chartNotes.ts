/** Remarks on what a chart leaves to its user: dependencies, links and values. */
import { join } from 'node:path';
import { nextLineStart } from '#common/sourceText/lines';
import { UNPACKED } from '#selectors/language/across/places';
import { diagnostic, isError, severityOf } from '#selectors/language/diagnostics';
import { shownMessage } from '#selectors/language/firstSentence';
import { withoutIgnored } from '#selectors/language/ignoreComments';
import { ruleOf } from '#selectors/language/rules';
import type { RenderedTemplate } from './checkRender';
import { lineOf, linkTo } from './origins';
import { UNRENDERED, type CheckedTemplate, type Finding } from './model';
import type { ChartFiles } from './readChart';
import { isPartial, type Template } from './template';

const TOP = { start: 0, end: 0 };

/** Moves a dependency's errors and warnings to the Chart.yaml in `folder`. Of a packed one, only errors count. */
export function inDependency(
  all: readonly Finding[],
  { name, text }: Template,
  chart: ChartFiles,
  folder: string,
): Finding[] {
  const path = chart.paths.get(name);
  const isShown = (found: Finding): boolean =>
    isError(found) || (path !== undefined && severityOf(found.code) === 'warning');
  return withoutIgnored(text, all)
    .filter(isShown)
    .map(({ code, message, span, switches = '' }: Finding) => {
      const origin = path === undefined ? undefined : { path, text, span };
      const place = origin && linkTo(origin, 'Found here');
      const where = place ? lineOf(place, folder) : name.replaceAll(UNPACKED, '');
      const advice = `In the dependency's template ${where}:`;
      const found = { ...diagnostic(code, message, TOP), advice, switches };
      return place ? { ...found, related: [place], inDependency: origin } : found;
    });
}

/** What an unset value leaves of a word. */
const WITH_GAP = /^["']?(?:[-_./]|["']?$)|[-_./]["']?$|<nil>/;

/** Whether an error would stay once the user sets the value that a `fail` asks for. */
export function outlastsFail({ code }: Finding, { output, analysis }: RenderedTemplate): boolean {
  if (!ruleOf(code).isAboutOneWord) return code === 'template-labels';

  return analysis.diagnostics.every(
    (it) => it.code !== code || !WITH_GAP.test(output.text.slice(it.span.start, it.span.end)),
  );
}

export function despiteFail(found: Finding, { text }: Template): Finding {
  const message = `${shownMessage(found, text).replace(/\.$/, '')}. The chart calls fail with these values: set values that it accepts to confirm this.`;
  return {
    ...found,
    code: 'probably-invalid',
    doubtedCode: found.code,
    advice: 'Probably invalid.',
    message,
  };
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
  if (chart.missing.length > 0) {
    notes.push(
      `Not checked: dependencies that are not downloaded (${[...new Set(chart.missing)].join(', ')}). Run helm dependency build.`,
    );
  }

  if (chart.skippedLinks.length > 0) {
    notes.push(
      `Not read: links that are broken or leave the checked folder (${chart.skippedLinks.join(', ')}). Check a folder that holds their targets.`,
    );
  }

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
