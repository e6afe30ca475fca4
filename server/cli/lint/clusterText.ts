/** The closing lines about a cluster: what was not checked. */
import { undecidedLines, unreadLines } from '#selectors/checks/cluster/clusterText';
import { groupBy } from '#common/groupBy';
import { cellText } from '#common/text/escape';
import { counted } from '#common/text/numbers';
import type { ClusterReport } from './report';

const BUILD = 'kustomize build | etcd-list lint --context . -';

const WHY_NOT_COMPARED = {
  overlay: `a build changes them. Check it with: ${BUILD}`,
  duplicate: `another file has the same object. Name one folder, or check its build with: ${BUILD}`,
  template: 'they are templates. For a chart, add --helm --release NAME -n NAMESPACE',
  namespace: 'they name no namespace. Add -n',
} as const;

/** What keeps a run without findings from being an all-clear. */
export function uncheckedLines({
  name,
  notChecked,
  undecided,
  notCompared,
}: ClusterReport): string[] {
  const lines = [...unreadLines(notChecked), ...undecidedLines(undecided)];
  for (const [reason, all] of groupBy(notCompared, (each) => each.reason))
    lines.push(
      `Not compared with ${name}: objects of ${counted(all.length, 'file')}, since ${WHY_NOT_COMPARED[reason]}`,
    );
  return lines.map(cellText);
}
