/** Tells objects of the same name apart: a chart makes a deleted Secret again, with another password. */
import { isDeepStrictEqual } from 'node:util';
import { unlessEmpty } from '#engine/kube/convert/edit';
import type { JsonObject } from '#engine/kube/decode/jsonValue';
import type { Namesake, NotDeleted, ObjectName } from '../found';
import { objectAt, without } from '../manifests/fields';
import { makeSafe } from '../manifests/makeSafe';
import { whyLeftOut } from '../manifests/whyLeftOut';
import { holdsData } from '../verdict';
import type { State, StateFinder } from './stateFinder';
import { rawKey } from './timeline';

/** Kubernetes counts rollouts here, and starts again for a new Deployment. */
const ROLLOUT_NUMBER = 'deployment.kubernetes.io/revision';

/**
 * Whether a deleted object would be printed otherwise than the one that took its name. False if the
 * newer one cannot be read, since it is then not printed.
 */
export function hasOtherContent(finder: StateFinder, deleted: State, newer: State): boolean {
  const content = readContent(finder, newer);
  return content !== undefined && !isDeepStrictEqual(content, readContent(finder, deleted));
}

/** The name of an earlier state, if it has other content by now. `kubectl create` then restores nothing. */
export async function findSuperseded(
  finder: StateFinder,
  state: State,
): Promise<ObjectName | undefined> {
  const { latest } = finder.window;
  const key = rawKey(state.kv);
  const name = finder.nameOf(key);

  // No edit gives a claim its old disk back. The check of the volumes covers that.
  if (state.revision === latest || holdsData(name)) return undefined;

  const current = await finder.existing(key, latest);
  return current && hasOtherContent(finder, state, current) ? name : undefined;
}

/** Describes the named object if it is not deleted in the source. It may then have replaced the lost one. */
export async function findNotDeleted(
  finder: StateFinder,
  { kv }: State,
  isChosen: boolean,
): Promise<NotDeleted | undefined> {
  if (!(await finder.stillExists(kv))) return undefined;

  // With a chosen revision we look for no earlier object, and a new claim counts even with equal content.
  const name = finder.nameOf(rawKey(kv));
  const isSearchCut = finder.gaps.some(({ kind }) => kind === 'unsearched');
  const isOpen = isChosen || isSearchCut || holdsData(name);
  const mayHaveEarlier = isOpen && kv.createRevision > finder.window.oldest;
  return { ...name, createdAt: finder.creationTime(kv), mayHaveEarlier };
}

/** Whether `findNamesakes` could not search far enough to rule out an earlier object of this name. */
export async function mayHaveNamesake(finder: StateFinder, { kv }: State): Promise<boolean> {
  const created = Number(kv.createRevision);
  if (created <= finder.window.oldest) return false;

  return (await finder.timeline.deletions(rawKey(kv), created)).unsearched !== undefined;
}

/** The object without what the cluster chose for it, such as its uid and status. */
function readContent(finder: StateFinder, { kv }: State): unknown {
  const { value, kind, isCustom } = finder.read(kv);
  if (value === undefined) return undefined;

  const { manifest } = makeSafe(value, isCustom ? '' : kind);
  const metadata: JsonObject = objectAt(manifest, 'metadata');
  const annotations = unlessEmpty(without(objectAt(metadata, 'annotations'), [ROLLOUT_NUMBER]));
  return { ...manifest, metadata: { ...metadata, annotations } };
}

/**
 * The object in `state`, and the earlier ones of its name that had other content. Empty if there are
 * none. Notes a gap if the object exists, and the history was not searched to its start.
 */
export async function findNamesakes(finder: StateFinder, state: State): Promise<Namesake[]> {
  const created = Number(state.kv.createRevision);
  if (created <= finder.window.oldest) return [];

  const key = rawKey(state.kv);
  const name = finder.nameOf(key);
  const { writes, unsearched } = await finder.timeline.deletions(key, created);
  const exists = state.revision === finder.window.latest;
  if (exists && unsearched) finder.noteUnsearched({ ...unsearched, reason: 'earlierObjects' });

  const others: State[] = [];
  for (const deletion of writes) {
    const earlier = await finder.deletedState(deletion);
    if (earlier === undefined) continue;

    const object = { ...name, ...finder.read(earlier.kv), revision: earlier.revision };
    const isPrintable = whyLeftOut({ ...object, reason: 'object' }) === undefined;
    if (isPrintable && hasOtherContent(finder, earlier, state)) others.push(earlier);
  }

  if (others.length === 0) return [];

  return [state, ...others].map(({ kv, revision }) => ({
    revision,
    createdAt: finder.creationTime(kv),
    isDeleted: revision < finder.window.latest,
    isSecret: finder.read(kv).isSecret,
  }));
}
