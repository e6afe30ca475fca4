/**
 * Protobuf bytes of a kind that the descriptor knows, read by name. Damage ends only the enclosing
 * message; what was read before it is kept. Upstream: the `Unmarshal` methods of `generated.pb.go`.
 * Their first error is the first damage here.
 */
import { DecodeBudget } from '../decode/budget';
import { DecodeError } from '../decode/errors';
import { WireReader, WireType } from '../decode/wire';
import { addField, printField } from '../print/undecoded';
import { Draft, zeroValue } from './draft';
import { removedNumbers } from './removedFields';
import { readRawBytes, readScalar, readWireText, wireTypeOf } from './scalars';
import { type Field, type Scalar, type Shape, type ShapeName, shapeOf } from './shapes';
import type { JsonObject, JsonValue } from '../decode/jsonValue';

export interface Damage {
  /** Such as `spec.containers[1].env`; empty at the object's top. */
  readonly path: string;
  /** Upstream's error where it has one. */
  readonly message: string;
}

export interface NamedObject {
  /** Without apiVersion and kind. Integers beyond 2^53 are bigint. */
  readonly value: JsonObject;
  readonly damage: readonly Damage[];
  /** Whether any field appears by number because the descriptor lacks it. */
  readonly hasUnknown: boolean;
  /**
   * Whether any field appears by number because upstream has removed it. A newer server skips such
   * fields. We decode them, since a value does not say which release wrote it (rule E3).
   */
  readonly hasRemoved: boolean;
}

/** Further damage reports would add nothing. */
const MAX_DAMAGE_REPORTS = 20;

/** Maximum path length. CRD schemas nest, and hostile ones do so without limit. */
const MAX_DEPTH = 400;

/** The shape of the metadata that every kind has. */
export const metadataShape = (): Shape => shapeOf({ message: 'meta.v1.ObjectMeta' });

/** Decodes a protobuf message into JSON with named members. Several `raws` are merged, as protobuf does. */
export function readNamed(shape: Shape, ...raws: readonly Uint8Array[]): NamedObject {
  return new ObjectReader(false).read(shape, raws);
}

/** Reads an object without the field sets of `managedFields`, which take longest to read. */
export function readWithoutFieldSets(shape: Shape, raw: Uint8Array): NamedObject {
  return new ObjectReader(true).read(shape, [raw]);
}

class ObjectReader {
  readonly damage: Damage[] = [];
  hasUnknown = false;
  hasRemoved = false;
  private readonly budget = new DecodeBudget();
  /** Prints the fields that have no name. */
  private readonly print = printField(this.budget);
  /** The path to the current field. A list element has its index. */
  private readonly path: (string | number)[] = [];

  constructor(private readonly skipsFieldSets: boolean) {}

  read(shape: Shape, raws: readonly Uint8Array[]): NamedObject {
    const draft = new Draft(shape);
    for (const raw of raws) this.message(new WireReader(raw).forText(), draft);
    const { damage, hasUnknown, hasRemoved } = this;
    return { value: draft.object(), damage, hasUnknown, hasRemoved };
  }

  private message(reader: WireReader, draft: Draft): void {
    const depth = this.path.length;
    try {
      if (depth > MAX_DEPTH) throw new DecodeError('it is nested too deeply to be shown');

      while (!this.budget.isSpent && reader.next(draft.shape.name)) {
        this.budget.spend(1);
        if (draft.shape.isPartial && !draft.shape.byNumber.has(reader.field)) reader.skip();
        else this.field(reader, draft);
      }
    } catch (error) {
      if (!(error instanceof DecodeError)) throw error;

      this.note(error);
      this.path.length = depth;
    }
  }

  private note({ message }: DecodeError): void {
    if (this.damage.length < MAX_DAMAGE_REPORTS) {
      this.damage.push({ path: this.pathText(), message });
    }
  }

  private pathText(): string {
    const steps = this.path.map((step) => (typeof step === 'number' ? `[${step}]` : step));
    return steps.join('.').replaceAll('.[', '[');
  }

  private field(reader: WireReader, draft: Draft): void {
    const field = draft.shape.byNumber.get(reader.field);
    if (field === undefined) {
      this.unnamed(reader, draft);
      return;
    }

    if (field.name !== '') this.path.push(field.name);
    this.known(reader, draft, field);
    if (field.name !== '') this.path.pop();
  }

  private unnamed(reader: WireReader, draft: Draft): void {
    const { field } = reader;
    const isRemoved = removedNumbers(draft.shape).includes(field);
    const value = this.print(reader);

    // Go writes a field even if it is empty, so every object of those releases has it.
    if (isRemoved && (value === '' || value === 0)) return;

    if (isRemoved) this.hasRemoved = true;
    else this.hasUnknown = true;
    addField(draft.unknown, field, value);
  }

  private known(reader: WireReader, draft: Draft, field: Field): void {
    const { type, container } = field;
    if (container === 'map') {
      reader.expect(WireType.bytes, field.goName);
      this.entry(reader, field, draft.mapIn(field));
    } else if (typeof type !== 'string') {
      reader.expect(WireType.bytes, field.goName);
      this.inner(reader, draft, field, type);
    } else if (container === 'list') {
      this.scalars(reader, draft, field, type);
    } else {
      reader.expect(wireTypeOf(type), field.goName);

      // Still read the bytes, to find damage. Only their JSON is not parsed.
      if (type === 'fieldsv1' && this.skipsFieldSets && this.path[0] === 'metadata') {
        readRawBytes(reader.message(), 'FieldsV1');
      } else draft.slots[field.at] = readScalar(reader, type);
    }
  }

  private inner(reader: WireReader, draft: Draft, field: Field, type: ShapeName): void {
    const shape = shapeOf(type);
    const inside = reader.message();
    if (field.container !== 'list') {
      this.message(inside, draft.messageIn(field, shape));
      return;
    }

    this.budget.spend(shape.kept);
    const list = draft.listIn(field);
    this.path.push(list.length);
    const element = new Draft(shape);
    this.message(inside, element);
    this.path.pop();
    list.push(element.finish());
  }

  /** One element, or numbers packed into one run of bytes, which upstream accepts too. */
  private scalars(reader: WireReader, draft: Draft, field: Field, type: Scalar): void {
    const wireType = wireTypeOf(type);
    if (wireType === WireType.varint && reader.wireType === WireType.bytes) {
      const packed = reader.message();
      while (packed.at < packed.end) {
        this.budget.spend(1);
        draft.listIn(field).push(readScalar(packed, type));
      }

      return;
    }

    reader.expect(wireType, field.goName);
    draft.listIn(field).push(readScalar(reader, type));
  }

  /** Like upstream, nothing here looks at the wire types of key and value. */
  private entry(reader: WireReader, { type }: Field, map: Map<string, JsonValue>): void {
    const end = reader.extent();
    let key = '';
    let value: JsonValue | undefined;
    while (reader.at < end) {
      reader.tag();
      if (reader.field === 1) key = readWireText(reader);
      else if (reader.field === 2) value = this.entryValue(reader, type, key);
      else reader.skip(end);
    }

    reader.at = end;
    map.set(key, value ?? (type === 'bytes' ? '' : zeroValue(type)));
  }

  private entryValue(reader: WireReader, type: Field['type'], key: string): JsonValue {
    if (typeof type === 'string') return readScalar(reader, type);

    const shape = shapeOf(type);
    this.budget.spend(shape.kept);
    const draft = new Draft(shape);
    this.path.push(key);
    this.message(reader.message(), draft);
    this.path.pop();
    return draft.finish();
  }
}
