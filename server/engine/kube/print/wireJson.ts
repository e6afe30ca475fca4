/**
 * JSON straight from the bytes of an object that is stored as API servers write it: known fields in
 * the order of their numbers, and sorted maps. That is five times as fast as building the object
 * first, and gives the same text. Any other object is left to `toPrintable`.
 */
import { DecodeBudget } from '../decode/budget';
import { DecodeError } from '../decode/errors';
import { openEnvelope } from '../decode/envelope';
import { WireReader, WireType } from '../decode/wire';
import { isChoice, isOmitted, UNDECODED } from '../kinds/draft';
import { readScalar } from '../kinds/scalars';
import { type Field, kindShape, type Shape, shapeOf } from '../kinds/shapes';
import { writeFieldSet } from './fieldSet';
import { JsonWriter, type Layout, OPEN_LIST, OPEN_OBJECT } from './json';
import {
  type JsonMember,
  type MemberPlan,
  type Places,
  planMembers,
  valueWireType,
} from './memberPlan';
import { isPrintedAsStored, type PrintOptions } from './printable';
import { viewOf } from './textBuffer';
import { isUsualTime, WireTime } from './wireTime';
import type { JsonValue } from '../decode/jsonValue';
import type { StoredObject } from '../decode/storedObject';

/** Only custom resource schemas nest deeply enough to reach this. `readNamed` allows far more. */
const MAX_FOUND = 1024;

/** Prints objects one after the other, and keeps the plans of their messages. */
export class WireJson {
  readonly json: JsonWriter;
  private readonly plans = new Map<Shape | string, MemberPlan>();
  private readonly times = new WireTime();
  /** For each member of the open messages: where its first value starts, and how many it has. */
  private readonly found = new Int32Array(MAX_FOUND);
  private foundCount = 0;
  private bytes: Uint8Array = new Uint8Array();
  private view = viewOf(this.bytes);
  private reader = new WireReader(this.bytes);
  private budget = new DecodeBudget();
  private skipsFieldSets = false;

  constructor(
    layout: Layout,
    /** Chooses the object's top-level members. */
    private readonly keeps: (name: string) => boolean = () => true,
  ) {
    this.json = new JsonWriter(layout);
  }

  /** The text of what `toPrintable` returns, in kubectl's order, or undefined. */
  print(object: StoredObject, options: PrintOptions): string | undefined {
    this.json.rewind(0, 0);
    return this.append(object, options) ? this.json.out.toString() : undefined;
  }

  /** Adds that text to `json`, or adds nothing and returns false. */
  append(object: StoredObject, options: PrintOptions): boolean {
    const { apiVersion, kind, encoding } = object;
    if (encoding !== 'protobuf' || !isPrintedAsStored(object, options)) return false;

    const shape = kindShape(apiVersion, kind);
    if (shape === undefined) return false;

    const plan = this.planned(`${apiVersion}/${kind}`, shape, { apiVersion, kind });
    const { length } = this.json.out;
    try {
      this.start(openEnvelope(object.value, object).raw);
      this.message(plan, options);
      return true;
    } catch (error) {
      if (!(error instanceof DecodeError)) throw error;

      this.found.fill(0);
      this.json.rewind(length, 0);
      return false;
    }
  }

  private start(raw: Uint8Array): void {
    this.bytes = raw;
    this.view = viewOf(raw);
    this.reader = new WireReader(raw).forText();
    this.budget = new DecodeBudget();
    this.foundCount = 0;
    this.skipsFieldSets = false;
  }

  private planned(key: Shape | string, shape: Shape, added?: Record<string, string>): MemberPlan {
    let plan = this.plans.get(key);
    if (plan === undefined) {
      if (isChoice(shape)) throw unusual();

      this.plans.set(key, (plan = planMembers(shape, added)));
    }

    return plan;
  }

  /** Prints the rest of the reader. Only the object itself and its metadata get `options`. */
  private message({ members, places }: MemberPlan, options?: PrintOptions): void {
    const { json, found, reader } = this;
    const base = this.foundCount;
    this.foundCount += 2 * members.length;
    if (this.foundCount > MAX_FOUND) throw unusual();

    // This is more than `readNamed` spends, so an object that it cuts short never passes.
    this.budget.spend(members.length + this.findFields(places, base));
    json.open(OPEN_OBJECT);
    let slot = base - 2;
    for (const member of members) {
      slot += 2;
      const count = found[slot + 1] ?? 0;
      if (count === 0 && member.absent === undefined && options === undefined) continue;

      reader.at = found[slot] ?? 0;
      found[slot + 1] = 0;
      if (options === undefined || !this.changed(member, count, options)) {
        this.member(member, count);
      }
    }

    json.close(OPEN_OBJECT);
    this.foundCount = base;
  }

