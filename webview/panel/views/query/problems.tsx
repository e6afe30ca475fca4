/** What is wrong with what was typed, under the input, with the offending characters marked. */
import type { VNode } from 'preact';
import { useRef } from 'preact/hooks';
import type { QueryField, QueryFix, QueryProblem } from '#protocol/queries/check';
import { sameSelection } from '../../query/query';
import { messageBesideFixes, shortExcerpt } from '../../state/texts';
import type { FieldProblem } from '../controls/toolkit';
import type { PanelState } from '../../state/panelState';

/** Fields that the query bar calls by another name. */
const names: Readonly<Partial<Record<QueryField, string>>> = {
  labelSelector: 'labels',
  fieldSelector: 'fields',
  resourceVersionMatch: 'version match',
  continueToken: 'continue token',
};

/**
 * The problems to show for these fields. Drops those about missing matches if the same list returned
 * rows, since it knows better than the labels that were read before it.
 */
export function problemsOf(
  { check, unmatched, run, watch, query }: PanelState,
  fields: readonly QueryField[],
): readonly QueryProblem[] {
  const hasRows =
    run !== null &&
    (run.rowCount > 0 || Boolean(watch.rows?.length)) &&
    sameSelection(run.query, query);
  const all = [...(check?.problems ?? []), ...(hasRows ? [] : unmatched)];
  return all.filter(({ field }) => fields.includes(field));
}

/** Applies the first fix of these fields if the key is the one that its button names. */
export function fixByKey(
  event: KeyboardEvent,
  state: PanelState,
  fields: readonly QueryField[],
  onFix: ProblemsProps['onFix'],
): void {
  if (event.key !== '.' || !(event.ctrlKey || event.metaKey)) return;

  event.preventDefault();
  const problem = problemsOf(state, fields).find(({ fixes = [] }) => fixes.length > 0);
  const [fix] = problem?.fixes ?? [];
  if (problem && fix) onFix(problem.field, fix);
}

/** The user has made no mistake, and only has to agree to the list. */
const isOffer = (fixes: readonly QueryFix[] = []): boolean => fixes.some(({ runs }) => runs);

interface ProblemsProps {
  readonly state: PanelState;
  readonly fields: readonly QueryField[];
  /** Suggestions are open above the problems. */
  readonly isCovered: boolean;
  readonly onFix: (field: QueryField, fix: QueryFix) => void;
}

export function Problems({ state: current, fields, isCovered, onFix }: ProblemsProps): VNode {
  // Behind suggestions, the last problems keep their room unseen, so that the page does not move.
  const uncovered = useRef(current);
  if (!isCovered) uncovered.current = current;
  const state = uncovered.current;

  const problems = problemsOf(state, fields);
  const [firstFix] = problems.flatMap(({ fixes = [] }) => fixes);
  const line = ({ field, start, end, severity, message, fixes = [] }: QueryProblem): VNode => {
    const [before, offending, after] = shortExcerpt(state.query[field], start, end);
    return (
      <li class={isOffer(fixes) ? 'offered' : severity}>
        <span class="severity" aria-hidden="true">
          {severity === 'error' ? '✕' : '!'}
        </span>
        {fields.length > 1 && <span class="quiet">{names[field] ?? field}</span>}
        {state.query[field] !== '' && (
          <code>
            {before}
            {/* An error between two characters, or at the end, is shown as a caret. */}
            <mark class={offending === '' ? 'place' : undefined}>{offending}</mark>
            {after}
          </code>
        )}
        <span class="message">{messageBesideFixes({ message, fixes })}</span>
        {fixes.map((fix) => (
          <button
            type="button"
            class="fix"
            aria-keyshortcuts={fix === firstFix ? 'Control+. Meta+.' : undefined}
            onClick={() => onFix(field, fix)}
          >
            {fix.title}
            {fix === firstFix && (
              <kbd aria-hidden="true">{navigator.userAgent.includes('Mac') ? '⌘.' : 'Ctrl+.'}</kbd>
            )}
          </button>
        ))}
      </li>
    );
  };

  return (
    <ul class={isCovered ? 'problems covered' : 'problems'} hidden={problems.length === 0}>
      {problems.map(line)}
    </ul>
  );
}

/** Warns that selecting Pods by phase, as people do to find broken ones, misses those in CrashLoopBackOff. */
export function PhaseHint({ state: { query } }: Pick<ProblemsProps, 'state'>): VNode | null {
  const isPods = /^(?:po|pods?)(?:\.v1\.?)?$/i.test(query.resource.trim());
  if (!isPods || !query.fieldSelector.includes('status.phase')) return null;

  return (
    <p class="quiet">
      A crashing Pod counts as Running in <code>status.phase</code>. To find it, list without the
      phase and type <code>!Running</code> into Filter.
    </p>
  );
}

export function problemOf(state: PanelState, field: QueryField): FieldProblem {
  const found = problemsOf(state, [field]);
  return {
    text: found.map(({ message }) => message).join(' '),
    refused: found.some(({ severity, fixes }) => severity === 'error' && !isOffer(fixes)),
  };
}
