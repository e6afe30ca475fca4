/** Rules out a text by an object's stored bytes, where the printed object cannot have it either. */
import { isServedAsStored, type WantedForm } from '../convert/convert';
import type { ItemType } from '../decode/envelope';
import type { StoredObject } from '../decode/storedObject';
import { kindShape, type Scalar, type Shape, shapeOf } from '../kinds/shapes';

/** Covers every part of a time or a quantity. Protobuf stores those in another form. */
const TIME_OR_QUANTITY = /^[-+\d:TZeEinumkKMGP]*(?:\.[\dZeEinumkKMGTP]*)?$/;
const BASE64 = /^[A-Za-z\d+/=]+$/;
/** U+FFFD is printed for bytes that are not UTF-8. */
const NEVER_STORED = /[\ufffd\p{Cs}]/u;
/** JSON may write these with a backslash. Any character may be written with `\u`. */
const SHORT_ESCAPE = /["\\/\p{Cc}]/u;

export const asBuffer = (bytes: Uint8Array, start = 0, end = bytes.length): Buffer =>
  Buffer.from(bytes.buffer, bytes.byteOffset + start, end - start);

export class StoredText {
  readonly bytes: Buffer;
  /** In JSON without these bytes, no escape hides the text. */
  private readonly escape: Buffer;
  private readonly verbatimTypes = new Map<string, boolean>();

  constructor(
    private readonly text: string,
    private readonly form: WantedForm,
  ) {
    this.bytes = Buffer.from(text);
    this.escape = Buffer.from(SHORT_ESCAPE.test(text) ? '\\' : '\\u');
  }

  /** False if in doubt. */
  isAbsentFrom(object: StoredObject): boolean {
    const { encoding } = object;
    const stored = asBuffer(object.value);
    if (stored.includes(this.bytes)) return false;
    if (encoding === 'protobuf') return this.isVerbatimIn(object);
    return encoding === 'json' && !stored.includes(this.escape) && this.addsNothing(object);
  }

  /** Whether protobuf of this type prints the text only if it stores the same bytes. */
  isVerbatimIn(type: ItemType): boolean {
    const name = `${type.apiVersion}/${type.kind}`;
    let isVerbatim = this.verbatimTypes.get(name);
    if (isVerbatim === undefined) {
      const shape = kindShape(type.apiVersion, type.kind);
      isVerbatim = shape !== undefined && this.addsNothing(type) && !this.mayBeEncoded(shape);
      if (shape !== undefined) this.verbatimTypes.set(name, isVerbatim);
    }
    return isVerbatim;
  }

  /** A conversion adds values, and an object may be stored without its type. */
  private addsNothing(type: ItemType): boolean {
    const { text, form } = this;
    if (type.apiVersion.includes(text) || type.kind.includes(text)) return false;
    return !NEVER_STORED.test(text) && isServedAsStored(type, form);
  }

  private mayBeEncoded(shape: Shape): boolean {
    if (TIME_OR_QUANTITY.test(this.text)) return true;
    const scalars = scalarsIn(shape);
    if (scalars.has('rawextension') || scalars.has('json')) return true;
    return scalars.has('bytes') && BASE64.test(this.text);
  }
}

function scalarsIn(root: Shape): ReadonlySet<Scalar> {
  const scalars = new Set<Scalar>();
  const shapes = new Set([root]);
  // The loop also visits the shapes that it adds.
  for (const { fields } of shapes) {
    for (const { type } of fields) {
      if (typeof type === 'string') scalars.add(type);
      else shapes.add(shapeOf(type));
    }
  }
  return scalars;
}
