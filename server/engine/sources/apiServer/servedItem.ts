/** An object from an API server's reply, as a row of a list. */
import { utf8 } from '#common/cluster/bytes';
import type { TableRow } from '#engine/kube/columns/tableColumns';
import { jsonMetadata } from '#engine/kube/decode/jsonMetadata';
import { parseJsonObject } from '#engine/kube/decode/jsonText';
import { estimateJsonBytes } from '#engine/kube/print/estimateJsonBytes';
import { compactJson } from '#engine/kube/print/json';
import { textAt } from '#engine/lists/targets/jsonFields';
import type { ListItem } from '#engine/store/interfaces';
import type { ListTarget, StoredValue } from '#engine/lists/targets/target';
import type { JsonObject, JsonValue } from '#engine/kube/decode/jsonValue';
import type { StoredObject } from '#engine/kube/decode/storedObject';

/** Zero if an aggregated API server sends no resourceVersion, or one that is not a number. */
export const resourceVersionOf = (object: JsonValue): bigint =>
  BigInt(/^\d+$/.exec(textAt(object, 'metadata', 'resourceVersion'))?.[0] ?? 0);

/** Wraps an API server's object as a list item. Serializes it lazily, since names and labels need no bytes. */
export function servedItem(
  members: JsonObject,
  target: ListTarget,
  tableRow?: TableRow,
): ListItem<StoredValue> {
  const stored = servedValue(members, tableRow);
  const { namespace, name } = stored.object.metadata;
  return {
    object: stored,
    // Masking goes by the key, so it is the one that the object would have in etcd.
    key: utf8(`${target.root}${target.path}/${target.namespaced ? `${namespace}/` : ''}${name}`),
    modRevision: resourceVersionOf(members),
    get size() {
      return stored.value.length;
    },
  };
}

/**
 * The same item in a form to keep for long. Of an API server's object it holds only the JSON, which
 * takes far less memory than the parsed members, and parses that at each use.
 */
export function packItem(item: ListItem<StoredValue>): ListItem<StoredValue> {
  const isParsed = item.object.object?.members !== undefined;
  return isParsed ? packedItem(item.key, item.modRevision, item.object.value) : item;
}

/** A function of its own, so that its getter cannot keep the parsed item alive. */
function packedItem(key: Uint8Array, modRevision: bigint, json: Uint8Array): ListItem<StoredValue> {
  return {
    key,
    modRevision,
    size: json.length,
    get object() {
      return servedValue(parseJsonObject(json), undefined, json);
    },
  };
}

function servedValue(
  members: JsonObject,
  tableRow?: TableRow,
  json?: Uint8Array,
): StoredValue & { readonly object: StoredObject } {
  let bytes = json;
  const object: StoredObject = {
    apiVersion: textAt(members, 'apiVersion'),
    kind: textAt(members, 'kind'),
    encoding: 'json',
    metadata: jsonMetadata(members, 'drop'),
    // The server has applied the field selector.
    fields: new Map(),
    members,
    get value() {
      return (bytes ??= utf8(compactJson(members)));
    },
  };
  return {
    object,
    tableRow,
    estimateSize: () => bytes?.length ?? estimateJsonBytes(members),
    get value() {
      return object.value;
    },
  };
}
