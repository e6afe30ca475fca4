import type { ItemType } from '../decode/envelope';
import { groupOf } from '../fields/selectableFields';

/** `ConfigMap` or `Ingress.networking.k8s.io`, as kubectl accepts it. Two groups may have the same kind. */
export function groupKindOf({ apiVersion, kind }: ItemType): string {
  const group = groupOf(apiVersion);
  return group === '' ? kind : `${kind}.${group}`;
}
