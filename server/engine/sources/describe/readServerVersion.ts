/** Asks an API server for its version. */
import { textAt, valueAt } from '#engine/lists/targets/jsonFields';
import { getJson } from '../apiServer/apiPath';
import { isRefusal } from '../apiServer/client/errors';
import type { GetPath } from '../apiServer/client/kubectl';
import type { ServerDescription } from '#engine/store/cache/versions/serverDescription';

/** Empty if the server hides its version. Throws `ClusterError`. */
export async function readServerVersion(get: GetPath): Promise<ServerDescription> {
  try {
    const reply = await getJson(get, '/version');
    const emulated = textAt(reply, 'emulationMinor');
    const version = textAt(reply, 'gitVersion');

    // Only our own `serve` is not built with Go. It has no cache, and may not know the version.
    if (valueAt(reply, 'goVersion') === '') {
      return { watchCache: false, ...(!version.includes('+etcd-list.') && { version }) };
    }

    return {
      version,
      ...(emulated !== '' && { emulatedVersion: `${textAt(reply, 'emulationMajor')}.${emulated}` }),
    };
  } catch (error) {
    if (isRefusal(error)) return {};

    throw error;
  }
}
