/** Turns a stored object into a manifest whose creation deletes nothing and runs no Job. */
import { isDeepStrictEqual } from 'node:util';
import { edit, objectsOf, omitUndefined, unlessEmpty } from '#engine/kube/convert/edit';
import type { Conversion } from '#engine/kube/convert/edit';
import type { JsonObject } from '#engine/kube/decode/jsonValue';
import { listAt, textAt, valueAt } from '#engine/lists/targets/jsonFields';
import type { Change, ChosenValue } from './changes';
import { findChosenValue, wasSent } from './chosenValues';
import {
  isGeneratedName,
  isGeneratedToken,
  LAST_APPLIED,
  objectAt,
  podVolumes,
  remove,
  TOKEN_TYPE,
  without,
} from './fields';

/** An edit, and the change that it counts as. Without a change, the cluster fills the same in again. */
type Step = readonly [change: Change | undefined, edit: Conversion];

/** With `bind-completed`, a claim whose volume does not name its uid becomes Lost. */
const BINDING_MARKS: readonly string[] = [
  'pv.kubernetes.io/bind-completed',
  'pv.kubernetes.io/bound-by-controller',
  'volume.kubernetes.io/selected-node',
  'volume.kubernetes.io/storage-provisioner',
  'volume.beta.kubernetes.io/storage-provisioner',
];
const JOB_LABELS: readonly string[] = [
  'controller-uid',
  'job-name',
  'batch.kubernetes.io/controller-uid',
  'batch.kubernetes.io/job-name',
];
const TOKEN_LABELS: readonly string[] = [
  'kubernetes.io/legacy-token-last-used',
  'kubernetes.io/legacy-token-invalid-since',
];

/** Where a Pod has a `labelSelector` with `matchLabelKeys` beside it. */
const KEYED_SELECTORS: readonly string[] = [
  'spec.topologySpreadConstraints',
  ...['podAffinity', 'podAntiAffinity'].flatMap((name) => [
    `spec.affinity.${name}.requiredDuringSchedulingIgnoredDuringExecution`,
    `spec.affinity.${name}.preferredDuringSchedulingIgnoredDuringExecution.podAffinityTerm`,
  ]),
];
const KEY_OPERATORS = { matchLabelKeys: 'In', mismatchLabelKeys: 'NotIn' } as const;

const COMMON_STEPS: readonly Step[] = [
  ['ownersRemoved', remove('metadata', ['ownerReferences'])],
  // `kubectl create` would fill it with the whole manifest. The next `kubectl apply` of the user's own
  // file would then remove what that file lacks, such as `suspend`, `claimRef` and `volumeName`.
  ['lastAppliedRemoved', remove('metadata.annotations', [LAST_APPLIED])],
];

const STEPS: ReadonlyMap<string, readonly Step[]> = new Map<string, readonly Step[]>([
  ['Namespace', [[undefined, (namespace) => without(namespace, ['spec'])]]],
  [
    'PersistentVolume',
    [
      ['retained', setInSpec({ persistentVolumeReclaimPolicy: 'Retain' })],
      // With a uid that no claim has, the volume counts as released.
      ['unbound', remove('spec.claimRef', ['uid', 'resourceVersion'])],
      ['unbound', remove('metadata.annotations', BINDING_MARKS)],
    ],
  ],
  // A claim with `volumeName` waits for that volume: nothing provisions it, or fills it from its `dataSource`.
  ['PersistentVolumeClaim', [['unbound', remove('metadata.annotations', BINDING_MARKS)]]],
  [
    'StatefulSet',
    [
      [undefined, remove('spec.volumeClaimTemplates', ['status'])],
      // A new claim would inherit them, and the garbage collector would delete it.
      ['ownersRemoved', remove('spec.volumeClaimTemplates.metadata', ['ownerReferences'])],
      ['claimsRetained', retainScaledClaims],
    ],
  ],
  ['CronJob', [['suspended', setInSpec({ suspend: true })]]],
  [
    'Job',
    [
      ['suspended', setInSpec({ suspend: true })],
      ['selectorRemoved', removeJobSelector],
      ['queueRemoved', remove('metadata.labels', ['kueue.x-k8s.io/queue-name'])],
    ],
  ],
  [
    'Service',
    [
      ['clusterIpRemoved', removeClusterIp],
      [undefined, removeAssignedClusterIps],
    ],
  ],
  ['Secret', [['tokenRemoved', removeToken]]],
  ['ServiceAccount', [['tokenRemoved', removeTokenReferences]]],
  [
    'Pod',
    [
      [
        'unscheduled',
        (pod) => (wasSent(pod, 'nodeName') ? pod : remove('spec', ['nodeName'])(pod)),
      ],
      [
        'unscheduled',
        remove('spec', ['priority', 'preemptionPolicy', 'overhead', 'ephemeralContainers']),
      ],
      ['expressionsRemoved', removeAddedExpressions],
      ['tokenRemoved', removeTokenVolumes],
    ],
  ],
]);

/**
 * Turns a stored object into a manifest that is safe to create, and lists the changes. `kind` is empty
 * for a custom resource, which may share its kind's name with a built-in one.
 */
