/** Finds the requests in a JSON value, at any depth and also inside its strings. */
import { isTotalLabel } from '#common/input/countColumn';
import { parseJson } from '#common/input/parseJson';
import { readKnownNumber } from '#common/input/readNumber';
import { CellRows } from './cellRows';
import type { FileTally } from './fileTally';
import { AFTER_KEY, hasOwnCount, hasSeveralResults, isBucket } from './forms/aggregations';
import { fromAksRow, fromAuditEvent } from './forms/auditEvent';
import { jsonColumns, rowFields } from './forms/columns';
import { fromCountedRow } from './forms/countedRow';
import { fromEtcdJson } from './forms/etcdLines';
import { isFields, nestFields, textOf, type Fields } from './forms/fields';
import { fromGkeEntry, isGkePayload } from './forms/gkeEntry';
import { fromServerJson } from './forms/logLines';
import { RowReader, type RowCells } from './forms/rowCells';
import { isKibanaTime, parseTime } from './forms/times';
import { fromTotalsRow, isTotalsTable } from './forms/totalsRow';
import { MAX_DEPTH } from './limits';
import type { LoggedRequest } from './loggedRequest';
import type { LogForm } from './logReport';
import { TraceReader } from './traceReader';

const FORMS: readonly (readonly [LogForm, (fields: Fields) => LoggedRequest | undefined])[] = [
  ['audit', fromAuditEvent],
  ['aks', fromAksRow],
  ['gke', fromGkeEntry],
  ['server', fromServerJson],
  ['etcd', fromEtcdJson],
];

