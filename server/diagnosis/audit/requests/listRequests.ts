/** The single requests of a log. They pass the report's tally, so they add up to its counts. */
import { isSlow } from '#diagnosis/questions/symptoms/symptoms';
import { detailedTitle } from '#diagnosis/reasons/findReason';
import { Anonymizer } from '../anonymize';
import { findWindow } from '../auditLogs';
import { callerName, identifyCaller } from '../count/identifyCaller';
import { copied } from '../count/keep';
import { shapeKey, withAnyValues } from '../count/requestShape';
import { durationOf, RequestTally, suffered, type Counted } from '../count/tally';
import { listLogFiles } from '../log/logFiles';
import type { LoggedRequest } from '../log/loggedRequest';
import type { LogReport } from '../log/logReport';
import { readLogs, type ReadLogs } from '../log/readLogs';
import { kindOf } from '../rank/loggedTraffic';
import type { RequestFilter } from '#protocol/reports/requestFilter';

/** Null and empty texts are missing from the log. */
export interface ListedRequest {
  readonly time: string | null;
  /** For a watch or a stream, how long it was open; null if the log lacks its end. */
  readonly durationMs: number | null;
  readonly status: number | null;
  readonly message: string;
  readonly user: string;
  readonly program: string;
  readonly address: string;
  /** The Pod whose token was used, in the namespace of `user`. */
  readonly pod: string;
  readonly verb: string;
  readonly uri: string;
  readonly auditID: string;
}

interface ListOptions extends Omit<ReadLogs, 'onRequest'> {
  readonly anonymize?: boolean;
  /** Gets the requests in the order of their ends in the log. Reading waits for it. */
  readonly write: (requests: readonly ListedRequest[], isFirst: boolean) => Promise<void>;
}

export interface Listing {
  readonly count: number;
  readonly logs: LogReport;
  /** A pipe is read only once, so only a caller's whole name matches. */
  readonly isPipe: boolean;
}

export const COUNTED_ROWS =
  'counted rows and totals do not have single requests: export the log itself for the time in question';

export const hasCountedRows = ({ files }: LogReport): boolean =>
  files.some(({ counted, totals }) => counted !== undefined || totals !== undefined);

/** Batches of this size let a table align its columns. A pipe may be live, so it does not wait. */
const BATCH = 1000;
const MAX_HELD_ETCD_LINES = 10_000;
/** Further open watches are listed at once, without a duration. */
const MAX_OPEN = 50_000;

/**
 * Reads the logs, and passes the requests that match the filter to `options.write` in batches. As in a
 * report, a part of a caller's name matches only if no whole name does.
 */
export async function listRequests(
  paths: readonly string[],
  filter: RequestFilter,
  options: ListOptions,
): Promise<Listing> {
  const window = await findWindow(paths, { ...options, ...filter });
  const files = await listLogFiles(paths, options.signal);
  const isPipe = files.some(({ size, why }) => size === undefined && why === undefined);
  const names = options.anonymize ? new Anonymizer() : undefined;
  const wanted = filter.caller?.toLowerCase() ?? '';
  let [count, callerMatches] = [0, 0];

  const read = async (fits: (name: string) => boolean): Promise<LogReport> => {
    const [found, ofEtcd]: [ListedRequest[], ListedRequest[]] = [[], []];
    const open = new Map<string, ListedRequest>();
    const tallyInto = (list: ListedRequest[]): RequestTally =>
      new RequestTally(window, undefined, (counted) => {
        if (wanted !== '' && !isFromCaller(counted, wanted, fits)) return;

        callerMatches++;
        if (!matches(counted, filter)) return;

        const { id, stage, code = 200 } = counted.request;
        const listed = describeRequest(counted, names);

        // Hold a watch or stream back until its end gives its duration.
        const isOpen = stage === 'ResponseStarted' && code < 400;
        if (isOpen && open.size < MAX_OPEN) open.set(copied(id), listed);
        else list.push(listed);
      });
    const [server, etcdLog] = [tallyInto(found), tallyInto(ofEtcd)];
    const flush = async (list: ListedRequest[], atLeast: number): Promise<void> => {
      // etcd's lines repeat requests that an API server's log has too.
      if (server.table.rows.size > 0) ofEtcd.length = 0;
      if (list.length < atLeast) return;

      const isFirst = count === 0;
      count += list.length;
      await options.write(list.splice(0), isFirst);
    };

    const logs = await readLogs(paths, {
      ...options,
      keepsMessages: names === undefined,
      onRequest: (request) => {
        if (!request.counted) (request.slowLog === 'etcd' ? etcdLog : server).add(request);
        const begun = hasEnded(request) ? open.get(request.id) : undefined;
        if (begun && open.delete(request.id)) found.push({ ...begun, durationMs: tookMs(request) });
      },
      afterPiece: async () => {
        await flush(found, isPipe ? 1 : BATCH);
        await flush(ofEtcd, MAX_HELD_ETCD_LINES);
      },
    });
    server.end();
    etcdLog.end();
    for (const listed of open.values()) found.push(listed);
    for (const list of [found, ofEtcd]) await flush(list, 1);
    return logs;
  };

  let logs = await read((name) => name === wanted);
  if (wanted !== '' && callerMatches === 0 && !isPipe) {
    logs = await read((name) => name.includes(wanted));
  }

  return { count, logs, isPipe };
}

