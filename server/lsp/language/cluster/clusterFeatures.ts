/** What a hover and a lens say about the connected cluster. */
import type { Uncertainty } from '#selectors/checks/cluster/appliedFiles';
import { namespacesOf } from '#selectors/checks/cluster/appliedIndex';
import { unreadLines } from '#selectors/checks/cluster/clusterText';
import { mayAffect } from '#selectors/checks/cluster/checkUnreadKind';
import { ALL, type StoredObjects } from '#selectors/checks/cluster/storedObjects';
import { localPath } from '#common/files/localPath';
import { cellText } from '#common/text/escape';
import { thousands } from '#common/text/numbers';
import { storedName } from '#selectors/language/across/places';
import { isMet } from '#selectors/language/across/search';
import { foldOwned } from '#selectors/language/manifest/summaries/foldOwned';
import type { ObjectSummary } from '#selectors/language/manifest/summaries/summary';
import type { SelectorInfo } from '#selectors/language/model';
import { escapeMarkdown } from '#selectors/language/tokenMarkdown';
import type { SourceId } from '#protocol/connections/sources';
import type { StoredIn } from '#protocol/messages/storedObject';
import { commands } from '#protocol/names';
import type { LabelIndex } from '#engine/labelIndex/labelIndex';
import { countMatches } from '#selectors/language/stored/selectorHover';
import type { ObjectsRead, OpenConnection } from '../../connections/openConnection';
import { ASK_AGAIN } from '../../editor/failures';
import type { OpenCluster } from './openCluster';

const MAX_OWNERS = 5;

/**
 * Says in Markdown what a selector matches in the cluster, such as
 * `3 of Deployment orders, 2 of Job orders-migrate`. Undefined if nothing that was read matches.
 */
export function ownersText(
  selector: SelectorInfo,
  stored: StoredObjects,
  source: SourceId | undefined,
): string | undefined {
  const owners = findOwners(selector, stored);
  const texts = owners
    .sort((a, b) => b.count - a.count)
    .slice(0, MAX_OWNERS)
    .map(({ object, count }) => {
      const link = linkTo(object, { cluster: stored.cluster, source });
      if (!isWorkload(object)) return link;

      const isCounted = stored.isComplete('pods', object.namespace ?? ALL);
      return `${isCounted ? thousands(count) : 'the Pods'} of ${link}`;
    });
  const more = owners.length - texts.length;
  return texts[0] && `Matches: ${texts.join(', ')}${more > 0 ? ` and ${more} more` : ''}.`;
}

/** The objects that match, each with the number of its Pods that do. Empty if they were not read. */
function findOwners(
  selector: SelectorInfo,
  stored: StoredObjects,
): { readonly object: ObjectSummary; readonly count: number }[] {
  const { target, requirements, isComplete, emptyMeaning } = selector;
  const names = namespacesIn(selector);
  const isRead = target.resource === 'namespaces' || names.every((each) => stored.has(each));
  const isEmpty = requirements.length === 0 && emptyMeaning !== 'all';
  if (!isComplete || !isRead || isEmpty) return [];

  const matches = (labels: ObjectSummary['labels']): boolean =>
    requirements.every((each) => isMet(each, { labels }));
  const candidates = stored.objects.filter(
    ({ role, namespace = ALL }) => role === target.resource && names.includes(namespace),
  );
  return foldOwned(candidates).flatMap((object) => {
    const count = object.pods?.filter(matches).length ?? 0;
    return count > 0 || matches(object.labels) ? { object, count } : [];
  });
}

/**
 * Picks the reads that a hover may show. Its count comes from an index, and its names from the
 * objects. If the cluster has changed between the two, only the newer one is kept.
 */
export function agreeingReads(
  selector: SelectorInfo,
  {
    index,
    ageMs = 0,
  }: { readonly index: LabelIndex | undefined; readonly ageMs: number | undefined },
  connection: OpenConnection | undefined,
): { readonly index?: LabelIndex | undefined; readonly objects?: ObjectsRead | undefined } {
  const objects = connection?.objectsRead;
  if (!index || !objects || !disagree(selector, index, objects.stored)) return { index, objects };

  const isIndexNewer = ageMs <= connection.clock.monotonic() - objects.readAt;
  return isIndexNewer ? { index } : { objects };
}

