/** Tries two values that users often set: `nameOverride`, and an image tag with a digest. */
import { lineStart } from '#common/sourceText/lines';
import { diagnostic, type Diagnostic } from '#selectors/language/diagnostics';
import type { RenderedTemplate } from './checkRender';
import type { Finding, RenderedSelector } from './model';
import type { ChartFiles } from './readChart';
import type { Switch } from './switches';
import type { Template } from './template';

export const RENAME: Switch = { path: 'nameOverride', value: 'other', isChange: true };
const DIGEST = `sha256:${'0'.repeat(64)}`;
/** How far before its value a label's key is looked for, in characters. */
const MAX_KEY_DISTANCE = 1000;
const IMAGE_TAG = /\.Values\.((?:\w+\.){0,9}\w{0,20}[iI]mage\.?[tT]ag)\b/;
const RENAMED = `This selector matches nothing once ${RENAME.path} is set, since only one side follows that value.`;

/** Test values for `nameOverride` and an image digest, only where they may break the chart: a render takes time. */
export function valueProbes(
  chart: ChartFiles,
  templates: readonly Template[],
  rendered: readonly RenderedTemplate[],
): Switch[] {
  const own = templates.filter(({ name }) => name.startsWith('templates/'));
  const takesName = templates.some(({ text }) => text.includes(`Values.${RENAME.path}`));
  const probes: Switch[] = [];
  if (takesName && !chart.defaultOf(RENAME.path) && hasFixedName(chart, own, rendered)) {
    probes.push(RENAME);
  }

  const [path] = own.flatMap(tagsInLabels);
  if (path !== undefined) {
    const tag = chart.defaultOf(path);
    const value = `${(typeof tag === 'string' && tag) || '1.0.0'}@${DIGEST}`;
    probes.push({ path, value, isChange: true });
  }

  return probes;
}

/** Whether the chart's name is written out in a label that a selector uses, or in a list of values. */
function hasFixedName(
  chart: ChartFiles,
  templates: readonly Template[],
  rendered: readonly RenderedTemplate[],
): boolean {
  const selectors = rendered.flatMap((each) => each.selectors);
  const keys = new Set(selectors.flatMap(({ labels }) => labels?.split(/[^\w./-]+/) ?? []));
  const isFixed = (action: string): boolean =>
    action.includes('.Chart.Name') && !action.includes(RENAME.path);
  const text = [chart.text('values.yaml'), ...templates.map((each) => each.text)]
    .join('\n')
    .replace(/\{\{[^{}]*\}\}/g, (action) => (isFixed(action) ? chart.name : ''))
    // Each entry of a flow mapping gets its own line.
    .replace(/[{,](?= {0,9}"?[\w./-]{1,320}"?:)/g, '\n');
  return [...text.matchAll(/^[ -]{0,200}(?:"?([\w./-]+)"?:|- )(.*)/gm)].some(
    ([, key, value = '']) =>
      value.includes(chart.name) && (key === undefined || key === 'values' || keys.has(key)),
  );
}

/** The paths of the image tags that a key or a helper with a fitting name uses. */
function tagsInLabels({ text, actions }: Template): string[] {
  return actions.flatMap(({ code, start, block }) => {
    const path = IMAGE_TAG.exec(code)?.[1];
    if (path === undefined) return [];

    const [key] = text.slice(lineStart(text, start), start).split(':');
    return /version|tag|label/i.test(`${key} ${block?.helper}`) ? path : [];
  });
}

/**
 * Reports the selectors that match nothing once `nameOverride` is set. `before` is the same render
 * without the test values. An `earlier` render may show a selector with fewer changed values.
 */
export function missesOnceRenamed(
  before: RenderedTemplate,
  after: RenderedTemplate,
  earlier: readonly RenderedTemplate[],
): Finding[] {
  return before.selectors.flatMap((selector, i) => {
    const { anchor, labels, selected } = selector;
    const isHere = (other: Diagnostic | RenderedSelector): boolean =>
      other.anchor?.start === anchor.start;
    const renamed = after.selectors[i];
    if (!selected?.length || renamed?.selected?.length !== 0 || !isHere(renamed)) return [];

    // The digest may be the cause.
    if (before.diagnostics.some((each) => each.code === 'version-in-selector' && isHere(each))) {
      return [];
    }

    const first = earlier
      .flatMap(({ selectors }) => selectors)
      .find((each) => isHere(each) && each.labels === labels && each.selected?.length);
    const switches = [`${RENAME.path}=${String(RENAME.value)}`, (first ?? selector).switches];
    const found = diagnostic('name-override-miss', RENAMED, anchor);
    return { ...found, related: selected, switches: switches.filter(Boolean).join(', ') };
  });
}

/** Reports the first label that becomes invalid when our test values add a digest to the image tag. */
export function digestInLabel(
  { output, analysis }: RenderedTemplate,
  probes: readonly Switch[],
): Finding | undefined {
  const tag = probes.find((each) => each !== RENAME);
  const span = analysis.diagnostics.find(
    ({ code, span: { start, end } }) =>
      code === 'label-value' && /sha256.000/.test(output.text.slice(start, end)),
  )?.span;
  if (tag === undefined || span === undefined) return undefined;

  const before = output.text.slice(Math.max(0, span.start - MAX_KEY_DISTANCE), span.start);
  const [, key] = /([\w./-]+)["']? *:(?:\s|#.*\n)*$/.exec(before) ?? [];
  const label = key === undefined ? 'A label' : `The label ${key}`;
  const message = `${label} is invalid once ${tag.path} holds a digest, as in 1.0@sha256:… Cut it off in the label with: toString | splitList "@" | first | quote`;
  return diagnostic('digest-in-label', message, output.nearestKey(span.start));
}
