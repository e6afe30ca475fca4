import { expect, it } from 'vitest';
import { accountLines } from '#recover/account';
import type { EarlierDeletion, FoundObject, Gap } from '#recover/found';
import { planRecovery } from '#recover/planRecovery';
import type { Recovery } from '#recover/recover';
import { found } from './foundObjects';

const ADVICE = { nameAll: 'ALL.', showSecrets: 'SHOW.', addKey: 'KEY.', searchFurther: 'MORE.' };

function lines(objects: FoundObject[], more: Partial<Recovery['search']> = {}, verbose = false) {
  const plan = planRecovery({ objects }, { showSecrets: false });
  const cost = { requests: 0, bytes: 0, replayedRevisions: 0 };
  const search = { deletedEarlier: [], gaps: [], oldestRevision: 5, cost, ...more };
  const isComplete = plan.manifests.length > 0 && plan.missing.length + search.gaps.length === 0;
  return accountLines({ plan, search, yaml: '', isComplete }, { ...ADVICE, verbose });
}

const text = (...args: Parameters<typeof lines>): string =>
  lines(...args)
    .join('\n')
    .replaceAll('\n    ', ' ');
const volume = (name: string, policy: string): FoundObject =>
  found('PersistentVolume', name, {
    spec: { persistentVolumeReclaimPolicy: policy, storageClassName: 'fast' },
  });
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

it('accounts for every object, warns, and ends with the command', () => {
  const job = found('Job', 'migrate', {}, { group: 'batch' });
  const objects = [volume('a', 'Delete'), volume('b', 'Retain'), web, job, found('Event', 'e')];
  expect(text(objects, { revision: 7 }).split('\n')).toEqual([
    'Printed 4 of 5 objects, as of revision 7. ALL.',
    'Printed, without status, uid and finalizers:',
    '  2 persistentvolumes, deployment/web, job/migrate',
    'Changed:',
    '  Reclaim policy set to Retain: persistentvolume/a',
    '  Suspended until you set spec.suspend to false: job/migrate',
    'Left out:',
    '  Made again by Kubernetes, or no longer needed: event/e',
    'Before you create them:',
    '  The data may already be gone, since the policy was not Retain: persistentvolume/a',
    '  etcd does not hold the files of a volume. Two clusters must never use the same disk.',
    expect.stringContaining('If a volume still exists'),
    '  Workloads start at once: deployment/web',
    'To create them:',
    '  kubectl --context CONTEXT create -f FILE',
  ]);
});

it('fits a screen, and names every object and deletion only if verbose', () => {
  const deletedEarlier = maps(50).map((_, i) => deleted('ConfigMap', `old-${i}`, 90 - i));
  const short = lines(maps(2000), { deletedEarlier });
  expect(short).toHaveLength(14);
  expect(short).toContain('  2,000 configmaps');
  expect(short).toContain('  --revision=90 includes configmap/old-0');
  expect(short).toContain('  Also: 47 configmaps');
  const long = text(maps(2000), { deletedEarlier }, true);
  expect(long.match(/configmap\/(?:map|old)-/g)).toHaveLength(2050);
  expect(long).not.toContain('ALL.');
});

it('leads with the revision that includes all deletions, and repeats it before the command', () => {
  const deletedEarlier = [deleted('Service', 'a', 30), deleted('Secret', 'b', 20)];
  const advice =
    'To include the 2 deleted objects, add --revision=20. That state lacks objects made later.';
  const account = text([web], { deletedEarlier });
  expect(account).toContain(`Deleted earlier, and not included:\n  ${advice}\n`);
  expect(account).toContain(`Objects are missing. ${advice}\nTo create them:`);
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
    deleted('Namespace', 'shop', 20, { ...old, isReplaced: true }),
  ];
  const deletedEarlier = [deleted('Service', 'web', 50, { createRevision: 40 }), ...former];
  const account = text([web], { deletedEarlier });
  expect(account).toContain('1 of the 6 deleted objects, add --revision=50.');
  expect(account).toContain(
    [
      '  --revision=25 includes secret/b',
      '  --revision=20 includes namespace/shop (an earlier object of that name)',
      '  Also: secret/c',
      '  Also earlier objects of the same name: persistentvolumeclaim/data',
    ].join('\n'),
  );
  expect(text([web], { deletedEarlier: former })).not.toMatch(/To include|missing/);
});

it('says that it went back to an earlier namespace', () => {
  expect(lines([web], { replacedAt: 9 })[1]).toBe(
    'This is an earlier namespace: an empty one replaced it at revision 9.',
  );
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
  expect(leftOut).toContain('name the resource: restores.db.example.com/r');
  expect(leftOut).not.toContain('operator');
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
  ['is compacted: persistentvolumeclaim/data', [], [{ kind: 'compacted', ...claim }]],
  ['history: persistentvolumeclaim/data', [], [{ kind: 'notFound', ...claim }]],
  ['of all keys. MORE.', [], [{ kind: 'unsearched', unsearched }]],
  ['The snapshot is damaged', [], [{ kind: 'damagedFile' }]],
])('ends with "%s" instead of the command', (reason, objects, gaps) => {
  const account = text([web, ...objects], { gaps });
  expect(account).toMatch(/^Incomplete: printed 1 of/);
  expect(account.split('\n').slice(-2)).toEqual([
    'Do not create them yet:',
    expect.stringContaining(reason),
  ]);
});

it('warns that a recycled volume may have lost its data', () => {
  expect(text([volume('a', 'Recycle')])).toContain('The data may already be gone');
});

it('says that a whole namespace lacks cluster-wide objects', () => {
  expect(text([found('Namespace', 'shop'), web])).toContain('ClusterRoles');
  const brought = found('Namespace', 'shop', {}, { reason: 'brought' });
  expect(text([brought, web])).not.toContain('ClusterRoles');
});

it('warns of a claim that a Pod owned', () => {
  const owned = (name: string, apiVersion: string, kind: string): FoundObject =>
    found('PersistentVolumeClaim', name, { metadata: { ownerReferences: [{ apiVersion, kind }] } });
  const claims = [owned('db-0-tmp', 'v1', 'Pod'), owned('data-db-0', 'apps/v1', 'StatefulSet')];
  expect(text(claims)).toContain('a new Pod of the same name: persistentvolumeclaim/db-0-tmp\n');
});

it.each([
  ['ServiceAccount', 'default', 'apply'],
  ['ServiceAccount', 'clerk', 'create'],
  ['ConfigMap', 'default', 'create'],
])('ends the account of the %s %s with kubectl %s', (kind, name, verb) => {
  const named = found(kind, name, {}, { reason: 'object' });
  expect(lines([named]).at(-1)).toBe(`  kubectl --context CONTEXT ${verb} -f FILE`);
});

it('says if earlier deletions are unknown', () => {
  expect(text([web], { unsearchedEarlier: unsearched })).toContain('Unknown: Revisions up to 9');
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
