/** The part of the account that says what may be wrong with the file. */
import { qualifiedName } from '#common/cluster/groupResource';
import { counted } from '#common/text/numbers';
import type { EarlierDeletion, ObjectName, OtherDeletions, RivalVolume, TakenDisk } from '../found';
import type { Recovery } from '../recover';
import { builtInKindOf, existsAt, isMissed } from '../verdict';
import { labelled, MAX_NAMED, recoverIntoNewFile, volumeNamed } from './wording';
import type { AccountOptions, Item, ListObjects } from './wording';

/** The summary's items that the user must judge, such as disks in use, rival volumes and earlier deletions. */
export function checks({ search }: Recovery, options: AccountOptions, list: ListObjects): Item[] {
  const { deletedEarlier, rivalVolumes, otherRoots, takenDisks = [], lostClaims = [] } = search;
  const missed = list(deletedEarlier.filter(isMissed));
  const described = options.verbose ? takenDisks : takenDisks.slice(0, MAX_NAMED);
  const moreTaken = takenDisks.slice(described.length).map(({ volume }) => volumeNamed(volume));
  const items: Item[] = [
    ...described.map((taken) => describeTaken(taken, list)),
    labelled('Also in use', list(moreTaken)),
    takenDisks.length > 0 ? 'Do not delete the other PVC or volume: that can erase the disk.' : '',
    labelled('A Lost PVC does not bind again by itself. Do not delete it', list(lostClaims)),
    ...rivalVolumes.map((rival) => describeRival(rival, list)),
  ];
  if (rivalVolumes.length > 0) {
    items.push(
      'Check which volume has your files: a PVC that was made again gets an empty disk, and create does not change a PVC that exists. Pause GitOps first (see docs/backups.md in the manual).',
    );
  }

  if (missed) {
    items.push(
      `Objects are missing, since they were deleted earlier: ${missed}. Without its old PVC, a workload gets an empty disk.`,
    );
  }

  for (const { root } of otherRoots) {
    items.push('Check what the second root holds:', {
      command: options.command(['resources', `--root=${root}`]),
    });
  }

  if (search.otherDeletions) items.push(...describeOthers(search.otherDeletions, options, list));
  return items;
}

function describeTaken({ volume, holder, claim }: TakenDisk, list: ListObjects): string {
  const owner = claim ? `the PVC ${claim.name} in ${claim.namespace}` : 'no PVC';
  const own = list([volumeNamed(volume)]);
  if (holder === volume) return `Disk in use: ${own} now belongs to ${owner}.`;
  return `Disk in use: ${own} has the same disk as ${list([volumeNamed(holder)])}, which belongs to ${owner}.`;
}

function describeRival(rival: RivalVolume, list: ListObjects): string {
  const { name, claim, claimVolume, phase = 'deleted' } = rival;
  const printed = claimVolume === '' ? 'no volume' : list([volumeNamed(claimVolume)]);
  const other = list([volumeNamed(name)]) + (phase && ` (${phase})`);
  return `In the file, ${list([claim])} has ${printed}. Another volume of that PVC is ${other}.`;
}

function describeOthers(
  { objects, unsearched }: OtherDeletions,
  options: AccountOptions,
  list: ListObjects,
): Item[] {
  const needed = objects.filter(({ isNeeded }) => isNeeded);
  const rest = objects.filter(({ isNeeded }) => !isNeeded);
  const items: Item[] = [
    labelled('Also deleted, and probably needed', list(needed)),
    labelled('Also deleted in this namespace', list(rest)),
    ...printCommands([...needed, ...rest], options),
  ];
  if (unsearched) {
    const advice =
      unsearched.reason === 'notConfirmed' ? options.searchFurther : 'A snapshot shows them.';
    items.push(`Did not finish the search for the namespace's other deletions. ${advice}`);
  }

  return items;
}

/** Commands that recover other deleted objects: one each for a few, or else one for each batch. */
function printCommands(objects: OtherDeletions['objects'], options: AccountOptions): Item[] {
  if (objects.length === 0) return [];

  const batches =
    objects.length > MAX_NAMED
      ? splitIntoBatches(objects)
      : objects.map((leader) => ({ leader, members: [leader] }));
  const shown = options.verbose ? batches : batches.slice(0, MAX_NAMED);
  const rest = batches.slice(shown.length).flatMap(({ members }) => members);
  return [
    'To get them back, run each command below, and follow the steps that it prints:',
    ...shown.map((batch) => printBatch(batch, options)),
    rest.length > 0
      ? `These commands leave out ${counted(rest.length, 'object')}. ${options.nameAll ?? ''}`.trim()
      : '',
  ];
}

/** Deleted objects that one command prints. */
interface Batch {
  /** Its last revision is the command's. */
  readonly leader: EarlierDeletion;
  readonly members: readonly EarlierDeletion[];
}

/** The resource that a command must name to print many such objects. A whole namespace lacks custom resources. */
const resourceToName = (object: ObjectName): string | undefined =>
  builtInKindOf(object) === undefined ? qualifiedName(object) : undefined;

/** Groups objects that existed at one revision, beginning before the loss of the needed ones. */
function splitIntoBatches(objects: OtherDeletions['objects']): Batch[] {
  const batches: Batch[] = [];
  let rest = objects;
  for (;;) {
    const leader = rest.findLast(({ isNeeded }) => isNeeded) ?? rest.at(-1);
    if (leader === undefined) return batches;

    const isMember = (each: EarlierDeletion): boolean =>
      each === leader ||
      (existsAt(each, leader.revision) && resourceToName(each) === resourceToName(leader));
    batches.push({ leader, members: rest.filter(isMember) });
    rest = rest.filter((each) => !isMember(each));
  }
}

function printBatch({ leader, members }: Batch, options: AccountOptions): Item {
  const { namespace, name, revision } = leader;
  const subject =
    members.length > 1
      ? { resource: resourceToName(leader) }
      : { resource: qualifiedName(leader), name };

  // Without the flag, the file of a Secret would be empty.
  const hasSecrets = options.hasSecrets || members.some(isSecret);
  return recoverIntoNewFile({ ...subject, namespace }, revision, { ...options, hasSecrets });
}

const isSecret = (object: ObjectName): boolean => builtInKindOf(object) === 'Secret';
