/** Tells the user what a recovery printed, changed and left out, and whether to create it. */
import { qualifiedName } from '#common/groupResource';
import { cellText } from '#common/text/escape';
import { counted, thousands } from '#common/text/numbers';
import { asSentence } from '#common/text/sentences';
import { wrapText } from '#common/text/wrapText';
import { BUILT_IN } from '#engine/kube/resources/resources';
import { mayReplay, unsearchedText, type Unsearched } from '#protocol/history';
import type { EarlierDeletion, Gap, ObjectName } from './found';
import type { Change, PlanEntry, Reason } from './manifests/model';
import type { Recovery } from './recover';

/** The sentences say what to do in this front end. */
export interface AccountOptions {
  /** Name every object. */
  readonly verbose: boolean;
  readonly nameAll?: string;
  readonly showSecrets: string;
  readonly addKey: string;
  readonly searchFurther: string;
}

/** Without `verbose`, longer lists are counted or cut. */
const MAX_NAMED = 3;

const CHANGES: Readonly<Record<Change, string>> = {
  retained: 'Reclaim policy set to Retain',
  unbound: 'Old binding removed, so that claim and volume bind again',
  suspended: 'Suspended until you set spec.suspend to false',
  selectorRemoved: 'Generated selector and labels removed',
  queueRemoved: "Kueue's queue label removed",
  clusterIpRemoved: 'Gets a new cluster IP',
  tokenRemoved: 'Old service account token removed',
  unscheduled: 'Node, computed priority and debug containers removed',
  ownersRemoved: 'Owner references removed',
  lastAppliedRemoved: 'Last applied configuration removed',
};

const REASONS: Readonly<Record<Reason, string>> = {
  secret: 'Secret values',
  encrypted: 'Encrypted',
  damaged: 'Damaged',
  undecoded: 'Has fields that this release cannot decode',
  unconverted: 'Stored in a version that this release cannot convert',
  customNotNamed: 'Custom resources, printed only if you name the resource',
  podNotNamed: 'Pods without a built-in owner, printed only if you name them',
  defaultAccount: 'Made again without its settings (recover it by name, for kubectl apply)',
  finished: 'Finished',
  madeAgain: 'Made again by Kubernetes, or no longer needed',
};

/** Lines without control characters. The last is the `kubectl` command, if the recovery is complete. */
export function accountLines(recovery: Recovery, options: AccountOptions): string[] {
  const { entries } = recovery.plan;
  const all = [...entries, ...recovery.search.deletedEarlier];
  const namespaces = new Set(all.map(({ namespace }) => namespace).filter((name) => name !== ''));
  const list: ListObjects = (objects) => listObjects(objects, options.verbose, namespaces.size > 1);
  const groups = <T extends string>(
    texts: Readonly<Record<T, string>>,
    has: (entry: PlanEntry, code: T) => boolean,
  ): string[] =>
    (Object.keys(texts) as T[]).flatMap((code) => {
      const members = entries.filter((entry) => has(entry, code));
      return members.length > 0 ? [`${texts[code]}: ${list(members)}`] : [];
    });
  const printed = entries.filter(({ why }) => why === undefined);
  const changed = groups(CHANGES, ({ changes }, change) => changes.includes(change));
  const leftOut = groups(REASONS, ({ why }, reason) => why === reason);
  const hint = options.verbose || all.length <= MAX_NAMED ? undefined : options.nameAll;
  const goBack = adviseRevision(recovery.search.deletedEarlier);
  const lines = [
    ...(entries.length > 0 ? [title(recovery) + (hint ? ` ${hint}` : '')] : []),
    ...earlierNamespace(recovery),
    ...section('Printed, without status, uid and finalizers:', [list(printed)]),
    ...section('Changed:', changed),
    ...section('Left out:', leftOut),
    ...section('Deleted earlier, and not included:', [
      goBack,
      ...earlierDeletions(recovery, options, list),
    ]),
    ...section('Before you create them:', [
      ...warnings(recovery, list),
      goBack && `Objects are missing. ${goBack}`,
    ]),
  ];
  const verb = printed.some(isDefaultAccount) ? 'apply' : 'create';
  if (recovery.isComplete)
    return [...lines, `To ${verb} them:`, `  kubectl --context CONTEXT ${verb} -f FILE`];
  const heading = printed.length > 0 ? 'Do not create them yet:' : 'There is nothing to create:';
  return [...lines, ...section(heading, obstacles(recovery, options, list))];
}

