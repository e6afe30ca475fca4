/** Which query a command is about. */
import { cellText } from '#common/text/escape';
import { QueryPlace } from '#protocol/queries/queryFiles';
import type { FileQueries, FileQuery, FileRequest } from '#protocol/queries/queryFiles';
import { fits } from '#protocol/messages/schema';
import { refused } from '../common/failure';
import type { LspCaller } from '../lsp/lspClient';

/** Where the user is in the active editor. */
export interface Cursor {
  readonly uri: string;
  /** From 0. */
  readonly line: number;
}

/** A document's queries. */
export interface EditorQueryFile extends FileQueries {
  readonly uri: string;
}

export interface ChosenQuery {
  readonly file: EditorQueryFile;
  readonly index: number;
}

/** A query without errors. */
export interface Runnable extends ChosenQuery {
  readonly query: FileQuery;
  readonly request: FileRequest;
}

export const CHANGED = 'The file has changed. Select the query again.';

export class QueryFiles {
  constructor(
    private readonly lsp: LspCaller,
    private readonly cursor: () => Cursor | undefined,
  ) {}

  async of(uri: string): Promise<EditorQueryFile> {
    const answer = await this.lsp.request('etcdList/queries', { uri });
    if (answer !== null) return { ...answer, uri };

    throw refused('Open this file in an editor first.');
  }

  /** The query that the argument names, else the one at the cursor. */
  async chosen(argument: unknown): Promise<ChosenQuery> {
    if (!fits(QueryPlace, argument)) return this.atCursor();
    return { file: await this.ofPlace(argument), index: argument.index };
  }

  /** The file that the argument names, else the one in the active editor. */
  async file(argument: unknown): Promise<EditorQueryFile> {
    return fits(QueryPlace, argument) ? this.ofPlace(argument) : this.of(this.activeCursor().uri);
  }

  /** Parses the same version again: another connection may give its queries another namespace. */
  async current({ uri, version }: EditorQueryFile): Promise<EditorQueryFile> {
    const file = await this.of(uri);
    if (file.version === version) return file;

    throw refused(CHANGED);
  }

  private async ofPlace({ uri, version, index }: QueryPlace): Promise<EditorQueryFile> {
    const file = await this.of(uri);
    if (file.version === version && index in file.queries) return file;

    throw refused(CHANGED);
  }

  private async atCursor(): Promise<ChosenQuery> {
    const { uri, line } = this.activeCursor();
    const file = await this.of(uri);
    const index = file.queries.findLastIndex(({ range }) => range.start.line <= line);
    if (index >= 0) return { file, index };

    throw refused('Place the cursor in a query first.');
  }

  private activeCursor(): Cursor {
    const cursor = this.cursor();
    if (cursor !== undefined) return cursor;

    throw refused('Open a query file first.');
  }
}

/** Looks up the chosen query with its request. Throws if the query has errors. */
export function runnable({ file, index }: ChosenQuery): Runnable {
  const query = file.queries[index];
  if (query?.request) return { file, index, query, request: query.request };

  throw refused('Fix the errors in this query before running it.');
}

/** The query's name in messages. */
export function queryNameOf({ file, index }: ChosenQuery): string {
  const name = file.queries[index]?.name ?? '';
  return name === '' ? `query ${index + 1}` : `"${name}"`;
}

/** The heading of a query's results: its name, title or request. */
export function headOf({ queries }: EditorQueryFile, index: number): string {
  return cellText(queries[index]?.label ?? '');
}

/** Reports the skipped queries from `index` on; empty if there are none. */
export function skippedText(file: EditorQueryFile, index: number): string {
  const count = file.queries.length - index;
  if (count <= 0) return '';

  const first = headOf(file, index);
  if (count === 1) return `The query after it was not run: ${first}.`;
  return `The ${count} queries after it were not run, starting with ${first}.`;
}
