/** The editor's checks and completion for the selector inputs of the panel. */
import { qualifiedName } from '#common/cluster/groupResource';
import { findResource } from '#engine/kube/resources/resources';
import type { Diagnostic } from '#selectors/language/diagnostics';
import { DIAGNOSTICS } from '#selectors/language/rules';
import { shownMessage } from '#selectors/language/firstSentence';
import { isTarget } from '#selectors/language/manifest/summaries/summary';
import type { CompletionContext, SelectorInfo, SelectorTarget } from '#selectors/language/model';
import { completionContext } from '#selectors/language/query/editor/completion';
import {
  checkSelectorText,
  type CheckedSelector,
} from '#selectors/language/selectors/checkSelector';
import {
  builtInSelectableFields,
  type KnownSelectableFields,
} from '#selectors/language/selectors/selectableFields';
import { isAboutMetadata } from '#selectors/language/stored/storedLabels';
import { countTerms, isAnsweredBySpelling } from '#selectors/language/stored/termCounts';
import { whyNoMatch } from '#selectors/language/stored/whyNoMatch';
import { applyEdits, verbatimText } from '#common/sourceText/mappedText';
import {
  selectorFields,
  type QueryProblem,
  type SelectorCompletion,
  type SelectorCompletions,
  type SelectorField,
  type SelectorPosition,
} from '#protocol/queries/check';
import type { ListQuery } from '#protocol/model';
import type { ConnectionHolder } from '../connections/connectionHolder';
import { knownTarget, type KnownTarget } from '../connections/known/knownTargets';
import type { LabelStore } from '../labelIndexes/labelStore';
import type { Router } from '../requests/router';
import {
  mergedItems,
  storedNames,
  untilCursor,
  usesWorkspace,
  waitForWorkspace,
} from '../language/features/completion';
import { moveToFields } from './moveToFields';
import type { Workspace } from '../language/languageParts';

/** Problems shown for one input. Each fix holds a copy of the whole selector. */
const MAX_PROBLEMS = 5;
const MAX_FIXES = 3;

/** Nothing waits for the warning, so it may come late. */
const MAX_MATCH_WAIT_MS = 30_000;

interface LabelSources extends Workspace {
  readonly stored: LabelStore;
}

export function registerSelectorInputs(
  router: Router,
  holder: ConnectionHolder,
  sources: LabelSources,
): void {
  router.handle('etcdList/completeSelector', (position, { signal }) =>
    completeSelector(position, sources, signal),
  );
  router.handle('etcdList/checkMatches', (query, { signal }) =>
    checkMatches(query, knownTarget(query.resource.trim(), holder.current), sources, signal),
  );
}

export interface CheckedInput {
  readonly problems: readonly QueryProblem[];
  readonly requirements: number;
}

/** Finds the problems of a selector in the query bar. Checks the text alone, and reads nothing. */
export function checkSelectorInput(
  query: ListQuery,
  field: SelectorField,
  known: KnownTarget,
): CheckedInput {
  const { diagnostics, requirements, isSound } = checkText(query, field, known);
  const problems = toProblems(diagnostics, field, query[field]);
  const [first] = problems;

  // The remembered CRD may have gained the field. The run reads it again, and decides.
  const isCustom = known.kind === 'target' && known.target.objectKind !== undefined;
  if (first && isCustom && diagnostics[0]?.code === 'unsupported-field') {
    problems[0] = { ...first, severity: 'warning' };
  }

  if (first && field === 'labelSelector') {
    const move = moveToFields(query, selectableFields(known)?.names ?? []);
    if (move) problems[0] = { ...first, fixes: [move, ...(first.fixes ?? [])] };
  }

  return { problems, requirements: isSound ? requirements.length : 0 };
}

function checkText(query: ListQuery, field: SelectorField, known: KnownTarget): CheckedSelector {
  const kind = field === 'labelSelector' ? 'label' : 'field';
  return checkSelectorText(kind, verbatimText(query[field], 0), selectableFields(known));
}

/** The fields that a resource's field selector may use. Undefined if they are unknown, so that any will do. */
function selectableFields(known: KnownTarget): KnownSelectableFields | undefined {
  if (known.kind !== 'target') return undefined;

  const { name, fieldTransform } = known.target;
  return { names: [], ...builtInSelectableFields(name), transform: fieldTransform };
}

