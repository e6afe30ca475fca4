/** Builds the prefilter for a list's selectors. */
import type { Branch, FieldPlan, Leaf } from '../fields/readPlan';
import type { SelectableFields } from '../fields/selectableFields';
import { isAscii, utf8 } from '../../common/bytes';
import type { FieldSelector, LabelSelector } from '../selectors/types';
import type { ItemType } from './envelope';
import { fieldTest, labelTest, type FieldSlots, type ByteTest } from './byteTests';
import { hasFastPath } from './plainEnvelope';
import { FieldAction, Prefilter, type FieldActions } from './prefilter';
import { TAGS } from './wirePositions';

export interface PrefilterSelectors {
  readonly label: LabelSelector | undefined;
  readonly field: FieldSelector | undefined;
}

export interface PrefilterTarget {
  readonly selectable: SelectableFields;
  /** Damage in selectable fields is an error, even if no selector uses them. */
  readonly readsFields: boolean;
  /** The type that the objects name. */
  readonly item: ItemType;
}

/** Undefined where the objects or the selectors are not of the usual kind. */
export function prefilterFor(
  { label, field }: PrefilterSelectors,
  { selectable, readsFields, item }: PrefilterTarget,
): Prefilter | undefined {
  if (!hasFastPath(item) || isOfNothing(label) || isOfNothing(field)) return undefined;
  const draft = new Draft(selectable, selectable.planFor(item.apiVersion));
  const object = draft.add({ label, field })
    ? draft.objectActions(readsFields || field?.empty() === false)
    : undefined;
  if (object === undefined) return undefined;
  const { labels, slotCount, tests } = draft;
  return new Prefilter(item, { object, labels, slotCount, tests });
}

/** Whether the selector matches nothing. */
const isOfNothing = (selector: LabelSelector | FieldSelector | undefined): boolean =>
  selector !== undefined && !selector.empty() && selector.requirements.length === 0;

const Meta = { name: 1, namespace: 3, labels: 11 } as const;
const METADATA = 1;
/** Slots below this are for labels. Selectors with more skip the prefilter. */
const MOST_LABELS = 32;
const MOST_SLOTS = 128;
const MOST_FIELDS = TAGS / 8;

class Draft {
  readonly labels: Uint8Array[] = [];
  readonly tests: ByteTest[] = [];
  private readonly keys: string[] = [];
  /** Slots by field path, such as `1.3`. */
  private readonly places = new Map<string, number>();

  constructor(
    private readonly selectable: SelectableFields,
    private readonly plan: FieldPlan,
  ) {}

  get slotCount(): number {
    return MOST_LABELS + this.places.size;
  }

  /** False if a requirement needs the decoder. */
  add({ label, field }: PrefilterSelectors): boolean {
    return (
      (label?.requirements ?? []).every((requirement) => this.addLabel(requirement)) &&
      (field?.requirements ?? []).every((requirement) => this.addField(requirement))
    );
  }

  private addLabel(requirement: LabelSelector['requirements'][number]): boolean {
    const { key, values } = requirement;
    if (![key, ...values].every(isAscii)) return false;
    let slot = this.keys.indexOf(key);
    if (slot < 0) {
      slot = this.keys.push(key) - 1;
      this.labels.push(utf8(key));
    }
    this.tests.push(labelTest(requirement, slot));
    return slot < MOST_LABELS;
  }

  private addField({ field, operator, value }: FieldSelector['requirements'][number]): boolean {
    const slots = this.slotsFor(field);
    if (slots === undefined || !isAscii(value)) return false;
    this.tests.push(fieldTest(slots, value, operator === '='));
    return this.places.size <= MOST_SLOTS;
  }

  /** Actions for the metadata and, if `readsFields`, all messages with selectable fields. */
  objectActions(readsFields: boolean): FieldActions | undefined {
    const { root } = this.plan;
    if (root.leaves[METADATA] !== undefined || root.branches[METADATA] !== undefined) {
      return undefined;
    }
    const object = readsFields ? this.branchActions(root, '') : skipAll();
    if (object !== undefined) enter(object, METADATA, this.metadataActions(), FieldAction.inside);
    return object;
  }

  private slotsFor(field: string): FieldSlots | undefined {
    const planned = this.plan.byName.get(field)?.rule;
    if (planned !== undefined) {
      const { sources, type, absent } = planned;
      if (type === 'any') return undefined;
      return { slots: sources.map(({ wire }) => this.slotOf(wire.join('.'))), type, absent };
    }
    const own = this.metadataField(field);
    if (own === undefined) return undefined;
    return { slots: [this.slotOf(`${METADATA}.${own}`)], type: 'text', absent: '' };
  }

  private metadataField(field: string): number | undefined {
    const { namespaced, nameAlias } = this.selectable;
    if (field === 'metadata.name' || (nameAlias && field === 'name')) return Meta.name;
    return namespaced && field === 'metadata.namespace' ? Meta.namespace : undefined;
  }

  private slotOf(place: string): number {
    const slot = this.places.get(place) ?? this.slotCount;
    this.places.set(place, slot);
    return slot;
  }

  private metadataActions(): FieldActions {
    const made = skipAll();
    for (const field of [Meta.name, Meta.namespace]) {
      const slot = this.places.get(`${METADATA}.${field}`);
      if (slot !== undefined) mark(made, field * 8 + 2, FieldAction.text, slot);
    }
    if (this.keys.length > 0) mark(made, Meta.labels * 8 + 2, FieldAction.label, 0);
    return made;
  }

  private branchActions(branch: Branch, above: string): FieldActions | undefined {
    const made = skipAll();
    for (const [field, leaf] of branch.leaves.entries()) {
      if (leaf === undefined) continue;
      if (field >= MOST_FIELDS || leaf.type === 'any') return undefined;
      this.addLeaf(made, field, leaf, above);
    }
    let lists = 0;
    for (const [field, below] of branch.branches.entries()) {
      if (below === undefined) continue;
      if (below.firstOnly) lists++;
      const inside = this.branchActions(below, `${above}${field}.`);
      if (inside === undefined || field >= MOST_FIELDS || lists > 1) return undefined;
      enter(made, field, inside, below.firstOnly ? FieldAction.first : FieldAction.inside);
    }
    return made;
  }

  private addLeaf(made: FieldActions, field: number, { type }: Leaf, above: string): void {
    const isText = type === 'text';
    made.actions[field * 8 + (isText ? 0 : 2)] = FieldAction.stop;
    const slot = this.places.get(`${above}${field}`);
    if (slot === undefined) return;
    mark(made, field * 8 + (isText ? 2 : 0), isText ? FieldAction.text : FieldAction.flag, slot);
  }
}

const noActions = (): FieldActions => ({
  actions: new Uint8Array(TAGS),
  slots: new Uint8Array(TAGS),
  steps: undefined,
  inside: Array.from({ length: TAGS }, () => undefined),
});

/** Skips every field. */
function skipAll(): FieldActions {
  const made = noActions();
  for (let field = 1; field < MOST_FIELDS; field++) {
    made.actions[field * 8] = FieldAction.pass;
    made.actions[field * 8 + 2] = FieldAction.bytes;
  }
  return made;
}

function mark({ actions, slots }: FieldActions, tag: number, act: number, slot: number): void {
  actions[tag] = act;
  slots[tag] = slot;
}

function enter(
  { actions, inside }: FieldActions,
  field: number,
  below: FieldActions,
  act: number,
): void {
  actions[field * 8] = FieldAction.stop;
  actions[field * 8 + 2] = act;
  inside[field * 8 + 2] = below;
}