/** Kubernetes makes it in every namespace, so `create` would fail. */
const isDefaultAccount = ({ group, resource, name }: ObjectName): boolean =>
  group === '' && resource === 'serviceaccounts' && name === 'default';

type ListObjects = (objects: readonly ObjectName[]) => string;

function title({ plan, search: { revision }, isComplete }: Recovery): string {
  const count = `${thousands(plan.manifests.length)} of ${counted(plan.entries.length, 'object')}`;
  const state = revision === undefined ? '' : `, as of revision ${revision}`;
  return `${isComplete ? 'Printed' : 'Incomplete: printed'} ${count}${state}.`;
}

function earlierNamespace({ search: { replacedAt } }: Recovery): string[] {
  if (replacedAt === undefined) return [];
  return [`This is an earlier namespace: an empty one replaced it at revision ${replacedAt}.`];
}

function section(heading: string, items: readonly string[]): string[] {
  const lines = items.flatMap((item) => (item ? wrapText(cellText(item), '  ', '    ') : []));
  return lines.length > 0 ? [heading, ...lines] : [];
}

/** `deployment/web, 4 pods`. */
function listObjects(
  objects: readonly ObjectName[],
  verbose: boolean,
  withNamespace: boolean,
): string {
  const byResource = new Map<string, string[]>();
  for (const { group, resource, namespace, name } of objects) {
    const builtIn = BUILT_IN.find((each) => each.group === group && each.resource === resource);
    const plural = builtIn ? resource : qualifiedName({ group, resource });
    const place = withNamespace && namespace !== '' ? ` in ${namespace}` : '';
    const names = byResource.get(plural) ?? [];
    names.push(`${builtIn?.kind.toLowerCase() ?? plural}/${name}${place}`);
    byResource.set(plural, names);
  }
  const namesAll = verbose || objects.length <= MAX_NAMED;
  return [...byResource]
    .flatMap(([plural, names]) =>
      namesAll || names.length === 1 ? names : `${thousands(names.length)} ${plural}`,
    )
    .join(', ');
}

function earlierDeletions(
  { search }: Recovery,
  options: AccountOptions,
  list: ListObjects,
): string[] {
  const { deletedEarlier, unsearchedEarlier, gaps } = search;
  const isNamed = ({ resource, isReplaced }: EarlierDeletion, index: number): boolean =>
    options.verbose || index < MAX_NAMED || (resource === 'namespaces' && isReplaced);
  const lines = deletedEarlier.filter(isNamed).map((each) => {
    const note = each.isReplaced ? ' (an earlier object of that name)' : '';
    return `--revision=${each.revision} includes ${list([each])}${note}`;
  });
  const rest = deletedEarlier.filter((each, index) => !isNamed(each, index));
  const gone = list(rest.filter(({ isReplaced }) => !isReplaced));
  const replaced = list(rest.filter(({ isReplaced }) => isReplaced));
  if (gone) lines.push(`Also: ${gone}`);
  if (replaced) lines.push(`Also earlier objects of the same name: ${replaced}`);
  // The obstacles name a search that is a gap.
  if (unsearchedEarlier && !gaps.some(({ kind }) => kind === 'unsearched'))
    lines.push(`Unknown: ${describeUnsearched(unsearchedEarlier, options)}`);
  return lines;
}

/** Names the revision at which most of this namespace's deleted objects existed. Empty if it has none. */
function adviseRevision(deletedEarlier: readonly EarlierDeletion[]): string {
  const deletions = deletedEarlier.filter((each) => !each.isOfEarlierNamespace);
  const creations = deletions.map((each) => each.createRevision).sort((a, b) => b - a);
  let best = { revision: 0, count: 0 };
  let madeLater = 0;
  for (const [index, { revision }] of deletions.entries()) {
    while ((creations[madeLater] ?? 0) > revision) madeLater++;
    const count = index + 1 - madeLater;
    if (count > best.count) best = { revision, count };
  }
  if (best.count === 0) return '';
  const total = counted(deletedEarlier.length, 'deleted object');
  const share = best.count < deletedEarlier.length ? `${thousands(best.count)} of the` : 'the';
  return `To include ${share} ${total}, add --revision=${best.revision}. That state lacks objects made later.`;
}

