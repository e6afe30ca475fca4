/** Code actions: fixes of diagnostics, and other ways to write or copy a selector. */
import {
  CodeActionKind,
  type CodeAction as LspCodeAction,
  type CodeActionContext,
  type Range,
} from 'vscode-languageserver/node';
import type { TextDocument } from 'vscode-languageserver-textdocument';
import { projectProblems } from '#selectors/checks/project/projectFile';
import { localPath } from '#common/files/localPath';
import type { Edit, Span } from '#common/sourceText/span';
import { chosenLevel, type Diagnostic, type CodeAction } from '#selectors/language/diagnostics';
import { isTemplate } from '#selectors/helm/find';
import { ignoreActions } from '#selectors/language/ignoreAction';
import { withoutIgnored } from '#selectors/language/ignoreComments';
import type { Builds } from '#selectors/language/kustomize/builds';
import { similarLabelFixes } from '#selectors/language/stored/similarLabels';
import { narrowestAt } from '#selectors/language/manifest/fields/selectorInfo';
import type { SelectorInfo } from '#selectors/language/model';
import { copyChoices } from '#selectors/language/selectors/copySelector';
import { commands, manifestLanguages } from '#protocol/names';
import { editorMessage, SOURCE } from '../documents/diagnosticsPublisher';
import { diagnosticsAt, touches } from '../documents/documentDiagnostics';
import type { SeveritiesOf } from '../workspace/projectSettings';
import { currentResult, rangeOf } from '../queryFiles/queryFeatures';
import { storedIndex } from '../cluster/matchCounts';
import type { SelectorParts } from './selectorFeatures';

/** Our own kind of code action. */
const COPY = `${CodeActionKind.Refactor}.copy`;

export const ACTION_KINDS: CodeActionKind[] = [
  CodeActionKind.QuickFix,
  CodeActionKind.RefactorRewrite,
  COPY,
];

export interface ActionParts extends SelectorParts {
  readonly severities: SeveritiesOf;
  readonly builds?: Pick<Builds, 'isInBuild'>;
}

interface CodeActionRequest {
  readonly signal?: AbortSignal;
  readonly document: TextDocument;
  readonly range: Range;
  readonly context: CodeActionContext;
}

export async function codeActions(
  parts: ActionParts,
  request: CodeActionRequest,
): Promise<LspCodeAction[]> {
  const { document, range, context } = request;
  const { version } = document;
  const result = await parts.analyses.get(document);
  const severities = await parts.severities(document.uri);
  if (document.version !== version || !result.answered) return [];

  const start = document.offsetAt(range.start);
  const chosen = { start, end: document.offsetAt(range.end) };
  const path = localPath(document.uri) ?? '';
  const problems = projectProblems(path, document.getText());
  const near =
    problems ?? diagnosticsAt(result, { ...parts, severities: () => severities }, chosen);
  const diagnostics = withoutIgnored(document.getText(), near, false).filter(
    (it) => chosenLevel(it, severities) !== 'off' && touches(it.span, chosen),
  );
  const selectors = result.value.selectors.filter(
    ({ span, anchor }) => touches(span, chosen) || touches(anchor, chosen),
  );

  // Kustomize adds its labels only to `matchLabels`, so another form would select other Pods.
  const mayRewrite = selectors.length > 0 && parts.builds?.isInBuild(path) !== true;
  const rewrites = mayRewrite && wants(context, CodeActionKind.RefactorRewrite);
  const rewritten = rewrites
    ? await currentResult(parts.worker, document, 'codeActionsAt', start, request.signal)
    : undefined;
  if (document.version !== version) return [];

  const searched = wants(context, CodeActionKind.QuickFix) ? selectors.slice(0, MAX_SEARCHED) : [];
  const similar = searched.flatMap((each) => similarNameFixes(parts, each, diagnostics, chosen));

  // JSON has no comments, and none makes a project file valid.
  const isJson = document.languageId.startsWith('json') || hasOtherJsonLanguage(document);
  const ignorable = isJson || problems ? [] : diagnostics;
  const all = [
    ...diagnostics.flatMap((found) => fixActions(request, found, found.fixes)),
    ...similar.map((fix) => editAction(document, fix, CodeActionKind.QuickFix)),
    ...ignoreFixes(request, ignorable, path),
    ...(rewritten ?? []).map((fix) => editAction(document, fix, CodeActionKind.RefactorRewrite)),
    ...copyActions(narrowestAt(selectors, start)),
  ];
  return all.filter(({ kind = '' }) => wants(context, kind));
}

function ignoreFixes(
  request: CodeActionRequest,
  diagnostics: readonly Diagnostic[],
  path: string,
): LspCodeAction[] {
  if (diagnostics.length === 0) return [];

  const { uri, languageId } = request.document;
  const fixesOf = ignoreActions(
    { uri, languageId, text: request.document.getText() },
    isTemplate(path),
  );
  return diagnostics.flatMap((found) => fixActions(request, found, fixesOf(found)));
}

/** Whether another extension has given a JSON file a language of its own. */
function hasOtherJsonLanguage({ uri, languageId }: TextDocument): boolean {
  return uri.endsWith('.json') && !manifestLanguages.includes(languageId);
}

/** Whether the editor asked for code actions of this kind. Asking for a kind includes its sub-kinds. */
function wants({ only }: CodeActionContext, kind: CodeActionKind): boolean {
  return only?.some((each) => each === '' || kind === each || kind.startsWith(`${each}.`)) ?? true;
}

/** Selectors that are compared with stored names, when a long text is selected. */
const MAX_SEARCHED = 20;

function fixActions(
  { document, context }: CodeActionRequest,
  found: Diagnostic,
  fixes: readonly CodeAction[],
): LspCodeAction[] {
  const shown = editorMessage(found, document);

  // Those of the editor's diagnostics that stand for `found`.
  const diagnostics = context.diagnostics.filter(
    ({ source, code, message }) => source === SOURCE && code === found.code && message === shown,
  );
  return fixes.map((fix) => ({
    ...editAction(document, fix, CodeActionKind.QuickFix),
    diagnostics,
    isPreferred: fix.isPreferred,
  }));
}

/** Replaces the key or value in the range with similar stored names, unless a diagnostic offers that. */
function similarNameFixes(
  { stored }: SelectorParts,
  selector: SelectorInfo,
  diagnostics: readonly Diagnostic[],
  chosen: Span,
): CodeAction[] {
  const index = storedIndex(selector, stored);
  if (index === undefined) return [];

  const offered = diagnostics.flatMap(({ fixes }) => fixes.flatMap(({ edits }) => edits));
  const isNew = ({ span, text }: Edit): boolean =>
    touches(span, chosen) &&
    !offered.some((each) => each.span.start === span.start && each.text === text);
  return similarLabelFixes(selector, index).filter((fix) => fix.edits.some(isNew));
}

function editAction(
  document: TextDocument,
  { title, edits }: CodeAction,
  kind: CodeActionKind,
): LspCodeAction {
  const changes = edits.map(({ span, text }) => ({
    range: rangeOf(document, span),
    newText: text,
  }));
  return { title, kind, edit: { changes: { [document.uri]: changes } } };
}

function copyActions(selector: SelectorInfo | undefined): LspCodeAction[] {
  return (selector === undefined ? [] : copyChoices(selector)).map(({ title, text }) => ({
    title,
    kind: COPY,
    command: { title, command: commands.copySelector, arguments: [text] },
  }));
}
