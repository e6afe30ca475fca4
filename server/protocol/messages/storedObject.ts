/** Points to an object of a cluster by its name, from a link, a related place or a problem. */
import * as v from 'valibot';
import { sameSource, SourceId } from '../connections/sources';
import { MAX_NAME_LENGTH, record, text, valueIfValid, type TypeOf } from './schema';

export const objectScheme = 'etcd-list';

/** Whether a document shows a stored object. It may be of another cluster or revision than the open connection. */
export const isStoredObjectUri = (uri: string): boolean => uri.startsWith(`${objectScheme}:`);

export const ObjectAddress = record({
  /** The name of the connection. Any other refuses to read the object. */
  cluster: text(),
  /** Tells apart connections of one name. Absent in the tabs of earlier releases. */
  source: v.optional(SourceId),
  resource: text(MAX_NAME_LENGTH),
  /** Empty if it has none. */
  namespace: text(MAX_NAME_LENGTH),
  name: text(MAX_NAME_LENGTH),
});
export type ObjectAddress = TypeOf<typeof ObjectAddress>;

/** The connection that stores an object. */
export type StoredIn = Pick<ObjectAddress, 'cluster' | 'source'>;

export function isStoredIn({ cluster, source }: StoredIn, name: string, open: SourceId): boolean {
  return cluster === name && (source === undefined || sameSource(source, open));
}

/**
 * The URI of a stored object's document. The editor shows the path, which must not look like a
 * file's. The query says what to read.
 */
export function objectUri({ cluster, source, resource, namespace, name }: ObjectAddress): string {
  const path = [resource, namespace, `${name} (${cluster.replaceAll('/', ' ')}).yaml`]
    .filter(Boolean)
    .map(encodeURIComponent);
  const query = encodeURIComponent(JSON.stringify({ cluster, source, resource, namespace, name }));
  return `${objectScheme}:/${path.join('/')}?${query}`;
}

/** Parses the decoded query of a URI from `objectUri`. Undefined if it is invalid. */
export function addressIn(query: string): ObjectAddress | undefined {
  try {
    return valueIfValid(ObjectAddress, JSON.parse(query));
  } catch {
    return undefined;
  }
}
