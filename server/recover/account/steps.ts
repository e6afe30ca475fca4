/** The steps of a recovery. We cannot see the cluster, so no command may harm it in any state. */
import { keepSlashes, programWord } from '#common/shell/shellWord';
import { userShell } from '#common/shell/userShell';
import { dns1123LabelErrors } from '#engine/kube/selectors/index';
import type { Namesake, ObjectName } from '../found';
import type { Recovery } from '../recover';
import { builtInKindOf, isMissed, lacksConsent, lacksNeeded, mayOwnDisks } from '../verdict';
import { adviseRevision } from './lacks';
import { labelled, listObjects, MAX_NAMED, recoverIntoNewFile, STEP, utcTime } from './wording';
import type { AccountOptions, Item, Step } from './wording';

const KUBECTL = 'kubectl --context CONTEXT';

// The patches are YAML, since Windows shells cannot pass on the double quotes of JSON.
const RETAIN = 'spec: {persistentVolumeReclaimPolicy: Retain}';
const STOP = 'spec: {replicas: 0, persistentVolumeClaimRetentionPolicy: {whenScaled: Retain}}';
const DELETION_COLUMNS =
  'custom-columns=KIND:.kind,NAME:.metadata.name,DELETED:.metadata.deletionTimestamp';

const OLD_LABELS =
  'If the namespace was created again, first put back its labels and annotations: copy them from the file with "kubectl edit". Otherwise its Pods might start without Pod Security.';

const KEPT_CONTENT =
  'An object that already exists keeps its content, even if someone else made it.';

/** The first step, which sets the volumes to `Retain`. Undefined only if the recovery shows that no disk is at risk. */
export function retainStep(recovery: Recovery, options: AccountOptions): Step | undefined {
  if (!mayLoseDisks(recovery)) return undefined;

  const { resource, name, namespace } = options.query;

  // A whole resource, such as `recover pv`, would name every volume of the cluster.
  const isWholeCluster = Boolean(resource) && !name && !namespace;
  const volumes = isWholeCluster ? [] : namedVolumes(recovery);
  return keepDisks(namespacesOf(recovery, options), volumes, recovery.search.terminatingNamespaces);
}

/**
 * The step that sets the volumes' reclaim policy to `Retain`. Its commands ask the live cluster for
 * the namespaces' volumes, since the source may not show them all.
 */
export function keepDisks(
  namespaces: readonly string[],
  volumes: readonly string[] = [],
  terminating: readonly string[] = [],
): Step {
  const valid = namespaces.filter(isNamespaceName);

  // With many namespaces, only the user knows which of them lost something.
  const isKnown = valid.length > 0 && valid.length <= MAX_NAMED;
  const items: Item[] = [];
  if (userShell() === 'cmd') {
    items.push('Run this step in PowerShell, since cmd.exe has no $(...).');
  }

  if (!isKnown) items.push('For NAMESPACE, write each namespace in which something was deleted.');
  const covered = isKnown ? valid : ['NAMESPACE'];
  items.push(...covered.map(retainNamespace));
  if (volumes.length > 0) items.push(kubectl('patch', ...operands('pv', volumes), '-p', RETAIN));

  // The user pastes these names into the command, so they must be valid too.
  const others = terminating.filter((name) => isNamespaceName(name) && !covered.includes(name));
  items.push(
    'NotFound or "no name was specified" can mean a wrong context, or that a volume is already deleted.',
    'Repeat this step for each other namespace in which something was deleted, or that shares a disk (its PV points to the same storage).',
    labelled(
      'Repeat this step at least for these namespaces, which were being deleted',
      others.join(', '),
    ),
    'Pause Argo CD, Flux or whatever else deploys there. It would make new PVCs, with empty disks.',
    'Before you create anything in a new cluster, make sure that the old one no longer uses the disks.',
  );
  return {
    number: STEP.keepDisks,
    heading:
      'Protect the disks. Run this now in the cluster that the objects came from, even if the volumes are Bound',
    items,
  };
}

/**
 * The command that sets all volumes of a namespace's claims to `Retain`. Written for sh, fish and
 * PowerShell alike. The name is not quoted, so it must be valid.
 */
function retainNamespace(name: string): Item {
  const path = `{range .items[?(@.spec.claimRef.namespace=='${name}')]}{.metadata.name}{'\\n'}{end}`;
  return {
    command: `${KUBECTL} patch pv -p "${RETAIN}" $(${KUBECTL} get pv -o "jsonpath=${path}")`,
  };
}

/** False only for a named built-in kind that owns no claims, in a namespace that still exists and has lost none. */
export function mayLoseDisks({ search }: Recovery): boolean {
  return search.deletedNamespaces.length > 0 || lacksNeeded(search) || mayOwnDisks(search);
}

