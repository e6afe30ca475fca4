/** Finds the Pods of a CronJob through the Jobs that it owns. */
import { cellText } from '#common/text/escape';
import type { JsonValue } from '#engine/kube/decode/jsonValue';
import type { StoredObject } from '#engine/kube/decode/storedObject';
import { toPrintable } from '#engine/kube/print/printable';
import { listAt, textAt, valueAt } from '#engine/lists/targets/jsonFields';
import { readOwnPages } from '#engine/sources/ownPages';
import type { Source } from '#engine/sources/source';
import { defaultQuery, type Link } from '#protocol/model';
import { toListRequest } from '../queries/query';

/** Lists the Jobs of the CronJob's namespace at `revision`, or at the latest one if that is empty. */
export async function cronJobPodsLink(
  cronJob: StoredObject,
  source: Source,
  revision: string,
  signal: AbortSignal,
): Promise<Link> {
  const { namespace, name } = cronJob.metadata;
  const uid = textAt(readMetadata(cronJob), 'uid');
  const query = { ...defaultQuery, resource: 'jobs.batch', namespace, resourceVersion: revision };
  const list = await source.prepare(toListRequest(query), { signal, notice: () => undefined });
  const { store } = await source.open(list, { signal, metadataOnly: true });

  const jobs: string[] = [];
  const jobStore: typeof store = { getList: (options) => store.getList(options, { signal }) };
  for await (const { items } of readOwnPages(jobStore, query, list.options)) {
    const objects = items.flatMap(({ object: stored }) => stored.object ?? []);
    jobs.push(...objects.filter((job) => hasOwner(job, uid)).map((job) => job.metadata.name));
  }

  if (jobs.length === 0) return { whyNot: `CronJob ${cellText(name)} has no Jobs.` };

  // Kubernetes gives this label to every Pod of a Job.
  const labelSelector = `job-name in (${jobs.join(',')})`;
  return { query: { ...defaultQuery, resource: 'pods', namespace, labelSelector } };
}

/** All of the metadata, whatever the encoding is. `object.metadata` lacks the owners. */
function readMetadata(object: StoredObject): JsonValue | undefined {
  const options = { key: new Uint8Array(), modRevision: 0n, dropsManagedFields: true };
  return valueAt(toPrintable(object, options).value, 'metadata');
}

function hasOwner(job: StoredObject, uid: string): boolean {
  const owners = listAt(readMetadata(job), 'ownerReferences');
  return owners.some((owner) => textAt(owner, 'uid') === uid);
}
