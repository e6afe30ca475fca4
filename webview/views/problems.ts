/** What is wrong with what was typed, under the input, with the offending characters marked. */
import type { QueryField, QueryFix, QueryProblem } from '../../server/protocol/check';
import { h, replaceChildren, setHidden } from '../dom';
import { sameSelection } from '../query';
import { excerpt } from '../texts';
import type { PanelState } from '../state';

/** Fields that the query bar calls by another name. */
const names: Readonly<Partial<Record<QueryField, string>>> = {
  labelSelector: 'labels',
  fieldSelector: 'fields',
  resourceVersionMatch: 'version match',
  continueToken: 'continue token',
};

/** A list that returned rows knows better than the labels that were read before it. */
export function problemsOf(
  { check, unmatched, run, query }: PanelState,
  fields: readonly QueryField[],
): readonly QueryProblem[] {
  const hasRows = run !== null && run.rowCount > 0 && sameSelection(run.query, query);
  const all = [...(check?.problems ?? []), ...(hasRows ? [] : unmatched)];
  return all.filter(({ field }) => fields.includes(field));
}

function line(
  problem: QueryProblem,
  text: string,
  named: boolean,
  fixes: readonly HTMLElement[],
): HTMLElement {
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
    ...fixes,
  );
}

export class Problems {
  readonly element = h('ul', { class: 'problems', hidden: true });
  private shown: readonly QueryProblem[] = [];

  constructor(
    private readonly fields: readonly QueryField[],
    private readonly applyFix: (field: QueryField, text: string) => void,
  ) {}

  update(state: PanelState): void {
    const problems = problemsOf(state, this.fields);
    const same =
      problems.length === this.shown.length &&
      problems.every((problem, index) => problem === this.shown[index]);
    if (same) return;
    this.shown = problems;
    const named = this.fields.length > 1;
    const [first] = problems.flatMap(({ fixes = [] }) => fixes);
    const lines = problems.map((problem) => {
      const { field, fixes = [] } = problem;
      const buttons = fixes.map((fix) => this.fixButton(field, fix, fix === first));
      return line(problem, state.query[field], named, buttons);
    });
    replaceChildren(this.element, ...lines);
    setHidden(this.element, problems.length === 0);
  }

  private fixButton(field: QueryField, { title, text }: QueryFix, hasKey: boolean): HTMLElement {
    const key = navigator.userAgent.includes('Mac') ? '⌘.' : 'Ctrl+.';
    const button = h(
      'button',
      { type: 'button', class: 'fix', 'aria-keyshortcuts': hasKey && 'Control+. Meta+.' },
      title,
      hasKey && h('kbd', { 'aria-hidden': 'true' }, key),
    );
    button.addEventListener('click', () => {
      this.applyFix(field, text);
    });
    return button;
  }
}

/** All problems of one field, for screen readers. */
export interface FieldProblem {
  readonly text: string;
  /** False where there are warnings at most. */
  readonly refused: boolean;
}

export function problemOf(state: PanelState, field: QueryField): FieldProblem {
  const found = problemsOf(state, [field]);
  return {
    text: found.map(({ message }) => message).join(' '),
    refused: found.some(({ severity }) => severity === 'error'),
  };
}
