import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { programWord } from '#common/shellWord';
import type { JsonObject } from '#engine/kube/decode/jsonValue';
import { accountLines } from '#recover/account';
import type { EarlierDeletion, FoundObject, Gap } from '#recover/found';
import { planRecovery } from '#recover/planRecovery';
import type { Recovery } from '#recover/recover';
import { judgeRecovery } from '#recover/verdict';
import { found } from './foundObjects';

const ADVICE = {
  nameAll: 'ALL.',
  showSecrets: 'SHOW.',
  addKey: 'KEY.',
  searchFurther: 'MORE.',
  command: (words: readonly string[]) => `etcd-list ${words.join(' ')} SOURCE`,
};

type Search = Partial<Recovery['search']>;

function recoveryOf(objects: FoundObject[], more: Search = {}): Recovery {
  const plan = planRecovery({ objects }, { showSecrets: false });
  const cost = { requests: 0, bytes: 0, replayedRevisions: 0 };
  const search = {
    deletedEarlier: [],
    rivalVolumes: [],
    otherRoots: [],
    deletedNamespaces: [],
    gaps: [],
    oldestRevision: 5,
    cost,
    ...more,
  };
  return { plan, search, yaml: '', verdict: judgeRecovery(search, plan) };
}

const lines = (objects: FoundObject[], more: Search = {}, verbose = false): string[] =>
  accountLines(recoveryOf(objects, more), { ...ADVICE, verbose });

const text = (...args: Parameters<typeof lines>): string =>
  lines(...args)
    .join('\n')
    .replaceAll('\n    ', ' ');
const volume = (name: string, policy: string): FoundObject =>
  found('PersistentVolume', name, {
    spec: {
      persistentVolumeReclaimPolicy: policy,
      storageClassName: 'fast',
      claimRef: { namespace: 'shop' },
    },
  });
const boundClaim = (volumeName: string, namespace = 'shop'): FoundObject =>
  found('PersistentVolumeClaim', 'data', { spec: { volumeName } }, { namespace });
const maps = (length: number): FoundObject[] =>
  Array.from({ length }, (_, i) => found('ConfigMap', `map-${i}`));
const web = found('Deployment', 'web', {}, { group: 'apps' });
const deleted = (
  kind: string,
  name: string,
  revision: number,
  more: Partial<EarlierDeletion> = {},
): EarlierDeletion => ({
  ...found(kind, name),
  revision,
  createRevision: 10,
  isReplaced: false,
  isOfEarlierNamespace: false,
  ...more,
});

const KUBECTL = '  kubectl --context CONTEXT';
const CREATE = `${KUBECTL} create -f FILE`;
const RETAIN = programWord('spec: {persistentVolumeReclaimPolicy: Retain}');
const FREE = programWord(
  '[{op: test, path: /status/phase, value: Released}, {op: remove, path: /spec/claimRef/uid}]',
);

it('keeps the disks first, accounts for every object, waits, frees and creates', () => {
  const job = found('Job', 'migrate', {}, { group: 'batch' });
  const objects = [volume('a', 'Delete'), volume('b', 'Retain'), web, job, found('Event', 'e')];
  expect(text(objects, { revision: 7 }).split('\n')).toEqual([
    expect.stringMatching(/^First, keep the disks/),
    `${KUBECTL} patch pv/a pv/b -p ${RETAIN}`,
    expect.stringContaining('NotFound means another cluster'),
    'Printed 4 of 5 objects, as of revision 7. ALL.',
    'Printed, without status, uid and finalizers:',
    '  2 persistentvolumes, deployment/web, job/migrate',
    'In the file:',
    '  Reclaim policy set to Retain: persistentvolume/a',
    '  Suspended until you set spec.suspend to false: job/migrate',
    'Not needed:',
    '  Made again by Kubernetes, or no longer used: event/e',
    'Before you create them:',
    '  The policy was not Retain, so the data may be gone if the volume is no longer Bound: persistentvolume/a',
    '  etcd does not hold the files of a volume. Two clusters must never use the same disk.',
    expect.stringContaining('answers AlreadyExists'),
    '  Workloads start at once: deployment/web',
    'If the old namespace or a claim is Terminating, wait until it is gone:',
    `${KUBECTL} get namespace/shop`,
    `${KUBECTL} get pvc --namespace=shop`,
    expect.stringContaining('compare its VOLUME'),
    'Then free the Released volumes:',
    expect.stringContaining(`kubectl --context CONTEXT patch pv/a pv/b --type=json -p ${FREE}`),
    expect.stringContaining('For a Failed volume'),
    'To create them:',
    '  kubectl --context CONTEXT create -f FILE',
  ]);
});

