/** The closing lines about a cluster: what was not checked, and what the reads cost. */
import { groupBy } from '../../common/groupBy';
import { cellText } from '../../common/text/escape';
import { bytesText, counted } from '../../common/text/numbers';
import type { ClusterReport } from './report';

const MAX_NAMED = 4;

const WHY_UNREAD = {
  forbidden: 'you may not list them',
  unreadable: 'they are encrypted or damaged',
  failed: 'the server failed to list them',
  tooMany: 'there are too many',
} as const;

const BUILD = 'kustomize build | etcd-list lint --context . -';

const WHY_NOT_COMPARED = {
  overlay: `a build changes them. Check it with: ${BUILD}`,
  duplicate: `another file has the same object. Name one folder, or check its build with: ${BUILD}`,
  template: 'they are templates. For a chart, add --helm --release NAME',
  namespace: 'they name no namespace. Add -n',
} as const;

function firstOf(names: readonly string[]): string {
  const all = [...new Set(names)];
  const more = all.length - MAX_NAMED;
  return all.slice(0, MAX_NAMED).join(', ') + (more > 0 ? ` and ${more} more` : '');
}

/** What keeps a run without findings from being an all-clear. */
export function uncheckedLines({
  name,
  notChecked,
  undecided,
  notCompared,
}: Omit<ClusterReport, 'read'>): string[] {
  const lines: string[] = [];
  for (const [reason, all] of groupBy(notChecked, (each) => each.reason)) {
    const resources = [...new Set(all.map(({ resource }) => resource))].sort().join(', ');
    const namespaces = firstOf(all.flatMap(({ namespace }) => namespace || []));
    const where = namespaces === '' ? '' : ` (in ${namespaces})`;
    lines.push(`Not checked, since ${WHY_UNREAD[reason]}: ${resources}${where}`);
  }
  if (undecided > 0)
    lines.push(
      `Not checked: ${counted(undecided, 'selector')} with no match among the objects that were read`,
    );
  for (const [reason, all] of groupBy(notCompared, (each) => each.reason))
    lines.push(
      `Not compared with ${name}: objects of ${counted(all.length, 'file')}, since ${WHY_NOT_COMPARED[reason]}`,
    );
  return lines.map(cellText);
}

export function costText({ name, read: { objects, pods, bytes, lists } }: ClusterReport): string {
  const what = `${counted(objects, 'object')} (${counted(pods, 'Pod')}, ${bytesText(bytes)} in all)`;
  return `Read ${what} from ${cellText(name)} in ${counted(lists, 'list')}.`;
}
