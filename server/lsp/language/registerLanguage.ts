/** Registers the language features with the editor. */
import type {
  CancellationToken,
  Connection,
  ServerCapabilities,
  TextDocumentIdentifier,
  TextDocuments,
} from 'vscode-languageserver/node';
import type { TextDocument } from 'vscode-languageserver-textdocument';
import type { ConnectionStatus } from '#protocol/connections/status';
import type { HoverOther } from './features/hover';
import { asSnippet } from './features/asSnippet';
import type { WorkspaceChecks } from './workspace/checkWorkspace';
import { ACTION_KINDS, codeActions } from './features/codeActions';
import { complete, TRIGGERS, waitForWorkspace } from './features/completion';
import { queryLenses } from './queryFiles/queryLenses';
import {
  documentSymbols,
  foldingRanges,
  formatting,
  semanticTokens,
} from './queryFiles/queryFeatures';
import { MatchCounts } from './cluster/matchCounts';
import {
  chartLens,
  clusterLens,
  hoverSelector,
  selectorInlayHints,
  selectorLenses,
  WAIT_MS,
} from './features/selectorFeatures';
import { goToSelected } from './features/goToSelected';
import { hoverLabel, labelReferences } from './features/labelReferences';
import type { LanguageParts, Workspace } from './languageParts';
import { startChecks } from './startChecks';

export const languageCapabilities = {
  completionProvider: { triggerCharacters: TRIGGERS },
  codeActionProvider: { codeActionKinds: ACTION_KINDS },
  codeLensProvider: {},
  definitionProvider: true,
  referencesProvider: true,
  inlayHintProvider: true,
} as const satisfies ServerCapabilities;

export interface Language {
  readonly settingsChanged: () => void;
  readonly statusChanged: (status: ConnectionStatus) => void;
  readonly hover: HoverOther;
  readonly workspace: Workspace;
  readonly checks: WorkspaceChecks;
}

export function registerLanguage(port: Connection, parts: LanguageParts): Language {
  const { worker, documents, editor, hasExtension } = parts;
  const counts = new MatchCounts();
  const checks = startChecks(port, parts, counts);
  const { analyses, diagnostics, closed, charts, objects, readWorkspace } = checks;
  const isWorkspaceRead = (): Promise<boolean> => waitForWorkspace(readWorkspace, WAIT_MS);
  const all = {
    ...parts,
    analyses,
    counts,
    saved: closed.saved,
    builds: objects.builds,
    readWorkspace,
    isWorkspaceRead,
  };
  const answer = answering(documents);
  port.onCompletion(
    answer(async (document, { position, context }, signal) => {
      const list = await complete(all, document, position, signal, context?.triggerCharacter);

      // VS Code inserts all lines as they are, and might indent those of a snippet with tabs.
      if (hasExtension) return list;

      for (const item of list.items) delete item.command;
      if (!editor.takesSnippets) return list;

      const line = document.getText({ start: { ...position, character: 0 }, end: position });
      return { ...list, items: list.items.map((item) => asSnippet(item, line)) };
    }),
  );
  port.onCodeAction(
    answer(async (document, { range, context }, signal) => {
      const request = { document, range, context, signal };
      const actions = await codeActions({ ...all, severities: checks.severities }, request);
      return actions.filter(({ command }) => hasExtension || command === undefined);
    }),
  );
  port.onCodeLens(
    answer(async (document, _, signal) => {
      // Counting selectors also finds the custom resources that the queries name.
      const [ofQueries, ofSelectors, ofChart, ofCluster] = await Promise.all([
        hasExtension ? queryLenses(worker, document, signal) : [],
        selectorLenses(all, document),
        chartLens(all, document),
        clusterLens(all, document),
      ]);

      // The cluster's note comes last: it can be long, and would push a count off the screen.
      return ofQueries.length > 0 ? ofQueries : [...ofChart, ...ofSelectors, ...ofCluster];
    }),
  );
  const { inlayHint, semanticTokens: tokens } = port.languages;
  inlayHint.on(answer((document, { range }) => selectorInlayHints(all, document, range)));
  port.onDefinition(answer((document, { position }) => goToSelected(all, document, position)));
  port.onReferences(answer((document, { position }) => labelReferences(all, document, position)));
  port.onDocumentSymbol(answer((document, _, signal) => documentSymbols(worker, document, signal)));
  port.onFoldingRanges(answer((document, _, signal) => foldingRanges(worker, document, signal)));
  port.onDocumentFormatting(answer((document, _, signal) => formatting(worker, document, signal)));
  tokens.on(answer((document, _, signal) => semanticTokens(worker, document, signal)));
  return {
    workspace: { objects, readWorkspace },
    checks,
    settingsChanged: () => {
      // The workspace may have become trusted.
      checks.projects.forget();
      charts.refresh();
      closed.isAsked = false;
      closed.refresh();
      diagnostics.refresh();
    },
    // Queries and manifests without a namespace take that of the open context.
    statusChanged: (status) => {
      const context =
        status.state === 'connected' && status.source.kind === 'context'
          ? {
              name: status.source.kubeconfig === undefined ? status.source.id : undefined,
              namespace: status.defaultNamespace,
              server: status.endpoints[0],
            }
          : undefined;
      if (!worker.setContext(context)) return;

      checks.definitionsChanged();
      editor.refresh();
    },
    hover: async (document, position, signal) =>
      (await hoverSelector(all, document, position, signal)) ?? hoverLabel(all, document, position),
  };
}

/**
 * Makes request handlers that get the open document, and return null if it is not open. The signal
 * aborts when the editor cancels the request.
 */
function answering(documents: TextDocuments<TextDocument>) {
  return <R, P extends { readonly textDocument: TextDocumentIdentifier }>(
      work: (document: TextDocument, params: P, signal: AbortSignal) => Promise<R>,
    ) =>
    async (params: P, token: CancellationToken): Promise<R | null> => {
      const document = documents.get(params.textDocument.uri);
      if (document === undefined) return null;

      const stop = new AbortController();
      if (token.isCancellationRequested) stop.abort();
      const listening = token.onCancellationRequested(() => stop.abort());
      try {
        return await work(document, params, stop.signal);
      } finally {
        listening.dispose();
      }
    };
}