it('fits a screen, and names every object and deletion only if verbose', () => {
  const deletedEarlier = maps(50).map((_, i) => deleted('ConfigMap', `old-${i}`, 90 - i));
  const short = lines(maps(2000), { deletedEarlier });
  expect(short).toHaveLength(12);
  expect(short).toContain('  2,000 configmaps');
  expect(short).toContain('  Deleted earlier: --revision=90 includes configmap/old-0');
  expect(short).toContain('  Also deleted earlier: 47 configmaps');
  const long = text(maps(2000), { deletedEarlier }, true);
  expect(long.match(/configmap\/(?:map|old)-/g)).toHaveLength(2050);
  expect(long).not.toContain('ALL.');
});

it('names the revision that includes all deletions, and what it undoes', () => {
  const deletedEarlier = [deleted('Service', 'a', 30), deleted('Secret', 'b', 20)];
  const account = text([web], { deletedEarlier });
  expect(account).toMatch(/To include the 2 deleted objects, add --revision=20.\n.*undoes later/);
  expect(text([web])).not.toMatch(/undoes|lacks/);
});

it('advises the revision with the most deleted objects, if none has them all', () => {
  const deletedEarlier = [
    deleted('Secret', 'late', 50, { createRevision: 45 }),
    deleted('Secret', 'a', 40, { createRevision: 30 }),
    deleted('Secret', 'b', 30, { createRevision: 25 }),
    deleted('Secret', 'early', 20),
  ];
  expect(text([web], { deletedEarlier })).toContain(
    '2 of the 4 deleted objects, add --revision=30.',
  );
});

it('keeps the deletions of an earlier namespace apart, and marks earlier objects of a name', () => {
  const old = { isOfEarlierNamespace: true };
  const former = [
    ...['a', 'b', 'c'].map((name) => deleted('Secret', name, 25, old)),
    deleted('PersistentVolumeClaim', 'data', 22, { ...old, isReplaced: true }),
    deleted('ConfigMap', 'again', 21, { ...old, isReplaced: true }),
    deleted('Namespace', 'shop', 20, { ...old, isReplaced: true }),
  ];
  const deletedEarlier = [deleted('Service', 'web', 50, { createRevision: 40 }), ...former];
  const account = text([web], { deletedEarlier });
  expect(account).toContain('1 of the 7 deleted objects, add --revision=50.');
  expect(account).toContain(
    [
      '  Deleted earlier: --revision=25 includes secret/b',
      '  Deleted earlier: --revision=22 includes persistentvolumeclaim/data (an earlier object of that name)',
      '  Deleted earlier: --revision=20 includes namespace/shop (an earlier object of that name)',
      '  Also deleted earlier: secret/c',
      '  Also earlier objects of the same name: configmap/again',
    ].join('\n'),
  );
  expect(text([web], { deletedEarlier: former })).not.toContain('To include');
});

it('names no revision if the objects are of several', () => {
  expect(lines([web])[0]).toBe('Printed 1 of 1 object.');
});

it('says that it went back to an earlier namespace', () => {
  expect(lines([web], { replacedAt: 9 })[1]).toBe(
    'This is an earlier namespace: an empty one replaced it at revision 9.',
  );
});

it('names the flag for the next upgrade only if an object belongs to a Helm release', () => {
  const metadata = { annotations: { 'meta.helm.sh/release-name': 'till' } };
  expect(text([found('ConfigMap', 'till', { metadata })])).toContain('--server-side=false');
  expect(text([web])).not.toContain('--server-side');
});

it('says that a backup from before the deletion may lack newer claims', () => {
  const namespace = found('Namespace', 'shop', {}, { reason: 'namespace', namespace: '' });
  const ofBackup = (objects: FoundObject[], more: Search = {}): string =>
    accountLines(
      { ...recoveryOf(objects, more), backupTime: 'it is from noon' },
      { ...ADVICE, verbose: false },
    ).join('\n');
  expect(ofBackup([namespace])).toMatch(
    /^First, keep the disks.*Some claims may be missing.*newer than the snapshot/s,
  );
  expect(ofBackup([boundClaim('a')])).toContain('Some claims may be missing');
  const whole = [
    ofBackup([namespace], { deletedNamespaces: ['shop'] }),
    ofBackup([web]),
    text([namespace]),
  ];
  for (const account of whole) expect(account).not.toMatch(/may be missing|newer than/);
});

