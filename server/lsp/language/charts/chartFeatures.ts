/** What the editor shows of a template's rendered selectors. */
import { dirname, relative } from 'node:path';
import { LineIndex } from '#common/sourceText/lines';
import { contains, type Span } from '#common/sourceText/span';
import type { CheckedTemplate, Finding, RenderedSelector } from '#selectors/helm/model';
import { ruleOf } from '#selectors/language/rules';
import { selectsText } from '#selectors/language/stored/selectorHover';
import { escapeMarkdown } from '#selectors/language/tokenMarkdown';

/** Of the selectors that one line of a template renders. */
const MAX_SHOWN = 5;

/** The innermost selector at an offset, in each form in which it is rendered. */
export function renderedAt(
  template: CheckedTemplate | undefined,
  offset: number,
): RenderedSelector[] {
  const around = template?.selectors.filter(({ span }) => contains(span, offset)) ?? [];
  const start = around.reduce((last, { span }) => Math.max(last, span.start), 0);
  return around.filter(({ span }) => span.start === start);
}

export function renderedHover(
  template: CheckedTemplate | undefined,
  offset: number,
  path: string,
): { readonly value: string; readonly span: Span } | undefined {
  const known = renderedAt(template, offset).filter(({ labels }) => labels);
  const { diagnostics = [], moved = [] } = template ?? {};
  const isMiss = ({ code, anchor }: Finding): boolean =>
    ruleOf(code).explainsNoMatch === true && anchor?.start === known[0]?.anchor.start;
  const isMarked = [...diagnostics, ...moved].some(isMiss);
  const paragraphs = known.slice(0, MAX_SHOWN).map((each) => describe(each, path, isMarked));
  const origin = moved.find(isMiss)?.origin;
  if (origin) {
    const { line } = new LineIndex(origin.text).positionAt(origin.span.start);
    const file = escapeMarkdown(relative(dirname(path), origin.path));
    paragraphs.push(`It misses because of the label that is marked in ${file}:${line}.`);
  }

  return known[0] && { value: paragraphs.join('\n\n'), span: known[0].span };
}

function describe(
  { labels = '', selected, switches }: RenderedSelector,
  path: string,
  isMarked: boolean,
): string {
  const title = switches === '' ? 'Helm renders' : `With ${escapeMarkdown(switches)}, Helm renders`;

  // Valid labels have no backticks.
  const head = `${title}:\n\n\`${labels.replaceAll(/,(?![^(]*\))/g, '`, `')}\``;
  if (selected === undefined) return head;
  if (selected.length === 0) return `${head}\n\nSelects nothing in this chart.`;

  // The mark may be about other values, or about the Pods that were meant.
  return isMarked ? head : `${head}\n\n${selectsText(selected, path)}`;
}
