/** Completion of manifests and query files, with the names and labels that are stored. */
import {
  CompletionItemKind,
  type CompletionItem as LspCompletionItem,
  type CompletionList,
  type Position,
} from 'vscode-languageserver/node';
import type { TextDocument } from 'vscode-languageserver-textdocument';
import { qualifiedName } from '../../common/groupResource';
import {
  completionItems,
  type StoredNames,
  type CompletionItem,
} from '../../language/stored/completionItems';
import { isAboutOpenCluster, type StoredLabels } from '../../language/stored/storedLabels';
import type { CompletionContext, CompletionKind } from '../../language/model';
import type { DocumentWorker } from './documentWorker';

export interface CompletionParts {
  readonly worker: DocumentWorker;
  readonly stored: StoredLabels;
  /** Whether another extension completes query documents by their schema. */
  readonly schemaCompletes: () => boolean;
}

/** Longest time that completion waits for etcd. What comes later is there the next time. */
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
  const answer = await parts.worker.request(
    document,
    'completionContextAt',
    document.offsetAt(position),
    signal,
  );
  if (!answer.answered || document.version !== version) return askAgain;
  const context = answer.value;
  if (context === undefined || (context.isInSchema === true && parts.schemaCompletes()))
    return none;
  const all = await storedNames(parts, context, signal);
  if (document.version !== version) return askAgain;
  const { items: found, complete: isComplete } = completionItems(context, all);
  const items = found.map((item) => itemOf(document, context, item));
  return { isIncomplete: !isComplete, items };
}

async function storedNames(
  { stored }: CompletionParts,
  { kind, target }: CompletionContext,
  signal: AbortSignal,
): Promise<StoredNames> {
  if (!isAboutOpenCluster(target, stored)) {
    return { index: undefined, namespaces: [], customResources: [] };
  }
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
const NEEDS_LABELS: ReadonlySet<CompletionKind> = new Set<CompletionKind>([
  'labelKey',
  'labelValue',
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

function itemOf(
  document: TextDocument,
  { kind }: CompletionContext,
  item: CompletionItem,
): LspCompletionItem {
  const { span, text } = item.edit;
  return {
    label: item.label,
    kind: kinds[kind],
    // Shown in every row; `detail` is shown in the selected one only.
    labelDetails: { description: item.detail },
    filterText: item.filterText,
    sortText: item.sortText,
    textEdit: {
      range: { start: document.positionAt(span.start), end: document.positionAt(span.end) },
      newText: text,
    },
  };
}
