/** What `get`, `run`, `compare` and `explain` say about the user's API server, from the data in its etcd. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { utf8 } from '#common/cluster/bytes';
import { startDemoEtcd, type DemoEtcdOptions } from '#engine/sources/demo/demoEtcd';
import { describeManifest } from '#engine/sources/describe/describeManifest';
import { kineMissing, startKine } from '#test/etcd/kineServer';
import { startOldKine } from '#test/etcd/oldKine';
import { runCommand } from '#test/processes/inProcess';
import { tempFolder } from '#test/tempFolder';

const EDGE = 'pods -n yard -l tier=edge';
const COMPACTED = 'compact_rev_key';
const STARTED = { 'ranges/servicenodeports': {} };
const EVENT = {
  'events/shop/a.1': {
    apiVersion: 'v1',
    kind: 'Event',
    metadata: { name: 'a.1', namespace: 'shop' },
  },
};

function serverPod(name: string, version: string, ...flags: string[]) {
  const args = ['--etcd-servers=https://main.test', ...flags];
  const spec = { containers: [{ image: `kube-apiserver:${version}`, args }] };
  const metadata = { name: `kube-apiserver-${name}`, namespace: 'kube-system' };
  return {
    [`pods/kube-system/${metadata.name}`]: { apiVersion: 'v1', kind: 'Pod', metadata, spec },
  };
}

function node(kubeletVersion: string) {
  const status = { nodeInfo: { kubeletVersion } };
  return { 'minions/a': { apiVersion: 'v1', kind: 'Node', metadata: { name: 'a' }, status } };
}

async function startMember(options: DemoEtcdOptions) {
  const etcd = await startDemoEtcd(options);
  onTestFinished(() => etcd.stop());
  return etcd;
}

/**
 * Starts an etcd with 100 Pods, of which the first 12 match, and returns a way to run commands on it.
 * `members` has its options, and then those of further endpoints.
 */
async function etcdWith(
  others: Readonly<Record<string, object | string>>,
  members: readonly DemoEtcdOptions[] = [],
) {
  const [first = {}, ...further] = members;
  const etcd = await startMember(first);
  const endpoints = [etcd, ...(await Promise.all(further.map(startMember)))].map(
    ({ endpoint }) => endpoint,
  );
  const put = (path: string, value: object | string) =>
    etcd.store.put(
      utf8(path === COMPACTED ? path : `/registry/${path}`),
      utf8(typeof value === 'string' ? value : JSON.stringify(value)),
    );
  for (let n = 100; n < 200; n++) {
    const labels = { tier: n < 112 ? 'edge' : 'core' };
    const metadata = { name: `p${n}`, namespace: 'yard', labels };
    put(`pods/yard/p${n}`, { apiVersion: 'v1', kind: 'Pod', metadata });
  }
  for (const [path, value] of Object.entries(others)) put(path, value);

  return async (line: string, input = ''): Promise<string> => {
    const args = [...line.split(' '), `--endpoints=${endpoints.join(',')}`];
    const { code, stdout, stderr } = await runCommand(args, { input });
    expect(code, stderr).toBe(0);
    return (stdout + stderr).replaceAll(/\s+/g, ' ');
  };
}

it('counts later pages from where the pages of our run ended', async () => {
  const run = await etcdWith(serverPod('a', 'v1.33.6'));
  // The second page starts after 10 keys, and its doubling pages read the other 90.
  expect(await run(`get ${EDGE} --chunk-size=10`)).toContain(
    'Your API server (Kubernetes 1.33, default settings) would read 90 keys from etcd in 4 requests, and scan 100 Pods in its watch cache. This run, as a server without a watch cache, read 100 keys from etcd in 5 requests.',
  );
});

it.each([
  ['at or before', '1', 'settings) would read no keys from etcd'],
  ['after', '999999', 'otherwise it would read 90 keys from etcd'],
])(
  'says who serves later pages on 1.34 if etcd was compacted %s the last write',
  async (_, compacted, said) => {
    const run = await etcdWith({ ...serverPod('a', 'v1.34.3'), [COMPACTED]: compacted });
    expect(await run(`get ${EDGE} --chunk-size=10`)).toContain(said);
  },
);

it('says who serves resourceVersion=0, and that only a cache ignores its limit', async () => {
  const run = await etcdWith({ ...serverPod('a', 'v1.34.3'), ...EVENT });
  const anyRevision = '-A --limit=5 --resource-version=0';
  expect(await run(`get pods ${anyRevision}`)).toContain(
    'the watch cache of your API server ignores the limit',
  );

  const events = await run(`get events ${anyRevision}`);
  expect(events).toContain('since it has no watch cache for Events');
  expect(events).not.toMatch(/ignores the limit|from its watch cache/);
});

