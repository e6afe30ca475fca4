/** How the extension asks for a history, or for the manifests of a recovery. */
import * as v from 'valibot';
import { flag, MAX_NAME_LENGTH, record, text, whole, type TypeOf } from './schema';

/** Each change brings the YAML of two states, which may take megabytes. */
export const MAX_SHOWN_CHANGES = 100;

export const HistorySubject = record({
  /** Empty for all. */
  resource: text(MAX_NAME_LENGTH),
  namespace: v.exactOptional(text(MAX_NAME_LENGTH)),
  /** One object's key in hex. Without it, the subject is the resource's deleted objects. */
  key: v.exactOptional(text(8192)),
});
export type HistorySubject = TypeOf<typeof HistorySubject>;

export const HistoryParams = record({
  subject: HistorySubject,
  limit: whole(1, MAX_SHOWN_CHANGES),
  /** The user agreed to make a live etcd replay many revisions. */
  confirmed: flag,
});
export type HistoryParams = TypeOf<typeof HistoryParams>;

/** A whole namespace, or a key in hex with a revision at which it existed; 0 is the latest. */
export const RecoverySubject = v.union([
  record({
    namespace: text(MAX_NAME_LENGTH),
    revision: v.exactOptional(whole(1, Number.MAX_SAFE_INTEGER)),
  }),
  record({ key: text(8192), revision: whole(0, Number.MAX_SAFE_INTEGER) }),
]);
export type RecoverySubject = TypeOf<typeof RecoverySubject>;

export const RecoverParams = record({
  subject: RecoverySubject,
  confirmed: flag,
  showSecrets: flag,
});

export interface RecoveryDocument {
  readonly text: string;
  readonly lacksSecrets: boolean;
  /** The revisions that etcd would replay if the user agreed. 0 if there is nothing to ask. */
  readonly toReplay: number;
  /** If the namespace or its objects were made again: the revision that the text suggests, and why. */
  readonly earlier?: { readonly revision: number; readonly reason: string } | undefined;
}
