/** An item as plain data, for the formats that show whole objects. */
import { utf8Strict } from '#common/cluster/bytes';
import { cellText } from '#common/text/escape';
import { leaseText } from '#common/text/leaseText';
import { keyText } from '#engine/kube/print/keyText';
import type { WantedForm } from '#engine/kube/convert/convert';
import { DecodeError } from '#engine/kube/decode/errors';
import type { MemberOrder } from '#engine/kube/print/order';
import { withoutManagedFields } from '#engine/kube/print/managedFields';
import type { Layout } from '#engine/kube/print/json';
import { MASK, type PrintOptions, toPrintable } from '#engine/kube/print/printable';
import type { TextBuffer } from '#engine/kube/print/textBuffer';
import { WireJson } from '#engine/kube/print/wireJson';
import { mayBeSecret } from '#engine/kube/print/secrets';
import { jsonKey } from '../receipts/receiptJson';
import { type CliError, failure } from '../exit';
import { foreignEncoding } from './encoding';
import type { PrintedItem } from './rows';
import type { JsonObject } from '#engine/kube/decode/jsonValue';
import type { StoredObject } from '#engine/kube/decode/storedObject';

export interface PlainOptions {
  /** The user asked for one object by name: show as much of it as can be read, without a List. */
  readonly single: boolean;
  readonly showSecrets: boolean;
  readonly showManagedFields: boolean;
  readonly form?: WantedForm;
  /** An API server returned the objects, so they keep their version. */
  readonly served?: boolean;
  /** Skips, with a notice, an object whose damage shows only when it is fully decoded. */
  readonly skipUnreadable: boolean;
  readonly notice: (text: string) => void;
}

/** An item to be printed. */
export interface Plain {
  readonly value: JsonObject;
  readonly order: MemberOrder;
  /** Thrown after a partial value is written. */
  readonly fault?: CliError;
}

/** Undefined for an item that is left out. */
export type ToPlain = (item: PrintedItem) => Plain | undefined;

export function plainConverter(choice: PlainOptions): ToPlain {
  const printed = new Set<string>();
  const noticeOnce = (text: string): void => {
    if (printed.has(text)) return;

    printed.add(text);
    choice.notice(text);
  };

  return (item) => {
    const { object } = item.object;
    if (object === undefined) {
      return { value: plainValue(item, choice.showSecrets), order: 'given' };
    }

    try {
      return plainObject(object, item, choice, noticeOnce);
    } catch (error) {
      if (!(error instanceof DecodeError)) throw error;

      const text = `${keyText(item.key)} cannot be shown: ${cellText(error.message)}`;
      if (!choice.skipUnreadable) throw failure(text, { cause: error });

      choice.notice(`${text}; it is left out`);
      return undefined;
    }
  };
}

/** Collects the JSON of items, and the text between them, as bytes. */
export interface JsonCollector {
  readonly out: TextBuffer;
  /** Adds `before` and the item. Adds nothing and returns false for an item that is left out. */
  readonly add: (item: PrintedItem, before?: string) => boolean;
}

export function jsonCollector(choice: PlainOptions, layout: Layout): JsonCollector {
  const toPlain = plainConverter(choice);
  const wireJson = new WireJson(layout);
  const { json } = wireJson;
  const add = (item: PrintedItem, before = ''): boolean => {
    const { object } = item.object;
    const { length } = json.out;
    json.out.add(before);

    // Try the fast way, straight from the stored bytes. If it gives up, undo what it has written.
    if (object && wireJson.append(object, printOptions(item, choice))) return true;

    json.rewind(length, 0);
    const plain = toPlain(item);
    if (plain === undefined) return false;

    json.out.add(before);
    json.value(plain.value, plain.order);
    return true;
  };

  return { out: json.out, add };
}

const printOptions = ({ key, modRevision }: PrintedItem, choice: PlainOptions): PrintOptions => ({
  key,
  modRevision,
  reveal: choice.showSecrets,
  ...choice.form,
  asStored: choice.served === true,
  dropsManagedFields: !choice.showManagedFields,
});

/** Prepares an object for JSON or YAML. Throws `DecodeError` for a damaged one, unless it was asked for by name. */
function plainObject(
  object: StoredObject,
  item: PrintedItem,
  choice: PlainOptions,
  notice: (text: string) => void,
): Plain {
  const { value, warning, damage } = toPrintable(object, printOptions(item, choice));
  if (damage !== undefined && !choice.single) throw new DecodeError(damage);

  if (warning !== undefined) notice(warning);
  const printable = choice.showManagedFields ? value : withoutManagedFields(value);
  const plain = { value: printable, order: 'kubectl' } as const;
  if (damage === undefined) return plain;

  const text = `${keyText(item.key)} is damaged, and shown as far as it could be read: ${cellText(damage)}`;
  return { ...plain, fault: failure(text) };
}

/** Prepares a value that is not an object for JSON or YAML. Masks it by default if it may be a damaged Secret. */
function plainValue(item: PrintedItem, showSecrets: boolean): JsonObject {
  const { value } = item.object;
  const key = jsonKey(item.key);
  const hidden = !showSecrets && mayBeSecret(item.key, value);
  return {
    key: typeof key === 'string' ? key : { hex: key.hex },
    modRevision: item.modRevision.toString(),
    size: item.size,
    ...(item.lease !== undefined && { lease: leaseText(item.lease) }),
    ...(hidden ? { value: MASK } : valueMembers(value)),
  };
}

function valueMembers(value: Uint8Array): JsonObject {
  const encoding = foreignEncoding(value);
  const text = utf8Strict(value);
  if (encoding !== '') return { encoding, valueBase64: Buffer.from(value).toString('base64') };
  if (text !== undefined) return { value: text };
  return { valueBase64: Buffer.from(value).toString('base64') };
}
