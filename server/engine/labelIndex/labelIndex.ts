/**
 * Labels and selectable fields of stored objects of one resource: which there are, how many objects
 * have them, and how many a selector matches. Made by `LabelIndexBuilder`, never changed.
 */
import { isAscii } from '#common/cluster/bytes';
import {
  matchesNothing,
  requirementMatcher,
  type FieldRequirement,
  type FieldTransform,
  type LabelRequirement,
  type Operator,
} from '#engine/kube/selectors/index';
import type { Predicate, ObjectAttributes } from '#engine/store/interfaces';
import { CountedTexts } from './countedTexts';
import type { ResourceNoun } from './resourceNoun';

/** How much of the resource was read. */
export interface Coverage {
  /** Objects that the index counts. */
  readonly objects: number;
  /** Objects that are stored, whether the index counts them or not. */
  readonly total: number;
  /** Objects that were read but could not be decoded. The index does not count them. */
  readonly unreadable: number;
  /** Number of positions in the key range where reading began; 1 for a read from the start. */
  readonly startingPoints: number;
  /** False if some objects had no chance to be read, so the counts say nothing of the others. */
  readonly isFair?: boolean;
}

/** The resource and namespace of the indexed objects. */
export interface IndexedResource {
  readonly noun: ResourceNoun;
  /** Only of a custom resource, such as `backups.velero.io`. */
  readonly fullName?: string | undefined;
  /** Undefined for all namespaces, and for a cluster-scoped resource. */
  readonly namespace: string | undefined;
  readonly namespaced: boolean;
  /** Maps a selector's field to its internal name. Throws `SelectorError` for an unknown one. */
  readonly fieldTransform: FieldTransform;
}

/** A label and a field selector. An object must match both; an undefined one matches all. */
export type SelectorPair = Pick<Predicate, 'label' | 'field'>;

export class LabelIndex {
  /** Objects with each label. */
  readonly labelKeys: CountedTexts;
  /** Objects with each selectable field, by its internal name. */
  readonly fieldNames: CountedTexts;

  constructor(
    readonly resource: IndexedResource,
    readonly coverage: Coverage,
    private readonly labels: ReadonlyMap<string, ValuePostings>,
    private readonly fields: ReadonlyMap<string, ValuePostings>,
  ) {
    this.labelKeys = keysOf(labels);
    this.fieldNames = keysOf(fields);
  }

  /** Whether every stored object is counted. */
  get isExact(): boolean {
    return this.coverage.objects >= this.coverage.total;
  }

  /** Whether the objects may be treated as a simple random sample. */
  get isFair(): boolean {
    return this.coverage.isFair !== false;
  }

  /** Number of labels and fields over all objects, as a measure of the index's memory. */
  get pairs(): number {
    const all = [...this.labels.values(), ...this.fields.values()];
    return all.reduce((sum, { count }) => sum + count, 0);
  }

  /** Undefined when no object has the label. With `among`, counts only the objects that match it. */
  labelValues(key: string, among?: SelectorPair): CountedTexts | undefined {
    return this.labels.get(key)?.valuesIn(among && this.selected(among));
  }

  /** By the field's internal name; undefined when no object has it. */
  fieldValues(name: string, among?: SelectorPair): CountedTexts | undefined {
    return this.fields.get(name)?.valuesIn(among && this.selected(among));
  }

  /** Counts the objects that match at least one of the selector pairs. */
  countMatches(selections: readonly SelectorPair[]): number {
    const [first, ...others] = selections.map((selection) => this.selected(selection));
    if (first === undefined) return 0;
    return others.reduce((all, more) => all.unite(more), first).count;
  }

  countLabelMatches(requirement: LabelRequirement): number {
    return this.objectsWithLabel(requirement).count;
  }

  /** The requirement must use the field's internal name. */
  countFieldMatches(requirement: FieldRequirement): number {
    return this.objectsWithField(requirement).count;
  }

  private selected({ label, field }: SelectorPair): ObjectSet {
    if (label !== undefined && matchesNothing(label)) return this.none();

    const all = ObjectSet.all(this.coverage.objects);
    for (const requirement of label?.requirements ?? []) {
      all.intersect(this.objectsWithLabel(requirement));
    }

    for (const requirement of field?.requirements ?? []) {
      all.intersect(this.objectsWithField(requirement));
    }

    return all;
  }

  private none(): ObjectSet {
    return new ObjectSet(this.coverage.objects);
  }

  private objectsWithLabel(requirement: LabelRequirement): ObjectSet {
    const { key, operator } = requirement;
    const set = this.none();
    const postings = this.labels.get(key);
    if (postings !== undefined) addNamed(set, postings, requirement);
    return NEGATIVE.has(operator) ? set.complement() : set;
  }

