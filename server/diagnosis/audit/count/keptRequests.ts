/**
 * Keeps single requests with their traits, so that those of an incident can be compared exactly. An
 * incident shows only after the whole log is read, so a full store drops its calmest stretches.
 */
import type {
  ByNamespace,
  ComparedPeriod,
  ComparedRow,
  CountedRow,
  Period,
} from '#diagnosis/questions/model';
import { bucketStart } from '#diagnosis/questions/traffic/periods';
import { OBJECTIVE_MS } from '#diagnosis/questions/tuning';
import { NAME_SEPARATOR, type LoggedRequest } from '../log/loggedRequest';
import { copied, dropLighter } from './keep';
import type { TallyRow } from './row';
import type { TallySender } from './rowTable';

/** Enough for about 250,000 requests. Texts count in full, although most are shared. */
const MAX_BYTES = 80_000_000;
const BYTES_WITHOUT_TEXTS = 150;
/** A kept request also keeps its row, even after a full table has dropped that. */
const ROW_BYTES = 2000;
const MAX_NAMESPACES = 10_000;
const STRETCH_MS = 30_000;
/** Over a month of stretches. Beyond it, nothing is kept. */
const MAX_DROPPED = 100_000;

interface KeptRequest
  extends
    Pick<ComparedRow, 'outcome' | 'status' | 'stated' | 'waitedElsewhere'>,
    Readonly<
      Record<'user' | 'groups' | 'address' | 'pod' | 'namespace' | 'webhooks' | 'file', string>
    > {
  readonly row: TallyRow;
  /** Whole milliseconds since the stretch began. A fraction would take memory of its own. */
  readonly offset: number;
  /** -1 without a duration. */
  readonly ms: number;
}

interface Stretch {
  readonly start: number;
  readonly requests: KeptRequest[];
  bytes: number;
  /** The sum of its requests' durations, each up to the objective. A failure counts that much. */
  lostMs: number;
}

type Counts = Record<keyof ByNamespace, Map<string, number>>;

export class KeptRequests {
  private readonly stretches = new Map<number, Stretch>();
  private readonly dropped = new Set<number>();
  private readonly namespaces = new Map<string, string>();
  private bytes = 0;
  private newestRowId = 0;

  constructor(private readonly maxBytes = MAX_BYTES) {}

  /** The sender has the request's address, groups and Pod, as copies. */
  add(
    request: LoggedRequest,
    sender: Pick<TallySender, 'lastAddress' | 'lastGroups' | 'lastPod'>,
    row: TallyRow,
    namespace: string,
    counted: CountedRow,
  ): void {
    const { outcome, status, stated, first, timed, ms } = counted;
    const index = Math.floor(first / STRETCH_MS);
    const stretch = this.stretches.get(index) ?? this.begin(index);
    if (stretch === undefined) return;

    // A counted row stands for many requests, whose traits are unknown.
    if (request.counted) {
      this.drop(stretch);
      return;
    }

    const { user, latencies, file = '' } = request;
    const webhooks = request.webhooks === undefined ? '' : copied(request.webhooks);
    const [groups, address] = [sender.lastGroups, request.address && sender.lastAddress];
    const offset = (first - stretch.start) | 0;
    stretch.requests.push({
      row,
      offset,
      ms: timed === 0 ? -1 : ms | 0,
      outcome,
      status,
      stated,
      user,
      groups,
      address,
      pod: sender.lastPod,
      namespace: this.shared(namespace),
      webhooks,
      file,
      waitedElsewhere: latencies !== undefined && 2 * (latencies.mutating ?? 0) < ms,
    });
    const isAnswered = outcome === 'served' || outcome === 'refused';
    stretch.lostMs += isAnswered ? Math.min(ms, OBJECTIVE_MS.object) : OBJECTIVE_MS.object;
    let bytes =
      BYTES_WITHOUT_TEXTS +
      user.length +
      groups.length +
      address.length +
      sender.lastPod.length +
      namespace.length +
      webhooks.length;
    if (row.id > this.newestRowId) {
      this.newestRowId = row.id;

      // The row's shape repeats the selectors of its URI.
      bytes += ROW_BYTES + 2 * row.uri.length;
    }

    stretch.bytes += bytes;
    this.bytes += bytes;
    while (this.bytes > this.maxBytes) this.dropCalmest(stretch);
  }

