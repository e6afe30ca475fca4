import { describe, expect, it } from 'vitest';
import type { JsonObject } from '#engine/kube/decode/jsonValue';
import type { FoundObject } from '#recover/found';
import { planRecovery } from '#recover/planRecovery';
import { found } from './foundObjects';

const NAMED = { reason: 'object' } as const;
const CUSTOM = { isCustom: true, group: 'example.com' } as const;
const ENCRYPTED = { value: undefined, unreadable: 'encrypted' } as const;
const LAST_APPLIED = { 'kubectl.kubernetes.io/last-applied-configuration': '{}' };
const ACCOUNT = { 'kubernetes.io/service-account.name': 'ci' };

const plan = (...objects: FoundObject[]) => planRecovery({ objects }, { showSecrets: true });
const ownedBy = (apiVersion: string, kind: string) => ({
  metadata: { ownerReferences: [{ apiVersion, kind }] },
});
const labelled = (labels: JsonObject) => ({ metadata: { labels } });
const condition = (type: string, status: string) => ({
  status: { conditions: [{ type, status }] },
});
const token = (name: string, annotations: JsonObject = ACCOUNT) =>
  found('Secret', name, { type: 'kubernetes.io/service-account-token', metadata: { annotations } });
const slice = (manager: string) =>
  found('EndpointSlice', 'a', labelled({ 'endpointslice.kubernetes.io/managed-by': manager }));
const markedEndpoints = found(
  'Endpoints',
  'web',
  labelled({ 'endpoints.kubernetes.io/managed-by': 'endpoint-controller' }),
);

function printOne(object: FoundObject) {
  const { manifests, entries } = plan(object);
  return { manifest: manifests[0], changes: entries[0]?.changes };
}

describe('which objects are printed', () => {
  it.each<[string, FoundObject, string]>([
    ['an Event, even if it is unreadable', found('Event', 'a', {}, ENCRYPTED), 'madeAgain'],
    ['a Lease', found('Lease', 'a'), 'madeAgain'],
    [
      "a ReplicaSet's named Pod",
      found('Pod', 'a', ownedBy('apps/v1', 'ReplicaSet'), NAMED),
      'madeAgain',
    ],
    ['a mirror Pod', found('Pod', 'a', ownedBy('v1', 'Node'), NAMED), 'madeAgain'],
    [
      "a Deployment's ReplicaSet",
      found('ReplicaSet', 'a', ownedBy('apps/v1', 'Deployment')),
      'madeAgain',
    ],
    [
      "a DaemonSet's revision",
      found('ControllerRevision', 'a', ownedBy('apps/v1', 'DaemonSet')),
      'madeAgain',
    ],
    ['the root certificate', found('ConfigMap', 'kube-root-ca.crt'), 'madeAgain'],
    ['a generated token', token('ci-token-x7k2p'), 'madeAgain'],
    [
      'a generated token of a long name',
      token(`${'a'.repeat(58)}x7k2p`, { 'kubernetes.io/service-account.name': 'a'.repeat(60) }),
      'madeAgain',
    ],
    ["a selector's EndpointSlice", slice('endpointslice-controller.k8s.io'), 'madeAgain'],
    ['a mirrored EndpointSlice', slice('endpointslicemirroring-controller.k8s.io'), 'madeAgain'],
    ["Endpoints with the controller's label", markedEndpoints, 'madeAgain'],
    [
      "Endpoints with the controller's annotation",
      found('Endpoints', 'a', {
        metadata: { annotations: { 'endpoints.kubernetes.io/last-change-trigger-time': 'x' } },
      }),
      'madeAgain',
    ],
    ...['Service', 'Endpoints', 'EndpointSlice'].map((kind): [string, FoundObject, string] => [
      `the API server's ${kind}`,
      found(kind, 'kubernetes', {}, { namespace: 'default' }),
      'madeAgain',
    ]),
    [
      'a plain default account',
      found('ServiceAccount', 'default', {
        secrets: [{ name: 'default-token-x7k2p' }],
        metadata: { annotations: LAST_APPLIED },
      }),
      'madeAgain',
    ],
    [
      'a default account with a pull secret',
      found('ServiceAccount', 'default', { imagePullSecrets: [{ name: 'a' }] }),
      'defaultAccount',
    ],
    [
      'a default account with an annotation',
      found('ServiceAccount', 'default', { metadata: { annotations: { role: 'a' } } }),
      'defaultAccount',
    ],
    [
      'a default account that mounts no token',
      found('ServiceAccount', 'default', { automountServiceAccountToken: false }),
      'defaultAccount',
    ],
    [
      'an unreadable default account',
      found('ServiceAccount', 'default', {}, ENCRYPTED),
      'encrypted',
    ],
    [
      'a Job whose Pods stop after a failure',
      found('Job', 'a', condition('FailureTarget', 'True'), NAMED),
      'finished',
    ],
    ['a Pod of a named resource', found('Pod', 'a', {}, { reason: 'resource' }), 'podNotNamed'],
    [
      "an operator's Pod",
      found('Pod', 'a', ownedBy('example.com/v1', 'StatefulSet')),
      'podNotNamed',
    ],
    ["a namespace's custom resource", found('Restore', 'a', {}, CUSTOM), 'customNotNamed'],
  ])('leaves out %s', (_, object, why) => {
    expect(plan(object)).toMatchObject({ manifests: [], entries: [{ why }] });
  });

  it.each<[string, FoundObject]>([
    ["a Pod's claim", found('PersistentVolumeClaim', 'a', ownedBy('v1', 'Pod'))],
    ["an operator's Secret", found('Secret', 'a', ownedBy('example.com/v1', 'Database'))],
    ["an operator's ReplicaSet", found('ReplicaSet', 'a', ownedBy('example.com/v1', 'Deployment'))],
    ['a handmade token', token('ci-token-admin')],
    [
      "another Secret with a token's name",
      found('Secret', 'ci-token-x7k2p', { metadata: { annotations: ACCOUNT } }),
    ],
    ['a handmade EndpointSlice', slice('staff')],
    ['handmade Endpoints', found('Endpoints', 'a')],
    ['a Service called kubernetes in another namespace', found('Service', 'kubernetes')],
    ['the default account if it is named', found('ServiceAccount', 'default', {}, NAMED)],
    ['a Job with a condition that is false', found('Job', 'a', condition('Failed', 'False'))],
    ['another kind with a failed condition', found('Deployment', 'a', condition('Failed', 'True'))],
    ['a named custom resource', found('Restore', 'a', {}, { ...CUSTOM, ...NAMED })],
  ])('prints %s', (_, object) => {
    expect(plan(object).manifests).toHaveLength(1);
  });

  it("lets a Service's selector decide about its Endpoints", () => {
    const withSelector = found('Service', 'web', { spec: { selector: { app: 'web' } } });
    expect(plan(withSelector, found('Endpoints', 'web')).manifests).toHaveLength(1);
    expect(plan(found('Service', 'web'), markedEndpoints).manifests).toHaveLength(2);
  });

  it('counts only objects that belong in the output as missing', () => {
    const objects = [
      token('ci-token-x7k2p'),
      found('Secret', 'password'),
      found('ConfigMap', 'settings', {}, ENCRYPTED),
      found('Restore', 'a', {}, { ...CUSTOM, ...ENCRYPTED }),
    ];
    expect(planRecovery({ objects }, { showSecrets: false }).missing).toMatchObject([
      { name: 'password', why: 'secret' },
      { name: 'settings', why: 'encrypted' },
    ]);
  });
});

