/** Starts an etcd of several members, or adds members to a running one. */
import { onTestFinished } from 'vitest';
import { startEtcd, type RunningEtcd } from '#test/etcd/etcdServer';
import { reservePort, reservePorts } from '#test/network/ports';
import { waitFor } from '#test/waitFor';

interface Members {
  readonly members: readonly { readonly name: string; readonly peerURLs: readonly string[] }[];
}

/** Calls etcd's HTTP gateway, for methods that `EtcdWriter` lacks. */
export async function askGateway<T>(url: string, call: string, body: object = {}): Promise<T> {
  const answer = await fetch(`${url}/v3/${call}`, { method: 'POST', body: JSON.stringify(body) });
  if (!answer.ok) throw new Error(await answer.text());
  return (await answer.json()) as T;
}

/** Three members that know each other, in the order of their endpoints. They stop with the test. */
export async function startCluster(
  version: RunningEtcd['version'],
  ...flags: string[]
): Promise<RunningEtcd[]> {
  const ports = await reservePorts(3);
  const urls = ports.map((port) => `http://127.0.0.1:${String(port)}`);
  const all = urls.map((url, i) => `m${String(i)}=${url}`).join(',');
  const members = await Promise.all(
    urls.map((url, i) =>
      startEtcd(version, {
        extraArgs: [
          '--heartbeat-interval=50',
          '--election-timeout=500',
          `--name=m${String(i)}`,
          `--listen-peer-urls=${url}`,
          `--initial-advertise-peer-urls=${url}`,
          `--initial-cluster=${all}`,
          ...flags,
        ],
      }),
    ),
  );
  for (const member of members) onTestFinished(() => member.stop());
  return members;
}

/** Starts another member of this etcd's cluster. */
export async function joinEtcd(
  { url, version }: Pick<RunningEtcd, 'url' | 'version'>,
  { name, isLearner = false }: { readonly name: string; readonly isLearner?: boolean },
): Promise<RunningEtcd> {
  const decided = async (): Promise<boolean> =>
    !(await (await fetch(`${url}/version`)).text()).includes('not_decided');
  await waitFor(decided, { timeoutMs: 30_000, what: 'the version of the cluster' });
  const { members } = await askGateway<Members>(url, 'cluster/member/list');
  const port = await reservePort();
  const peer = `http://127.0.0.1:${port}`;
  // etcd refuses a new member until the previous one has been connected for a while.
  await waitFor(
    () => askGateway<object>(url, 'cluster/member/add', { peerURLs: [peer], isLearner }),
    {
      timeoutMs: 30_000,
      what: 'a cluster that takes a member',
    },
  );
  const others = members.map((member) => `${member.name}=${member.peerURLs[0] ?? ''}`);
  return startEtcd(version, {
    extraArgs: [
      `--name=${name}`,
      `--listen-peer-urls=${peer}`,
      `--initial-advertise-peer-urls=${peer}`,
      `--initial-cluster=${[...others, `${name}=${peer}`].join(',')}`,
      '--initial-cluster-state=existing',
    ],
  });
}
