/** What the terminal and the page say about a comparison that ran. */
import { bytesText, counted, thousands } from '#common/text/numbers';
import { asSentence } from '#common/text/sentences';
import { duration } from '#common/text/time';
import { wayTitles, type ComparisonDescription } from '#protocol/reports/compare';
import {
  estimated,
  measured,
  numberColumn,
  tableOf,
  textColumn,
  type ColumnOf,
} from '#protocol/reportLayout/table';
import { overFetched, type ComparedWay, type Comparison, type RunFigures } from './model';
import { describeWay, isOurWay, NO_STREAM, samenessText, type ComparedSubject } from './words';

/** The median; 0 without values. */
export function medianOf(values: readonly number[]): number {
  const sorted = [...values].sort((a, b) => a - b);
  const half = sorted.length / 2;
  const [low = 0, high = 0] = [sorted[Math.ceil(half) - 1], sorted[Math.floor(half)]];
  return (low + high) / 2;
}

const figure = (
  header: string,
  value: (run: RunFigures) => number,
  format: (value: number) => string = thousands,
): ColumnOf<ComparedWay> =>
  numberColumn(header, ({ figures, broken }) => {
    const run = figures ?? broken;
    return measured(run && value(run), format);
  });

/** A table column for a figure of what etcd sent. For a stream that was closed early, it is a lower bound. */
const sentFigure: typeof figure = (header, value, format = thousands) =>
  numberColumn(header, ({ figures, broken }) => {
    const run = figures ?? broken;
    if (!run?.closedEarly) return measured(run && value(run), format);
    return estimated(value(run), (least) => `≥ ${format(least)}`, '');
  });

const REQUESTS = figure('Requests', ({ requests }) => requests);
const FETCHED = sentFigure('Fetched', ({ fetched }) => fetched);
const BYTES = sentFigure('Bytes', ({ bytes }) => bytes, bytesText);
const TIME = numberColumn<ComparedWay>('Time', ({ figures, broken, durationsMs }) =>
  measured(figures ? medianOf(durationsMs) : broken?.durationMs, duration),
);

const columnsOf = ({ toTheEnd }: ComparedSubject): ColumnOf<ComparedWay>[] => [
  textColumn('Way', ({ way }) => wayTitles[way]),
  ...(toTheEnd ? [figure('Lists', ({ lists }) => lists)] : []),
  REQUESTS,
  FETCHED,
  sentFigure('Over-fetched', overFetched),
  figure('Evaluated', ({ evaluated }) => evaluated),
  figure('Returned', ({ returned }) => returned),
  BYTES,
  sentFigure('Largest reply', ({ largestReplyBytes }) => largestReplyBytes, bytesText),
  TIME,
];

const BOUNDS =
  '≥ marks a lower bound: we closed the stream early, and cannot count what etcd had sent ahead.';

function stateNote({ figures, broken, unsupported }: ComparedWay): string | undefined {
  if (unsupported) return NO_STREAM;
  if (figures !== undefined) return undefined;
  return broken === undefined ? 'Not run' : 'Incomplete';
}

export function describeComparison(
  comparison: Comparison,
  subject: ComparedSubject,
  isFinished: boolean,
): ComparisonDescription {
  const { ways } = comparison;
  const columns = columnsOf(subject);
  const rounds = Math.max(...ways.map(({ durationsMs }) => durationsMs.length));
  const table = tableOf(ways, {
    title: 'All figures',
    columns,
    note: stateNote,
    item: ({ figures }) => ({ isDone: figures !== undefined }),
  });
  return {
    verdict: [verdictText(comparison, subject, isFinished)],
    findings: [],
    tables: [table],
    chartedColumns: [REQUESTS, FETCHED, BYTES, TIME].map((column) => columns.indexOf(column)),
    notes: [
      ...(subject.userServer ? [`These figures are of our own runs. ${subject.userServer}`] : []),
      ...ways.map(({ way }) => `${wayTitles[way]}: ${describeWay(way, subject)}.`),
      'Over-fetched keys arrived after the list was already full.',
      ...(ways.some(({ figures, broken }) => (figures ?? broken)?.closedEarly) ? [BOUNDS] : []),
      rounds > 1
        ? `Times are the median of ${rounds} runs.`
        : `Times are from one run. For median times, ${subject.howToRepeat ?? 'use "etcd-list compare --repeat=5"'}.`,
      ...(isFinished ? [asSentence(samenessText(comparison, subject.toTheEnd))] : []),
    ],
  };
}