  /** A missing field equals the empty string. */
  private objectsWithField({ field, operator, value }: FieldRequirement): ObjectSet {
    const set = this.none();
    const postings = this.fields.get(field);
    if (value === '') {
      postings?.addAllTo(set);
      set.complement();
    }

    postings?.addValueTo(set, value);
    return operator === '=' ? set : set.complement();
  }
}

/** Each negates another operator, so it also matches objects without the label. */
const NEGATIVE: ReadonlySet<Operator> = new Set<Operator>(['!=', 'notin', '!']);

/** Adds the objects that match the requirement, or its positive form if it is in `NEGATIVE`. */
function addNamed(set: ObjectSet, postings: ValuePostings, requirement: LabelRequirement): void {
  const { key, operator, values } = requirement;
  switch (operator) {
    case 'exists':
    case '!':
      postings.addAllTo(set);
      break;
    case 'gt':
    case 'lt': {
      const matches = requirementMatcher(requirement);
      const labels = new Map<string, string>();
      postings.addWhere(set, (value) => matches(labels.set(key, value)));
      break;
    }
    default:
      for (const value of values) postings.addValueTo(set, value);
  }
}

function keysOf(all: ReadonlyMap<string, ValuePostings>): CountedTexts {
  const keys = [...all.keys()].sort();
  return new CountedTexts(
    keys,
    Uint32Array.from(keys, (key) => all.get(key)?.count ?? 0),
  );
}

// Builds an index, object by object.

export class LabelIndexBuilder {
  private readonly labels = new Map<string, PostingsBuilder>();
  private readonly fields = new Map<string, PostingsBuilder>();
  /** One shared copy of each key and value, to save memory. */
  private readonly texts = new Map<string, string>();
  private added = 0;

  get objects(): number {
    return this.added;
  }

  add({ labels, fields }: ObjectAttributes): void {
    const object = this.added++;
    for (const [key, value] of labels) this.put(this.labels, key, object, value);
    for (const [name, value] of fields) this.put(this.fields, name, object, value);
  }

  build(resource: IndexedResource, coverage: Omit<Coverage, 'objects'>): LabelIndex {
    const whole = { objects: this.added, ...coverage };
    return new LabelIndex(resource, whole, buildAll(this.labels), buildAll(this.fields));
  }

  private put(all: Map<string, PostingsBuilder>, key: string, object: number, value: string): void {
    let builder = all.get(key);
    if (builder === undefined) {
      builder = new PostingsBuilder();
      all.set(this.shared(key), builder);
    }

    builder.add(object, value, (text) => this.shared(text));
  }

  private shared(text: string): string {
    const known = this.texts.get(text);
    if (known !== undefined) return known;

    const own = copyText(text);
    this.texts.set(own, own);
    return own;
  }
}

/** Copies a string: a slice of a long string would keep all of that in memory. */
function copyText(text: string): string {
  const form = isAscii(text) ? 'latin1' : 'utf16le';
  return Buffer.from(text, form).toString(form);
}

function buildAll(all: ReadonlyMap<string, PostingsBuilder>): Map<string, ValuePostings> {
  return new Map([...all].map(([key, builder]) => [key, builder.build()]));
}

// The objects with each value of one label or field.

export class ValuePostings {
  /** `objects` lists the objects of the first value, of the second and so on; `starts` says where each begins, and where the last ends. */
  constructor(
    readonly values: CountedTexts,
    private readonly starts: Uint32Array,
    private readonly objects: Uint32Array,
  ) {}

  /** How many objects have this label or field. */
  get count(): number {
    return this.objects.length;
  }

  /** The values that these objects have, or all. */
  valuesIn(set: ObjectSet | undefined): CountedTexts {
    if (set === undefined) return this.values;

    const { starts, objects, values } = this;
    const counts = new Uint32Array(values.size);
    for (let i = 0, value = 0; i < objects.length; i++) {
      if (i === starts[value + 1]) value++;
      if (set.has(objects[i] ?? 0)) increase(counts, value);
    }

    const texts = values.all.filter((_, i) => counts[i] !== 0);
    return new CountedTexts(texts, counts.filter(Boolean));
  }

  addAllTo(set: ObjectSet): void {
    for (const object of this.objects) set.add(object);
  }

  addValueTo(set: ObjectSet, value: string): void {
    this.addTo(set, this.values.indexOf(value));
  }

  /** Adds the objects whose value passes the test. */
  addWhere(set: ObjectSet, passes: (value: string) => boolean): void {
    this.values.all.forEach((value, i) => {
      if (passes(value)) this.addTo(set, i);
    });
  }

