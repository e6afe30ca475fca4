/**
 * Deletes objects on a real control plane, and recovers them with the commands of docs/backups.md: into
 * the same cluster, and into an empty one. Each test goes on where the one before it ended.
 */
import { execFile } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { beforeAll, describe, expect, it } from 'vitest';
import { compactAndSave } from '../cluster/snapshot';
import { findHelm, newestHelm } from '../helm/helm.mjs';
import { dist } from '../support/programs';
import { requireOrSkip } from '../support/requireOrSkip';
import { depot, DEPOT_VOLUMES, fileOf, fillDisk, shop, writeChart } from './depot';
import { soon } from './installedApp';
import { liveClusterMissing, startLiveCluster, type LiveCluster } from './liveCluster';

const helm = findHelm(newestHelm);
const isMissing =
  liveClusterMissing() || requireOrSkip('Helm', helm, 'see node test/programs/get.mjs');

const guide = readFileSync(join(import.meta.dirname, '../../docs/backups.md'), 'utf8');
const commands: string[] = guide.match(/(?<=^\$ ).*/gm) ?? [];

/** What must come back as it was, apart from a Service's addresses. */
const UNCHANGED = 'deploy,sts,svc,cm,secret,pvc,sa,rolebinding';

interface Stored {
  readonly kind: string;
  readonly metadata: { name: string; uid: string; labels?: Record<string, string> };
  readonly data?: object;
  readonly spec?: Readonly<Record<string, unknown>>;
  readonly status: { phase?: string; conditions?: { type: string; status: string }[] };
}

let cluster: LiveCluster;
/** Holds the disks, the backups and the recovered files. */
let dir: string;
const followed = new Set<string>();

const kubectl = (line: string, input?: string): Promise<string> =>
  cluster.kubectl(line.split(' '), input);

const read = async (what: string): Promise<Stored[]> =>
  (JSON.parse(await kubectl(`get ${what} -o json`)) as { items: Stored[] }).items;

const byName = <T>(objects: Stored[], pick: (object: Stored) => T): Record<string, T> =>
  Object.fromEntries(objects.map((each) => [each.metadata.name, pick(each)]));

const phases = async (what: string) => byName(await read(what), ({ status }) => status.phase);

const save = (file: string): Promise<void> => compactAndSave(cluster, 1, join(dir, file));

function shell(line: string): Promise<{ stdout: string; stderr: string }> {
  const script = line
    .replace(/^etcd-list/, '"$NODE" "$CLI"')
    .replace('context prod', 'context test');
  const PATH = [dirname(helm!), cluster.env.PATH].join(delimiter);
  const env = { ...cluster.env, PATH, NODE: process.execPath, CLI: join(dist, 'cli/main.js') };
  return promisify(execFile)('sh', ['-c', script], { cwd: dir, env });
}

/** Runs the guide's commands that contain the text, in the guide's order. Returns all their output. */
async function follow(text: string, edit = (line: string) => line): Promise<string> {
  const lines = commands.filter((line) => line.includes(text));
  if (lines.length === 0) throw new Error(`The guide has no command with "${text}"`);
  let output = '';
  for (const line of lines) {
    followed.add(line);
    const { stdout, stderr } = await shell(edit(line));
    output += stdout + stderr;
  }
  return output;
}

/** The error lines of a `kubectl create` of the guide. */
const create = (file: string): Promise<string[]> =>
  follow(`create -f ${file}`).then(
    () => [],
    (error: unknown) => (error as { stderr: string }).stderr.trim().split('\n'),
  );

const alreadyExists = (name: string): unknown =>
  expect.stringMatching(new RegExp(`AlreadyExists.*"${name}" already exists$`));

async function contents(namespace: string): Promise<object[]> {
  return (await read(`${UNCHANGED} -n ${namespace}`))
    .filter(({ metadata }) => metadata.name !== 'kube-root-ca.crt')
    .map(({ kind, metadata: { name, labels }, data, spec }) => {
      const isHeadless = spec?.['clusterIP'] === 'None';
      const addresses = isHeadless ? {} : { clusterIP: undefined, clusterIPs: undefined };
      return { kind, name, labels, data, spec: { ...spec, ...addresses } };
    });
}

/** Once a volume is bound and has Retain, nothing deletes it any more. */
async function expectDataKept(namespace: string, volumes: readonly string[]): Promise<void> {
  await soon(async () => {
    const claims = Object.values(await phases(`pvc -n ${namespace}`));
    expect(claims).toEqual(volumes.map(() => 'Bound'));
  });
  const states = byName(await read('pv'), ({ spec, status }) => [
    status.phase,
    spec?.['persistentVolumeReclaimPolicy'],
  ]);
  for (const name of volumes) {
    expect(states[name]).toEqual(['Bound', 'Retain']);
    expect(readFileSync(fileOf(dir, name), 'utf8')).toBe(name);
  }
  await kubectl(`rollout status deploy,sts -n ${namespace}`);
}

async function expectNoJobRuns(): Promise<void> {
  const suspended = byName(await read('jobs,cronjobs -n depot'), ({ spec }) => spec?.['suspend']);
  expect(suspended).toEqual({ seed: true, sweep: true });
  await kubectl('wait job/seed -n depot --for=condition=Suspended --timeout=300s');
  expect(await read('pods -n depot -l job-name')).toEqual([]);
}

async function expectHelmUpgrades(): Promise<void> {
  writeChart(join(dir, 'till'), '2.0.0');
  await expect(follow('upgrade till', (line) => line.replace(/ --force\S+/, ''))).rejects.toThrow(
    'conflict with "kubectl-create"',
  );
  expect(await follow('upgrade till')).toContain('STATUS: deployed');
  expect(await kubectl('get deploy till -n depot -o jsonpath={..image}')).toBe('till:2.0.0');
  // The guide warns that the chart's finished Job runs again.
  expect(await kubectl('get job migrate -n depot -o jsonpath={.spec.suspend}')).toBe('false');
}