function isFromCaller(
  { request: { user, agent, address } }: Counted,
  wanted: string,
  fits: (name: string) => boolean,
): boolean {
  const caller = identifyCaller(user, agent);
  const names = [callerName(caller), caller.program, user, caller.agent];
  return address.toLowerCase() === wanted || names.some((name) => fits(name.toLowerCase()));
}

/** Whether a request passes the filter for slow ones. As on a card, a 429 and a health check do not count as slow. */
function wasSlow({ shaped: { shape }, outcome, ms = 0 }: Counted, slowMs: number): boolean {
  const isCompared = outcome !== 'throttled' && kindOf(shape) !== 'healthCheck';
  return isCompared && isSlow(shape.verb === 'list', ms, slowMs);
}

function matches(counted: Counted, filter: RequestFilter): boolean {
  const { request, shaped, outcome } = counted;
  const { slowMs, statuses, name, shape } = filter;
  if (filter.suffered === true) {
    if (outcome !== 'lost' && !suffered(request, slowMs)) return false;
  } else if (slowMs !== undefined && !wasSlow(counted, slowMs)) return false;
  if (statuses?.includes(request.code ?? 0) === false) return false;

  const shapes = shape === undefined ? [] : [shaped.shape, withAnyValues(shaped.shape)];
  if (shape !== undefined && !shapes.map(shapeKey).includes(shape)) return false;
  return name === undefined || name === callerName(identifyCaller(request.user, request.agent));
}

const hasEnded = ({ stage }: LoggedRequest): boolean =>
  stage === 'ResponseComplete' || stage === 'Panic';

function tookMs(request: LoggedRequest, known?: number): number | null {
  const ms = known ?? (hasEnded(request) ? durationOf(request) : undefined);
  return ms === undefined ? null : Math.round(ms * 1000) / 1000;
}

function describeRequest(
  { request, shaped, at, ms, outcome }: Counted,
  names: Anonymizer | undefined,
): ListedRequest {
  const { id, code, stated, statusMessage, user, agent, address, pod = '', verb, uri } = request;
  const { program } = identifyCaller(user, agent);
  const reason = stated && detailedTitle(stated, names?.stated(stated) ?? stated.name);
  const lost = code === undefined ? 'no answer in the log' : 'the answer was cut off';
  const unanswered = outcome === 'lost' && (code ?? 0) < 400 ? lost : '';

  // A waiting request would otherwise keep the piece of the log that its texts are slices of.
  return structuredClone({
    time: at === 0 ? null : new Date(at).toISOString(),
    durationMs: tookMs(request, ms),
    status: code ?? null,
    message: statusMessage ?? reason ?? unanswered,
    user: names?.user(user) ?? user,
    program: names?.program(program) ?? program,
    address: names?.address(address) ?? address,
    pod: names?.replace('pod', pod) ?? pod,
    verb: names?.shape(shaped.shape).verb ?? verb,
    uri: names?.uri(uri, shaped) ?? uri,
    // A client may choose its own ID.
    auditID: names ? '' : id,
  });
}
