/** The counters of the storage layer: one table for etcd, and one for the watch cache. */
import { perSecondText, ratioText, shareText, workText } from '#common/text/figures';
import { roughBytes, thousands } from '#common/text/numbers';
import type { CounterSum } from '#engine/scrape/requests/listCounts';
import type { Table } from '#protocol/reports/report';
import {
  estimated,
  measured,
  numberColumn,
  tableOf,
  textColumn,
  type ColumnOf,
} from '#protocol/reportLayout/table';
import { ratio } from '../lists/verdict';
import { CACHE_VERDICTS, ETCD_VERDICTS } from '../lists/verdictText';
import type { CacheRow, EtcdRow, MetricsReport } from '../reportModel';

const SORT_WORDS: Readonly<Record<MetricsReport['sort'], string>> = {
  fetched: 'objects fetched for each one returned',
  evaluated: 'objects tested for each one returned',
  requests: 'requests to etcd',
  time: 'time in etcd',
  bytes: 'bytes read from etcd',
};

type CounterRow = EtcdRow | CacheRow;

export function counterTables(report: MetricsReport): Table[] {
  const { etcd, cache, left, sort, verdict } = report;
  const given = new Set(verdict.findings.flatMap(({ advice }) => advice));
  const note = (row: CounterRow): string | undefined => {
    const { meaning, advice } = row.words;
    return isHarmless(row)
      ? undefined
      : [meaning, ...advice.filter((text) => !given.has(text))].join(' ');
  };

  return [
    tableOf(etcd, {
      title: `Lists from etcd, by ${SORT_WORDS[sort]}`,
      columns: withValues(etcdColumns(report), etcd),
      more: left.etcd,
      note,
    }),
    tableOf(cache, {
      title: 'Lists from the watch cache, without etcd',
      columns: withValues(cacheColumns(report), cache),
      more: left.cache,
      note,
    }),
  ];
}

/** Whether the lists of a row neither waste nor cost much. */
const isHarmless = (row: CounterRow): boolean =>
  (row.verdict === 'fine' || row.verdict === 'little') &&
  !('costs' in row && row.costs.isExpensive);

const withValues = <R>(columns: readonly ColumnOf<R>[], rows: readonly R[]): ColumnOf<R>[] =>
  columns.filter(({ cell }) => rows.some((row) => cell(row).certainty !== 'unknown'));

const figure = <R>(
  header: string,
  value: (row: R) => CounterSum,
  format: (value: number) => string = thousands,
): ColumnOf<R> => numberColumn(header, (row) => measured(value(row), format));

const percent = (part: number): string => shareText(part, 1);

const partOf = (part: CounterSum, whole: CounterSum): CounterSum =>
  whole === 0 ? undefined : ratio(part, whole);

const rate = (count: CounterSum, seconds: CounterSum): CounterSum =>
  count === undefined || seconds === undefined ? undefined : count / seconds;

const firstColumns = ({ seconds }: MetricsReport): ColumnOf<CounterRow>[] => [
  textColumn('Server', ({ server }) => (server === '' ? undefined : server)),
  textColumn('Resource', ({ resource }) => resource),
  figure('Lists', ({ lists }) => lists),
  figure('Lists/s', ({ lists }) => rate(lists, seconds), perSecondText),
  figure('Fetched', ({ fetched }) => fetched),
];

function etcdColumns(report: MetricsReport): ColumnOf<EtcdRow>[] {
  const hasOwnReads = report.etcd.some(({ clients, fetched }) => clients.fetched !== fetched);
  return [
    ...firstColumns(report),
    figure('Fetched/s', ({ fetched }) => rate(fetched, report.seconds), perSecondText),
    figure('By clients', ({ clients }) => (hasOwnReads ? clients.fetched : undefined)),
    figure('Evaluated', ({ evaluated }) => evaluated),
    figure('Returned', ({ returned }) => returned),
    figure('Fetched:returned', ({ fetched, returned }) => ratio(fetched, returned), ratioText),
    figure('Evaluated:returned', (row) => ratio(row.evaluated, row.returned), ratioText),
    figure('Requests', ({ requests }) => requests),
    figure('Per list', ({ requests, lists }) => ratio(requests, lists), ratioText),
    figure('Time', ({ requestSeconds }) => requestSeconds, workText),
    figure('Time share', ({ costs }) => costs.time.share, percent),
    numberColumn('Bytes', ({ fetchedBytes }) => estimated(fetchedBytes, roughBytes)),
    figure('Streamed', ({ streamed, timedLists }) => partOf(streamed, timedLists), percent),
    textColumn('Verdict', ({ verdict, costs }) => {
      // Lists that waste little can still cost much.
      const wastesLittle = verdict === 'fine' || verdict === 'little';
      return costs.isExpensive && wastesLittle ? 'expensive' : ETCD_VERDICTS[verdict];
    }),
  ];
}

const cacheColumns = (report: MetricsReport): ColumnOf<CacheRow>[] => [
  ...firstColumns(report),
  figure('Returned', ({ returned }) => returned),
  figure('Fetched:returned', ({ fetched, returned }) => ratio(fetched, returned), ratioText),
  figure('By index', ({ indexed, lists }) => partOf(indexed, lists), percent),
  figure('Consistent', ({ consistent }) => consistent),
  figure('To etcd', ({ fellBack }) => fellBack),
  figure('Failed', ({ failed }) => failed),
  textColumn('Verdict', ({ verdict }) => CACHE_VERDICTS[verdict]),
];
