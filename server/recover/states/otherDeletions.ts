/** For one named object, finds what else its namespace has lost. */
import { sideBySide } from '#common/time/sideBySide';
import type { JsonValue } from '#engine/kube/decode/jsonValue';
import { isObject } from '#engine/kube/decode/jsonText';
import { textAt } from '#engine/lists/targets/jsonFields';
import type { RawKey } from '#engine/sources/history/keyPlaces';
import type { EarlierDeletion, FoundObject, OtherDeletions } from '../found';
import { JOBS, WORKLOADS } from '../planRecovery';
import { CLAIMS, keyOf } from './claims';
import { findEarlierDeletions } from './earlierDeletions';
import type { State, StateFinder } from './stateFinder';
import { rawKey } from './timeline';

/** The fields of a Pod's spec that hold a name, or an object with a `name`, and their resource. */
const REFERENCES: readonly [RegExp, string][] = [
  [/^(secret|secretName|secretRef|secretKeyRef|nodePublishSecretRef|imagePullSecrets)$/, 'secrets'],
  [/^configMap(Ref|KeyRef)?$/, 'configmaps'],
  [/^serviceAccountName$/, 'serviceaccounts'],
  [/^resourceClaimName$/, 'resourceclaims'],
  [/^resourceClaimTemplateName$/, 'resourceclaimtemplates'],
];

/** Finds what else was deleted in an object's namespace, and marks what the object probably needs. */
export async function findOtherDeletions(
  finder: StateFinder,
  { namespace, kind, value, revision }: FoundObject,
  found: ReadonlyMap<RawKey, FoundObject>,
  deletedEarlier: readonly EarlierDeletion[],
): Promise<OtherDeletions> {
  const { timeline } = finder;

  // Search up to the latest revision, since the others may have gone after the object.
  const { latest } = finder.window;
  const { writes, unsearched } = await timeline.deletions(finder.root, latest);

  // A claim that a Pod still uses is only terminating.
  const claims = await timeline.list(keyOf(finder, CLAIMS, namespace, ''), latest);
  const terminating = claims
    .filter((kv) => finder.isBeingDeleted(kv))
    .map((kv) => ({ key: rawKey(kv), revision: latest + 1, before: () => kv }));
  const candidates = [...terminating, ...writes].filter(({ key }) => {
    const other = finder.nameOf(key);
    const isNamed = deletedEarlier.some(
      ({ resource, name }) => resource === other.resource && name === other.name,
    );
    return other.namespace === namespace && !found.has(key) && !isNamed;
  });
  const keys = [...new Set(candidates.map(({ key }) => key))];
  await sideBySide(keys, (key) => timeline.preload(key, latest));
  const madeAgain = new Map<RawKey, State>();
  for (const key of keys) {
    const state = await finder.existing(key, latest);
    if (state) madeAgain.set(key, state);
  }

  const others = await findEarlierDeletions(finder, [{ writes: candidates }], madeAgain, undefined);
  const hasPods = [...WORKLOADS, ...JOBS].includes(kind);
  const used = new Set(hasPods ? findReferences(value?.['spec']) : []);
  const objects = others.deletedEarlier.map((each) => ({
    ...each,
    isNeeded: each.resource === CLAIMS || used.has(`${each.resource}/${each.name}`),
  }));
  return { objects, unsearched, isCurrent: revision === latest };
}

/** The objects that a spec refers to, such as ConfigMaps and Secrets, each as `RESOURCE/NAME`. */
function findReferences(value: JsonValue | undefined, field = ''): string[] {
  if (Array.isArray(value)) return value.flatMap((each: JsonValue) => findReferences(each, field));

  const resource = REFERENCES.find(([pattern]) => pattern.test(field))?.[1];
  const own = resource ? [`${resource}/${textAt(value) || textAt(value, 'name')}`] : [];
  const members = isObject(value) ? Object.entries(value) : [];
  return [...own, ...members.flatMap(([name, each]) => findReferences(each, name))];
}
