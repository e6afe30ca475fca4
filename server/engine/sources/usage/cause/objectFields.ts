/** Reads single fields of a stored object, in protobuf or JSON, without decoding the rest. */
import { truncate } from '#common/text/escape';
import { detectEncoding } from '#engine/kube/decode/encoding';
import { openEnvelope } from '#engine/kube/decode/envelope';
import { isObject, member, parseJsonObject } from '#engine/kube/decode/jsonText';
import type { JsonValue } from '#engine/kube/decode/jsonValue';
import { WireReader, WireType } from '#engine/kube/decode/wire';

/** The length limit of a Kubernetes name. The API server does not limit all fields read here. */
const MAX_FIELD_LENGTH = 253;

/** A field's name in JSON, and its number in protobuf. */
export type FieldStep = readonly [string, number];

export interface OwnerReference {
  readonly kind: string;
  readonly name: string;
  readonly uid: string;
  readonly isController: boolean;
}

/** Both functions throw `DecodeError`. */
export interface ObjectFields {
  /** '' if the field is missing. */
  readonly text: (path: readonly FieldStep[]) => string;
  readonly owners: () => OwnerReference[];
}

const METADATA: FieldStep = ['metadata', 1];
const OWNERS: FieldStep = ['ownerReferences', 13];
const CONTROLLER: FieldStep = ['controller', 6];

/** Undefined for another encoding, and for JSON that is no Event and has no owner. Throws `DecodeError`. */
export function openFields(value: Uint8Array, isEvent: boolean): ObjectFields | undefined {
  const { kind } = detectEncoding(value);
  if (kind === 'protobuf') return wireFields(openEnvelope(value).raw);

  // Parsing JSON is slow, and apart from Events only an object with an owner has an origin.
  const bytes = Buffer.from(value.buffer, value.byteOffset, value.length);
  if (kind !== 'json' || !(isEvent || bytes.includes('"ownerReferences"'))) return undefined;

  return jsonFields(parseJsonObject(value));
}

const ownerOf = ({ text }: ObjectFields, isController: boolean): OwnerReference => ({
  kind: text([['kind', 1]]),
  name: text([['name', 3]]),
  uid: text([['uid', 4]]),
  isController,
});

function wireFields(message: Uint8Array): ObjectFields {
  return {
    text(path) {
      const reader = readerAt(message, path);
      return truncate(reader.textAt(reader.at, reader.end), MAX_FIELD_LENGTH);
    },
    owners() {
      const reader = readerAt(message, [METADATA]);
      const owners: OwnerReference[] = [];
      while (findField(reader, OWNERS, WireType.bytes)) {
        const reference = reader.view();
        const flags = new WireReader(reference);
        const isController = findField(flags, CONTROLLER, WireType.varint) && flags.bool();
        owners.push(ownerOf(wireFields(reference), isController));
      }

      return owners;
    },
  };
}

/** A reader of the field at this path. It is empty if the field is missing. */
function readerAt(message: Uint8Array, path: readonly FieldStep[]): WireReader {
  const reader = new WireReader(message);
  for (const step of path) {
    if (!findField(reader, step, WireType.bytes)) break;

    reader.enter();
  }

  return reader;
}

/** Moves the reader to the value of the next such field. */
function findField(reader: WireReader, [, field]: FieldStep, wireType: number): boolean {
  while (reader.next('object')) {
    if (reader.field === field && reader.wireType === wireType) return true;

    reader.skip();
  }

  return false;
}

function jsonFields(object: JsonValue): ObjectFields {
  return {
    text(path) {
      const value = jsonAt(object, path);
      return typeof value === 'string' ? truncate(value, MAX_FIELD_LENGTH) : '';
    },
    owners() {
      const references = jsonAt(object, [METADATA, OWNERS]);
      if (!Array.isArray(references)) return [];

      return (references as readonly JsonValue[]).map((each) =>
        ownerOf(jsonFields(each), jsonAt(each, [CONTROLLER]) === true),
      );
    },
  };
}

const jsonAt = (object: JsonValue, path: readonly FieldStep[]): JsonValue | undefined =>
  path.reduce<JsonValue | undefined>(
    (value, [name]) => (isObject(value) ? member(value, name) : undefined),
    object,
  );
