/**
 * Fields that releases before 1.30 stored, and that the descriptor therefore lacks. An API server
 * drops them when it reads. Upstream: the `generated.proto` files of 1.15 to 1.29.
 */
import type { Shape } from './shapes';

const REMOVED: ReadonlyMap<string, Readonly<Record<string, number>>> = new Map([
  ['ObjectMeta', { clusterName: 15, initializers: 16 }],
  ['NetworkPolicy', { status: 3 }],
  ['ServiceSpec', { ipFamily: 15, topologyKeys: 16 }],
  ['PersistentVolumeClaimStatus', { resizeStatus: 6 }],
  ['VolumeResourceRequirements', { claims: 3 }],
  ['EphemeralVolumeSource', { readOnly: 2 }],
  ['EventSeries', { state: 3 }],
  ['ParentReference', { uid: 5 }],
]);

export const removedNumbers = ({ name }: Shape): number[] => Object.values(REMOVED.get(name) ?? {});
