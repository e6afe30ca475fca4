/** Tables for `wireScan.ts` that describe what upstream's generated decoders accept. */
import { TAGS } from '../decode/wirePositions';
import { wireTypeOf } from './scalars';
import { SCALAR_MESSAGES } from './scalarMessages';
import { type Field, kindShape, type Shape, shapeOf } from './shapes';
import { type MessageSteps, skipValid, Step } from './wireScan';

const MOST_FIELDS = TAGS / 8;

const VARINT = 0;
const BYTES = 2;

/** Nested tables are built on first use: most objects use few of their kind's messages. */
export class WireTable implements MessageSteps {
  readonly steps = new Uint8Array(TAGS);
  /** By the number of the field that contains the message. */
  private readonly known: (WireTable | undefined)[] = Array.from({ length: MOST_FIELDS });

  constructor(
    readonly shape: Shape,
    private readonly tables: WireTables,
  ) {
    // Upstream skips unknown fields. Map entries are stricter: label lookup expects none.
    for (let number = 1; number < MOST_FIELDS && !isEntry(shape); number++) {
      this.steps[number * 8 + VARINT] = Step.varint;
      this.steps[number * 8 + BYTES] = Step.bytes;
    }
    for (const field of shape.fields) if (field.number < MOST_FIELDS) this.add(field);
  }

  /**
   * True if upstream's decoder accepts the message. False if it may refuse it:
   * `checkMessage` knows.
   */
  isSurelyValid(data: Uint8Array, start: number, end: number): boolean {
    try {
      return skipValid(data, start, end, this, this.steps) === end;
    } catch (error) {
      // The message is nested deeper than the stack allows.
      if (error instanceof RangeError) return false;
      throw error;
    }
  }

  inside(tag: number): WireTable {
    const number = tag >> 3;
    return (this.known[number] ??= this.tables.inside(this.shape.byNumber.get(number)));
  }

  private add({ number, type, container }: Field): void {
    const tag = number * 8;
    this.steps.fill(Step.other, tag, tag + 8);
    const isVarint = typeof type === 'string' && wireTypeOf(type) === VARINT;
    if (isVarint && container !== 'map') this.steps[tag + VARINT] = Step.varint;
    else this.steps[tag + BYTES] = container === 'map' ? entryStep(type) : stepOf(type);
  }
}

/** For values that are not integers. */
function stepOf(type: Field['type']): number {
  if (type === 'quantity') return Step.quantity;
  if (type === 'time' || type === 'microtime') return Step.time;
  if (type === 'double') return Step.other;
  const message = typeof type === 'string' ? SCALAR_MESSAGES.get(type) : shapeOf(type);
  if (message === undefined) return Step.bytes;
  return [1, 2].every((number) => isText(message.byNumber.get(number))) ? Step.pair : Step.message;
}

const isText = (field: Field | undefined): boolean =>
  (field?.type === 'string' || field?.type === 'bytes') && field.container !== 'map';

const entryStep = (type: Field['type']): number =>
  stepOf(type) === Step.bytes ? Step.pair : Step.message;

const isEntry = ({ name }: Shape): boolean => name === ENTRY;
const ENTRY = 'entry';

function shapeWith(name: string, ...types: readonly (readonly [string, Field['type']])[]): Shape {
  const fields = types.map(([goName, type], at): Field => {
    return { at, number: at + 1, name: goName, goName, container: 'one', type, keep: false };
  });
  return { name, fields, byNumber: new Map(fields.map((each) => [each.number, each])), kept: 0 };
}

const METADATA_ONLY = shapeWith('', ['ObjectMeta', { message: 'meta.v1.ObjectMeta' }]);

class WireTables {
  private readonly byVersion = new Map<string, Map<string, WireTable>>();
  private readonly messages = new Map<string, WireTable>();
  private known: WireTable | undefined;

  /** For objects whose metadata alone is checked. */
  get metadata(): WireTable {
    return (this.known ??= new WireTable(METADATA_ONLY, this));
  }

  of(apiVersion: string, kind: string): WireTable {
    return this.byVersion.get(apiVersion)?.get(kind) ?? this.make(apiVersion, kind);
  }

  /** The table for a field's message, or for its entries if it is a map. */
  inside(field: Field | undefined): WireTable {
    if (field === undefined) throw new RangeError('an unknown field has no message type');
    const { type, container } = field;
    const isMap = container === 'map';
    const name = `${isMap ? 'map of ' : ''}${nameOf(type)}`;
    const known = this.messages.get(name);
    if (known !== undefined) return known;
    const shape = isMap ? shapeWith(ENTRY, ['Key', 'string'], ['Value', type]) : messageOf(type);
    const table = new WireTable(shape, this);
    this.messages.set(name, table);
    return table;
  }

  private make(apiVersion: string, kind: string): WireTable {
    const shape = kindShape(apiVersion, kind);
    // Not cached by name: a stored kind can be any string.
    if (shape === undefined) return this.metadata;
    const table = new WireTable(shape, this);
    const kinds = this.byVersion.get(apiVersion) ?? new Map<string, WireTable>();
    this.byVersion.set(apiVersion, kinds.set(kind, table));
    return table;
  }
}

/** Only quantities that take the fast path of `isSurelyValid` count as valid. */
const QUANTITY = shapeWith(ENTRY);

const nameOf = (type: Field['type']): string => (typeof type === 'string' ? type : type.message);

function messageOf(type: Field['type']): Shape {
  if (type === 'quantity') return QUANTITY;
  const shape = typeof type === 'string' ? SCALAR_MESSAGES.get(type) : shapeOf(type);
  if (shape === undefined) throw new RangeError(`${nameOf(type)} is not a message`);
  return shape;
}

const tables = new WireTables();

export const metadataTable = (): WireTable => tables.metadata;

/** Falls back to `metadataTable` for kinds that the descriptor lacks. */
export const wireTableOf = (apiVersion: string, kind: string): WireTable =>
  tables.of(apiVersion, kind);
