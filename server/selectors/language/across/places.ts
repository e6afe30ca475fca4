/** Points from a diagnostic to an object in the index. */
import { dirname, relative } from 'node:path';
import type { RelatedPlace, StoredName } from '../diagnostics';
import type { DocumentObject, ObjectSelection } from '../manifest/summaries/summary';
import type { IndexedObject } from './objectIndex';

export function titleOf({ kind, name, namespace, stored }: DocumentObject): string {
  if (name === undefined) return `the ${kind}`;
  return stored && namespace ? `${kind} ${namespace}/${name}` : `${kind} ${name}`;
}

/**
 * The namespace in which a chart is rendered if the user names none. Helm's own `default` would not
 * do, since charts also write that. It is short, because a chart may put it into a label's value.
 */
export const ANY_NAMESPACE = 'release-ns';

/** Whether this namespace of a rendered object only stands for that of the release. */
export function isAnyNamespace(name: string | undefined, { anyRelease }: DocumentObject): boolean {
  return anyRelease !== undefined && name === ANY_NAMESPACE;
}

/** Words an object's namespace: `namespace shop`, or `the release's namespace`. */
export function describeNamespace(object: DocumentObject, name = object.namespace ?? ''): string {
  return isAnyNamespace(name, object) ? "the release's namespace" : `namespace ${name}`;
}

/** Replaces our placeholder, but not the same letters in a longer word, such as `my-release-nsq`. */
export function forAnyNamespace(text: string): string {
  return text.replace(new RegExp(`${ANY_NAMESPACE}(?![a-z])`, 'g'), '{{ .Release.Namespace }}');
}

/** A name or a label's value as the user may copy it into a chart: right for every release. */
export function forAnyRelease(value: string, { anyRelease }: DocumentObject): string {
  if (anyRelease === undefined) return value;
  return forAnyNamespace(value.replaceAll(anyRelease, '{{ .Release.Name }}'));
}

export function titleInMessage(object: DocumentObject): string {
  return titleOf({ ...object, name: object.name && forAnyRelease(object.name, object) });
}

/** Identifies an object that was read from a cluster. An operator's object has the name of its first Pod. */
export function storedName(object: DocumentObject): StoredName | undefined {
  const { stored, kind, name = '', namespace = '' } = object;
  if (stored?.resource === undefined) return undefined;

  const pod = stored.firstPod === undefined ? {} : { kind: 'Pod', name: stored.firstPod };
  return { resource: stored.resource, kind, namespace, name, ...pod };
}

/** The file that holds the object. The index of a build has all objects under one path. */
export const fileOf = ({ path, object }: IndexedObject): string => object.writtenIn ?? path;

/** Follows the name of a packed subchart in that of its folder, which exists only in our copy of the chart. */
export const UNPACKED = '-unpacked';

const INTO_ARCHIVE = new RegExp(String.raw`(?<=\.tgz)${UNPACKED}[\\/]`);

/** Words a place in a file, such as `web.yaml:12`, or `templates/web.yaml:12 in charts/db.tgz`. */
export function describeFile(path: string, line?: number): string {
  const place = line === undefined ? path : `${path}:${line}`;
  return place.split(INTO_ARCHIVE).toReversed().join(' in ');
}

/** A place that a link can lead to. One inside a packed subchart becomes its archive. */
export function onDisk(place: RelatedPlace): RelatedPlace {
  const [path = '', ...inside] = place.path.split(INTO_ARCHIVE);
  if (inside.length === 0) return place;

  const top = { line: 1, column: 1 };
  const message = `${place.message} (${inside.join('/')}:${place.start.line})`;
  return { path, start: top, end: top, message };
}

/** Names an object and its place as seen from the file at `from`, such as `Deployment web (../base/web.yaml:12)`. */
export function describeEntry(entry: IndexedObject, from: string): string {
  if (storedName(entry.object)) return titleOf(entry.object);

  const { line } = entry.object.position;
  const path = fileOf(entry);
  const place = path === from ? `line ${line}` : describeFile(relative(dirname(from), path), line);
  return `${titleInMessage(entry.object)} (${place})`;
}

/** Lists objects, as in `Job a (line 3) and Job b (line 9)`. `isCut` says that the search stopped at its limit. */
export function describeEntries(
  entries: readonly IndexedObject[],
  from: string,
  isCut: boolean,
): string {
  const names = entries.map((each) => describeEntry(each, from));
  return new Intl.ListFormat('en').format(isCut ? [...names, 'perhaps more'] : names);
}

/** Where the object's labels are. The message is its title. */
export function placeOfEntry(entry: IndexedObject): RelatedPlace {
  const [path, { object }] = [fileOf(entry), entry];
  const { position: start, span } = object;
  const end = { line: start.line, column: start.column + span.end - span.start };
  const stored = storedName(object);
  return { path, start, end, message: titleOf(object), ...(stored && { object: stored }) };
}

/** The entry with one of its selectors as its place. */
export function atSelector(
  entry: IndexedObject,
  { anchor, position }: ObjectSelection,
): IndexedObject {
  return { ...entry, object: { ...entry.object, span: anchor, ...(position && { position }) } };
}

export function relatedTo(entry: IndexedObject, part = 'Labels'): RelatedPlace {
  return { ...placeOfEntry(entry), message: `${part} of ${titleInMessage(entry.object)}` };
}

/** The folder of a template's chart, also for a packed subchart, which has no files. */
export function chartOfTemplate(path: string): string {
  return path.replace(/^(.*)[\\/]templates[\\/].*/, '$1');
}
