/** Advises against repeating a list: a watch if etcd serves every call, or one read before a loop. */
import { isKeyPrefix } from '#common/text/keyPrefix';
import { readsEarlierState } from '#common/text/laterPages';
import type { CheaperWay, CostWithLane } from '#explain/cost/model';
import type { CostedPlan } from '#explain/cost/plan';

/** Adds the watch to a list's cheaper `ways`, before those that only change the format. */
export function withWatch(
  ways: readonly CheaperWay[],
  plan: CostedPlan,
  cost: CostWithLane,
): readonly CheaperWay[] {
  if (!mayBeRepeated(plan) || plan.way === 'watchCache') return ways;

  // A watch cannot show an earlier state.
  if (readsEarlierState(plan.asked, false)) return ways;

  const watch: CheaperWay = {
    name: 'watch',
    title: plan.asked.isKubectl ? 'List once, then watch with -w' : 'List once, then watch',
    saves: 'reading etcd on every call',
    changes:
      'This helps only if a program repeats the list. That program must then keep its own copy of the objects.',
    format: 'json',
    cost,
  };
  const at = ways.findIndex(({ format }) => format !== 'json');
  return ways.toSpliced(at < 0 ? ways.length : at, 0, watch);
}

/** Puts "read it once" before the other `ways`, if a script's loop sends the same list in each pass. */
export function withReadOnce(
  ways: readonly CheaperWay[],
  plan: CostedPlan,
  cost: CostWithLane,
): readonly CheaperWay[] {
  if (!plan.asked.isSameInLoop || !mayBeRepeated(plan)) return ways;

  const once: CheaperWay = {
    name: 'beforeLoop',
    title: 'Once, before the loop',
    saves: 'sending the same list in each pass',
    changes: 'Keep its output in a variable. That misses whatever changes during the loop.',
    format: 'json',
    cost,
  };
  return [once, ...ways];
}

/** Whether a client lists the current objects of a range, and has no watch that we know of. */
export function mayBeRepeated({ asked, kind, list }: CostedPlan): boolean {
  if (kind !== 'list' && kind !== 'walk') return false;

  // Such a command watches already, or lists only to delete.
  if (asked.followedBy !== undefined) return false;

  // An informer's first list is followed by its watch.
  if (asked.resourceVersion === '0') return false;
  if (isKeyPrefix(asked.resource) || !list.narrowed.recursive) return false;
  return asked.from.kind === 'beginning';
}
