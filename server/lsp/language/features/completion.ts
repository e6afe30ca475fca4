/** Completion of manifests and query files, from the workspace and the cluster. */
import { setTimeout as pause } from 'node:timers/promises';
import {
  CompletionItemKind,
  InsertTextMode,
  type CompletionItem as LspCompletionItem,
  type CompletionList,
  type Position,
} from 'vscode-languageserver/node';
import type { TextDocument } from 'vscode-languageserver-textdocument';
import { cellText } from '#common/text/escape';
import { inScopeAt } from '#selectors/helm/selectorLines';
import type { IndexedPath } from '#selectors/language/across/checkAcross';
import { fileNamespaces } from '#selectors/language/across/fileNamespaces';
import { offeredLabels, type OfferedLabel } from '#selectors/language/across/offeredLabels';
import { indexByName } from '#selectors/language/knownResources';
import { customFieldsOf } from '#selectors/language/query/checks/resolveResource';
import { isReleaseLabel } from '#selectors/language/manifest/checks/checkVersionLabels';
import type { ManifestCompletionContext } from '#selectors/language/manifest/editing/completion';
import { isDeprecatedLabel } from '#selectors/language/manifest/checks/deprecatedLabels';
import { CONTROLLER_LABEL } from '#selectors/language/manifest/summaries/roles';
import { isTarget } from '#selectors/language/manifest/summaries/summary';
import {
  completionItems,
  filterCandidates,
  sampleNote,
  type StoredNames,
  type CompletionItem,
} from '#selectors/language/stored/completionItems';
import {
  isAboutMetadata,
  isAboutOpenCluster,
  type StoredLabels,
} from '#selectors/language/stored/storedLabels';
import type { CompletionContext, CompletionKind } from '#selectors/language/model';
import type { AnalysisCache } from '../documents/analysisCache';
import type { DocumentWorker } from '../worker/documentWorker';
import { offersPaths, withoutUnserved } from './pathChoices';
import { rangeOf } from '../queryFiles/queryFeatures';

export interface CompletionParts {
  readonly worker: DocumentWorker;
  readonly analyses: AnalysisCache;
  /** Resolves when the workspace is read. */
  readonly readWorkspace: () => Promise<void>;
  readonly stored: StoredLabels;
  /** Whether another extension completes query documents by their schema. */
  readonly schemaCompletes: () => boolean;
}

/** Longest time that completion waits for etcd or the workspace. What comes later is there the next time. */
const WAIT_MS = 1000;

/** Characters that start completion; letters always do. After others, VS Code keeps its old rows. */
export const TRIGGERS = [' ', ':', '=', ',', '(', '!', '/', '-', '.', '"', "'", '&', '?', '{'];

