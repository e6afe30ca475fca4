/**
 * Reads a text of metrics in pieces and keeps only those that it has a role for, so memory does
 * not grow with the text. Invalid lines are reported by number and skipped.
 */
import { isUnmarkedUtf16, UNMARKED_UTF16 } from '#common/files/decodedText';
import { maskMessage } from '#common/secrets/maskSecrets';
import { withoutBold } from '#common/input/typography';
import { ScrapeError } from '../errors';
import { EtcdctlOutput } from './etcdctlOutput';
import {
  counterKey,
  counterOf,
  dialectOf,
  roleOfSeries,
  ROLES,
  type Counter,
} from '../names/families';
import { LineSplitter, type ScrapeLine } from './lineSplitter';
import type { LineFault, Scrape, ServerScrape } from '../model';
import { QueryResult } from './queryResult';
import { fieldOf, isJson, isQueryResult, promtoolLine, seriesOf, UNNAMED } from './querySeries';
import { ResultSplitter } from './resultSplitter';
import { countFault, SampleError, SampleParser, type Sample } from './sampleParser';
import { COUNTED_KEYS, MEMBER_METRICS } from '../names/storageRoles';
import { withoutCountTime, StoredCounts } from '../storage/storedCounts';
import type { MetricRole } from '../names/metricRole';

const MAX_FAULTS = 20;
/** Most series of one text. A server of a large cluster has some thousands. */
export const MAX_SERIES = 200_000;
/** Maximum metric names of one server. */
const MAX_NAMES = 100_000;
/** Maximum concatenated scrapes in one text. */
export const MAX_SECTIONS = 1000;
/** Maximum instances in one text, whether they are API servers or not. */
export const MAX_INSTANCES = 50_000;

const NO_RESULT = 'it is JSON, but not the result of a Prometheus query';

const tooMany = (): ScrapeError =>
  new ScrapeError(`it holds more than ${MAX_SERIES} series about lists`);

const tooManyServers = (): ScrapeError =>
  new ScrapeError(`it names more than ${MAX_INSTANCES} servers`);

const instanceOf = ({ labels }: Sample): string => labels.get('instance') ?? '';

function readingJson<T>(read: () => T): T {
  try {
    return read();
  } catch (error) {
    if (!(error instanceof SyntaxError)) throw error;

    throw new ScrapeError('its JSON cannot be read: it may be cut off', { cause: error });
  }
}

type Mutable<T> = { -readonly [K in keyof T]: T[K] };

type Kept = 'counters' | 'samples' | 'gates' | 'stored' | 'lines' | 'name' | 'isInstance';

interface Server extends Omit<Mutable<ServerScrape>, Kept> {
  readonly section: number;
  readonly instance: string;
  readonly counters: Map<string, Counter>;
  readonly samples: Map<string, Sample>;
  readonly gates: Map<string, boolean>;
  readonly stored: StoredCounts;
  lines: [number, number];
}

/** What one scrape has had so far. A repeated heading or series starts the next scrape. */
interface Section {
  /** Headings seen, such as `TYPE apiserver_storage_list_total`. */
  readonly headings: Set<string>;
  /** The latest value of each series, by name and all labels. */
  readonly series: Map<string, Pick<Sample, 'at' | 'value'>>;
  /** Whether OpenMetrics' `# EOF` was read. */
  ended: boolean;
}

function seriesKey({ name, labels }: Sample): string {
  return [name, ...[...labels].map(([label, text]) => `${label}=${text}`).sort()].join('\0');
}

const newSection = (): Section => ({ headings: new Set(), series: new Map(), ended: false });

/** Characters after which a text of unknown format is read as lines. */
const MAX_UNDECIDED = 1024 * 1024;

/** Series whose values follow in lines of their own. */
interface OpenSeries {
  readonly series: string;
  readonly line: number;
  /** `VALUE TIME`, the first and the last one. */
  first: string;
  last: string;
}

