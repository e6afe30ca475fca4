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
import { qualifiedName } from '#common/groupResource';
import type { IndexedPath } from '#selectors/language/across/checkAcross';
import { offeredLabels } from '#selectors/language/across/offeredLabels';
import { isReleaseLabel } from '#selectors/language/manifest/checkVersionLabels';
import type { ManifestCompletionContext } from '#selectors/language/manifest/completion';
import { isTarget } from '#selectors/language/manifest/summary';
import {
  completionItems,
  filterCandidates,
  type StoredNames,
  type CompletionItem,
  type CompletionItems,
} from '#selectors/language/stored/completionItems';
import { isAboutOpenCluster, type StoredLabels } from '#selectors/language/stored/storedLabels';
import type { CompletionContext, CompletionKind } from '#selectors/language/model';
import type { AnalysisCache } from './analysisCache';
import type { DocumentWorker } from './documentWorker';
import { rangeOf } from './queryFeatures';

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
export const WAIT_MS = 1000;

/** Characters that start completion; letters always do. */
export const TRIGGERS = [' ', ':', '=', ',', '(', '!', '/', '-', '"', "'", '&', '?', '{'];

const none: CompletionList = { isIncomplete: false, items: [] };

/** Makes the editor ask again at the next letter. */
const askAgain: CompletionList = { isIncomplete: true, items: [] };

export async function complete(
  parts: CompletionParts,
  document: TextDocument,
  position: Position,
  signal: AbortSignal,
): Promise<CompletionList> {
  const { version } = document;
  const offset = document.offsetAt(position);
  const answer = await parts.worker.request(document, 'completionContextAt', offset, signal);
  if (!answer.answered || document.version !== version) return askAgain;
  const context: ManifestCompletionContext | undefined = answer.value;
  if (context === undefined || (context.isInSchema === true && parts.schemaCompletes()))
    return none;
  const isAlone = !usesWorkspace(context) || context.selects === 'own';
  const [isRead, names] = await Promise.all([
    isAlone || waitForWorkspace(parts.readWorkspace),
    storedNames(parts, context, signal),
  ]);
  const places = isAlone ? [] : await parts.analyses.placesOf(document);
  if (document.version !== version) return askAgain;
  const found = mergedItems(context, places, names);
  const items = found.items.map((item, i) => itemOf(document, context, item, i));
  return { isIncomplete: !found.complete || !isRead, items };
}

/** False if the workspace is not read in time. */
export function waitForWorkspace(read: () => Promise<void>, ms = WAIT_MS): Promise<boolean> {
  return Promise.race([read().then(() => true), pause(ms, false, { ref: false })]);
}

export function usesWorkspace(context: ManifestCompletionContext): boolean {
  const { selects, target, kind, layout, isPatchTarget = false } = context;
  const wantsLabels = kind === 'labelKey' || kind === 'labelValue' || layout !== undefined;
  return selects !== 'nothing' && wantsLabels && (isPatchTarget || isTarget(target.resource));
}

/**
 * Each label once, the best matches first. Among equal ones, a manifest prefers the workspace, and a
 * query the cluster that it will run on.
 */
export function mergedItems(
  context: ManifestCompletionContext,
  places: readonly IndexedPath[],
  names: StoredNames,
): CompletionItems {
  const local = workspaceItems(context, places);
  const stored = storedItems(context, names, local.items.length > 0);
  const byLabel = new Map<string, CompletionItem>();
  for (const item of [...local.items, ...stored.items]) {
    const known = byLabel.get(item.label);
    byLabel.set(item.label, known ? { ...known, detail: `${known.detail}; ${item.detail}` } : item);
  }
  const complete = local.complete && stored.complete;
  if (local.items.length === 0) return { items: [...byLabel.values()], complete };
  const labels = new Set([
    ...(context.selects ? [] : stored.items.map(({ label }) => label)),
    ...byLabel.keys(),
  ]);
  const all = [...labels].map((text) => ({ text, detail: '' }));
  const { candidates } = filterCandidates(all, context.typed, all.length);
  return { items: candidates.flatMap(({ text }) => byLabel.get(text) ?? []), complete };
}

function workspaceItems(
  context: ManifestCompletionContext,
  places: readonly IndexedPath[],
): CompletionItems {
  const choices = usesWorkspace(context) ? offeredLabels(context, places) : [];
  const found = completionItems({ ...context, kind: 'choice', choices }, NOTHING_STORED);
  const yamlByText = new Map(choices.map(({ text, yaml }) => [text, yaml]));
  const items = found.items.map(({ edit, ...item }) => ({
    ...item,
    edit: { ...edit, text: yamlByText.get(item.label) ?? edit.text },
  }));
  return { ...found, items };
}

/** Names the cluster where it is one source of two. In a manifest, skips the labels of one release. */
function storedItems(
  context: ManifestCompletionContext,
  names: StoredNames,
  hasOthers: boolean,
): CompletionItems {
  const found = completionItems(context, names);
  const { selects, kind } = context;
  if (!usesWorkspace(context) || !NEEDS_LABELS.has(kind) || !(selects || hasOthers)) return found;
  const isOfRelease = ({ label }: CompletionItem): boolean =>
    selects !== undefined &&
    kind === 'labelKey' &&
    isReleaseLabel(label, names.index?.labelValues(label)?.find('', 1).texts[0]?.text ?? '');
  const items = found.items
    .filter((item) => !isOfRelease(item))
    .map((item) => ({ ...item, detail: `${item.detail}, from the cluster` }));
  return { ...found, items };
}

const NOTHING_STORED: StoredNames = { index: undefined, namespaces: [], customResources: [] };

async function storedNames(
  { stored }: CompletionParts,
  { kind, target }: CompletionContext,
  signal: AbortSignal,
): Promise<StoredNames> {
  if (!isAboutOpenCluster(target, stored)) return NOTHING_STORED;
  const index =
    target.resource !== undefined && NEEDS_LABELS.has(kind)
      ? await stored.whenReady(target.resource, target.namespace, signal, WAIT_MS)
      : undefined;
  const namespaces =
    kind === 'namespace' ? await stored.whenNamespaces(signal, WAIT_MS) : undefined;
  const custom = kind === 'resource' ? await stored.whenCustomResources(signal, WAIT_MS) : [];
  const customResources = custom.map(({ group, plural }) =>
    qualifiedName({ group, resource: plural }),
  );
  return { index, namespaces: namespaces ?? [], customResources };
}

/** The kinds that need stored labels. */
const NEEDS_LABELS: ReadonlySet<CompletionKind> = new Set(['labelKey', 'labelValue', 'fieldValue']);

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
  const { span, text } = item.edit;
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
    ...(kind === 'labelKey' && text.endsWith(': ') && { command: SUGGEST_VALUES }),
    textEdit: { range: rangeOf(document, span), newText: text },
  };
}
