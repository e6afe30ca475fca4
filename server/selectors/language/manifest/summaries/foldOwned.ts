/** Folds stored objects into their top owner: a Deployment stands for its ReplicaSets and Pods. */
import type { ObjectName, ObjectSummary, PodLabels } from './summary';

/** What makes two objects the same one in a cluster. */
export const identityOf = ({ kind, name }: ObjectName, namespace = ''): string =>
  `${namespace}/${kind}/${name ?? ''}`;

/** Owners that are followed from one object. References may form a circle. */
const MAX_OWNERS = 5;

/**
 * Folds stored Pods and other owned workloads into their topmost owner. Keeps the order. An owner that
 * is not among the objects, such as an operator's, takes the place of its first Pod.
 */
export function foldOwned(objects: readonly ObjectSummary[]): readonly ObjectSummary[] {
  if (!objects.some(({ stored }) => stored)) return objects;

  const workloads = new Map(
    objects
      .filter(({ role, stored }) => role === 'pods' && stored)
      .map((each) => [identityOf(each, each.namespace), each]),
  );
  const podsOf = new Map<ObjectSummary, PodLabels[]>();
  const kept = objects.flatMap((object) => {
    if (object.role !== 'pods' || !object.stored) return object;

    let top = topWorkload(object, workloads);
    const isPod = object.kind === 'Pod';
    const isKept = top === object;

    // If a Pod's controller was not read, use the Pod in its place, and merge its siblings into it.
    const owner = isKept && isPod ? controllerOf(object) : undefined;
    if (owner !== undefined) {
      top = {
        ...object,
        ...owner,
        stored: { ...object.stored, controller: undefined, firstPod: object.name },
      };
      workloads.set(identityOf(top, top.namespace), top);
    }

    const pods = podsOf.get(top) ?? [];
    if (isPod) pods.push(object.labels);
    podsOf.set(top, pods);
    return isKept ? top : [];
  });
  return kept.map((each) =>
    podsOf.get(each)?.length ? { ...each, pods: podsOf.get(each) } : each,
  );
}

function topWorkload(
  object: ObjectSummary,
  workloads: ReadonlyMap<string, ObjectSummary>,
): ObjectSummary {
  let top = object;
  for (let step = 0; step < MAX_OWNERS; step++) {
    const owners = [top.stored?.controller, controllerOf(top)].flatMap((each) => each ?? []);
    const [next] = owners.flatMap((each) => workloads.get(identityOf(each, top.namespace)) ?? []);
    if (next === undefined) break;

    top = next;
  }

  return top;
}

/** Labels whose value ends the name of a ReplicaSet, with the kind that makes such ReplicaSets. */
const HASH_LABELS = [
  ['pod-template-hash', 'Deployment'],
  ['rollouts-pod-template-hash', 'Rollout'],
] as const;

/** The object's controller. Infers a ReplicaSet's owner from its name, which saves reading all ReplicaSets. */
function controllerOf({ stored, labels }: ObjectSummary): ObjectName | undefined {
  const controller = stored?.controller;
  if (controller?.kind !== 'ReplicaSet') return controller;

  for (const [key, kind] of HASH_LABELS) {
    const ending = `-${labels.get(key) ?? '\n'}`;
    if (controller.name?.endsWith(ending)) {
      return { kind, name: controller.name.slice(0, -ending.length) };
    }
  }

  return controller;
}
