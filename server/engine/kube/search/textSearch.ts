/** `--contains`: searches objects as they are printed with Secrets masked, and plain keys and values. */
import type { WantedForm } from '../convert/convert';
import { detectEncoding } from '../decode/encoding';
import type { ItemType } from '../decode/envelope';
import { DecodeError } from '../decode/errors';
import type { StoredObject } from '../decode/storedObject';
import { kindShape } from '../kinds/shapes';
import { isMasked, type Printable, toPrintable } from '../print/printable';
import { isListOfSecrets, isSecret, MASK, mayBeSecret } from '../print/secrets';
import { firstField } from './firstField';
import { asBuffer, StoredText } from './storedText';

export interface SearchedValue {
  /** Undefined if the value is not a Kubernetes object. */
  readonly object: StoredObject | undefined;
  readonly value: Uint8Array;
}

/** Values without a match that could not be searched in full, by cause. */
export type Unsearched = Record<'masked' | 'encrypted' | 'damaged', number>;

/** Empty if the value does not have the text. */
interface Outcome {
  readonly field?: string;
  readonly unsearched?: keyof Unsearched;
}

export const noneUnsearched = (): Unsearched => ({ masked: 0, encrypted: 0, damaged: 0 });

export class TextSearch {
  private readonly stored: StoredText;
  private unsearched = noneUnsearched();

  constructor(
    private readonly text: string,
    private readonly form: WantedForm,
  ) {
    this.stored = new StoredText(text, form);
  }

  /** Whether the value has the text. Counts the values that could not be searched. */
  matches(value: SearchedValue, key: Uint8Array): boolean {
    const { field, unsearched } = this.search(value, key);
    if (unsearched !== undefined) this.unsearched[unsearched]++;
    return field !== undefined;
  }

  /** The first field that has the text, such as `spec.containers[0].image`; empty for none. */
  foundIn(value: SearchedValue, key: Uint8Array): string {
    return this.search(value, key).field ?? '';
  }

  /** The counts since the last call. */
  takeUnsearched(): Unsearched {
    const counts = this.unsearched;
    this.unsearched = noneUnsearched();
    return counts;
  }

  /** A test that valid protobuf of this type lacks the text. Undefined if bytes cannot show that. */
  byteTest(
    type: ItemType,
  ): ((bytes: Uint8Array, start: number, end: number) => boolean) | undefined {
    // Secrets must be counted.
    if (isSecret(type) || isListOfSecrets(type) || !this.stored.isVerbatimIn(type)) {
      return undefined;
    }

    return (bytes, start, end) => !this.stored.hasSourceIn(asBuffer(bytes, start, end));
  }

  private search({ object, value }: SearchedValue, key: Uint8Array): Outcome {
    if (object === undefined) {
      const inValue = this.searchPlain(value, key);
      const isInKey = inValue.field === undefined && asBuffer(key).includes(this.stored.bytes);
      return isInKey ? { field: 'key' } : inValue;
    }

    if (object.encoding === 'encrypted') return { unsearched: 'encrypted' };

    const hasMasks = isSecret(object) || isMasked(object, key);

    // Never rule out a masked object by its bytes: the counts would reveal what a Secret holds.
    if (!hasMasks && this.stored.isAbsentFrom(object)) return {};

    const printed = this.print(object, key);
    if (printed === undefined || printed.damage !== undefined) return { unsearched: 'damaged' };

    const shape = kindShape(printed.value['apiVersion'] as string, object.kind);
    const field = firstField(printed.value, shape, (each) => {
      if (typeof each !== 'string') return String(each) === this.text;

      // The mask is our own text, so it must not match.
      const open = hasMasks && each.endsWith(MASK) ? each.slice(0, -MASK.length) : each;
      return open.includes(this.text);
    });
    if (field !== undefined) return { field };
    return hasMasks ? { unsearched: 'masked' } : {};
  }

  private print(object: StoredObject, key: Uint8Array): Printable | undefined {
    try {
      return toPrintable(object, { ...this.form, key, modRevision: 0n, dropsManagedFields: true });
    } catch (error) {
      if (error instanceof DecodeError) return undefined;

      throw error;
    }
  }

  private searchPlain(value: Uint8Array, key: Uint8Array): Outcome {
    const { kind } = detectEncoding(value);
    if (kind === 'encrypted') return { unsearched: 'encrypted' };

    // A value in one of these encodings gets here only if it could not be decoded.
    if (kind === 'protobuf' || kind === 'cbor') return { unsearched: 'damaged' };
    if (mayBeSecret(key, value)) return { unsearched: 'masked' };
    return asBuffer(value).includes(this.stored.bytes) ? { field: 'value' } : {};
  }
}
