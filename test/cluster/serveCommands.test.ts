/** Real kubectl and Helm, on the API server and on a snapshot of its etcd. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, inject, it } from 'vitest';
import { requireOrSkip } from '#test/requireOrSkip';
import { findHelm, newestHelm } from '../helm/helm.mjs';
import { kubectlOutput, runClient, type KubectlRan } from './kubectl';
import { COMMANDS, FAILING_COMMANDS, REFUSED_COMMANDS } from './serveCommands';
import { startServing, type Serving } from './startServe';
import type { Cluster } from './setup';
import { compactAndSave } from './snapshot';
import { COMPACTED_TO, PASSWORD } from './sourceRequests';

const cluster = inject('cluster');
const helm = findHelm(newestHelm);
const isMissing =
  cluster === undefined || requireOrSkip('Helm', helm, 'see node test/programs/get.mjs');

const labels = { app: 'shop' };
const workload = (kind: string, metadata: object, tag: string): string =>
  JSON.stringify({
    apiVersion: 'apps/v1',
    kind,
    metadata,
    spec: {
      selector: { matchLabels: labels },
      template: {
        metadata: { labels },
        spec: { containers: [{ name: 'app', image: `registry.example/shop:${tag}` }] },
      },
    },
  });

const CHART = {
  'Chart.yaml': 'apiVersion: v2\nname: shop\nversion: 1.0.0\n',
  'values.yaml': 'tag: first\n',
  'templates/NOTES.txt': 'The shop runs {{ .Values.tag }}.\n',
  'templates/deployment.yaml': workload('Deployment', { name: 'shop' }, '{{ .Values.tag }}'),
};

function run(on: Cluster, command: string, ...more: string[]): Promise<KubectlRan> {
  const [program, ...args] = command.split(' ');
  return runClient(program === 'helm' ? helm! : on.kubectl, on, [...args, ...more]);
}

/** Installs and upgrades a release. No controller runs here, so this also writes its ReplicaSet. */
async function installShop(on: Cluster): Promise<void> {
  const chart = join(on.certificates.dir, 'shop');
  mkdirSync(join(chart, 'templates'), { recursive: true });
  for (const [name, text] of Object.entries(CHART)) writeFileSync(join(chart, name), text);
  for (const verb of ['install', 'upgrade --set tag=second']) {
    const { code, stderr } = await run(
      on,
      `helm ${verb} -n press-2 --disable-openapi-validation shop`,
      chart,
    );
    expect(code, stderr).toBe(0);
  }
  const { stdout: uid } = await run(
    on,
    'kubectl get deploy shop -n press-2 -o jsonpath={.metadata.uid}',
  );
  const metadata = {
    name: 'shop-1',
    labels,
    annotations: { 'deployment.kubernetes.io/revision': '1' },
    ownerReferences: [
      { apiVersion: 'apps/v1', kind: 'Deployment', name: 'shop', uid, controller: true },
    ],
  };
  await kubectlOutput(
    on,
    ['create', '-n', 'press-2', '-f', '-'],
    workload('ReplicaSet', metadata, 'first'),
  );
}

/** An age's length also changes the width of its column. */
function withoutAges(result: KubectlRan): KubectlRan {
  const stdout = result.stdout.replace(/(?<=^|\s)(?:\d+[mhdy])?(?:\d+[shdy]|\d\d?m)\b/g, 'AGE');
  return { ...result, stdout: stdout.replace(/(?<=\S) {2,}/g, '  ') };
}

/** These print Go maps, whose order is random. */
const UNORDERED = /^(?:kubectl describe|helm status) /;

function comparable(command: string, result: KubectlRan): object {
  const lines = withoutAges(result).stdout.split('\n');
  return { ...result, stdout: UNORDERED.test(command) ? lines.sort() : lines };
}

describe.skipIf(isMissing)('on a served snapshot', () => {
  if (cluster === undefined) return;
  const snapshot = join(cluster.certificates.dir, 'served.db');
  let ours: Serving;
  let withoutSecrets: Serving;

  beforeAll(async () => {
    await installShop(cluster);
    await compactAndSave(cluster, COMPACTED_TO, snapshot);
    ours = await startServing(cluster, { snapshot });
    withoutSecrets = await startServing(cluster, { snapshot, showSecrets: false });
  });

  afterAll(async () => {
    await run(cluster, 'helm uninstall shop -n press-2');
    await run(cluster, 'kubectl delete rs shop-1 -n press-2');
    await Promise.all([ours.stop(), withoutSecrets.stop()]);
  });

  it.each([...COMMANDS, ...FAILING_COMMANDS])('%s prints the same', async (command) => {
    const [own, theirs] = await Promise.all([run(ours.cluster, command), run(cluster, command)]);
    expect(theirs.code, theirs.stderr).toBe(FAILING_COMMANDS.includes(command) ? 1 : 0);
    expect(comparable(command, own)).toEqual(comparable(command, theirs));
  });

  it('kubectl prints the same objects of a deprecated version, with another warning', async () => {
    const command = 'kubectl get presses.v1beta1.press.example.com -o yaml';
    const [own, theirs] = await Promise.all([run(ours.cluster, command), run(cluster, command)]);
    expect(own.stdout).toBe(theirs.stdout);
    expect(own.stderr).toContain('is stored as press.example.com/v1,');
  });

  it('kubectl prints the same table of Secrets without --show-secrets', async () => {
    const table = async (on: Cluster) => withoutAges(await run(on, 'kubectl get secrets -A'));
    expect(await table(withoutSecrets.cluster)).toEqual(await table(cluster));
  });

  it.each(REFUSED_COMMANDS)('%s says why it is refused', async (command, reason) => {
    const { code, stdout, stderr } = await run(withoutSecrets.cluster, command);
    expect(stderr).toContain(reason);
    expect(stdout + stderr).not.toMatch(PASSWORD);
    expect(code).toBe(1);
  });
});
