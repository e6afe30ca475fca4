/** What the terminal and the page say before a comparison reads anything. */
import { exactly, rangeText, type Figure } from '#common/text/estimatedFigure';
import { bytesText, counted, thousands } from '#common/text/numbers';
import { wayTitles } from '#protocol/reports/compare';
import type { EtcdEstimate } from '#protocol/costs/estimate';
import type { Report } from '#protocol/reports/report';
import type { StoredKeys } from '#explain/cost/estimateModel';
import { sumOf } from '#explain/cost/figures';
import { matchText, sourceTexts } from '#explain/answer/estimate/assumptions';
import { keysText, storedText } from '#explain/answer/estimate/estimateText';
import {
  estimated,
  numberColumn,
  tableOf,
  textColumn,
  UNKNOWN_CELL,
  type ColumnOf,
} from '#protocol/reportLayout/table';
import type { Forecast, WayEstimate } from './forecast';
import { isOurWay, NO_STREAM, type ComparedSubject } from './words';

const SENDS_AHEAD = 'The stream can cost more than estimated: etcd sends ahead until we close it.';

interface Line extends Pick<Forecast, 'estimate'> {
  readonly name: string;
}

export function describeForecast(
  forecasts: readonly Forecast[],
  sample: StoredKeys,
  subject: ComparedSubject,
  rounds = 1,
): Report {
  const possible = forecasts.flatMap(({ estimate }) => estimate ?? []);
  const runs = Array.from({ length: rounds }, () => possible).flat();
  const total = sumEstimates(runs);
  const bytes = rangeText(figureOf(total, 'bytes'), bytesText);
  const size = `${total.isPartial ? 'at least' : 'about'} ${bytes}`;
  const lines: Line[] = [
    ...forecasts.map(({ way, estimate }) => ({ name: wayTitles[way], estimate })),
    { name: rounds === 1 ? 'Total' : `Total of ${rounds} rounds`, estimate: total },
  ];
  const table = tableOf(lines, {
    title: 'Estimated reads',
    columns: [
      textColumn('Way', ({ name }) => name),
      costColumn('Requests', 'requests'),
      costColumn('Keys', 'keys'),
      costColumn('Bytes', 'bytes', bytesText),
    ],
    note: ({ estimate }) => (estimate === undefined ? NO_STREAM : undefined),
  });
  const ours = forecasts
    .filter(({ way }) => isOurWay(way, subject))
    .map(({ way }) => wayTitles[way].toLowerCase());
  const hasStream = forecasts.some(({ way, estimate }) => way === 'stream' && estimate);
  const closesStream = hasStream && isOurWay('stream', subject);
  const part = subject.toTheEnd ? 'this list' : 'the first page of this list';
  return {
    verdict: [
      `The comparison reads ${part} ${counted(runs.length, 'time')} from ${subject.source}, ${size} in all.`,
    ],
    findings: [],
    tables: [table],
    notes: [
      ...sampleTexts(sample, subject),
      ...(closesStream ? [SENDS_AHEAD] : []),
      ...(ours.length === 0
        ? []
        : [`Only for comparison, not used by Kubernetes for this list: ${ours.join(', ')}.`]),
    ],
  };
}

/** One figure of a way's estimate. A missing one is 0, since only a sample of an empty range has no object size. */
const figureOf = ({ cost }: WayEstimate, name: keyof EtcdEstimate): Figure =>
  cost[name] ?? exactly(0);

function costColumn(
  header: string,
  name: keyof EtcdEstimate,
  format: (value: number) => string = thousands,
): ColumnOf<Line> {
  return numberColumn(header, ({ estimate }) => {
    if (estimate === undefined) return UNKNOWN_CELL;

    const figure = figureOf(estimate, name);
    const isRange = format(figure.low) !== format(figure.high);

    // A range already shows that the figure is an estimate.
    const estimateMark = isRange ? '' : '~';

    // The figures of a partial estimate are minimums.
    const mark = estimate.isPartial ? '≥ ' : estimateMark;
    return estimated(figure.likely, () => rangeText(figure, format), mark);
  });
}

function sumEstimates(estimates: readonly WayEstimate[]): WayEstimate {
  const add = (name: keyof EtcdEstimate): Figure =>
    sumOf(estimates.map((one) => figureOf(one, name)));
  return {
    cost: { requests: add('requests'), keys: add('keys'), bytes: add('bytes') },
    isPartial: estimates.some(({ isPartial }) => isPartial),
  };
}

function sampleTexts(sample: StoredKeys, { filtered }: ComparedSubject): string[] {
  if (sample.keys === 0) return ['etcd has no keys for this list.'];

  const basis = `Estimated for ${filtered ? storedText(sample) : keysText(sample)}.`;
  const matches = filtered ? matchText(sample) : undefined;
  return [basis, ...(matches === undefined ? [] : [matches]), ...sourceTexts(sample)];
}
