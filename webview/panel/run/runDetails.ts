/** The figures of a run that its plan does not have. */
import { ratioText } from '#common/text/figures';
import { bytesText, counted } from '#common/text/numbers';
import { servedByCounters } from '#protocol/costs/costPlan';
import { isServed, type ServedTotal } from '#protocol/costs/served';
import { isRunning, type Run } from './run';
import { ownReadsText } from './totalsText';
import { requestsWithFixedPages } from './whyRun';

export type Detail = readonly [name: string, value: string];

export function runDetails(run: Run): Detail[] {
  const { total } = run;
  if (isRunning(run) || !total) return [['Evaluated', isRunning(run) ? '…' : 'unknown']];
  if (isServed(total)) return servedDetails(run, total);

  const { servedBy } = total;
  const evaluated: Detail = ['Evaluated', counted(total.evaluated, 'object')];

  // A watch cache scans objects in memory, not in etcd.
  const ofEtcd: Detail[] = [
    [
      'Keys read per object returned',
      total.returned === 0 ? '' : ratioText(total.fetched / total.returned),
    ],
    ['Counted', total.counted === undefined ? '' : counted(total.counted, 'key')],
    ['Largest reply', bytesText(total.largestReplyBytes)],
    ['With fixed pages', requestsWithFixedPages(run)],
    ['Read as', total.streamed ? 'stream' : 'pages'],
  ];
  const details: Detail[] = [
    evaluated,
    ...(servedBy === 'watchcache' ? [] : ofEtcd),
    ['Source', servedBy === 'mixed' ? 'watch cache and etcd' : ''],
    ['Revision', total.resourceVersion ?? ''],
    ['Our own reads', ownReadsText(run)],
  ];
  return details.filter(([, value]) => value !== '');
}

const SERVED_FROM = { cache: 'watch cache', etcd: 'etcd', both: 'watch cache and etcd' };

function servedDetails(run: Run, { counts, resourceVersion }: ServedTotal): Detail[] {
  const parts = [counts?.watchCache, counts?.etcd].filter((part) => part !== undefined);
  const isOfThisList = counts?.otherLists === 0 && parts.length > 0;
  const isKnown = isOfThisList && parts.every(({ evaluated }) => evaluated !== undefined);
  const evaluated = parts.reduce((sum, part) => sum + (part.evaluated ?? 0), 0);
  const from = servedByCounters(counts);
  const details: Detail[] = [
    ['Evaluated', isKnown ? counted(evaluated, 'object') : ''],
    ['Served from', from ? SERVED_FROM[from] : ''],
    ['resourceVersion', resourceVersion ?? ''],
    ['Sizes', 'of the JSON, not of the stored values'],
    ['Our own reads', ownReadsText(run)],
  ];
  return details.filter(([, value]) => value !== '');
}