  private addTo(set: ObjectSet, value: number): void {
    const end = this.starts[value + 1] ?? 0;
    for (let i = this.starts[value] ?? end; i < end; i++) set.add(this.objects[i] ?? 0);
  }
}

/** Gathers the values of one label or field, object by object. */
export class PostingsBuilder {
  private readonly numbers = new Map<string, number>();
  private readonly texts: string[] = [];
  private readonly objects = new NumberList();
  private readonly values = new NumberList();

  /** `shared` returns the shared copy of a text. Call at most once for each object. */
  add(object: number, value: string, shared: (text: string) => string): void {
    let number = this.numbers.get(value);
    if (number === undefined) {
      number = this.texts.length;
      const text = shared(value);
      this.texts.push(text);
      this.numbers.set(text, number);
    }

    this.objects.push(object);
    this.values.push(number);
  }

  build(): ValuePostings {
    const { texts, objects, values } = this;
    const order = texts
      .map((_, i) => i)
      .sort((a, b) => ((texts[a] ?? '') < (texts[b] ?? '') ? -1 : 1));
    const ranks = new Uint32Array(order.length);
    order.forEach((number, rank) => (ranks[number] = rank));
    const counts = new Uint32Array(order.length);
    for (const value of values.items) increase(counts, ranks[value] ?? 0);
    const starts = startsOf(counts);
    const sorted = new Uint32Array(objects.items.length);
    const next = starts.slice();
    values.items.forEach((value, i) => {
      const rank = ranks[value] ?? 0;
      sorted[next[rank] ?? 0] = objects.items[i] ?? 0;
      increase(next, rank);
    });
    const all = new CountedTexts(
      order.map((number) => texts[number] ?? ''),
      counts,
    );
    return new ValuePostings(all, starts, sorted);
  }
}

function increase(numbers: Uint32Array, at: number): void {
  numbers[at] = (numbers[at] ?? 0) + 1;
}

function startsOf(counts: Uint32Array): Uint32Array {
  const starts = new Uint32Array(counts.length + 1);
  counts.forEach((count, i) => (starts[i + 1] = (starts[i] ?? 0) + count));
  return starts;
}

/** A growing list of numbers below 2^32, four bytes each. */
class NumberList {
  private held = new Uint32Array(8);
  private length = 0;

  get items(): Uint32Array {
    return this.held.subarray(0, this.length);
  }

  push(number: number): void {
    if (this.length === this.held.length) {
      const grown = new Uint32Array(2 * this.length);
      grown.set(this.held);
      this.held = grown;
    }

    this.held[this.length++] = number;
  }
}

/** A bit set of object numbers. Its methods change it in place. */
export class ObjectSet {
  private readonly words: Uint32Array;

  /** Makes an empty set for the numbers below `size`. */
  constructor(private readonly size: number) {
    this.words = new Uint32Array(Math.ceil(size / 32));
  }

  /** All numbers below `size`. */
  static all(size: number): ObjectSet {
    return new ObjectSet(size).complement();
  }

  get count(): number {
    let sum = 0;
    for (const word of this.words) sum += bitsOf(word);
    return sum;
  }

  add(object: number): void {
    const at = object >>> 5;
    this.words[at] = (this.words[at] ?? 0) | (1 << (object & 31));
  }

  has(object: number): boolean {
    return ((this.words[object >>> 5] ?? 0) & (1 << (object & 31))) !== 0;
  }

  complement(): this {
    const { words, size } = this;
    for (let i = 0; i < words.length; i++) words[i] = ~(words[i] ?? 0);
    const used = size & 31;
    if (used > 0) words[words.length - 1] = (words.at(-1) ?? 0) & ((1 << used) - 1);
    return this;
  }

  intersect(other: ObjectSet): this {
    const { words } = this;
    for (let i = 0; i < words.length; i++) words[i] = (words[i] ?? 0) & (other.words[i] ?? 0);
    return this;
  }

  unite(other: ObjectSet): this {
    const { words } = this;
    for (let i = 0; i < words.length; i++) words[i] = (words[i] ?? 0) | (other.words[i] ?? 0);
    return this;
  }
}

/** Counts the set bits of a word, by adding ever larger groups of them. */
function bitsOf(word: number): number {
  const pairs = word - ((word >>> 1) & 0x55555555);
  const fours = (pairs & 0x33333333) + ((pairs >>> 2) & 0x33333333);
  return Math.imul((fours + (fours >>> 4)) & 0x0f0f0f0f, 0x01010101) >>> 24;
}