it('warns that Helm runs the finished Jobs of a release again', () => {
  const metadata = { annotations: { 'meta.helm.sh/release-name': 'till' } };
  const status = { conditions: [{ type: 'Complete', status: 'True' }] };
  const objects = [
    found('Job', 'migrate', { metadata, status }, { group: 'batch' }),
    found('Job', 'running', { metadata }, { group: 'batch' }),
    found('Job', 'manual', { status }, { group: 'batch' }),
    found('Pod', 'probe', { metadata, status: { phase: 'Succeeded' } }),
  ];
  expect(text(objects)).toContain('runs these finished Jobs again: job/migrate\n');
});

it('names the storage class of a claim that has no volume', () => {
  const pending = found('PersistentVolumeClaim', 'a', { spec: { storageClassName: 'fast' } });
  expect(text([pending])).toContain('The cluster needs these storage classes: fast');
});

it('names the namespaces if there are several, and escapes names', () => {
  const other = found('ConfigMap', 'a\u001b[2J', {}, { namespace: 'bank' });
  const account = text([web, other]);
  expect(account).toContain('in bank, deployment/web in shop');
  expect(account).not.toContain('\u001b');
});

it('names the resource of a custom object, and warns of its operator once it is printed', () => {
  const custom = { group: 'db.example.com', isCustom: true };
  const leftOut = text([web, found('Restore', 'r', {}, custom)]);
  expect(leftOut).toContain('such as a restore: restores.db.example.com/r');
  expect(leftOut).not.toMatch(/operator|etcd-list/);
  expect(text([found('Restore', 'r', {}, { ...custom, reason: 'resource' })])).toMatch(
    /operator may repeat finished work.*\n.*definitions: restores.db.example.com/,
  );
});

const claim = { group: '', resource: 'persistentvolumeclaims', namespace: 'shop', name: 'data' };
const unsearched = { upTo: '9', revisions: 6000, reason: 'notConfirmed' } as const;
const unreadable = (why: NonNullable<FoundObject['unreadable']>): FoundObject[] => [
  found('ConfigMap', 'c', {}, { value: undefined, unreadable: why }),
];

it.each<[string, FoundObject[], Gap[]]>([
  ['Secrets are left out. SHOW.', [found('Secret', 's')], []],
  ['Encrypted objects are left out. KEY.', unreadable('encrypted'), []],
  ['Unreadable objects are left out.', unreadable('undecoded'), []],
  ['before revision 5 need an older snapshot', [], [{ kind: 'compacted', ...claim }]],
  ['The history lacks', [], [{ kind: 'notFound', ...claim }]],
  ['kine does not show deletions', [], [{ kind: 'noHistory' }]],
  ['of all keys. MORE.', [], [{ kind: 'unsearched', unsearched }]],
  ['The snapshot is damaged', [], [{ kind: 'damagedFile' }]],
])('ends with "%s" instead of the command', (reason, objects, gaps) => {
  const account = text([web, ...objects], { gaps });
  expect(account).toMatch(/^Incomplete: printed 1 of/m);
  expect(account.split('\n').slice(-2)).toEqual([
    'Do not create them yet:',
    expect.stringContaining(reason),
  ]);
});

it('warns that a recycled volume may have lost its data', () => {
  expect(text([volume('a', 'Recycle')])).toContain('the data may be gone');
});

it('says that a whole namespace lacks cluster-wide objects', () => {
  expect(text([found('Namespace', 'shop'), web])).toContain('ClusterRoles');
  const brought = found('Namespace', 'shop', {}, { reason: 'brought' });
  expect(text([brought, web])).not.toContain('ClusterRoles');
});

it('warns of a claim that a Pod owned', () => {
  const owned = (name: string, apiVersion: string, kind: string): FoundObject =>
    found(
      'PersistentVolumeClaim',
      name,
      { metadata: { ownerReferences: [{ apiVersion, kind, name: 'db-0' }] } },
      { reason: 'object' },
    );
  const claims = [owned('db-0-tmp', 'v1', 'Pod'), owned('data-db-0', 'apps/v1', 'StatefulSet')];
  expect(text(claims)).toContain('a new Pod of the same name: persistentvolumeclaim/db-0-tmp\n');
});

