/**
 * Registers symbols, folding, semantic tokens and formatting for query files only. Registered for all
 * YAML and JSON, they would replace the editor's own, or make it ask which formatter to use.
 */
import {
  DocumentFormattingRequest,
  DocumentSymbolRequest,
  FoldingRangeRequest,
  SemanticTokensRegistrationType,
  type ClientCapabilities,
  type Connection,
  type ServerCapabilities,
} from 'vscode-languageserver/node';
import { queryDocuments, queryLanguage } from '#protocol/names';
import { semanticTokensLegend } from './queryFeatures';

const semanticTokens = { legend: semanticTokensLegend, full: true };

/** For clients without dynamic registration: applies to all documents. */
const staticCapabilities: ServerCapabilities = {
  documentSymbolProvider: true,
  foldingRangeProvider: true,
  documentFormattingProvider: true,
  semanticTokensProvider: semanticTokens,
};

function registersDynamically(client: ClientCapabilities | undefined): boolean {
  const { documentSymbol, foldingRange, formatting, ...others } = client?.textDocument ?? {};
  const tokens = others.semanticTokens;
  return [documentSymbol, foldingRange, formatting, tokens].every(
    (each) => each?.dynamicRegistration === true,
  );
}

export interface QueryCapabilities {
  /** Part of the reply to `initialize`. */
  readonly initial: ServerCapabilities;
  /** Call it after `initialized`. */
  readonly register: () => void;
}

export function queryCapabilities(
  client: ClientCapabilities | undefined,
  connection: Pick<Connection, 'client'>,
): QueryCapabilities {
  if (!registersDynamically(client)) {
    return { initial: staticCapabilities, register: () => undefined };
  }

  return {
    initial: {},
    register: () => {
      const documentSelector = [...queryDocuments];
      const ownLanguage = [{ language: queryLanguage }];
      const registered = [
        connection.client.register(DocumentSymbolRequest.type, { documentSelector }),
        connection.client.register(FoldingRangeRequest.type, { documentSelector }),
        // YAML has formatters of its own.
        connection.client.register(DocumentFormattingRequest.type, {
          documentSelector: ownLanguage,
        }),
        connection.client.register(SemanticTokensRegistrationType.type, {
          documentSelector,
          ...semanticTokens,
        }),
      ];

      // Registrations fail if the client disconnects meanwhile.
      for (const each of registered) each.catch(() => undefined);
    },
  };
}
