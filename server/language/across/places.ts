/** Points from a diagnostic to an object in the index. */
import { dirname, relative } from 'node:path';
import type { RelatedPlace } from '../diagnostics';
import type { DocumentObject } from '../manifest/summary';
import type { IndexedObject } from './objectIndex';

export function titleOf({ kind, name }: DocumentObject): string {
  return name === undefined ? `the ${kind}` : `${kind} ${name}`;
}

/** Such as `Deployment web (../base/web.yaml:12)`, as seen from the file at `from`. */
export function describeEntry(entry: IndexedObject, from: string): string {
  const { line } = entry.object.position;
  const file = entry.path === from ? 'line ' : `${relative(dirname(from), entry.path)}:`;
  return `${titleOf(entry.object)} (${file}${line})`;
}

/** Where the object's labels are. The message is its title. */
export function placeOfEntry({ path, object }: IndexedObject): RelatedPlace {
  const { position: start, span } = object;
  const end = { line: start.line, column: start.column + span.end - span.start };
  return { path, start, end, message: titleOf(object) };
}

export function relatedTo(entry: IndexedObject, part = 'Labels'): RelatedPlace {
  return { ...placeOfEntry(entry), message: `${part} of ${titleOf(entry.object)}` };
}
