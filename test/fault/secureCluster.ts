/** Three etcd members with TLS and authentication, each behind a fault proxy. */
import { readFileSync } from 'node:fs';
import { request } from 'node:https';
import { startEtcd, type EtcdVersion, type RunningEtcd } from '#test/etcd/etcdServer';
import { makeCertificates } from '#test/network/certificates';
import { startFaultProxy, type FaultProxy } from '#test/network/faultProxy';
import { reservePorts } from '#test/network/ports';
import { waitFor } from '#test/waitFor';

export interface Member {
  readonly etcd: RunningEtcd;
  readonly proxy: FaultProxy;
}

export interface SecureCluster {
  readonly members: readonly Member[];
  readonly password: string;
  /** The CA certificate's file. */
  readonly ca: string;
  /** Calls etcd's HTTP gateway as `root`, for methods that `EtcdWriter` lacks. */
  ask(member: RunningEtcd, call: string, body?: object): Promise<Record<string, unknown>>;
  leader(): Promise<Member>;
  stop(): Promise<void>;
}

function post(url: string, ca: Buffer, body: object, token?: string): Promise<string> {
  return new Promise((resolve, reject) => {
    const headers = token === undefined ? {} : { authorization: token };
    const asked = request(url, { method: 'POST', ca, headers, timeout: 5_000 }, (answer) => {
      const parts: Buffer[] = [];
      answer.on('data', (part: Buffer) => parts.push(part));
      answer.on('end', () => {
        const text = Buffer.concat(parts).toString();
        if (answer.statusCode === 200) resolve(text);
        else reject(new Error(text));
      });
    });
    asked.on('timeout', () => asked.destroy(new Error(`${url} did not answer`)));
    asked.on('error', reject);
    asked.end(JSON.stringify(body));
  });
}

export async function startSecureCluster(version: EtcdVersion): Promise<SecureCluster> {
  const certificates = makeCertificates();
  const password = 'open sesame';
  const peers = (await reservePorts(3)).map((port) => `http://127.0.0.1:${port}`);
  const initial = peers.map((peer, i) => `m${i}=${peer}`).join(',');
  const etcds = await Promise.all(
    peers.map((peer, i) =>
      startEtcd(version, {
        tls: { certificates, mode: 'server' },
        ...(i === 0 && { auth: { rootPassword: password } }),
        extraArgs: [
          `--name=m${i}`,
          `--listen-peer-urls=${peer}`,
          `--initial-advertise-peer-urls=${peer}`,
          `--initial-cluster=${initial}`,
          // Three members on one machine need longer timeouts than a single one.
          ...['--heartbeat-interval=50', '--election-timeout=500'],
          // Tokens expire in the middle of a list.
          '--auth-token-ttl=1',
        ],
      }),
    ),
  );
  const proxies = await Promise.all(etcds.map(({ endpoint }) => startFaultProxy(endpoint)));
  const members = etcds.map((etcd, i) => ({ etcd, proxy: proxies[i]! }));
  const ca = readFileSync(certificates.ca);

  const ask: SecureCluster['ask'] = async ({ url }, call, body = {}) => {
    const login = await post(`${url}/v3/auth/authenticate`, ca, { name: 'root', password });
    const { token } = JSON.parse(login) as { token: string };
    const answer = await post(`${url}/v3/${call}`, ca, body, token);
    return JSON.parse(answer) as Record<string, unknown>;
  };
  const isLeader = async ({ etcd }: Member): Promise<boolean> => {
    const status = await ask(etcd, 'maintenance/status').catch(() => undefined);
    const header = status?.['header'] as { member_id: string } | undefined;
    return header !== undefined && header.member_id === status?.['leader'];
  };
  return {
    members,
    password,
    ca: certificates.ca,
    ask,
    leader: () =>
      waitFor(
        async () => {
          const led = await Promise.all(members.map(isLeader));
          return members[led.indexOf(true)];
        },
        { what: 'a leader' },
      ),
    stop: async () => {
      await Promise.all(proxies.map((proxy) => proxy.close()));
      await Promise.all(etcds.map((etcd) => etcd.stop()));
      certificates.remove();
    },
  };
}
