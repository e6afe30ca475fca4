/** Random objects of uneven sizes, and random lists of them. */
import * as fc from 'fast-check';
import { seeded } from '#test/seeded';

/** The fields of each resource, around a text that gives the object its size. */
const BODIES = {
  pods: (text: string) => ({ spec: { containers: [{ name: 'a', image: 'a', args: [text] }] } }),
  events: (message: string, namespace: string) => ({ message, involvedObject: { namespace } }),
  configmaps: (text: string) => ({ data: { text } }),
  secrets: (text: string) => ({ stringData: { text } }),
  carts: (text: string) => ({ apiVersion: 'shop.example.com/v1', kind: 'Cart', text }),
};
type Resource = keyof typeof BODIES;
export const RESOURCES = Object.keys(BODIES) as Resource[];
export const NAMESPACES = ['shop', 'bank', 'mail', 'web', 'games', 'ops'];

export interface Workload {
  readonly resource: Resource;
  readonly namespace: string;
  readonly labels: { readonly app: string; readonly team: string };
  readonly objects: readonly object[];
}

/** A workload has up to 40 adjacent objects of one size. Every eighth one has far larger objects. */
export function drawWorkloads(seed: number): Workload[] {
  const random = seeded(seed);
  const mostlyLow = (end: number): number => Math.floor(random() ** 2 * end);
  return RESOURCES.flatMap((resource) =>
    Array.from({ length: 24 }, (_, n) => {
      const namespace = NAMESPACES[mostlyLow(NAMESPACES.length)]!;
      const letter = String.fromCharCode(97 + Math.floor(random() * 26));
      const labels = { app: `${letter}${n}`, team: `team${mostlyLow(4)}` };
      const text = 'x'.repeat(n % 8 === 0 ? 12_000 : 100 + mostlyLow(1500));
      const objects = Array.from({ length: 1 + mostlyLow(40) }, (_, i) => ({
        metadata: { name: `${labels.app}-${i}`, labels },
        ...BODIES[resource](text, namespace),
      }));
      return { resource, namespace, labels, objects };
    }),
  );
}

export interface DrawnList {
  readonly resource: Resource;
  /** Empty for all. */
  readonly namespace: string;
  readonly labelSelector: string;
  readonly limit: number;
  readonly pages: 'first' | 'second' | 'all';
}

export function drawLists(
  workloads: Workload[],
  seed: number,
  count: number,
): Promise<DrawnList[]> {
  const lists = fc.constantFrom(...workloads).chain(({ resource, namespace, labels }) => {
    const [app, team] = [`app=${labels.app}`, `team=${labels.team}`];
    return fc.record<DrawnList>({
      resource: fc.constant(resource),
      namespace: fc.constantFrom('', namespace),
      labelSelector: fc.constantFrom('', '', app, app, app, team, 'team!=team0', 'app=none'),
      limit: fc.constantFrom(0, 5, 20, 100, 500),
      pages: fc.constantFrom('first', 'first', 'second', 'all'),
    });
  });
  return fc.sample(fc.noBias(lists), { seed, numRuns: count });
}
