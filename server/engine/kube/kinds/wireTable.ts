/** Writes the rows for `assembly/scan.ts` that describe what upstream's generated decoders accept. */
import { WireType } from '../decode/wire';
import { messageShape, SCALAR_MESSAGES } from './scalarMessages';
import { wireTypeOf } from './scalars';
import {
  BYTES,
  KIND_MASK,
  LABEL,
  MARK_SHIFT,
  MESSAGE,
  OTHER,
  PAIR,
  QUANTITY,
  ROW_BYTES,
  ROW_MASK,
  ROWS_START,
  TAGS,
  TIME,
  VARINT,
} from './scanLayout';
import type { ScanModule } from './scanModule';
import { type Field, kindShape, type Shape, shapeOf } from './shapes';

/** A field that the caller reads. If it has another type, the scan fails. */
export interface WantedField {
  readonly type: 'number' | 'text' | 'label' | 'message';
  /** The scan reports the field under this number, unless it is 0. */
  readonly mark: number;
  readonly inside?: WantedFields;
}

/** By field number. */
export type WantedFields = Record<number, WantedField>;

export interface MessageType {
  readonly shape: Shape;
  readonly wanted?: WantedFields | undefined;
}

/** A step for each of the eight wire types. */
const FIELD_BYTES = 8 * 4;

/** Rows are added on first use: most objects use few of their kind's messages. */
export class WireTable {
  /** The address after the last row. */
  end = ROWS_START;
  private readonly types = new Map<number, MessageType>();
  /** By shape, then by the wanted fields as JSON. */
  private readonly rows = new Map<Shape, Map<string, number>>();

  constructor(readonly module: ScanModule) {}

  /** Returns the address of the type's row. */
  rowOf(type: MessageType): number {
    const rows = this.rows.get(type.shape) ?? new Map<string, number>();
    const key = JSON.stringify(type.wanted ?? {});
    const row = rows.get(key) ?? this.addRow(type);
    this.rows.set(type.shape, rows.set(key, row));
    return row;
  }

  /** Links the step at this address to the row of its message. False if it needs none. */
  addNestedRow(address: number): boolean {
    const step = this.module.read(address);
    const type = this.types.get(address & ROW_MASK);
    const field = type?.shape.byNumber.get(Math.floor((address % ROW_BYTES) / FIELD_BYTES));
    if (field === undefined || !isMessage(step & KIND_MASK) || (step & ROW_MASK) !== 0) {
      return false;
    }

    const wanted = type?.wanted?.[field.number]?.inside;
    this.module.write(address, step | this.rowOf({ shape: messageOf(field), wanted }));
    return true;
  }

  private addRow(type: MessageType): number {
    const { module, end: row } = this;
    this.end += ROW_BYTES;
    this.types.set(row, type);
    module.reserve(this.end);
    module.bytes.fill(OTHER, row, this.end);
    const write = (number: number, step: number): void => {
      const wireType = (step & KIND_MASK) === VARINT ? WireType.varint : WireType.bytes;
      module.write(row + number * FIELD_BYTES + 4 * wireType, step);
    };

    for (let number = 1; number < TAGS / 8; number++) {
      const field = type.shape.byNumber.get(number);
      const wanted = type.wanted?.[number];
      if (field !== undefined) write(number, stepOf(field, wanted));
      else if (wanted === undefined && type.shape.name !== ENTRY) {
        // Upstream skips unknown fields. Map entries are stricter: label lookup expects none.
        write(number, VARINT);
        write(number, BYTES);
      }
    }

    return row;
  }
}

const isMessage = (kind: number): boolean => kind === MESSAGE || kind === PAIR || kind === TIME;

const WANTED_KINDS = { number: VARINT, text: BYTES, label: LABEL, message: MESSAGE } as const;

function stepOf(field: Field, wanted: WantedField | undefined): number {
  const kind = kindOf(field);
  if (wanted === undefined) return kind;

  const wantedKind = WANTED_KINDS[wanted.type];
  const fits = kind === wantedKind || (kind === PAIR && [LABEL, MESSAGE].includes(wantedKind));
  return fits ? wantedKind | (wanted.mark << MARK_SHIFT) : OTHER;
}

function kindOf(field: Field): number {
  const { type, container } = field;
  if (container !== 'map' && typeof type === 'string') {
    if (type === 'quantity') return QUANTITY;
    if (type === 'time' || type === 'microtime') return TIME;
    if (type === 'double') return OTHER;
    if (!SCALAR_MESSAGES.has(type)) return wireTypeOf(type) === WireType.varint ? VARINT : BYTES;
  }

  const { byNumber } = messageOf(field);
  return isText(byNumber.get(1)) && isText(byNumber.get(2)) ? PAIR : MESSAGE;
}

const isText = (field: Field | undefined): boolean =>
  (field?.type === 'string' || field?.type === 'bytes') && field.container !== 'map';

const ENTRY = 'entry';

export const METADATA_ONLY = messageShape('', ['ObjectMeta', { message: 'meta.v1.ObjectMeta' }]);

/** The part of an object that is checked: only its metadata if the descriptor lacks its kind. */
export const checkedShape = (apiVersion: string, kind: string): Shape =>
  kindShape(apiVersion, kind) ?? METADATA_ONLY;

/** The shape of a field's message, or of its entries if it is a map. */
function messageOf({ type, container, goName }: Field): Shape {
  if (container === 'map') return messageShape(ENTRY, ['Key', 'string'], ['Value', type]);

  const shape = typeof type === 'string' ? SCALAR_MESSAGES.get(type) : shapeOf(type);
  if (shape === undefined) throw new RangeError(`${goName} is not a message`);
  return shape;
}
