/** Registers the language features with the editor. */
import { setTimeout as sleep } from 'node:timers/promises';
import type {
  CancellationToken,
  CodeAction,
  CodeLens,
  CompletionList,
  Connection,
  InlayHint,
  Location,
  LocationLink,
  ServerCapabilities,
  CodeActionParams,
  InlayHintParams,
  TextDocumentIdentifier,
  TextDocumentPositionParams,
} from 'vscode-languageserver/node';
import type { TextDocument } from 'vscode-languageserver-textdocument';
import { HAS_FIELD_SELECTOR } from '../../language/knownResources';
import { isKubeObject } from '../../language/manifest/prefilter';
import type { Settings } from '../../protocol/settings';
import type { ConnectionStatus } from '../../protocol/status';
import type { HoverOther } from '../hover';
import type { StartProgress } from '../progress';
import { AnalysisCache } from './analysisCache';
import { ClosedProblems } from './closedProblems';
import { ACTION_KINDS, codeActions } from './codeActions';
import { complete, TRIGGERS, type CompletionParts } from './completion';
import { DiagnosticsPublisher } from './diagnosticsPublisher';
import type { Severities } from './documentDiagnostics';
import { queryLenses } from './queryLenses';
import { documentSymbols, foldingRanges, formatting, semanticTokens } from './queryFeatures';
import { MatchCounts } from './matchCounts';
import {
  chartLens,
  hoverSelector,
  selectorInlayHints,
  selectorLenses,
  WAIT_MS,
  type SelectorParts,
} from './selectorFeatures';
import { goToSelected } from './goToSelected';
import { hoverLabel, labelReferences } from './labelReferences';
import { OpenCharts } from './openCharts';
import { watchWorkspace, workspaceFolders, type WorkspacePort } from './watchWorkspace';
import { NO_PATH, WorkspaceObjects } from './workspaceObjects';

export const languageCapabilities = {
  completionProvider: { triggerCharacters: TRIGGERS },
  codeActionProvider: { codeActionKinds: ACTION_KINDS },
  codeLensProvider: {},
  definitionProvider: true,
  referencesProvider: true,
  inlayHintProvider: true,
} as const satisfies ServerCapabilities;

export type LanguagePort = Pick<
  Connection,
  | 'onCompletion'
  | 'onCodeAction'
  | 'onCodeLens'
  | 'onDefinition'
  | 'onReferences'
  | 'onDocumentSymbol'
  | 'onFoldingRanges'
  | 'onDocumentFormatting'
  | 'languages'
  | 'sendDiagnostics'
> &
  WorkspacePort;

export interface OpenDocuments {
  get(uri: string): TextDocument | undefined;
  all(): TextDocument[];
  onDidChangeContent(listener: (event: { readonly document: TextDocument }) => void): unknown;
  onDidClose(listener: (event: { readonly document: TextDocument }) => void): unknown;
}

export interface LanguageParts extends Omit<CompletionParts, 'analyses' | 'readWorkspace'> {
  readonly documents: OpenDocuments;
  readonly severities: () => Severities;
  readonly settings: () => Settings;
  readonly startProgress: StartProgress;
  readonly isTrusted: () => boolean;
  readonly after: (ms: number, action: () => void) => () => void;
  /** Makes the editor ask for code lenses and inlay hints again. */
  readonly refresh: () => void;
}

export interface Workspace {
  readonly objects: WorkspaceObjects;
  /** Starts once, and resolves when the workspace is read. */
  readonly readWorkspace: () => Promise<void>;
}

export interface Language {
  readonly settingsChanged: () => void;
  readonly statusChanged: (status: ConnectionStatus) => void;
  readonly hover: HoverOther;
  readonly workspace: Workspace;
}

export function registerLanguage(port: LanguagePort, parts: LanguageParts): Language {
  const { worker, documents, stored, severities, refresh } = parts;
  const counts = new MatchCounts();
  const checks = createDiagnostics(port, parts, counts);
  const { analyses, diagnostics, closed, charts, objects, readWorkspace } = checks;
  const isWorkspaceRead = (): Promise<boolean> =>
    Promise.race([readWorkspace().then(() => true), sleep(WAIT_MS, false, { ref: false })]);
  const selectors: SelectorParts = { worker, analyses, stored, counts, isWorkspaceRead };
  const references = { analyses, saved: closed.saved, documents, readWorkspace, isWorkspaceRead };
  followChanges(parts, checks);
  const answer = answering(documents);
  port.onCompletion(
    answer<CompletionList>(({ document, params, signal }) =>
      complete({ ...parts, analyses, readWorkspace }, document, params.position, signal),
    ),
  );
  port.onCodeAction(
    answer<CodeAction[], CodeActionParams>(({ document, params, signal }) =>
      codeActions(
        { ...selectors, severities },
        { document, range: params.range, context: params.context, signal },
      ),
    ),
  );
  port.onCodeLens(
    answer<CodeLens[], DocumentParams>(async ({ document, signal }) => {
      // Counting selectors also finds the custom resources that the queries name.
      const [ofQueries, ofSelectors, ofChart] = await Promise.all([
        queryLenses(worker, document, signal),
        selectorLenses(selectors, document),
        chartLens(selectors, document),
      ]);
      return ofQueries.length > 0 ? ofQueries : [...ofChart, ...ofSelectors];
    }),
  );
  port.languages.inlayHint.on(
    answer<InlayHint[], InlayHintParams>(({ document, params }) =>
      selectorInlayHints(selectors, document, params.range),
    ),
  );
  port.onDefinition(
    answer<LocationLink[]>(({ document, params }) =>
      goToSelected(analyses, readWorkspace, document, params.position),
    ),
  );
  port.onReferences(
    answer<Location[]>(({ document, params }) =>
      labelReferences(references, document, params.position),
    ),
  );
  port.onDocumentSymbol(
    answer(({ document, signal }) => documentSymbols(worker, document, signal)),
  );
  port.onFoldingRanges(answer(({ document, signal }) => foldingRanges(worker, document, signal)));
  port.onDocumentFormatting(answer(({ document, signal }) => formatting(worker, document, signal)));
  port.languages.semanticTokens.on(
    answer(({ document, signal }) => semanticTokens(worker, document, signal)),
  );
  return {
    workspace: { objects, readWorkspace },
    settingsChanged: () => {
      charts.refresh();
      closed.refresh();
      diagnostics.refresh();
    },
    // Queries and manifests without a namespace take that of the open context.
    statusChanged: (status) => {
      const context =
        status.state === 'connected' && status.source.kind === 'context'
          ? { name: status.source.id, namespace: status.contextNamespace }
          : undefined;
      if (!worker.setContext(context)) return;
      checks.definitionsChanged();
      refresh();
    },
    hover: async (document, position, signal) =>
      (await hoverSelector(selectors, document, position, signal)) ??
      hoverLabel(references, document, position),
  };
}

