/** Commands that ask the API server of a kubectl context. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { afterAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import { runCommand } from '../cli/inProcess';
import { startClient } from '../lsp/client';
import { clusterUnderTest } from './cluster';
import { etcdList } from './etcdList';
import { kubectlOutput } from './kubectl';

const under = await clusterUnderTest();

const ROLES =
  '/apis/rbac.authorization.k8s.io/v1/clusterroles?labelSelector=%21kubernetes.io%2Fbootstrapping';

/** A script that runs this kubectl. From its second call on, it first lists the events four times. */
const listingKubectl = (kubectl: string): string => `#!/bin/sh
set -e
if [ -e "$0.called" ]; then
  for i in 1 2 3 4; do '${kubectl}' --context=test get --raw /api/v1/events > /dev/null; done
fi
: > "$0.called"
exec '${kubectl}' "$@"
`;

describe.skipIf(under === undefined)('--context', () => {
  if (under === undefined) return;
  const { cluster, api } = under;
  afterAll(() => {
    api.close();
  });
  const PATH = [dirname(cluster.kubectl), process.env['PATH']].join(delimiter);
  const env = { PATH, HOME: cluster.certificates.dir, KUBECONFIG: cluster.api.kubeconfig };
  const run = (...args: string[]) => runCommand(args, { env });

  it('ranks the lists that came in between', async () => {
    const folder = mkdtempSync(join(tmpdir(), 'etcd-list-kubectl-'));
    onTestFinished(() => {
      rmSync(folder, { recursive: true });
    });
    writeFileSync(join(folder, 'kubectl'), listingKubectl(cluster.kubectl), { mode: 0o755 });
    const args = ['metrics', '--context', 'test', '--interval', '1ms', '-o', 'json'];
    const { code, stdout } = await runCommand(args, {
      env: { ...env, PATH: [folder, PATH].join(delimiter) },
    });
    expect(code).toBe(0);
    const { etcd } = JSON.parse(stdout) as { etcd: { resource: string; lists: number }[] };
    const events = etcd.find(({ resource }) => resource === 'events');
    expect(events?.lists).toBeGreaterThan(3);
  });

  it('shows the resources that the API server counts', async () => {
    const { code, stdout } = await run('usage', '--context', 'test', '--top=0', '-o', 'json');
    expect(code).toBe(0);
    const { resources } = JSON.parse(stdout) as { resources: { resource: string }[] };
    // The server counts once a minute, so the figures may still be 0.
    expect(resources.map(({ resource }) => resource)).toContain(
      'clusterroles.rbac.authorization.k8s.io',
    );
  });

  it('lists through the API server, and shows what the server counted', async () => {
    const args = ['get', 'clusterroles', '-l', '!kubernetes.io/bootstrapping', '--limit=1'];
    const { code, stdout, stderr } = await run(...args, '--context=test', '-o', 'name');
    expect(code).toBe(0);
    const same = await kubectlOutput(cluster, ['get', '--raw', `${ROLES}&limit=1`]);
    const { items } = JSON.parse(same) as { items: { metadata: { name: string } }[] };
    expect(stdout).toBe(`clusterrole.rbac.authorization.k8s.io/${items[0]?.metadata.name}\n`);
    expect(stderr).toMatch(/evaluated : 1 returned {3}from the watch cache/);
    expect(stderr).toContain('next page:');
  });

  it('counts what a list of etcd costs, as the receipt of a direct read does', async () => {
    const args = ['get', 'events', '-A', '--chunk-size=0', '-o', 'name'];
    const through = await run(...args, '--context=test');
    const direct = await etcdList(cluster, args);
    expect(through.stdout).toBe(direct.stdout);
    const counts = /\d+ fetched : \d+ evaluated : \d+ returned/;
    expect(counts.exec(through.stderr)?.[0]).toBe(counts.exec(direct.stderr)?.[0]);
  });

  it('gives VS Code the contexts, a list with the cost of a direct read, and the metrics', async () => {
    for (const [name, value] of Object.entries(env)) vi.stubEnv(name, value);
    onTestFinished(() => void vi.unstubAllEnvs());
    const client = await startClient();
    onTestFinished(() => client.stop());
    const context = 'test';
    expect(await client.request('etcdList/contexts', null)).toContain(context);
    const { text } = await client.request('etcdList/contextList', {
      context,
      resource: 'events',
      namespace: '',
      labelSelector: '',
      fieldSelector: '',
      limit: 1,
      continueToken: '',
    });
    const direct = await etcdList(cluster, ['get', 'events', '-A', '--limit=1', '-o', 'name']);
    expect(text).toContain(direct.stdout.trim().split('/')[1]);
    const counts = /\d+ fetched : \d+ evaluated : \d+ returned/.exec(direct.stderr)?.[0];
    // Other tests may list events at the same time; the text then says so.
    expect(text).toMatch(
      new RegExp(`etcd: ${counts?.replaceAll(' :', ',')}, in 1 request|Includes \\d+ other`),
    );
    const { tables } = await client.request('etcdList/contextMetrics', { context, seconds: 0 });
    expect(tables[0]?.rows.map(({ resource }) => resource)).toContain('events');
  });

  it('says what kubectl says when it fails', async () => {
    const { code, stderr } = await run('usage', '--context', 'nowhere');
    expect(code).toBe(1);
    expect(stderr).toContain('context "nowhere" does not exist');
  });
});
