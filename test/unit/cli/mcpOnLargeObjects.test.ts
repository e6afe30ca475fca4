/** What the tools for an assistant make etcd send of large objects. */
import { afterAll, beforeAll, expect, it } from 'vitest';
import { startDemoEtcd, type DemoEtcd } from '#engine/sources/demo/demoEtcd';
import { startRecordingProxy } from '#test/etcd/recordingProxy';
import { object } from '#test/objects/kubeObjects';
import { longDialTimeout } from '#test/processes/longDialTimeout';
import { callTool } from '../../fault/sweep/command';
import { put } from '../../fault/sweep/etcdCluster';

const MB = 1_000_000;
let etcd: DemoEtcd;

beforeAll(async () => {
  etcd = await startDemoEtcd();

  // Pages of 1 to 128 keys have the small Pods. The next has 51 MB, so nobody decodes it.
  const large = Buffer.alloc(MB / 5);
  for (let i = 100; i < 355; i++) put(etcd.store, 'pods', object('v1 Pod', `p${i}`));
  for (let i = 0; i < 256; i++) etcd.store.put(Buffer.from(`/registry/pods/zoo/${i}`), large);

  for (let i = 100; i < 400; i++) {
    const data = { note: 'x'.repeat(i < 125 ? 1 : MB / 4) };
    put(etcd.store, 'configmaps', { ...object('v1 ConfigMap', `c${i}`), data });
  }

  // Near the largest size, and with a history that invites more reads.
  for (let i = 100; i < 185; i++) {
    for (let write = 0; write < (i < 180 ? 1 : 10); write++) {
      const note = String(write).repeat(i < 125 ? 1 : MB);
      put(etcd.store, 'podtemplates', { ...object('v1 PodTemplate', `s${i}`), note });
    }
  }
});
afterAll(() => etcd.stop());

async function call(name: 'run_list' | 'usage', input: object) {
  const proxy = await startRecordingProxy(etcd.endpoint);
  const given = { resource: 'configmaps', ...input };
  const flags = [`--endpoints=${proxy.endpoint}`];
  const { answer, messages } = await callTool(flags, name, given, { env: longDialTimeout });
  const bytes = proxy.calls.flatMap(({ replyLengths }) => replyLengths).reduce((a, b) => a + b, 0);
  await proxy.close();
  return { shown: answer + messages, mb: bytes / MB };
}

it.each<[string, 'run_list' | 'usage', object, RegExp, number]>([
  [
    'refuses a large page',
    'run_list',
    { limit: 500 },
    /would read about .* Set the limit to \d\d,/,
    10,
  ],
  ['reads a page that fits', 'run_list', { limit: 30 }, /c129/, 12],
  ['takes no sample for a few objects', 'run_list', { limit: 10 }, /c109/, 0.1],
  [
    'stops before a page passes the bound',
    'run_list',
    { limit: 1, labelSelector: 'a=b' },
    /stopped after/,
    50,
  ],
  [
    'counts a refused page, and asks for no other',
    'run_list',
    { resource: 'pods', limit: 1, labelSelector: 'a=b' },
    /stopped after 50\.\d MB/,
    52,
  ],
  ['samples a large resource', 'usage', {}, /configmaps/, 50],
  [
    'counts the sample and the history too',
    'usage',
    { resource: 'podtemplates' },
    /podtemplates has 85 objects/,
    50,
  ],
])('%s (%s)', async (_, name, input, expected, mostMb) => {
  const { shown, mb } = await call(name, input);
  expect(shown).toMatch(expected);
  expect(mb).toBeLessThan(mostMb);
});