/** Text behind the cursor, other than a blank or what ends a quote, a bracket or an item. */
const STARTS_WORD = /^["']?[^\s"',;&)\]}]/;

const none: CompletionList = { isIncomplete: false, items: [] };

/** Makes the editor ask again at the next letter. */
const askAgain: CompletionList = { isIncomplete: true, items: [] };

/** Returns the completions at a position, the best first. `trigger` is the character that asked for them. */
export async function complete(
  parts: CompletionParts,
  document: TextDocument,
  position: Position,
  signal: AbortSignal,
  trigger?: string,
): Promise<CompletionList> {
  const { version } = document;
  const offset = document.offsetAt(position);

  // A space or brace before a word only indents or wraps it. Suggestions would take the arrow keys.
  const isBeforeWord = STARTS_WORD.test(document.getText().slice(offset, offset + 2));
  if (isBeforeWord && (trigger === ' ' || trigger === '{')) return none;

  const answer = await parts.worker.request(document, 'completionContextAt', offset, signal);
  if (document.version !== version) return outdatedList(parts, document, position, signal);
  if (!answer.answered) return askAgain;

  const context: ManifestCompletionContext | undefined = answer.value;
  if (context === undefined || (context.isInSchema === true && parts.schemaCompletes())) {
    return none;
  }

  const [names] = await Promise.all([
    storedNames(parts, context, signal),
    usesWorkspace(context) && waitForWorkspace(parts.readWorkspace),
  ]);
  const places = usesWorkspace(context) ? await parts.analyses.placesOf(document) : [];
  if (document.version !== version) return outdatedList(parts, document, position, signal);

  const found = mergedItems(untilCursor(context, offset), places, names);
  const [first, second] = found;
  const typed = document.getText().slice(context.span.start, offset);
  const isTypedWhole = first?.edit.text === typed && second === undefined;
  if (isTypedWhole || first === undefined) return hiddenList(document, position);

  // If the editor filtered by itself, the next letter could bring another value to the top, or miss
  // the resource of a short name.
  const items = found.map((it, i) => itemOf(document, context, withNote(it, i, names), i));
  return { ...askAgain, items };
}

/** Keeps the completions from replacing the text behind the cursor, which may be another word. */
export function untilCursor<T extends CompletionContext>(context: T, cursor: number): T {
  return { ...context, span: { start: context.span.start, end: cursor } };
}

/**
 * The completion list for a document that changed during the request. Without a row of ours, VS Code
 * would offer the file's words for the new text, and not ask again.
 */
async function outdatedList(...request: Parameters<typeof complete>): Promise<CompletionList> {
  const [{ worker }, document, position, signal] = request;
  const offset = document.offsetAt(position);
  const answer = await worker.request(document, 'completionContextAt', offset, signal);
  if (!answer.answered) return answer.why === 'outdated' ? outdatedList(...request) : askAgain;
  return answer.value === undefined ? askAgain : hiddenList(document, position);
}

/**
 * A list that shows nothing, and so leaves Enter alone. Without its row, the editor would offer the
 * file's words. The row spans the line, since a row that replaces nothing is always shown.
 */
function hiddenList(document: TextDocument, end: Position): CompletionList {
  const range = { start: { line: end.line, character: 0 }, end };
  const textEdit = { range, newText: document.getText(range) };
  return { ...askAgain, items: [{ label: 'as typed', filterText: ' ', textEdit }] };
}

/**
 * Appends the note to the detail of the first completion. An editor's list has no place for a note but
 * its rows, and an extra row could be accepted.
 */
function withNote(item: CompletionItem, position: number, { note }: ReadNames): CompletionItem {
  if (note === undefined || position > 0) return item;
  return { ...item, detail: item.detail === '' ? note : `${item.detail}. ${note}` };
}

/** Waits up to `ms` for the workspace's files to be read. False if that takes longer. */
export function waitForWorkspace(read: () => Promise<void>, ms = WAIT_MS): Promise<boolean> {
  return Promise.race([read().then(() => true), pause(ms, false, { ref: false })]);
}

/** Whether the workspace's files can offer something here: a namespace, or labels for a selector. */
export function usesWorkspace(context: ManifestCompletionContext): boolean {
  const { kind, selects, target, isPatchTarget = false } = context;
  if (kind === 'namespace') return true;

  const isKnown = isTarget(target.resource) || (target.resource === 'nodes' && selects === 'any');
  return selects !== 'nothing' && wantsLabels(context) && (isPatchTarget || isKnown);
}

function wantsLabels({ kind, layout }: ManifestCompletionContext): boolean {
  return kind === 'labelKey' || kind === 'labelValue' || layout !== undefined;
}

/**
 * Merges the completions from the workspace and the cluster: each label once, the best matches first.
 * Among equal ones, a manifest prefers the workspace, and a query the cluster that it will run on.
 */
export function mergedItems(
  context: ManifestCompletionContext,
  places: readonly IndexedPath[],
  names: StoredNames,
): CompletionItem[] {
  const local = workspaceItems(context, offersFor(context, places, names));
  const stored = storedItems(context, names, local.length > 0);
  const byLabel = new Map<string, CompletionItem>();
  for (const item of [...local, ...stored]) {
    const known = byLabel.get(item.label);
    byLabel.set(item.label, known ? { ...known, detail: `${known.detail}; ${item.detail}` } : item);
  }

  if (local.length === 0) return [...byLabel.values()];

  // Only the cluster knows which of the standard values its Nodes have.
  const isAboutNodes = context.target.resource === 'nodes' && context.kind === 'labelValue';
  const isQuery = context.selects === undefined;
  const leads = ({ fitsRest }: CompletionItem): boolean => {
    // A value that matches with the rest of the selector beats the files' values that do not.
    const fitsBetter = fitsRest === true && !local[0]?.fitsRest;
    return isQuery || isAboutNodes || fitsBetter;
  };

  const leading = stored.filter(leads).map(({ label }) => label);
  const all = [...new Set([...leading, ...byLabel.keys()])].flatMap((it) => byLabel.get(it) ?? []);
  const items = matching(all, context.typed, (it) => (isQuery ? it.label : it.filterText));
  const isOld = ({ label }: CompletionItem): boolean => isDeprecatedLabel(label.replace(/:.*/, ''));

  // In a manifest, deprecated labels come last.
  if (!isQuery) items.sort((a, b) => Number(isOld(a)) - Number(isOld(b)));
  return items;
}

/** The items that match the typed text, best first. Ties keep their order. */
function matching<T>(items: readonly T[], typed: string, textOf: (item: T) => string): T[] {
  const byCandidate = new Map(items.map((item) => [{ text: textOf(item), detail: '' }, item]));
  const candidates = filterCandidates([...byCandidate.keys()], typed, items.length);
  return candidates.flatMap((candidate) => byCandidate.get(candidate) ?? []);
}

/**
 * The labels or namespaces to complete that do not come from the cluster. A query gets the files'
 * namespaces and the standard labels only if no cluster tells its own.
 */
function offersFor(
  context: ManifestCompletionContext,
  places: readonly IndexedPath[],
  { namespaces, index }: StoredNames,
): OfferedLabel[] {
  if (context.kind === 'namespace') return namespaces.length > 0 ? [] : fileNamespaces(places);
  if (!wantsLabels(context)) return [];

  const isOffered = usesWorkspace(context) || context.own !== undefined;
  const offers = isOffered ? offeredLabels(context, places, index) : [];
  if (context.selects !== undefined || index !== undefined) return offers;

  const standard = offeredLabels({ ...context, selects: 'any' }, []);
  return [...offers, ...standard.filter(({ text }) => !offers.some((it) => it.text === text))];
}

/** Turns the offers that match the typed text into completions, which insert each offer's YAML. */
function workspaceItems(
  context: ManifestCompletionContext,
  offers: readonly OfferedLabel[],
): CompletionItem[] {
  const choices = matching(offers, context.typed, ({ filter, text }) => filter ?? text);
  const found = completionItems({ ...context, kind: 'choice', choices, typed: '' }, NOTHING_STORED);
  const byLabel = new Map(choices.map((choice) => [cellText(choice.text), choice]));
  return found.map((item) => {
    const offer = byLabel.get(item.label);
    const { yaml = item.edit.text, filter = item.filterText } = offer ?? {};
    return { ...item, filterText: filter, edit: { ...item.edit, text: yaml } };
  });
}

/** Whether a key or value from the cluster should not be offered for a workload's own selector or Pod labels. */
function isForeign({ label }: CompletionItem, context: ManifestCompletionContext): boolean {
  const { kind, key, selects, own, field = '' } = context;

  // `matchLabelKeys` exists for labels such as `pod-template-hash`.
  if (own === undefined || selects === 'any' || field.endsWith('LabelKeys')) return false;
  if (kind === 'labelKey') return CONTROLLER_LABEL.test(label);

  const isSelected = selects === 'own' || own[0]?.labels.has(key) === true;

  // For these keys, only the workload's own value can be right.
  const needsOwnValue = isSelected || CONTROLLER_LABEL.test(key);
  return needsOwnValue && own[0]?.labels.get(key) !== label;
}

/**
 * The completions from the cluster's objects. They say "from the cluster" where files may add others.
 * In a manifest's selector, skips the keys whose values change with each release.
 */
function storedItems(
  context: ManifestCompletionContext,
  names: StoredNames,
  hasOthers: boolean,
): CompletionItem[] {
  const found = completionItems(withoutUnserved(context, names.unservedBuiltIns), names);
  const { selects, kind } = context;
  const isMerged = usesWorkspace(context) || context.own !== undefined;
  const isOnlySourceOfQuery = selects === undefined && !hasOthers;
  if (!isMerged || !NEEDS_LABELS.has(kind) || isOnlySourceOfQuery) return found;

  const isSelectorKey = selects !== undefined && selects !== 'nothing' && kind === 'labelKey';
  const firstValue = (key: string): string =>
    names.index?.labelValues(key)?.find('', 1)[0]?.text ?? '';
  const isOfRelease = ({ label }: CompletionItem): boolean =>
    isSelectorKey && isReleaseLabel(label, firstValue(label));
  return found
    .filter((item) => !isOfRelease(item) && !isForeign(item, context))
    .map((item) => ({ ...item, detail: `${item.detail}, from the cluster` }));
}

const NOTHING_STORED: StoredNames = { index: undefined, namespaces: [], customResources: [] };

interface ReadNames extends StoredNames {
  /** The labels did not arrive in time. */
  readonly isReading?: boolean;
  readonly note?: string | undefined;
}

/**
 * Reads the cluster's labels, namespaces or custom resources, whichever this completion needs.
 * Waits up to `WAIT_MS`.
 */
export async function storedNames(
  { stored }: Pick<CompletionParts, 'stored'>,
  context: CompletionContext,
  signal: AbortSignal,
): Promise<ReadNames> {
  const { kind, key, target } = context;
  if (!isAboutOpenCluster(target, stored)) return NOTHING_STORED;

  if (target.resource !== undefined && NEEDS_LABELS.has(kind)) {
    const isMetadataValue = kind === 'fieldValue' && isAboutMetadata({ kind: 'field', key });

    // A sample of metadata cannot help with other fields, so do not wait for one.
    const isSampleUseless = !wantsLabels(context) && !isMetadataValue && stored.isMetadataOnly;
    if (isSampleUseless) {
      const custom =
        kind === 'fieldName' ? await stored.whenDefinition(target.resource, signal, WAIT_MS) : [];
      return {
        ...NOTHING_STORED,
        index: stored.index(target.resource, target.namespace),
        customFields: customFieldsOf(target.resource, indexByName(custom))?.names,
        nodes: stored.index('nodes', undefined),
      };
    }

    const index = await stored.whenReady(target.resource, target.namespace, signal, WAIT_MS);
    const read = stored.state(target.resource, target.namespace);

    // Without a reason, a short list would look as if the objects had no labels.
    const note =
      read.state === 'failed' && kind !== 'fieldName'
        ? `Cannot complete from the cluster. ${read.sentence}`
        : sampleNote(context, index);
    return { ...NOTHING_STORED, index, isReading: read.state === 'reading', note };
  }

  const namespaces =
    kind === 'namespace' ? await stored.whenNamespaces(signal, WAIT_MS) : undefined;

  // The same read shows which built-in resources the cluster serves.
  const offersResources = kind === 'resource' || offersPaths(context);
  const customResources = offersResources ? await stored.whenCustomResources(signal, WAIT_MS) : [];
  const { unservedBuiltIns } = stored;
  return { index: undefined, namespaces: namespaces ?? [], customResources, unservedBuiltIns };
}

/** The kinds that need stored labels. */
const NEEDS_LABELS: ReadonlySet<CompletionKind> = new Set([
  'labelKey',
  'labelValue',
  'fieldName',
  'fieldValue',
]);

const kinds: Readonly<Record<CompletionKind, CompletionItemKind>> = {
  labelKey: CompletionItemKind.Property,
  labelOperator: CompletionItemKind.Operator,
  labelValue: CompletionItemKind.Value,
  fieldName: CompletionItemKind.Field,
  fieldOperator: CompletionItemKind.Operator,
  fieldValue: CompletionItemKind.Value,
  resource: CompletionItemKind.Class,
  namespace: CompletionItemKind.Module,
  flag: CompletionItemKind.Keyword,
  choice: CompletionItemKind.EnumMember,
};

const SUGGEST_VALUES = { title: 'Suggest values', command: 'editor.action.triggerSuggest' };

function itemOf(
  document: TextDocument,
  { kind }: CompletionContext,
  item: CompletionItem,
  position: number,
): LspCompletionItem {
  const { span } = item.edit;
  const text = inScopeAt(item.edit.text, document.getText(), span.start);
  const needsValue =
    kind === 'flag' ? text.endsWith('=') : kind === 'labelKey' && text.endsWith(': ');
  return {
    label: item.label,
    kind: kinds[kind],
    // A row cuts a long description, which the details of the selected row show whole.
    labelDetails: { description: item.detail },
    ...(item.detail !== '' && { detail: item.detail }),
    filterText: item.filterText,
    sortText: String(position).padStart(4, '0'),
    // The lines of a whole selector are indented already.
    ...(text.includes('\n') && { insertTextMode: InsertTextMode.asIs }),
    ...(needsValue && { command: SUGGEST_VALUES }),
    textEdit: { range: rangeOf(document, span), newText: text },
  };
}
