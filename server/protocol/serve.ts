/** The Kubernetes API behind a kubectl terminal: one request keeps it open. */
import type { HistoryEntry } from './model';
import { flag, record, text, whole, type TypeOf } from './schema';

/** The side bar keeps this many lists of clients. */
export const MAX_CLIENT_LISTS = 50;

export const ServeParams = record({
  serveId: text(200),
  showSecrets: flag,
  /** The connection that the user chose `showSecrets` for. Any other refuses the request. */
  connectionNumber: whole(0, Number.MAX_SAFE_INTEGER),
});
export type ServeParams = TypeOf<typeof ServeParams>;

/** Has no token: only the kubeconfig's file does. */
export interface ServeStarted {
  readonly serveId: string;
  /** The terminal's environment. Null removes a variable. */
  readonly variables: Readonly<Record<string, string | null>>;
  /** The terminal's first lines. */
  readonly greeting: readonly string[];
}

export interface ClientRun {
  /** The same for all pages of a list. */
  readonly id: string;
  readonly entry: HistoryEntry;
}
