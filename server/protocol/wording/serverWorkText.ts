/** Words the work of the user's API server, for the lenses and the table of queries. */
import { counted, thousands } from '#common/text/numbers';
import type { ClusterWork, ServerWork } from '../costs/serverWork';

export { joinAlikeCases, versionsText } from './planFigures';

/** A figure of `work`, with `~` if it is worked out. */
export const markedFigure = ({ isWorkedOut }: ServerWork, figure: number): string =>
  `${isWorkedOut ? '~' : ''}${thousands(figure)}`;

function workText(work: ServerWork): string {
  const { keys, scanned } = work;
  const parts = [];
  if (keys) parts.push(`${work.isWorkedOut ? '~' : ''}${counted(keys, 'key')} from etcd`);
  if (scanned) parts.push(`${markedFigure(work, scanned)} scanned`);
  if (parts.length > 0) return parts.join(' and ');
  return keys === 0 ? 'no keys from etcd' : '';
}

/** What the API server does for a list, in a few words: `830 keys from etcd and 1,200 scanned`. Empty if that is unknown. */
export function clusterWorkText({ cases, otherEtcd }: ClusterWork): string {
  if (otherEtcd !== undefined) return 'reads another etcd';

  const [text = '', ...others] = new Set(cases.map(({ work }) => workText(work)));
  return others.length === 0 ? text : 'depends on the version';
}
