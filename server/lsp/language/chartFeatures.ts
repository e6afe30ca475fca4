/** What the editor shows of a template's rendered selectors. */
import { contains, type Span } from '../../common/sourceText/span';
import type { CheckedTemplate, RenderedSelector } from '../../helm/model';
import { selectsText } from '../../language/stored/selectorHover';
import { escapeMarkdown } from '../../language/tokenMarkdown';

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
  const value = known
    .slice(0, MAX_SHOWN)
    .map((each) => describe(each, path))
    .join('\n\n');
  return known[0] && { value, span: known[0].span };
}

function describe({ labels = '', selected, switches }: RenderedSelector, path: string): string {
  const title = switches === '' ? 'Helm renders' : `With ${escapeMarkdown(switches)}, Helm renders`;
  // Valid labels have no backticks.
  const head = `${title}:\n\n\`${labels.replaceAll(/,(?![^(]*\))/g, '`, `')}\``;
  if (selected === undefined) return head;
  if (selected.length === 0) return `${head}\n\nSelects nothing in this chart.`;
  return `${head}\n\n${selectsText(selected, path)}`;
}
