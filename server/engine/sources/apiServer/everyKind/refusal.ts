/** Which lists of a prefix a context can serve. */
import { EVERY_KIND, isEveryKind } from '#common/text/keyPrefix';
import type { ListRequest } from '#engine/lists/request';

export const NO_PREFIXES = 'an API server has no etcd prefixes: name a resource, such as pods';

const NO_SHARED_REVISION = 'on a context, each kind is a list with a revision of its own';

/** Why a context cannot serve this request for a prefix. Undefined if it can. */
export function refusePrefixOnContext(request: ListRequest, isWatch: boolean): string | undefined {
  if (!isEveryKind(request)) return `${NO_PREFIXES}, or ${EVERY_KIND} for every kind`;
  if (isWatch) return `${NO_SHARED_REVISION}: to watch, name a resource`;

  const { continueToken, resourceVersion, shardSelector } = request;
  if (!continueToken && !resourceVersion && !shardSelector) return undefined;
  return `${NO_SHARED_REVISION}: leave out the token, version or shard, or name a resource`;
}
