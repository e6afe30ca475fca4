/** One etcd of each version for a whole run. Test files use it side by side, each below its own prefix. */
import { randomBytes } from 'node:crypto';
import { etcdBinary, etcdVersions, startEtcd } from './etcdServer';
import type { EtcdVersion, RunningEtcd } from './etcdServer';
import { EtcdWriter } from './etcdWriter';

/** Other files write too, so the revision may move at any time. */
export interface SharedEtcd extends Pick<RunningEtcd, 'version' | 'endpoint' | 'url'> {
  /** The prefix for all keys of the caller, in place of `/registry` and of the same length. */
  readonly root: string;
  readonly writer: Pick<EtcdWriter, 'put' | 'delete' | 'deletePrefix' | 'bulkLoad' | 'revision'>;
  /** Closes the writer. The keys stay until the run ends. */
  close(): void;
}

/** The environment variable that passes an endpoint on to stages and workers. */
const variableOf = (version: EtcdVersion): string => `TEST_ETCD_${version.replace('.', '_')}`;

/** These etcds are mostly idle, and the tests' usual heartbeat would double their CPU time. */
const slowHeartbeat = ['--heartbeat-interval=100', '--election-timeout=500'];

/**
 * The global setup of vitest and of `test/check.mjs`: starts each installed version that the run does not
 * have yet. Returns a function that stops them. If this process dies first, `Watcher` cleans up.
 */
export async function setup(): Promise<() => Promise<void>> {
  const starts = await Promise.allSettled(
    etcdVersions
      .filter((version) => !process.env[variableOf(version)] && etcdBinary(version) !== undefined)
      .map((version) => startEtcd(version, { extraArgs: slowHeartbeat })),
  );
  const running = starts.flatMap((start) => (start.status === 'fulfilled' ? start.value : []));
  const stop = async (): Promise<void> => {
    for (const { version } of running) process.env[variableOf(version)] = '';
    await Promise.all(running.map((etcd) => etcd.stop()));
  };
  const failed = starts.find((start) => start.status === 'rejected');
  if (failed) {
    await stop();
    throw failed.reason;
  }
  for (const { version, endpoint } of running) process.env[variableOf(version)] = endpoint;
  return stop;
}

/** A new, empty prefix on the run's etcd of this version. */
export function sharedEtcd(version: EtcdVersion): SharedEtcd {
  const endpoint = process.env[variableOf(version)];
  if (!endpoint) {
    throw new Error(`this run has no etcd ${version}: add sharedEtcd.ts to its globalSetup`);
  }
  const url = `http://${endpoint}`;
  const writer = new EtcdWriter({ endpoint: url });
  const close = (): void => {
    writer.close();
  };
  return { version, endpoint, url, root: `/${randomBytes(4).toString('hex')}`, writer, close };
}
