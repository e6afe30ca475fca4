/** A manifest has only a workload's newest template, although older Pods may have run until the end. */
import type { JsonObject } from '#engine/kube/decode/jsonValue';
import { textAt, valueAt } from '#engine/lists/targets/jsonFields';
import type { FoundObject } from '../found';

export function isPaused({ kind, value = {} }: FoundObject): boolean {
  return kind === 'Deployment' && valueAt(value, 'spec', 'paused') === true;
}

export function hasUnfinishedRollout({ kind, value = {} }: FoundObject): boolean {
  if (kind === 'DaemonSet') {
    return count(value, 'updatedNumberScheduled') < count(value, 'currentNumberScheduled');
  }

  const hasOldPods = count(value, 'updatedReplicas') < count(value, 'replicas');
  if (kind === 'Deployment') return hasOldPods;
  if (kind !== 'StatefulSet') return false;

  if (textAt(value, 'status', 'currentRevision') === textAt(value, 'status', 'updateRevision')) {
    return false;
  }

  // With OnDelete, `currentRevision` may stay behind after the last Pod is replaced.
  return hasOldPods || textAt(value, 'spec', 'updateStrategy', 'type') !== 'OnDelete';
}

const count = (workload: JsonObject, field: string): number =>
  Number(valueAt(workload, 'status', field) ?? 0);
