/** What a reader must know first: that what they named is not deleted, or not yet. */
import { cellText } from '#common/text/escape';
import { wrapText } from '#common/text/wrapText';
import { tallyDeletions } from '#engine/sources/deletionTally';
import { holdSentences } from '#protocol/wording/deletionText';
import type { HeldObject } from '../found';
import type { Recovery } from '../recover';
import { builtInKindOf, existsAt } from '../verdict';
import { adviseRevision } from './lacks';
import { listObjects, utcTime, type AccountOptions } from './wording';

/** A longer line is cut off in an editor beside the side bar. */
const COMMENT_WIDTH = 80;

const wrapped = (text: string): string[] => wrapText(cellText(text), '', '', COMMENT_WIDTH);

/** Says that the named object exists in the source, so that nobody takes a replacement for what they lost. */
export function notDeletedLines({ search: { notDeleted } }: Recovery): string[] {
  if (notDeleted === undefined) return [];

  const kind = builtInKindOf(notDeleted) ?? 'object';
  const remedy = `${notDeleted.mayHaveEarlier ? 'an earlier revision or ' : ''}an older backup`;
  return wrapped(
    `The ${kind} exists in the snapshot or etcd that we read, and was created at ${utcTime(notDeleted.createdAt)}. If you lost it before that time, you need ${remedy}.`,
  );
}

/** A revision with the objects that newer ones of the same name have replaced, and a sentence on them. */
export interface EarlierState {
  readonly revision: number;
  readonly reason: string;
}

/** For a namespace that was made again, or has objects that were: the revision with most of the earlier ones. */
export function findEarlierState({ search }: Recovery): EarlierState | undefined {
  const earlier = search.deletedEarlier.filter((each) => each.isOfEarlierNamespace);
  const revision = adviseRevision(earlier.map((it) => ({ ...it, isOfEarlierNamespace: false })));
  if (revision === undefined) return findReplaced(search);

  const reason = 'This namespace was made again, so these manifests are those of the new one.';
  return { revision, reason };
}

function findReplaced({ newest, deletedEarlier }: Recovery['search']): EarlierState | undefined {
  if (newest === undefined) return undefined;

  // The recovery of a whole namespace leaves out custom resources, whatever the revision.
  const replaced = deletedEarlier.filter((each) => each.isReplaced && builtInKindOf(each));
  const revision = adviseRevision(replaced);
  if (revision === undefined) return undefined;

  const included = replaced.filter((each) => existsAt(each, revision));
  const names = cellText(listObjects(included, false, false));
  const verb = included.length === 1 ? 'was' : 'were';
  const reason = `${names} ${verb} deleted and created again. Revision ${revision} has the earlier content.`;
  return { revision, reason };
}

/** Says that the namespace exists in the source, and which of its objects may be replacements. */
export function namespaceLines({ search, backupTime }: Recovery): string[] {
  const { newest, oldestRevision, deletedEarlier } = search;

  // The summary then has the revision that includes the earlier namespace.
  const isMadeAgain = deletedEarlier.some((each) => builtInKindOf(each) === 'Namespace');
  if (newest === undefined || isMadeAgain) return [];

  const source = backupTime === undefined ? 'etcd' : 'snapshot';
  const sentences = [`The namespace still exists in this ${source}.`];
  if (oldestRevision > 1) {
    sentences.push(
      `Deletions before revision ${oldestRevision} were compacted, so they cannot be seen.`,
    );
  }

  const replaced = findReplaced(search);
  const doubt = 'you get its new content. Its old content may need an older backup.';
  if (replaced) sentences.push(replaced.reason);
  else sentences.push(`If an object was recreated after you lost it, ${doubt}`);
  if (replaced && oldestRevision > 1) {
    sentences.push(`If an object was recreated before that compaction, ${doubt}`);
  }

  return [
    ...wrapped(`${sentences.join(' ')} The newest objects were created at:`),
    ...newest.map(
      (each) => `  ${utcTime(each.createdAt)}: ${cellText(listObjects([each], true, false))}`,
    ),
  ];
}

/** Says which objects still existed, which finalizers they have, and what their deletion takes along. */
export function heldLines({ search }: Recovery, options: AccountOptions): string[] {
  const { held = [], latestRevision, root } = search;
  const [first] = held;
  if (first === undefined) return [];

  const list = (objects: readonly HeldObject[]): string =>
    listObjects(objects, options.verbose, options.query.namespace === '');
  const verb = held.length === 1 ? 'was' : 'were';
  const sentences = [
    `At revision ${latestRevision}, ${list(held)} ${verb} still being deleted`,
    ...holdSentences(tallyDeletions(held.map((it) => ({ ...it.deletion, name: list([it]) })))),
  ];

  const has = (finalizer: string, { deletion }: HeldObject): boolean =>
    deletion.finalizers.includes(finalizer);
  const cascading = held.filter((each) => !has('orphan', each));
  if (cascading.length === 0) return wrapped(`${sentences.join('. ')}.`);

  const inForeground = cascading.filter((each) => has('foregroundDeletion', each));
  const inBackground = cascading.filter((each) => !has('foregroundDeletion', each));
  if (inForeground.length > 0) {
    sentences.push(`Kubernetes is already deleting the objects owned by ${list(inForeground)}`);
  }

  if (inBackground.length > 0) {
    sentences.push(
      `When the deletion of ${list(inBackground)} ends, Kubernetes also deletes the owned objects, unless their ownerReferences are removed first`,
    );
  }

  const isInOneNamespace = held.every(({ namespace }) => namespace === first.namespace);
  const place = isInOneNamespace && first.namespace !== '' ? ['-n', first.namespace] : [];
  const uid = held.length === 1 ? first.uid : 'UID';
  const reach = place.length === 0 ? 'reads every object in etcd, and lists' : 'lists';
  return [
    ...wrapped(`${sentences.join('. ')}. This command ${reach} what mentions an owner's uid:`),
    `  ${cellText(options.command(['get', root, ...place, `--contains=${uid}`]))}`,
  ];
}
