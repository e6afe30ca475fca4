/** Masks what a Secret holds. Everything not known to be harmless is masked. */
import { isObject, type JsonObject, type JsonValue, member } from '../decode/jsonText';
import { WireReader, WireType } from '../decode/wire';
import type { FieldPrinter } from './undecoded';

export const MASK = '(masked)';

const LAST_APPLIED = 'kubectl.kubernetes.io/last-applied-configuration';
const OPEN_MEMBERS: readonly string[] = ['apiVersion', 'kind', 'metadata', 'type', 'immutable'];
const SECRETS = 'secrets';
/** The lowest possible index of the namespace in `/ROOT/RESOURCE/NAMESPACE/NAME`. */
const FIRST_NAMESPACE = 3;
/** Field numbers of `type` and `immutable` (`k8s.io/api/core/v1/generated.proto`). */
const OPEN_FIELDS: readonly number[] = [3, 5];
/** Field numbers of `data` and `stringData`. */
const MAP_FIELDS: readonly number[] = [2, 4];

/**
 * Whether the key is a Secret's, so its value may be secret whatever kind it claims. The only
 * exception is a namespace called `secrets` that matches the object's own.
 */
export function isSecretKey(key: Uint8Array, namespace = ''): boolean {
  const segments = Buffer.from(key).toString('latin1').split('/');
  const namespaceAt = segments.length - 2;
  return segments.some(
    (segment, i) =>
      segment === SECRETS &&
      i < segments.length - 1 &&
      !(i === namespaceAt && i >= FIRST_NAMESPACE && namespace === SECRETS),
  );
}

/** Masks all but the names of a non-Secret JSON object stored under a Secret's key. */
export function maskForeign(object: JsonObject): JsonObject {
  return mapMembers(object, (name, value) => {
    if (name === 'apiVersion' || name === 'kind') return value;
    return name === 'metadata' && isObject(value) ? maskAllButNames(value) : MASK;
  });
}

/** Masks the metadata of a non-Secret object stored under a Secret's key. */
export function maskAllButNames(metadata: JsonObject): JsonObject {
  return mapMembers(metadata, (name, value) =>
    name === 'name' || name === 'namespace' ? value : MASK,
  );
}

/** Prints any protobuf field as masked. */
export const printMasked: FieldPrinter = (reader) => {
  reader.skip();
  return MASK;
};

export function isSecret(object: { readonly kind: string }): boolean {
  return object.kind === 'Secret';
}

/** Whether the object is a list that may contain Secrets. Lists are stored only by mistake. */
export function isListOfSecrets(object: { readonly kind: string }): boolean {
  return object.kind === 'SecretList' || object.kind === 'List';
}

/** A Secret's JSON: the names in `data` and `stringData` stay, their values go. */
export function maskSecret(object: JsonObject): JsonObject {
  return mapMembers(object, (name, value) => {
    if (name === 'metadata') return isObject(value) ? maskMetadata(value) : value;
    return OPEN_MEMBERS.includes(name) ? value : maskValues(value);
  });
}

/** kubectl keeps the whole object it applied in an annotation. */
export function maskMetadata(metadata: JsonObject): JsonObject {
  return mapMembers(metadata, (name, value) => {
    if (name !== 'annotations' || !isObject(value)) return value;
    if (member(value, LAST_APPLIED) === undefined) return value;
    return mapMembers(value, (key, text) => (key === LAST_APPLIED ? MASK : text));
  });
}

function maskValues(value: JsonValue): JsonValue {
  return isObject(value) ? mapMembers(value, () => MASK) : MASK;
}

function mapMembers(
  object: JsonObject,
  map: (name: string, value: JsonValue) => JsonValue,
): JsonObject {
  return Object.fromEntries(
    Object.entries(object).map(([name, value]) => [name, map(name, value)]),
  );
}

/** Prints a Secret's protobuf fields. The keys of its two maps stay visible. */
export function printSecretField(printOpen: FieldPrinter): FieldPrinter {
  return (reader) => {
    if (OPEN_FIELDS.includes(reader.field)) return printOpen(reader);
    if (!MAP_FIELDS.includes(reader.field) || reader.wireType !== WireType.bytes) {
      reader.skip();
      return MASK;
    }
    return maskedEntry(reader.view());
  };
}

function maskedEntry(entry: Uint8Array): JsonValue {
  const reader = new WireReader(entry);
  let key = '';
  try {
    while (reader.next('entry')) {
      if (reader.field === 1 && reader.wireType === WireType.bytes) key = reader.text();
      else reader.skip();
    }
  } catch {
    return MASK;
  }
  return { '1': key, '2': MASK };
}
