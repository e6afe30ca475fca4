/** Runs kube-apiserver on a test etcd, and provides a client for it. */
import { spawn, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, mkdirSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { Agent, request } from 'node:https';
import { join, resolve } from 'node:path';
import type { Certificates } from '#test/network/certificates';
import { reservePort } from '#test/network/ports';
import { waitFor } from '#test/waitFor';

export interface ApiServerOptions {
  readonly binary: string;
  /** `https://127.0.0.1:port` of an etcd that asks for client certificates. */
  readonly etcdUrl: string;
  readonly certificates: Certificates;
  /** More flags; they replace those of the same name. */
  readonly flags?: readonly string[];
}

/** How to reach a running API server. Plain data, so that it can be handed to test files. */
export interface ApiAddress {
  readonly port: number;
  readonly kubeconfig: string;
  readonly caFile: string;
}

export interface ApiServer extends ApiAddress {
  readonly stop: () => Promise<void>;
}

const TOKEN = 'token-of-the-tests';
/** May read every resource, but not `/metrics`. */
const READER_TOKEN = 'token-of-a-reader';
export const logDir = resolve(import.meta.dirname, '../../build/etcd-logs');

/** As kubeadm sets them, without a service account controller that pods would have to wait for. */
function serverFlags(port: number, { etcdUrl, certificates }: ApiServerOptions): string[] {
  const { ca, serverCert, serverKey, clientCert, clientKey, dir } = certificates;
  return [
    `--etcd-servers=${etcdUrl}`,
    `--etcd-cafile=${ca}`,
    `--etcd-certfile=${clientCert}`,
    `--etcd-keyfile=${clientKey}`,
    '--bind-address=127.0.0.1',
    `--secure-port=${port}`,
    // Kubernetes accepts no loopback address here. This one is reserved for documentation.
    '--advertise-address=203.0.113.10',
    `--tls-cert-file=${serverCert}`,
    `--tls-private-key-file=${serverKey}`,
    `--token-auth-file=${join(dir, 'tokens.csv')}`,
    '--authorization-mode=Node,RBAC',
    '--disable-admission-plugins=ServiceAccount',
    '--service-account-issuer=https://kubernetes.default.svc.cluster.local',
    `--service-account-signing-key-file=${serverKey}`,
    `--service-account-key-file=${serverCert}`,
    '--service-cluster-ip-range=10.96.0.0/16',
    '--profiling=false',
  ];
}

function withFlags(flags: readonly string[], more: readonly string[]): string[] {
  const nameOf = (flag: string): string => flag.split('=', 1)[0]!;
  const replaced = new Set(more.map(nameOf));
  return [...flags.filter((flag) => !replaced.has(nameOf(flag))), ...more];
}

/** Starts a shell that kills the server when this process exits, for any reason. */
export function killWhenGone(server: ChildProcess): void {
  const script = 'trap \'\' INT TERM HUP; read -r _; kill -9 "$1"';
  const guard = spawn('/bin/sh', ['-c', script, 'guard', String(server.pid)], {
    stdio: ['pipe', 'ignore', 'ignore'],
  });
  guard.unref();
  server.once('exit', () => guard.kill('SIGKILL'));
}

function writeKubeconfig(port: number, { ca, dir }: Certificates): string {
  const config = {
    apiVersion: 'v1',
    kind: 'Config',
    clusters: [
      {
        name: 'test',
        cluster: { server: `https://127.0.0.1:${port}`, 'certificate-authority': ca },
      },
    ],
    users: [
      { name: 'admin', user: { token: TOKEN } },
      { name: 'reader', user: { token: READER_TOKEN } },
    ],
    contexts: [
      { name: 'test', context: { cluster: 'test', user: 'admin' } },
      { name: 'reader', context: { cluster: 'test', user: 'reader' } },
    ],
    'current-context': 'test',
  };
  const file = join(dir, `kubeconfig-${port}`);
  writeFileSync(file, JSON.stringify(config));
  return file;
}

/** Starts a kube-apiserver on a free port of 127.0.0.1; resolves when it is ready. */
export async function startApiServer(options: ApiServerOptions): Promise<ApiServer> {
  const { binary, certificates, flags = [] } = options;
  const port = await reservePort();
  const users = `${TOKEN},admin,admin,system:masters\n${READER_TOKEN},reader,reader\n`;
  writeFileSync(join(certificates.dir, 'tokens.csv'), users);
  mkdirSync(logDir, { recursive: true });
  const logFile = join(logDir, `kube-apiserver-${port}.log`);
  const log = openSync(logFile, 'w');
  const child = spawn(binary, withFlags(serverFlags(port, options), flags), {
    stdio: ['ignore', log, log],
  });
  closeSync(log);
  await once(child, 'spawn');
  killWhenGone(child);
  const address = {
    port,
    kubeconfig: writeKubeconfig(port, certificates),
    caFile: certificates.ca,
  };
  const ended = (): boolean => child.exitCode !== null || child.signalCode !== null;
  const stop = async (): Promise<void> => {
    if (ended()) return;
    const gone = once(child, 'exit');
    child.kill('SIGKILL');
    await gone;
  };
  const api = new ApiClient(address);
  try {
    const isReady = async (): Promise<boolean> =>
      ended() || (await api.get('/readyz')).status === 200;
    await waitFor(isReady, { timeoutMs: 180_000, intervalMs: 50, what: 'a ready kube-apiserver' });
    if (ended()) throw new Error('kube-apiserver ended');
  } catch (error) {
    await stop();
    const end = readFileSync(logFile, 'utf8').slice(-2000);
    throw new Error(`${logFile}:\n${end}`, { cause: error });
  } finally {
    api.close();
  }
  return { ...address, stop };
}

export interface ApiReply {
  readonly status: number;
  readonly text: string;
}

export class ApiClient {
  private readonly agent: Agent;

  constructor(
    private readonly server: ApiAddress,
    private readonly token = TOKEN,
  ) {
    this.agent = new Agent({ keepAlive: true, maxSockets: 8, ca: readFileSync(server.caFile) });
  }

  get(path: string, accept = 'application/json'): Promise<ApiReply> {
    return this.send('GET', path, { accept });
  }

  /** Sends any request. A `body` that is not a string is sent as JSON. */
  async send(...args: Parameters<ApiClient['open']>): Promise<ApiReply> {
    const reply = await this.open(...args);
    const parts: Buffer[] = [];
    for await (const part of reply) parts.push(part as Buffer);
    return { status: reply.statusCode ?? 0, text: Buffer.concat(parts).toString('utf8') };
  }

  /** Like `send()`, but leaves the reply's body to the caller. */
  async open(
    method: string,
    path: string,
    headers: Readonly<Record<string, string>> = {},
    body?: unknown,
  ): Promise<IncomingMessage> {
    const call = request({
      host: '127.0.0.1',
      port: this.server.port,
      path,
      method,
      agent: this.agent,
      headers: {
        authorization: `Bearer ${this.token}`,
        ...(body === undefined ? {} : { 'content-type': 'application/json' }),
        ...headers,
      },
    });
    call.end(body === undefined || typeof body === 'string' ? body : JSON.stringify(body));
    const [reply] = (await once(call, 'response')) as [IncomingMessage];
    return reply;
  }

  close(): void {
    this.agent.destroy();
  }
}
