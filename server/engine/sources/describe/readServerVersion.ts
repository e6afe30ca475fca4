/** Asks an API server for its version. */
import { textAt } from '#engine/lists/targets/jsonFields';
import { getJson } from '../apiServer/apiPath';
import { isRefusal } from '../apiServer/client/errors';
import type { GetPath } from '../apiServer/client/kubectl';
import type { ServerDescription } from '#engine/store/cache/versions/serverDescription';

/** Empty if the server hides its version. Throws `ClusterError`. */
export async function readServerVersion(get: GetPath): Promise<ServerDescription> {
  try {
    const reply = await getJson(get, '/version');
    const emulated = textAt(reply, 'emulationMinor');
    return {
      version: textAt(reply, 'gitVersion'),
      ...(emulated !== '' && { emulatedVersion: `${textAt(reply, 'emulationMajor')}.${emulated}` }),
    };
  } catch (error) {
    if (isRefusal(error)) return {};
    throw error;
  }
}
