/** Counts the objects that are being deleted by their finalizers and conditions, in bounded memory. */
import { truncate } from '#common/text/escape';
import type { JsonObject } from '#engine/kube/decode/jsonValue';
import { listAt, textAt } from '#engine/lists/targets/jsonFields';
import type { Deletions, Hold } from '#protocol/wording/deletionText';
import { Heaviest } from './history/heaviest';

const MAX_NAMES = 1000;
const MAX_NAME_LENGTH = 317;
const MAX_MESSAGE_LENGTH = 1000;

/** Every Namespace has this finalizer in its spec. Removing it strands the namespace's objects, so we never name it. */
const EVERY_NAMESPACE_HAS = 'kubernetes';

type Holds = Heaviest<Omit<Hold, 'objects'> & { objects: number }>;

/** One object that is being deleted. */
export interface Deletion {
  readonly name?: string | undefined;
  readonly finalizers: readonly string[];
  /** Only for a Namespace: its true conditions, which are empty if we lack its status. */
  readonly conditions?: readonly Pick<Hold, 'name' | 'message'>[] | undefined;
  /** It is a Pod that is past its grace period. */
  readonly isOverdue?: boolean;
}

/** Undefined unless the object is being deleted. It must be masked already. */
export function readDeletion(object: JsonObject | undefined): Deletion | undefined {
  if (textAt(object, 'metadata', 'deletionTimestamp') === '') return undefined;

  const name = textAt(object, 'metadata', 'name');
  const finalizersIn = (part: string): string[] =>
    listAt(object, part, 'finalizers').filter((each) => typeof each === 'string');
  const finalizers = finalizersIn('metadata');
  const isNamespace =
    textAt(object, 'kind') === 'Namespace' && textAt(object, 'apiVersion') === 'v1';
  if (!isNamespace) return { name, finalizers };

  finalizers.push(...finalizersIn('spec').filter((each) => each !== EVERY_NAMESPACE_HAS));
  const conditions = listAt(object, 'status', 'conditions')
    .filter((each) => textAt(each, 'status') === 'True')
    .map((each) => ({
      name: textAt(each, 'type'),
      message: truncate(textAt(each, 'message'), MAX_MESSAGE_LENGTH),
    }));
  return { name, finalizers, conditions };
}

export class DeletionTally {
  private objects = 0;
  private overduePods = 0;
  private hasNamespaces = false;
  private readonly finalizers: Holds = new Heaviest(MAX_NAMES, ({ objects }) => objects);
  private readonly conditions: Holds = new Heaviest(MAX_NAMES, ({ objects }) => objects);

  /** `weight` is the number of objects that this one of a sample stands for. */
  add({ name: example, finalizers, conditions, isOverdue }: Deletion, weight = 1): void {
    this.objects += weight;
    if (isOverdue && finalizers.length === 0) this.overduePods += weight;
    for (const name of new Set(finalizers)) count(this.finalizers, { name, example }, weight);

    if (conditions === undefined) return;

    this.hasNamespaces = true;
    for (const each of conditions) count(this.conditions, { ...each, example }, weight);
  }

  get deletions(): Deletions {
    const { objects, overduePods, hasNamespaces, finalizers, conditions } = this;
    return {
      objects,
      finalizers: finalizers.sorted(),
      conditions: conditions.sorted(),
      hasNamespaces,
      overduePods,
      isLowerBound: finalizers.hasDropped,
    };
  }
}

function count(holds: Holds, hold: Omit<Hold, 'objects'>, weight: number): void {
  const name = truncate(hold.name, MAX_NAME_LENGTH);
  const counted = holds.get(name) ?? holds.add(name, { ...hold, name, objects: 0 });
  counted.objects += weight;
}

export function tallyDeletions(all: readonly Deletion[]): Deletions {
  const tally = new DeletionTally();
  for (const deletion of all) tally.add(deletion);
  return tally.deletions;
}
