/** The section of the summary that says what the file lacks, and what keeps it from being created. */
import { qualifiedName } from '#common/cluster/groupResource';
import { untrustedShellWord } from '#common/shell/shellWord';
import { counted, thousands } from '#common/text/numbers';
import { asSentence } from '#common/text/sentences';
import { mayReplay, unsearchedText, type Unsearched } from '#protocol/reports/history';
import type { EarlierDeletion, Gap } from '../found';
import type { Reason } from '../manifests/model';
import type { Recovery } from '../recover';
import { builtInKindOf, existsAt, isBackupFromBefore, isMissed } from '../verdict';
import { labelled, MAX_NAMED, recoverIntoNewFile } from './wording';
import type { AccountOptions, Item, ListObjects } from './wording';

const REASONS: Readonly<Record<Exclude<Reason, 'finished' | 'madeAgain'>, string>> = {
  secret: 'Secret values',
  encrypted: 'Encrypted',
  damaged: 'Damaged',
  undecoded: 'Has fields that this release cannot decode',
  unconverted: 'Stored in a version that this release cannot convert',
  customNotNamed: 'Custom resources, since creating one can run a task again, such as a restore',
  podNotNamed: 'Pods without a built-in owner, since creating one can run a task again',
  ephemeralClaim: 'PVCs of ephemeral volumes, which come back empty',
  customPolicy: 'Network policies that are custom resources',
  defaultAccount: 'The settings of the default account',
};

const isSearchCut = (gaps: readonly Gap[]): boolean =>
  gaps.some(({ kind }) => kind === 'unsearched');

export function lacks(recovery: Recovery, options: AccountOptions, list: ListObjects): Item[] {
  const { plan, search } = recovery;
  const objectsOf = (kind: Gap['kind']): string =>
    list(search.gaps.flatMap((gap) => (gap.kind === kind && 'name' in gap ? [gap] : [])));
  const searched = isSearchCut(search.gaps) ? 'the revisions that were searched' : 'the history';
  return [
    ...Object.entries(REASONS).map(([reason, text]) =>
      labelled(text, list(plan.entries.filter(({ why }) => why === reason))),
    ),
    ...extraFiles(recovery, options),
    ...objectsOfDefinitions(recovery, options),
    labelled('The state before the deletion, which is compacted', objectsOf('compacted')),
    labelled(`Not found, now or in ${searched}`, objectsOf('notFound')),
    ...outsideScope(recovery),
    labelled(
      'The previous Pod template of a workload with an unfinished rollout. Its Pods will start from the newest template, with any data that older Pods left',
      list(plan.unfinishedRollouts),
    ),
    labelled(
      'The Pods of a paused Deployment. Once you resume the Deployment, its Pods start from the newest template, with any data that older Pods left',
      list(plan.paused),
    ),
    ...earlierDeletions(recovery, options, list),
  ];
}

/**
 * Commands that recover left-out policies and default ServiceAccounts into their own files. These
 * objects repeat no work, and without them Pods would run less protected.
 */
function extraFiles({ plan, search }: Recovery, options: AccountOptions): Item[] {
  const commands = new Map<string, Item>();
  for (const entry of plan.entries) {
    const isAccount = entry.why === 'defaultAccount';
    if (!isAccount && entry.why !== 'customPolicy') continue;

    const { namespace } = entry;
    const resource = qualifiedName(entry);
    const subject = isAccount ? { resource: 'serviceaccount', name: 'default' } : { resource };
    const withoutSecrets = { ...options, hasSecrets: false };
    const item = recoverIntoNewFile({ ...subject, namespace }, search.revision, withoutSecrets);
    commands.set(item.command, item);
  }

  if (commands.size === 0) return [];

  return [
    'Pods start without these policies or settings until you create them too. Run each command below, and follow the steps that it prints:',
    ...commands.values(),
  ];
}

/** Commands that recover the objects that go with a CRD. */
function objectsOfDefinitions({ search }: Recovery, options: AccountOptions): Item[] {
  return (search.definitions ?? []).flatMap(({ name, revision }) => [
    `The objects of the CRD ${name}. Deleting a CRD also deletes its objects. Create the CRD first. Then run this command, and follow the steps that it prints:`,
    recoverIntoNewFile({ resource: name, namespace: '' }, revision, options),
  ]);
}

function outsideScope(recovery: Recovery): string[] {
  const { plan, search } = recovery;
  const lines = search.otherRoots.map(
    ({ root, resources }) =>
      `The keys of this namespace under a second root, ${root}: ${resources.join(', ')}`,
  );
  if (plan.isWholeNamespace) {
    if (isBackupFromBefore(recovery)) {
      lines.push('Objects and changes that are newer than the snapshot');
    }

    return [...lines, 'Cluster-wide objects, such as ClusterRoles, their bindings and webhooks'];
  }

  for (const name of search.deletedNamespaces.filter((each) => plan.podNamespaces.includes(each))) {
    lines.push(
      `The Secrets, ConfigMaps and NetworkPolicies of the deleted namespace. They need "recover -n ${untrustedShellWord(name)}".`,
    );
  }

  return lines;
}