function warnings({ plan }: Recovery, list: ListObjects): string[] {
  const { workloads, volumes, podClaims, helmJobs, needs } = plan;
  const erased = volumes
    .filter(({ policy }) => policy === 'Delete' || policy === 'Recycle')
    .map(({ name }) => ({ group: '', resource: 'persistentvolumes', namespace: '', name }));
  const lines: string[] = [];
  if (erased.length > 0)
    lines.push(`The data may already be gone, since the policy was not Retain: ${list(erased)}`);
  if (volumes.length > 0) {
    lines.push(
      'etcd does not hold the files of a volume. Two clusters must never use the same disk.',
      'If a volume still exists, create leaves it as it is, and its claim waits. The manual has the safe steps (docs/backups.md).',
    );
  }
  if (podClaims.length > 0)
    lines.push(`An ephemeral volume's claim blocks a new Pod of the same name: ${list(podClaims)}`);
  if (plan.isWholeNamespace)
    lines.push(
      'Cluster-wide objects, such as ClusterRoles, their bindings and webhooks, are not included.',
    );
  if (workloads.length > 0) lines.push(`Workloads start at once: ${list(workloads)}`);
  if (helmJobs.length > 0)
    lines.push(`helm upgrade creates and runs these finished Jobs again: ${list(helmJobs)}`);
  if (needs.definitions.length > 0) {
    lines.push(
      'An operator may repeat finished work, such as a restore that overwrites your data.',
      `The cluster needs these definitions: ${needs.definitions.join(', ')}`,
    );
  }
  if (needs.storageClasses.length > 0)
    lines.push(`The cluster needs these storage classes: ${needs.storageClasses.join(', ')}`);
  return lines;
}

/** Why the recovery is incomplete, and what helps. */
function obstacles(
  { search: { gaps, oldestRevision }, plan }: Recovery,
  options: AccountOptions,
  list: ListObjects,
): string[] {
  const lacks = (...reasons: Reason[]): boolean =>
    plan.missing.some(({ why }) => why && reasons.includes(why));
  const objectsOf = (kind: Gap['kind']): string =>
    list(gaps.flatMap((gap) => (gap.kind === kind && 'name' in gap ? [gap] : [])));
  const [compacted, notFound] = [objectsOf('compacted'), objectsOf('notFound')];
  const tryOlder = `Deletions before revision ${oldestRevision} need an older snapshot.`;
  const lines = new Set<string>();
  if (lacks('secret')) lines.add(`Secrets are left out. ${options.showSecrets}`);
  if (lacks('encrypted')) lines.add(`Encrypted objects are left out. ${options.addKey}`);
  if (lacks('damaged', 'undecoded', 'unconverted'))
    lines.add('Unreadable objects are left out. "etcd-list get" shows what can be read of each.');
  if (compacted) lines.add(`The state before the deletion is compacted: ${compacted}. ${tryOlder}`);
  if (notFound) lines.add(`Not found, now or in the history: ${notFound}. ${tryOlder}`);
  for (const gap of gaps) {
    if (gap.kind === 'unsearched') lines.add(describeUnsearched(gap.unsearched, options));
    if (gap.kind === 'damagedFile')
      lines.add('The snapshot is damaged, so objects may be missing or outdated. Try another one.');
  }
  if (lines.size === 0)
    lines.add(
      plan.entries.length > 0 ? 'All objects are left out.' : `Nothing was found. ${tryOlder}`,
    );
  return [...lines];
}

function describeUnsearched(unsearched: Unsearched, { searchFurther }: AccountOptions): string {
  const text = asSentence(unsearchedText(unsearched));
  return mayReplay(unsearched) ? `${text} ${searchFurther}` : text;
}