/** Also shows that a volume's files really can be lost here. They come back from the storage's backup. */
async function loseAndRestoreDisk(volume: string): Promise<void> {
  await soon(async () => expect(await phases('pv')).not.toHaveProperty(volume));
  expect(existsSync(fileOf(dir, volume))).toBe(false);
  fillDisk(dir, volume);
}

describe.skipIf(isMissing)('the guide to backups', () => {
  let shopBefore: object[];
  let depotBefore: object[];

  beforeAll(async () => {
    // Kubernetes deletes no hostPath folder outside /tmp.
    dir = mkdtempSync('/tmp/etcd-list-recover-');
    cluster = await startLiveCluster();
    return async () => {
      await cluster.stop();
      rmSync(dir, { recursive: true });
    };
  });

  beforeAll(async () => {
    for (const volume of [...DEPOT_VOLUMES, 'disk-d']) fillDisk(dir, volume);
    await kubectl('create -n shop -f -', shop(dir));
    await kubectl('create -n depot -f -', depot(dir));
    writeChart(join(dir, 'till'), '1.0.0');
    await shell('helm install till ./till -n depot');

    // As if an operator had made the Secret. The recovered owner has another uid.
    const uid = await kubectl('get sts ledger -n depot -o jsonpath={.metadata.uid}');
    const ownerReferences = [{ apiVersion: 'apps/v1', kind: 'StatefulSet', name: 'ledger', uid }];
    await kubectl(
      `patch secret login -n depot -p ${JSON.stringify({ metadata: { ownerReferences } })}`,
    );

    await soon(async () => {
      expect(Object.values(await phases('pods -A'))).toEqual(Array(7).fill('Running'));
    });
    const [pod] = Object.keys(await phases('pods -n depot -l job-name=migrate'));
    await kubectl(
      `patch pod ${pod} -n depot --subresource=status -p {"status":{"phase":"Succeeded"}}`,
    );
    await kubectl('wait job/migrate -n depot --for=condition=Complete --timeout=300s');
    await kubectl('patch cm settings -n shop -p {"data":{"mode":"fast"}}');
    [shopBefore, depotBefore] = [await contents('shop'), await contents('depot')];
    await save('nightly.db');
  });

  it('recovers a Deployment with its claim and its deleted volume', async () => {
    await kubectl('delete deploy/web pvc/uploads -n shop');
    await loseAndRestoreDisk('disk-d');
    await save('shop.db');
    expect(await follow('recover deployment web')).toMatch(/already be gone[^]*disk-d/);
    expect(await create('web.yaml')).toEqual([]);
    await expectDataKept('shop', ['disk-d']);
    expect(await contents('shop')).toEqual(shopBefore);
  });

  it('leaves a claim and a volume that still exist as they are', async () => {
    await kubectl('delete deploy/web -n shop');
    expect(await create('web.yaml')).toEqual(['disk-d', 'uploads'].map(alreadyExists));
    await expectDataKept('shop', ['disk-d']);
  });

  it('reads the backup with resources, serve and history', async () => {
    expect(await follow('etcd-list resources')).toMatch(/^persistentvolumes +3 /m);
    expect(await follow('etcd-list serve')).toMatch(/^cart +1\/1/m);
    expect(await follow('etcd-list history')).toMatch(/changed +shop\/settings .* data\.mode/);
  });

  it('recovers a deleted namespace into the cluster that still has two of its volumes', async () => {
    await kubectl('delete namespace depot');
    await loseAndRestoreDisk('disk-b');
    const left = ['disk-a', 'disk-c'];
    await soon(async () => {
      expect(await phases('pv')).toMatchObject({ 'disk-a': 'Released', 'disk-c': 'Released' });
    });
    await save('depot.db');
    expect(await follow('recover -n depot')).toContain('kubectl --context CONTEXT create');
    for (const name of left) await follow('patch pv', (line) => line.replace('disk-a', name));
    expect(await create('depot.yaml')).toEqual(left.map(alreadyExists));
    await expectDataKept('depot', DEPOT_VOLUMES);
    expect(await follow('get pvc')).toMatch(/^data-ledger-0 +Bound +disk-b/m);
    await expectNoJobRuns();
    expect(await contents('depot')).toEqual(depotBefore);
    await expectHelmUpgrades();
  });

  it('recovers both from an older backup into an empty cluster', async () => {
    await cluster.stop();
    cluster = await startLiveCluster();
    const older = (line: string) => line.replace(/\w+\.db/, 'nightly.db');
    await follow('recover -n depot', older);
    await follow('recover deployment web', older);
    await kubectl('create namespace shop');
    expect([await create('depot.yaml'), await create('web.yaml')]).toEqual([[], []]);
    await expectDataKept('depot', DEPOT_VOLUMES);
    await expectDataKept('shop', ['disk-d']);
    await expectNoJobRuns();
    expect(await contents('depot')).toEqual(depotBefore);
    await expectHelmUpgrades();
  });

  it('runs a Job once it is resumed', async () => {
    expect(await follow('patch cronjob')).toBe('cronjob.batch/sweep patched\n');
    await follow('patch cronjob', (line) => line.replace('cronjob sweep', 'job seed'));
    await soon(async () => expect(await read('pods -n depot -l job-name=seed')).toHaveLength(1));
  });

  it('has no command that these tests did not run', () => {
    expect(commands.filter((line) => !followed.has(line))).toEqual([]);
  });
});
