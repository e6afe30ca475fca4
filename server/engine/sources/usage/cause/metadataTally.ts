import type { MetadataCounts } from '#protocol/reports/etcdUsage';
import type { LifeCycle } from './objectFields';

const MAX_FINALIZERS = 10;

/** Counts how many of a resource's objects have an owner, and how many are being deleted. */
export class MetadataTally implements MetadataCounts {
  withOwner = 0;
  withoutOwner = 0;
  unreadable = 0;
  beingDeleted = 0;
  finalizers: readonly string[] = [];

  /** `object` is undefined if it is encrypted or damaged. */
  add(object: LifeCycle | undefined, weight: number): void {
    if (object === undefined) this.unreadable += weight;
    else if (object.owners.length > 0) this.withOwner += weight;
    else this.withoutOwner += weight;
    if (object?.heldBy === undefined) return;

    this.beingDeleted += weight;
    this.finalizers = [...new Set([...this.finalizers, ...object.heldBy])].slice(0, MAX_FINALIZERS);
  }
}