/** Every form has one of these, however its quotes are escaped. So has the first or last half of an event. */
export const REQUEST_HINT =
  /(?:requestURI|RequestUri|auditID|audit-ID|stageTimestamp|protoPayload|protopayload_auditlog)\\*["']|HTTP[\\"]+ verb=|AUDIT: id=|Trace\[\d+\]: |apply request took too long|took too long \(|slow fdatasync|sync duration of |":\s?\\*"audit\.k8s\.io\/v1\\*"/;

const MIN_EVENT_LENGTH = 40;

/** What Kibana and Splunk call all values beyond the top ones. */
const OTHER = /^(?:__)?other(?:__)?$/i;

/** Queries that select fields give them names with dots. */
const FLAT_NAME =
  /(?:user\.username|responseStatus\.code|objectRef\.resource|\.requestURI|\.methodName)$/;

export class RequestFinder {
  /** A row does not show this if its count is empty. */
  hasCountColumn = false;
  readonly traces: TraceReader;
  private readonly cellRows = new CellRows();
  private readonly rows = new RowReader();

  constructor(
    readonly tally: FileTally,
    private readonly searchText: (text: string, depth: number) => void,
  ) {
    this.traces = new TraceReader(tally);
  }

  search(value: unknown, depth: number): void {
    if (typeof value === 'string' ? !REQUEST_HINT.test(value) : !isFields(value)) return;

    if (depth > MAX_DEPTH) this.tally.skip('too-deep');
    else if (typeof value === 'string') this.searchText(value, depth + 1);
    else if (Array.isArray(value)) this.searchArray(value, depth);
    else this.searchFields(value as Fields, depth);
  }

  /** Counts the request if the object itself is one. One that is cut off must name its caller. */
  take(fields: Fields, isCut = false): boolean {
    if (isBucket(fields)) return !isCut && this.takeBucket(fields);

    const row = this.rows.read(fields);

    // A shipper's record around an event may have a count and a user of its own.
    const isCounted = row?.isCounted === true && !Object.values(fields).some(holdsRequest);
    if (isCounted || isTotalsTable(Object.keys(fields))) {
      return !isCut && this.takeCounted(fields, row);
    }

    if (row?.cells.has('requesturi') === true) this.tally.ignoreColumns(row.unused);

    // `searchFields` nests names such as `user.username`, and then tries again.
    if (isFlat(fields)) return false;

    for (const [form, read] of FORMS) {
      const request = read(fields);
      if (request !== undefined) return this.takeRequest(request, form, fields, isCut);
    }

    this.tally.exportCheck.read(fields);
    return false;
  }

  /** Counts one request. Returns false for a cut line from etcd, or one without agent and code. */
  private takeRequest(
    request: LoggedRequest,
    form: LogForm,
    fields: Fields,
    isCut: boolean,
  ): boolean {
    if (isCut && (form === 'etcd' || (request.agent === '' && request.code === undefined))) {
      return false;
    }

    const needsCount = this.tally.hasCounts || this.hasCountColumn;

    // Among counted rows, this is a row that lacks its count, and not a single event.
    if (request.id === '' && request.receivedAt === undefined && needsCount) {
      this.tally.skip('few-columns');
      return true;
    }

    if (hasBrokenCell(fields, request)) this.tally.skip('broken-cell');
    if (isKibanaTime(fields.requestReceivedTimestamp ?? fields.stageTimestamp)) {
      this.tally.hasLocalTimes = true;
    }

    if (form === 'audit' || form === 'aks') this.tally.addWithTwoTimes(request, form, isCut);
    else this.tally.add(request, form, isCut);
    if (form === 'etcd' && fields.error !== undefined) this.readAsLine(fields);
    return true;
  }

  /** Searches the members of an object that is no request itself. */
  searchMembers(fields: Fields, depth: number): void {
    // The counts of Loki's range overlap, or leave gaps.
    if (isFields(fields.metric) && isFields(fields.values)) {
      this.tally.skip('range-of-counts');
      return;
    }

    const { marks } = this.tally;
    for (const name in fields) if (name !== AFTER_KEY) this.search(fields[name], depth + 1);
    if (this.tally.hasCounts && hasSeveralResults(fields)) this.tally.skip('several-results');
    if (this.tally.marks !== marks) return;

    if (hasOwnCount(fields) || 'metric' in fields) this.tally.skip('few-columns');
    else if (seemsRequest(fields)) this.tally.skip('unreadable');
    else this.readAsLine(fields);
  }

  /** A record of a log in JSON, or a log service's record around a line. */
  private readAsLine(fields: Fields): void {
    const plain = Object.entries(fields).filter(([, value]) => !isFields(value));
    if (plain.length === 0) return;

    const time = parseTime(fields.ts ?? fields.time ?? fields.timestamp ?? fields['@timestamp']);
    this.tally.readLine(JSON.stringify(Object.fromEntries(plain)), time);
  }

  /** A streamed bucket has null in place of each nested aggregation. */
  private takeBucket({ key, doc_count, ...rest }: Fields): true {
    if (Object.values(rest).some((at) => typeof at === 'object')) this.tally.skip('sub-buckets');
    return this.takeCounted({}, this.rows.read({ key, doc_count }));
  }

  private takeCounted(fields: Fields, row: RowCells | undefined): true {
    const request = row && fromCountedRow(fields, row);
    const totals = request === undefined ? fromTotalsRow(fields) : undefined;
    const { unused = [], cells } = row ?? {};
    if (row?.badCount !== undefined) this.tally.skip('bad-count', [row.badCount]);
    else if (row?.isLaterStep === true) this.tally.skip('range-of-counts');
    else if (request !== undefined) this.addCounted(request, row);
    else if (totals !== undefined) this.tally.addTotals(totals);
    else if (unused.length > 0 && cells?.has('requests') === false) {
      this.tally.skip('unclear-count', unused);
    } else this.takeSender(cells);
    return true;
  }

  private takeSender(cells: RowCells['cells'] | undefined): void {
    this.tally.skip('few-columns');
    const name = textOf(cells?.get('username') ?? cells?.get('useragent')) || 'An unnamed client';
    const count = readKnownNumber(cells?.get('requests'))?.value ?? NaN;
    if (count !== 0 && !isTotalLabel(name)) this.tally.listener.onSender?.(name, count);
  }

  private addCounted(request: LoggedRequest, row: RowCells | undefined): void {
    const { uri, verb, user, agent, counted } = request;

    // Only other people's queries have rows such as "Total" and "Other".
    const labels = counted?.isJoined === true ? [] : [uri, verb, user, agent];
    if (counted?.isJoined === false) this.tally.ignoreColumns(row?.unused ?? []);
    if (row?.isRounded === true) this.tally.skip('rounded-count');
    if (!uri.includes('/') && labels.some(isTotalLabel)) this.tally.skip('total-row');
    else if (labels.length > 0 && (!uri.includes('/') || labels.some((each) => OTHER.test(each)))) {
      this.tally.skip('not-broken-down', undefined, counted?.count);
    } else this.tally.add(request, 'counted');
  }

  private searchArray(array: readonly unknown[], depth: number): void {
    const row = this.cellRows.read(array);
    if (row !== undefined) this.tally.exportCheck.mayBeEmpty = true;
    for (const each of row === undefined ? array : [row]) this.search(each, depth + 1);
  }

  private searchFields(fields: Fields, depth: number): void {
    if (this.take(fields)) return;

    const nested = isFlat(fields) ? nestFields(Object.entries(fields)) : fields;
    if (nested === fields || !this.take(nested)) this.searchMembers(withNamedCells(nested), depth);
  }
}

/** Turns the `rows` or `values` of a table with `columns` into objects. */
function withNamedCells(fields: Fields): Fields {
  const { columns, values, rows = values } = fields;
  if (!Array.isArray(columns) || !Array.isArray(rows)) return fields;

  const names = jsonColumns(columns);
  const named = rows.map((row: unknown) => (Array.isArray(row) ? rowFields(names, row) : row));
  return { ...fields, values: undefined, rows: named };
}

/** Whether the fields may be the key of a row whose count is outside it, as in results of Elasticsearch and Loki. */
export const mayBeKey = (fields: Fields): boolean =>
  fields.auditID === undefined && Object.keys(fields).some((name) => name.endsWith('requestURI'));

const holdsRequest = (value: unknown): boolean =>
  typeof value === 'string' && value.length > MIN_EVENT_LENGTH && REQUEST_HINT.test(value);

const isBroken = (cell: unknown): boolean =>
  typeof cell === 'string' && /^\s*\{/.test(cell) && parseJson(cell) === undefined;

/** Whether the request lacks its user or status because that cell holds invalid JSON. */
const hasBrokenCell = (fields: Fields, { user, code }: LoggedRequest): boolean =>
  (user === '' && isBroken(fields.User ?? fields.user)) ||
  (code === undefined && isBroken(fields.ResponseStatus ?? fields.responseStatus));

const isFlat = (fields: Fields): boolean =>
  !isFields(fields.user) &&
  Object.keys(fields).some((name) => name.includes('.') && FLAT_NAME.test(name));

/** Whether the fields look like a request in one of the forms that we know. */
const seemsRequest = (fields: Fields): boolean =>
  'requestURI' in fields ||
  'RequestUri' in fields ||
  ('auditID' in fields && 'stage' in fields) ||
  fields.msg === 'HTTP' ||
  isGkePayload(fields);
