/** Passes on the requests of one file without their credentials, and counts what is skipped in it. */
import { asCause, reasonOfLine } from '#diagnosis/reasons/findReason';
import { MAX_RESULT_ROWS } from '../query/columns';
import { addToResult } from './countedResult';
import { ExportCheck } from './exportCheck';
import { lineTime, type LineTime } from './forms/logLines';
import type { TotalsRow } from './forms/totalsRow';
import type { LoggedRequest, LoggedLine } from './loggedRequest';
import {
  UNREAD_COUNTS,
  type CountedResult,
  type FileName,
  type LogForm,
  type ReadLog,
  type SkipKind,
  type Skipped,
} from './logReport';
import { RequestCleaner } from './requestCleaner';

export interface LogListener {
  readonly onRequest: (request: LoggedRequest) => void;
  /** Requests keep their `statusMessage`, which takes time to mask. */
  readonly keepsMessages?: boolean;
  readonly onLine?: (line: LoggedLine) => void;
  /** Gets each counted row that has no request, but a user or a user agent. An unknown count is NaN. */
  readonly onSender?: (name: string, count: number) => void;
}

/** A time comes no later in a line. */
const MAX_HEADER_LENGTH = 300;
/** This many requests wait for a later one to show that the file's times are exact. */
const MAX_HELD_REQUESTS = 1000;

export class FileTally {
  /** Where the reader is, from 1. */
  line = 1;
  /** Set before the rest of a file that is cut off is read, whose last event needs no warning of its own. */
  isCutOff = false;
  /** Grows with each request and each skipped thing, so a reader can tell whether a part gave any. */
  marks = 0;
  events = 0;
  hasLocalTimes = false;
  private hasRoundedTimes = false;
  private hasExactTimes = false;
  private readonly held: { request: LoggedRequest; mayBeRounded: boolean }[] = [];
  private checksum = 0;
  /** 0 if each row without an audit ID has come twice. */
  private unpaired = 0;
  private statedLines = 0;
  private lastLineTime: LineTime | undefined;
  readonly exportCheck = new ExportCheck();
  private readonly cleaner = new RequestCleaner();
  private counted: CountedResult | undefined;
  private readonly totals: TotalsRow[] = [];
  private form: LogForm = 'audit';
  private readonly skips = new Map<SkipKind, { count: number; line: number; columns?: string[] }>();

  constructor(
    readonly listener: LogListener,
    /** For times that have no year. */
    readonly now: number,
  ) {}

  add(request: LoggedRequest, form: LogForm, isCut = false, mayBeRounded = false): void {
    if (isCut && this.isCutOff) return;

    if (request.counted) this.counted = addToResult(this.counted, request, request.counted);
    else if (isCut) this.skip('cut-event');
    else if ((request.receivedAt ?? request.stageAt) === undefined) this.skip('no-time');

    // Repeats without an audit ID cannot be dropped, so these sums let us warn of doubled rows.
    if (request.id === '' && request.slowLog === undefined) {
      const hash = hashOf(request);
      this.checksum += hash;
      this.unpaired ^= hash;
    }

    if (this.events === 0) this.form = form;
    this.events++;
    this.marks++;
    const cleaned = this.cleaner.clean(request, this.listener.keepsMessages);
    if (!this.hasRoundedTimes && this.held.length === 0) {
      this.listener.onRequest(cleaned);
      return;
    }

    // The times look rounded so far, but a later request may show that they are exact.
    this.held.push({ request: cleaned, mayBeRounded });
    if (!this.hasRoundedTimes || this.held.length >= MAX_HELD_REQUESTS) this.flush();
  }

  /** Passes on the requests that wait. Call it at the end of the file. */
  flush(): void {
    for (const { request, mayBeRounded } of this.held.splice(0)) {
      const isRounded = mayBeRounded && this.hasRoundedTimes;
      this.listener.onRequest(isRounded ? { ...request, stageAt: undefined } : request);
    }
  }

  get hasCounts(): boolean {
    return this.counted !== undefined;
  }

