/** Finds other volumes of the recovered claims: a claim that was made again gets an empty disk. */
import type { KeyValue } from '#engine/etcd/interfaces';
import { textAt } from '#engine/lists/targets/jsonFields';
import type { EarlierDeletion, FoundObject, RivalVolume } from '../found';
import { CLAIMS, keyOf, VOLUMES } from './claims';
import type { StateFinder } from './stateFinder';
import { rawKey, type Deletions } from './timeline';

/** Deleted volumes are known only from the searches that were made anyway: each costs etcd a replay. */
export async function findRivalVolumes(
  finder: StateFinder,
  claims: readonly FoundObject[],
  searches: readonly Deletions[],
  deletedEarlier: readonly EarlierDeletion[],
): Promise<RivalVolume[]> {
  if (claims.length === 0) return [];
  const path = keyOf(finder, VOLUMES, '');
  const readVolume = (kv: KeyValue) => {
    const value = finder.peek(kv);
    const ref = (field: string): string => textAt(value, 'spec', 'claimRef', field);
    const { name: volume } = finder.nameOf(rawKey(kv));
    const phase = textAt(value, 'status', 'phase');
    return { volume, namespace: ref('namespace'), name: ref('name'), phase };
  };
  // Also for an earlier revision: the cluster may have replaced the claim since.
  const stored = (await finder.timeline.list(path, finder.window.latest)).map(readVolume);
  const phases = new Map(stored.map(({ volume, phase }) => [volume, phase]));
  const deleted = searches
    .flatMap(({ writes }) => writes)
    .flatMap((write) => (write.key.startsWith(path) ? (write.before() ?? []) : []))
    .map(readVolume);
  const byName = new Map(claims.map((claim) => [`${claim.namespace}/${claim.name}`, claim]));
  const printed = new Set(claims.map(({ value }) => textAt(value, 'spec', 'volumeName')));
  const rivals = new Map<string, RivalVolume>();
  for (const { volume, namespace, name } of [...stored, ...deleted, ...deletedEarlier]) {
    const found = byName.get(`${namespace}/${name}`);
    if (!found || !volume || printed.has(volume)) continue;
    const claim = { group: '', resource: CLAIMS, namespace, name };
    const claimVolume = textAt(found.value, 'spec', 'volumeName');
    rivals.set(volume, { name: volume, claim, claimVolume, phase: phases.get(volume) });
  }
  return [...rivals.values()];
}
