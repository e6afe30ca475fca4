/** Checks that the API server accepts the objects that `etcd-list` printed. */
import { indentedJson } from '#engine/kube/print/json';
import type { ApiClient } from './apiServer';
import { differences } from './differences';
import { resourcePath, type ServedResource } from './discovery';
import { parseObject } from './kubectl';
import type { Compared } from './lists';
import type { JsonObject } from '#engine/kube/decode/jsonValue';

/** Objects to try per resource. */
const MAX_TRIED = 3;

/**
 * Replaces objects with themselves in a dry run, which must change nothing. Returns the problems
 * that kubectl's output does not have too.
 */
export async function putBack(api: ApiClient, compared: Compared): Promise<string[]> {
  const { served, ours, theirs } = compared;
  const faults: string[] = [];
  for (const [i, object] of ours.objects.slice(0, MAX_TRIED).entries()) {
    const own = await replace(api, served, object);
    if (own.length === 0) continue;
    const kubectls = await replace(api, served, theirs.objects[i]!);
    faults.push(...own.filter((fault) => !kubectls.includes(fault)));
  }
  return faults.map((fault) => `put back: ${fault}`);
}

async function replace(
  api: ApiClient,
  served: ServedResource,
  object: JsonObject,
): Promise<string[]> {
  const { name, namespace } = object['metadata'] as { name: string; namespace?: string };
  const path = `${resourcePath(served, namespace)}/${encodeURIComponent(name)}?dryRun=All`;
  const reply = await api.send('PUT', path, {}, indentedJson(object));
  const answer = parseObject(reply.text);
  if (reply.status === 200) return differences(withoutManagers(object), withoutManagers(answer));
  return [`the API server refuses ${name}: ${answer['message'] as string}`];
}

/** The dry run adds an entry of its own. */
function withoutManagers(object: JsonObject): JsonObject {
  const metadata = { ...(object['metadata'] as JsonObject) };
  delete (metadata as Record<string, unknown>)['managedFields'];
  return { ...object, metadata };
}
