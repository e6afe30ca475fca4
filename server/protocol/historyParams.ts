/** How the extension asks for a history. */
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
  /** The connection that listed the object. Any other refuses the request. */
  connectionNumber: v.exactOptional(whole(0, Number.MAX_SAFE_INTEGER)),
});
export type HistorySubject = TypeOf<typeof HistorySubject>;

export const HistoryParams = record({
  subject: HistorySubject,
  limit: whole(1, MAX_SHOWN_CHANGES),
  /** The user agreed to make a live etcd replay many revisions. */
  confirmed: flag,
});
export type HistoryParams = TypeOf<typeof HistoryParams>;
