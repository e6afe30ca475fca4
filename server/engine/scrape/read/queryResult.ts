/** Turns the result of a query such as `rate()`, which has no metric name, into samples. */
import {
  chooseCount,
  isTotalLabel,
  readCountName,
  type CountName,
} from '#common/input/countColumn';
import { readNumber, WHOLE } from '#common/input/readNumber';
import { ScrapeError } from '../errors';
import { OPEN_REQUESTS } from '../names/families';
import type { QueryGuess } from '../model';
import { UNNAMED } from './querySeries';
import { SampleError, SampleParser, type Sample } from './sampleParser';
import { API_REQUESTS } from '../names/storageRoles';

type Labels = Sample['labels'];

/** Rates become the counters of this much time. */
export const RATE_SECONDS = 60;
const MAX_SERIES = 20_000;

const QUERY = 'query sum by (verb, resource, code) (rate(apiserver_request_total[5m]))';
const NO_VERB = `without a metric name or a verb, it is unclear what it counts: for stored objects, give lines such as "120 pods"; for requests, ${QUERY}`;
const LABEL = /^(?:verb|resource|subresource|group|scope|code|le|quantile)$/i;
const TIME = /^(?:time|timestamp)$/i;
const UNFORMATTED = 'export the data without formatting';

interface ValueCell extends CountName {
  readonly cell: string;
  readonly labels: Labels;
  readonly at: string | undefined;
}

export class QueryResult {
  private readonly series = new Map<string, { labels: Labels; total: number }>();
  private readonly times = new Set<number | string | undefined>();
  private hasFractions = false;
  private isRate = false;
  private readonly unused = new Set<string>();
  /** What groups thousands in this table, once a value has shown it. */
  private groupMark: string | undefined;
  /** Values such as `1.234`, which wait for `groupMark`. */
  private readonly ambiguous: ValueCell[] = [];
  private table: { readonly delimiter: string; readonly header: string[] } | undefined;

  get isTable(): boolean {
    return this.table !== undefined;
  }

  /** Returns whether the line is the header or a row of CSV. Throws `SampleError`. */
  readLine(line: string): boolean {
    if (this.table === undefined) return this.readHeader(line);

    this.readRow(cellsOf(line, this.table.delimiter), this.table.header);
    return true;
  }

  /** Takes one value of a series. Throws `SampleError`. */
  addPoint(labels: Labels, value: number, at: number | string | undefined): void {
    if (labels.has('le') || labels.has('quantile')) {
      throw new SampleError(`it is a bucket or a quantile, not a count of requests: ${QUERY}`);
    }

    if (!labels.has('verb')) throw new SampleError(NO_VERB);
    if (!(value >= 0 && value < Infinity)) throw new SampleError(`its value ${value} is no count`);
    if (this.series.size >= MAX_SERIES) throw new SampleError('there are too many series');

    const kept = [...labels].filter(([name]) => LABEL.test(name)).sort();
    const key = JSON.stringify(kept);
    const total = value + (this.series.get(key)?.total ?? 0);
    this.series.set(key, { labels: new Map(kept), total });
    this.times.add(at);
    this.hasFractions ||= !Number.isInteger(value);
  }

  /** Guesses from the labels and values what was queried, since a result does not say so. */
  get guess(): QueryGuess | undefined {
    const all = [...this.series.values()];
    if (all.length === 0) return undefined;

    const staysOpen = ({ labels }: { labels: Labels }): boolean =>
      !labels.has('code') && /^(?:WATCH|CONNECT)$/i.test(labels.get('verb') ?? '');
    const isOpen = !this.hasFractions && all.every(staysOpen);
    let kind: QueryGuess['kind'] = 'count';
    if (this.isRate) kind = 'rate';
    else if (isOpen) kind = 'open';

    // A count is a whole number, so values with fractions are read as rates per second.
    const scale = this.isRate || this.hasFractions ? RATE_SECONDS : 1;
    const lacks = ['resource', 'code'].filter(
      (name) => !all.some(({ labels }) => labels.has(name)),
    );
    return { kind, scale, unused: [...this.unused], times: this.times.size, lacks };
  }

