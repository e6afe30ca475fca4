/** A current kine on a unix socket, as k3s runs it. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { findKine } from '../../programs/etcd/binaries.mjs';
import { makeDataDir, Watcher } from './etcdServer';
import { EtcdWriter } from './etcdWriter';
import { requireOrSkip } from '../requireOrSkip';
import { waitFor } from '../waitFor';

export interface RunningKine {
  /** `unix://PATH`. */
  readonly url: string;
  readonly writer: EtcdWriter;
  stop(): Promise<void>;
}

/** For `describe.skipIf(…)`: whether there is no kine. */
export const kineMissing = (): boolean =>
  requireOrSkip('kine', findKine(), 'see node test/programs/get.mjs');

export async function startKine(): Promise<RunningKine> {
  const binary = findKine();
  if (binary === undefined) throw new Error('there is no kine: node test/programs/get.mjs');
  const folder = makeDataDir();
  const watcher = new Watcher(folder);
  const socket = join(folder, 'kine.sock');
  const child = spawn(binary, [socket, join(folder, 'state.db')], { stdio: 'ignore' });
  await once(child, 'spawn');
  watcher.tell(child.pid);
  await waitFor(() => existsSync(socket), { timeoutMs: 30_000, what: 'the socket of kine' });
  const writer = new EtcdWriter({ endpoint: `unix:${socket}` });
  return {
    url: `unix://${socket}`,
    writer,
    stop: async () => {
      writer.close();
      const gone = once(child, 'exit');
      child.kill('SIGKILL');
      await gone;
      rmSync(folder, { recursive: true, force: true });
      watcher.end();
    },
  };
}
