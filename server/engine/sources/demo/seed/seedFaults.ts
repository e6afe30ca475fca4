/** The broken selectors that `lint --live` finds in the demo. Each is as long as the right one. */
import type { Workload } from './seedPlan';

const NAME = 'app.kubernetes.io/name';
const INSTANCE = 'app.kubernetes.io/instance';

/** By workload, the labels that its Service asks for, where they are not those of its Pods. */
export function wrongSelectors(workloads: readonly Workload[]): Map<Workload, Workload['labels']> {
  const [misspelled, copied] = workloads.filter(({ namespace }) => namespace.endsWith('-prod'));
  const selectors = new Map<Workload, Workload['labels']>();
  const change = (workload: Workload | undefined, key: string, from: RegExp, to: string): void => {
    const value = workload?.labels.get(key)?.replace(from, to) ?? '';
    if (workload) selectors.set(workload, new Map([...workload.labels, [key, value]]));
  };

  change(misspelled, NAME, /(.)(.)-/, '$2$1-');
  change(copied, INSTANCE, /prod$/, 'test');
  return selectors;
}
