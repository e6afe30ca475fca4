import { startEtcd, type EtcdVersion, type RunningEtcd } from '#test/etcd/etcdServer';
import { Engine } from './engine';
import { Oracle } from './oracle';

/** By default etcd pauses 10 ms after every 1,000 compacted keys, and lists wait for it. */
const compactAtOnce = ['--compaction-batch-limit=1000000'];

/** One etcd, with the oracle and our engine connected to it. */
export class Court {
  private constructor(
    readonly etcd: RunningEtcd,
    readonly oracle: Oracle,
    readonly engine: Engine,
  ) {}

  static async open(version: EtcdVersion, quotaBytes = 8 * 1024 ** 3): Promise<Court> {
    // Own etcd: both sides must read at the same revision, and plans compact it.
    const etcd = await startEtcd(version, { quotaBytes, extraArgs: compactAtOnce });
    const started: Stoppable[] = [etcd];
    try {
      const oracle = await Oracle.start(etcd.endpoint, { etcdState: () => stateOf(etcd) });
      started.unshift(oracle);
      return new Court(etcd, oracle, await Engine.start(etcd.endpoint));
    } catch (error) {
      // The startup error is more useful than any error from the cleanup.
      await stopAll(started).catch(() => undefined);
      throw error;
    }
  }

  /** Stops everything, and then rejects if anything failed to stop. */
  async close(): Promise<void> {
    await stopAll([this.engine, this.oracle, this.etcd]);
  }
}

/** Log lines that explain why etcd exited. */
const endings = /no space left on device|"level":"(?:fatal|panic)"|^panic: |^fatal error: /;

/** Describes etcd's health, with the reason from its log if it has exited. */
export async function stateOf(
  { version, endpoint, logs }: Pick<RunningEtcd, 'version' | 'endpoint' | 'logs'>,
  seconds = 30,
): Promise<string> {
  const name = `etcd ${version}`;
  try {
    const options = { signal: AbortSignal.timeout(seconds * 1000) };
    const answer = await fetch(`http://${endpoint}/health`, options);
    return `${name} says of its health: ${(await answer.text()).trim().slice(0, 300)}`;
  } catch (error) {
    if (error instanceof Error && error.name === 'TimeoutError') {
      return `${name} does not answer within ${seconds} s, but has not ended`;
    }
    const why = logs()
      .split('\n')
      .find((line) => endings.test(line));
    return `${name} has ended${why === undefined ? '' : `: ${why.slice(0, 300)}`}`;
  }
}

interface Stoppable {
  stop(): Promise<void>;
}

async function stopAll(all: readonly Stoppable[]): Promise<void> {
  const failures: unknown[] = [];
  for (const one of all) await one.stop().catch((error: unknown) => failures.push(error));
  if (failures.length === 1) throw failures[0];
  if (failures.length > 1) throw new AggregateError(failures, 'several did not stop');
}
