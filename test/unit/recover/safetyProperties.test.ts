/** The rules that hold for any output of `recover`. */
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { JsonObject } from '#engine/kube/decode/jsonValue';
import type { FoundObject } from '#recover/found';
import { valueAt } from '#engine/lists/targets/jsonFields';
import { objectAt } from '#recover/manifests/fields';
import { planRecovery } from '#recover/planRecovery';
import { found } from './foundObjects';

const OLD_UID = 'old-uid';
const PASSWORD = 'hunter2';
const DATA = [
  'Namespace',
  'PersistentVolume',
  'PersistentVolumeClaim',
  'Secret',
  'ConfigMap',
  'ServiceAccount',
  'NetworkPolicy',
  'LimitRange',
  'ResourceQuota',
  'PodDisruptionBudget',
  'RoleBinding',
];
const WORKLOADS = [
  'Deployment',
  'StatefulSet',
  'DaemonSet',
  'ReplicaSet',
  'ReplicationController',
  'Pod',
  'Job',
  'CronJob',
];

const someOf = (members: Record<string, fc.Arbitrary<unknown>>) =>
  fc.record(members, { requiredKeys: [] }) as fc.Arbitrary<JsonObject>;
const { constant, constantFrom } = fc;

const owner = constantFrom(
  { apiVersion: 'apps/v1', kind: 'StatefulSet', uid: OLD_UID },
  { apiVersion: 'batch/v1', kind: 'Job', uid: OLD_UID },
  { apiVersion: 'v1', kind: 'Pod', uid: OLD_UID },
  { apiVersion: 'example.com/v1', kind: 'Database', uid: OLD_UID },
);
const metadata = someOf({
  uid: constant(OLD_UID),
  resourceVersion: constant('7'),
  generateName: constant('a-'),
  deletionTimestamp: constant('2026-01-01T00:00:00Z'),
  finalizers: constant(['external-provisioner.volume.kubernetes.io/finalizer']),
  ownerReferences: fc.array(owner, { minLength: 1, maxLength: 2 }),
  memberOfALaterRelease: constant(true),
  labels: someOf({ app: constant('web') }),
  annotations: someOf({
    'pv.kubernetes.io/bind-completed': constant('yes'),
    'pv.kubernetes.io/bound-by-controller': constant('yes'),
    'volume.kubernetes.io/selected-node': constant('node-1'),
    'kubectl.kubernetes.io/last-applied-configuration': constant(`{"uid":"${OLD_UID}"}`),
  }),
});
const jobLabels = { 'controller-uid': OLD_UID, 'batch.kubernetes.io/controller-uid': OLD_UID };
const MEMBERS: Record<string, Record<string, fc.Arbitrary<unknown>>> = {
  PersistentVolume: {
    spec: someOf({
      persistentVolumeReclaimPolicy: constantFrom('Delete', 'Recycle', 'Retain'),
      claimRef: constant({ namespace: 'shop', name: 'data', uid: OLD_UID, resourceVersion: '7' }),
    }),
  },
  PersistentVolumeClaim: { spec: someOf({ volumeName: constant('disk') }) },
  StatefulSet: {
    spec: someOf({
      persistentVolumeClaimRetentionPolicy: constantFrom('Delete', 'Retain').map((whenScaled) => ({
        whenScaled,
      })),
      volumeClaimTemplates: constant([{ metadata: { ownerReferences: [{ uid: OLD_UID }] } }]),
    }),
  },
  Secret: { data: constant({ password: PASSWORD }) },
  CronJob: { spec: someOf({ suspend: fc.boolean() }) },
  Job: {
    spec: someOf({
      suspend: fc.boolean(),
      selector: constant({ matchLabels: jobLabels }),
      template: constant({ metadata: { labels: jobLabels } }),
    }),
    status: constantFrom('Complete', 'Failed', 'Suspended').map((type) => ({
      conditions: [{ type, status: 'True' }],
    })),
  },
  Pod: { status: someOf({ phase: constantFrom('Running', 'Succeeded', 'Failed') }) },
};

const anyObject = (kinds: readonly string[]) =>
  constantFrom(...kinds).chain((kind) =>
    fc.record({
      kind: constant(kind),
      body: someOf({ metadata, status: constant({ phase: 'Bound' }), ...MEMBERS[kind] }),
      reason: constantFrom<FoundObject['reason']>('object', 'resource', 'namespace', 'brought'),
      unreadable: fc.option(constantFrom('encrypted', 'damaged', 'undecoded', 'unconverted'), {
        freq: 2,
        nil: undefined,
      }),
    }),
  );
const anyObjects = (kinds: readonly string[]) =>
  fc.array(anyObject(kinds), { maxLength: 20, size: 'max' }).map((all) =>
    all.map(({ kind, body, reason, unreadable }, i) =>
      found(kind, `object-${i}`, body, {
        reason,
        ...(unreadable && { unreadable, value: undefined }),
      }),
    ),
  );

