/** Three etcd members with TLS, as kubeadm sets them up. Any of them can be cut off from the others. */
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { connect, createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { startEtcd, type EtcdVersion, type RunningEtcd } from '#test/etcd/etcdServer';
import { makeCertificates } from '#test/network/certificates';
import { reservePort, reservePorts } from '#test/network/ports';
import { waitFor } from '#test/waitFor';

export const QUOTA_BYTES = 8_000_000;

/** A row of `etcdctl endpoint status`. */
export interface EtcdctlStatus {
  readonly endpoint: string;
  readonly version: string;
  readonly sizeBytes: number;
  readonly role: 'leader' | 'follower' | 'no leader';
  readonly term: number;
  readonly errors: readonly string[];
}

interface EtcdctlJson {
  readonly Endpoint: string;
  readonly Status: {
    readonly header: { readonly member_id: number };
    readonly version: string;
    readonly dbSize: number;
    readonly leader?: number;
    readonly raftTerm: number;
    readonly errors?: string[];
  };
}

function toStatus({ Endpoint, Status }: EtcdctlJson): EtcdctlStatus {
  const { header, version, dbSize, leader, raftTerm, errors = [] } = Status;
  const withLeader = leader === header.member_id ? 'leader' : 'follower';
  const role = leader ? withLeader : 'no leader';
  const endpoint = new URL(Endpoint).host;
  return { endpoint, version, sizeBytes: dbSize, role, term: raftTerm, errors };
}

/** Relays the members' traffic with each other. Each request names its sender's URL in a header. */
async function startPeerNetwork() {
  const ports = await reservePorts(6);
  const [relayPorts, listenPorts] = [ports.slice(0, 3), ports.slice(3)];
  const urls = relayPorts.map((port) => `http://127.0.0.1:${port}`);
  const links = new Map<Socket, number[]>();
  let isolated: number | undefined;

  const relay = (socket: Socket, to: number): void => {
    const ends = [to];
    links.set(socket, ends);
    socket.on('error', () => undefined).on('close', () => links.delete(socket));
    const target = connect(listenPorts[to]!, '127.0.0.1').on('error', () => undefined);
    target.on('close', () => socket.destroy()).pipe(socket);
    socket.on('close', () => target.destroy());
    socket.on('data', (bytes: Buffer) => {
      const sender = /^x-peerurls: (\S+)/im.exec(bytes.toString('latin1', 0, 1000))?.[1];
      if (sender !== undefined) ends[1] = urls.indexOf(sender);
      if (ends.some((end) => end === isolated)) socket.destroy();
      else target.write(bytes);
    });
  };
  for (const [to, port] of relayPorts.entries()) {
    const server = createServer((socket) => relay(socket, to)).listen(port, '127.0.0.1');
    await once(server, 'listening');
    onTestFinished(() => void server.close());
  }

  const isolate = (member: number | undefined): void => {
    isolated = member;
    for (const [socket, ends] of links) if (ends.some((end) => end === member)) socket.destroy();
  };
  return { urls, listenPorts, isolate };
}

/** Starts the members, which stop with the test. A long election timeout keeps a busy machine from causing elections. */
export async function startThreeMembers(versions: readonly EtcdVersion[], electionMs = 2000) {
  const certificates = makeCertificates();
  onTestFinished(() => certificates.remove());
  const { ca, clientCert: cert, clientKey: key } = certificates;
  const network = await startPeerNetwork();
  const members = await Promise.all(
    versions.map(async (version, i) => {
      const member = await startEtcd(version, {
        tls: { certificates, mode: 'mutual' },
        quotaBytes: QUOTA_BYTES,
        extraArgs: [
          `--name=m${i}`,
          `--listen-peer-urls=http://127.0.0.1:${network.listenPorts[i]}`,
          `--initial-advertise-peer-urls=${network.urls[i]}`,
          `--initial-cluster=${network.urls.map((url, j) => `m${j}=${url}`).join(',')}`,
          `--heartbeat-interval=${electionMs / 10}`,
          `--election-timeout=${electionMs}`,
          // The size of the database then follows each write at once.
          '--backend-batch-limit=1',
        ],
      });
      onTestFinished(() => member.stop());
      return member;
    }),
  );

  /** Resolves with the output, even if some endpoints fail. */
  const etcdctl = (asked: readonly RunningEtcd[], ...args: string[]): Promise<string> => {
    const endpoints = asked.map(({ url }) => url).join(',');
    const flags = [`--endpoints=${endpoints}`, `--cacert=${ca}`, `--cert=${cert}`, `--key=${key}`];
    return new Promise((resolve) => {
      execFile('etcdctl', [...flags, ...args], (_error, stdout) => resolve(stdout));
    });
  };

  /** Starts one more etcd with the same certificates. Without flags, it is a cluster of its own. */
  const startOther = async (...extraArgs: string[]): Promise<RunningEtcd> => {
    const other = await startEtcd('3.6', { tls: { certificates, mode: 'mutual' }, extraArgs });
    onTestFinished(() => other.stop());
    return other;
  };

  return {
    members,
    startOther,

    async addLearner(): Promise<RunningEtcd> {
      const peer = `http://127.0.0.1:${await reservePort()}`;

      // etcd refuses a new member until the others have been connected for a while.
      const args = ['member', 'add', 'learner', '--learner', `--peer-urls=${peer}`];
      await waitFor(async () => (await etcdctl(members, ...args)).includes('added'));
      const peers = [...network.urls.map((url, i) => `m${i}=${url}`), `learner=${peer}`];
      return startOther(
        '--name=learner',
        `--listen-peer-urls=${peer}`,
        `--initial-advertise-peer-urls=${peer}`,
        `--initial-cluster=${peers.join(',')}`,
        '--initial-cluster-state=existing',
      );
    },
    tls: { ca, cert, key },
    etcdctl,
    cutOff: (member: RunningEtcd) => network.isolate(members.indexOf(member)),
    heal: () => network.isolate(undefined),

    /** The members that answer `etcdctl endpoint status`. `--cluster` needs a member with a quorum. */
    async status(asked: RunningEtcd, ...flags: string[]): Promise<EtcdctlStatus[]> {
      const args = ['endpoint', 'status', '-w', 'json', '--command-timeout=3s', ...flags];
      const rows = JSON.parse((await etcdctl([asked], ...args)) || 'null') as EtcdctlJson[] | null;
      return (rows ?? []).map(toStatus);
    },

    /** Writes the manifest of the API server on a member's node, which names only that member. */
    manifestOf({ url }: RunningEtcd): string {
      const flags = [`servers=${url}`, `cafile=${ca}`, `certfile=${cert}`, `keyfile=${key}`];
      const command = ['kube-apiserver', ...flags.map((flag) => `--etcd-${flag}`)];
      const pod = { apiVersion: 'v1', kind: 'Pod', spec: { containers: [{ command }] } };
      const file = join(certificates.dir, `kube-apiserver-${new URL(url).port}.yaml`);
      writeFileSync(file, JSON.stringify(pod));
      return file;
    },
  };
}

export type ThreeMembers = Awaited<ReturnType<typeof startThreeMembers>>;