  /** Fills `found`, and returns the number of fields. */
  private findFields(places: Places, base: number): number {
    const { reader, found, bytes } = this;
    let count = 0;
    for (let previous = 0; reader.at < reader.end; count++) {
      reader.tag();
      const { field } = reader;
      const place = field > 0 ? places[field] : undefined;
      if (place?.wireType !== reader.wireType) throw unusual();
      if (field < previous || (field === previous && !place.repeats)) throw unusual();

      if (place.omitsZero && bytes[reader.at] === 0 && reader.at < reader.end) {
        reader.at++;
      } else if (typeof place.target === 'number') {
        const slot = base + 2 * place.target;

        // The values of a repeated field follow each other, so the first position is enough.
        if (field > previous) found[slot] = reader.at;
        found[slot + 1] = (found[slot + 1] ?? 0) + 1;
        reader.skip();
      } else {
        const outer = reader.enter();
        count += this.findFields(place.target, base);
        reader.leave(outer);
      }

      previous = field;
    }

    return count;
  }

  /** Prints the members that differ from what is stored, and returns false for all others. */
  private changed(member: JsonMember, count: number, options: PrintOptions): boolean {
    const { json } = this;
    if (json.depth === 1 && !this.keeps(member.name)) return true;

    if (json.depth === 1 && member.name === 'metadata') {
      if (count === 0 || member.field === undefined) throw unusual();

      this.name(member);
      this.value(member.field.type, options);
    } else if (json.depth === 2 && member.name === 'resourceVersion') {
      this.known(member, String(options.modRevision));
    } else if (json.depth === 2 && member.name === 'managedFields' && options.dropsManagedFields) {
      // All but their field sets are printed, to find damage.
      const { length } = json.out;
      this.skipsFieldSets = true;
      this.member(member, count);
      this.skipsFieldSets = false;
      json.rewind(length, 2);
    } else return false;
    return true;
  }

  private member(member: JsonMember, count: number): void {
    const { field, absent } = member;
    if (field === undefined || count === 0) {
      if (absent !== undefined) this.known(member, absent);
    } else if (field.container === 'list' || field.container === 'map') {
      this.name(member);
      if (field.container === 'list') this.list(field, count);
      else this.map(field, count);
    } else if (typeof field.type !== 'string' || (this.isCopied(field) && this.hasBytes())) {
      this.name(member);
      this.value(field.type);
    } else if (field.type === 'time' && isUsualTime(this.reader, this.view)) {
      this.name(member);
      this.times.write(this.json.out, this.view, this.reader.at);
    } else {
      const value = readScalar(this.reader, field.type);
      if (!isOmitted(field, value)) this.known(member, value);
    }
  }

  private isCopied({ type, container }: Field): boolean {
    return type === 'string' || (type === 'fieldsv1' && container === 'pointer');
  }

  private hasBytes(): boolean {
    return ((this.bytes[this.reader.at] ?? 0) & 0x7f) !== 0;
  }

  private name({ name, cache }: JsonMember): void {
    this.json.member(name, cache);
  }

  private known(member: JsonMember, value: JsonValue): void {
    this.name(member);
    this.json.value(value, 'kubectl');
  }

  private list({ type }: Field, count: number): void {
    this.json.open(OPEN_LIST);
    for (let i = 0; i < count; i++) {
      if (i > 0) this.reader.tag();
      this.json.next();
      this.value(type);
    }

    this.json.close(OPEN_LIST);
  }

  private map({ type }: Field, count: number): void {
    const { json, reader } = this;
    json.open(OPEN_OBJECT);
    for (let i = 0, previous = ''; i < count; i++) {
      if (i > 0) reader.tag();
      const outer = reader.enter();
      this.expectTag(1, WireType.bytes);
      const end = reader.extent();
      const key = reader.textAt(reader.at, end);
      json.next();

      // Keys must be sorted and unique to be copied, and `x-undecoded` has an order of its own.
      if (key <= previous || key === UNDECODED) throw unusual();
      if (!json.out.addQuotedBytes(this.view, reader.at, end)) throw unusual();

      json.colon();
      reader.at = end;
      this.expectTag(2, valueWireType(type));
      this.value(type);
      if (reader.at !== reader.end) throw unusual();

      reader.leave(outer);
      previous = key;
    }

    json.close(OPEN_OBJECT);
  }

  private expectTag(field: number, wireType: number): void {
    this.reader.tag();
    if (this.reader.field !== field || this.reader.wireType !== wireType) throw unusual();
  }

  /** Prints the value at the reader, and moves past it. */
  private value(type: Field['type'], options?: PrintOptions): void {
    const { reader } = this;
    if (typeof type !== 'string') {
      const shape = shapeOf(type);
      const outer = reader.enter();
      this.message(this.planned(shape, shape), options);
      reader.leave(outer);
      return;
    }

    const { at } = reader;
    if (type === 'string' ? this.copyText() : type === 'fieldsv1' && this.copyFieldSet()) return;
    if (type === 'fieldsv1' && this.skipsFieldSets) throw unusual();

    reader.at = at;
    this.json.value(readScalar(reader, type), 'kubectl');
  }

  private copyText(): boolean {
    const end = this.reader.extent();
    const start = this.reader.at;
    this.reader.at = end;
    return this.json.out.addQuotedBytes(this.view, start, end);
  }

  private copyFieldSet(): boolean {
    const raw = this.reader.message();
    if (!raw.next('FieldsV1') || raw.field !== 1 || raw.wireType !== WireType.bytes) return false;
    if (raw.extent() !== raw.end) return false;
    return this.skipsFieldSets || writeFieldSet(this.json, this.view, raw.at, raw.end);
  }
}

const unusual = (): DecodeError => new DecodeError('API servers do not write this');
