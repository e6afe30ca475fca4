/** Reads what a source shows of its API server. `gatherFacts` joins that with what the user gave. */
import type { ServerDescription } from '#engine/store/cache/versions/serverDescription';
import type { Source } from '../source';
import type { AskedMembers } from './askMembers';
import { describeMembers } from './describeMembers';

/** A list's last line waits for this read, so it ends well before a request's usual timeout. */
const BRIEF_TIMEOUT_MS = 5000;

type DescribedSource = Pick<Source, 'describeServer' | 'serverVersion'>;

interface ReadOptions {
  readonly signal: AbortSignal;
  /** Members that have not answered by the end of the read count as unknown. */
  readonly members?: AskedMembers | undefined;
  /** For a job that is about the server: also read a context's metrics, wait as for any request, and reject on failure. */
  readonly isThorough?: boolean;
  readonly onNoMetrics?: (error: unknown) => void;
}

/**
 * Reads the API server's version and flags, and adds the versions of etcd's members. By default, a
 * read that fails or is slow sets `isUnread`, and the call rejects only if `signal` aborts.
 */
export async function readServer(
  source: DescribedSource,
  { signal, members, isThorough, onNoMetrics }: ReadOptions,
): Promise<ServerDescription> {
  const described = isThorough
    ? await source.describeServer(signal, onNoMetrics)
    : await readBriefly(source, signal);
  return { ...(described ?? { isUnread: true }), ...describeMembers(members?.versions() ?? []) };
}

async function readBriefly(
  source: DescribedSource,
  signal: AbortSignal,
): Promise<ServerDescription | undefined> {
  if (source.serverVersion) return source.serverVersion(signal);

  try {
    const timeout = AbortSignal.timeout(BRIEF_TIMEOUT_MS);
    return await source.describeServer(AbortSignal.any([signal, timeout]));
  } catch {
    signal.throwIfAborted();
    return undefined;
  }
}