  /** Durations are unknown unless one shows that the file's times are neither rounded nor copies of each other. */
  addWithTwoTimes(request: LoggedRequest, form: LogForm, isCut = false): void {
    const { receivedAt, stageAt, stage } = request;
    const hasDuration =
      receivedAt !== undefined && stageAt !== undefined && stage !== 'RequestReceived';
    if (hasDuration) {
      this.hasExactTimes ||= stageAt !== receivedAt && (stageAt % 1000) + (receivedAt % 1000) > 0;
      this.hasRoundedTimes = !this.hasExactTimes;
    }

    this.add(request, form, isCut, hasDuration);
  }

  ignoreColumns(names: readonly string[]): void {
    if (names.length === 0 || this.skips.has('unused-columns')) return;

    this.skips.set('unused-columns', { count: 1, line: this.line, columns: shortNames(names) });
  }

  addTotals(row: TotalsRow): void {
    this.marks++;
    if (this.events === 0) this.form = 'counted';
    if (this.totals.length < MAX_RESULT_ROWS) this.totals.push(row);
    else this.skip('many-totals');
  }

  /** Takes a line that is no request. Some have no time of their own, but a text without any is no log. */
  readLine(text: string, at?: number): void {
    const own = at === undefined ? lineTime(text.slice(0, MAX_HEADER_LENGTH), this.now) : { at };
    const time = own ?? this.lastLineTime;
    this.lastLineTime = time;
    if (time === undefined) return;

    const stated = asCause(reasonOfLine(text));
    this.listener.onLine?.({ stated, ...time });
    if (stated === undefined) return;

    this.marks++;
    this.statedLines++;
  }

  skip(kind: SkipKind, columns?: readonly string[], count = 1): void {
    if (kind === 'unreadable' && this.isCutOff) return;

    this.marks++;
    const known = this.skips.get(kind);
    if (known === undefined) {
      this.skips.set(kind, {
        count,
        line: this.line,
        ...(columns && { columns: shortNames(columns) }),
      });
    } else known.count += count;
  }

  read(name: FileName): ReadLog | undefined {
    const { form, events, hasLocalTimes, hasRoundedTimes, checksum, counted, totals } = this;
    const cut = this.exportCheck.cut(events, counted, totals.length > 0);
    return events === 0 && totals.length === 0
      ? undefined
      : {
          ...name,
          form,
          events,
          ...(hasLocalTimes && { hasLocalTimes }),
          ...(hasRoundedTimes && { hasRoundedTimes }),
          ...(checksum > 0 && events > 1 && { checksum }),
          ...(counted && this.unpaired === 0 && { isDoubled: true }),
          ...(cut && { cut }),
          ...(counted && { counted }),
          ...(totals.length > 0 && { totals }),
        };
  }

  /** Lists what we skipped in the file. For a file without requests, it also says why there are none. */
  skipped(name: FileName): Skipped[] {
    const whole = { ...name, count: 1, line: undefined };
    if (this.events === 0 && this.skips.has('not-text')) return [{ ...whole, kind: 'binary-file' }];

    const parts = [...this.skips].map(([kind, where]) => ({ ...name, kind, ...where }));

    // Each of these already explains a file without requests.
    const hasReason =
      this.isCutOff ||
      this.statedLines > 0 ||
      this.totals.length > 0 ||
      this.skips.has('gcloud-yaml') ||
      UNREAD_COUNTS.some((kind) => this.skips.has(kind));
    if (this.events > 0 || hasReason) return parts;

    const { mayBeEmpty, query } = this.exportCheck;
    const isEmptyResult = mayBeEmpty && parts.length === 0;
    if (isEmptyResult) return [{ ...whole, kind: 'empty-result', ...(query && { query }) }];
    return [{ ...whole, kind: 'no-requests' }, ...parts];
  }
}

const shortNames = (names: readonly string[]): string[] =>
  names.slice(0, 5).map((name) => name.slice(0, 40).replace(/[^\p{L}\w ()*.,#/@-]/gu, '?'));

/** Hashes a request or counted row, with the same result whatever format it was read from. */
function hashOf({
  uri,
  verb,
  agent,
  user,
  code = 0,
  receivedAt = 0,
  counted,
}: LoggedRequest): number {
  const text = [uri, verb, agent, user, code, Math.floor(receivedAt / 1000), counted?.count].join();
  let hash = 0;
  for (let i = 0; i < text.length; i++) hash = Math.imul(hash, 16_777_619) ^ text.charCodeAt(i);
  return (hash >>> 1) + 1;
}
