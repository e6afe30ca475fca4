import { plainText } from '#common/text/escape';
import { GONE, type SourceId } from '#protocol/connections/sources';
import { FailureError } from '#protocol/messages/errors';
import type { KnownSource } from './knownSource';

/** No saved etcd has the name and the address of `source`. A page then offers the `open` connection. */
export class ConnectionGone extends FailureError {
  constructor(
    source: SourceId,
    readonly open: Pick<KnownSource, 'source' | 'name'> | undefined,
  ) {
    const name = `"${plainText(source.id)}"`;

    // Without an address, the name may be a typo in a keybinding.
    const sentence =
      source.address === undefined
        ? `The setting etcdList.connections has no connection ${name}.`
        : `The connection ${name} ${GONE}.`;
    super({ code: 'badRequest', sentence });
  }
}
