/** What the last run of each query cost, as long as the window is open. */
import { createHash } from 'node:crypto';
import type { FileRequest } from '#protocol/queries/queryFiles';
import { Emitter } from '../common/emitter';
import type { LastRun } from '../common/lastRun';
import type { ChosenQuery, EditorQueryFile } from './place';

interface KeptRun {
  readonly uri: string;
  readonly key: string;
  readonly run: LastRun;
}

type QueryKeys = readonly (string | undefined)[];

/** Runs kept of all files together; the oldest go first. */
export const MAX_RUNS = 2000;

/** Runs are keyed by request, so identical queries share one and an edited query has none. */
export class LastRuns {
  /** Fires with the URI of the file that changed. */
  readonly changed = new Emitter<string>();
  private readonly runs = new Map<string, KeptRun>();
  private readonly keys = new WeakMap<EditorQueryFile, QueryKeys>();

  put(query: ChosenQuery, run: LastRun): void {
    const key = this.keyAt(query);
    if (key !== undefined) this.keep({ uri: query.file.uri, key, run });
  }

  of(query: ChosenQuery): LastRun | undefined {
    return this.runs.get(`${this.keyAt(query)} ${query.file.uri}`)?.run;
  }

  /** Whether anything of this file was run. */
  has(uri: string): boolean {
    return [...this.runs.values()].some((each) => each.uri === uri);
  }

  /** Moves the runs along with a renamed file or folder. */
  rename(oldUri: string, newUri: string): void {
    for (const [id, kept] of [...this.runs]) {
      if (!`${kept.uri}/`.startsWith(`${oldUri}/`)) continue;

      this.runs.delete(id);
      this.keep({ ...kept, uri: newUri + kept.uri.slice(oldUri.length) });
    }
  }

  private keyAt({ file, index }: ChosenQuery): string | undefined {
    const keys = this.keys.get(file) ?? keysOf(file);
    this.keys.set(file, keys);
    return keys[index];
  }

  private keep(kept: KeptRun): void {
    const id = `${kept.key} ${kept.uri}`;
    this.runs.delete(id);
    this.runs.set(id, kept);
    const [oldest] = this.runs.keys();
    if (this.runs.size > MAX_RUNS && oldest !== undefined) this.runs.delete(oldest);
    this.changed.fire(kept.uri);
  }
}

/**
 * Identifies each query of a file, wherever it stands. A page's key includes that of the page before
 * it, so editing one drops the runs of all later ones. A query with errors has none.
 */
function keysOf(file: EditorQueryFile): QueryKeys {
  const keys: (string | undefined)[] = [];
  for (const { request } of file.queries) keys.push(request ? keyOf(request, keys) : undefined);
  return keys;
}

function keyOf(request: FileRequest, earlier: QueryKeys): string {
  const { query, unresolved, continueOf, follow, context, kubeconfig } = request;
  const parent = continueOf === null ? 'first' : earlier[continueOf];

  // A run can discover a CRD, and must still belong to its query afterwards.
  const written = { ...query, ...unresolved };
  const texts = Object.entries(written).sort(([a], [b]) => (a < b ? -1 : 1));
  const all = JSON.stringify([parent, follow, context, kubeconfig, texts]);
  return createHash('sha256').update(all).digest('base64');
}