it.each([
  ['ServiceAccount', 'default', 'apply --server-side'],
  ['ServiceAccount', 'clerk', 'create'],
  ['ConfigMap', 'default', 'create'],
])('ends the account of the %s %s with kubectl %s', (kind, name, verb) => {
  const named = found(kind, name, {}, { reason: 'object' });
  expect(lines([named]).at(-1)).toBe(`  kubectl --context CONTEXT ${verb} -f FILE`);
});

it('says if earlier deletions are unknown', () => {
  expect(text([web], { unsearchedEarlier: unsearched })).toContain(
    'are unknown. Revisions up to 9',
  );
  expect(text([web], { lacksHistory: true })).toContain('unknown, since kine');
  expect(text([], { lacksHistory: true })).toMatch(/Deleted objects need a backup\.$/);
});

it('names the revisions that were not searched only once', () => {
  const gaps: Gap[] = [{ kind: 'unsearched', unsearched }];
  expect(text([web], { gaps, unsearchedEarlier: unsearched }).match(/not searched/g)).toHaveLength(
    1,
  );
});

it('says why there is nothing to create', () => {
  expect(text([])).toMatch(/^There is nothing to create:\n {2}Nothing was found/);
  expect(text([found('Event', 'e')])).toMatch(/All objects are left out\.$/);
});

it("shows a backup's time below the title", () => {
  const recovery = { ...recoveryOf([web]), backupTime: 'it is from noon' };
  expect(accountLines(recovery, { ...ADVICE, verbose: false })[1]).toBe('It is from noon.');
});

it('names a cluster IP that its author may have chosen', () => {
  const service = found('Service', 'dns', { spec: { clusterIP: '10.0.0.10' } });
  expect(text([service])).toContain('service/dns had the clusterIP 10.0.0.10');
});

const rival = { name: 'old', claim, claimVolume: 'new', phase: 'Released' };

describe('the commands', () => {
  const commands = (...args: Parameters<typeof lines>): string[] =>
    lines(...args).filter((line) => line.includes('kubectl --context'));

  it('set Retain on every named volume, even if nothing can be created', () => {
    const encrypted = found(
      'PersistentVolume',
      'b',
      {},
      { value: undefined, unreadable: 'encrypted' },
    );
    const search: Search = {
      gaps: [
        { ...volume('c', ''), kind: 'notFound' },
        { kind: 'notFound', ...claim },
      ],
      rivalVolumes: [rival],
      deletedEarlier: [deleted('PersistentVolumeClaim', 'gone', 3, { volume: 'e' })],
    };
    const objects = [
      volume('a', 'Retain'),
      encrypted,
      boundClaim('a'),
      boundClaim('d'),
      boundClaim(''),
    ];
    const command = `${KUBECTL} patch pv/a pv/b pv/c pv/d pv/old pv/e -p ${RETAIN}`;
    expect(commands(objects, search)).toEqual([command]);
    expect(lines(objects, search)[1]).toBe(command);
  });

  const lostClaim = { ...boundClaim(''), value: undefined, unreadable: 'undecoded' } as const;
  it.each<[string, FoundObject[], Gap[], boolean]>([
    ['a claim is unreadable', [lostClaim], [], true],
    ['a claim is not found', [web], [{ kind: 'notFound', ...claim }], true],
    ['a namespace is compacted', [], [{ ...found('Namespace', 'shop'), kind: 'compacted' }], true],
    ['a Secret is left out', [found('Secret', 's')], [], false],
  ])("begin with the guide's command only for unknown volumes: %s", (_, objects, gaps, isShown) => {
    const pointer = /^First, keep the disks.*\n.*first command of docs\/backups.md/;
    expect(pointer.test(text(objects, { gaps }))).toBe(isShown);
  });

  it('name 500 volumes on one line', () => {
    const volumes = Array.from({ length: 500 }, (_, i) => volume(`disk-${i}`, 'Delete'));
    const counts = commands(volumes).map((line) => line.split(' pv/').length - 1);
    expect(counts).toEqual([500, 0, 0, 500, 0]);
  });

  it('free only the volumes of the file', () => {
    const all = commands([volume('new', 'Retain'), boundClaim('new')], { rivalVolumes: [rival] });
    expect(all.at(-2)).toContain('patch pv/new --type=json');
  });

  it.each([
    ['bash', `'pv/a b' pv/--all -p 'spec: {persistentVolumeReclaimPolicy: Retain}'`],
    ['cmd', '"pv/a b" pv/--all -p "spec: {persistentVolumeReclaimPolicy: Retain}"'],
  ])('are quoted for %s', (shell, words) => {
    vi.stubEnv('ETCD_LIST_SHELL', shell);
    onTestFinished(() => void vi.unstubAllEnvs());
    expect(commands([volume('a b', ''), volume('--all', '')])[0]).toBe(`${KUBECTL} patch ${words}`);
  });

  it.each<[string, FoundObject[], Search, string[]]>([
    ['nothing for a workload', [web], {}, []],
    ['a printed namespace', [found('Namespace', 'shop')], {}, ['namespace/shop']],
    ['a deleted namespace', [web], { deletedNamespaces: ['shop'] }, ['namespace/shop']],
    [
      'the claims of two namespaces',
      [boundClaim(''), boundClaim('', 'bank')],
      {},
      ['namespace/shop namespace/bank', 'pvc --all-namespaces'],
    ],
  ])('wait for %s', (_, objects, search, operands) => {
    const waits = operands.map((each) => `${KUBECTL} get ${each}`);
    expect(commands(objects, search)).toEqual([...waits, CREATE]);
  });

  it('create the file if the default account is left out', () => {
    expect(commands([web, found('ServiceAccount', 'default')])).toEqual([CREATE]);
  });
});

