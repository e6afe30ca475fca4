import { Hover, languages, MarkdownString, Range } from 'vscode';
import type {
  CancellationToken,
  Disposable,
  DocumentFilter,
  HoverProvider,
  Position,
  TextDocument,
} from 'vscode';
import { hoverCommands } from '#protocol/names';
import { hasServerHovers } from '../lsp/serverDocuments';
import { failureOfRequest } from '../common/failure';
import type { LspClient } from '../lsp/lspClient';
import { candidateAt, type HoverCandidate } from './candidate';
import { errorHover } from './errorHover';

/**
 * Explains the continue token under the pointer, or else the error in that line. Only a token's line
 * leaves the extension host. A running language server explains the tokens of its own documents.
 */
export class TokenHovers implements HoverProvider {
  private registration: Disposable | undefined;
  private ids: readonly string[] = [];

  constructor(
    private readonly lsp: Pick<LspClient, 'request' | 'isRunning'>,
    private readonly log: (text: string) => void,
  ) {}

  /** Hovers appear in documents of these languages; `*` means all. */
  setLanguages(ids: readonly string[]): void {
    if (JSON.stringify(ids) === JSON.stringify(this.ids)) return;

    this.registration?.dispose();
    this.ids = ids;
    this.registration =
      ids.length === 0 ? undefined : languages.registerHoverProvider(selectorOf(ids), this);
  }

  /** Whether the language server is to be asked about a place in a document that it holds. */
  asksServer(document: TextDocument, position: Position): boolean {
    if (!this.lsp.isRunning) return false;

    const mayBeToken = candidateIn(document, position) !== undefined;

    // The user's setting decides where tokens have a hover.
    if (mayBeToken) return languages.match(selectorOf(this.ids), document) !== 0;
    return hasServerHovers(document);
  }

  dispose(): void {
    this.registration?.dispose();
  }

  async provideHover(
    document: TextDocument,
    position: Position,
    token: CancellationToken,
  ): Promise<Hover | undefined> {
    const candidate = candidateIn(document, position);
    if (!candidate) return errorHover(document, position.line);

    // The language server shows its own hover there.
    if (this.lsp.isRunning && hasServerHovers(document)) return undefined;

    const { line, character, offset } = candidate;
    try {
      const found = await this.lsp.request('etcdList/hoverToken', { line, character }, token);
      if (!found || token.isCancellationRequested) return undefined;

      const range = new Range(
        position.line,
        offset + found.start,
        position.line,
        offset + found.end,
      );
      return new Hover(trusted(found.markdown), range);
    } catch (error) {
      const { code, sentence } = failureOfRequest(error);
      if (code !== 'cancelled') this.log(`Couldn't show the token hover. ${sentence}`);
      return undefined;
    }
  }
}

function trusted(markdown: string): MarkdownString {
  const text = new MarkdownString(markdown);
  text.isTrusted = { enabledCommands: [...hoverCommands] };
  return text;
}

function candidateIn(document: TextDocument, position: Position): HoverCandidate | undefined {
  return candidateAt(document.lineAt(position).text, position.character);
}

function selectorOf(ids: readonly string[]): DocumentFilter[] {
  return ids.map((language) => ({ language }));
}
