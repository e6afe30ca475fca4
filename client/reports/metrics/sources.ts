/** Where a text of metrics comes from, as the language server takes it. */
import { randomUUID } from 'node:crypto';
import { workspace, type CancellationToken, type TextDocument, type Uri } from 'vscode';
import { decodeText } from '#common/files/decodedText';
import type { ScrapeSource } from '#protocol/reports/metrics';
import { MAX_PART_LENGTH } from '#protocol/names';
import type { LspCaller } from '../../lsp/lspClient';

export type ChosenText =
  | { readonly kind: 'file'; readonly uri: Uri }
  | { readonly kind: 'text'; readonly name: string; readonly text: string };

/**
 * Takes an open document as the metrics to read. The server reads a saved, unmodified document from
 * disk, so its text is not sent.
 */
export function ofDocument(document: TextDocument): ChosenText {
  const { uri, isDirty } = document;
  if (uri.scheme === 'file' && !isDirty) return { kind: 'file', uri };
  return { kind: 'text', name: sourceNameOf(uri), text: document.getText() };
}

export function sourceNameOf({ path }: Uri): string {
  return path.split('/').at(-1) ?? path;
}

export function chosenName(chosen: ChosenText): string {
  return chosen.kind === 'file' ? sourceNameOf(chosen.uri) : chosen.name;
}

/** Passes a scrape to the language server: a local file by its path, and anything else as text. */
export async function handOver(
  chosen: ChosenText,
  lsp: LspCaller,
  token: CancellationToken,
): Promise<ScrapeSource> {
  if (chosen.kind === 'text') return sendParts(chosen.name, chosen.text, lsp, token);

  const { uri } = chosen;
  if (uri.scheme === 'file') return { kind: 'file', path: uri.fsPath };

  const bytes = await workspace.fs.readFile(uri);
  return sendParts(sourceNameOf(uri), decodeText(bytes), lsp, token);
}

/** Sends the text in parts, so that a large text does not block other requests. */
async function sendParts(
  name: string,
  text: string,
  lsp: LspCaller,
  token: CancellationToken,
): Promise<ScrapeSource> {
  const scrape = randomUUID();

  // An empty text is sent as one empty part, so that the server knows the scrape.
  for (let at = 0; at === 0 || at < text.length; at += MAX_PART_LENGTH) {
    const part = text.slice(at, at + MAX_PART_LENGTH);
    await lsp.request('etcdList/scrapePart', { scrape, name, text: part, first: at === 0 }, token);
  }

  return { kind: 'parts', scrape };
}