describe('what the file lacks', () => {
  const lacks = (...args: Parameters<typeof lines>): string =>
    /^The file lacks:\n(?: .*\n)+/m.exec(text(...args))?.[0] ?? '';
  const cilium = { group: 'cilium.io', resource: 'ciliumnetworkpolicies', isCustom: true };
  const apps = (kind: string, body: JsonObject) => found(kind, 'db', body, { group: 'apps' });

  it('has all that is left out, unless it is finished or made again', () => {
    const ownerReferences = [{ apiVersion: 'v1', kind: 'Pod', name: 'db' }];
    const objects = [
      found('Secret', 'login'),
      found('Pod', 'bare'),
      found('PersistentVolumeClaim', 'db-tmp', { metadata: { ownerReferences } }),
      found('Pod', 'done', { status: { phase: 'Succeeded' } }),
      found('Event', 'e'),
    ];
    const gaps: Gap[] = [
      { kind: 'compacted', ...claim },
      { kind: 'notFound', ...claim, name: 'lost' },
    ];
    expect(lacks(objects, { gaps }).match(/\w+: \S+$/gm)).toEqual([
      'values: secret/login',
      'work: pod/bare',
      'empty: persistentvolumeclaim/db-tmp',
      'compacted: persistentvolumeclaim/data',
      'history: persistentvolumeclaim/lost',
    ]);
    expect(text(objects)).toContain('Not needed:\n  Finished: pod/done\n');
  });

  it('has one command for each kind of network policy, and one for the default account', () => {
    const objects = [
      web,
      found('Policy', 'a', {}, cilium),
      found('Policy', 'b', {}, cilium),
      found('ServiceAccount', 'default', { automountServiceAccountToken: false }),
    ];
    expect(lacks(objects, { revision: 7 }).match(/etcd-list.*/g)).toEqual([
      'etcd-list recover serviceaccount default -n shop --revision=7 SOURCE > shop-serviceaccounts.yaml',
      'etcd-list recover ciliumnetworkpolicies.cilium.io -n shop --revision=7 SOURCE > shop-ciliumnetworkpolicies.cilium.io.yaml',
    ]);
    expect(lacks(objects)).not.toContain('--revision');
    expect(recoveryOf(objects).verdict).toBe('complete');
  });

  it('does not list a network policy whose resource was named', () => {
    expect(lacks([found('Policy', 'a', {}, { ...cilium, reason: 'resource' })])).toBe('');
  });

  it('has the Secrets and policies of one workload whose namespace is deleted', () => {
    const search = { deletedNamespaces: ['shop'] };
    const advice = 'NetworkPolicies of the deleted namespace. They need "recover -n shop".';
    expect(lacks([web], search)).toContain(advice);
    expect(lacks([found('CronJob', 'sweep')], search)).toContain(advice);
    expect(recoveryOf([web], search).verdict).toBe('complete');
    expect(lacks(maps(1), search)).toBe('');
    const odd = [{ ...web, namespace: 'a;b' }];
    expect(lacks(odd, { deletedNamespaces: ['a;b'] })).toContain("recover -n 'a;b'");
    expect(lacks([found('Namespace', 'shop'), web], search)).not.toContain(advice);
  });

  it('names a paused Deployment, which does not start at once', () => {
    const paused = apps('Deployment', { spec: { paused: true }, status: { replicas: 1 } });
    expect(lacks([paused])).toMatch(/^.*\n.*paused Deployment.*old data: deployment\/db\n$/);
    expect(text([paused])).not.toContain('start at once');
    expect(lacks([apps('DaemonSet', { spec: { paused: true } })])).toBe('');
  });

  const revisions = { currentRevision: 'a', updateRevision: 'b', replicas: 2 };
  it.each<[string, string, JsonObject, boolean]>([
    ['Deployment', 'RollingUpdate', { replicas: 3, updatedReplicas: 1 }, true],
    ['Deployment', 'RollingUpdate', { replicas: 3, updatedReplicas: 3 }, false],
    ['DaemonSet', 'OnDelete', { currentNumberScheduled: 2 }, true],
    ['DaemonSet', 'OnDelete', { currentNumberScheduled: 2, updatedNumberScheduled: 2 }, false],
    ['StatefulSet', 'OnDelete', revisions, true],
    ['StatefulSet', 'OnDelete', { ...revisions, updatedReplicas: 2 }, false],
    ['StatefulSet', 'RollingUpdate', { ...revisions, updatedReplicas: 2 }, true],
    ['StatefulSet', 'RollingUpdate', { ...revisions, currentRevision: 'b' }, false],
    ['ReplicaSet', '', revisions, false],
  ])('names the rollout of a %s (%s) with the status %j: %s', (kind, type, status, isNamed) => {
    const workload = apps(kind, { spec: { updateStrategy: { type } }, status });
    expect(lacks([workload]).includes('unfinished rollout')).toBe(isNamed);
  });
});

