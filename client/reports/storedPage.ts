/** What VS Code keeps of a report page while its tab is open, to bring it back after a reload. */
import { createHash } from 'node:crypto';
import * as v from 'valibot';
import {
  anObject,
  record,
  text,
  valueIfValid,
  whole,
  type TypeOf,
} from '#protocol/messages/schema';
import { withAddress, type SourceId } from '#protocol/connections/sources';
import type { Connections } from '../connections/connections';

/** Maximum length of the stored JSON. */
export const MAX_STORED_LENGTH = 1_000_000;

/** The latest time that a `Date` can hold. */
const MAX_TIME = 8.64e15;

const StoredReading = record({
  report: anObject(),
  readAt: whole(0, MAX_TIME),
  view: v.exactOptional(anObject()),
});
/** A report, when it was read, and the choices that it was read with. */
export type StoredReading = TypeOf<typeof StoredReading>;

const StoredPage = record({
  /** The version of the extension that stored the page. */
  version: text(),
  key: text(),
  title: text(),
  /** The page's subject, as JSON. */
  subject: text(MAX_STORED_LENGTH),
  reading: v.fallback(v.optional(StoredReading), undefined),
});
export type StoredPage = TypeOf<typeof StoredPage>;

/** How one kind of page stores what it is about. */
export interface SubjectFormat<Subject> {
  /** Defaults to the subject itself. */
  write?(subject: Subject): unknown;
  /** Undefined if the page cannot come back. */
  read(stored: unknown, hasReport: boolean): Subject | undefined;
  /** The id that `show` gives this subject's page, if an earlier version gave it another. */
  id?(subject: Subject): string;
}

export function formatOf<S extends Parameters<typeof valueIfValid>[0]>(
  schema: S,
): SubjectFormat<TypeOf<S>> {
  return { read: (stored) => valueIfValid(schema, stored) };
}

/** Extends the format of a page that is about a source to the pages of earlier versions. */
export function sourceFormat<Subject extends SourceId>(
  format: SubjectFormat<Subject>,
  connections: Pick<Connections, 'all' | 'formerNames'>,
): SubjectFormat<Subject> {
  const read = (stored: unknown, hasReport: boolean): Subject | undefined => {
    // Earlier versions stored only the name for a diagnosis, and no address for any page.
    const source = typeof stored === 'string' ? { kind: 'etcd', id: stored } : stored;
    const subject = format.read(source, hasReport);
    if (subject === undefined) return undefined;

    // The order of the members counts for the id.
    const { kind, id, address } = withAddress(
      subject,
      connections.all(),
      connections.formerNames(),
    );
    return address === undefined ? subject : Object.assign({ kind, id, address }, subject);
  };

  return { read, id: (subject) => JSON.stringify(subject) };
}

/** The key of the page with this id. It is stored, and an id may hold pasted text. */
export const pageKey = (id: string): string => createHash('sha256').update(id).digest('hex');

/** Drops the report of a page that is too large. Null if the rest is still too large. */
export function limitSize(page: StoredPage): StoredPage | null {
  const choices = [page, { ...page, reading: undefined }];
  return choices.find((each) => JSON.stringify(each).length <= MAX_STORED_LENGTH) ?? null;
}

/**
 * Parses the state that VS Code kept for a report's tab. Drops the report of another version, since
 * its shape may differ.
 */
export function readStoredPage<Subject>(
  state: unknown,
  version: string,
  format: SubjectFormat<Subject>,
): (Omit<StoredPage, 'subject'> & { readonly subject: Subject }) | undefined {
  const page = valueIfValid(StoredPage, state);
  if (page === undefined) return undefined;

  const reading = page.version === version ? page.reading : undefined;
  try {
    const subject = format.read(JSON.parse(page.subject), reading !== undefined);
    if (subject === undefined) return undefined;

    return { ...page, key: format.id ? pageKey(format.id(subject)) : page.key, subject, reading };
  } catch {
    return undefined;
  }
}
