/**
 * Stored bytes to the object a list works with: type, metadata and, when asked, selectable fields.
 * The rest is checked as upstream's decoder does, and stays undecoded.
 */
import { utf8, utf8Lossy } from '#common/cluster/bytes';
import { goQuote } from '#common/go/goText';
import { groupOf, type SelectableFields } from '../fields/selectableFields';
import { type FieldPlan, readJsonFields } from '../fields/readPlan';
import { kindShape } from '../kinds/shapes';
import { scannerOf } from '../kinds/wireScan';
import { checkedShape, METADATA_ONLY } from '../kinds/wireTable';
import { BUILT_IN_GROUPS, DOTTED_GROUPS } from '../resources/builtIn';
import type { ObjectIdentity } from '../selectors/shardSelector';
import type { StringSet } from '../selectors/types';
import { parseCborObject } from './cbor';
import { defaultLabels, hasDefaultLabels, jsonTemplateLabels } from './defaults';
import { detectEncoding, type StoredEncoding } from './encoding';
import { openEnvelope, withDefaultType, type ItemType } from './envelope';
import { DecodeError } from './errors';
import { checkJson, withPlainFractions } from './jsonCheck';
import { jsonMetadata, textMember } from './jsonMetadata';
import { isDeeper, member, parseJsonObject } from './jsonText';
import { emptyMetadata, type ObjectMetadata, type ObjectNames } from './metadata';
import { WireReader } from './wire';
import { checkMessage } from './wireCheck';
import { addMetadataFields, WireObject } from './wireObject';
import type { JsonObject } from './jsonValue';
import type { StoredObject } from './storedObject';

/** How much must be valid. `metadata` is for showing damaged objects. */
export type CheckScope = 'whole' | 'metadata';

/**
 * Decodes a transformed value. `item` is the type of a built-in resource: objects without a type get
 * it, and an empty value is an empty object. Custom resources have none, and must name their type.
 *
 * Throws `DecodeError` with upstream's text for protobuf and ours for JSON. For unsupported
 * encodings, it names the encoding.
 */
export function decodeObject(
  value: Uint8Array,
  selectable: SelectableFields,
  item?: ItemType,
  checked: CheckScope = 'whole',
): StoredObject {
  const encoding = detectEncoding(value);
  if (encoding.kind === 'protobuf') return decodeProtobuf(value, selectable, item, checked);

  if (encoding.kind === 'json' || (encoding.kind === 'cbor' && item === undefined)) {
    return decodeJson(value, encoding.kind, selectable, item, checked);
  }

  if (encoding.kind === 'empty' && item !== undefined) return emptyObject(value, selectable, item);

  throw new DecodeError(cannotRead(encoding));
}

function emptyObject(
  value: Uint8Array,
  selectable: SelectableFields,
  item: ItemType,
): StoredObject {
  const { apiVersion, kind } = item;
  const metadata = emptyMetadata();
  return new JsonStored('json', apiVersion, kind, metadata, value, selectable, (fields) =>
    readJsonFields(selectable.planFor(apiVersion), {}, fields),
  );
}

/** Reads the selectable fields now. Throws `DecodeError` when their bytes are damaged. */
export function readFields(object: StoredObject): void {
  // JSON fields were already read with the object.
  if (object instanceof WireObject) object.checkFields();
}

export const namesOf = (object: StoredObject): ObjectNames =>
  object instanceof WireObject ? object.names : object.metadata;

/** Whether an object has a `deletionTimestamp`. Decodes the metadata only if it seems to. */
export const isBeingDeleted = (object: StoredObject): boolean =>
  (!(object instanceof WireObject) || object.mayBeDeleted) &&
  object.metadata.deletionTimestamp !== undefined;

/** What selectors look at: the object's labels and fields, looked up one by one where that is cheaper. */
export function attributesOf(object: StoredObject): {
  readonly labels: StringSet;
  readonly fields: StringSet;
  readonly identity: ObjectIdentity;
} {
  if (object instanceof WireObject) return new WireAttributes(object);

  return {
    labels: object.metadata.labels,
    identity: object.metadata,
    get fields() {
      return object.fields;
    },
  };
}

