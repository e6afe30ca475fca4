/** Finds the field that takes most of the bytes of some objects. */
import { sum } from '#common/collections/sum';
import { truncate } from '#common/text/escape';
import { openEnvelope } from '#engine/kube/decode/envelope';
import { isObject } from '#engine/kube/decode/jsonText';
import type { JsonObject, JsonValue } from '#engine/kube/decode/jsonValue';
import type { StoredObject } from '#engine/kube/decode/storedObject';
import { WireReader, WireType } from '#engine/kube/decode/wire';
import { kindShape, shapeOf, type Field, type Shape } from '#engine/kube/kinds/shapes';
import { estimateJsonBytes } from '#engine/kube/print/estimateJsonBytes';
import { isSecret } from '#engine/kube/print/secrets';
import { listAt, textAt } from '#engine/lists/targets/jsonFields';
import type { LargestField } from '#protocol/reports/etcdUsage';
import { MAX_FIELD_LENGTH } from './objectFields';

/** Deep enough for one annotation. */
const MAX_DEPTH = 3;
/** A smaller part of an object is not remembered, so that a map of many entries takes no memory. */
const MIN_SHARE = 0.1;
const SEPARATOR = '\0';
const MANAGED_FIELDS = ['metadata', 'managedFields'].join(SEPARATOR);

/** The large fields of one object. */
export interface FieldSizes {
  /** Each field's share of the object's bytes, by its path. */
  readonly shares: ReadonlyMap<string, number>;
  readonly managers: number;
}

type AddField = (path: readonly string[], bytes: number) => void;

/** Measures the fields in the encoding in which they are stored. `json` is the object, decoded without damage. */
export function measureFields(object: StoredObject, json: JsonObject): FieldSizes {
  const isProtobuf = object.encoding === 'protobuf';
  const wholeBytes = isProtobuf ? object.value.length : estimateJsonBytes(json);
  const shares = new Map<string, number>();
  const add: AddField = (path, bytes) => {
    // The names of a Secret's entries and annotations may be secret too.
    const isEntry = path.length > (path[0] === 'metadata' ? 2 : 1);
    if (isEntry && isSecret(object)) return;

    const id = path.map((name) => truncate(name, MAX_FIELD_LENGTH)).join(SEPARATOR);
    shares.set(id, (shares.get(id) ?? 0) + bytes / wholeBytes);
  };

  const shape = isProtobuf ? kindShape(object.apiVersion, object.kind) : undefined;
  if (shape) visitMessage(new WireReader(openEnvelope(object.value).raw), shape, [], add);
  if (!isProtobuf) visitMembers(json, [], add);

  const managers = listAt(json, 'metadata', 'managedFields').map((each) => textAt(each, 'manager'));
  return {
    shares: new Map([...shares].filter(([, share]) => share >= MIN_SHARE)),
    managers: new Set(managers).size,
  };
}

function visitMembers(value: JsonValue, parent: readonly string[], add: AddField): void {
  if (!isObject(value) || parent.length === MAX_DEPTH) return;

  for (const [name, member] of Object.entries(value)) {
    add([...parent, name], estimateJsonBytes(member));
    visitMembers(member, [...parent, name], add);
  }
}

function visitMessage(reader: WireReader, shape: Shape, parent: string[], add: AddField): void {
  while (reader.next(shape.name)) {
    const field = shape.byNumber.get(reader.field);
    if (field && reader.wireType === WireType.bytes) {
      visitField(reader.message(), field, parent, add);
    } else reader.skip();
  }
}

/** Visits one occurrence of a field: its value, an item of its list, or an entry of its map. */
function visitField(content: WireReader, field: Field, parent: string[], add: AddField): void {
  const { name, container, type } = field;
  const bytes = content.end - content.at;

  // The members of a field without a name take its place.
  const path = name === '' ? parent : [...parent, name];
  if (name !== '') add(path, bytes);
  if (path.length === MAX_DEPTH || container === 'list') return;

  if (container === 'map') add([...path, readEntryKey(content)], bytes);
  else if (typeof type !== 'string') visitMessage(content, shapeOf(type), path, add);
}

/** Kubernetes writes an entry's key first. */
const readEntryKey = (entry: WireReader): string =>
  entry.next('entry') && entry.field === 1 ? entry.text() : '';

/**
 * The deepest field with more than half of the objects' bytes. `typical` are at even steps through
 * those bytes, so the mean of their shares is that of all. An unreadable one has no large field.
 */
export function findLargestField(
  typical: readonly (FieldSizes | undefined)[],
): LargestField | undefined {
  const read = typical.filter((each) => each !== undefined);
  const shareOf = (id: string): number =>
    sum(read.map(({ shares }) => shares.get(id) ?? 0)) / typical.length;

  // Fields with more than half are all inside each other, so the longest path is the deepest.
  const [id] = read
    .flatMap(({ shares }) => [...shares.keys()])
    .filter((each) => shareOf(each) > 1 / 2)
    .sort((a, b) => b.length - a.length);

  // Every small object is mostly metadata.
  if (id === undefined || id === 'metadata') return undefined;

  const field = { steps: id.split(SEPARATOR), share: shareOf(id) };
  if (id !== MANAGED_FIELDS) return field;
  return { ...field, managers: Math.max(...read.map(({ managers }) => managers)) };
}
