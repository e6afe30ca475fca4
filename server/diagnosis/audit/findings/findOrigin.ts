/** Finds where a finding's own requests came from. Several workloads may share an account and a user agent. */
import { totalsOf } from '#diagnosis/questions/traffic/groups';
import { rowsOf } from '#diagnosis/questions/traffic/rows';
import type { Affected } from '#diagnosis/questions/symptoms/symptoms';
import { NEARLY_ALL } from '#diagnosis/questions/tuning';
import { workloadOfPod } from '../count/subjects';
import type { CauseContext } from './findingContext';

export interface Origin {
  /** The workload whose Pods sent nearly all of the requests, as `NAMESPACE/NAME`. */
  readonly workload?: string | undefined;
  /** The most frequent first. Empty if the single requests are unknown. */
  readonly addresses: readonly string[];
}

/** `requests` must be of one program. */
export function findOrigin(requests: readonly Affected[], context: CauseContext): Origin {
  const { anonymizer, kept, cause, rowOf } = context;
  const rows = new Set(requests.map(({ traffic }) => rowOf(traffic).row));
  const statuses = new Set(rowsOf(requests).map(({ status }) => status));
  const sent = kept.sendersOf(rows, statuses, cause.episode);

  const workload = findMainWorkload(sent.map(({ pod }) => pod));
  const own = sent.filter(({ pod }) => workload === undefined || workloadOfPod(pod) === workload);
  const addresses = totalsOf(own.map(({ address }) => [address, 1]))
    .filter(([address]) => address !== '')
    .map(([address]) => anonymizer?.address(address) ?? address);
  return { workload: workload && (anonymizer?.workload(workload) ?? workload), addresses };
}

/** `pods` has the Pod of each request, or an empty name. */
function findMainWorkload(pods: readonly string[]): string | undefined {
  const byPod = totalsOf(pods.map((pod) => [pod, 1]));
  const [workload = '', count = 0] =
    totalsOf(byPod.map(([pod, n]) => [workloadOfPod(pod), n]))[0] ?? [];
  return workload !== '' && count > NEARLY_ALL * pods.length ? workload : undefined;
}
