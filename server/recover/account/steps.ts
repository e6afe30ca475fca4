/** The kubectl commands of a recovery. We cannot see the cluster, so none may harm it in any state. */
import { keepSlashes, programWord } from '#common/shellWord';
import type { ObjectName } from '../found';
import type { Recovery } from '../recover';
import { builtInKindOf, isBackupFromBefore } from '../verdict';
import { section, type Item } from './wording';

// The patches are YAML, since Windows shells cannot pass on the double quotes of JSON.
const RETAIN = 'spec: {persistentVolumeReclaimPolicy: Retain}';
/** The API server applies all of it or nothing, so a Bound volume keeps its claim's uid. */
const FREE =
  '[{op: test, path: /status/phase, value: Released}, {op: remove, path: /spec/claimRef/uid}]';

/** Covers every volume that the account names: the live policy may differ from the stored one. */
export function retainStep(recovery: Recovery): string[] {
  const { plan, search } = recovery;
  const objects = [...plan.entries, ...search.gaps.filter((gap) => 'name' in gap)];
  const names = [
    ...objects.filter((each) => builtInKindOf(each) === 'PersistentVolume').map(({ name }) => name),
    ...plan.claims.map(({ volume }) => volume),
    ...search.rivalVolumes.map(({ name }) => name),
    ...search.deletedEarlier.map(({ volume = '' }) => volume),
  ];
  const volumes = operands('pv', names);
  const items: Item[] = [];
  if (volumes.length > 0)
    items.push(
      kubectl('patch', ...volumes, '-p', RETAIN),
      'NotFound means another cluster, or that the volume is gone. The others are still patched, so go on.',
    );
  if (mayLackClaims(recovery))
    items.push(
      'Some claims may be missing here. To keep their volumes too, run the first command of docs/backups.md.',
    );
  return section(
    'First, keep the disks. Run this now, also for volumes that are still Bound:',
    items,
  );
}

/** Only a claim that was found and read names its volume. */
function mayLackClaims(recovery: Recovery): boolean {
  const { plan, search } = recovery;
  if (isBackupFromBefore(recovery) && (plan.isWholeNamespace || plan.claims.length > 0))
    return true;
  const lost = [...plan.missing, ...search.gaps.filter((gap) => 'name' in gap)];
  // The claims of a terminating Namespace go first.
  const kinds = ['PersistentVolumeClaim', 'Namespace'];
  return lost.some((each) => kinds.includes(builtInKindOf(each) ?? ''));
}

/** The last line is the command that creates the objects. */
export function createSteps(recovery: Recovery): string[] {
  const hasAccount = recovery.plan.entries.some((each) => !each.why && isDefaultAccount(each));
  // A plain apply fails if Kubernetes makes the account between kubectl's read and its write.
  const words = hasAccount ? ['apply', '--server-side'] : ['create'];
  return [
    ...waitStep(recovery),
    ...freeStep(recovery),
    ...section(`To ${words[0]} them:`, [kubectl(...words, '-f', 'FILE')]),
  ];
}

/** Not `kubectl wait`, which would also wait for a namespace that nobody is deleting. */
function waitStep({ plan, search }: Recovery): string[] {
  const { entries, claims, volumes } = plan;
  const printed = entries.filter((each) => !each.why && builtInKindOf(each) === 'Namespace');
  const withClaims = distinct([
    ...claims.map(({ namespace }) => namespace),
    ...volumes.map(({ claimNamespace }) => claimNamespace),
  ]);
  const names = [...printed.map(({ name }) => name), ...search.deletedNamespaces, ...withClaims];
  if (names.length === 0) return [];
  const items = [kubectl('get', ...operands('namespace', names))];
  if (withClaims.length > 0) {
    const scope = withClaims.length > 1 ? '--all-namespaces' : `--namespace=${withClaims[0]}`;
    items.push(
      kubectl('get', 'pvc', scope),
      'A claim stays while a Pod uses it (see docs/backups.md). If a claim is not Terminating, compare its VOLUME with the file: Bound does not prove that it has the old disk.',
    );
  }
  return section('If the old namespace or a claim is Terminating, wait until it is gone:', items);
}

function freeStep({ plan }: Recovery): string[] {
  const names = plan.volumes.map(({ name }) => name);
  if (names.length === 0) return [];
  return section('Then free the Released volumes:', [
    kubectl('patch', ...operands('pv', names), '--type=json', '-p', FREE),
    'The server rejects this for other volumes: a Bound one must keep its claim. For a Failed volume, write Failed in place of Released. If a new claim stays Pending, run this again.',
  ]);
}

/** Kubernetes makes it in every namespace, so `create` would fail. */
const isDefaultAccount = (object: ObjectName): boolean =>
  builtInKindOf(object) === 'ServiceAccount' && object.name === 'default';

const distinct = (names: readonly string[]): string[] => [...new Set(names)].filter(Boolean);

/** With its resource in front, no name is read as a flag. */
const operands = (resource: string, names: readonly string[]): string[] =>
  distinct(names).map((name) => `${resource}/${name}`);

function kubectl(...words: string[]): Item {
  const quoted = words.map((word) => programWord(word));
  return { command: keepSlashes(`kubectl --context CONTEXT ${quoted.join(' ')}`) };
}
