/**
 * Deletes objects on a real control plane, and recovers them with the commands of docs/backups.md and
 * of the printed summary, in their order. Each test goes on where the one before it ended.
 */
import { execFile } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { delimiter, dirname, join } from 'node:path';
import { promisify } from 'node:util';
import { beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { findProgram } from '#test/processes/findProgram';
import { longDialTimeout } from '#test/processes/longDialTimeout';
import { dist } from '#test/processes/programs';
import { requireOrSkip } from '#test/requireOrSkip';
import { findHelm, newestHelm } from '../helm/helm.mjs';
import {
  branch,
  clerkToken,
  depot,
  DEPOT_VOLUMES,
  fileOf,
  fillDisk,
  newUploads,
  shop,
  storeDefinition,
  vault,
  writeChart,
} from './depot';
import { soon } from './installedApp';
import { liveClusterMissing, startLiveCluster, type LiveCluster } from './liveCluster';

const helm = findHelm(newestHelm);
const isMissing =
  liveClusterMissing() ||
  requireOrSkip('etcdctl', findProgram('etcdctl'), 'put it on the PATH') ||
  requireOrSkip('Helm', helm, 'see node test/programs/get.mjs');

const guide = readFileSync(join(import.meta.dirname, '../../docs/backups.md'), 'utf8');
const commandsIn = (text: string): string[] => text.match(/(?<=^\$ ).*/gm) ?? [];
const commands = commandsIn(guide);

/** Only for a claim that a Pod keeps terminating. */
const STOP_LEDGER = 'patch statefulset ledger';

/** Only for a namespace that was created again, and for a port that is allocated. */
const RESTORE_LABELS = 'apply --server-side';
const FIND_SERVICE = 'get service front';

/** From the first command to the check after `create`. */
const guideSteps = commandsIn(guide.slice(0, guide.indexOf('### 7.'))).filter(
  (line) => ![STOP_LEDGER, RESTORE_LABELS, FIND_SERVICE].some((text) => line.includes(text)),
);

const SHOP_VOLUMES = { uploads: 'disk-d' };
const VAULT_VOLUMES = { tables: 'disk-f' };

/** As a status, or as the time of the deletion in a column. */
const TERMINATING = /Terminating|DELETED[^]*\d{4}-\d\d-\d\dT\S+Z/;

/** What must come back as it was, apart from a Service's addresses. */
const UNCHANGED = 'deploy,sts,svc,cm,secret,pvc,sa,rolebinding';

interface Stored {
  readonly kind: string;
  readonly metadata: { name: string; uid: string; labels?: Record<string, string> };
  readonly data?: object;
  readonly spec?: Readonly<Record<string, unknown>> & { claimRef?: { uid: string } };
  readonly status: { phase?: string; conditions?: { type: string; status: string }[] };
}

interface Result {
  readonly stdout: string;
  readonly stderr: string;
  readonly code: number;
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

const etcdctlEnv = (): Record<string, string> => ({
  ...longDialTimeout,
  ETCDCTL_ENDPOINTS: cluster.etcdUrl,
  ETCDCTL_CACERT: cluster.certificates.ca,
  ETCDCTL_CERT: cluster.certificates.clientCert,
  ETCDCTL_KEY: cluster.certificates.clientKey,
});

async function shell(line: string, target = cluster): Promise<Result> {
  followed.add(line);
  const script = line
    .replace(/^etcd-list/, '"$NODE" "$CLI"')
    .replaceAll(/context (prod|CONTEXT)/g, 'context test');
  const PATH = [dirname(helm!), target.env.PATH].join(delimiter);
  const programs = { PATH, NODE: process.execPath, CLI: join(dist, 'cli/main.js') };
  const env = { ...target.env, ...programs, ...(line.startsWith('etcdctl') && etcdctlEnv()) };
  return promisify(execFile)('sh', ['-c', script], { cwd: dir, env }).then(
    (output) => ({ ...output, code: 0 }),
    (error: unknown) => error as Result,
  );
}

function guideCommand(text: string): string {
  const line = commands.find((each) => each.includes(text));
  if (line === undefined) throw new Error(`The guide has no command with "${text}"`);
  return line;
}

/** Runs the guide's first command that contains the text, and returns all its output. */
async function follow(text: string, edit = (line: string) => line): Promise<string> {
  const { stdout, stderr, code } = await shell(edit(guideCommand(text)));
  if (code !== 0) throw new Error(stderr);
  return stdout + stderr;
}

const save = (file: string): Promise<string> =>
  follow('snapshot save', (line) => line.replace('depot.db', file));

interface Summary {
  readonly text: string;
  /** All its commands, in their order. */
  readonly steps: string[];
  /** The commands of step 1. */
  readonly keepDisks: string[];
}

/** Leaves out the command for a StatefulSet that the user has to name. */
const printedCommands = (text: string): string[] =>
  text.match(/(?<=^ +)kubectl --context CONTEXT (?!patch statefulset\/NAME ).*/gm) ?? [];

async function summarize(args: string, exitCode = 0): Promise<Summary> {
  const { stderr, code } = await shell(`etcd-list recover ${args} --show-secrets > FILE`);
  expect(code, stderr).toBe(exitCode);
  const steps = printedCommands(stderr);
  // Step 1 follows the verdict, and ends at the next heading.
  const keepDisks = printedCommands(/^.*printed .*\n1\. .*(\n .*)*/im.exec(stderr)?.[0] ?? '');
  expect(keepDisks[0], stderr).toContain('Retain');
  return { text: stderr, steps, keepDisks };
}

/** A person is slower than the controller that releases a volume. */
const volumesSettle = (): Promise<unknown> =>
  soon(async () => {
    const claims = new Set((await read('pvc -A')).map(({ metadata }) => metadata.uid));
    const bound = (await read('pv')).filter(({ status }) => status.phase === 'Bound');
    expect(bound.filter(({ spec }) => !claims.has(spec!.claimRef!.uid))).toEqual([]);
  });

/**
 * Runs the commands in order, whether or not they fail, and returns the lines of their errors.
 * A deletion goes on only once a command has shown it, through `letDeletionEnd`.
 */
async function runSteps(
  steps: readonly string[],
  letDeletionEnd?: () => Promise<unknown>,
): Promise<string[]> {
  const errors: string[] = [];
  let hasWaited = false;
  for (const line of steps) {
    const { stdout, stderr } = await shell(line);
    const isLookAtNothing =
      /^kubectl \S+ \S+ get /.test(line) && /NotFound|No resources/.test(stderr);
    if (line.startsWith('kubectl') && !isLookAtNothing) errors.push(...(stderr.match(/.+/g) ?? []));
    if (!TERMINATING.test(stdout)) continue;
    hasWaited = true;
    await letDeletionEnd?.();
    await soon(async () => expect((await shell(line)).stdout).not.toMatch(TERMINATING));
    await volumesSettle();
  }
  expect(hasWaited).toBe(letDeletionEnd !== undefined);
  return errors;
}

/** Runs the commands after `create` again, until they show each claim on its volume and the ready workloads. */
async function expectCheckPasses(
  steps: readonly string[],
  volumes: Record<string, string>,
  workloads: readonly string[] = [],
): Promise<void> {
  const checks = steps.slice(steps.findIndex((line) => line.includes(' create -f ')) + 1);
  await soon(async () => {
    const { stdout } = await shell(checks.join('\n'));
    for (const [claim, volume] of Object.entries(volumes)) {
      expect(stdout).toMatch(new RegExp(`${claim} +Bound +${volume} `));
    }
    for (const name of workloads) expect(stdout).toMatch(new RegExp(`${name} +([1-9])/\\1 `));
  });
}

const alreadyExists = (name: string): unknown =>
  expect.stringMatching(new RegExp(`AlreadyExists.*"${name}" already exists$`));

const notFound = (name: string): unknown => expect.stringMatching(`NotFound.*"${name}"`);

const noVolumes: unknown = expect.stringContaining('no name was specified');

const refused: unknown = expect.stringContaining('the server rejected our request');

async function contents(namespace: string): Promise<object[]> {
  return (await read(`${UNCHANGED} -n ${namespace}`))
    .filter(({ metadata }) => metadata.name !== 'kube-root-ca.crt')
    .map(({ kind, metadata: { name, labels }, data, spec }) => {
      const isHeadless = spec?.['clusterIP'] === 'None';
      const addresses = isHeadless ? {} : { clusterIP: undefined, clusterIPs: undefined };
      return { kind, name, labels, data, spec: { ...spec, ...addresses } };
    });
}

const policies = async () =>
  byName(await read('pv'), ({ spec }) => spec?.['persistentVolumeReclaimPolicy']);

const suspensions = async () =>
  byName(await read('jobs,cronjobs -n depot'), ({ spec }) => spec?.['suspend']);

/** Once a volume is bound and has Retain, nothing deletes it any more. */
async function expectDataKept(namespace: string, volumes: Record<string, string>): Promise<void> {
  await soon(async () => {
    const claims = await read(`pvc -n ${namespace}`);
    const bound = claims.filter(({ status }) => status.phase === 'Bound');
    expect(byName(bound, ({ spec }) => spec?.['volumeName'])).toEqual(volumes);
  });
  const policy = await policies();
  for (const name of Object.values(volumes)) {
    expect(policy[name]).toBe('Retain');
    expect(readFileSync(fileOf(dir, name), 'utf8')).toBe(name);
  }
  await kubectl(`rollout status deploy,sts -n ${namespace}`);
}

async function expectNoJobRuns(): Promise<void> {
  expect(await suspensions()).toEqual({ seed: true, sweep: true, report: true });
  await kubectl('wait job/seed -n depot --for=condition=Suspended --timeout=300s');
  expect(await read('pods -n depot -l job-name')).toEqual([]);
}

/** Upgrades with the guide's command, or with another flag in it. Returns the chart's settings. */
async function upgrade(version: string, flag?: string): Promise<object | undefined> {
  writeChart(dir, version);
  await follow('upgrade till', (line) => line.replace(/--server-side\S+/, (own) => flag ?? own));
  expect(await kubectl('get deploy till -n depot -o jsonpath={..image}')).toBe(`till:${version}`);
  return byName(await read('cm -n depot'), ({ data }) => data)['till'];
}

/** An earlier recovery set Retain, which would hide a missing step. */
const endangerDisks = (): Promise<string> =>
  kubectl('patch pv disk-a disk-b disk-c -p {"spec":{"persistentVolumeReclaimPolicy":"Delete"}}');

/** Leaves a claim that a Pod still uses, in a StatefulSet that deletes the claims of removed Pods. */
async function startDeletingClaim(): Promise<void> {
  await endangerDisks();
  const spec = { persistentVolumeClaimRetentionPolicy: { whenScaled: 'Delete' } };
  await kubectl(`patch sts ledger -n depot -p ${JSON.stringify({ spec })}`);
  await kubectl('delete pvc data-ledger-0 -n depot --wait=false');
}

/** The namespace terminates until the returned function is called, as with Pods that are slow to stop. */
async function startDeletingNamespace(): Promise<() => Promise<string>> {
  const setFinalizers = (finalizers: string[] | null): Promise<string> =>
    kubectl(
      `patch pod ledger-0 ledger-1 -n depot -p ${JSON.stringify({ metadata: { finalizers } })}`,
    );
  await setFinalizers(['example.com/slow']);
  await kubectl('delete namespace depot --wait=false');
  return () => setFinalizers(null);
}

/** Deletes a custom resource that owns a claim. Only a finished Pod keeps that claim terminating. */
async function deleteStore(): Promise<void> {
  await kubectl('create -n vault -f -', vault(dir));
  const uid = await kubectl('get store orders -n vault -o jsonpath={.metadata.uid}');
  const ownerReferences = [{ apiVersion: 'example.com/v1', kind: 'Store', name: 'orders', uid }];
  await kubectl(
    `patch pvc tables -n vault -p ${JSON.stringify({ metadata: { ownerReferences } })}`,
  );
  await soon(async () => expect(await phases('pods -n vault')).toEqual({ dump: 'Running' }));
  await kubectl('patch pod dump -n vault --subresource=status -p {"status":{"phase":"Succeeded"}}');
  await kubectl('delete store orders -n vault');
  await soon(async () => expect(await kubectl('get pvc -n vault')).toContain('Terminating'));
}

/** Also shows that a volume's files really can be lost here. They come back from the storage's backup. */
async function loseAndRestoreDisk(volume: string): Promise<void> {
  await soon(async () => expect(await phases('pv')).not.toHaveProperty(volume));
  expect(existsSync(fileOf(dir, volume))).toBe(false);
  fillDisk(dir, volume);
}

const POD_SECURITY = 'pod-security.kubernetes.io/enforce';

/** Waits until the controller has filled the token Secret of `depot`. */
async function storedToken(): Promise<string> {
  const readToken = (): Promise<string> =>
    kubectl('get secret pipeline -n depot -o jsonpath={.data.token}');
  await soon(async () => expect(await readToken()).not.toBe(''));
  return atob(await readToken());
}

async function isAccepted(token: string): Promise<boolean> {
  const review = { apiVersion: 'authentication.k8s.io/v1', kind: 'TokenReview', spec: { token } };
  const output = '-o jsonpath={.status.authenticated}';
  return (await kubectl(`create -f - ${output}`, JSON.stringify(review))) === 'true';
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
    // Early, since the garbage collector looks for new resources only every 30 s.
    await kubectl('create -f -', storeDefinition);
    for (const volume of Object.values({ ...DEPOT_VOLUMES, ...SHOP_VOLUMES, ...VAULT_VOLUMES })) {
      fillDisk(dir, volume);
    }
    await kubectl('create -n shop -f -', shop(dir));
    await kubectl('create -n depot -f -', depot(dir));
    writeChart(dir, '1.0.0');
    const { code, stderr } = await shell('helm install till ./till -n depot');
    expect(code, stderr).toBe(0);

    // As if an operator had made the Secret. The recovered owner has another uid.
    const uid = await kubectl('get sts ledger -n depot -o jsonpath={.metadata.uid}');
    const ownerReferences = [{ apiVersion: 'apps/v1', kind: 'StatefulSet', name: 'ledger', uid }];
    await kubectl(
      `patch secret login -n depot -p ${JSON.stringify({ metadata: { ownerReferences } })}`,
    );

    await soon(async () => {
      expect(Object.values(await phases('pods -A'))).toEqual(Array(8).fill('Running'));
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
    const printed = printedCommands(await follow('recover deployment web'));
    const steps = printed.map((line) => line.replace('FILE', 'web.yaml'));
    expect(await runSteps(steps)).toEqual([noVolumes, notFound('disk-d'), notFound('disk-d')]);
    await expectCheckPasses(steps, SHOP_VOLUMES, ['web']);
    await expectDataKept('shop', SHOP_VOLUMES);
    expect(await contents('shop')).toEqual(shopBefore);
  });

  it('reads the backup with resources, usage, serve and history', async () => {
    expect(await follow('etcd-list resources')).toMatch(/^persistentvolumes +3 /m);
    expect(await follow('etcd-list usage')).toContain('snapshot intact');
    expect(await follow('etcd-list serve')).toMatch(/^cart +1\/1/m);
    expect(await follow('etcd-list history')).toMatch(/changed +shop\/settings .* data\.mode/);
  });

  it('finds a changed value and a missing object between a backup and the cluster', async () => {
    await kubectl('set image deploy/cart -n shop *=cart:changed');
    await kubectl('rollout status deploy/cart -n shop');
    await follow('> old.yaml');
    const { stdout: changes } = await shell(guideCommand('diff old.yaml'));
    expect(changes).toMatch(/^> .*image: cart:changed$/m);
    expect(changes.split('\n').length, changes).toBeLessThan(20);

    await kubectl('delete deploy cart -n shop');
    await follow('> now.txt');
    expect((await shell(guideCommand('grep -vxFf'))).stdout).toBe('shop/cart\n');
    const { steps } = await summarize('deployment cart -n shop --snapshot nightly.db');
    expect(await runSteps(steps)).toEqual([]);
  });

  it('waits for a Deployment that is still terminating, by the summary', async () => {
    const setFinalizers = (finalizers: string[] | null): Promise<string> =>
      kubectl(`patch deploy cart -n shop -p ${JSON.stringify({ metadata: { finalizers } })}`);
    await setFinalizers(['example.com/slow']);
    await kubectl('delete deploy cart -n shop --wait=false');
    const { steps } = await summarize('deployment cart -n shop --snapshot nightly.db');
    expect(await runSteps(steps, () => setFinalizers(null))).toEqual([]);
    await expectCheckPasses(steps, {}, ['cart']);
  });

  it('names both volumes of a claim that was made again, and loses neither', async () => {
    await kubectl('delete deploy/web pvc/uploads -n shop');
    fillDisk(dir, 'disk-e');
    await kubectl('create -n shop -f -', newUploads(dir));
    await soon(async () => {
      expect(await phases('pv')).toMatchObject({ 'disk-d': 'Released', 'disk-e': 'Bound' });
    });
    await save('again.db');
    const { steps, keepDisks } = await summarize('deployment web -n shop --snapshot again.db', 1);
    expect(keepDisks.at(-1)).toMatch(/(disk-[de].*){2}Retain/);
    expect(await runSteps(steps)).toContainEqual(alreadyExists('uploads'));
    await expectDataKept('shop', { uploads: 'disk-e' });
    expect(existsSync(fileOf(dir, 'disk-d'))).toBe(true);
  });

  it('changes no volume if the namespace has none', async () => {
    const elsewhere = commands[0]!.replace('depot', 'default');
    expect((await shell(elsewhere)).stderr).toContain('no name was specified');
    expect(await policies()).toMatchObject({ 'disk-a': 'Delete', 'disk-b': 'Delete' });
  });

  it.each([
    ['guide', () => Promise.resolve(guideSteps)],
    ['summary', async () => (await summarize('-n depot --snapshot nightly.db')).steps],
  ])('recovers a claim that is still terminating, by the %s', async (_, findSteps) => {
    const otherUids = (): Promise<string> =>
      kubectl('get pv disk-a disk-c -o jsonpath={..claimRef.uid}');
    const before = await otherUids();
    await startDeletingClaim();
    const steps = await findSteps();
    const errors = await runSteps(steps, () => follow(STOP_LEDGER));
    const exists = /AlreadyExists|"front".*port is already allocated/;
    expect(errors.filter((line) => !exists.test(line))).toEqual([refused, refused]);
    await follow('scale statefulset ledger');
    await expectCheckPasses(steps, DEPOT_VOLUMES, ['front', 'till', 'ledger']);
    await expectDataKept('depot', DEPOT_VOLUMES);
    expect(await otherUids()).toBe(before);
    expect(await contents('depot')).toEqual(depotBefore);
  });

  it('recovers a namespace that is still terminating, by the guide', async () => {
    await endangerDisks();
    const errors = await runSteps(guideSteps, await startDeletingNamespace());
    expect(errors.toSorted()).toEqual(Object.values(DEPOT_VOLUMES).map(alreadyExists));
    await expectDataKept('depot', DEPOT_VOLUMES);
    await expectNoJobRuns();
    expect(await contents('depot')).toEqual(depotBefore);
  });

  it('upgrades the recovered release, and later upgrades need no flag', async () => {
    await expect(upgrade('2.0.0', '')).rejects.toThrow('conflict with "kubectl-create"');
    expect(await upgrade('2.0.0')).toEqual({ version: '2.0.0' });
    expect(await upgrade('3.0.0', '')).toEqual({ version: '3.0.0' });
  });

  it("loses Retain and suspend only where the upgrade's chart sets them", async () => {
    expect(await policies()).toMatchObject({ 'disk-a': 'Delete', 'disk-b': 'Retain' });
    expect(await suspensions()).toEqual({ seed: true, sweep: true, report: false, migrate: false });
  });

  it('recovers a terminating namespace by the summary, although one volume is gone', async () => {
    await endangerDisks();
    await kubectl('delete deploy/front pvc/files -n depot');
    await loseAndRestoreDisk('disk-a');
    const letDeletionEnd = await startDeletingNamespace();
    const { steps, keepDisks } = await summarize('-n depot --snapshot nightly.db');
    expect(keepDisks.at(-1)).toMatch(/ patch (pv\/disk-[abc] ){3}.*Retain/);
    expect((await runSteps(steps, letDeletionEnd)).toSorted()).toEqual([
      alreadyExists('disk-b'),
      alreadyExists('disk-c'),
      notFound('disk-a'),
      notFound('disk-a'),
    ]);
    await expectDataKept('depot', DEPOT_VOLUMES);
    expect(await contents('depot')).toEqual(depotBefore);
  });

  it('keeps the files of a claim whose custom resource was deleted, by the summaries', async () => {
    await deleteStore();
    await save('store.db');
    const store = await summarize('stores orders -n vault --snapshot store.db', 1);
    expect(await runSteps(store.steps, () => kubectl('delete pod dump -n vault'))).toEqual([]);
    expect(await kubectl('get stores -n vault -o name')).toBe('store.example.com/orders\n');
    expect(await policies()).toMatchObject({ 'disk-f': 'Retain' });

    const forClaim = /(?<=^ +etcd-list recover ).* tables .*(?= > )/m.exec(store.text);
    expect(forClaim, store.text).not.toBeNull();
    const { steps } = await summarize(forClaim![0].replace(' --show-secrets', ''));
    expect(await runSteps(steps)).toEqual([alreadyExists('disk-f')]);
    await expectCheckPasses(steps, VAULT_VOLUMES);
    await expectDataKept('vault', VAULT_VOLUMES);
  });

  it('loses no file of two namespaces that are deleted at once, by the summary of one', async () => {
    const inBoth = (run: (name: string) => Promise<unknown>): Promise<unknown> =>
      Promise.all(['north', 'south'].map(run));
    await inBoth(async (name) => {
      fillDisk(dir, `disk-${name}`);
      await kubectl(`create -n ${name} -f -`, branch(dir, name));
      await soon(async () => expect(await phases(`pods -n ${name}`)).toEqual({ slow: 'Running' }));
    });
    await kubectl('delete namespace north south --wait=false');
    await save('both.db');
    const { text, steps, keepDisks } = await summarize('-n north --snapshot both.db');
    const others = /(?<=which were being deleted: ).*/.exec(text)?.[0].split(', ') ?? [];
    const repeated = others.map((name) => keepDisks[0]!.replace("'north'", `'${name}'`));
    const letDeletionEnd = (): Promise<unknown> =>
      inBoth(async (name) => {
        await kubectl(`patch pod slow -n ${name} -p {"metadata":{"finalizers":null}}`);
        await soon(async () => expect(await phases('namespaces')).not.toHaveProperty(name));
      });
    const all = [...keepDisks, ...repeated, ...steps.slice(keepDisks.length)];
    expect(await runSteps(all, letDeletionEnd)).toEqual([alreadyExists('disk-north')]);
    await expectCheckPasses(steps, { orders: 'disk-north' });
    expect(await phases('pv')).toMatchObject({ 'disk-south': 'Released' });
    expect(await policies()).toMatchObject({ 'disk-north': 'Retain', 'disk-south': 'Retain' });
    for (const volume of ['disk-north', 'disk-south']) {
      expect(readFileSync(fileOf(dir, volume), 'utf8')).toBe(volume);
    }
  });

  describe('a namespace that a colleague has created again', () => {
    let oldToken: string;
    let oldPort: string;
    const frontPort = (): Promise<string> =>
      kubectl('get service front -n depot -o jsonpath={..nodePort}');
    const security = async () =>
      byName(await read('namespaces'), ({ metadata }) => metadata.labels?.[POD_SECURITY])['depot'];

    beforeAll(async () => {
      await kubectl('create -n depot -f -', clerkToken);
      [oldToken, oldPort] = [await storedToken(), await frontPort()];
      await save('depot.db');
      await follow('patch pv -p');
      await kubectl('delete namespace depot');
      await volumesSettle();
      await kubectl('create namespace depot');
      await kubectl(`create service nodeport rival -n shop --tcp=80 --node-port=${oldPort}`);
    });

    it('needs an older snapshot once etcd has compacted', async () => {
      const { stdout } = await shell('etcdctl get none -w json');
      const { header } = JSON.parse(stdout) as { header: { revision: number } };
      expect(await shell(`etcdctl compact ${header.revision} --physical`)).toMatchObject({
        code: 0,
      });
      await save('late.db');
      const { text } = await summarize('-n depot --snapshot late.db');
      const time = await kubectl('get namespace depot -o jsonpath={.metadata.creationTimestamp}');
      expect(text.replaceAll(/\s+/g, ' ')).toContain(
        `may need an older backup. The newest objects were created at: ${time.replace('T', ' ').replace('Z', ' UTC')}: namespace/depot`,
      );
    });

    it('gets its labels back and nothing else, unless one has a new value', async () => {
      expect(await follow('recover -n depot')).toContain('tokens stop working: secret/pipeline');
      await kubectl(`label namespace depot owner=colleague ${POD_SECURITY}=restricted`);
      await expect(follow(RESTORE_LABELS)).rejects.toThrow('conflict');
      expect(await security()).toBe('restricted');
      await kubectl(`label namespace depot ${POD_SECURITY}-`);
      expect(await follow(RESTORE_LABELS)).toBe('namespace/depot serverside-applied\n');
      expect(await security()).toBe('baseline');
      expect(await kubectl('get namespaces -l owner=colleague -o name')).toBe('namespace/depot\n');
    });

    it('gets its Service back on a new port, and the other Service keeps the old one', async () => {
      const steps = guideSteps.slice(guideSteps.indexOf(guideCommand('recover -n depot')) + 1);
      const unexpected = async (lines: string[]): Promise<string[]> =>
        (await runSteps(lines)).filter((line) => !line.includes('AlreadyExists'));
      expect(await unexpected(steps)).toEqual([
        expect.stringContaining('port is already allocated'),
      ]);
      await expect(follow(FIND_SERVICE)).rejects.toThrow('NotFound');
      const file = join(dir, 'depot.yaml');
      writeFileSync(
        file,
        readFileSync(file, 'utf8').replace(`nodePort: ${oldPort}`, 'nodePort: 0'),
      );
      expect(await unexpected([guideCommand('create -f depot.yaml')])).toEqual([]);
      expect(await frontPort()).not.toBe(oldPort);
      expect(await kubectl('get service rival -n shop -o jsonpath={..nodePort}')).toBe(oldPort);
      await expectDataKept('depot', DEPOT_VOLUMES);
    });

    it('gets a new token in its Secret, and the old one is refused', async () => {
      expect(await isAccepted(await storedToken())).toBe(true);
      expect(await isAccepted(oldToken)).toBe(false);
    });
  });

  it('recovers into a second cluster by the summary, and the old one deletes no file', async () => {
    await endangerDisks();
    const { text, steps, keepDisks } = await summarize('-n depot --snapshot nightly.db');
    expect(text).toMatch(/old\s+(cluster|one)/);
    const old = cluster;
    cluster = await startLiveCluster();
    onTestFinished(() => old.stop());

    // In the wrong context, step 1 fails with the errors that the summary names.
    const errors = await runSteps(keepDisks);
    expect(errors).toEqual([noVolumes, ...Array<unknown>(3).fill(notFound('disk-[abc]'))]);
    expect(text).toMatch(/no\s+name\s+was\s+specified/);

    for (const line of keepDisks) expect((await shell(line, old)).stderr).toBe('');
    await old.kubectl(['delete', 'deploy,sts', '--all', '-n', 'depot']);
    expect(await runSteps(steps.slice(keepDisks.length))).toEqual(
      Array<unknown>(3).fill(notFound('disk-[abc]')),
    );
    await expectCheckPasses(steps, DEPOT_VOLUMES, ['front', 'till', 'ledger']);

    await old.kubectl(['delete', 'namespace', 'depot', '--wait=false']);
    await soon(async () => {
      const { stdout } = await shell('kubectl get pv disk-a disk-b disk-c', old);
      expect(stdout.match(/ Retain +Released /g)).toHaveLength(3);
    });
    await expectDataKept('depot', DEPOT_VOLUMES);
    await expectNoJobRuns();
    expect(await contents('depot')).toEqual(depotBefore);
  });

  it('keeps a removed setting with --force-conflicts, as the guide warns', async () => {
    expect(await upgrade('2.0.0', '--force-conflicts')).toEqual({ version: '2.0.0', debug: 'all' });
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