describe('how objects change', () => {
  it("keeps Helm's marks and a volume's provisioner, and removes the last applied configuration", () => {
    const labels = { 'app.kubernetes.io/managed-by': 'Helm' };
    const annotations = {
      'meta.helm.sh/release-name': 'shop',
      'pv.kubernetes.io/provisioned-by': 'disks',
    };
    const metadata = { labels, annotations: { ...annotations, ...LAST_APPLIED } };
    const { manifest, changes } = printOne(found('PersistentVolume', 'a', { metadata }));
    expect(manifest?.['metadata']).toEqual({ name: 'a', labels, annotations });
    expect(changes).toEqual(['retained', 'lastAppliedRemoved']);
  });

  it('reports no change for a CronJob that was suspended', () => {
    const spec = Object.assign(Object.create(null) as JsonObject, { suspend: true });
    expect(printOne(found('CronJob', 'a', { spec })).changes).toEqual([]);
  });

  it("removes a Job's generated labels and its queue", () => {
    const labels = { app: 'a', 'job-name': 'a', 'batch.kubernetes.io/controller-uid': '1' };
    const job = found('Job', 'a', {
      ...labelled({ ...labels, 'kueue.x-k8s.io/queue-name': 'night' }),
      spec: { selector: {}, template: labelled(labels) },
    });
    expect(printOne(job)).toEqual({
      manifest: found('Job', 'a', {
        ...labelled({ app: 'a' }),
        spec: { suspend: true, template: labelled({ app: 'a' }) },
      }).value,
      changes: ['suspended', 'selectorRemoved', 'queueRemoved'],
    });
  });

  it("keeps a Job's manual selector", () => {
    const spec = {
      manualSelector: true,
      selector: { matchLabels: { 'job-name': 'a' } },
      template: labelled({ 'job-name': 'a' }),
    };
    expect(printOne(found('Job', 'a', { spec })).manifest?.['spec']).toEqual({
      ...spec,
      suspend: true,
    });
  });

  it('removes cluster IPs, but keeps None and node ports', () => {
    const ports = [{ port: 80, nodePort: 30080 }];
    const specWith = (clusterIP: string) =>
      printOne(found('Service', 'a', { spec: { clusterIP, clusterIPs: [clusterIP], ports } }))
        .manifest?.['spec'];
    expect(specWith('10.0.0.9')).toEqual({ ports });
    expect(specWith('None')).toEqual({ clusterIP: 'None', clusterIPs: ['None'], ports });
  });

  it('empties a handmade token, so that the cluster fills it', () => {
    const used = found('Secret', 'ci', {
      type: 'kubernetes.io/service-account-token',
      data: { token: 'b2xk' },
      immutable: true,
      metadata: {
        labels: { 'kubernetes.io/legacy-token-invalid-since': '2026-01-01' },
        annotations: { ...ACCOUNT, 'kubernetes.io/service-account.uid': '1' },
      },
    });
    expect(printOne(used)).toEqual({ manifest: token('ci').value, changes: ['tokenRemoved'] });
  });

  it("removes only the generated tokens from a ServiceAccount's Secrets", () => {
    const account = found('ServiceAccount', 'ci', {
      secrets: [{ name: 'ci-token-x7k2p' }, { name: 'git' }],
    });
    expect(printOne(account).manifest?.['secrets']).toEqual([{ name: 'git' }]);
  });

  it.each<JsonObject>([
    { name: 'kube-api-access-x7k2p', projected: {} },
    { name: 'ci-token-x7k2p', secret: { secretName: 'ci-token-x7k2p' } },
  ])('removes the node and the volume $name from a Pod', (volume) => {
    const specWith = (volumes: JsonObject[]) => {
      const containers = [{ volumeMounts: volumes.map(({ name = '' }) => ({ name })) }];
      return { serviceAccountName: 'ci', volumes, containers, initContainers: containers };
    };
    const spec = {
      ...specWith([{ name: 'data' }, volume]),
      nodeName: 'node-1',
      priority: 0,
      ephemeralContainers: [{}],
    };
    const { manifest, changes } = printOne(found('Pod', 'a', { spec }, NAMED));
    expect(manifest?.['spec']).toEqual(specWith([{ name: 'data' }]));
    expect(changes).toEqual(['unscheduled', 'tokenRemoved']);
  });

  it("removes a Namespace's finalizers, and the status of claim templates", () => {
    const { manifests } = plan(
      found('Namespace', 'shop', { spec: { finalizers: ['example.com/gone'] } }),
      found('StatefulSet', 'a', { spec: { volumeClaimTemplates: [{ spec: {}, status: {} }] } }),
    );
    expect(manifests.map(({ spec }) => spec)).toEqual([
      undefined,
      { volumeClaimTemplates: [{ spec: {} }] },
    ]);
  });

  it('does not treat a custom resource as the built-in kind of its name', () => {
    const spec = { selector: 'a', storageClassName: 'fast' };
    const rest = { ...CUSTOM, reason: 'resource' } as const;
    expect(
      plan(found('Job', 'a', { spec }, rest), found('Deployment', 'a', {}, rest)),
    ).toMatchObject({
      manifests: [{ spec }, {}],
      needs: { definitions: ['deployments.example.com', 'jobs.example.com'], storageClasses: [] },
      workloads: [],
    });
  });
});

