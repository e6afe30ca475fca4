/** Runs the demo cluster as a child process. Its argument is the number of pods. */
import '#common/process/quiet';
import { startDemoEtcd } from './demoEtcd';
import { replaceWatchedPods } from './replacePods';
import { defaultPods, seedCluster } from './seed/seed';

function send(message: object): void {
  process.send?.(message);
}

async function main(): Promise<void> {
  const pods = Number(process.argv[2] ?? defaultPods);
  const etcd = await startDemoEtcd({ logCalls: false });
  await seedCluster(etcd.store, { pods, withHistory: true });
  replaceWatchedPods(etcd);
  send({ kind: 'ready', endpoint: etcd.endpoint });
}

function failed(error: unknown): void {
  const text = error instanceof Error ? error.message : String(error);
  send({
    kind: 'failed',
    sentence: `The demo cluster cannot start (${text}): try again, perhaps with fewer pods.`,
  });
  process.exitCode = 1;
  process.disconnect();
}

// The parent process is gone.
process.on('disconnect', () => process.exit());
main().catch(failed);
