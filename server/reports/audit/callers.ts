/** Counts logged requests by who sent them and by their shape. Memory does not grow with the log. */
import type { LoggedRequest } from './loggedRequest';
import { shapeOf, type RequestShape, type ShapedRequest } from './requestShape';

export interface Caller {
  readonly user: string;
  /** Program and version, such as `kubectl/v1.34.3`. */
  readonly agent: string;
}

export interface RequestGroup {
  readonly caller: Caller;
  readonly shape: RequestShape;
  /** The first request of the group. */
  readonly first: ShapedRequest;
  readonly requests: number;
  /** The first ones. */
  readonly addresses: readonly string[];
  /** Requests by namespace, for the first `MOST_NAMED` namespaces. */
  readonly namespaces: ReadonlyMap<string, number>;
}

export interface CallerReport {
  readonly groups: readonly RequestGroup[];
  /** Lists, watches and gets of stored objects. */
  readonly requests: number;
  /** Of callers and shapes beyond the limit. */
  readonly ungrouped: number;
  /** Milliseconds since 1970; undefined where the log has no times. */
  readonly from: number | undefined;
  readonly to: number | undefined;
}

const MOST_GROUPS = 20_000;
export const MOST_NAMED = 1000;
const MOST_ADDRESSES = 5;
/** Requests whose later events are recognized. Two sets of this size are kept. */
const MOST_IDS = 200_000;
const MOST_URIS = 20_000;
/** Selectors that one caller uses with the same labels and that have a group each. */
const MANY_SELECTORS = 20;

interface Group extends RequestGroup {
  requests: number;
  readonly addresses: string[];
  readonly namespaces: Map<string, number>;
}

export class CallerTally {
  private readonly groups = new Map<string, Group>();
  private readonly uris = new Map<string, ShapedRequest | undefined>();
  private readonly selectors = new Map<string, Set<string>>();
  private ids = new Set<string>();
  private olderIds = new Set<string>();
  private requests = 0;
  private ungrouped = 0;
  private from: number | undefined;
  private to: number | undefined;

  add(request: LoggedRequest): void {
    if (this.isKnown(request.id)) return;
    const shaped = this.shaped(request);
    if (shaped === undefined) return;
    this.requests++;
    this.noteTime(request.at);
    const group = this.groupOf(request, shaped);
    if (group === undefined) {
      this.ungrouped++;
      return;
    }
    group.requests++;
    const { addresses, namespaces } = group;
    const before = namespaces.get(shaped.namespace) ?? 0;
    if (before > 0 || namespaces.size < MOST_NAMED) namespaces.set(shaped.namespace, before + 1);
    const isNew = request.address !== '' && !addresses.includes(request.address);
    if (isNew && addresses.length < MOST_ADDRESSES) addresses.push(request.address);
  }

  get report(): CallerReport {
    const { requests, ungrouped, from, to } = this;
    const groups = [...this.groups.values()];
    return { groups, requests, ungrouped, from, to };
  }

  /** A request has an event for each of its stages. */
  private isKnown(id: string): boolean {
    if (id === '') return false;
    if (this.ids.has(id) || this.olderIds.has(id)) return true;
    if (this.ids.size >= MOST_IDS) {
      this.olderIds = this.ids;
      this.ids = new Set();
    }
    this.ids.add(id);
    return false;
  }

  private shaped({ verb, uri }: LoggedRequest): ShapedRequest | undefined {
    const key = `${verb} ${uri}`;
    if (this.uris.has(key)) return this.uris.get(key);
    const shaped = shapeOf(verb, uri);
    if (this.uris.size >= MOST_URIS) this.uris.clear();
    this.uris.set(key, shaped);
    return shaped;
  }

  private groupOf({ user, agent }: LoggedRequest, first: ShapedRequest): Group | undefined {
    const caller = { user: withoutNode(user), agent: programOf(agent) };
    const shape = this.family(caller, first.shape);
    const key = JSON.stringify([caller, shape]);
    const known = this.groups.get(key);
    if (known !== undefined || this.groups.size >= MOST_GROUPS) return known;
    const group = {
      caller,
      shape,
      first,
      requests: 0,
      addresses: [],
      namespaces: new Map<string, number>(),
    };
    this.groups.set(key, group);
    return group;
  }

  /** A caller that uses many values of a label, such as the names of releases, gets one group for all. */
  private family(caller: Caller, shape: RequestShape): RequestShape {
    if (shape.labelSelector === '') return shape;
    const labelSelector = shape.labelSelector.replace(/(=|\()[^,)]+/g, '$1*');
    const family = { ...shape, labelSelector };
    const key = JSON.stringify([caller, family]);
    const selectors = this.selectors.get(key) ?? new Set();
    if (this.selectors.size < MOST_GROUPS) this.selectors.set(key, selectors);
    if (selectors.size < MANY_SELECTORS) selectors.add(shape.labelSelector);
    return selectors.has(shape.labelSelector) ? shape : family;
  }

  private noteTime(at: number | undefined): void {
    if (at === undefined) return;
    this.from = Math.min(this.from ?? at, at);
    this.to = Math.max(this.to ?? at, at);
  }
}

/** All kubelets are one caller. */
const withoutNode = (user: string): string =>
  user.startsWith('system:node:') ? 'system:node:*' : user;

/** `kubectl/v1.34.3 (linux/amd64) kubernetes/abc` is `kubectl/v1.34.3`. */
const programOf = (agent: string): string => agent.split(' ', 1)[0] ?? '';