it('takes the oldest of several API servers, and says that they differ', async () => {
  const pods = {
    ...serverPod('a', 'v1.34.3'),
    ...serverPod('b', 'v1.33.10'),
    ...serverPod('c', 'v1.33.9'),
  };
  const run = await etcdWith(pods);
  expect(await run(`get ${EDGE}`)).toContain(
    'Your API servers differ, from 1.33 to 1.34.3. This answer is for the oldest.',
  );
});

it('gives each version that differs if none is stored', async () => {
  const run = await etcdWith({ ...STARTED, ...EVENT });
  expect(await run(`get ${EDGE} --limit=10`)).toContain(
    '(unknown version, default settings): before 1.31, it would read 10 keys from etcd in 1 request; since 1.31, it would read no keys from etcd, and scan 11 to 100 Pods in its watch cache.',
  );
  expect(await run('get events -A')).toContain('since it has no watch cache for Events.');
});

it.each([
  ['v1.29.4', 'before 1.31,', 'or later'],
  ['v1.32.1-k3s1', 'Kubernetes 1.32 or later', 'before 1.31'],
  ['v1.35.0', 'Kubernetes 1.35 or later', '1.33'],
])("rules out the versions before a kubelet's %s", async (kubelet, said, notSaid) => {
  const run = await etcdWith({ ...STARTED, ...node(kubelet) });
  const text = await run(`get ${EDGE} --chunk-size=10`);
  expect(text).toContain(said);
  expect(text).not.toContain(notSaid);
});

it("takes a Node's version and the Pod's flags if the image has only a digest", async () => {
  const digest = `kube-apiserver@sha256:${'0a'.repeat(32)}`;
  const pod = JSON.stringify(
    serverPod('a', 'TAG', '--etcd-servers-overrides=/events#https://e.test'),
  );
  const stored = JSON.parse(pod.replace('kube-apiserver:TAG', digest)) as Record<string, object>;
  const run = await etcdWith({ ...stored, ...node('v1.33.2') });
  expect(await run(`get ${EDGE}`)).toContain('1.33 or later');
  expect(await run('get events -A')).toContain('another etcd, at https://e.test');
});

const OLD_MEMBER = { version: '3.5.12', rangeStream: false };
const SILENT_MEMBER = { onCall: () => new Promise<void>(() => undefined) };

it.each([
  [`get ${EDGE}`, ''],
  [`compare ${EDGE} --limit=10 --yes`, ''],
  ['run -', `kubectl get ${EDGE}\n`],
])('knows in `%s` that an old etcd serves the list itself', async (line, input) => {
  const run = await etcdWith(serverPod('a', 'v1.33.6'), [OLD_MEMBER]);
  expect(await run(line, input)).toContain('since etcd is too old for its watch cache');
});

it('neither waits for a silent member, nor warns of it', async () => {
  const run = await etcdWith(serverPod('a', 'v1.33.6'), [OLD_MEMBER, SILENT_MEMBER]);
  const text = await run(`get ${EDGE} --command-timeout=1h`);
  expect(text).toContain('since etcd is too old for its watch cache');
  expect(text).not.toMatch(/warning|127\.0\.0\.1/);
});

it('prefers the version that the user gave', async () => {
  const run = await etcdWith(serverPod('a', 'v1.34.3'));
  const file = `kubectl get ${EDGE}\nkubectl get pods\n`;
  const text = await run('run - --kubernetes-version=1.30', file);
  expect(text).toContain(
    'For Kubernetes 1.30 (from --kubernetes-version), assuming default settings:',
  );
  expect(text).toContain('Most keys read from etcd: line 1, pods, 100 keys read, 12 rows returned');
  expect(text).toContain('no pods found in namespace default');
});

it.each([
  ['a prefix', 'get /registry/pods/yard/'],
  ['a search', 'get pods -A --contains edge'],
  ['a JSON receipt', 'get pods -A --receipt=json'],
  ['one object', 'get pods p100 -n yard'],
])('names no server for %s', async (_, line) => {
  const run = await etcdWith(serverPod('a', 'v1.34.3'));
  expect(await run(line)).not.toContain('API server');
});

it('names no server for an etcd that none has used, even if it has a Node', async () => {
  const run = await etcdWith(node('v1.34.3'));
  expect(await run(`get ${EDGE}`)).not.toContain('API server');
});

it('names the other etcd of a resource, and never calls its list empty or small', async () => {
  const overrides = '/events#https://u:secret@a.test;https://b.test,/pods#https://main.test';
  const run = await etcdWith(serverPod('a', 'v1.34.3', `--etcd-servers-overrides=${overrides}`));
  for (const line of ['get events', 'get events.events.k8s.io', 'explain events --measure']) {
    const text = await run(`${line} -A`);
    expect(text).toContain('another etcd, at https://a.test, https://b.test ');
    expect(text).not.toMatch(/ found|is small|secret/);
  }
  expect(await run('get pods -A')).not.toContain('another etcd');
});

