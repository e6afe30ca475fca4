/** What is wrong with what was typed, under the input, with the offending characters marked. */
import type { QueryField, QueryProblem } from '../../server/protocol/check';
import { h, replaceChildren, setHidden } from '../dom';
import { excerpt } from '../texts';
import type { PanelState } from '../state';

/** Fields that the query bar calls by another name. */
const names: Readonly<Partial<Record<QueryField, string>>> = {
  labelSelector: 'labels',
  fieldSelector: 'fields',
  resourceVersionMatch: 'version match',
  continueToken: 'continue token',
};

function line(problem: QueryProblem, text: string, named: boolean): HTMLElement {
  const [before, offending, after] = excerpt(text, problem.start, problem.end);
  const mark = h('mark', {}, offending);
  // An error between two characters, or at the end, is shown as a caret.
  if (offending === '') mark.classList.add('place');
  return h(
    'li',
    { class: problem.severity },
    h(
      'span',
      { class: 'severity', 'aria-hidden': 'true' },
      problem.severity === 'error' ? '✕' : '!',
    ),
    named && h('span', { class: 'quiet' }, names[problem.field] ?? problem.field),
    text !== '' && h('code', {}, before, mark, after),
    h('span', { class: 'message' }, problem.message),
  );
}

export class Problems {
  readonly element = h('ul', { class: 'problems', hidden: true });
  private shown: readonly QueryProblem[] = [];

  constructor(private readonly fields: readonly QueryField[]) {}

  update({ check, query }: PanelState): void {
    const problems = (check?.problems ?? []).filter(({ field }) => this.fields.includes(field));
    const same =
      problems.length === this.shown.length &&
      problems.every((problem, index) => problem === this.shown[index]);
    if (same) return;
    this.shown = problems;
    const named = this.fields.length > 1;
    replaceChildren(
      this.element,
      ...problems.map((problem) => line(problem, query[problem.field], named)),
    );
    setHidden(this.element, problems.length === 0);
  }
}

/** All problems of one field, for screen readers. */
export interface FieldProblem {
  readonly text: string;
  /** False where there are warnings at most. */
  readonly refused: boolean;
}

export function problemOf({ check }: PanelState, field: QueryField): FieldProblem {
  const found = (check?.problems ?? []).filter((problem) => problem.field === field);
  return {
    text: found.map(({ message }) => message).join(' '),
    refused: found.some(({ severity }) => severity === 'error'),
  };
}