/** Says which way took the fewest requests. Names a winner only if every way finished. */
function verdictText({ ways }: Comparison, subject: ComparedSubject, isFinished: boolean): string {
  const done = ways.flatMap(({ way, figures }) => (figures ? [{ way, ...figures }] : []));
  const [first] = done;
  if (!isFinished || first === undefined) {
    const planned = ways.filter(({ unsupported }) => !unsupported).length;
    return `${done.length} of ${planned} ways finished on ${subject.source}.`;
  }

  if (done.length === 1) return `Only one way could run on ${subject.source}.`;

  const page = subject.toTheEnd ? '' : 'first page of ';
  const same = `All ${done.length} ways returned the same ${page}${counted(first.returned, 'object')} on ${subject.source}`;
  const fewest = Math.min(...done.map(({ requests }) => requests));
  const doubling = done.find(({ way }) => way === 'pages');
  if (fewest === doubling?.requests) {
    return `${same}, and none beat the ${counted(fewest, 'request')} of doubling pages.${drawbacksText([doubling], done)}`;
  }

  const winners = done.filter(({ requests }) => requests === fewest);
  const names = new Intl.ListFormat('en').format(
    winners.map(({ way }) => wayName(way) + (isOurWay(way, subject) ? ' (not in Kubernetes)' : '')),
  );
  const against = doubling ? `, against ${thousands(doubling.requests)} with doubling pages` : '';
  return `${same}, and ${names} took the fewest requests: ${thousands(fewest)}${against}.${drawbacksText(winners, done)}`;
}

type FinishedWay = RunFigures & Pick<ComparedWay, 'way'>;

const wayName = (way: ComparedWay['way']): string =>
  way === 'stream' ? 'the stream' : wayTitles[way].toLowerCase();

/** Sizes that differ by less than a tenth count as equal. */
const NOTABLE_RATIO = 1.1;

const DRAWBACKS = [
  ['bytes', 'read the most bytes', 'read more bytes'],
  ['largestReplyBytes', 'had the largest reply', 'had a larger reply'],
] as const;

function drawbacksText(winners: readonly FinishedWay[], done: readonly FinishedWay[]): string {
  const clauses = winners.map((winner) => drawbackText(winner, done)).filter(Boolean);
  return clauses.length === 0 ? '' : ` But ${clauses.join('; ')}.`;
}

/** The first size in which the winner is the worst of all, or worse than doubling pages; or empty. */
function drawbackText(winner: FinishedWay, done: readonly FinishedWay[]): string {
  for (const [size, worst, worse] of DRAWBACKS) {
    const sorted = [...done].sort((a, b) => a[size] - b[size]);
    const others = done.filter((other) => other !== winner);
    const isWorst = others.every((other) => !other.closedEarly && other[size] <= winner[size]);
    const better = isWorst ? sorted[0] : done.find(({ way }) => way === 'pages');
    if (better === undefined || winner[size] <= NOTABLE_RATIO * better[size]) continue;

    const against = `against ${bytesText(better[size])} with ${wayName(better.way)}`;
    const amount = `${winner.closedEarly ? 'at least ' : ''}${bytesText(winner[size])}`;
    return `${wayName(winner.way)} ${isWorst ? worst : worse}: ${amount}, ${against}`;
  }

  return '';
}