it("keeps explain's count if an override may name this etcd by another address", async () => {
  const flag = '--etcd-servers-overrides=/pods#https://alias.test';
  const run = await etcdWith(serverPod('a', 'v1.34.3', flag));
  const text = await run('explain pods -n yard --measure');
  expect(text).toContain('a count of 100 objects');
  expect(text).toContain('(--etcd-servers-overrides)');
});

it.each([
  ['https://localhost:2379', false],
  ['https://[::1]:2379/', false],
  ['https://10.0.0.1:2379', false],
  ['https://10.0.0.2:2379', true],
  ['https://localhost:2381', true],
])('beside the main etcd at 127.0.0.1:2379, takes %s for another one: %s', (url, isOther) => {
  const args = [
    '--advertise-address=10.0.0.1',
    '--etcd-servers=https://127.0.0.1:2379',
    `--etcd-servers-overrides=/events#${url}`,
  ];
  const pod = { apiVersion: 'v1', kind: 'Pod', spec: { containers: [{ args }] } };
  expect(describeManifest(JSON.stringify(pod)).otherEtcds !== undefined).toBe(isOther);
});

it('counts a resource in the etcd that the manifest names for it, but not in the main one', async () => {
  const stored = serverPod('a', 'v1.34.3', '--etcd-servers-overrides=/pods#https://pods.test');
  const manifest = join(tempFolder(), 'kube-apiserver.yaml');
  writeFileSync(manifest, JSON.stringify(Object.values(stored)[0]));
  const flags = `--from-manifest=${manifest} --insecure-transport`;

  const onItsEtcd = await etcdWith({});
  expect(await onItsEtcd(`explain pods -A --measure ${flags}`)).toContain('scan 100 Pods');
  expect(await onItsEtcd(`get pods -A ${flags}`)).toContain('scan 100 Pods');

  const onMainEtcd = await etcdWith(STARTED);
  expect(await onMainEtcd(`get pods -A ${flags}`)).toContain('keeps this resource in another etcd');
});

it.each([
  ['Kubernetes 1.34,', serverPod('a', 'v1.34.3')],
  ['Kubernetes 1.32 or later', node('v1.32.1+k3s1')],
])('finds %s on kine without reading all Pods of kube-system', async (said, stored) => {
  const [oldServer] = Object.values(serverPod('a', 'v1.30.1'));
  const objects = { ...STARTED, ...stored, 'pods/kube-system/other-server': oldServer };
  const kine = await startOldKine(
    '0.13.19',
    Object.entries(objects).map(([path, value]) => [
      `/registry/${path}`,
      utf8(JSON.stringify(value)),
    ]),
  );
  onTestFinished(() => kine.stop());

  const { stderr } = await runCommand(['get', 'pods', '-n=yard', `--endpoints=${kine.endpoint}`]);
  expect(stderr).toContain(said);
  const ofSystem = kine.answered.filter(({ key }) => Buffer.from(key).includes('kube-system'));
  expect(ofSystem.map(({ limit }) => limit)).toEqual([10n]);
});

it.skipIf(kineMissing())(
  'reads few Pods for the version after a list that kine streamed',
  async () => {
    const kine = await startKine();
    onTestFinished(() => kine.stop());
    const objects: Record<string, object> = { ...STARTED, ...node('v1.32.1+k3s1') };
    for (let n = 0; n < 20; n++) {
      objects[`pods/kube-system/cilium-${n}`] = { text: 'x'.repeat(10_000) };
    }
    for (const [path, value] of Object.entries(objects)) {
      await kine.writer.put(`/registry/${path}`, JSON.stringify(value));
    }

    // All of kube-system would exceed the budget, and leave the version unknown.
    const args = ['get', 'nodes', '--byte-budget=100kB', `--endpoints=${kine.url}`];
    const { stderr } = await runCommand(args);
    expect(stderr).toContain('read as a stream');
    expect(stderr).toContain('Kubernetes 1.32 or later');
  },
);

it('says that a comparison measured our own runs', async () => {
  const run = await etcdWith(serverPod('a', 'v1.34.3'));
  expect(await run(`compare ${EDGE} --limit=10 --yes`)).toContain(
    'These figures are of our own runs. Your API server (Kubernetes 1.34, default settings) would read no keys from etcd, and scan its watch cache.',
  );
});

it.each([12, 100])('takes none of %i encrypted objects for a non-match', async (count) => {
  const encrypted = Array.from(
    { length: count },
    (_, n) => [`pods/yard/p${100 + n}`, 'k8s:enc:aescbc:v1:key1:0123456789abcdef'] as const,
  );
  const run = await etcdWith(Object.fromEntries(encrypted));
  const { cost } = JSON.parse(await run(`explain ${EDGE} --measure -o json`)) as {
    cost: { sent: { objects?: { high: number } } };
  };
  expect(cost.sent.objects?.high ?? Infinity).toBeGreaterThanOrEqual(12);
});
