/** Finds the claims of a workload, and the volume of a claim. */
import { utf8 } from '../../common/bytes';
import type { JsonObject } from '../../kube/decode/jsonValue';
import { listAt, textAt, valueAt } from '../../lists/targets/jsonFields';
import type { RawKey } from '../../sources/history/keyPlaces';
import type { FoundObject } from '../found';
import type { State, StateFinder } from './stateFinder';
import { rawKey } from './timeline';

export const CLAIMS = 'persistentvolumeclaims';
export const VOLUMES = 'persistentvolumes';

/** In a Pod, in a CronJob, and in all other workloads. */
const POD_SPECS = [
  ['spec'],
  ['spec', 'jobTemplate', 'spec', 'template', 'spec'],
  ['spec', 'template', 'spec'],
];

export const keyOf = (finder: StateFinder, ...path: string[]): RawKey =>
  finder.root + rawKey({ key: utf8(path.join('/')) });

/** Each claim as it is at `latest`. If it is deleted by then, as the workload last saw it. */
export async function findClaims(
  finder: StateFinder,
  { value, namespace, revision }: FoundObject,
  latest: number,
): Promise<State[]> {
  if (value === undefined) return [];
  const prefix = keyOf(finder, CLAIMS, namespace, '');
  const keys = new Set(usedClaims(value).map((name) => keyOf(finder, CLAIMS, namespace, name)));
  // A StatefulSet that was scaled down keeps the claims of its former Pods.
  const stems = claimStems(value).map((stem) => keyOf(finder, CLAIMS, namespace, stem));
  for (const kv of stems.length > 0 ? await finder.timeline.list(prefix, revision) : []) {
    const key = rawKey(kv);
    if (stems.includes(key.replace(/\d+$/, ''))) keys.add(key);
  }
  const claims: State[] = [];
  for (const key of keys) {
    const state = await finder.find(key, revision, prefix);
    if (state === undefined) finder.noteMissing(key, true);
    else claims.push((await finder.survivor(state, latest)) ?? state);
  }
  return claims;
}

/** The volume as it was while the claim held it. */
export async function findVolume(
  finder: StateFinder,
  { value, revision }: FoundObject,
): Promise<State | undefined> {
  const name = textAt(value, 'spec', 'volumeName');
  if (name === '') return undefined;
  const key = keyOf(finder, VOLUMES, name);
  const state = await finder.find(key, revision);
  if (state === undefined) finder.noteMissing(key, true);
  return state;
}

/** The claims that the workload's Pods mount. */
function usedClaims(workload: JsonObject): string[] {
  const templates = templateNames(workload);
  const named = POD_SPECS.flatMap((path) => listAt(workload, ...path, 'volumes'))
    // A template replaces the volume of its name.
    .filter((volume) => !templates.includes(textAt(volume, 'name')))
    .map((volume) => textAt(volume, 'persistentVolumeClaim', 'claimName'))
    .filter((name) => name !== '');
  const first = Number(valueAt(workload, 'spec', 'ordinals', 'start') ?? 0);
  const length = Number(valueAt(workload, 'status', 'replicas') ?? 0);
  const numbered = (stem: string): string[] => Array.from({ length }, (_, i) => stem + (first + i));
  return [...named, ...claimStems(workload).flatMap(numbered)];
}

const templateNames = (workload: JsonObject): string[] =>
  listAt(workload, 'spec', 'volumeClaimTemplates').map((each) => textAt(each, 'metadata', 'name'));

/** The names of a StatefulSet's claims, without the Pod's number. */
const claimStems = (workload: JsonObject): string[] =>
  templateNames(workload).map((name) => `${name}-${textAt(workload, 'metadata', 'name')}-`);
