/** Says which families an object belongs to. It runs for every value, so it reads few fields. */
import { truncate } from '#common/text/escape';
import { decompressIfReadable } from '#engine/kube/compression';
import { detectEncoding } from '#engine/kube/decode/encoding';
import { openEnvelope } from '#engine/kube/decode/envelope';
import { DecodeError } from '#engine/kube/decode/errors';
import { isObject, member, parseJsonObject } from '#engine/kube/decode/jsonText';
import { WireReader, WireType } from '#engine/kube/decode/wire';
import type { FamilyOrigin } from '#protocol/reports/etcdUsage';
import { familyStem, type KeyPlace } from '../../history/keyPlaces';
import type { JsonValue } from '#engine/kube/decode/jsonValue';

/** The length limit of a Kubernetes name. The API server does not limit all fields read here. */
const MAX_FIELD_LENGTH = 253;
export const HELM_PREFIX = 'sh.helm.release.v1.';
const HELM_REVISION = /^sh\.helm\.release\.v1\.(.+)\.v\d+$/;

export function originOfName({ name, isOutside }: KeyPlace): FamilyOrigin | undefined {
  if (isOutside) return undefined;

  const release = HELM_REVISION.exec(name)?.[1];
  if (release !== undefined) return { kind: 'helm', name: `Helm release ${release}` };

  const stem = familyStem(name);
  return stem === undefined ? undefined : { kind: 'name', name: `named ${stem}*` };
}

/** Finds where an object or Event comes from, such as its owner. Undefined for a value that is encrypted or damaged. */
export function originOfValue(place: KeyPlace, value: Uint8Array): FamilyOrigin | undefined {
  // Damage could move the data of a Secret into any field.
  if (place.isOutside || place.resource === 'secrets') return undefined;

  try {
    const read = fieldReader(decompressIfReadable(value), place.resource === 'events');
    if (read === undefined) return undefined;
    return place.resource === 'events' ? eventOrigin(read) : ownerOrigin(read);
  } catch (error) {
    if (error instanceof DecodeError) return undefined;

    throw error;
  }
}

/** Steps to a text field, each by its name in JSON and its number in protobuf. */
type FieldPath = readonly (readonly [string, number])[];
type ReadField = (path: FieldPath) => string;

const OWNER: FieldPath = [
  ['metadata', 1],
  ['ownerReferences', 13],
];
const COMPONENT: FieldPath = [
  ['source', 5],
  ['component', 1],
];

function eventOrigin(read: ReadField): FamilyOrigin | undefined {
  const reason = read([['reason', 3]]);
  const reporter = read([['reportingComponent', 14]]) || read(COMPONENT);
  const parts = [reason && `reason ${reason}`, reporter && `from ${reporter}`];
  const name = parts.join(' ').trim();
  return name === '' ? undefined : { kind: 'events', name };
}

function ownerOrigin(read: ReadField): FamilyOrigin | undefined {
  const name = read([...OWNER, ['name', 3]]);
  if (name === '') return undefined;
  return { kind: 'owner', name: `owned by ${read([...OWNER, ['kind', 1]])} ${name}` };
}

function fieldReader(value: Uint8Array, isEvent: boolean): ReadField | undefined {
  const { kind } = detectEncoding(value);
  if (kind === 'protobuf') {
    const { raw } = openEnvelope(value);
    return (path) => truncate(wireText(new WireReader(raw), path), MAX_FIELD_LENGTH);
  }

  const bytes = Buffer.from(value.buffer, value.byteOffset, value.length);

  // Parsing JSON is slow, and apart from Events only an object with an owner has an origin.
  if (kind !== 'json' || !(isEvent || bytes.includes('"ownerReferences"'))) return undefined;

  const object = parseJsonObject(value);
  return (path) => truncate(jsonText(object, path), MAX_FIELD_LENGTH);
}

function wireText(reader: WireReader, path: FieldPath): string {
  for (const step of path) if (!enterField(reader, step[1])) return '';
  return reader.textAt(reader.at, reader.end);
}

function enterField(reader: WireReader, field: number): boolean {
  while (reader.next('object')) {
    if (reader.field === field && reader.wireType === WireType.bytes) {
      reader.enter();
      return true;
    }

    reader.skip();
  }

  return false;
}

function jsonText(value: JsonValue | undefined, path: FieldPath): string {
  if (Array.isArray(value)) return jsonText((value as readonly JsonValue[])[0], path);

  const [step, ...rest] = path;
  if (step === undefined) return typeof value === 'string' ? value : '';
  return isObject(value) ? jsonText(member(value, step[0]), rest) : '';
}
