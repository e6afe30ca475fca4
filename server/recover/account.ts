/** Tells the user how to keep the disks, what the file lacks, how to create it, and what to check. */
import { counted, thousands } from '#common/text/numbers';
import { asSentence } from '#common/text/sentences';
import { replayCostText, searchedText, type Unsearched } from '#protocol/reports/history';
import { checks } from './account/doubts';
import { lacks, obstacles } from './account/lacks';
import { heldLines, namespaceLines, notDeletedLines } from './account/opening';
import { chooseStep, createSteps, mayLoseDisks, retainStep } from './account/steps';
import { labelled, listObjects, numbered, section, volumeNamed } from './account/wording';
import type { AccountOptions, Item, ListObjects } from './account/wording';
import { CHANGE_TEXTS, describeChosenValue, type Change } from './manifests/changes';
import type { PlanEntry, Reason } from './manifests/model';
import type { Recovery } from './recover';
import { builtInKindOf, missingConsent, type Verdict } from './verdict';

const NUMBERING = 'Steps that do not apply here are skipped, so some numbers are missing.';

const DO_NOT_CREATE = 'Do not create anything from the file yet';

/** A heading and its items. */
type Section = readonly [string, readonly Item[]];

/**
 * The summary of a recovery: its verdict, findings and steps, as lines without control characters. The
 * steps end with a check, if the file may be created.
 */
export function accountLines(recovery: Recovery, options: AccountOptions): string[] {
  const firstSteps = [retainStep(recovery, options)].filter((step) => step !== undefined);
  const unsearched = missingConsent(recovery);
  if (unsearched) return [...consentLines(recovery, unsearched, options), ...numbered(firstSteps)];

  const lines = [
    ...heldLines(recovery, options),
    ...notDeletedLines(recovery),
    verdictLine(recovery, options),
    ...numbered(firstSteps),
    ...namespaceLines(recovery),
    ...findings(recovery, options).flatMap(([heading, items]) => section(heading, items)),
  ];
  if (recovery.verdict === 'diskTaken') return lines;

  // The running cluster has the object already. A backup's cluster may have lost it since.
  const isInCluster = isMereCopy(recovery) && recovery.backupTime === undefined;
  if (isInCluster && !mayLoseDisks(recovery)) return lines;

  if (recovery.verdict !== 'blocked') {
    return [...lines, NUMBERING, ...numbered(createSteps(recovery, options))];
  }

  const namesakes = recovery.search.gaps.find((gap) => gap.kind === 'namesakes')?.namesakes;
  if (namesakes) return [...lines, NUMBERING, ...numbered([chooseStep(namesakes, options)])];

  const heading =
    recovery.plan.manifests.length > 0 ? `${DO_NOT_CREATE}:` : 'There is nothing to create:';
  return [...lines, ...section(heading, obstacles(recovery, options))];
}

function consentLines(
  { search }: Recovery,
  unsearched: Unsearched,
  options: AccountOptions,
): string[] {
  const searched = searchedText(unsearched, search.oldestRevision, search.latestRevision);
  const heading = asSentence(`${searched}: a full search needs your consent`);
  const { allowSearch = [options.searchFurther] } = options;
  return section(heading, [`For that, ${replayCostText(unsearched.revisions)}.`, ...allowSearch]);
}

/** What `verbose` adds to the summary, without the items that this has already. */
export function detailLines(recovery: Recovery, options: AccountOptions): string[] {
  const textOf = (item: Item): string => (typeof item === 'string' ? item : item.command);
  const summary = new Set(findings(recovery, options).flatMap(([, items]) => items.map(textOf)));
  const isNew = (item: Item): boolean => !summary.has(textOf(item));
  return findings(recovery, { ...options, verbose: true }).flatMap(([heading, items]) =>
    section(heading, items.filter(isNew)),
  );
}

/** What the file has and lacks, and the warnings. Only this part grows with `verbose`. */
function findings(recovery: Recovery, options: AccountOptions): Section[] {
  const { entries } = recovery.plan;
  const all = [...entries, ...recovery.search.deletedEarlier];
  const namespaces = new Set(all.map(({ namespace }) => namespace).filter((name) => name !== ''));
  const list: ListObjects = (objects) => listObjects(objects, options.verbose, namespaces.size > 1);
  return [
    ...(options.verbose ? details(recovery, list) : []),
    ['The file lacks:', lacks(recovery, options, list)],
    ['About this recovery:', [...checks(recovery, options, list), ...warnings(recovery, list)]],
  ];
}

const VERDICT_TEXTS: Readonly<Record<Verdict, string>> = {
  complete: 'Printed',
  needsCheck: 'The recovery needs a check (reasons below). Printed',
  blocked: `The recovery is incomplete. ${DO_NOT_CREATE} (reasons below). Printed`,
  diskTaken: 'Do not create the objects: a disk is in use. Printed',
};

const isMereCopy = ({ search, verdict }: Recovery): boolean =>
  search.notDeleted !== undefined && verdict === 'complete';

