/** Deletes objects on a real control plane, and recovers them with the commands of docs/backups.md. */
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect } from 'vitest';
import { compactAndSave } from '../cluster/snapshot';
import { dist } from '../support/programs';
import { soon } from './installedApp';
import type { LiveCluster } from './liveCluster';

interface Stored {
  readonly metadata: { readonly uid: string; readonly labels?: object };
  readonly data?: object;
  readonly spec?: object;
}

const DELETED = 'cm/settings secret/db deployment/web';

const SETUP = [
  'create namespace shop',
  'create deployment cart --image=cart:1.4',
  'create deployment web --image=web:2.0 --replicas=2',
  'create configmap settings --from-literal=mode=safe',
  'create secret generic db --from-literal=user=shop --from-literal=password=first',
  'label cm settings app=web',
  'patch cm settings -p {"data":{"mode":"fast"}}',
  'patch secret db -p {"stringData":{"password":"second"}}',
  'rollout status deployment',
];

const content = ({ metadata, data, spec }: Stored) => ({ labels: metadata.labels, data, spec });

/** Runs a line of the guide in a shell, and returns its standard output. */
async function runLine(cluster: LiveCluster, line: string): Promise<string> {
  const script = line
    .replace(/^etcd-list/, '"$NODE" "$CLI"')
    .replace('--context prod', '--context test');
  const env = { ...cluster.env, NODE: process.execPath, CLI: join(dist, 'cli/main.js') };
  return (await promisify(execFile)('sh', ['-c', script], { cwd: cluster.dir, env })).stdout;
}

export async function followBackupGuide(cluster: LiveCluster): Promise<void> {
  const guide = readFileSync(join(import.meta.dirname, '../../docs/backups.md'), 'utf8');
  const commands: string[] = guide.match(/(?<=^\$ ).*/gm) ?? [];
  const commandWith = (text: string) => commands.find((line) => line.includes(text))!;
  const kubectl = (line: string, input?: string) =>
    cluster.kubectl(['-n', 'shop', ...line.split(' ')], input);
  const read = async (what: string) =>
    (JSON.parse(await kubectl(`get ${what} -o json`)) as { items: Stored[] }).items;

  /** Looks up the revision as the guide's first step says, in place of the example's. */
  async function run(line: string): Promise<string> {
    const resource = /get (\w+) .*--revision/.exec(line)?.[1];
    if (!resource) return runLine(cluster, line);
    const table = await runLine(cluster, commandWith('--deleted').replace(' cm ', ` ${resource} `));
    const [, revision] = /deleted +shop\/\S+ +(\d+)/.exec(table)!;
    return runLine(cluster, line.replace(/--revision=\d+/, `--revision=${revision}`));
  }

  for (const line of SETUP) await kubectl(line);
  const before = await read(DELETED);
  const [owned] = await read('replicasets -l app=web');
  await kubectl(`delete ${DELETED}`);
  await soon(async () => expect(await read('replicasets,pods -l app=web')).toEqual([]));
  await compactAndSave(cluster, 1, join(cluster.dir, 'shop.db'));

  const masked = await run(commandWith('--show-secrets').replace(/--show-secrets.*/, ''));
  await expect(kubectl('create -f -', masked)).rejects.toThrow('illegal base64');

  const outputs: string[] = [];
  for (const line of commands) outputs.push(await run(line));
  expect(outputs.join('')).toMatch(/^cart +1\/1/m);
  expect(outputs.join('')).toMatch(/changed +shop\/settings .* data\.mode/);
  expect(guide).toContain(`${commands.at(-1)}\n${outputs.at(-1)}\`\`\``);
  const after = await read(DELETED);
  expect(after.map(content)).toEqual(before.map(content));
  expect(after[0]!.metadata.uid).not.toBe(before[0]!.metadata.uid);
  await kubectl('rollout status deployment/web');

  // A second try overwrites nothing.
  await kubectl('patch cm settings -p {"data":{"mode":"newer"}}');
  await expect(run(commandWith('create -f'))).rejects.toThrow('AlreadyExists');
  expect(await kubectl('get cm settings -o jsonpath={.data.mode}')).toBe('newer');

  // The old owner is gone, although a Deployment has its name again.
  const orphan = { ...owned, metadata: { ...owned!.metadata, name: 'orphan' } };
  await kubectl('create -f -', JSON.stringify(orphan));
  await soon(() => expect(kubectl('get replicaset orphan')).rejects.toThrow('NotFound'));
}
