/** Makes requests of the `Trace[…]` blocks that kube-apiserver logs for those of over 500 ms. */
import { readTraceLine, readTraceFields, type TraceLine } from '../../../kube/logLines/traceLine';
import { asCause, reasonOfLine, reasonOfStep } from '../../reasons/findReason';
import type { FileTally } from './fileTally';
import { auditVerb } from './forms/logLines';
import { objectRefOfPath } from './forms/pathRef';
import { parseGoDuration, parseTime } from './forms/times';
import type { LoggedRequest } from './loggedRequest';

/** A quote before it means that the line is JSON around a trace. */
const LINE = /^[^"]*?Trace\[\d+\]: /;
/** Traces with other names are steps of a request, or the server's own work. */
const HANDLER = /^(?:Get|List|WatchList|Create|Update|Patch|Delete)$/;
const ETCD_STEP = /^(?:Txn call completed|List\(recursive=\w+\) etcd3)$/;

/** A log service may keep each line as a record of its own, so one reader serves a whole file. */
export class TraceReader {
  private open: { readonly id: string | undefined; request: LoggedRequest } | undefined;

  constructor(private readonly tally: FileTally) {}

  /** Returns whether the line belongs to a trace. */
  read(line: string): boolean {
    const start = LINE.exec(line)?.[0];
    if (start === undefined) return false;
    const traced = readTraceLine(line);
    if (HANDLER.test(traced.title ?? '')) {
      this.end();
      const request = fromHeader(traced, line);
      if (request === undefined) this.tally.skip('unreadable');
      else this.open = { id: traced.id, request };
      this.tally.hasLocalTimes = true;
    } else if (this.open !== undefined && this.open.id === traced.id) {
      this.open.request = withStep(this.open.request, traced, line.slice(start.length));
      if (traced.isEnd) this.end();
    } else this.tally.readLine(line);
    return true;
  }

  end(): void {
    if (this.open !== undefined) this.tally.add(this.open.request, 'trace');
    this.open = undefined;
  }
}

function withStep(request: LoggedRequest, traced: TraceLine, text: string): LoggedRequest {
  const { sent, step = '', stepMs: ms = 0 } = traced;
  if (sent !== undefined) return { ...request, returned: { keys: sent, bytes: 0 } };
  const tookMost = 2 * ms > (request.stageAt ?? Infinity) - (request.receivedAt ?? 0);
  // The error of a step says more than its time.
  const stated =
    asCause(reasonOfLine(text)) ?? request.stated ?? (tookMost ? reasonOfStep(text) : undefined);
  if (!ETCD_STEP.test(step)) return { ...request, stated };
  const latencies = { etcd: ms, queue: undefined, serialize: undefined, write: undefined };
  return { ...request, stated, latencies };
}

function fromHeader(
  { title = '', startedAt, total }: TraceLine,
  line: string,
): LoggedRequest | undefined {
  const ms = parseGoDuration(total);
  if (startedAt === undefined || ms === undefined) return undefined;
  const fields = readTraceFields(line);
  const field = (name: string): string => fields.get(name) ?? '';
  const uri = field('url');
  if (uri === '') return undefined;
  const objectRef = objectRefOfPath(uri);
  const receivedAt = parseTime(startedAt);
  return {
    id: field('audit-id'),
    stage: 'ResponseComplete',
    verb: auditVerb((field('verb') || title).toLowerCase(), objectRef),
    uri,
    hasQuery: false,
    objectRef,
    user: '',
    agent: field('user-agent'),
    address: field('client'),
    receivedAt,
    stageAt: receivedAt === undefined ? undefined : receivedAt + ms,
    code: undefined,
    slowLog: 'trace',
  };
}
