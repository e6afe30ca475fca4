/** What the last run of each query cost, as long as the window is open. */
import type { Failure } from '#protocol/messages/errors';
import type { EtcdCost } from '#protocol/costs/etcdCost';
import type { ListTotal } from '#protocol/model';
import type { FileRequest } from '#protocol/queries/queryFiles';
import { Emitter } from '../common/emitter';

export interface LastRun {
  /** Milliseconds since 1970 of its end. */
  readonly at: number;
  /** The number of the connection that the query ran on; null without one. */
  readonly connection: number | null;
  readonly connectionName?: string;
  /** Absent when it failed before anything was read. */
  readonly total?: ListTotal;
  readonly etcdCost?: EtcdCost | undefined;
  readonly failure?: Failure;
}

/** Runs kept of all files together; the oldest go first. */
export const MAX_RUNS = 2000;

/** Runs are keyed by request, so identical queries share one and an edited query has none. */
export class LastRuns {
  /** Fires with the URI of the file that changed. */
  readonly changed = new Emitter<string>();
  private readonly runs = new Map<string, { readonly uri: string; readonly run: LastRun }>();

  put(uri: string, request: FileRequest, run: LastRun): void {
    const key = keyOf(uri, request);
    this.runs.delete(key);
    this.runs.set(key, { uri, run });
    const [oldest] = this.runs.keys();
    if (this.runs.size > MAX_RUNS && oldest !== undefined) this.runs.delete(oldest);
    this.changed.fire(uri);
  }

  of(uri: string, request: FileRequest): LastRun | undefined {
    return this.runs.get(keyOf(uri, request))?.run;
  }

  /** Whether anything of this file was run. */
  has(uri: string): boolean {
    return [...this.runs.values()].some((each) => each.uri === uri);
  }
}

function keyOf(
  uri: string,
  { query, unresolved, continueOf, follow, context, kubeconfig }: FileRequest,
): string {
  // A run can discover a CRD, and must still belong to its query afterwards.
  const written = { ...query, ...unresolved, isNamespaceAssumed: undefined };
  const texts = Object.entries(written).sort(([a], [b]) => (a < b ? -1 : 1));
  return JSON.stringify([uri, continueOf, follow, context, kubeconfig, texts]);
}
