/** Reads a label index from etcd or a snapshot. */
import { prefixEnd } from '#common/cluster/bytes';
import type { KeyValue } from '#engine/etcd/interfaces';
import { DecodeError, TransformError } from '#engine/kube/decode/errors';
import { LabelIndexBuilder, type LabelIndex } from '#engine/labelIndex/labelIndex';
import { listForTarget, type ListConnection } from '#engine/lists/prepare';
import { plainRequest } from '#engine/lists/request';
import { decryptedTarget } from '#engine/lists/targets/decryptedTarget';
import type { ObjectAttributes } from '#engine/store/interfaces';
import { FIRST_PAGE_SIZE } from '#engine/samples/sampleBudget';
import { sampleRange } from '#engine/samples/sampleRange';
import { isRarelyLarge } from '../ownPages';
import type { IndexRequest } from './indexRequest';

/**
 * Builds a label index from a sample of a resource's objects in etcd. Rejects if a read fails, or if
 * no object of the first page can be decoded.
 */
export async function readStoredIndex(
  connection: ListConnection,
  { target, resource, size, signal, onExamined }: IndexRequest,
): Promise<LabelIndex> {
  const decoder = decryptedTarget(target, connection).decoder({
    readsFields: true,
    onNonObject: () => undefined,
  });
  const problems: Error[] = [];
  let decoded = 0;
  const inspect = (kv: KeyValue): ObjectAttributes | undefined => {
    try {
      const { labels, fields } = decoder.attributes(
        decoder.decode(decoder.transform(kv.value, kv), kv),
      );

      // Copies, so that the reply can be freed.
      const attributes = { labels: new Map(labels), fields: new Map(fields) };
      decoded++;
      return attributes;
    } catch (error) {
      if (!(error instanceof DecodeError || error instanceof TransformError)) throw error;
      if (decoded === 0 && problems.push(error) >= FIRST_PAGE_SIZE) throw problems[0] ?? error;
      return undefined;
    }
  };

  const request = plainRequest(target.name, resource.namespace ?? '', 1n);
  const start = listForTarget(request, target).keyPrefix;
  const sample = { ...size, hasShortPages: !isRarelyLarge(target.name) };
  const { keys, places, isFair } = await sampleRange(
    { etcd: connection.reader, start, end: prefixEnd(start), sample, signal, onExamined },
    inspect,
  );
  if (decoded === 0 && problems[0] !== undefined) throw problems[0];

  const builder = new LabelIndexBuilder();
  const objects = places.flat();
  for (const { result } of objects) if (result !== undefined) builder.add(result);
  return builder.build(resource, {
    total: keys,
    unreadable: objects.length - builder.objects,
    startingPoints: Math.max(1, places.length),
    ...(!isFair && { isFair }),
  });
}