interface Printed {
  readonly source: FoundObject;
  readonly stored: JsonObject;
  readonly manifest: JsonObject;
}

/** Checks each printed object of these kinds, and fails if the random plans had none. */
async function forEachPrinted(
  kinds: readonly string[],
  check: (printed: Printed, showSecrets: boolean) => void,
): Promise<void> {
  let checked = 0;
  await fc.assert(
    fc.property(anyObjects(kinds), fc.boolean(), (objects, showSecrets) => {
      for (const manifest of planRecovery({ objects }, { showSecrets }).manifests) {
        const source = objects.find(({ name }) => name === valueAt(manifest, 'metadata', 'name'))!;
        check({ source, stored: source.value ?? {}, manifest }, showSecrets);
        checked++;
      }
    }),
  );
  expect(checked).toBeGreaterThan(0);
}

describe('any plan', () => {
  it("retains each volume, and reserves it for its claim's name", async () => {
    await forEachPrinted(['PersistentVolume'], ({ stored, manifest }) => {
      const claimRef = valueAt(stored, 'spec', 'claimRef') && { namespace: 'shop', name: 'data' };
      expect(manifest['spec']).toEqual({ persistentVolumeReclaimPolicy: 'Retain', claimRef });
    });
  });

  it("keeps a claim's volume, without the marks of its old binding", async () => {
    await forEachPrinted(['PersistentVolumeClaim'], ({ stored, manifest }) => {
      expect(manifest['spec']).toEqual(stored['spec']);
      expect(valueAt(manifest, 'metadata', 'annotations')).toBeUndefined();
    });
  });

  it('has no StatefulSet that deletes claims when it has fewer replicas', async () => {
    await forEachPrinted(['StatefulSet'], ({ manifest }) => {
      const policy = objectAt(manifest, 'spec', 'persistentVolumeClaimRetentionPolicy');
      expect(policy['whenScaled'] ?? 'Retain').toBe('Retain');
    });
  });

  it('has no status, no old uid, and only four members of metadata', async () => {
    await forEachPrinted([...DATA, ...WORKLOADS], ({ manifest }) => {
      expect(['name', 'namespace', 'labels', 'annotations']).toEqual(
        expect.arrayContaining(Object.keys(objectAt(manifest, 'metadata'))),
      );
      expect(manifest).not.toHaveProperty('status');
      expect(JSON.stringify(manifest)).not.toContain(OLD_UID);
    });
  });

  it('has only suspended Jobs and CronJobs that did not finish', async () => {
    await forEachPrinted(['Job', 'CronJob'], ({ stored, manifest }) => {
      expect(valueAt(manifest, 'spec', 'suspend')).toBe(true);
      expect(JSON.stringify(stored)).not.toMatch(/Complete|Failed/);
    });
  });

  it('has only named Pods that did not finish, and belong to no Job', async () => {
    await forEachPrinted(['Pod'], ({ source, stored }) => {
      expect(source.reason).toBe('object');
      expect(JSON.stringify(stored)).not.toMatch(/Succeeded|Failed|"Job"/);
    });
  });

  it('has nothing unreadable, and Secrets only on request', async () => {
    await forEachPrinted([...DATA, ...WORKLOADS], ({ source, manifest }, showSecrets) => {
      expect(source.unreadable).toBeUndefined();
      expect(showSecrets || source.kind !== 'Secret').toBe(true);
      expect(manifest['data']).toEqual(source.value?.['data']);
    });
  });

  it('creates data and policies before workloads', async () => {
    await fc.assert(
      fc.property(anyObjects([...DATA, ...WORKLOADS]), (objects) => {
        const { manifests } = planRecovery({ objects }, { showSecrets: true });
        const isWorkload = manifests.map(({ kind }) => WORKLOADS.includes(kind as string));
        expect(isWorkload).toEqual(isWorkload.toSorted((a, b) => Number(a) - Number(b)));
      }),
    );
  });

  it('accounts for each object once, loses no data silently, and changes no input', async () => {
    await fc.assert(
      fc.property(anyObjects([...DATA, ...WORKLOADS]), (objects) => {
        const before = JSON.stringify(objects);
        const plan = planRecovery({ objects }, { showSecrets: false });
        const names = (all: readonly { name: string }[]) => all.map(({ name }) => name).toSorted();
        expect(names(plan.entries)).toEqual(names(objects));
        const lost = plan.entries.filter(
          ({ resource, why }) =>
            DATA.some((kind) => found(kind, '').resource === resource) && why !== undefined,
        );
        expect(plan.missing).toEqual(expect.arrayContaining(lost));
        expect(JSON.stringify(plan)).not.toContain(PASSWORD);
        expect(JSON.stringify(objects)).toBe(before);
      }),
    );
  });
});