function cannotRead(encoding: StoredEncoding): string {
  switch (encoding.kind) {
    case 'empty':
      return 'empty data';
    case 'cbor':
      return 'the value is CBOR, in which API servers store custom resources only';
    case 'encrypted':
      return `the value is encrypted by ${encoding.provider}`;
    case 'unknown':
      return encoding.firstBytes === ''
        ? 'the value has no known encoding: it is text'
        : `the value has no known encoding: it starts with ${encoding.firstBytes}`;
    default:
      return `unexpected encoding ${encoding.kind}`;
  }
}

function decodeProtobuf(
  value: Uint8Array,
  selectable: SelectableFields,
  item: ItemType | undefined,
  checked: CheckScope,
): StoredObject {
  const { apiVersion, kind, raw } = openEnvelope(value, item);

  // An absent message is not part of `value`.
  const rawStart = raw.length === 0 ? 0 : raw.byteOffset - value.byteOffset;
  const place = { within: value, start: 0, end: value.length };
  const object = new WireObject(
    { apiVersion, kind, selectable },
    { ...place, rawStart, rawEnd: rawStart + raw.length },
  );
  if (item !== undefined) checkStoredType({ apiVersion, kind }, item);
  const shape = checked === 'whole' ? checkedShape(apiVersion, kind) : METADATA_ONLY;
  const isPlain = scannerOf(shape)?.isSurelyValid(raw, 0, raw.length) === true;
  if (!isPlain) checkMessage(new WireReader(raw), { ...shape, name: kind });

  // The lazy label lookup reads only the usual encoding, and misses labels added by defaulting.
  if (!isPlain || hasDefaultLabels({ apiVersion, kind })) object.readMetadataNow();
  return object;
}

/** Deeper objects could overflow the stack of the recursive JSON and YAML printers. */
const MAX_DEPTH = 500;

/** The members of an object stored as JSON or CBOR. Throws `DecodeError`. */
export function storedMembers(object: StoredObject): JsonObject {
  const members = object.members ?? parseMembers(object);
  if (!isDeeper(members, MAX_DEPTH)) return members;

  throw new DecodeError('the object is nested too deeply to be shown');
}

function parseMembers({ value, encoding }: StoredObject): JsonObject {
  // An empty value is an empty object.
  if (value.length === 0) return {};
  return encoding === 'cbor' ? parseCborObject(value) : parseJsonObject(value);
}

function decodeJson(
  value: Uint8Array,
  encoding: 'json' | 'cbor',
  selectable: SelectableFields,
  item: ItemType | undefined,
  checked: CheckScope,
): StoredObject {
  const replaced: JsonObject[] = [];
  const object =
    encoding === 'cbor'
      ? parseCborObject(value)
      : parseJsonObject(value, isStruct, (alone) => replaced.push(alone));
  const { kind, apiVersion } = withDefaultType(
    encoding === 'cbor' ? typeOf(object) : jsonType(object, item),
    item,
  );
  if (kind === '') throw new DecodeError("malformed object: 'kind' is missing");
  if (apiVersion === '') throw new DecodeError("malformed object: 'apiVersion' is missing");

  if (item !== undefined) checkStoredType({ apiVersion, kind }, item);
  const metadata = jsonMetadata(object, isCustom(apiVersion) ? 'drop' : 'refuse');
  defaultLabels({ apiVersion, kind }, metadata, () => jsonTemplateLabels(object));
  const own = new Map<string, string>();
  const plan = selectable.planFor(apiVersion);
  readJsonFields(plan, object, own);
  for (const alone of replaced) checkTypes(plan, alone);
  const shape = checked === 'whole' ? kindShape(apiVersion, kind) : undefined;
  if (shape !== undefined) {
    const check = (members: JsonObject): void => checkJson(members, shape);
    for (const each of [object, ...replaced]) check(each);

    // Parsing made `1.0` an integer, which Go refuses as one. Check again with such numbers marked.
    const text = withPlainFractions(utf8Lossy(value));
    if (text !== undefined) check(parseJsonObject(utf8(text), isStruct, check));
  }

  return new JsonStored(encoding, apiVersion, kind, metadata, value, selectable, (fields) => {
    for (const [name, text] of own) fields.set(name, text);
  });
}

const typeOf = (object: JsonObject): ItemType => ({
  kind: textMember(object, 'kind', 'kind'),
  apiVersion: textMember(object, 'apiVersion', 'apiVersion'),
});

