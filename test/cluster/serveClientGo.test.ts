/** client-go's pager and informer, on the API server and on `serve`. */
import { spawn } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import {
  afterAll,
  afterEach,
  beforeAll,
  beforeEach,
  describe,
  expect,
  it,
  onTestFinished,
} from 'vitest';
import { requireOrSkip } from '#test/requireOrSkip';
import { findGoClient } from '../programs/oracle/binary.mjs';
import { clusterUnderTest } from './cluster';
import { runClient } from './kubectl';
import { startServing, type Serving } from './startServe';
import type { Cluster } from './setup';
import { compactAndSave } from './snapshot';
import { COMPACTED_TO } from './sourceRequests';

const under = await clusterUnderTest();
const client = findGoClient();
const isMissing =
  under === undefined || requireOrSkip('client-go', client, 'see node test/programs/get.mjs');

const PATH = '/api/v1/namespaces/press-2/configmaps';
const SELECTION = ['press-2', 'shelf=top'];
const NAMES = ['a', 'b', 'c', 'd', 'e'];

/** Resolves when it has synced. The requests and changes keep growing. */
async function startInformer({ api }: Cluster, streams: boolean) {
  const env = { KUBECONFIG: api.kubeconfig };
  const mode = streams ? 'streaming-informer' : 'informer';
  const child = spawn(client!, [mode, ...SELECTION], { env, stdio: ['pipe', 'pipe', 'inherit'] });
  onTestFinished(() => void child.kill('SIGKILL'));
  const requests: string[] = [];
  const changes: string[] = [];
  createInterface(child.stdout).on('line', (line) =>
    (line.startsWith('GET') ? requests : changes).push(line),
  );
  await expect.poll(() => changes).toContain('synced');
  // An informer hands over a streamed list in any order.
  return { initial: changes.splice(0).sort(), requests, changes };
}

describe.skipIf(isMissing)('with serve, client-go', () => {
  if (under === undefined) return;
  const { cluster, api } = under;
  let ours: Serving;

  async function write(method: 'POST' | 'PUT', name: string, shelf: string): Promise<void> {
    const body = { metadata: { name, labels: { shelf } }, data: { method } };
    const { status } = await api.send(
      method,
      method === 'PUT' ? `${PATH}/${name}` : PATH,
      {},
      body,
    );
    expect(status).toBeLessThan(300);
  }

  beforeAll(async () => {
    ours = await startServing(cluster);
  });

  beforeEach(async () => {
    await write('POST', 'below', 'bottom');
    for (const name of NAMES) await write('POST', name, 'top');
    // A consistent list waits for the watch cache, which an informer reads.
    await api.get(PATH);
  });

  afterEach(() => api.send('DELETE', `${PATH}?labelSelector=shelf`));

  afterAll(async () => {
    api.close();
    await ours.stop();
  });

  it('pages through the same objects', async () => {
    const { stdout, stderr } = await runClient(client!, ours.cluster, ['pager', ...SELECTION]);
    const theirs = await runClient(client!, cluster, ['pager', ...SELECTION]);
    expect(stderr).toBe('');
    expect(stdout.match(/^GET list/gm)).toHaveLength(3);
    expect(stdout.match(/^item .*/gm)).toEqual(theirs.stdout.match(/^item .*/gm));
  });

  it.each([
    ['a streamed list', true, ['GET stream']],
    ['a plain list', false, ['GET list', 'GET watch']],
  ])('syncs from %s, and follows the same changes', async (_, streams, requests) => {
    const snapshot = join(cluster.certificates.dir, 'informer.db');
    await compactAndSave(cluster, COMPACTED_TO, snapshot);
    const backup = await startServing(cluster, { snapshot });
    onTestFinished(backup.stop);
    const theirs = await startInformer(cluster, streams);
    const live = await startInformer(ours.cluster, streams);
    const saved = await startInformer(backup.cluster, streams);

    await write('POST', 'f', 'top');
    await write('POST', 'g', 'bottom');
    await write('PUT', 'a', 'top');
    await write('PUT', 'b', 'bottom');
    await write('PUT', 'below', 'top');
    await api.send('DELETE', `${PATH}/c`);

    await expect.poll(() => theirs.changes).toHaveLength(5);
    expect(theirs.initial).toHaveLength(NAMES.length + 1);
    await expect.poll(() => live).toEqual({ ...theirs, requests });
    await expect.poll(() => saved).toEqual({ ...theirs, requests, changes: [] });
  });
});
