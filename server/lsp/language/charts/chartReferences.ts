/** "Find All References" in a chart: the rendered selectors that use the label at the cursor. */
import { basename } from 'node:path';
import type { TextDocument } from 'vscode-languageserver-textdocument';
import { isBelow, localPath } from '#common/files/localPath';
import { LineIndex, lineStart, nextLineStart, type LinePosition } from '#common/sourceText/lines';
import { contains, type Span } from '#common/sourceText/span';
import { findChart, isTemplate } from '#selectors/helm/find';
import { callsHelper, helperAt } from '#selectors/helm/helperCalls';
import type { CheckedChart, RenderedSelector } from '#selectors/helm/model';
import { blockOf } from '#selectors/helm/output';
import { chartOfTemplate } from '#selectors/language/across/places';
import type { RelatedPlace } from '#selectors/language/diagnostics';
import { renderedAt } from './chartFeatures';
import type { OpenCharts } from './openCharts';

type Templates = CheckedChart['templates'];

interface WrittenKey extends Span {
  readonly name: string;
}

/** Templates are no YAML, so keys are found by their colons. An action is matched only to skip it. */
const KEY_OR_ACTION = /\{\{.*?\}\}|(?<![\w./-])([\w./-]+)["']?:(?=\s)/g;

/** What follows a key whose value is one word, and no template, alias or block. */
const PLAIN_VALUE = /^["']?:[ \t]+(["']?)(?<value>[\w.-]+)\1(?=[ \t]*(?:[,}\r\n]|$)|[ \t]+#)/;

/** The selectors that use a template's label, or the labels of a helper that it calls there. */
export function usersOfRenderedLabel(
  charts: OpenCharts | undefined,
  document: TextDocument,
  offset: number,
): RelatedPlace[] {
  const path = localPath(document.uri) ?? '';
  const templates = charts?.templateOf(document) && charts.chartWith(path)?.templates;
  if (templates === undefined) return [];

  const text = document.getText();
  const labelsOf = ({ start }: RelatedPlace): Span => blockAt(text, start);
  return usersOf(templates, ({ selected = [], keys }) => {
    const blocks = selected.filter((each) => each.path === path).map(labelsOf);
    const labels = blocks.find((each) => contains(each, offset));
    return labels && keysAt(text, labels, offset, keys)[0];
  });
}

/** Like `usersOfRenderedLabel`, but also from a selector, a helper's definition or a file of values. */
export function referencesInChart(
  charts: OpenCharts | undefined,
  document: TextDocument,
  offset: number,
): RelatedPlace[] {
  const path = localPath(document.uri) ?? '';
  const chart = charts?.chartWith(path);
  if (chart === undefined) return [];

  const text = document.getText();
  if (!isTemplate(path) || basename(path).startsWith('_')) {
    return usersOfSharedLabel(chart, path, text, offset);
  }

  const { templates } = chart;
  const [selector] = renderedAt(charts?.templateOf(document), offset);
  const used = selector ? keysAt(text, selector.span, offset, selector.keys) : [];
  if (used.length === 0) return usersOfRenderedLabel(charts, document, offset);

  // The templates of a packed subchart are no files.
  const objects = (selector?.selected ?? []).filter((each) => templates.has(each.path));
  const isAmongObjects = ({ path, start }: RelatedPlace): boolean =>
    objects.some((each) => each.path === path && each.start.line === start.line);
  const users = usersOf(templates, ({ selected = [], keys }) =>
    selected.some(isAmongObjects) ? keys.find((each) => used.includes(each)) : undefined,
  );
  return [...objects, ...users];
}

/** The selectors that use a label of a helper or of a values file, or that match objects which do. */
function usersOfSharedLabel(
  { templates, helperCalls = new Map() }: CheckedChart,
  file: string,
  text: string,
  offset: number,
): RelatedPlace[] {
  const key = keyAt(text, offset);
  if (key === undefined) return [];

  // A helper may print another value than the one at the cursor.
  const value = isTemplate(file) ? undefined : PLAIN_VALUE.exec(text.slice(key.end))?.groups?.value;
  const asksForLabel = ({ keys, values }: RenderedSelector): boolean => {
    const wanted = values.get(key.name) ?? [];
    const wantsOther = value !== undefined && wanted.length > 0 && !wanted.includes(value);
    return keys.includes(key.name) && !wantsOther;
  };

  const helper = helperAt(text, offset);
  const readsFile = readersOf(file, text, templates);
  const printsLabel = (path: string, partOf: (text: string) => Span): boolean => {
    const written = templates.get(path)?.text;
    if (helper === undefined || written === undefined) return readsFile(path);

    // Where we cannot follow the calls, any template that reads this file may print its lines.
    return callsHelper(written, partOf(written), helper, helperCalls) ?? readsFile(path);
  };

  const hasLabel = ({ path, start }: RelatedPlace): boolean =>
    printsLabel(path, (written) => blockAt(written, start));
  return usersOf(templates, (selector, path) => {
    if (!asksForLabel(selector)) return undefined;

    const { span, selected = [] } = selector;
    return printsLabel(path, () => span) || selected.some(hasLabel) ? key.name : undefined;
  });
}

/** The key at a position of a template, with its block. */
function blockAt(text: string, position: LinePosition): Span {
  const start = new LineIndex(text).offsetAt(position);
  return blockOf(text, { start, end: start });
}

/** Returns a test for whether a template takes its labels from this file of helpers or values. */
function readersOf(
  file: string,
  text: string,
  templates: Templates,
): (template: string) => boolean {
  const chart = findChart(file) ?? '';

  // A chart's values also reach its subcharts.
  if (!isTemplate(file)) return (template) => isBelow(chart, template);

  // A library chart prints nothing itself, and has its helpers for the others.
  const isOwn = (template: string): boolean => chartOfTemplate(template) === chart;
  const isLibrary = ![...templates].some(([path, { isOrigin }]) => !isOrigin && isOwn(path));

  // Helm lets a template call the helpers of any chart in the release.
  const names = Array.from(text.matchAll(/\bdefine\s+("[^"\n]+")/g), ([, name = '']) => name);
  const namesHelper = (template: string): boolean =>
    names.some((name) => templates.get(template)?.text.includes(name));
  return (template) => isLibrary || isOwn(template) || namesHelper(template);
}

/** Where each selector has the key that `usedKey` returns for it, or else its own key. */
function usersOf(
  templates: Templates,
  usedKey: (selector: RenderedSelector, template: string) => string | undefined,
): RelatedPlace[] {
  // One line of a template may print several selectors.
  const places = new Map<string, RelatedPlace>();
  for (const [path, { text, selectors }] of templates) {
    for (const selector of selectors) {
      const key = usedKey(selector, path);
      if (key === undefined) continue;

      const span = keysIn(text, selector.span).find(({ name }) => name === key) ?? selector.anchor;
      const lines = new LineIndex(text);
      const [start, end] = [lines.positionAt(span.start), lines.positionAt(span.end)];
      const message = selector.owner ?? 'a selector';
      places.set(`${path} ${span.start}`, { path, start, end, message });
    }
  }

  return [...places.values()];
}

/**
 * Those of `keys` that the cursor is on, in a block of labels. On a `{{ … }}`, these are all keys that
 * the block does not spell out.
 */
function keysAt(text: string, block: Span, offset: number, keys: readonly string[]): string[] {
  const key = keyAt(text, offset);
  const isLabel = key !== undefined && key.start > block.start;
  if (isLabel) return keys.filter((each) => each === key.name);
  if (!text.slice(lineStart(text, offset), nextLineStart(text, offset)).includes('{{')) return [];

  const written = keysIn(text, block).map(({ name }) => name);
  return keys.filter((each) => !written.includes(each));
}

/** The key of the entry at the cursor. */
function keyAt(text: string, offset: number): WrittenKey | undefined {
  const line = { start: lineStart(text, offset), end: nextLineStart(text, offset) };
  return keysIn(text, line).findLast(({ start }) => start <= offset);
}

function keysIn(text: string, span: Span): WrittenKey[] {
  const matches = [...text.slice(span.start, span.end).matchAll(KEY_OR_ACTION)];
  return matches.flatMap(({ 1: name, index }) => {
    const start = span.start + index;
    return name === undefined ? [] : { name, start, end: start + name.length };
  });
}
