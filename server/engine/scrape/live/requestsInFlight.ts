/** Adds up samples of the requests that an API server is serving, as flow control dumps them. */
import { qualifiedName } from '#common/cluster/groupResource';

export const DUMP_PATH = '/debug/api_priority_and_fairness/dump_requests';

/** What an account needs to read these paths. */
export const ruleText = (...paths: string[]): string =>
  `a binding to a ClusterRole with the rule {verbs: [get], nonResourceURLs: [${paths.join(', ')}]}`;

/** The requests of one user, verb and resource, without those that stalled. */
export interface SeenRequests {
  /** All Nodes are `system:node:*`. */
  readonly user: string;
  readonly verb: string;
  /** `PLURAL.GROUP`; empty for a path such as `/apis`. */
  readonly resource: string;
  readonly subresource: string;
  /** The samples in which such a request was being served. */
  readonly samples: number[];
  /** How often such a request was seen being served; `requests` counts the distinct ones. */
  sightings: number;
  requests: number;
}

/** The requests of one user, verb and resource at one moment. */
export interface InFlight extends Pick<SeenRequests, 'user' | 'verb' | 'resource'> {
  readonly count: number;
  /** How long the oldest one had been served. */
  readonly ageMs: number;
}

interface Running extends Omit<InFlight, 'count'> {
  readonly id: string;
}

/** A request that runs longer is waiting for something else, so it is not its client's load. */
const STALLED_MS = { object: 5000, collection: 30_000 };
/** Fewer stalled requests at once may be slow downloads. */
const MIN_STALLED = 3;
const RECENT_SAMPLES = 10;

const isOfCollection = (verb: string): boolean => /^(?:list|watch|deletecollection)$/.test(verb);

const isStalled = ({ verb, ageMs }: Running): boolean =>
  ageMs >= (isOfCollection(verb) ? STALLED_MS.collection : STALLED_MS.object);

/** Groups requests by user, verb and resource, the most frequent first. */
function addUp(requests: readonly Running[]): InFlight[] {
  const groups = Map.groupBy(requests, ({ user, verb, resource }) => `${verb} ${resource} ${user}`);
  return [...groups.values()]
    .map((all) => {
      const { user, verb, resource, ageMs } = all.reduce((a, b) => (b.ageMs > a.ageMs ? b : a));
      return { user, verb, resource, ageMs, count: all.length };
    })
    .sort((a, b) => b.count - a.count);
}

export interface RequestSample {
  /** The number of samples, from all servers. */
  readonly samples: number;
  readonly seen: readonly SeenRequests[];
  /** Why a dump could not be read. */
  readonly failure?: 'forbidden' | 'unsupported' | 'noAnswer' | 'lostServer' | undefined;
}

/** The user, the path and the flow distinguisher may have commas in them. */
const ROW = new RegExp(
  [
    String.raw`^[^,]*, +[^,]*, +-?\d+, +(?<place>-?\d+), .*?(?<arrived>\d{4}-[^\s,]+Z)`,
    String.raw`\d+, +\d+, +[^\s,]+, +(?<started>\d{4}-[^\s,]+Z)`,
    String.raw`(?<user>\S.*?), +(?<verb>[a-z]+), +(?<path>/[^\s,]*).*?`,
    String.raw`(?:(?<group>[^\s,/]+)/)?[^\s,/]*, +(?<resource>[^\s,]*), *(?<subresource>[^\s,]*) *$`,
  ].join(', +'),
);
const MAX_ROW_LENGTH = 4096;
/** Beyond this many entries, further users count as one user without a name. */
const MAX_ENTRIES = 10_000;
/** The server counts no other path without a resource. That leaves out our own requests too. */
const DISCOVERY = /^\/(?:apis?|version)\/?$/;

export class RequestCounter implements RequestSample {
  samples = 0;
  failure: RequestSample['failure'];
  private readonly entries = new Map<string, SeenRequests>();
  /** The samples in which each of the latest requests was seen. */
  private readonly served = new Map<string, number[]>();
  private latest: readonly (readonly Running[])[] = [];
  private mostStalled: readonly Running[] = [];