function followChanges(
  { worker, documents, stored, refresh }: LanguageParts,
  { diagnostics, closed, charts, definitionsChanged }: Diagnostics,
): void {
  documents.onDidChangeContent(({ document }) => {
    worker.changed(document);
    charts.changed(document);
    closed.changed(document.uri);
    diagnostics.changed(document);
  });
  documents.onDidClose(({ document }) => {
    charts.closed(document.uri);
    closed.closed(document.uri);
    diagnostics.closed(document.uri);
    stored.forget(document.uri);
  });
  stored.onChanged(() => {
    if (worker.setCustomResources(stored.customResources)) definitionsChanged();
    refresh();
    diagnostics.refresh();
  });
}

interface Diagnostics extends Workspace {
  readonly analyses: AnalysisCache;
  readonly diagnostics: DiagnosticsPublisher;
  readonly closed: ClosedProblems;
  readonly charts: OpenCharts;
  readonly definitionsChanged: () => void;
}

/** Reads the workspace once a manifest, or a document that needs other files, has diagnostics. */
function createDiagnostics(
  port: LanguagePort,
  parts: LanguageParts,
  counts: MatchCounts,
): Diagnostics {
  const { worker, documents, stored, severities, after, isTrusted, startProgress } = parts;
  const objects = new WorkspaceObjects((uris) => {
    diagnostics.refresh(uris);
    closed.refresh();
  }, isTrusted);
  objects.awaitSearch();
  const isOn = (): boolean => parts.settings()['diagnostics.closedFiles'];
  const closed: ClosedProblems = new ClosedProblems({ ...parts, port, objects, isOn });
  const charts = new OpenCharts({
    ...parts,
    folders: () => {
      // The watchers report a chart's files that change outside the editor.
      void readWorkspace();
      return workspaceFolders(port);
    },
    checked: (uris) => {
      diagnostics.refresh(uris);
      parts.refresh();
    },
  });
  const filesChanged = (paths: readonly string[]): void => charts.refresh(paths);
  const analyses = new AnalysisCache(worker, objects, charts);
  const definitionsChanged = (): void => {
    analyses.clear();
    for (const [path, { text }] of closed.saved)
      if (HAS_FIELD_SELECTOR.test(text) || path.includes('.etcdlist')) objects.readAgain?.(path);
    diagnostics.refresh();
  };
  let reading: Promise<void> | undefined;
  const search = async (): Promise<void> => {
    const progress = startProgress('Checking selectors against the workspace', false);
    await watchWorkspace(port, { worker, objects, closed, definitionsChanged, filesChanged }).catch(
      (error: unknown) => port.console.debug(`Cannot watch the workspace: ${String(error)}`),
    );
    objects.searchEnded();
    // The index knows only the open documents that are files.
    if (objects.needsOthers(NO_PATH)) diagnostics.refresh();
    progress.end();
  };
  const readWorkspace = (): Promise<void> => (reading ??= search());
  const needsWorkspace = (uri: string): boolean => {
    const place = analyses.placeOf(uri);
    if (place !== undefined && objects.needsOthers(place.path)) return true;
    const text = documents.get(uri)?.getText() ?? '';
    return HAS_FIELD_SELECTOR.test(text) || (isOn() && isKubeObject(text));
  };
  const diagnostics = new DiagnosticsPublisher({
    analyses,
    stored,
    counts,
    severities,
    after,
    now: () => performance.now(),
    publish: (params) => {
      void port.sendDiagnostics(params);
      if (reading === undefined && needsWorkspace(params.uri)) void readWorkspace();
    },
  });
  return { analyses, diagnostics, closed, charts, objects, readWorkspace, definitionsChanged };
}

interface DocumentParams {
  readonly textDocument: TextDocumentIdentifier;
}

interface DocumentRequest<P> {
  readonly document: TextDocument;
  readonly params: P;
  readonly signal: AbortSignal;
}

/** Null for documents that are not open. The signal aborts when the editor cancels the request. */
function answering(documents: OpenDocuments) {
  return <R, P extends DocumentParams = TextDocumentPositionParams>(
      work: (request: DocumentRequest<P>) => Promise<R>,
    ) =>
    async (params: P, token: CancellationToken): Promise<R | null> => {
      const document = documents.get(params.textDocument.uri);
      if (document === undefined) return null;
      const stop = new AbortController();
      if (token.isCancellationRequested) stop.abort();
      const listening = token.onCancellationRequested(() => stop.abort());
      try {
        return await work({ document, params, signal: stop.signal });
      } finally {
        listening.dispose();
      }
    };
}
