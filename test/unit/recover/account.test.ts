import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { programWord } from '#common/shell/shellWord';
import type { JsonObject } from '#engine/kube/decode/jsonValue';
import { accountLines } from '#recover/account';
import type { EarlierDeletion, FoundObject, Gap, RecoveryQuery } from '#recover/found';
import { planRecovery } from '#recover/planRecovery';
import type { Recovery } from '#recover/recover';
import { judgeRecovery } from '#recover/verdict';
import { found } from './foundObjects';

const ADVICE = {
  query: { namespace: '' },
  hasSecrets: false,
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
  const [first] = objects;
  const isOneResource = objects.every(({ resource }) => resource === first?.resource);
  const search = {
    named: isOneResource ? first : undefined,
    deletedEarlier: [],
    rivalVolumes: [],
    otherRoots: [],
    deletedNamespaces: [],
    gaps: [],
    root: '/registry/',
    oldestRevision: 5,
    latestRevision: 6005,
    cost,
    ...more,
  };
  return { plan, search, yaml: '', verdict: judgeRecovery(search, plan) };
}

const lines = (objects: FoundObject[], more: Search = {}, verbose = false): string[] =>
  accountLines(recoveryOf(objects, more), { ...ADVICE, verbose });

const ofQuery = (query: RecoveryQuery, objects: FoundObject[], more: Search = {}): string =>
  accountLines(recoveryOf(objects, more), { ...ADVICE, query, verbose: false }).join('\n');

const text = (...args: Parameters<typeof lines>): string =>
  lines(...args)
    .join('\n')
    .replaceAll('\n    ', ' ');
