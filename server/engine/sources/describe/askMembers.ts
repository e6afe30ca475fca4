import type { EtcdReader } from '#engine/etcd/interfaces';
import type { MemberVersion } from './describeMembers';

export interface AskedMembers {
  /** One entry for each endpoint, with the answers that have arrived so far. */
  versions(): MemberVersion[];
  /** Resolves when every member has answered or failed. Never rejects. */
  readonly failures: Promise<unknown[]>;
}

/** Asks all endpoints for their version at once, so that a silent one holds up no other. Closing `etcd` ends the calls. */
export function askMembers(
  etcd: Pick<EtcdReader, 'endpoints' | 'status'>,
  signal: AbortSignal,
): AskedMembers {
  const answers = new Map<string, string>();
  const calls = etcd.endpoints.map(async (endpoint) => {
    const { version } = await etcd.status(endpoint, { signal });
    answers.set(endpoint, version);
  });

  return {
    versions: () =>
      etcd.endpoints.map((endpoint) => ({ endpoint, version: answers.get(endpoint) ?? '' })),
    failures: Promise.allSettled(calls).then((results) =>
      results.filter((each) => each.status === 'rejected').map(({ reason }): unknown => reason),
    ),
  };
}