/** The two bytes that compressed files begin with, as UTF-8 has them. */
const GZIP = '\x1f\ufffd';
const HEADING = /^#[ \t]*(HELP|TYPE|UNIT)[ \t]+([^ \t]+)/;
const EOF_MARK = /^#[ \t]*EOF[ \t]*$/;
/** What is pasted along with a result: the fence of a code block, and etcdctl's errors. */
const NOISE =
  /^(?:```\w*|\{"level":"\w+","ts".*|Failed to get the status .*|Error: .*)(?=\r?\n)|^```$/gm;
const NO_NAME = /^(?=\{\s*(?:\w+\s*=|\}))/;
const NAME = /^[a-zA-Z_:][a-zA-Z0-9_:]*(?=[ \t{])/;
/** A sample, or a line of `uniq -c`, whatever marks surround it. */
const SPOILED_SAMPLE = /\b([a-z]+_\w{1,200})(?:\{|[^\w|]{1,9}\d)/;
const SPOILED_COUNT = /^\W{0,9}\d[\d,.]{0,20}\W{1,9}[a-z/]/;

export class ScrapeReader {
  private readonly parser = new SampleParser();
  private readonly input = new LineSplitter((line) => this.read(line));
  private readonly servers = new Map<string, Server>();
  private readonly words = new Map<string, string>();
  private readonly faults: LineFault[] = [];
  private faultCount = 0;
  private readonly skippedMetrics = new Set<string>();
  private section = newSection();
  private sections = 0;
  private lastSeries = '';
  private kept = 0;
  private others = 0;
  private lineCount = 0;
  private isQueryResult = false;
  private openEnd: number | undefined;
  private readonly stored = new StoredCounts();
  private readonly json = new ResultSplitter((element) => {
    if (this.etcdctl.readStatus(element)) return;

    const samples = seriesOf(element);
    const [first, latest] = [samples[0], samples.at(-1)];
    if (first === undefined || latest === undefined) this.fault(1, NO_RESULT);
    else if (first.name !== UNNAMED) this.takeRange(first, latest, 1);
    else {
      this.trying(1, () => {
        for (const each of samples) this.take(each, 1);
      });
    }
  });
  private readonly result = new QueryResult();
  private readonly etcdctl = new EtcdctlOutput();
  /** The text, until its format is known. */
  private beginning = '';
  private format: 'json' | 'lines' | undefined;
  private openSeries: OpenSeries | undefined;
  /** First samples of ranges. */
  private readonly firsts: { readonly sample: Sample; readonly line: number }[] = [];
  /** When the range of each instance begins. */
  private readonly firstTimes = new Map<string, number>();

  /** `source` names the text in messages. */
  constructor(
    private readonly source: string,
    private readonly roles: ReadonlyMap<string, MetricRole> = ROLES,
  ) {}

  /** Throws `ScrapeError` for binary data. */
  push(text: string): void {
    if (text.startsWith(GZIP) && this.lineCount === 0) {
      throw new ScrapeError('it is compressed: unpack it first');
    }

    if (isUnmarkedUtf16(text)) throw new ScrapeError(`it ${UNMARKED_UTF16}`);
    if (text.includes('\0')) throw new ScrapeError('it is not text: it contains NUL bytes');

    if (this.format === undefined) this.detectFormat(this.withoutNoise(this.beginning + text));
    else if (this.format === 'lines') this.input.push(text);
    else readingJson(() => this.json.push(this.withoutNoise(text)));
  }

  /** Keeps the line breaks, so that the other lines keep their numbers. */
  private withoutNoise(text: string): string {
    return text.replace(NOISE, (line) => {
      if (line.startsWith('Failed')) this.fault(1, 'etcdctl says that a member did not answer');
      return '';
    });
  }

  private detectFormat(text: string): void {
    // Blank lines decide nothing, and would be searched again with each piece.
    const found = isJson(text) ?? (text.length > MAX_UNDECIDED ? false : undefined);
    this.beginning = found === undefined ? text : '';
    if (found === undefined) return;

    this.format = found ? 'json' : 'lines';
    this.push(text);
  }

  end(): Scrape {
    if (this.format === 'json') this.endJson();
    else this.input.push(this.beginning);
    this.beginning = '';
    this.input.end();
    this.endSeries();
    for (const sample of [...this.result.samples(), ...this.etcdctl.samples()]) {
      this.take(sample, 1);
    }

    const { source, faults, faultCount, kept, others, openEnd } = this;
    const all = [...this.servers.values()].map((server) => this.named(server));
    const has = ({ samples }: ServerScrape, isOfEtcd: boolean): boolean =>
      [...samples.values()].some(({ name }) => MEMBER_METRICS.includes(name) === isOfEtcd);
    const servers = all.filter((server) => server.counters.size > 0 || has(server, false));
    const counts = { faultCount, kept, others, lines: this.lineCount };
    const named = all.find(({ version }) => version !== '');
    const build = named && { build: { version: named.version, gates: named.gates } };
    return {
      source,
      servers,
      members: all.filter((server) => has(server, true)),
      guess: this.result.guess,
      isQueryResult: this.isQueryResult || this.result.isTable,
      hasRoundedSizes: this.etcdctl.hasRoundedSizes,
      ...build,
      stored: this.stored.result(),
      start: this.startOfRange(),
      faults,
      skippedMetrics: [...this.skippedMetrics],
      ...counts,
      openEnd,
    };
  }

  private endJson(): void {
    this.lineCount = 1;
    const document = readingJson(() => this.json.end());
    this.isQueryResult = isQueryResult(document);
    if (this.isQueryResult) return;

    const error = fieldOf(document, 'error');
    if (typeof error === 'string') {
      const text = maskMessage(error)
        .replace(/[^\x20-\x7e]+/g, ' ')
        .slice(0, 200);
      throw new ScrapeError(`Prometheus answered with an error: ${text}`);
    }

    this.fault(1, NO_RESULT);
  }

  /** Runs `read`. If that throws `SampleError`, notes a fault and returns false. */
  private trying(line: number, read: () => void, suffix = ''): boolean {
    try {
      read();
      return true;
    } catch (error) {
      if (!(error instanceof SampleError)) throw error;

      this.fault(line, `${error.message}${suffix}`);
      return false;
    }
  }

  private takeRange(first: Sample, latest: Sample, line: number): void {
    const role = this.roles.get(latest.name);
    if (role === undefined) {
      this.others++;
      return;
    }

    const isTaken = this.trying(line, () => this.take(latest, line));
    if (!isTaken || first.at === latest.at) return;

    const known = this.firstTimes.get(instanceOf(first)) ?? Infinity;
    this.firstTimes.set(instanceOf(first), Math.min(known, first.at ?? Infinity));
    if (this.firstTimes.size > MAX_INSTANCES) throw tooManyServers();

    if (roleOfSeries(role, first.labels) !== undefined) this.firsts.push({ sample: first, line });
  }

  /** Each server as it was at its first time: a series that comes later began at 0. */
  private startOfRange(): Scrape | undefined {
    if (this.firstTimes.size === 0) return undefined;

    const reader = new ScrapeReader(this.source, this.roles);
    for (const { sample, line } of this.firsts) {
      if (sample.at === this.firstTimes.get(instanceOf(sample))) {
        reader.takeRange(sample, sample, line);
      }
    }

    return reader.end();
  }

  private named({ section, instance, ...server }: Server): ServerScrape {
    const place = this.sections === 0 ? this.source : `${this.source}#${section + 1}`;
    const isInstance = instance !== '';
    const stored = server.stored.result();
    return { ...server, stored, name: isInstance ? instance : place, isInstance };
  }

  private read(line: ScrapeLine): void {
    this.lineCount = line.number;
    const text = withoutBold(line.text).trimStart().replace(NO_NAME, UNNAMED);
    if (line.cut) this.fault(line.number, 'it is longer than 1 MiB');
    else if (text.startsWith('#')) this.readComment(text);
    else if (text.trimEnd() !== '') this.readSample(line, text);
  }

  private readComment(text: string): void {
    if (EOF_MARK.test(text)) {
      this.section.ended = true;
      return;
    }

    const [, kind = '', name = ''] = HEADING.exec(text) ?? [];
    if (name === '') return;

    const heading = `${kind} ${name}`;
    if (this.section.ended || this.section.headings.has(heading)) this.beginSection();
    const { headings } = this.section;
    if (headings.size < MAX_NAMES) headings.add(this.word(heading));
  }

  /** The next text of metrics begins in the same file: of another server, or of another time. */
  private beginSection(): void {
    this.section = newSection();
    this.sections++;
    if (this.sections >= MAX_SECTIONS) {
      throw new ScrapeError(`it holds more than ${MAX_SECTIONS} scrapes`);
    }
  }

  private readSample(line: ScrapeLine, text: string): void {
    if (!line.ended) this.openEnd = line.number;
    if (text.includes('=>') || this.openSeries !== undefined) {
      if (this.readPromtool(text, line.number)) return;
    }

    const name = NAME.exec(text)?.[0];

    // A whole scrape has headings, and no other figures.
    const mayBePasted = this.section.headings.size === 0 && name !== UNNAMED;

    // Lines of other metrics are not parsed, except for a last line that may be cut off.
    const isOther = name !== undefined && name !== UNNAMED && !this.roles.has(name) && line.ended;
    const read = (): void => {
      if (mayBePasted && (this.etcdctl.readLine(text) || this.result.readLine(text))) return;

      if (isOther) this.others++;
      else this.take(withoutCountTime(this.parser.parse(text)), line.number);
    };

    if (this.trying(line.number, read, line.ended ? '' : ': the text ends in the middle of it')) {
      return;
    }

    const metric = SPOILED_COUNT.test(text) ? COUNTED_KEYS : (SPOILED_SAMPLE.exec(text)?.[1] ?? '');
    if (this.roles.has(metric)) this.skippedMetrics.add(metric);
    else if (this.result.isTable || name === UNNAMED) this.skippedMetrics.add(UNNAMED);
  }

  /** Reads a line of `promtool`'s output. Returns false for any other line. */
  private readPromtool(text: string, line: number): boolean {
    const found = promtoolLine(text);
    if (found === undefined) return false;

    const { series, sample } = found;
    if (series !== '') {
      this.endSeries();
      this.openSeries = { series, line, first: sample, last: sample };
    } else if (this.openSeries !== undefined) {
      this.openSeries.first ||= sample;
      this.openSeries.last = sample;
    }

    const open = this.openSeries;
    if (open !== undefined && sample !== '' && open.series.startsWith(`${UNNAMED}{`)) {
      this.trying(line, () => this.take(this.parser.parse(`${open.series} ${sample}`), line));
    }

    return true;
  }

  private endSeries(): void {
    const open = this.openSeries;
    this.openSeries = undefined;
    if (open === undefined || open.last === '' || open.series.startsWith(`${UNNAMED}{`)) return;

    const name = NAME.exec(`${open.series} `)?.[0];
    if (name !== undefined && !this.roles.has(name)) {
      this.others++;
      return;
    }

    this.trying(open.line, () => {
      const latest = this.parser.parse(`${open.series} ${open.last}`);
      const first =
        open.first === open.last ? latest : this.parser.parse(`${open.series} ${open.first}`);
      this.takeRange(first, latest, open.line);
    });
  }

  private take(sample: Sample, line: number): void {
    if (sample.name === UNNAMED) {
      this.result.addPoint(sample.labels, sample.value, sample.at);
      return;
    }

    const role = roleOfSeries(this.roles.get(sample.name), sample.labels);
    if (role === undefined) {
      this.others++;
      return;
    }

    // These two are gauges, not counters: a server reports -1 for a figure that it does not know.
    const fault = role === 'stored' || role === 'sample' ? undefined : countFault(sample.value);
    if (fault !== undefined) throw new SampleError(fault);

    const before = this.placeSample(sample);
    const server = this.serverOf(instanceOf(sample), line);
    if (sample.at !== undefined) server.at = Math.max(server.at ?? sample.at, sample.at);
    this.record(server, role, sample, before);
  }

  /** Stores a sample in the part of `server` that its role belongs to. */
  private record(server: Server, role: MetricRole, sample: Sample, before: number): void {
    const { value } = sample;
    if (role === 'stored') {
      server.stored.add(sample);
      this.stored.add(sample);
    } else if (role === 'sample') {
      this.countSeries();
      server.samples.set(seriesKey(sample), sample);
    } else if (role === 'start') server.startedAt = value;
    else if (role === 'lastGc') server.lastGcAt = value;
    else if (role === 'build') server.version = this.label(sample, 'git_version');
    else if (role === 'gate') server.gates.set(this.label(sample, 'name'), value === 1);
    else this.keep(server, role, sample, before);
  }

  /**
   * A repeated series begins the next scrape, unless it has a later time: then this returns its earlier
   * value. Adjacent samples with the same time are parts of one series, from which a label was dropped.
   */
  private placeSample(sample: Sample): number {
    const { at, value } = sample;
    const series = seriesKey(sample);
    const before = this.section.series.get(series);
    const isLater = at !== undefined && before?.at !== undefined && at > before.at;
    const isPart = at !== undefined && at === before?.at && series === this.lastSeries;
    this.lastSeries = series;
    if (this.section.ended || (before !== undefined && !isLater && !isPart)) this.beginSection();
    if (this.section.series.size >= MAX_SERIES) throw tooMany();

    this.section.series.set(this.word(series), { at, value });
    return isLater ? before.value : 0;
  }

  private serverOf(instance: string, line: number): Server {
    const key = `${this.sections}\0${instance}`;
    const known = this.servers.get(key);
    if (known !== undefined) {
      known.lines = [known.lines[0], line];
      return known;
    }

    if (this.servers.size >= MAX_INSTANCES) throw tooManyServers();

    const server: Server = {
      section: this.sections,
      instance: this.word(instance),
      lines: [line, line],
      counters: new Map(),
      samples: new Map(),
      gates: new Map(),
      stored: new StoredCounts(),
      dialect: undefined,
      version: '',
      startedAt: undefined,
      lastGcAt: undefined,
      at: undefined,
    };
    this.servers.set(key, server);
    return server;
  }

  /** Counts one more kept series, and throws if that is over the limit. */
  private countSeries(): void {
    this.kept++;
    if (this.kept > MAX_SERIES) throw tooMany();
  }

  /** Adds up series that differ only in labels that are not used. */
  private keep(server: Server, role: MetricRole, { labels, value }: Sample, before: number): void {
    this.countSeries();
    server.dialect ??= dialectOf(role, labels);
    const own = new Map([...labels].map(([label, text]) => [label, this.word(text)]));
    const counter = counterOf(role, own, value);
    const key = counterKey(counter);
    const sum = (server.counters.get(key)?.value ?? 0) + value - before;
    server.counters.set(key, { ...counter, value: sum });
  }

  private label({ labels }: Sample, name: string): string {
    return this.word(labels.get(name) ?? '');
  }

  private fault(line: number, why: string): void {
    this.faultCount++;
    if (this.faults.length < MAX_FAULTS) this.faults.push({ line, why });
  }

  /** Returns one shared copy of the text, which does not keep its source chunk in memory. */
  private word(text: string): string {
    const known = this.words.get(text);
    if (known !== undefined) return known;

    const own = Buffer.from(text, 'utf8').toString('utf8');
    this.words.set(own, own);
    return own;
  }
}