function namespacesOf(recovery: Recovery, { query }: AccountOptions): string[] {
  return distinct([
    query.namespace,
    ...namedObjects(recovery).map((each) => (isNamespace(each) ? each.name : each.namespace)),
    ...recovery.plan.volumes.map(({ claimNamespace }) => claimNamespace),
  ]);
}

/**
 * The volumes that the summary names, unless another namespace has them. Their stored reclaim policy
 * is ignored, since the live one may differ.
 */
function namedVolumes(recovery: Recovery): string[] {
  const { plan, search } = recovery;
  return distinct([
    ...namedObjects(recovery)
      .filter((each) => builtInKindOf(each) === 'PersistentVolume')
      .map(({ name }) => name),
    ...plan.claims.map(({ volume }) => volume),
    ...search.rivalVolumes.map(({ name }) => name),
    ...search.deletedEarlier.map(({ volume = '' }) => volume),
  ]).filter((name) => !search.foreignVolumes?.includes(name));
}

/** The step that prints one of several objects of the same name, with a command for each. */
export function chooseStep(namesakes: readonly Namesake[], options: AccountOptions): Step {
  const items = namesakes.flatMap(({ revision, createdAt, isDeleted, isSecret }): Item[] => {
    const which = isDeleted ? `Deleted after revision ${revision}` : 'The one that exists';
    const age = createdAt === undefined ? '' : `, created ${utcTime(createdAt)}`;

    // Without the flag, the file of a Secret would be empty.
    const hasSecrets = options.hasSecrets || isSecret;
    const print = recoverIntoNewFile(options.query, revision, { ...options, hasSecrets });
    return [`${which}${age}:`, print];
  });
  return {
    number: STEP.print,
    heading: 'Print the one that you want, and follow the steps that its command prints',
    items,
  };
}

/** The steps after the first, for a file that may be created. */
export function createSteps(recovery: Recovery, options: AccountOptions): Step[] {
  const { deletedEarlier, superseded, notDeleted } = recovery.search;
  const { workloads, volumes, needs } = recovery.plan;
  const revision = deletedEarlier.some(isMissed) ? adviseRevision(deletedEarlier) : undefined;
  const hasAccount = recovery.plan.entries.some((each) => !each.why && isDefaultAccount(each));
  const hasNamespace = recovery.plan.entries.some((each) => !each.why && isNamespace(each));

  // A plain apply fails if Kubernetes makes the account between kubectl's read and its write.
  const verb = hasAccount ? ['apply', '--server-side'] : ['create'];
  const create = kubectl(...verb, '-f', 'FILE');

  // In a namespace that was made again, or after an earlier revision, `create` skips each object whose name is taken.
  const isEarlierResource = options.query.revision !== undefined && !options.query.name;
  const mayMeetNamesakes = (hasNamespace || isEarlierResource) && !hasAccount;
  const items = [hasNamespace ? OLD_LABELS : '', create, mayMeetNamesakes ? KEPT_CONTENT : ''];
  if (superseded && !hasAccount) {
    items.push(
      `${listObjects([superseded], true, false)} exists with other content, so create answers AlreadyExists and does not restore it. Save its current content, and then copy the file's into it with "kubectl edit".`,
    );
  }

  let heading = notDeleted
    ? 'Create the objects only if the cluster lacks them'
    : 'Create the objects';
  if (lacksConsent(recovery.search)) {
    heading = 'First search for other deletions, as described above. Then create this file';
  }

  // A workload or an operator that starts without its old claim gets an empty disk.
  if (lacksNeeded(recovery.search) && workloads.length + needs.definitions.length > 0) {
    heading =
      'First recover what is "probably needed", unless you deleted it on purpose. Then create this file';
  }

  if (revision) heading = 'Create this file only if you deleted the missing objects on purpose';
  if (volumes.length > 0) heading += '. AlreadyExists is normal for a volume that you kept';
  const namespaces = mayLoseDisks(recovery) ? namespacesOf(recovery, options) : [];
  return [
    revision ? revisionStep(revision, options) : undefined,
    waitStep(recovery, namespaces),
    freeStep(recovery),
    { number: STEP.create, heading, items },
    checkStep(recovery, namespaces),
  ].filter((step) => step !== undefined);
}

const revisionStep = (revision: number, options: AccountOptions): Step => ({
  number: STEP.print,
  heading:
    'Print a new file with the missing objects, and follow the steps that this command prints instead',
  items: [recoverIntoNewFile(options.query, revision, options)],
});

