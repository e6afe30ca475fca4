import { execFileSync, spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import {
  closeSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readdirSync,
  readFileSync,
  rmSync,
  statfsSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join, resolve } from 'node:path';
import { findEtcd } from '../../programs/etcd/binaries.mjs';
import type { EtcdVersion } from '../../programs/etcd/binaries.mjs';
import type { Certificates } from '../network/certificates';
import { EtcdWriter } from './etcdWriter';
import { reservePorts } from '../network/ports';
import { requireOrSkip } from '../requireOrSkip';
import { bySize } from '../testSize';
import { waitFor } from '../waitFor';

export { allEtcdVersions, etcdVersions } from '../../programs/etcd/binaries.mjs';
export type { EtcdVersion };

/** The versions for a slow suite: at the quick size, only the oldest and the newest. */
export const sizedVersions = (all: readonly EtcdVersion[]): readonly EtcdVersion[] =>
  bySize(['3.4', '3.7'], all);

export interface EtcdOptions {
  /** With certificates the client port speaks TLS; `mutual` also asks for a client's certificate. */
  readonly tls?: { readonly certificates: Certificates; readonly mode: 'server' | 'mutual' };
  /** Turns authentication on, with the user `root` and these others. */
  readonly auth?: {
    readonly rootPassword: string;
    /** Each may read the keys below `readPrefix`. */
    readonly users?: readonly { name: string; password: string; readPrefix: string }[];
  };
  readonly quotaBytes?: number;
  readonly extraArgs?: readonly string[];
}

export interface RunningEtcd {
  readonly version: EtcdVersion;
  /** `127.0.0.1:port` of the client port. */
  readonly endpoint: string;
  /** The same with `http://` or `https://`. */
  readonly url: string;
  /** Answers `/metrics` and `/health` without TLS. */
  readonly metricsUrl: string;
  /** A writer with the rights of `root`, closed by `stop()`. */
  readonly writer: EtcdWriter;
  readonly pid: number;
  /**
   * Suspends the process (SIGSTOP): connections stay open and nothing answers. Resolves when every
   * thread has stopped, which on a busy machine is well after the signal.
   */
  pause(): Promise<void>;
  resume(): void;
  /** Kills it (SIGKILL) and keeps its data for `restart()`. */
  kill(): Promise<void>;
  /** Starts it again on the same ports and data; resolves when it is ready. */
  restart(): Promise<void>;
  /** Ends it and removes its data. Its log stays until the next `npm test`. */
  stop(): Promise<void>;
  logs(): string;
}

const logDir = resolve(import.meta.dirname, '../../../build/etcd-logs');

export function etcdBinary(version: EtcdVersion): string | undefined {
  return findEtcd(version);
}

/** For `describe.skipIf(…)`: whether there is no etcd of this version. */
export function etcdMissing(version: EtcdVersion): boolean {
  return requireOrSkip(`etcd ${version}`, etcdBinary(version), 'see node test/programs/get.mjs');
}

/** A temporary data directory, in memory if there is enough room. */
export function makeDataDir(): string {
  const memory = '/dev/shm';
  const roomy = ((): boolean => {
    if (!existsSync(memory)) return false;
    const { bavail, bsize } = statfsSync(memory);
    return bavail * bsize > 2 * 1024 ** 3;
  })();
  return mkdtempSync(join(roomy ? memory : tmpdir(), 'etcd-list-data-'));
}

function tlsArgs({ tls }: EtcdOptions): string[] {
  if (!tls) return [];
  const { ca, serverCert, serverKey } = tls.certificates;
  const args = [`--cert-file=${serverCert}`, `--key-file=${serverKey}`];
  return tls.mode === 'mutual' ? [...args, '--client-cert-auth', `--trusted-ca-file=${ca}`] : args;
}

function tuningArgs(version: EtcdVersion, { auth, quotaBytes }: EtcdOptions): string[] {
  const args = version === '3.4' ? ['--logger=zap'] : ['--unsafe-no-fsync'];
  // A single member elects itself after this time.
  args.push('--heartbeat-interval=20', '--election-timeout=100');
  if (quotaBytes !== undefined) args.push(`--quota-backend-bytes=${quotaBytes}`);
  // Hashing a password takes a hundred times longer by default.
  if (auth) args.push('--bcrypt-cost=4');
  return args;
}

/** etcd also reads ETCD_… variables, so ours must not reach it. */
function cleanEnvironment(): NodeJS.ProcessEnv {
  return Object.fromEntries(
    Object.entries(process.env).filter(([name]) => !name.startsWith('ETCD_')),
  );
}

/**
 * A shell that kills the last reported pid and removes the data when this process exits, however it
 * exits. It waits for its standard input to close, which only this process holds open. It ignores
 * the terminal's Ctrl-C.
 */
export class Watcher {
  private readonly shell: ChildProcess;

  constructor(dataDir: string) {
    const script =
      "trap '' INT TERM HUP; while read -r pid; do :; last=$pid; done; " +
      '[ -z "$last" ] || kill -9 "$last"; rm -rf "$1"';
    this.shell = spawn('/bin/sh', ['-c', script, 'watcher', dataDir], {
      stdio: ['pipe', 'ignore', 'ignore'],
    });
    this.shell.stdin?.on('error', () => undefined);
    this.shell.unref();
  }

  /** Pass undefined once the process has exited, so that a reused pid is not killed. */
  tell(pid: number | undefined): void {
    this.shell.stdin?.write(`${pid ?? ''}\n`);
  }

  /** Call it once the process and its data are gone. */
  end(): void {
    this.shell.kill('SIGKILL');
  }
}

/** Whether all threads are stopped. Without /proc, checks the process instead. */
function hasStopped(pid: number): boolean {
  const tasks = `/proc/${pid}/task`;
  const states = existsSync(tasks)
    ? readdirSync(tasks).map((task) => readFileSync(`${tasks}/${task}/stat`, 'utf8'))
    : [execFileSync('ps', ['-o', 'stat=', '-p', String(pid)], { encoding: 'utf8' })];
  return states.every((state) => /^(?:\d+ \(.*\) )?T/.test(state));
}

/** One etcd process on fixed ports and one data directory; it may be started more than once. */
class EtcdProcess {
  private child: ChildProcess | undefined;
  private readonly watcher: Watcher | undefined;

  constructor(
    private readonly binary: string,
    private readonly dataDir: string,
    private readonly args: readonly string[],
    private readonly metricsUrl: string,
    private readonly logFile: string,
  ) {
    if (process.platform !== 'win32') this.watcher = new Watcher(dataDir);
  }

  get pid(): number {
    const pid = this.child?.pid;
    if (pid === undefined) throw new Error('this etcd is not running');
    return pid;
  }

  logs(): string {
    return existsSync(this.logFile) ? readFileSync(this.logFile, 'utf8') : '';
  }

  /** Resolves when etcd has a leader and answers; rejects with its log when it ends instead. */
  async start(): Promise<void> {
    const log = openSync(this.logFile, 'a');
    const child = spawn(this.binary, this.args, {
      stdio: ['ignore', log, log],
      env: cleanEnvironment(),
    });
    closeSync(log);
    await once(child, 'spawn');
    this.child = child;
    this.watcher?.tell(child.pid);
    child.once('exit', () => this.watcher?.tell(undefined));
    const ended = (): boolean => child.exitCode !== null || child.signalCode !== null;
    try {
      await waitFor(() => ended() || this.healthy(), { timeoutMs: 30_000, what: 'a healthy etcd' });
      if (ended()) throw new Error('etcd ended');
    } catch (error) {
      await this.end();
      throw new Error(`${this.logFile}:\n${this.logs().slice(-2000)}`, { cause: error });
    }
  }

  signal(name: NodeJS.Signals): void {
    process.kill(this.pid, name);
  }

  async end(): Promise<void> {
    const child = this.child;
    if (!child) return;
    this.child = undefined;
    if (child.exitCode !== null || child.signalCode !== null) return;
    const gone = once(child, 'exit');
    child.kill('SIGKILL');
    await gone;
  }

  /** Ends it for good, with its data. */
  async dispose(): Promise<void> {
    await this.end();
    rmSync(this.dataDir, { recursive: true, force: true });
    this.watcher?.end();
  }

  private async healthy(): Promise<boolean> {
    const answer = await fetch(`${this.metricsUrl}/health`, { signal: AbortSignal.timeout(2_000) });
    const { health } = (await answer.json()) as { health?: unknown };
    return health === 'true';
  }
}

function makeWriter(url: string, { tls }: EtcdOptions, password?: string): EtcdWriter {
  return new EtcdWriter({
    endpoint: url,
    ...(tls && {
      tls: {
        ca: readFileSync(tls.certificates.ca),
        cert: readFileSync(tls.certificates.clientCert),
        key: readFileSync(tls.certificates.clientKey),
      },
    }),
    ...(password !== undefined && { auth: { username: 'root', password } }),
  });
}

/** Sets up authentication if requested, and returns a writer that is logged in. */
async function prepareAuth(
  url: string,
  options: EtcdOptions,
  anonymous: EtcdWriter,
): Promise<EtcdWriter> {
  if (!options.auth) return anonymous;
  for (const { name, password, readPrefix } of options.auth.users ?? []) {
    await anonymous.addReadRole(`${name}-reads`, readPrefix);
    await anonymous.addUser(name, password, [`${name}-reads`]);
  }
  await anonymous.enableAuth(options.auth.rootPassword);
  anonymous.close();
  return makeWriter(url, options, options.auth.rootPassword);
}

async function launch(
  version: EtcdVersion,
  binary: string,
  dataDir: string,
  options: EtcdOptions,
): Promise<RunningEtcd> {
  const [client, peer, metrics] = await reservePorts(3);
  const endpoint = `127.0.0.1:${client}`;
  const url = `${options.tls ? 'https' : 'http'}://${endpoint}`;
  const peerUrl = `http://127.0.0.1:${peer}`;
  const metricsUrl = `http://127.0.0.1:${metrics}`;
  const args = [
    `--data-dir=${dataDir}`,
    '--name=test',
    `--listen-client-urls=${url}`,
    `--advertise-client-urls=${url}`,
    `--listen-peer-urls=${peerUrl}`,
    `--initial-advertise-peer-urls=${peerUrl}`,
    `--initial-cluster=test=${peerUrl}`,
    `--listen-metrics-urls=${metricsUrl}`,
    ...tlsArgs(options),
    ...tuningArgs(version, options),
    ...(options.extraArgs ?? []),
  ];
  mkdirSync(logDir, { recursive: true });
  const logFile = join(logDir, `${version}-${basename(dataDir)}.log`);
  const server = new EtcdProcess(binary, dataDir, args, metricsUrl, logFile);
  await server.start().catch(async (error: unknown) => {
    await server.dispose();
    throw error;
  });
  const writer = await prepareAuth(url, options, makeWriter(url, options)).catch(
    async (error: unknown) => {
      await server.dispose();
      throw error;
    },
  );
  return {
    version,
    endpoint,
    url,
    metricsUrl,
    writer,
    get pid() {
      return server.pid;
    },
    pause: async () => {
      server.signal('SIGSTOP');
      await waitFor(() => hasStopped(server.pid), { timeoutMs: 20_000, what: 'a stopped etcd' });
    },
    resume: () => {
      server.signal('SIGCONT');
    },
    kill: () => server.end(),
    restart: async () => {
      await server.start();
      writer.reconnect();
    },
    stop: async () => {
      writer.close();
      await server.dispose();
    },
    logs: () => server.logs(),
  };
}

/**
 * Starts an etcd of this version on reserved ports of 127.0.0.1; resolves when it answers. Prefer `sharedEtcd`.
 * Unless the options show why a test needs its own etcd, say so at the call.
 */
export async function startEtcd(
  version: EtcdVersion,
  options: EtcdOptions = {},
): Promise<RunningEtcd> {
  const binary = etcdBinary(version);
  if (binary === undefined) {
    throw new Error(`there is no etcd ${version}: node test/programs/get.mjs`);
  }
  return launch(version, binary, makeDataDir(), options);
}