/**
 * The type of an object in JSON. A built-in object may write `kind` and `apiVersion` in any letter case,
 * and the last one counts. A custom resource must write them exactly.
 *
 * Upstream: `SimpleMetaFactory.Interpret`, and `json.Serializer.Decode` into `Unstructured`.
 */
function jsonType(object: JsonObject, item: ItemType | undefined): ItemType {
  const type = { kind: '', apiVersion: '' };
  for (const [name, value] of Object.entries(object)) {
    if (value === null) continue;

    if (/^kind$/iu.test(name)) type.kind = textMember(object, name, 'kind');
    else if (/^apiversion$/iu.test(name)) type.apiVersion = textMember(object, name, 'apiVersion');
  }

  const isUnstructured = item === undefined && (isCustom(type.apiVersion) || !isStruct(object));
  return isUnstructured ? typeOf(object) : type;
}

/** Checks the types in a value that a repeated JSON member replaced: Go refuses a wrong type there too. */
function checkTypes(plan: FieldPlan, object: JsonObject): void {
  textMember(object, 'kind', 'kind');
  textMember(object, 'apiVersion', 'apiVersion');
  jsonMetadata(object, 'refuse');
  readJsonFields(plan, object, new Map());
}

/** Whether Go decodes the object into a struct, as it does built-in kinds. Custom resources go into a map. */
function isStruct(object: JsonObject): boolean {
  const apiVersion = member(object, 'apiVersion');
  return typeof apiVersion !== 'string' || !isCustom(apiVersion);
}

/** Whether the group is a custom resource's. It may end in `.k8s.io`, as that of the Gateway API does. */
function isCustom(apiVersion: string): boolean {
  const group = groupOf(apiVersion);
  return group.includes('.') && !DOTTED_GROUPS.has(group);
}

/** The same object under another version of its group. Only `apiVersion` changes. */
export function inVersion(object: StoredObject, apiVersion: string): StoredObject {
  const isOther = object.apiVersion !== apiVersion;
  return isOther && object instanceof JsonStored ? object.inVersion(apiVersion) : object;
}

class WireAttributes {
  constructor(private readonly object: WireObject) {}

  get labels(): StringSet {
    return this.object.labels;
  }

  get fields(): StringSet {
    return this.object.lookup;
  }

  get identity(): ObjectIdentity {
    return this.object.identity;
  }
}

class JsonStored implements StoredObject {
  storedVersion: string | undefined;
  private known: StringSet | undefined;

  constructor(
    readonly encoding: 'json' | 'cbor',
    readonly apiVersion: string,
    readonly kind: string,
    readonly metadata: ObjectMetadata,
    readonly value: Uint8Array,
    private readonly selectable: SelectableFields,
    private readonly readOwn: (fields: Map<string, string>) => void,
  ) {}

  inVersion(apiVersion: string): JsonStored {
    const { encoding, kind, metadata, value, selectable, readOwn } = this;
    const copy = new JsonStored(encoding, apiVersion, kind, metadata, value, selectable, readOwn);
    copy.storedVersion = this.storedVersion ?? this.apiVersion;
    return copy;
  }

  get fields(): StringSet {
    return (this.known ??= this.readFields());
  }

  private readFields(): StringSet {
    const fields = new Map<string, string>();
    this.readOwn(fields);
    addMetadataFields(fields, this.metadata, this.selectable);
    return fields;
  }
}

/**
 * Throws `DecodeError` for a type that no release has, such as a misspelt one, and for another kind than
 * the resource's: an API server converts versions, not kinds.
 */
function checkStoredType({ apiVersion, kind }: ItemType, item: ItemType): void {
  if (apiVersion === item.apiVersion && kind === item.kind) return;

  const isKnown = kindShape(apiVersion, kind) !== undefined;
  if (kind === item.kind && (isKnown || isOtherVersion(apiVersion))) return;
  if (isKnown) throw new DecodeError(`a ${kind} is stored in place of a ${item.kind}`);

  // Upstream's message also appends a source location.
  throw new DecodeError(
    `no kind ${goQuote(kind)} is registered for version ${goQuote(apiVersion)}`,
  );
}

const VERSION = /^([^/]+)\/v\d+(?:(?:alpha|beta)\d+)?$/;

/** Whether this may be a built-in group's version from a release that is older or newer than the descriptor. */
function isOtherVersion(apiVersion: string): boolean {
  return BUILT_IN_GROUPS.has(VERSION.exec(apiVersion)?.[1] ?? '');
}