  /** Throws `ScrapeError` for values that would be misread. */
  samples(): Sample[] {
    // If no value has a fraction, neither has a column that is named as a count.
    if (this.ambiguous.every(({ isWhole }) => isWhole)) this.settle(WHOLE);

    // Locales that group thousands with a point do not separate cells with a comma.
    if (this.table?.delimiter === ',' && this.ambiguous.every(({ cell }) => cell.includes('.'))) {
      this.settle(',');
    }

    const [unread] = this.ambiguous;
    if (unread !== undefined) {
      throw new ScrapeError(
        `no value shows whether "${unread.cell}" has a fraction or thousands: ${UNFORMATTED}`,
      );
    }

    const { kind, scale = 1 } = this.guess ?? {};
    return [...this.series.values()].map(({ labels, total }) => ({
      name: kind === 'open' ? OPEN_REQUESTS : API_REQUESTS,
      labels: new Map([...labels, ['verb', labels.get('verb')?.toUpperCase() ?? '']]),
      // A range query has a value for each time, so use their mean.
      value: (total * scale) / this.times.size,
      at: undefined,
    }));
  }

  /** Detects a table's header: a column for each label or, from Grafana, for each series. */
  private readHeader(line: string): boolean {
    for (const delimiter of [',', ';', '\t', '|']) {
      const header = line.includes(delimiter) ? cellsOf(line, delimiter) : [];
      if (TIME.test(header[0] ?? '') || header.some((name) => /^(?:verb|resource)$/i.test(name))) {
        this.table = { delimiter, header };
        return true;
      }
    }

    return false;
  }

  private readRow(cells: readonly string[], header: readonly string[]): void {
    if (isTotalLabel(cells[0] ?? '')) return;

    if (cells.slice(header.length).some((cell) => cell !== '')) {
      throw new SampleError(`it has more cells than the header: ${UNFORMATTED}`);
    }

    if (header.some((name) => /^__name__$|^[\w:]+\{/.test(name))) {
      throw new SampleError(
        `a metric with its name is read only from JSON or text: save that, or ${QUERY}`,
      );
    }

    const at = cells[header.findIndex((name) => TIME.test(name))];
    const columns = header.map((name, i) => [name, cells[i] ?? ''] as const);
    const series = columns.filter(([name]) => name.startsWith('{'));
    for (const [name, cell] of series.filter(([, text]) => text !== '')) {
      const { labels } = new SampleParser().parse(`${UNNAMED}${name} 0`);
      this.addCell({ ...readCountName('Value'), cell, labels, at });
    }

    if (series.length > 0) return;

    const labels = columns.filter(([name]) => LABEL.test(name));
    if (labels.length === 0) {
      throw new SampleError('no column names a label: set the legend in Grafana to "Verbose"');
    }

    const numbers = columns
      .filter(([name]) => !LABEL.test(name) && !TIME.test(name))
      .map(([name, cell]) => ({ name, cell, ...readCountName(name) }))
      .filter(({ cell, rank }) => rank >= 0 || readNumber(cell) !== undefined);
    const value = numbers.length === 1 ? numbers[0] : chooseCount(numbers);
    if (value === undefined) {
      throw new SampleError('it needs exactly one column of values, such as "Value"');
    }

    for (const { name } of numbers) if (name !== value.name) this.unused.add(name);
    const own = new Map(labels.map(([name, cell]) => [name.toLowerCase(), cell]));
    this.addCell({ ...value, labels: own, at });
  }

  private addCell(value: ValueCell): void {
    const number = readNumber(value.cell, this.groupMark);
    if (number === 'ambiguous' && this.ambiguous.length < MAX_SERIES) {
      // This checks the labels while the line is known.
      this.addPoint(value.labels, 0, value.at);
      this.ambiguous.push(value);
      return;
    }

    if (typeof number !== 'object') {
      throw new SampleError(`its value is not a plain number: ${UNFORMATTED}`);
    }

    this.isRate ||= value.isRate || number.isRate === true;
    if (number.groupMark !== undefined) this.settle(number.groupMark);
    this.addPoint(value.labels, number.value, value.at);
  }

  private settle(groupMark: string): void {
    this.groupMark ??= groupMark;
    for (const each of this.ambiguous.splice(0)) this.addCell(each);
  }
}

/** Splits a CSV line. csv-parse is too large to load for every scrape, and a cell here has no line break. */
function cellsOf(line: string, delimiter: string): string[] {
  const cell = new RegExp(`(?:^|[${delimiter}]) *(?:"((?:[^"]|"")*)"|([^${delimiter}]*))`, 'g');
  return [...line.matchAll(cell)].map(([, quoted, plain = '']) =>
    (quoted?.replaceAll('""', '"') ?? plain).trim(),
  );
}