describe('the whole plan', () => {
  it('creates accounts before their tokens, roles before bindings, and limits after claims', () => {
    const kinds = [
      'Namespace',
      'PersistentVolume',
      'PersistentVolumeClaim',
      'ServiceAccount',
      'Secret',
      'Role',
      'RoleBinding',
      'LimitRange',
      'ResourceQuota',
      'Deployment',
      'CronJob',
    ];
    const { manifests, entries, workloads } = plan(
      ...kinds.toReversed().map((kind) => found(kind, 'a')),
    );
    expect(manifests.map(({ kind }) => kind)).toEqual(kinds);
    expect(entries.map(({ resource }) => resource)).toEqual(
      kinds.map((kind) => found(kind, 'a').resource),
    );
    expect(workloads).toMatchObject([{ resource: 'deployments' }]);
  });

  it('names each storage class that must make a volume, and the former policy of each volume', () => {
    const claim = (storageClassName: string) => ({ spec: { storageClassName } });
    const volumes = [{ ephemeral: { volumeClaimTemplate: claim('scratch') } }];
    const result = plan(
      found('PersistentVolume', 'disk', {
        spec: { storageClassName: 'manual', persistentVolumeReclaimPolicy: 'Delete' },
      }),
      found('PersistentVolumeClaim', 'a', claim('fast')),
      found('PersistentVolumeClaim', 'b', claim('')),
      found('PersistentVolumeClaim', 'twin', claim('fast')),
      found('PersistentVolumeClaim', 'bound', {
        spec: { storageClassName: 'manual', volumeName: 'disk' },
      }),
      found('PersistentVolumeClaim', 'c', {
        metadata: { annotations: { 'volume.beta.kubernetes.io/storage-class': 'old' } },
      }),
      found('StatefulSet', 'a', {
        spec: { volumeClaimTemplates: [claim('slow')], template: { spec: { volumes } } },
      }),
    );
    expect(result.needs.storageClasses).toEqual(['fast', 'old', 'scratch', 'slow']);
    expect(result.volumes).toEqual([{ name: 'disk', policy: 'Delete', claimNamespace: '' }]);
  });
});