function toProblems(
  diagnostics: readonly Diagnostic[],
  field: SelectorField,
  text: string,
): QueryProblem[] {
  return diagnostics.slice(0, MAX_PROBLEMS).map((found) => ({
    field,
    severity: DIAGNOSTICS[found.code].severity === 'error' ? 'error' : 'warning',
    message: shownMessage(found, text),
    start: found.span.start,
    end: found.span.end,
    fixes: found.fixes
      .slice(0, MAX_FIXES)
      .map(({ title, edits }) => ({ title, text: applyEdits(text, edits) })),
  }));
}

/** Explains why the query bar's selectors match nothing. Skips a selector that has a problem of its own already. */
async function checkMatches(
  query: ListQuery,
  known: KnownTarget,
  { stored, objects, readWorkspace }: LabelSources,
  signal: AbortSignal,
): Promise<QueryProblem[]> {
  const inputs = selectorFields
    .map((field) => ({ field, ...checkText(query, field, known) }))
    .filter(({ diagnostics, requirements }) => diagnostics.length === 0 && requirements.length > 0);
  if (inputs.length === 0) return [];

  const usesMetadata = inputs.some(({ requirements }) => requirements.every(isAboutMetadata));
  if (!usesMetadata && stored.isMetadataOnly) return [];

  const target = selectorTarget(query);
  const [index] = await Promise.all([
    stored.whenRecent(query.resource, query.namespace, signal, MAX_MATCH_WAIT_MS),
    isTarget(target.resource) && query.labelSelector !== '' && waitForWorkspace(readWorkspace),
  ]);
  return inputs.flatMap(({ field, requirements, alternatives }) => {
    const span = { start: 0, end: query[field].length };
    const selector: SelectorInfo = {
      form: 'text',
      span,
      anchor: span,
      target,
      requirements,
      alternatives,
      isComplete: true,
      emptyMeaning: 'all',
    };
    const diagnostics = whyNoMatch(selector, index, objects.compare([selector]));
    const problems = toProblems(diagnostics, field, query[field]);
    const [first] = problems;
    if (
      first &&
      index &&
      field === 'labelSelector' &&
      !isAnsweredBySpelling(selector, diagnostics)
    ) {
      const terms = countTerms(query.labelSelector, index);
      if (terms.length > 0) problems[0] = { ...first, terms };
    }

    return problems;
  });
}

function selectorTarget(query: Pick<ListQuery, 'resource' | 'namespace'>): SelectorTarget {
  const { resource, namespace } = query;
  const builtIn = findResource(resource)?.resource;
  const name = builtIn ? qualifiedName(builtIn) : resource.trim();
  return { resource: name, namespace: namespace === '' ? undefined : namespace };
}

async function completeSelector(
  position: SelectorPosition,
  { stored, objects, readWorkspace }: LabelSources,
  signal: AbortSignal,
): Promise<SelectorCompletions> {
  const { field, text, offset } = position;
  const context = completionContext(
    {
      kind: field === 'labelSelector' ? 'labels' : 'fields',
      text: verbatimText(text, 0),
      encodingOf: () => 'plain',
      choices: [],
      alreadyUsed: [],
    },
    offset,
    { target: selectorTarget(position), fieldNames: [], names: [] },
  );
  if (context === undefined) return { items: [], isReading: false };

  const [names, isRead] = await Promise.all([
    storedNames({ stored }, context, signal),
    !usesWorkspace(context) || waitForWorkspace(readWorkspace),
  ]);
  const found = mergedItems(untilCursor(context, offset), objects.placesFrom(), names);
  const items = found.map(({ label, detail, edit }): SelectorCompletion => ({
    label,
    detail,
    text: edit.text,
    ...edit.span,
  }));
  const [first] = items;
  if (first && offset === context.span.end && completeKey(items, context, text) === first) {
    items[0] = { ...first, isPreselected: true };
  }

  return { items, isReading: !isRead || names.isReading === true, note: names.note };
}

/**
 * The only item that completes a half-typed label key, if there is one. Such a key is a valid
 * selector, whose list reads every object and returns none.
 */
function completeKey(
  items: readonly SelectorCompletion[],
  { kind, span, alreadyUsed }: CompletionContext,
  selector: string,
): SelectorCompletion | undefined {
  const word = selector.slice(span.start, span.end);
  const isKnown = items.some(({ text }) => text === word) || alreadyUsed.includes(word);
  if (kind !== 'labelKey' || word === '' || isKnown) return undefined;

  // Ignore fuzzy matches, since a long key has the letters of most short words somewhere.
  const begun = items.filter(({ text }) => text.startsWith(word));
  const fitting = begun.length > 0 ? begun : items.filter(({ text }) => text.includes(word));
  return fitting.length === 1 ? fitting[0] : undefined;
}