const volume = (name: string, policy: string, namespace = 'shop'): FoundObject =>
  found('PersistentVolume', name, {
    spec: {
      persistentVolumeReclaimPolicy: policy,
      storageClassName: 'fast',
      claimRef: { namespace },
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
const STOP = programWord(
  'spec: {replicas: 0, persistentVolumeClaimRetentionPolicy: {whenScaled: Retain}}',
);
const FREE = programWord(
  "[{op: test, path: /status/phase, value: Released}, {op: test, path: /spec/claimRef/namespace, value: 'shop'}, {op: remove, path: /spec/claimRef/uid}]",
);

const retainIn = (namespace: string): string =>
  `${KUBECTL} patch pv -p "spec: {persistentVolumeReclaimPolicy: Retain}" $(kubectl --context CONTEXT get pv -o "jsonpath={range .items[?(@.spec.claimRef.namespace=='${namespace}')]}{.metadata.name}{'\\n'}{end}")`;

describe('the summary', () => {
  const job = found('Job', 'migrate', {}, { group: 'batch' });
  const objects = [volume('a', 'Delete'), volume('b', 'Retain'), web, job, found('Event', 'e')];

  it.each([
    [{ resource: 'pv', namespace: '' }, false],
    [{ resource: 'pv', name: 'a', namespace: '' }, true],
    [{ resource: 'pvc', namespace: 'shop' }, true],
  ])('names volumes in step 1 unless %j is the whole cluster', (query, isNamed) => {
    const summary = ofQuery(query, [volume('a', 'Delete')]);
    expect(summary).toContain(retainIn('shop'));
    expect(summary.includes(`patch pv/a -p ${RETAIN}`)).toBe(isNamed);
  });

  it('has the verdict, the disks, the warnings, and then waits, frees, creates and checks', () => {
    expect(text(objects, { revision: 7 }).split('\n')).toEqual([
      'Printed 4 of 5 objects (1 not needed), as of revision 7. ALL.',
      expect.stringMatching(/^1\. Protect the disks.*in the cluster that the objects came from/),
      retainIn('shop'),
      `${KUBECTL} patch pv/a pv/b -p ${RETAIN}`,
      expect.stringContaining('a wrong context, or that a volume is already deleted'),
      expect.stringMatching(/Repeat this step for each other namespace.*shares a disk/),
      expect.stringContaining('Pause Argo CD, Flux'),
      expect.stringContaining('the old one no longer uses the disks'),
      'About this recovery:',
      '  The reclaim policy was not Retain, so the data may be gone: persistentvolume/a',
      '  Suspended until you set spec.suspend to false: job/migrate',
      '  These workloads start as soon as you create them: deployment/web',
      expect.stringContaining('Steps that do not apply'),
      expect.stringMatching(/^3\. Wait/),
      expect.stringMatching(/get -f FILE --ignore-not-found .*DELETED:.metadata.deletionTimestamp/),
      `${KUBECTL} get namespace/shop`,
      `${KUBECTL} get pvc --namespace=shop`,
      expect.stringMatching(
        /Do not delete a Pod that uses a Terminating PVC.*can delete its other PVCs/,
      ),
      `${KUBECTL} patch statefulset/NAME --namespace=shop -p ${STOP}`,
      expect.stringMatching(/^4\. Free/),
      `${KUBECTL} patch pv/a pv/b --type=json -p ${FREE}`,
      '5. Create the objects. AlreadyExists is normal for a volume that you kept:',
      CREATE,
      '6. Check that each PVC is Bound to its volume in the file, and that each workload is ready:',
      `${KUBECTL} get -f FILE`,
      `${KUBECTL} get pvc --namespace=shop`,
      expect.stringMatching(/Look at the data.*delete nothing.*Pending/),
      expect.stringContaining('If a workload is not ready'),
    ]);
  });

  it('accounts for every object and edit after step 1 if verbose', () => {
    expect(text(objects, {}, true).split('\n').slice(8, 16)).toEqual([
      'Printed, without status, uid and finalizers:',
      '  persistentvolume/a, persistentvolume/b, deployment/web, job/migrate',
      'In the file:',
      '  Reclaim policy set to Retain: persistentvolume/a',
      '  Suspended until you set spec.suspend to false: job/migrate',
      'Not needed:',
      '  Made again by Kubernetes, or no longer used: event/e',
      'About volumes:',
    ]);
    expect(text([web], {}, true)).not.toContain('About volumes');
  });

  it('names the terminating namespaces that have no command, if their names are valid', () => {
    const terminatingNamespaces = ['bank', 'shop', "x'$(y)", 'zoo'];
    expect(text([web], { terminatingNamespaces })).toContain(
      'which were being deleted: bank, zoo\n',
    );
    expect(text([web], { terminatingNamespaces: ['shop'] })).not.toContain(
      'which were being deleted',
    );
    const many = ['a', 'b', 'c', 'shop'].map((namespace) => ({ ...web, namespace }));
    expect(text(many, { terminatingNamespaces })).toContain(
      'which were being deleted: bank, shop, zoo\n',
    );
  });

  it("shows a backup's time, and asks to check who uses a disk, if one may be at risk", () => {
    const ofBackup = (each: FoundObject[]): string[] =>
      accountLines(
        { ...recoveryOf(each), backupTime: 'it is from noon' },
        { ...ADVICE, verbose: false },
      );
    expect(ofBackup([web]).join(' ').replaceAll(/\s+/g, ' ')).toContain(
      'It is from noon. Before you create a PVC or a workload that has one, check that no other Pod uses the disk now.',
    );
    expect(ofBackup(maps(1))).toContain('  It is from noon.');
  });

  it("has three steps with the manual's numbers for an object without disks", () => {
    expect(lines(maps(1)).filter((line) => /^\S.*:$/.test(line))).toEqual([
      '3. Wait until nothing has a DELETED time:',
      '5. Create the objects:',
      '6. Check that every object exists:',
    ]);
  });

  it('has only step 1 if a disk is taken', () => {
    const recovery = { ...recoveryOf(objects), verdict: 'diskTaken' } as const;
    const account = accountLines(recovery, { ...ADVICE, verbose: false }).join('\n');
    expect(account).toMatch(
      /^Do not create the objects: a disk is in use.*\n1\. Protect the disks/,
    );
    expect(account).not.toMatch(/FILE|--type=json/);
  });
});

it('fits a screen, and names every object and deletion only if verbose', () => {
  const deletedEarlier = maps(50).map((_, i) => deleted('ConfigMap', `old-${i}`, 90 - i));
  const short = lines(maps(2000), { deletedEarlier });
  expect(short).toHaveLength(15);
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

it('prefers the revision with a missing claim to one with more objects', () => {
  const deletedEarlier = [
    ...['a', 'b', 'c'].map((name) => deleted('Secret', name, 50, { createRevision: 45 })),
    deleted('PersistentVolumeClaim', 'data', 40),
    deleted('Secret', 'd', 39),
  ];
  expect(text([web], { deletedEarlier })).toContain(
    '2 of the 5 deleted objects, add --revision=39.',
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
  expect(account).toContain('6 of the 7 deleted objects, add --revision=20.');
  expect(account).toContain(
    [
      '  Deleted earlier: --revision=25 includes secret/b',
      '  Deleted earlier: --revision=22 includes persistentvolumeclaim/data (an earlier object of that name)',
      '  Deleted earlier: --revision=21 includes configmap/again (an earlier object of that name)',
      '  Deleted earlier: --revision=20 includes namespace/shop (an earlier object of that name)',
      '  Also deleted earlier: secret/c',
    ].join('\n'),
  );
  const noClaim = deletedEarlier.filter(({ name }) => name !== 'data');
  expect(text([web], { deletedEarlier: noClaim })).toContain(
    '1 of the 6 deleted objects, add --revision=50.',
  );
  expect(text([web], { deletedEarlier: noClaim.slice(1) })).not.toContain('To include');
  const ownClaim = deleted('PersistentVolumeClaim', 'new', 60, { createRevision: 40 });
  expect(text([web], { deletedEarlier: [ownClaim, ...former] })).toContain('add --revision=60.');
});

it('names no revision if the objects are of several', () => {
  expect(lines([web])[0]).toBe('Printed 1 of 1 object. ALL.');
});

it('says that it went back to an earlier namespace', () => {
  expect(text([web], { replacedAt: 9 })).toContain(
    'This is an earlier namespace: an empty one replaced it at revision 9.',
  );
});

describe('a namespace that is not deleted', () => {
  const newest = [
    { ...found('Secret', 'db'), createdAt: Date.UTC(2026, 2, 4, 5, 6, 7) },
    { ...found('Namespace', 'shop'), createdAt: undefined },
  ];

  it('follows the verdict and step 1, with the compaction and its newest objects', () => {
    const deletedEarlier = [deleted('Secret', 'a', 30)];
    expect(lines([web], { newest, deletedEarlier }).join(' ')).toMatch(
      /^Printed .* 1\. Protect the disks.* uses the disks\. The namespace still exists in this etcd\. Deletions before revision 5 were compacted, so they cannot be seen\..* 2026-03-04 05:06:07 UTC: secret\/db +an unknown time: namespace\/shop /,
    );
    expect(recoveryOf([web], { newest }).verdict).toBe('complete');
  });

  it('names no compaction if the history is whole', () => {
    expect(text([web], { newest, oldestRevision: 1 })).toMatch(
      /^The namespace still exists in this etcd\. If an/m,
    );
  });

  it('names a snapshot as its source', () => {
    const recovery = { ...recoveryOf([web], { newest }), backupTime: 'it is from noon' };
    expect(accountLines(recovery, { ...ADVICE, verbose: false }).join(' ')).toContain(
      'The namespace still exists in this snapshot.',
    );
  });

  it.each<[string, Search]>([
    ['one object was named', {}],
    [
      'the history has an earlier one',
      { newest, deletedEarlier: [deleted('Namespace', 'shop', 20)] },
    ],
  ])('is not mentioned if %s', (_, search) => {
    expect(text([web], search)).not.toContain('namespace still exists');
  });
});

it('names the Secrets whose tokens stop working, and no other object', () => {
  const metadata = { annotations: { 'kubernetes.io/service-account.name': 'robot' } };
  const token = { type: 'kubernetes.io/service-account-token', data: { token: 'b2xk' }, metadata };
  const objects = [
    found('Secret', 'ci', token),
    found('Secret', 'robot-token-x7b2k', token),
    found('Secret', 'login'),
    found('ServiceAccount', 'robot', { secrets: [{ name: 'robot-token-x7b2k' }] }),
  ];
  const plan = planRecovery({ objects }, { showSecrets: true });
  expect(accountLines({ ...recoveryOf(objects), plan }, { ...ADVICE, verbose: false })).toContain(
    '  These ServiceAccount tokens stop working: secret/ci, secret/robot-token-x7b2k',
  );
});

it('asks for the old labels before create only if the file has a Namespace', () => {
  expect(text([found('Namespace', 'shop'), web])).toMatch(/put back its labels.*\n.* create -f/);
  expect(text([web])).not.toContain('labels');
});

it('says that an existing object keeps its content only if the file has a Namespace', () => {
  expect(text([found('Namespace', 'shop'), web])).toMatch(/create -f FILE\n.*keeps its content/);
  expect(text([web])).not.toContain('keeps its content');
});

it('names the flag for the next upgrade only if an object belongs to a Helm release', () => {
  const metadata = { annotations: { 'meta.helm.sh/release-name': 'till' } };
  expect(text([found('ConfigMap', 'till', { metadata })])).toContain('--server-side=false');
  expect(text([web])).not.toContain('--server-side');
});

it('says that a backup from before the deletion may lack newer objects', () => {
  const namespace = found('Namespace', 'shop', {}, { reason: 'namespace', namespace: '' });
  const ofBackup = (objects: FoundObject[], more: Search = {}): string =>
    accountLines(
      { ...recoveryOf(objects, more), backupTime: 'it is from noon' },
      { ...ADVICE, verbose: false },
    ).join('\n');
  expect(ofBackup([namespace])).toContain('newer than the snapshot');
  const whole = [
    ofBackup([namespace], { deletedNamespaces: ['shop'] }),
    ofBackup([web]),
    text([namespace]),
  ];
  for (const account of whole) expect(account).not.toContain('newer than');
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
  const account = text([web, other], {}, true);
  expect(account).toContain('in bank, deployment/web in shop');
  expect(account).not.toContain('\u001b');
});

it('names the resource of a custom object, and warns of its operator once it is printed', () => {
  const custom = { group: 'db.example.com', isCustom: true };
  const leftOut = text([web, found('Restore', 'r', {}, custom)]);
  expect(leftOut).toContain('such as a restore: restores.db.example.com/r');
  expect(leftOut).not.toMatch(/operator|etcd-list/);
  expect(text([found('Restore', 'r', {}, { ...custom, reason: 'resource' })])).toMatch(
    /operator may repeat finished work.*\n.*CRDs: restores.db.example.com/,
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
  ['get RESOURCE NAME -o yaml', unreadable('undecoded'), []],
  ['Unreadable objects are left out.', unreadable('undecoded'), []],
  ['before revision 5 need an older snapshot', [], [{ kind: 'compacted', ...claim }]],
  ['The history lacks', [], [{ kind: 'notFound', ...claim }]],
  ['kine does not show deletions', [], [{ kind: 'noHistory' }]],
  ['of all keys. MORE.', [], [{ kind: 'unsearched', unsearched }]],
  ['The snapshot is damaged', [], [{ kind: 'damagedFile' }]],
])('ends with "%s" instead of the command', (reason, objects, gaps) => {
  const account = text([web, ...objects], { gaps });
  expect(account).toMatch(
    /^The recovery is incomplete\. Do not create anything from the file yet .* Printed 1 object/,
  );
  expect(account.split('\n').slice(-2)).toEqual([
    'Do not create anything from the file yet:',
    expect.stringContaining(reason),
  ]);
});

it('does not warn of a file if all objects are left out', () => {
  const account = text([found('Secret', 's')]);
  expect(account).toMatch(/^The recovery is incomplete \(reasons below\)\. Printed 0 objects/);
  expect(account).not.toContain('Do not create');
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
])('creates the %s %s with kubectl %s', (kind, name, verb) => {
  const named = found(kind, name, {}, { reason: 'object' });
  expect(lines([named])).toContain(`  kubectl --context CONTEXT ${verb} -f FILE`);
});

it('says if earlier deletions are unknown', () => {
  expect(text([web], { unsearchedEarlier: unsearched })).toContain(
    'are unknown. Revisions up to 9',
  );
  expect(text([web], { lacksHistory: true })).toContain('unknown, since kine');
  expect(text([], { lacksHistory: true })).toMatch(/Deleted objects need a backup\.$/);
});

it('needs a check if nobody allowed the search for earlier deletions', () => {
  const refused = { unsearchedEarlier: unsearched };
  const tooLong = { unsearchedEarlier: { ...unsearched, reason: 'tooMany' } } as const;
  expect(recoveryOf([web], refused).verdict).toBe('needsCheck');
  expect(text([web], refused)).toContain('5. First search for other deletions');
  expect(recoveryOf([web], tooLong).verdict).toBe('complete');
});

it('names the revisions that were not searched only once', () => {
  const gaps: Gap[] = [{ kind: 'unsearched', unsearched }];
  expect(text([web], { gaps, unsearchedEarlier: unsearched }).match(/not searched/g)).toHaveLength(
    1,
  );
});

it('says first that a search was partial, also if consent would not help', () => {
  const gaps: Gap[] = [{ kind: 'unsearched', unsearched: { ...unsearched, reason: 'tooMany' } }];
  expect(lines([], { gaps })[0]).toBe(
    'The recovery is incomplete: searched only the last 5,996 of 6,000 revisions, and found no objects.',
  );
});

it('says why there is nothing to create', () => {
  expect(text([])).toMatch(
    /^The recovery is incomplete: found no objects\.\n[^]*nothing to create:\n {2}Nothing was found/,
  );
  expect(text([found('Event', 'e')])).toMatch(/All objects are left out\.$/);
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
    expect(commands(objects, search)).toEqual([retainIn('shop'), command]);
  });

  it("do not name a volume that has another namespace's claim", () => {
    const all = commands([volume('a', ''), volume('b', '')], { foreignVolumes: ['a'] });
    expect(all[1]).toBe(`${KUBECTL} patch pv/b -p ${RETAIN}`);
  });

  const store = { group: 'example.com', isCustom: true, reason: 'object' } as const;
  const named = (kind: string, group = '') => found(kind, 'shop', {}, { group, reason: 'object' });
  it.each<[string, FoundObject[], Search]>([
    ['a namespace', [named('Namespace')], {}],
    ['a claim', [boundClaim('')], {}],
    ['a volume', [volume('a', 'Retain')], {}],
    ['a Deployment', [web], {}],
    ['a Pod', [named('Pod')], {}],
    ['a CronJob', [named('CronJob', 'batch')], {}],
    ['a custom resource', [found('Store', 'one', {}, store)], {}],
    ['an object of a deleted namespace', maps(1), { deletedNamespaces: ['shop'] }],
    ['a blocked recovery of a namespace', [found('Secret', 's')], { named: undefined }],
    ['a namespace that is not found', [], { gaps: [{ ...named('Namespace'), kind: 'notFound' }] }],
  ])("begin with Retain for the namespace's volumes for %s", (_, objects, search) => {
    expect(lines(objects, search)[2]).toBe(retainIn('shop'));
  });

  it('take the namespace from the query if nothing is found', () => {
    expect(ofQuery({ resource: 'pods', namespace: 'bank' }, [])).toContain(retainIn('bank'));
  });

  const webIn = (...namespaces: string[]) => namespaces.map((namespace) => ({ ...web, namespace }));
  const definition = { group: 'apiextensions.k8s.io', namespace: '' };
  it.each<[string, FoundObject[], string[]]>([
    ['three namespaces', webIn('a', 'b', 'c'), ['a', 'b', 'c']],
    ['more namespaces', webIn('a', 'b', 'c', 'd'), ['NAMESPACE']],
    ['an invalid namespace', webIn("a')]}$(id)"), ['NAMESPACE']],
    [
      'a cluster-wide custom resource',
      [found('Store', 'a', {}, { ...store, namespace: '' })],
      ['NAMESPACE'],
    ],
    ['a definition', [found('CustomResourceDefinition', 'a', {}, definition)], ['NAMESPACE']],
  ])('never patch all volumes for %s', (_, objects, namespaces) => {
    const patches = commands(objects).filter((line) => line.includes(' patch pv'));
    expect(patches).toEqual(namespaces.map(retainIn));
    expect(text(objects).includes('For NAMESPACE, write')).toBe(namespaces.includes('NAMESPACE'));
  });

  it('leave the namespace of a StatefulSet to stop open if there are several', () => {
    const objects = [volume('a', 'Delete', 'bank'), volume('b', 'Delete', 'shop')];
    expect(text(objects)).toContain('patch statefulset/NAME --namespace=NAMESPACE ');
  });

  it('name 500 volumes on one line', () => {
    const volumes = Array.from({ length: 500 }, (_, i) => volume(`disk-${i}`, 'Delete'));
    const counts = commands(volumes).map((line) => line.split(' pv/').length - 1);
    expect(counts).toEqual([0, 500, 0, 0, 0, 0, 500, 0, 0, 0]);
  });

  it('free only the volumes of the file', () => {
    const all = commands([volume('new', 'Retain'), boundClaim('new')], { rivalVolumes: [rival] });
    expect(all).toContain(`${KUBECTL} patch pv/new --type=json -p ${FREE}`);
  });

  it("free a volume only from its claim's namespace, which is quoted for YAML", () => {
    const volumes = [
      volume('a', '', '2024'),
      volume('b', '', 'no'),
      volume('c', '', "x'}"),
      volume('d', '', ''),
    ];
    expect(commands(volumes).filter((line) => line.includes('--type=json'))).toEqual([
      expect.stringMatching(/patch pv\/a --type.*namespace, value: '2024'}/),
      expect.stringMatching(/patch pv\/b --type.*namespace, value: 'no'}/),
    ]);
  });

  it.each([
    ['bash', `'pv/a b' pv/--all -p 'spec: {persistentVolumeReclaimPolicy: Retain}'`],
    ['cmd', '"pv/a b" pv/--all -p "spec: {persistentVolumeReclaimPolicy: Retain}"'],
  ])('are quoted for %s', (shell, words) => {
    vi.stubEnv('ETCD_LIST_SHELL', shell);
    onTestFinished(() => void vi.unstubAllEnvs());
    expect(commands([volume('a b', ''), volume('--all', '')])[1]).toBe(`${KUBECTL} patch ${words}`);
    expect(text([web]).includes('in PowerShell')).toBe(shell === 'cmd');
  });

  it.each<[string, FoundObject[], Search, string[]]>([
    ['only the file for a ConfigMap', maps(1), {}, []],
    [
      'the claims of a printed namespace',
      [found('Namespace', 'shop')],
      {},
      ['pvc --namespace=shop'],
    ],
    ['a namespace that the file lacks', [web], {}, ['namespace/shop', 'pvc --namespace=shop']],
    [
      'the claims of two namespaces',
      [boundClaim(''), boundClaim('', 'bank')],
      {},
      ['namespace/shop namespace/bank', 'pvc --all-namespaces'],
    ],
  ])('wait for %s', (_, objects, search, operands) => {
    const waits = operands.map((each) => `${KUBECTL} get ${each}`);
    const all = commands(objects, search).filter((line) => !line.includes(STOP));
    const first = all.findIndex((line) => line.includes('--ignore-not-found'));
    expect(all.slice(first + 1, all.indexOf(CREATE))).toEqual(waits);
  });

  it.each<[string, FoundObject[], boolean]>([
    ['a claim with its volume', [volume('a', ''), boundClaim('a')], false],
    ['a volume alone', [volume('a', '')], true],
    ['a custom resource', [found('Store', 'one', {}, store)], true],
  ])('check the claims of %s', (_, objects, listsClaims) => {
    expect(text(objects)).toContain('Check that each PVC is Bound');
    expect(commands(objects).at(-1)?.includes('get pvc')).toBe(listsClaims);
  });

  it.each<[RecoveryQuery, string]>([
    [{ namespace: 'shop' }, '-n shop'],
    [{ resource: 'deploy', name: 'web', namespace: 'shop', revision: 90n }, 'deploy web -n shop'],
    [{ resource: 'deploy', namespace: '' }, 'deploy'],
  ])('print a missing claim before they create (%#)', (query, words) => {
    const deletedEarlier = [deleted('PersistentVolumeClaim', 'data', 20)];
    const [, after] = ofQuery(query, [web], { deletedEarlier }).split(
      `\n  etcd-list recover ${words} --revision=20 SOURCE > recovered-20-`,
    );
    expect(after).toContain(`only if you deleted the missing objects on purpose:\n${CREATE}`);
    expect(text([web], { deletedEarlier: [deleted('Secret', 'a', 20)] })).not.toContain('SOURCE >');
  });

  it('create the file if the default account is left out', () => {
    expect(commands([web, found('ServiceAccount', 'default')])).toContain(CREATE);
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
      'again: pod/bare',
      'empty: persistentvolumeclaim/db-tmp',
      'compacted: persistentvolumeclaim/data',
      'history: persistentvolumeclaim/lost',
    ]);
    expect(text(objects, {}, true)).toContain('Not needed:\n  Finished: pod/done\n');
  });

  it('has one command for each kind of network policy, and one for the default account', () => {
    const objects = [
      web,
      found('Policy', 'a', {}, cilium),
      found('Policy', 'b', {}, cilium),
      found('ServiceAccount', 'default', { automountServiceAccountToken: false }),
    ];
    expect(lacks(objects, { revision: 7 }).match(/etcd-list.*(?=-\w+\.yaml)/g)).toEqual([
      'etcd-list recover serviceaccount default -n shop --revision=7 SOURCE > recovered-7',
      'etcd-list recover ciliumnetworkpolicies.cilium.io -n shop --revision=7 SOURCE > recovered-7',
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
    expect(lacks([paused])).toMatch(
      /^.*\n.*paused Deployment[^]*older\s+Pods\s+left: deployment\/db\n$/,
    );
    expect(text([paused])).not.toContain('start as soon as');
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
      true,
    ],
    ['a custom resource', deleted('Deployment', 'a', 20, { group: 'example.com' }), false],
  ])('says "Objects are missing" after the deletion of %s only if it fails', (_, each, fails) => {
    const search = { deletedEarlier: [each] };
    expect(text([web], search).includes('Objects are missing')).toBe(fails);
    expect(recoveryOf([web], search).verdict).toBe(fails ? 'needsCheck' : 'complete');
    expect(lines([web], search)).toContain(CREATE);
  });

  it.each<[Search, RegExp]>([
    [
      { rivalVolumes: [rival] },
      /data has persistentvolume\/new\..*\/old \(Released\)\.\n.*Check which/,
    ],
    [{ rivalVolumes: [{ ...rival, claimVolume: '', phase: undefined }] }, /no volume.*\(deleted\)/],
    [
      { otherRoots: [{ root: '/openshift.io', resources: ['routes'] }] },
      /second root, \/openshift.io: routes\n[^]*Check what the second root holds:\n.* resources --root=\/openshift.io/,
    ],
  ])('fails for %j, and still shows create', (search, expected) => {
    expect(text([web], search)).toMatch(expected);
    expect(text([web], search)).toMatch(
      /^The recovery needs a check .* Printed[^]*create -f FILE$/m,
    );
    expect(recoveryOf([web], search).verdict).toBe('needsCheck');
  });

  it('prints needed objects first, and adds --show-secrets only for a Secret', () => {
    const map = { ...deleted('ConfigMap', 'a', 30), isNeeded: false };
    const secret = { ...deleted('Secret', 'b', 20), isNeeded: true };
    const commands = (...objects: (typeof map)[]) =>
      text([web], { otherDeletions: { isCurrent: false, objects } }).match(
        /recover .*(?= SOURCE)/g,
      );
    expect(commands(map, secret)).toEqual([
      'recover secrets b -n shop --revision=20 --show-secrets',
      'recover configmaps a -n shop --revision=30',
    ]);
    expect(commands(map, map, map, secret)).toEqual([
      'recover -n shop --revision=20 --show-secrets',
    ]);
  });

  it("prints each object into its own file, whose name lacks the object's name", () => {
    const objects = ['system:a', 'system:b'].map((name) => ({
      ...deleted('RoleBinding', name, 30),
      isNeeded: false,
    }));
    const account = text([web], { otherDeletions: { isCurrent: false, objects } });
    const fileName: unknown = expect.stringMatching(/^recovered-30-[\da-f]+\.yaml$/);
    expect([...new Set(account.match(/(?<= > ).*/g))]).toEqual([fileName, fileName]);
  });

  it('asks for no check of a complete recovery', () => {
    expect(text([web])).not.toMatch(/^ .*Check/m);
  });
});