function earlierDeletions(
  { search }: Recovery,
  options: AccountOptions,
  list: ListObjects,
): Item[] {
  const { deletedEarlier, unsearchedEarlier, lacksHistory, gaps } = search;
  const missed = deletedEarlier.filter(isMissed).slice(0, MAX_NAMED);
  const isNamed = (each: EarlierDeletion, index: number): boolean =>
    options.verbose || index < MAX_NAMED || missed.includes(each) || each.isReplaced;

  // The recovery of a whole namespace leaves out custom resources, whatever the revision.
  const isIncluded = (each: EarlierDeletion): boolean =>
    search.named !== undefined || builtInKindOf(each) !== undefined;
  const lines = deletedEarlier.filter(isNamed).flatMap((each): Item[] => {
    const { name, namespace, revision, isReplaced } = each;
    const subject = list([each]) + (isReplaced ? ' (an earlier object of that name)' : '');
    if (isIncluded(each)) return [`Deleted earlier: --revision=${revision} includes ${subject}`];

    const query = { resource: qualifiedName(each), name, namespace };
    return [
      `Deleted earlier: ${subject}. Print it by name:`,
      recoverIntoNewFile(query, revision, options),
    ];
  });
  const rest = deletedEarlier.filter((each, index) => !isNamed(each, index));
  const advice = describeAdvice(deletedEarlier.filter(isIncluded), deletedEarlier.length);
  lines.push(labelled('Also deleted earlier', list(rest)), advice);
  if (deletedEarlier.length > 0) {
    lines.push(
      'An earlier revision also undoes later changes, such as a new password, and lacks newer objects.',
    );
  }

  if (lacksHistory) lines.push('Earlier deletions are unknown, since kine does not show them.');

  // If the search was cut short, `obstacles` already says so.
  if (unsearchedEarlier && !isSearchCut(gaps)) {
    lines.push(`Earlier deletions are unknown. ${describeUnsearched(unsearchedEarlier, options)}`);
  }

  return lines;
}

/** The revision to recover from: where most deleted claims and workloads existed, then most other deleted objects. */
export function adviseRevision(deletedEarlier: readonly EarlierDeletion[]): number | undefined {
  const own = deletedEarlier.filter((each) => !each.isOfEarlierNamespace);

  // An earlier namespace of this name counts only if it alone has deleted claims or workloads.
  const deletions = !own.some(isMissed) && deletedEarlier.some(isMissed) ? deletedEarlier : own;

  // With this weight, one claim or workload outweighs all other objects together.
  const weight = (each: EarlierDeletion): number => (isMissed(each) ? deletions.length : 1);

  // Going back in time, an object counts from its last revision until before its first.
  const changes = deletions.flatMap((each) => [
    { revision: each.revision, by: weight(each) },
    { revision: each.createRevision - 1, by: -weight(each) },
  ]);
  let best: { revision?: number; score: number } = { score: 0 };
  let score = 0;
  for (const { revision, by } of changes.sort((a, b) => b.revision - a.revision || a.by - b.by)) {
    score += by;
    if (score > best.score) best = { revision, score };
  }

  return best.revision;
}

/** `included` are those of the `total` deletions that the same command can print. */
function describeAdvice(included: readonly EarlierDeletion[], total: number): string {
  const advised = adviseRevision(included);
  if (advised === undefined) return '';

  const { length } = included.filter((each) => existsAt(each, advised));
  const share = length < total ? `${thousands(length)} of the` : 'the';
  return `To include ${share} ${counted(total, 'deleted object')}, add --revision=${advised}.`;
}

/** Why the file must not be created, and what helps. */
export function obstacles({ search, plan }: Recovery, options: AccountOptions): string[] {
  const isMissing = (...reasons: Reason[]): boolean =>
    plan.missing.some(({ why }) => why && reasons.includes(why));
  const tryOlder = search.lacksHistory
    ? 'Deleted objects need a backup.'
    : `Deletions before revision ${search.oldestRevision} need an older snapshot.`;
  const lines = new Set<string>();
  if (isMissing('secret')) lines.add(`Secrets are left out. ${options.showSecrets}`);
  if (isMissing('encrypted')) lines.add(`Encrypted objects are left out. ${options.addKey}`);
  if (isMissing('damaged', 'undecoded', 'unconverted')) {
    lines.add(
      `Unreadable objects are left out. "${options.command(['get', 'RESOURCE', 'NAME', '-o', 'yaml'])}" shows what can be read of each.`,
    );
  }

  for (const gap of search.gaps) {
    const isAbsent = gap.kind === 'notFound' && !isSearchCut(search.gaps);
    if (isAbsent || gap.kind === 'compacted') {
      lines.add(`The history lacks what was asked for. ${tryOlder}`);
    }

    if (gap.kind === 'unsearched') lines.add(describeUnsearched(gap.unsearched, options));
    if (gap.kind === 'noHistory') {
      lines.add('kine does not show deletions, so the file may lack objects. Use a backup.');
    }

    if (gap.kind === 'cut') {
      lines.add(
        `The file may lack objects: the search stopped at ${thousands(gap.cut.limit)} prefixes, and skipped ${counted(gap.cut.keys, 'key')} after ${gap.cut.after}. Recover their resources by name.`,
      );
    }

    if (gap.kind === 'damagedFile') {
      lines.add('The snapshot is damaged, so objects may be missing or outdated. Try another one.');
    }
  }

  if (lines.size === 0) {
    lines.add(
      plan.entries.length > 0 ? 'All objects are left out.' : `Nothing was found. ${tryOlder}`,
    );
  }

  return [...lines];
}

function describeUnsearched(unsearched: Unsearched, { searchFurther }: AccountOptions): string {
  const text = asSentence(unsearchedText(unsearched));
  return mayReplay(unsearched) ? `${text} ${searchFurther}` : text;
}
