/** Identifies a saved etcd by its endpoints and root, since another one may have had its name before. */
import { createHash } from 'node:crypto';
import type { ConnectionSetting } from '#protocol/settings';

export const DEFAULT_ROOT = '/registry';

/** Pages and past runs store the result, so a change here would detach them all from their connections. */
export const hashAddress = ({ endpoints, root = DEFAULT_ROOT }: ConnectionSetting): string =>
  createHash('sha256')
    .update(JSON.stringify([endpoints.toSorted(), root]))
    .digest('hex');
