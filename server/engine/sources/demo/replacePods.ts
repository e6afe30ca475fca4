/** Gives a watch of the demo something to show. No count changes, and each Pod ends up as it was. */
import { BinaryReader } from '@bufbuild/protobuf/wire';
import { prefixEnd, utf8 } from '#common/cluster/bytes';
import type { WireKeyValue } from '#engine/etcd/rpc/messages';
import { openEnvelope } from '#engine/kube/decode/envelope';
import type { DemoEtcd } from './demoEtcd';
import { inRange, rangeEndOf, type MvccStore } from './store/mvcc';
import { SeedFields } from './seed/seedWriter';

const STEP_MS = 1000;
const PODS = utf8('/registry/pods/');
/** Positions among the watched Pods: near the top, also of the list of `app=nginx`. */
const POSITIONS = [0, 3, 100, 1, 200, 5];

/**
 * Keeps deleting and recreating the demo's Pods while a user watches them, so that the watch has
 * events. Call it after seeding. Returns a function that stops it.
 */
export function replaceWatchedPods(etcd: Pick<DemoEtcd, 'store' | 'watches'>): () => void {
  const { store } = etcd;
  const seeded = store.range({ key: PODS, end: prefixEnd(PODS), revision: 0n, limit: 0n }).kvs;
  let step = 0;
  let pending: { readonly pod: WireKeyValue; readonly value: Uint8Array } | undefined;
  const timer = setInterval(() => {
    // Restore the Pod that the last step left pending, unless the user has changed it since.
    const started = pending?.pod;
    if (started && storedValue(store, started) === pending?.value) {
      store.putAll(started.key, [started.value]);
    }

    pending = undefined;

    // Only a user's watch asks for previous values. A watch cache must not set off changes.
    const watches = etcd.watches().filter(({ prevKv }) => prevKv);
    const watch = watches[step % watches.length];
    if (watch === undefined) return;

    const pods = seeded.filter(({ key }) => inRange(key, watch.key, rangeEndOf(watch.rangeEnd)));
    const position = POSITIONS[step % POSITIONS.length] ?? 0;
    step++;
    const pod = pods[position % pods.length];

    // A Pod that the user has changed or deleted stays that way.
    if (pod === undefined || pod === started || storedValue(store, pod) !== pod.value) return;

    pending = { pod, value: asPending(pod.value) };
    store.delete(pod.key);
    store.putAll(pod.key, [pending.value]);
  }, STEP_MS);
  return () => clearInterval(timer);
}

const storedValue = (store: MvccStore, { key }: WireKeyValue): Uint8Array | undefined =>
  store.range({ key, end: undefined, revision: 0n, limit: 0n }).kvs[0]?.value;

/** Re-encodes a seeded Pod with the phase `Pending` as its only status. */
function asPending(value: Uint8Array): Uint8Array {
  const reader = new BinaryReader(openEnvelope(value).raw);
  return new SeedFields().object('v1', 'Pod', (pod) => {
    // A seeded Pod has three fields: metadata, spec and status.
    for (let i = 0; i < 2; i++) pod.bytes(reader.tag()[0], reader.bytes());
    pod.message(3, (status) => status.text(1, 'Pending'));
  });
}
