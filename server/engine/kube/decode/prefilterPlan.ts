/** Builds the prefilter for a list's selectors. */
import type { ReadPlanBranch, FieldPlan } from '../fields/readPlan';
import type { SelectableFields } from '../fields/selectableFields';
import { isAscii, utf8 } from '#common/cluster/bytes';
import type { FieldSelector, LabelSelector } from '../selectors/types';
import { MARK_MASK } from '../kinds/scanLayout';
import { markingScanner } from '../kinds/wireScan';
import { checkedShape, type WantedFields } from '../kinds/wireTable';
import type { ItemType } from './envelope';
import { fieldTest, labelTest, type FieldSlots, type ByteTest } from './byteTests';
import { hasFastPath } from './plainEnvelope';
import { type MarkAction, Prefilter } from './prefilter';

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

/** Builds a filter that rejects objects without decoding them. Undefined for unusual types or selectors. */
export function prefilterFor(
  { label, field }: PrefilterSelectors,
  { selectable, readsFields, item }: PrefilterTarget,
): Prefilter | undefined {
  if (!hasFastPath(item) || isOfNothing(label) || isOfNothing(field)) return undefined;

  const draft = new Draft(selectable, selectable.planFor(item.apiVersion));
  const wanted = draft.add({ label, field })
    ? draft.wantedFields(readsFields || field?.empty() === false)
    : undefined;
  if (wanted === undefined) return undefined;

  const { actions, labels, slotCount, tests } = draft;
  const scanner = markingScanner(checkedShape(item.apiVersion, item.kind), wanted, labels);
  return scanner && new Prefilter(item, scanner, { actions, labels, slotCount, tests });
}

/** Whether this is the special selector that matches nothing. Does not detect contradictory requirements. */
const isOfNothing = (selector: LabelSelector | FieldSelector | undefined): boolean =>
  selector !== undefined && !selector.empty() && selector.requirements.length === 0;

const Meta = { name: 1, namespace: 3, labels: 11 } as const;
const METADATA = 1;
/** Selectors with more labels skip the prefilter, which compares each with every label. */
const MAX_LABELS = 32;

class Draft {
  /** Indexed by mark. Marks start at 1. */
  readonly actions: (MarkAction | undefined)[] = [undefined];
  readonly labels: Uint8Array[] = [];
  readonly tests: ByteTest[] = [];
  private readonly keys: string[] = [];
  /** Slots by field path, such as `1.3`. They follow the slots of the labels. */
  private readonly places = new Map<string, number>();

  constructor(
    private readonly selectable: SelectableFields,
    private readonly plan: FieldPlan,
  ) {}

  get slotCount(): number {
    return this.keys.length + this.places.size;
  }

  /** Adds a byte test for each requirement of the selectors. False if one needs the decoder. */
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
    return slot < MAX_LABELS;
  }

  private addField({ field, operator, value }: FieldSelector['requirements'][number]): boolean {
    const slots = this.slotsFor(field);
    if (slots === undefined || !isAscii(value)) return false;

    this.tests.push(fieldTest(slots, value, operator === '='));
    return true;
  }

  /** The metadata and, if `readsFields`, all selectable fields. */
  wantedFields(readsFields: boolean): WantedFields | undefined {
    const { root } = this.plan;

    // The metadata gets its own marks below, which would replace those of the plan.
    if (root.leaves[METADATA] !== undefined || root.branches[METADATA] !== undefined) {
      return undefined;
    }

    const wanted = readsFields ? this.branchFields(root, '') : {};
    if (wanted === undefined) return undefined;

    wanted[METADATA] = { type: 'message', mark: 0, inside: this.metadataFields() };

    // A step of the scanner has only a few bits for its mark.
    return this.actions.length <= MARK_MASK ? wanted : undefined;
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

  private markFor(type: MarkAction['type'], slot: number | undefined): number {
    return slot === undefined ? 0 : this.actions.push({ type, slot }) - 1;
  }

  private metadataFields(): WantedFields {
    const wanted: WantedFields = {};
    for (const field of [Meta.name, Meta.namespace]) {
      const slot = this.places.get(`${METADATA}.${field}`);
      wanted[field] = { type: 'text', mark: this.markFor('text', slot) };
    }

    if (this.keys.length > 0) {
      wanted[Meta.labels] = { type: 'label', mark: this.markFor('label', 0) };
    }

    return wanted;
  }

  private branchFields(branch: ReadPlanBranch, above: string): WantedFields | undefined {
    const wanted: WantedFields = {};
    for (const [field, leaf] of branch.leaves.entries()) {
      if (leaf === undefined) continue;
      if (leaf.type === 'any') return undefined;

      const type = leaf.type === 'text' ? 'text' : 'number';
      wanted[field] = { type, mark: this.markFor(type, this.places.get(`${above}${field}`)) };
    }

    for (const [field, below] of branch.branches.entries()) {
      if (below === undefined) continue;

      const place = `${above}${field}.`;
      const inside = this.branchFields(below, place);
      if (inside === undefined) return undefined;

      const mark = below.firstOnly ? this.markFor('list', this.slotOf(place)) : 0;
      wanted[field] = { type: 'message', mark, inside };
    }

    return wanted;
  }
}
