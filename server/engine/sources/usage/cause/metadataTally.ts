/** Counts what the metadata of a resource's objects says about their owners and their deletion. */
import type { MetadataCounts } from '#protocol/reports/etcdUsage';
import { Heaviest } from '../../history/heaviest';
import type { ValueMetadata } from './origins';

const MAX_COUNTED_NAMES = 40;
const MAX_LISTED_NAMES = 10;

class NameTally {
  private readonly names = new Heaviest<{ name: string; objects: number }>(
    MAX_COUNTED_NAMES,
    ({ objects }) => objects,
  );

  add(name: string, weight: number): void {
    const entry = this.names.get(name) ?? this.names.add(name, { name, objects: 0 });
    entry.objects += weight;
  }

  /** The most frequent first. */
  list(): string[] {
    return this.names
      .sorted()
      .slice(0, MAX_LISTED_NAMES)
      .map(({ name }) => name);
  }
}

export class MetadataTally {
  private readonly objects = { withOwner: 0, withoutOwner: 0, unreadable: 0, beingDeleted: 0 };
  private readonly ownerKinds = new NameTally();
  private readonly finalizers = new NameTally();

  /** `metadata` is undefined for an object that is encrypted or damaged. */
  add(metadata: ValueMetadata | undefined, weight: number): void {
    const { objects } = this;
    if (metadata === undefined) {
      objects.unreadable += weight;
      return;
    }

    const { ownerKind, heldBy } = metadata;
    if (ownerKind === undefined) {
      objects.withoutOwner += weight;
    } else {
      objects.withOwner += weight;
      this.ownerKinds.add(ownerKind, weight);
    }

    if (heldBy === undefined) return;

    objects.beingDeleted += weight;
    for (const name of heldBy) this.finalizers.add(name, weight);
  }

  get counts(): MetadataCounts {
    const names = { ownerKinds: this.ownerKinds.list(), finalizers: this.finalizers.list() };
    return { ...this.objects, ...names };
  }
}