describe('what the user must check', () => {
  const inApps = { group: 'apps' };
  const old = { isOfEarlierNamespace: true };

  it.each<[string, EarlierDeletion, boolean]>([
    ['a claim', deleted('PersistentVolumeClaim', 'a', 20), true],
    ['a claim of an earlier namespace', deleted('PersistentVolumeClaim', 'a', 20, old), true],
    ['a StatefulSet', deleted('StatefulSet', 'a', 20, inApps), true],
    ['a CronJob', deleted('CronJob', 'a', 20, { group: 'batch' }), true],
    ['a Job', deleted('Job', 'a', 20, { group: 'batch' }), false],
    ['a RoleBinding', deleted('RoleBinding', 'a', 20), false],
    [
      'a workload of an earlier namespace',
      deleted('Deployment', 'a', 20, { ...inApps, ...old }),
      false,
    ],
    ['a custom resource', deleted('Deployment', 'a', 20, { group: 'example.com' }), false],
  ])('says "Objects are missing" after the deletion of %s only if it fails', (_, each, fails) => {
    const search = { deletedEarlier: [each] };
    expect(text([web], search).includes('Objects are missing')).toBe(fails);
    expect(recoveryOf([web], search).verdict).toBe(fails ? 'needsCheck' : 'complete');
    expect(lines([web], search).at(-1)).toBe(CREATE);
  });

  it.each<[Search, RegExp]>([
    [
      { rivalVolumes: [rival] },
      /data has persistentvolume\/new\..*\/old \(Released\)\.\n.*Check which/,
    ],
    [{ rivalVolumes: [{ ...rival, claimVolume: '', phase: undefined }] }, /no volume.*\(deleted\)/],
    [
      { otherRoots: [{ root: '/openshift.io', resources: ['routes'] }] },
      /second root, \/openshift.io: routes\n[^]*Check what the second root holds/,
    ],
  ])('fails for %j, and still shows create', (search, expected) => {
    expect(text([web], search)).toMatch(expected);
    expect(text([web], search)).toMatch(/^Incomplete: printed[^]*create -f FILE$/m);
    expect(recoveryOf([web], search).verdict).toBe('needsCheck');
  });

  it('asks for no check of a complete recovery', () => {
    expect(text([web])).not.toContain('Check');
  });
});
