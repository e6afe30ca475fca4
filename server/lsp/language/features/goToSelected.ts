/** "Go to definition" on a selector leads to the labels of what it selects. */
import { existsSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { LocationLink, Range, type Location, type Position } from 'vscode-languageserver/node';
import type { TextDocument } from 'vscode-languageserver-textdocument';
import { localPath } from '#common/files/localPath';
import { type Span, contains } from '#common/sourceText/span';
import { findSelectedFrom } from '#selectors/language/across/checkAcross';
import { isKustomization } from '#selectors/language/manifest/fields/kubeObject';
import { isTarget } from '#selectors/language/manifest/summaries/summary';
import type { RelatedPlace } from '#selectors/language/diagnostics';
import { objectUri, type StoredIn } from '#protocol/messages/storedObject';
import { renderedAt } from '../charts/chartFeatures';
import { rangeOf } from '../queryFiles/queryFeatures';
import { NO_PATH } from '../workspace/workspaceObjects';
import type { CompletionParts } from './completion';
import { placeOfEntry } from '#selectors/language/across/places';

export async function goToSelected(
  { analyses, readWorkspace }: Pick<CompletionParts, 'analyses' | 'readWorkspace'>,
  document: TextDocument,
  position: Position,
): Promise<LocationLink[]> {
  const { version } = document;
  const offset = document.offsetAt(position);
  const rendered = renderedAt(analyses.charts?.templateOf(document), offset);

  // The templates of a packed subchart are no files.
  const places = rendered
    .flatMap(({ selected = [] }) => selected)
    .filter(({ path }) => existsSync(path));
  if (rendered[0] !== undefined) return linksTo(places, document, rendered[0].span);

  const result = await analyses.get(document);
  const selector = (result.answered ? result.value.selectors : []).find(
    (each) =>
      contains(each.span, offset) &&
      (isTarget(each.target.resource) || isKustomization(document.uri)),
  );
  if (selector === undefined) return [];

  await readWorkspace();
  if (document.version !== version) return [];

  const { entries = [] } = findSelectedFrom(await analyses.placesOf(document), selector) ?? {};
  return linksTo(entries.map(placeOfEntry), document, selector.span);
}

function linksTo(
  places: readonly RelatedPlace[],
  document: TextDocument,
  from: Span,
): LocationLink[] {
  return places.map((place) => {
    const { uri, range } = locationOf(place, document.uri);
    return LocationLink.create(uri, range, range, rangeOf(document, from));
  });
}

/**
 * Converts a place in a file, or a stored object, into an editor location. `ownUri` is that of the
 * document that points there. A stored object needs `storedIn`.
 */
export function locationOf(
  { path, start, end, object }: RelatedPlace,
  ownUri: string,
  storedIn: StoredIn = { cluster: '' },
): Location {
  if (object) {
    return { uri: objectUri({ ...storedIn, ...object }), range: Range.create(0, 0, 0, 0) };
  }

  const isOwn = path === (localPath(ownUri) ?? NO_PATH);
  return {
    uri: isOwn ? ownUri : pathToFileURL(path).href,
    range: {
      start: { line: start.line - 1, character: start.column - 1 },
      end: { line: end.line - 1, character: end.column - 1 },
    },
  };
}
