/** Hovers: continue tokens first, then selectors and queries. */
import type { TextDocument } from 'vscode-languageserver-textdocument';
import type { HoverText, TextPosition } from '#protocol/model';
import type { ConnectionHolder } from '../../connections/connectionHolder';
import type { Router } from '../../requests/router';
import { withPlainPunctuation } from '../../requests/standalone';
import { hoverToken } from '../../tokens/tokenHover';

/** Documents by URI; undefined for one that is not open. */
export interface HoverDocuments {
  get(uri: string): TextDocument | undefined;
}

/** Beyond this, in UTF-16 units, a line is cut around the pointer. */
const MAX_LINE_LENGTH = 10_000;

/** The hover for anything but a token; null if there is none. */
export type HoverOther = (
  document: TextDocument,
  position: TextPosition,
  signal: AbortSignal,
) => Promise<HoverText | null>;

/** Answers hover requests. A token's hover takes priority over that of the selector around it. */
export function registerHover(
  router: Router,
  documents: HoverDocuments,
  holder: ConnectionHolder,
  other: HoverOther,
  hasExtension = true,
): void {
  const findHover: HoverOther = async (document, position, signal) => {
    const { text, offset } = lineAround(document, position);
    const character = position.character - offset;
    const before = linesAbove(document, position);
    const hover = await hoverToken(
      { line: text, character, before },
      holder.current,
      signal,
      hasExtension,
    );
    if (hover === null) return other(document, position, signal);

    const at = (end: number): TextPosition => ({ line: position.line, character: offset + end });
    const range = { start: at(hover.start), end: at(hover.end) };
    return { contents: { kind: 'markdown', value: hover.markdown }, range };
  };

  router.handle('textDocument/hover', async ({ textDocument, position }, { signal }) => {
    const document = documents.get(textDocument.uri);
    const hover = document ? await findHover(document, position, signal) : null;
    if (hover === null || hasExtension) return hover;

    const value = withPlainPunctuation(hover.contents.value);
    return { ...hover, contents: { kind: 'markdown', value } };
  });
}

/** Lines above the pointer that may name the kind of a list. */
const MAX_LINES = 20;

function linesAbove(document: TextDocument, { line }: TextPosition): string {
  const start = document.offsetAt({ line: Math.max(0, line - MAX_LINES), character: 0 });
  const end = document.offsetAt({ line, character: 0 });
  return document.getText().slice(Math.max(start, end - MAX_LINE_LENGTH), end);
}

/** The line under the pointer, or its part around it, and where that begins in the line. */
function lineAround(
  document: TextDocument,
  { line, character }: TextPosition,
): { readonly text: string; readonly offset: number } {
  const maxSide = MAX_LINE_LENGTH / 2;
  const offset = Math.max(0, character - maxSide);
  const text = document.getText({
    start: { line, character: offset },
    end: { line, character: character + maxSide },
  });
  return { text, offset };
}