export function makeSafe(
  stored: JsonObject,
  kind: string,
): { manifest: JsonObject; changes: Change[]; chosen: ChosenValue | undefined } {
  const changes = new Set<Change>();

  // The comparison below also looks at prototypes, which a clone makes alike.
  let object = structuredClone(stored);
  for (const [change, apply] of [...(STEPS.get(kind) ?? []), ...COMMON_STEPS]) {
    const edited = apply(object);
    if (change !== undefined && !isDeepStrictEqual(edited, object)) changes.add(change);
    object = edited;
  }

  const metadata = omitUndefined({
    name: valueAt(object, 'metadata', 'name'),
    namespace: valueAt(object, 'metadata', 'namespace'),
    labels: unlessEmpty(objectAt(object, 'metadata', 'labels')),
    annotations: unlessEmpty(objectAt(object, 'metadata', 'annotations')),
  });
  const manifest = { ...without(object, ['status']), metadata };
  return { manifest, changes: [...changes], chosen: findChosenValue(stored, kind) };
}

function setInSpec(members: JsonObject): Conversion {
  return (object) => ({ ...object, spec: { ...objectAt(object, 'spec'), ...members } });
}

/**
 * Sets `whenScaled` to `Retain`, since an older number of replicas would delete the claims above it.
 * No policy means `Retain`.
 */
function retainScaledClaims(statefulSet: JsonObject): JsonObject {
  const retain: Conversion = (policy) => ({ ...policy, whenScaled: 'Retain' });
  return edit(statefulSet, 'spec.persistentVolumeClaimRetentionPolicy', retain);
}

function removeJobSelector(job: JsonObject): JsonObject {
  if (valueAt(job, 'spec', 'manualSelector') === true) return job;

  const unlabelled = remove('metadata.labels', JOB_LABELS)(job);
  return remove('spec', ['selector'])(
    remove('spec.template.metadata.labels', JOB_LABELS)(unlabelled),
  );
}

function removeClusterIp(service: JsonObject): JsonObject {
  if (valueAt(service, 'spec', 'clusterIP') === 'None') return service;
  if (findChosenValue(service, 'Service')?.isKept) return service;
  return remove('spec', ['clusterIP', 'clusterIPs'])(service);
}

/** Removes `clusterIPs`, unless a client sent them or the Service is headless. */
function removeAssignedClusterIps(service: JsonObject): JsonObject {
  if (valueAt(service, 'spec', 'clusterIP') === 'None' || wasSent(service, 'clusterIPs')) {
    return service;
  }

  // The cluster may have added a second address to the chosen one.
  return remove('spec', ['clusterIPs'])(service);
}

/**
 * Removes the selector expressions that came from a Pod's `matchLabelKeys` and `mismatchLabelKeys`.
 * The API server appends an expression for each key that the Pod has as a label, and refuses a Pod
 * that already has one. Upstream: `applyLabelKeysToLabelSelector`.
 */
function removeAddedExpressions(pod: JsonObject): JsonObject {
  const labels = objectAt(pod, 'metadata', 'labels');
  const restore: Conversion = (term) => {
    const expressions = objectsOf(valueAt(term, 'labelSelector', 'matchExpressions'));
    const added = Object.entries(KEY_OPERATORS).flatMap(([list, operator]) =>
      listAt(term, list)
        .filter((key) => Object.hasOwn(labels, textAt(key)))
        .map((key) =>
          expressions.findLast((each) => each['key'] === key && each['operator'] === operator),
        ),
    );
    return edit(term, 'labelSelector', (selector) =>
      removeItems(selector, 'matchExpressions', (each) => added.includes(each)),
    );
  };

  return KEYED_SELECTORS.reduce((object, path) => edit(object, path, restore), pod);
}

/** Removes the data and the account's uid from a ServiceAccount's token Secret. */
function removeToken(secret: JsonObject): JsonObject {
  if (secret['type'] !== TOKEN_TYPE) return secret;

  // The controller deletes a token Secret that names an old uid, and fills one that has no data.
  const empty = remove('metadata.labels', TOKEN_LABELS)(without(secret, ['data', 'immutable']));
  return remove('metadata.annotations', ['kubernetes.io/service-account.uid'])(empty);
}

function removeTokenReferences(account: JsonObject): JsonObject {
  const owner = textAt(account, 'metadata', 'name');
  return removeItems(account, 'secrets', (each) => isGeneratedToken(textAt(each, 'name'), owner));
}

/**
 * Removes the ServiceAccount's token volume and its mounts from a Pod. Admission adds this volume
 * again. In an old Pod it names a Secret that no longer exists.
 */
function removeTokenVolumes(pod: JsonObject): JsonObject {
  const account = textAt(pod, 'spec', 'serviceAccountName');
  const names = podVolumes(pod)
    .filter(
      (volume) =>
        isGeneratedName(textAt(volume, 'name'), 'kube-api-access-') ||
        isGeneratedToken(textAt(volume, 'secret', 'secretName'), account),
    )
    .map(({ name }) => name);
  const isToken = ({ name }: JsonObject): boolean => names.includes(name);
  const unmount: Conversion = (container) => removeItems(container, 'volumeMounts', isToken);
  const unmounted = edit(edit(pod, 'spec.containers', unmount), 'spec.initContainers', unmount);
  return edit(unmounted, 'spec', (spec) => removeItems(spec, 'volumes', isToken));
}

function removeItems(
  parent: JsonObject,
  list: string,
  isUnwanted: (item: JsonObject) => boolean,
): JsonObject {
  const kept = objectsOf(parent[list]).filter((item) => !isUnwanted(item));
  return omitUndefined({ ...parent, [list]: unlessEmpty(kept) });
}
