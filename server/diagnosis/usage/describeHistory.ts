/** Says whose revisions make up most of the history, however small that is. */
import { plainText } from '#common/text/escape';
import { shareText } from '#common/text/figures';
import { counted } from '#common/text/numbers';
import type { EtcdUsage, RewrittenObject } from '#protocol/reports/etcdUsage';
import { objectName } from './describeCause';

/** A healthy control plane writes these all the time. */
const HEARTBEATS =
  /^(?:leases\.coordination\.k8s\.io|nodes|events)$|\/(?:master|peerserver)leases\//;

const nameOf = (object: RewrittenObject): string =>
  `${object.isDeleted ? 'the deleted ' : ''}${objectName(object)}`;

/** A sentence, after a space, on the object or else the resource that has over half of the history. Empty if none has. */
export function describeMainHistory({ mostRewritten, groups, all, history }: EtcdUsage): string {
  const isMost = (bytes: number): boolean => bytes > all.historyBytes / 2;
  const shareOf = (bytes: number): string =>
    `${history.kind === 'exact' ? '' : 'about '}${shareText(bytes, all.historyBytes)}`;
  const [first] = mostRewritten;
  if (first && isMost(first.bytes)) {
    const by = first.writer === undefined ? '' : ` by ${plainText(first.writer)}`;
    return ` Of that, ${nameOf(first)} has ${shareOf(first.bytes)}, from ${counted(first.writes, 'write')}${by}.`;
  }

  const group = groups.find(({ historyBytes }) => isMost(historyBytes));
  const example = mostRewritten.find(({ resource }) => resource === group?.resource);
  if (!group || !example || HEARTBEATS.test(group.resource)) return '';

  const objects = `${group.resource.startsWith('/') || group.isOutside ? 'keys below ' : ''}${plainText(group.resource)}`;
  const by = example.writer === undefined ? '' : `, by ${plainText(example.writer)}`;
  return ` Of that, ${objects} have ${shareOf(group.historyBytes)}, such as ${nameOf(example)}${by}.`;
}