/** The step that waits for deletions to end. Avoids `kubectl wait`, which also waits for objects that nobody deletes. */
function waitStep({ plan }: Recovery, namespaces: readonly string[]): Step {
  const printed = plan.entries.filter((each) => !each.why && isNamespace(each));
  const others = namespaces.filter((name) => !printed.some((each) => each.name === name));
  const items = [kubectl('get', '-f', 'FILE', '--ignore-not-found', '-o', DELETION_COLUMNS)];
  if (others.length > 0) items.push(kubectl('get', ...operands('namespace', others)));
  if (namespaces.length === 0) {
    return { number: STEP.wait, heading: 'Wait until nothing has a DELETED time', items };
  }

  const namespace = namespaces.length > 1 ? 'NAMESPACE' : namespaces[0];
  return {
    number: STEP.wait,
    heading:
      'Wait until nothing has a DELETED time or is Terminating. A PVC stays while a Pod uses it',
    items: [
      ...items,
      getClaims(namespaces),
      'Do not delete a Pod that uses a Terminating PVC, unless it has finished or belongs to no workload: a StatefulSet would take a new, empty disk. To end the wait, stop the workload. Start it again only when its PVCs are Bound to their old volumes. To stop a Deployment, scale it to 0. On a StatefulSet, "kubectl scale" can delete its other PVCs, so run this instead:',
      kubectl('patch', 'statefulset/NAME', `--namespace=${namespace}`, '-p', STOP),
    ],
  };
}

/** The step that removes the old claim's uid from Released volumes, so that they can bind again. */
function freeStep({ plan }: Recovery): Step | undefined {
  const namespaces = distinct(plan.volumes.map(({ claimNamespace }) => claimNamespace));
  const items = namespaces.filter(isNamespaceName).map((namespace) => {
    const names = plan.volumes
      .filter(({ claimNamespace }) => claimNamespace === namespace)
      .map(({ name }) => name);

    // The API server applies all of a patch or nothing, so any other volume keeps its claim's uid.
    const patch = [
      '{op: test, path: /status/phase, value: Released}',
      // Without quotes, YAML reads a name such as 2024 or no as a number or a boolean.
      `{op: test, path: /spec/claimRef/namespace, value: '${namespace}'}`,
      '{op: remove, path: /spec/claimRef/uid}',
    ];
    return kubectl('patch', ...operands('pv', names), '--type=json', '-p', `[${patch.join(', ')}]`);
  });
  if (items.length === 0) return undefined;

  return {
    number: STEP.free,
    heading: 'Free the Released volumes. The server rejects this for all others',
    items,
  };
}

function checkStep({ plan, search }: Recovery, namespaces: readonly string[]): Step {
  const { claims, volumes, workloads, needs } = plan;
  const goals: string[] = [];
  const items = [kubectl('get', '-f', 'FILE')];
  const hasDisks = claims.length > 0 || volumes.length > 0;

  // An operator makes the claims of a custom resource, and a volume does not bring its claim.
  const lacksClaims =
    namespaces.length > 0 && (needs.definitions.length > 0 || volumes.length > claims.length);
  if (lacksClaims) items.push(getClaims(namespaces));
  if (hasDisks || lacksClaims) {
    goals.push(`each PVC is Bound to ${hasDisks ? 'its volume in the file' : 'its old volume'}`);
    items.push(
      'Look at the data too, because an erased disk is also Bound. Another VOLUME is another disk: delete nothing, and see docs/backups.md in the manual. If a PVC stays Pending, free its volume again.',
    );
  }

  // That a replacement exists proves nothing, and it does not differ from the file.
  if (search.notDeleted) goals.push('the file has the content that you lost');
  if (search.superseded) {
    goals.push('diff shows no value that you still need');
    items.push(kubectl('diff', '-f', 'FILE'));
  }

  if (workloads.length > 0) {
    goals.push('each workload is ready');
    items.push("If a workload is not ready, read the namespace's events and its Pods' logs.");
  }

  return {
    number: STEP.check,
    heading: `Check that ${goals.join(', and that ') || 'every object exists'}`,
    items,
  };
}

const getClaims = (namespaces: readonly string[]): Item =>
  kubectl(
    'get',
    'pvc',
    namespaces.length > 1 ? '--all-namespaces' : `--namespace=${namespaces[0]}`,
  );

const namedObjects = ({ plan, search }: Recovery): ObjectName[] => [
  ...plan.entries,
  ...search.gaps.filter((gap) => 'name' in gap),
];

const isNamespace = (object: ObjectName): boolean => builtInKindOf(object) === 'Namespace';

const isNamespaceName = (name: string): boolean => dns1123LabelErrors(name).length === 0;

/** Whether this is the ServiceAccount `default`. Kubernetes makes it in every namespace, so `create` would fail. */
const isDefaultAccount = (object: ObjectName): boolean =>
  builtInKindOf(object) === 'ServiceAccount' && object.name === 'default';

const distinct = (names: readonly string[]): string[] => [...new Set(names)].filter(Boolean);

/** Writes names as `RESOURCE/NAME` for kubectl, so that none is read as a flag. */
const operands = (resource: string, names: readonly string[]): string[] =>
  names.map((name) => `${resource}/${name}`);

function kubectl(...words: string[]): Item {
  const quoted = words.map((word) => programWord(word));
  return { command: keepSlashes(`${KUBECTL} ${quoted.join(' ')}`) };
}