function disagree(selector: SelectorInfo, index: LabelIndex, stored: StoredObjects): boolean {
  const counted = countMatches(selector, index);
  const owners = findOwners(selector, stored);
  if (counted === undefined || !index.isExact || owners.length === 0) return false;

  // A workload matches even while it has no Pods.
  const named = owners.reduce(
    (sum, { object, count }) => sum + (isWorkload(object) ? count : 1),
    0,
  );
  const { resource = '' } = selector.target;
  const hasAll = namespacesIn(selector).every((each) => stored.hasList(resource, each));
  return hasAll ? named !== counted : named > counted;
}

const namespacesIn = ({ target }: SelectorInfo): readonly string[] =>
  target.namespaces ?? [target.namespace ?? ALL];

const isWorkload = ({ role, kind }: ObjectSummary): boolean => role === 'pods' && kind !== 'Pod';

function linkTo(object: ObjectSummary, storedIn: StoredIn): string {
  const title = escapeMarkdown(`${object.kind} ${object.name ?? ''}`);
  const argument = encodeURIComponent(JSON.stringify([{ ...storedIn, ...storedName(object) }]));

  // A parenthesis would end the link.
  const query = argument.replaceAll('(', '%28').replaceAll(')', '%29');
  return `[${title}](command:${commands.openStoredObject}?${query})`;
}

const WHY_NOT_COMPARED: Readonly<Record<Uncertainty, string>> = {
  overlay: 'a build changes this file',
  fragment: 'a workload in this file has no containers or no labels, so it might be a patch',
  duplicate: 'another file has the same object',
  template: 'a template decides what is applied',
  namespace: 'an object names no namespace',
};

/** Says in plain text what was not compared with the cluster, so that a file without marks is no false all-clear. */
export function clusterNote(cluster: OpenCluster, uri: string): string | undefined {
  const path = localPath(uri) ?? '';
  const { connection, objectsFailure } = cluster.store;
  const notCompared = `Not compared with ${cellText(connection?.name ?? '')}`;
  const view = cluster.viewOf(path);
  const why = view?.files.notCompared.get(path);
  if (why !== undefined) return `${notCompared}: ${WHY_NOT_COMPARED[why]}`;
  if (objectsFailure !== undefined) return `${notCompared}: ${objectsFailure}`;
  if (view === undefined) return undefined;

  const objects = view.files.objects.get(path) ?? [];
  const own = objects.flatMap(({ namespace }) => namespace ?? []);
  const selected = objects.flatMap(({ selections }) => selections.flatMap(namespacesOf));
  const names = new Set([ALL, ...own, ...selected]);
  const changesLabels = view.changesLabels({ paths: [path] });
  const gaps = view.stored.unread
    .filter(({ namespace }) => names.has(namespace))
    .filter((gap) => objects.some((object) => mayAffect(gap, object, changesLabels)));
  const { refusedNamespaces } = view.stored;
  const [unread] = unreadLines(gaps, refusedNamespaces);
  const isRefused = gaps.some(({ namespace }) => refusedNamespaces.includes(namespace));
  if (!isRefused && gaps.some(({ reason }) => reason === 'skipped')) {
    return `${unread}. No other kinds were tried there, except Pods. ${ASK_AGAIN}`;
  }

  if (isRefused || gaps.some(({ reason }) => reason === 'forbidden')) {
    return `${unread}. ${ASK_AGAIN}`;
  }

  if (unread !== undefined) return unread;
  if (cluster.store.isReadingFor(uri)) return undefined;

  const unknown = [...own, ...selected].some((each) => each !== ALL && !view.stored.has(each));
  const waiting = [...view.suspectNamespaces({ paths: [path] })].filter(
    (each) => !view.stored.podNamespaces.has(each),
  );

  // Every cluster has this kind among those that select across namespaces.
  const hasOuter = view.stored.hasList('networkpolicies.networking.k8s.io');
  const needsOuter = !hasOuter && changesLabels;
  return unknown || needsOuter || waiting.length > 0
    ? `${notCompared}: save the file to read more`
    : undefined;
}