  /**
   * The requests of a period, widened to whole seconds. If some were dropped, those of its longest part
   * that is complete. `traitsOf` returns undefined for a row to leave out.
   */
  during(
    period: Period,
    traitsOf: (row: TallyRow) => ComparedRow['shared'] | undefined,
  ): ComparedPeriod | undefined {
    const runs: number[][] = [[]];
    for (let at = bucketStart(period.since, STRETCH_MS); at <= period.until; at += STRETCH_MS) {
      if (this.isDropped(at / STRETCH_MS)) runs.push([]);
      else runs.at(-1)?.push(at);
    }

    const run = runs.reduce((a, b) => (b.length > a.length ? b : a));
    const [start, lastStart] = [run[0], run.at(-1)];
    if (start === undefined || lastStart === undefined) return undefined;

    const since = Math.max(start, bucketStart(period.since, 1000));
    const until = Math.min(lastStart + STRETCH_MS, bucketStart(period.until, 1000) + 1000) - 1;
    const lists = new Map<string, string[]>([['', []]]);
    const namesOf = (text: string): string[] => {
      const names = lists.get(text) ?? text.split(NAME_SEPARATOR);
      lists.set(text, names);
      return names;
    };

    const rows: ComparedRow[] = [];
    for (const at of run) {
      for (const request of this.stretches.get(at / STRETCH_MS)?.requests ?? []) {
        const first = at + request.offset;
        const shared = first < since || first > until ? undefined : traitsOf(request.row);
        if (shared === undefined) continue;

        const { outcome, status, stated, ms, user, address, namespace, file } = request;
        const own = {
          user,
          address,
          namespace,
          file,
          group: namesOf(request.groups),
          webhook: namesOf(request.webhooks),
        };
        const timed = ms < 0 ? 0 : 1;
        rows.push({
          outcome,
          status,
          stated,
          count: 1,
          timed,
          ms: timed * ms,
          first,
          last: first,
          shared,
          own,
          waitedElsewhere: request.waitedElsewhere,
        });
      }
    }

    return { since, until, rows };
  }

  /** Counts each row's requests of a period by namespace. Undefined if some were dropped. */
  namespacesDuring({ since, until }: Period): Map<TallyRow, ByNamespace> | undefined {
    const byRow = new Map<TallyRow, Counts>();
    for (let start = bucketStart(since, STRETCH_MS); start <= until; start += STRETCH_MS) {
      if (this.isDropped(start / STRETCH_MS)) return undefined;

      for (const request of this.stretches.get(start / STRETCH_MS)?.requests ?? []) {
        const { row, offset, namespace, outcome } = request;
        if (start + offset + 1 <= since || start + offset > until) continue;

        const counts: Counts = byRow.get(row.joinedTo ?? row) ?? {
          sent: new Map(),
          served: new Map(),
        };
        const { sent, served } = counts;
        byRow.set(row.joinedTo ?? row, counts);
        sent.set(namespace, (sent.get(namespace) ?? 0) + 1);
        if (outcome === 'served') served.set(namespace, (served.get(namespace) ?? 0) + 1);
      }
    }

    return byRow;
  }

  /** The address and the Pod of each kept request in a period that has one of these rows and statuses. */
  sendersOf(
    rows: ReadonlySet<TallyRow>,
    statuses: ReadonlySet<number>,
    { since, until }: Period,
  ): Pick<KeptRequest, 'address' | 'pod'>[] {
    return [...this.stretches.values()]
      .filter(({ start }) => start <= until && start + STRETCH_MS > since)
      .flatMap(({ start, requests }) =>
        requests.filter(({ row, status, offset }) => {
          // An offset has lost its fraction.
          const isInPeriod = start + offset + 1 > since && start + offset <= until;
          return isInPeriod && statuses.has(status) && rows.has(row.joinedTo ?? row);
        }),
      );
  }

  private shared(namespace: string): string {
    const known = namespace === '' ? '' : this.namespaces.get(namespace);
    if (known !== undefined) return known;

    if (this.namespaces.size >= MAX_NAMESPACES) this.namespaces.clear();
    const copy = copied(namespace);
    this.namespaces.set(copy, copy);
    return copy;
  }

  private isDropped(index: number): boolean {
    return this.dropped.has(index) || this.dropped.size > MAX_DROPPED;
  }

  private begin(index: number): Stretch | undefined {
    if (this.isDropped(index)) return undefined;

    const stretch = { start: index * STRETCH_MS, requests: [], bytes: 0, lostMs: 0 };
    this.stretches.set(index, stretch);
    return stretch;
  }

  /** The current stretch has only begun, so it goes last. */
  private dropCalmest(current: Stretch): void {
    const calmest = dropLighter(this.stretches, (each) =>
      each === current ? Infinity : each.lostMs,
    );
    for (const stretch of calmest.length > 0 ? calmest : [current]) this.drop(stretch);
  }

  private drop({ start, bytes }: Stretch): void {
    this.stretches.delete(start / STRETCH_MS);
    this.dropped.add(start / STRETCH_MS);
    this.bytes -= bytes;
  }
}
