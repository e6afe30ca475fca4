/**
 * Drops valid objects that do not match, without decoding them. Leaves all others to the decoder.
 */
import { skipValid, Step } from '../kinds/wireScan';
import { wireTableOf, type WireTable } from '../kinds/wireTable';
import type { ItemType } from './envelope';
import type { ByteTest } from './byteTests';
import { PlainEnvelope } from './plainEnvelope';
import { contentStart, lengthAt, tagAt } from './wirePositions';

/** What to do with a field. */
export const FieldAction = {
  stop: 0,
  pass: 1,
  flag: 2,
  bytes: 3,
  text: 4,
  label: 5,
  inside: 6,
  /** Only the first of several counts. */
  first: 7,
} as const;

/** By tag: the field's number times eight, plus its wire type. */
export interface FieldActions {
  readonly actions: Uint8Array;
  /** Where a text or flag is noted. */
  readonly slots: Uint8Array;
  readonly inside: (FieldActions | undefined)[];
  /** See `stepsUpTo`; made on first use. */
  steps: Uint8Array | undefined;
}

/** End of a slot whose start is a number. */
export const NUMBER = -2;
const ABSENT = -1;

export interface PrefilterPlan {
  /** Actions for the object's top-level message. */
  readonly object: FieldActions;
  /** Labels asked for, as bytes; label `i` is noted in slot `i`. */
  readonly labels: readonly Uint8Array[];
  readonly slotCount: number;
  /** If one returns false, the object does not match. */
  readonly tests: readonly ByteTest[];
}

export class Prefilter {
  /** Two numbers a slot: start and end of a text, or a number and `NUMBER`. */
  private readonly found: Int32Array;
  private readonly envelope: PlainEnvelope;
  private readonly table: WireTable;
  /** Whether the first element of a list was seen in this object. */
  private wasInFirst = false;

  constructor(
    item: ItemType,
    private readonly plan: PrefilterPlan,
  ) {
    this.table = wireTableOf(item.apiVersion, item.kind);
    this.found = new Int32Array(2 * plan.slotCount);
    this.envelope = new PlainEnvelope(item);
  }

  /** True only for an object that can be read and is not selected. */
  rejects(bytes: Uint8Array, start: number, end: number): boolean {
    const { found, plan, envelope } = this;
    const from = envelope.messageAt(bytes, start, end);
    if (from < 0) return false;
    found.fill(ABSENT);
    this.wasInFirst = false;
    try {
      if (!this.scan(bytes, from, envelope.endOf(end), plan.object, this.table)) return false;
    } catch (error) {
      // The object is nested deeper than the stack allows.
      if (error instanceof RangeError) return false;
      throw error;
    }
    for (const test of plan.tests) if (!test(bytes, found)) return true;
    return false;
  }

  /** Notes what the selectors need and checks for damage, in one pass. */
  private scan(
    data: Uint8Array,
    start: number,
    end: number,
    fields: FieldActions,
    table: WireTable,
  ): boolean {
    let firsts = 0;
    for (let at = start; ;) {
      at = skipValid(data, at, end, table, (fields.steps ??= stepsUpTo(fields, table)));
      if (at >= end) return at === end;
      const tag = tagAt(data, at);
      at += tag < 0x80 ? 1 : 2;
      const action = fields.actions[tag];
      if (action === FieldAction.flag) {
        if (table.steps[tag] !== Step.varint || !this.isFlag(data, at++, fields, tag)) return false;
        continue;
      }
      const content = contentStart(data, at);
      at = content + lengthAt(data, at);
      if (at > end) return false;
      const isValid =
        action === FieldAction.first && firsts++ > 0
          ? table.inside(tag).isSurelyValid(data, content, at)
          : this.enter(data, content, at, fields, table, tag);
      if (!isValid) return false;
    }
  }

  private enter(
    data: Uint8Array,
    start: number,
    end: number,
    { actions, slots, inside }: FieldActions,
    table: WireTable,
    tag: number,
  ): boolean {
    const step = table.steps[tag];
    switch (actions[tag]) {
      case FieldAction.text:
        this.put(slots[tag] ?? 0, start, end);
        return step === Step.bytes;
      case FieldAction.label:
        return step === Step.pair && this.isLabel(data, start, end);
      case FieldAction.first:
        // The message around the list comes in parts: leave it to the decoder.
        if (this.wasInFirst) return false;
        this.wasInFirst = true;
        break;
      default:
    }
    const message = inside[tag];
    if (message === undefined || (step !== Step.message && step !== Step.pair)) return false;
    return this.scan(data, start, end, message, table.inside(tag));
  }

  /** A map entry as Kubernetes writes one: a key, then a value. */
  private isLabel(data: Uint8Array, start: number, end: number): boolean {
    const key = contentStart(data, start + 1);
    const keyEnd = key + lengthAt(data, start + 1);
    if (data[start] !== 0x0a || keyEnd >= end || data[keyEnd] !== 0x12) return false;
    const value = contentStart(data, keyEnd + 1);
    if (value + lengthAt(data, keyEnd + 1) !== end) return false;
    const { labels } = this.plan;
    for (let i = 0; i < labels.length; i++) {
      const label = labels[i];
      if (label !== undefined && isSame(data, key, keyEnd, label)) this.put(i, value, end);
    }
    return true;
  }

  /** Notes an integer, if it has one byte. */
  private isFlag(data: Uint8Array, at: number, { slots }: FieldActions, tag: number): boolean {
    const byte = data[at] ?? 0x80;
    this.put(slots[tag] ?? 0, byte, NUMBER);
    return byte < 0x80;
  }

  private put(slot: number, start: number, end: number): void {
    this.found[2 * slot] = start;
    this.found[2 * slot + 1] = end;
  }
}

/** The steps of the damage check, made to stop at each field that has an action. */
function stepsUpTo({ actions }: FieldActions, { steps }: WireTable): Uint8Array {
  const isSkipped = (tag: number): boolean =>
    actions[tag] === FieldAction.pass || actions[tag] === FieldAction.bytes;
  return steps.map((step, tag) => (isSkipped(tag) ? step : Step.other));
}

export function isSame(data: Uint8Array, start: number, end: number, text: Uint8Array): boolean {
  const { length } = text;
  if (end - start !== length) return false;
  for (let i = 0; i < length; i++) if (data[start + i] !== text[i]) return false;
  return true;
}
