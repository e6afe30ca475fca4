/** Tells the user how to keep the disks, what the file lacks, how to create it, and what to check. */
import { counted, thousands } from '#common/text/numbers';
import { asSentence } from '#common/text/sentences';
import { utcClock, utcDay } from '#common/text/utcTime';
import { checks } from './account/doubts';
import { lacks, obstacles } from './account/lacks';
import { chooseStep, createSteps, mayLoseDisks, retainStep } from './account/steps';
import { labelled, listObjects, numbered, section, volumeNamed } from './account/wording';
import type { AccountOptions, ListObjects } from './account/wording';
import { CHANGE_TEXTS, describeChosenValue, type Change } from './manifests/changes';
import type { PlanEntry, Reason } from './manifests/model';
import type { Recovery } from './recover';
import { builtInKindOf, type Verdict } from './verdict';

/**
 * The summary of a recovery: its verdict, findings and steps, as lines without control characters. The
 * steps end with a check, if the file may be created.
 */
export function accountLines(recovery: Recovery, options: AccountOptions): string[] {
  const firstSteps = [retainStep(recovery, options)].filter((step) => step !== undefined);
  const lines = [
    verdictLine(recovery, options),
    ...numbered(firstSteps),
    ...findingLines(recovery, options),
  ];
  if (recovery.verdict === 'diskTaken') return lines;

  if (recovery.verdict !== 'blocked') {
    return [...lines, ...numbered(createSteps(recovery, options))];
  }

  const namesakes = recovery.search.gaps.find((gap) => gap.kind === 'namesakes')?.namesakes;
  if (namesakes) return [...lines, ...numbered([chooseStep(namesakes, options)])];

  const heading =
    recovery.plan.manifests.length > 0 ? 'Do not create them yet:' : 'There is nothing to create:';
  return [...lines, ...section(heading, obstacles(recovery, options))];
}

/** What the file has and lacks, and the warnings. Only this part grows with `verbose`. */
export function findingLines(recovery: Recovery, options: AccountOptions): string[] {
  const { entries } = recovery.plan;
  const all = [...entries, ...recovery.search.deletedEarlier];
  const namespaces = new Set(all.map(({ namespace }) => namespace).filter((name) => name !== ''));
  const list: ListObjects = (objects) => listObjects(objects, options.verbose, namespaces.size > 1);
  return [
    ...(options.verbose ? details(recovery, list) : []),
    ...section('The file lacks:', lacks(recovery, options, list)),
    ...section('About this recovery:', [
      ...checks(recovery, options, list),
      ...warnings(recovery, list),
    ]),
  ];
}

const VERDICT_TEXTS: Readonly<Record<Verdict, string>> = {
  complete: 'Printed',
  needsCheck: 'Needs a check: printed',
  blocked: 'Incomplete: printed',
  diskTaken: 'Do not create the objects: a disk is in use. Printed',
};

function verdictLine({ plan, search, verdict }: Recovery, options: AccountOptions): string {
  if (search.gaps.some(({ kind }) => kind === 'namesakes')) {
    return 'Printed nothing: objects with different content have had this name.';
  }

  if (plan.entries.length === 0) return 'Incomplete: found no objects.';

  const count = `${thousands(plan.manifests.length)} of ${counted(plan.entries.length, 'object')}`;
  const state = search.revision === undefined ? '' : `, as of revision ${search.revision}`;
  const result = `${VERDICT_TEXTS[verdict]} ${count}${state}.`;
  return options.verbose || !options.nameAll ? result : `${result} ${options.nameAll}`;
}

const VOLUME_ADVICE = [
  'etcd does not hold the files of a volume. Two clusters must never use the same disk.',
  'An object that still exists answers AlreadyExists, and gets none of the edits in the file.',
  'If one volume is NotFound, kubectl still patches the others.',
  'To free a Failed volume, write Failed in place of Released. Never free a Bound one.',
];

function details({ plan: { entries, volumes } }: Recovery, list: ListObjects): string[] {
  const listFor = (reason?: Reason): string => list(entries.filter(({ why }) => why === reason));
  const changed = Object.entries(CHANGE_TEXTS).map(([change, text]) =>
    labelled(text, list(entries.filter(({ changes }) => changes.includes(change as Change)))),
  );
  return [
    ...section('Printed, without status, uid and finalizers:', [listFor(undefined)]),
    ...section('In the file:', changed),
    ...section('Not needed:', [
      labelled('Finished', listFor('finished')),
      labelled('Made again by Kubernetes, or no longer used', listFor('madeAgain')),
    ]),
    ...section('About volumes:', volumes.length > 0 ? VOLUME_ADVICE : []),
  ];
}

/** Says when the namespace was created: someone may have made it again after the accident. */
function namespaceAge({ search }: Recovery): string {
  const { ownNamespace, deletedNamespaces, deletedEarlier } = search;
  const showsDeletion =
    deletedNamespaces.length > 0 || deletedEarlier.some((it) => builtInKindOf(it) === 'Namespace');

  // The summary then has the deleted namespace, or the revision that includes it.
  if (ownNamespace === undefined || showsDeletion) return '';

  const { createdAt } = ownNamespace;
  const time =
    createdAt === undefined ? 'an unknown time' : `${utcDay(createdAt)} ${utcClock(createdAt)} UTC`;
  return `The namespace was created at ${time}. An accident before that needs an older snapshot.`;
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
  const blindSpot = mayLoseDisks(recovery) ? ' We cannot see who uses the disks now.' : '';
  const lines = backupTime === undefined ? [] : [asSentence(backupTime) + blindSpot];
  lines.push(namespaceAge(recovery));
  if (search.replacedAt !== undefined) {
    lines.push(
      `This is an earlier namespace: an empty one replaced it at revision ${search.replacedAt}.`,
    );
  }

  lines.push(
    labelled('Had no Retain, so the data may be gone', list(erased)),
    labelled(CHANGE_TEXTS.suspended, list(suspended)),
    labelled('These ServiceAccount tokens stop working', list(entries.filter(isLostToken))),
  );
  if (plan.hasHelmRelease) {
    lines.push('The next upgrade with Helm 4 needs --server-side=false (see docs/backups.md).');
  }

  lines.push(
    labelled("An ephemeral volume's PVC blocks a new Pod of the same name", list(podClaims)),
    labelled('Workloads start at once', list(workloads)),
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