function verdictLine(recovery: Recovery, options: AccountOptions): string {
  const { plan, search, verdict } = recovery;
  if (search.gaps.some(({ kind }) => kind === 'namesakes')) {
    return 'Printed nothing: objects with different content have had this name.';
  }

  if (plan.entries.length === 0) {
    const unsearched = search.gaps.find((gap) => gap.kind === 'unsearched')?.unsearched;
    const scope =
      unsearched && searchedText(unsearched, search.oldestRevision, search.latestRevision);
    return scope
      ? `The recovery is incomplete: ${scope}, and found no objects.`
      : 'The recovery is incomplete: found no objects.';
  }

  // Without manifests, there is no file to warn of.
  const isEmpty = plan.manifests.length === 0;
  const opening = isEmpty
    ? 'The recovery is incomplete (reasons below). Printed'
    : VERDICT_TEXTS[verdict];
  const state = search.revision === undefined ? '' : `, as of revision ${search.revision}`;
  const result = isMereCopy(recovery)
    ? 'Printed it as it is there.'
    : `${opening} ${printedCount(recovery)}${state}.`;
  return options.verbose || !options.nameAll ? result : `${result} ${options.nameAll}`;
}

function printedCount({ plan: { manifests, entries }, verdict }: Recovery): string {
  // An incomplete recovery may not have found all objects, so a total would mislead.
  if (verdict === 'blocked') return counted(manifests.length, 'object');

  const unneeded = entries.filter(({ why }) => why === 'finished' || why === 'madeAgain').length;
  const count = `${thousands(manifests.length)} of ${counted(entries.length, 'object')}`;
  return unneeded > 0 ? `${count} (${thousands(unneeded)} not needed)` : count;
}

const VOLUME_ADVICE = [
  'etcd does not hold the files of a volume. Two clusters must never use the same disk.',
  'An object that still exists answers AlreadyExists, and gets none of the edits in the file.',
  'If one volume is NotFound, kubectl still patches the others.',
  'To free a Failed volume, write Failed in place of Released. Never free a Bound one.',
];

function details({ plan: { entries, volumes } }: Recovery, list: ListObjects): Section[] {
  const listFor = (reason?: Reason): string => list(entries.filter(({ why }) => why === reason));
  const changed = Object.entries(CHANGE_TEXTS).map(([change, text]) =>
    labelled(text, list(entries.filter(({ changes }) => changes.includes(change as Change)))),
  );
  const unneeded = [
    labelled('Finished', listFor('finished')),
    labelled('Made again by Kubernetes, or no longer used', listFor('madeAgain')),
  ];
  return [
    ['Printed, without status, uid and finalizers:', [listFor(undefined)]],
    ['In the file:', changed],
    ['Not needed:', unneeded],
    ['About volumes:', volumes.length > 0 ? VOLUME_ADVICE : []],
  ];
}

/** Whether this is a Secret whose token does not come back. Only generated tokens count as made again. */
function isLostToken(entry: PlanEntry): boolean {
  const lacksToken = entry.changes.includes('tokenRemoved') || entry.why === 'madeAgain';
  return lacksToken && builtInKindOf(entry) === 'Secret';
}

function warnings(recovery: Recovery, list: ListObjects): string[] {
  const { plan, search, backupTime } = recovery;
  const { entries, workloads, volumes, podClaims, helmJobs, needs } = plan;
  const erased = volumes
    .filter(({ policy }) => policy === 'Delete' || policy === 'Recycle')
    .map(({ name }) => volumeNamed(name));
  const suspended = entries.filter(({ changes }) => changes.includes('suspended'));
  const diskCheck = mayLoseDisks(recovery)
    ? ' Before you create a PVC or a workload that has one, check that no other Pod uses the disk now.'
    : '';
  const lines = backupTime === undefined ? [] : [asSentence(backupTime) + diskCheck];
  if (search.replacedAt !== undefined) {
    lines.push(
      `This is an earlier namespace: an empty one replaced it at revision ${search.replacedAt}.`,
    );
  }

  lines.push(
    labelled('The reclaim policy was not Retain, so the data may be gone', list(erased)),
    labelled(CHANGE_TEXTS.suspended, list(suspended)),
    labelled('These ServiceAccount tokens stop working', list(entries.filter(isLostToken))),
  );
  if (plan.hasHelmRelease) {
    lines.push('The next upgrade with Helm 4 needs --server-side=false.');
  }

  lines.push(
    labelled("An ephemeral volume's PVC blocks a new Pod of the same name", list(podClaims)),
    labelled('These workloads start as soon as you create them', list(workloads)),
    labelled('helm upgrade creates and runs these finished Jobs again', list(helmJobs)),
  );
  for (const entry of entries) {
    if (entry.chosen) lines.push(describeChosenValue(entry.chosen, list([entry])));
  }

  if (needs.definitions.length > 0) {
    lines.push(
      'An operator may repeat finished work, such as a restore that overwrites your data.',
      `The cluster needs these CRDs: ${needs.definitions.join(', ')}`,
    );
  }

  return [
    ...lines,
    labelled('The cluster needs these storage classes', needs.storageClasses.join(', ')),
  ];
}
