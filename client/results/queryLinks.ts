/** The links from the results of Run all back to the file's queries. */
import { DocumentLink, Range, TabInputText, Uri, ViewColumn, window } from 'vscode';
import { MAX_UINTEGER, record, text, whole, type TypeOf } from '#protocol/messages/schema';
import { commands } from '#protocol/names';
import type { QueryPlace } from '#protocol/queries/queryFiles';

/** A line of a query file, from 1. */
export const QueryLine = record({ uri: text(), line: whole(1, MAX_UINTEGER) });
export type QueryLine = TypeOf<typeof QueryLine>;

/** `row` is the line in the results, from 0. It leads to a query's line, or to its explanation. */
export type QueryLink =
  | { readonly row: number; readonly shows: QueryLine }
  | { readonly row: number; readonly explains: QueryPlace };

/** Makes the editor's link for a line of the results, whose text is `written`. */
export function documentLink(link: QueryLink, written: string): DocumentLink {
  const { row } = link;
  if ('explains' in link) {
    const range = new Range(row, written.search(/\S/), row, written.length);
    return commandLink(range, 'Explain this query', commands.explainQuery, link.explains);
  }

  // The first two cells: the query's line and its resource.
  const { 0: cells = '', index = 0 } = /\S+ +\S+/.exec(written) ?? {};
  const range = new Range(row, index, row, index + cells.length);

  // VS Code would open a link to the file itself in the group of the results, as a second copy.
  return commandLink(range, 'Go to the query', commands.followLink, link.shows);
}

function commandLink(
  range: Range,
  tooltip: string,
  command: string,
  argument: object,
): DocumentLink {
  const query = encodeURIComponent(JSON.stringify([argument]));
  const link = new DocumentLink(range, Uri.from({ scheme: 'command', path: command, query }));
  link.tooltip = tooltip;
  return link;
}

/** Shows a line in the tab that the file already has, if any. */
export async function showQueryLine({ uri, line }: QueryLine): Promise<void> {
  const hasFile = ({ input }: { input: unknown }): boolean =>
    input instanceof TabInputText && input.uri.toString() === uri;
  const group = window.tabGroups.all.find(({ tabs }) => tabs.some(hasFile));
  await window.showTextDocument(Uri.parse(uri), {
    viewColumn: group?.viewColumn ?? ViewColumn.Beside,
    selection: new Range(line - 1, 0, line - 1, 0),
  });
}
