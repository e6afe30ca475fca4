/**
 * Reports a workload whose selector also matches the Pods of another. Its controller goes by owner
 * references, but autoscalers and kubectl go by the selector.
 *
 * Upstream: `ReplicaCalculator` (`k8s.io/kubernetes/pkg/controller/podautoscaler`).
 */
import { diagnostic, type Diagnostic } from '../diagnostics';
import { CHANGE_SELECTOR } from '../manifest/changeSelector';
import { isJob } from '../manifest/roles';
import type { ObjectSelection } from '../manifest/summary';
import { runSideBySide } from './appliedTogether';
import type { IndexedObject } from './objectIndex';
import { describeEntry, relatedTo } from './places';
import { Distance, hasKnownLabels, isFullyWritten, take, type Search } from './search';

const MAX_WORKLOADS = 20;

/** A bare Pod is often a test, and a Rollout takes over the Pods of a Deployment. */
const IGNORED_KINDS = ['Pod', 'Rollout'];

export function checkOverlap(
  search: Search,
  workload: IndexedObject,
  selection: ObjectSelection,
): Diagnostic[] {
  const { kind, isFragment } = workload.object;
  if (!isFullyWritten(selection) || isFragment || IGNORED_KINDS.includes(kind)) return [];
  const others = take(search.matches(selection, Distance.kustomization), MAX_WORKLOADS).filter(
    ({ object }) =>
      object !== workload.object &&
      !IGNORED_KINDS.includes(object.kind) &&
      !object.isIdleHook &&
      hasKnownLabels(object, selection),
  );
  if (others.length === 0) return [];
  const scaler = findAutoscaler(search, workload, selection);
  const other = others
    .filter(({ object }) => scaler !== undefined || !isJob(object.kind))
    .find((each) => runSideBySide(search, [workload, workload, each], selection));
  if (other === undefined) return [];
  const effect = scaler
    ? `${describeEntry(scaler, workload.path)} counts them in its average, and scales by the wrong load`
    : 'kubectl logs and exec may pick them, and an autoscaler would count them';
  const message = `This selector also matches the Pods of ${describeEntry(other, workload.path)}: ${effect}. Select a label that only this ${kind}'s Pods have. ${CHANGE_SELECTOR}`;
  const code = scaler ? 'autoscaler-counts-others' : 'overlapping-workloads';
  return [{ ...diagnostic(code, message, selection.anchor), related: [relatedTo(other)] }];
}

function findAutoscaler(
  search: Search,
  workload: IndexedObject,
  selection: ObjectSelection,
): IndexedObject | undefined {
  const { kind, name } = workload.object;
  const scalers = search.index.get('scales', kind, name ?? '');
  return take(search.scan([[scalers]]), MAX_WORKLOADS).find(
    (each) =>
      search.distance(each) < Distance.far && search.mayShareNamespace(selection.namespace, each),
  );
}
