/** How many stored objects each selector matches. */
import type { LabelIndex } from '#engine/labelIndex/labelIndex';
import { countMatches } from '#selectors/language/stored/selectorHover';
import { isAboutOpenCluster, type StoredLabels } from '#selectors/language/stored/storedLabels';
import type { SelectorInfo, SelectorTarget } from '#selectors/language/model';
import { cached } from '#selectors/language/cached';
import { Turns } from '#common/time/turns';
import { systemClock } from '#common/time/clock';

export class MatchCounts {
  /** Weak, so that an index can be collected once it is replaced. */
  private readonly known = new WeakMap<LabelIndex, WeakMap<SelectorInfo, number | undefined>>();

  /** Undefined when the index cannot say. */
  readonly of = (selector: SelectorInfo, index: LabelIndex): number | undefined => {
    const counts = cached(this.known, index, () => new WeakMap<SelectorInfo, number | undefined>());
    if (!counts.has(selector)) counts.set(selector, countMatches(selector, index));
    return counts.get(selector);
  };

  /**
   * Counts for all selectors, so that `of` returns at once. Stops when `isWanted` returns false. The
   * time of `onCounted` counts towards each turn.
   */
  async prepare(
    selectors: readonly SelectorInfo[],
    stored: StoredLabels,
    isWanted: () => boolean = () => true,
    onCounted?: (selector: SelectorInfo) => void,
  ): Promise<void> {
    const turns = new Turns(systemClock);
    for (const selector of selectors) {
      if (!isWanted()) return;

      const index = storedIndex(selector, stored);
      if (index !== undefined) this.of(selector, index);
      onCounted?.(selector);
      if (turns.due()) await turns.give();
    }
  }
}

/** The labels, read already, of the objects that the selector chooses from. */
export function storedIndex(
  { target }: SelectorInfo,
  stored: StoredLabels,
): LabelIndex | undefined {
  const resource = storedResource(target, stored);
  return resource === undefined ? undefined : stored.index(resource, target.namespace);
}

/** Like `storedIndex`, but only if its counts are those of the selector. */
export function countedIndex(selector: SelectorInfo, stored: StoredLabels): LabelIndex | undefined {
  return selector.target.isOnSomeNodes ? undefined : storedIndex(selector, stored);
}

/** The resource whose stored labels apply; undefined if none do. */
export function storedResource(target: SelectorTarget, stored: StoredLabels): string | undefined {
  return isAboutOpenCluster(target, stored) && !target.isScopeUnknown ? target.resource : undefined;
}