  get seen(): SeenRequests[] {
    return [...this.entries.values()]
      .filter(({ sightings }) => sightings > 0)
      .map((entry) => ({ ...entry, samples: [...new Set(entry.samples)] }));
  }

  /** The different requests of the last few samples. */
  get recent(): InFlight[] {
    return addUp([...new Map(this.latest.flat().map((each) => [each.id, each])).values()]);
  }

  /** The stalled requests of the sample that had the most. Empty if too few for a symptom. */
  get stalled(): InFlight[] {
    return this.mostStalled.length < MIN_STALLED ? [] : addUp(this.mostStalled);
  }

  /** Returns false for a text that is no dump, or lacks the running requests, as before Kubernetes 1.28. */
  add(dump: string): boolean {
    const [header = '', ...lines] = dump.split('\n');
    if (!/\bStartTime, +UserName\b/.test(header)) return false;

    const rows = lines
      .map((line) => ROW.exec(line.replace(/ +/g, ' ').slice(0, MAX_ROW_LENGTH))?.groups)
      .filter((row) => row !== undefined);

    // Our own request is in the dump, so the latest arrival is about the server's time.
    const now = rows.reduce((at, { arrived = '' }) => Math.max(at, Date.parse(arrived) || 0), 0);
    const running: Running[] = [];
    for (const row of rows) {
      const isQueued = row.place !== '-1';
      if (isQueued || (row.resource === '' && !DISCOVERY.test(row.path ?? ''))) continue;

      const entry = this.entryOf(row);
      const { user, verb, resource } = entry;
      const ageMs = Math.max(0, now - Date.parse(row.started ?? '')) || 0;
      const id = `${row.arrived ?? ''} ${user} ${verb} ${resource} ${entry.subresource}`;
      const request = { id, user, verb, resource, ageMs };
      running.push(request);
      if (!isStalled(request)) this.count(request, entry);

      // A list may have been real work until now.
      else if (!isOfCollection(verb)) this.takeBack(request, entry);
    }

    for (const id of this.served.keys()) if (this.served.size > MAX_ENTRIES) this.served.delete(id);
    const stalled = running.filter(isStalled);
    if (stalled.length >= this.mostStalled.length) this.mostStalled = stalled;
    this.latest = [...this.latest, running].slice(-RECENT_SAMPLES);
    this.samples++;
    return true;
  }

  private count({ id }: Running, entry: SeenRequests): void {
    const samples = this.served.get(id) ?? [];

    // Deleting and adding moves the request to the end, so the oldest ones are dropped first.
    if (!this.served.delete(id)) entry.requests++;
    this.served.set(id, samples);
    entry.sightings++;
    entry.samples.push(this.samples);
    samples.push(this.samples);
  }

  private takeBack({ id }: Running, entry: SeenRequests): void {
    const samples = this.served.get(id);
    if (samples === undefined) return;

    this.served.delete(id);
    entry.requests--;
    entry.sightings -= samples.length;
    for (const sample of samples) entry.samples.splice(entry.samples.lastIndexOf(sample), 1);
  }

  private entryOf(row: Readonly<Record<string, string | undefined>>): SeenRequests {
    const { verb = '', group = '', resource = '', subresource = '' } = row;
    const shape = { verb, resource: resource && qualifiedName({ group, resource }), subresource };
    const keyOf = (name: string): string => JSON.stringify([name, shape]);
    const named = row.user?.replace(/^system:node:.*/, 'system:node:*') ?? '';
    const user = this.entries.has(keyOf(named)) || this.entries.size < MAX_ENTRIES ? named : '';
    const counts = { samples: [], sightings: 0, requests: 0 };
    const entry = this.entries.get(keyOf(user)) ?? { user, ...shape, ...counts };
    this.entries.set(keyOf(user), entry);
    return entry;
  }
}
