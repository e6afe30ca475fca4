/** Shows an etcd or a snapshot as it was, with the definitions of custom resources of that time. */
import { EtcdError } from '#engine/etcd/errors';
import type { EtcdReader, RangeRequest } from '#engine/etcd/interfaces';
import type { Cannot } from '#protocol/connections/sources';
import { etcdSource, type EtcdSource } from './etcdSource';
import type { EtcdAccess } from './source';

const NO_CHANGES = 'a past revision does not change';

/** A view of etcd in which `revision` is the latest one. It shares the connection of `reader`. */
export function sourceAtRevision(
  { reader, root, encryption, features, isReplaced }: EtcdAccess,
  revision: bigint,
  cannot: Cannot,
): EtcdSource {
  return etcdSource(
    { reader: readerAtRevision(reader, revision), root, encryption, features, isReplaced },
    { ...cannot, changes: NO_CHANGES, watchCache: NO_CHANGES },
  );
}

function readerAtRevision(reader: EtcdReader, revision: bigint): EtcdReader {
  const { endpoints, currentEndpoint, serializable, byteBudget } = reader;
  const pin = (request: RangeRequest): RangeRequest => {
    const asked = request.revision ?? 0n;
    if (asked <= revision) return asked > 0n ? request : { ...request, revision };

    const message = `revision ${asked} is after revision ${revision}`;
    throw new EtcdError({ code: 'futureRevision', message, endpoint: currentEndpoint });
  };

  return {
    endpoints,
    currentEndpoint,
    serializable,
    byteBudget,
    safePages: reader.safePages,
    get isKine() {
      return reader.isKine === true;
    },
    range: async (request, options) => ({
      ...(await reader.range(pin(request), options)),
      revision,
    }),
    async *rangeStream(request, options) {
      for await (const chunk of reader.rangeStream(pin(request), options)) {
        yield chunk.revision === undefined ? chunk : { ...chunk, revision };
      }
    },
    watch: () => {
      throw new EtcdError({ code: 'other', message: NO_CHANGES, endpoint: currentEndpoint });
    },
    status: (endpoint, options) => reader.status(endpoint, options),
    members: (options) => reader.members(options),
    close: () => reader.close(),
  };
}
