/** How late the panel shows a change, while it is sorted and scrolled and many rows change. */
import { setTimeout as sleep } from 'node:timers/promises';
import { thousands } from '#common/text/numbers';
import { startEtcd } from '#test/etcd/etcdServer';
import type { EtcdWriter } from '#test/etcd/etcdWriter';
import { storedPods } from '#test/objects/storedPods';
import type { Case } from './measure';
import { loadDriver, type Stop, type WatchingPanel } from './panelCases';

const CHANGES_PER_SECOND = 500;
const CHANGES_PER_WRITE = 25;
const ROUND_SECONDS = 20;

type Entry = readonly [string, Uint8Array];

/** Returns the changes a second that etcd took. */
async function rewrite(writer: EtcdWriter, pods: readonly Entry[]): Promise<number> {
  const start = performance.now();
  const changes = CHANGES_PER_SECOND * ROUND_SECONDS;
  for (let done = 0; done < changes; done += CHANGES_PER_WRITE) {
    await sleep(Math.max(0, start + (done / CHANGES_PER_SECOND) * 1000 - performance.now()));
    // A prime stride spreads the changes over all rows.
    await writer.txn(
      Array.from(
        { length: CHANGES_PER_WRITE },
        (_, at) => pods[((done + at) * 7919) % pods.length]!,
      ),
    );
  }
  return changes / ((performance.now() - start) / 1000);
}

/** Adds and deletes one Pod in turns, and returns the seconds until each change was drawn. */
async function probe(
  writer: EtcdWriter,
  pod: Entry,
  rows: number,
  panel: WatchingPanel,
): Promise<number[]> {
  const delays: number[] = [];
  const end = Date.now() + ROUND_SECONDS * 1000;
  while (Date.now() < end) {
    delays.push(await panel.timeUntilRows(rows + 1, () => writer.put(...pod)));
    delays.push(await panel.timeUntilRows(rows, () => writer.delete(pod[0])));
  }
  return delays.sort((a, b) => a - b);
}

export async function* watch(scale: number): AsyncGenerator<Case> {
  const rows = Math.max(1000, Math.ceil(20_000 * scale));
  const [extra, ...pods] = storedPods(rows + 1);
  const etcd = await startEtcd('3.7');
  const { writer } = etcd;
  const stops: Stop[] = [() => etcd.stop()];
  try {
    await writer.bulkLoad(pods);
    const driver = await loadDriver();
    const panel = await driver.startWatch(etcd.endpoint, (stop) => void stops.unshift(stop));
    const run = async () => {
      const [rate, delays, frames] = await Promise.all([
        rewrite(writer, pods),
        probe(writer, extra!, rows, panel),
        panel.scroll(ROUND_SECONDS),
      ]);
      const median = delays[delays.length >> 1]!.toFixed(2);
      console.error(
        `  ${Math.round(rate)} changes/s; median delay ${median} s; ${frames}; ${await panel.memory()}`,
      );
      return { seconds: delays.at(-1)!, answer: await panel.rowsText() };
    };
    yield {
      name: `panel, ${thousands(rows)} Pods: longest delay of Watch, ${CHANGES_PER_SECOND} changes/s`,
      ours: { name: 'the panel', run },
      peers: [],
      expected: `${thousands(rows)} rows · complete`,
    };
  } finally {
    for (const stop of stops) await stop();
  }
}
