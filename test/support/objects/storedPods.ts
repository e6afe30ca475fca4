/** Pods of about 2.6 kB as a cluster stores them, the same for the same count. */
import { encodePod, podTemplate } from '#engine/sources/demo/seed/seedPods';
import type { SeedPod, Workload } from '#engine/sources/demo/seed/seedPlan';
import { Random } from '#engine/sources/demo/seed/seedRandom';
import { SeedFields, type Seeding } from '#engine/sources/demo/seed/seedWriter';

const podsPerWorkload = 20;
const nodeCount = 100;
const namespaceCount = 40;

/** Matches one Pod in a hundred. */
export const ONE_PERCENT = 'app=app-00';

/** The power of ten that divides a Pod's number, at most four. */
function rankOf(i: number): number {
  let rank = 0;
  for (let step = 10; rank < 4 && i % step === 0; step *= 10) rank++;
  return rank;
}

function workloadOf(random: Random, j: number): Workload {
  const namespace = `team-${String(random.below(namespaceCount)).padStart(2, '0')}`;
  const name = `service-${String(j).padStart(5, '0')}`;
  const created = 1_760_000_000 + j;
  return {
    namespace,
    name,
    hash: random.suffix(10),
    uid: random.uid(),
    replicaSetUid: random.uid(),
    image: `registry.example.com/${namespace}/${name}:1.4.${j % 10}`,
    replicas: podsPerWorkload,
    created,
    labels: new Map([
      ['app.kubernetes.io/instance', `${name}-${namespace}`],
      ['app.kubernetes.io/managed-by', 'Helm'],
      ['app.kubernetes.io/name', name],
      ['version', `v${1 + (j % 3)}`],
    ]),
  };
}

function podOf(i: number, workload: Workload, random: Random): SeedPod {
  const name = `${workload.name}-${workload.hash}-${random.suffix(5)}${i % podsPerWorkload}`;
  const labels = [
    ['app', `app-${String(i % 100).padStart(2, '0')}`],
    ...workload.labels,
    ['pod-template-hash', workload.hash],
    ['rank', `d${rankOf(i)}`],
  ] as const;
  const n = Math.floor(i / 7) % nodeCount;
  return {
    key: `/registry/pods/${workload.namespace}/${name}`,
    name,
    workload,
    node: { name: `node-${String(n).padStart(4, '0')}`, ip: `10.0.0.${n}`, zone: 'a' },
    labels: new Map(labels),
  };
}

/** Keys and stored values. */
export function* storedPods(count: number): Generator<[string, Uint8Array]> {
  const seeding: Seeding = { random: new Random(count), out: new SeedFields() };
  const { random } = seeding;
  for (let first = 0; first < count; first += podsPerWorkload) {
    const workload = workloadOf(random, first / podsPerWorkload);
    const template = podTemplate(workload);
    const end = Math.min(first + podsPerWorkload, count);
    for (let i = first; i < end; i++) {
      const pod = podOf(i, workload, random);
      yield [pod.key, Uint8Array.from(encodePod(pod, template, seeding))];
    }
  }
}
