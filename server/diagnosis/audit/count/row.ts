/** The requests of one program that have the same shape. */
import { sum } from '#common/collections/sum';
import type { RequestOutcome, Waits } from '#diagnosis/questions/model';
import type { Caller } from './identifyCaller';
import { copied, dropLighter } from './keep';
import type { RequestShape } from './requestShape';
import { Series, type TimeSpan } from './series';

export interface Program extends Pick<Caller, 'program' | 'account'> {
  readonly id: number;
  readonly isKubernetes: boolean;
  /** The first user names seen. Their counts mean nothing. */
  readonly users: Map<string, number>;
  readonly agents: Map<string, number>;
  readonly addresses: Map<string, number>;
  /** The groups of its first few users, joined by `NAME_SEPARATOR`. */
  readonly groups: Map<string, string>;
  /** The first Pods seen, as `NAMESPACE/NAME`. Their counts mean nothing. */
  readonly pods: Map<string, number>;
  /** Who logged in, where the users are impersonated. */
  readonly impersonators: Map<string, number>;
  /** How many copies of the program a query counted, by version and account. */
  readonly copies: Map<string, number>;
  /** The program stands for several accounts that send the same; `account` is the first. */
  readonly isPool?: boolean;
}

/** How many copies of a program seem to run. Impersonated users do not count. */
export const copiesOf = ({ users, addresses, impersonators, copies }: Program): number =>
  Math.max(
    1,
    impersonators.size === 1 && users.size > 1 ? 1 : users.size,
    addresses.size,
    sum([...copies.values()]),
  );

/** The reads of a row by one user and version of the program. */
export interface ReadGroup extends Pick<Caller, 'user' | 'agent'> {
  row: TallyRow;
  readonly outcomes: Record<RequestOutcome, number>;
  measuredMs: number | undefined;
  readonly addresses: Map<string, number>;
  /** Requests by namespace, as in `TallyRow`. */
  readonly namespaces: Map<string, number>;
}

export const MAX_ROW_NAMESPACES = 1000;
const MAX_OBJECTS = 64;
const MAX_MESSAGES = 8;
/** Base64 of JSON. Some logs have a placeholder instead. */
const TOKEN = /[?&]continue=(eyJ[^&]{1,1000})(?:&|$)/;

export class TallyRow {
  readonly series = new Series();
  readonly waits: Record<keyof Waits, number> = { queue: 0, sending: 0, etcd: 0, webhook: 0 };
  /** Requests from a log of slow ones; how many of them have a size, and the sums of these. */
  readonly slow = { trace: 0, etcd: 0, sized: 0, keys: 0, bytes: 0 };
  /** Requests that may have read or written something, for up to `MAX_ROW_NAMESPACES`. */
  readonly namespaces = new Map<string, number>();
  /** The number of namespaces, if a query counted them but names only some. */
  countedNamespaces = 0;
  /** Writes or gets by `NAMESPACE/NAME`. Only the commonest stay, so a count may be too low. */
  readonly objects = new Map<string, number>();
  /** The first few values of `LoggedRequest.flow`. Their counts mean nothing. */
  readonly flows = new Map<string, number>();
  /** Requests that got 429 after they had passed flow control. */
  throttledElsewhere = 0;
  /** Watches that ended within a minute, and the time for which they were open. */
  shortWatches = 0;
  shortWatchMs = 0;
  /** Error messages; see `Traffic`. Undefined until the first one. */
  messages: Map<string, number> | undefined;
  /** The longest run of requests with the same continue token. */
  maxSamePage = 0;
  private page = { token: '', count: 0 };
  /** A rough measure of the row's load, to decide which rows to keep. */
  weight = 0;
  isDropped = false;
  /** The row of a pool of accounts that has taken over these requests. */
  joinedTo: TallyRow | undefined;
  /** The group used last, which saves a lookup: most rows have only one. */
  lastGroup: ReadGroup | undefined;

  constructor(
    readonly id: number,
    readonly program: Program,
    readonly shape: RequestShape,
    /** The URI of the row's first request. */
    readonly uri: string,
  ) {}

  get namespaceCount(): number {
    return Math.max(this.namespaces.size, this.countedNamespaces);
  }

  /** Keeps `name`, which must not be a slice of the log. */
  addObject(name: string, writes: number): void {
    const before = this.objects.get(name);
    if (before === undefined && this.objects.size >= MAX_OBJECTS) {
      dropLighter(this.objects, (count) => count);
    }

    this.objects.set(name, (before ?? 0) + writes);
  }

  addMessage(message: string, count: number): void {
    const messages = (this.messages ??= new Map<string, number>());
    const before = messages.get(message);
    if (before === undefined && messages.size >= MAX_MESSAGES) dropLighter(messages, (n) => n);
    messages.set(before === undefined ? copied(message) : message, (before ?? 0) + count);
  }

  addPage(uri: string): void {
    const token = TOKEN.exec(uri)?.[1];
    if (token === undefined) return;

    if (token !== this.page.token) this.page = { token: copied(token), count: 0 };
    this.maxSamePage = Math.max(this.maxSamePage, ++this.page.count);
  }

  addAll(span: TimeSpan, other: TallyRow): void {
    this.series.addAll(span, other.series);
    for (const [name, writes] of other.objects) this.addObject(name, writes);
    for (const [name, count] of other.namespaces) {
      const before = this.namespaces.get(name);
      if (before !== undefined || this.namespaces.size < MAX_ROW_NAMESPACES) {
        this.namespaces.set(name, (before ?? 0) + count);
      }
    }

    for (const part of ['queue', 'sending', 'etcd', 'webhook'] as const) {
      this.waits[part] += other.waits[part];
    }

    for (const part of ['trace', 'etcd', 'sized', 'keys', 'bytes'] as const) {
      this.slow[part] += other.slow[part];
    }

    for (const [flow, count] of other.flows) this.flows.set(flow, count);
    this.throttledElsewhere += other.throttledElsewhere;
    this.shortWatches += other.shortWatches;
    this.shortWatchMs += other.shortWatchMs;
    for (const [message, count] of other.messages ?? []) this.addMessage(message, count);
    this.maxSamePage = Math.max(this.maxSamePage, other.maxSamePage);
    this.countedNamespaces = Math.max(this.countedNamespaces, other.countedNamespaces);
    this.weight += other.weight;
  }
}
