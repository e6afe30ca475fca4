import { afterAll, afterEach, beforeAll, expect, it, vi } from 'vitest';
import { runApp } from '#cli/app';
import { utf8 } from '#common/cluster/bytes';
import { startDemoEtcd, type DemoEtcd } from '#engine/sources/demo/demoEtcd';
import { readStoredIndex } from '#engine/sources/sample/storedIndex';
import { runCommand } from '#test/processes/inProcess';
import { longDialTimeout } from '#test/processes/longDialTimeout';
import { keptContext } from '../support';

vi.mock('#engine/sources/sample/storedIndex', { spy: true });

let etcd: DemoEtcd;

beforeAll(async () => {
  // A busy machine must not run into the limit for the read.
  vi.spyOn(AbortSignal, 'timeout').mockImplementation(() => new AbortController().signal);
  etcd = await startDemoEtcd();
  const labels = { deployment: 'kiln', ready: 'true' };
  const metadata = { name: 'kiln-0', namespace: 'shop', labels };
  const pod = JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata });
  etcd.store.put(utf8('/registry/pods/shop/kiln-0'), utf8(pod));
});

afterEach(() => vi.mocked(readStoredIndex).mockClear());
afterAll(() => etcd.stop());

async function get(isTTY: boolean, ...args: string[]): Promise<string[]> {
  const { context, notes } = keptContext({ env: longDialTimeout });
  const outputs = { rows: { ...context.rows, isTTY }, notes: { ...context.notes, isTTY: true } };
  const argv = ['get', 'pods', '--endpoints', etcd.endpoint, ...args];
  expect(await runApp(argv, { ...context, ...outputs }, '0')).toBe(0);
  return notes.filter((text) => text.startsWith('note:'));
}

it.each([
  [
    'deploymentconfig=kiln',
    'No Pod in shop has the label deploymentconfig. Did you mean deployment?',
  ],
  ['deployment=klin', 'No Pod in shop has deployment=klin. Did you mean kiln?'],
  ['accelerated=true', 'This selector matches none of 1 Pod in shop.'],
])('says why -l %s finds nothing', async (selector, why) => {
  expect(await get(true, '-n', 'shop', '-l', selector)).toEqual([`note: ${why}`]);
});

it('blames no label if the namespace is empty, or a field selector drops the objects', async () => {
  expect(await get(true, '-n', 'other', '-l', 'deployment=klin')).toEqual([
    'note: The namespace other has no Pods at all.',
  ]);
  const byName = '--field-selector=metadata.name=a';
  expect(await get(true, '-l', 'deployment=kiln', byName)).toEqual([]);
});

it('reads only a sample of more than 1,000 Events', async () => {
  for (let i = 0; i < 1001; i++) {
    const event = { apiVersion: 'v1', kind: 'Event', metadata: { name: `e${i}`, namespace: 'a' } };
    etcd.store.put(utf8(`/registry/events/a/e${i}`), utf8(JSON.stringify(event)));
  }

  const args = ['get', 'events', '-na', '-lteam', '--verbose', '--endpoints', etcd.endpoint];
  expect((await runCommand(args)).stderr).toContain('Only 1,000 of 1,001 Events were checked');
});

it('reads no more for a script, or if the list has rows', async () => {
  await get(false, '-l', 'deployment=klin');
  await get(true, '-l', 'deployment=kiln');
  expect(readStoredIndex).not.toHaveBeenCalled();
});

it('succeeds, and says so, if the labels cannot be read', async () => {
  vi.mocked(readStoredIndex).mockRejectedValueOnce(new Error('etcd is gone'));
  expect(await get(true, '-l', 'deployment=klin')).toEqual([
    expect.stringContaining('the stored labels could not be read'),
  ]);
  expect(readStoredIndex).toHaveBeenCalledOnce();
});
