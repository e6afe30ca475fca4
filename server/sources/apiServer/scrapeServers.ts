/** Reads the metrics of all API servers behind one address: once, or before and after an interval. */
import type { Clock } from '../../common/clock';
import { counted } from '../../common/text/numbers';
import type { ClusterScrapes, Scrape } from '../../metrics/scrape/model';
import { countRunningServers, resourceLoads } from '../../metrics/scrape/resourceLoads';
import { ClusterError } from './client/errors';
import type { GetPath } from './client/kubectl';
import { sampleRequests } from './sampleRequests';

/** New connections in a row that may reach no new server. Twice as many if the counters show that one is missing. */
const MAX_MISSES = 4;
/** A scrape is work for a server that may have none to spare. */
export const SEARCH = { connections: 13, ms: 10_000 };
/** Attempts to reach the same servers again. */
export const MAX_TRIES = 20;

export interface ScrapeOptions {
  /** Without it, the counters since the servers started. */
  readonly seconds: number | undefined;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  readonly read: (text: AsyncIterable<string>) => Promise<Scrape>;
  /** Gets a short phrase in lower case. */
  readonly onProgress?: (text: string) => void;
}

interface Reading {
  readonly scrape: Scrape;
  readonly connection: number;
  /** Monotonic. */
  readonly at: number;
}

type Read = (connection: number, signal?: AbortSignal) => Promise<Reading>;

/** It tells the servers apart. */
const startOf = ({ scrape }: Reading): number | undefined => scrape.servers[0]?.startedAt;

/** Throws `ClusterError`, and what `read` throws. */
export async function scrapeServers(get: GetPath, options: ScrapeOptions): Promise<ClusterScrapes> {
  const { seconds, clock, onProgress = () => undefined } = options;
  const read: Read = async (connection, signal = options.signal) => {
    const scrape = await options.read(get('/metrics', { connection, signal }));
    return { scrape, connection, at: clock.monotonic() };
  };
  onProgress('reading the metrics');
  const { servers: older, mayBeMore } = await findServers(read);
  const numbered = ({ scrape }: Reading, i: number): Scrape => ({
    ...scrape,
    servers: scrape.servers.map((one) =>
      i === 0 ? one : { ...one, name: `${one.name}#${i + 1}` },
    ),
  });
  if (seconds === undefined)
    return { older: [], newer: older.map(numbered), isBalanced: mayBeMore };

  const connections = older.map(({ connection }) => connection);
  const sample = await sampleRequests(get, connections, seconds, {
    ...options,
    onProgress: (left) => {
      onProgress(`watching ${counted(older.length, 'API server')}, ${left} s left`);
    },
  });
  onProgress('reading the metrics again');
  const { pairs, others } = await readAgain(older, read, clock);
  if (pairs.length === 0) {
    throw new ClusterError(
      `the API server that answered first did not answer again in ${MAX_TRIES} tries: use a context that names one server`,
    );
  }
  const hasLostOne = pairs.length < older.length;
  const elapsed = pairs.reduce((ms, [before, after]) => ms + after.at - before.at, 0);
  return {
    older: pairs.map(([before], i) => numbered(before, i)),
    newer: pairs.map(([, after], i) => numbered(after, i)),
    seconds: elapsed / pairs.length / 1000,
    isBalanced: mayBeMore || others > 0 || hasLostOne,
    sample: hasLostOne ? { samples: 0, seen: [], failure: 'lostServer' } : sample,
  };
}

/** A load balancer chooses a server for each connection. */
async function findServers(read: Read): Promise<{ servers: Reading[]; mayBeMore: boolean }> {
  // Other requests use connection 0.
  const first = await read(1);
  if (startOf(first) === undefined) return { servers: [first], mayBeMore: false };
  const running = countRunningServers(resourceLoads(first.scrape.servers)) ?? 0;
  const found = new Map([[startOf(first), first]]);
  const until = AbortSignal.timeout(SEARCH.ms);
  const tryOn = (connection: number): Promise<Reading | undefined> =>
    read(connection, until).catch((error: unknown) => {
      if (!until.aborted && !(error instanceof ClusterError)) throw error;
      return undefined;
    });
  let misses = 0;
  for (let next = 2; next < SEARCH.connections && !until.aborted; next += 2) {
    if (misses >= (found.size < running ? 2 : 1) * MAX_MISSES) break;
    // Two at once, since another client may take every other turn of a round robin.
    for (const reading of await Promise.all([tryOn(next), tryOn(next + 1)])) {
      misses = reading === undefined || found.has(startOf(reading)) ? misses + 1 : 0;
      if (reading !== undefined) found.set(startOf(reading), reading);
    }
  }
  return { servers: [...found.values()], mayBeMore: found.size > 1 && misses < MAX_MISSES };
}

interface Paired {
  readonly pairs: readonly (readonly [before: Reading, after: Reading])[];
  /** Servers that answered only now. */
  readonly others: number;
}

/** A connection that was closed, or a proxy that balances requests, may lead to another server. */
async function readAgain(older: readonly Reading[], read: Read, clock: Clock): Promise<Paired> {
  const newer = new Map<number | undefined, Reading>();
  const lastSeen = Math.max(...older.map(({ scrape }) => scrape.servers[0]?.lastGcAt ?? Infinity));
  const pair = (): Paired['pairs'] => {
    // A server that has started since takes the place of one that is gone.
    const started = [...newer.values()].filter((each) => (startOf(each) ?? 0) > lastSeen);
    return older.flatMap((before) => {
      const after = newer.get(startOf(before)) ?? started.shift();
      return after === undefined ? [] : [[before, after] as const];
    });
  };
  const end = clock.monotonic() + SEARCH.ms;
  for (let tries = 0, failures = 0; tries < MAX_TRIES && failures < older.length; tries++) {
    try {
      const reading = await read(older[tries]?.connection ?? SEARCH.connections + tries);
      if (!newer.has(startOf(reading))) newer.set(startOf(reading), reading);
    } catch (error) {
      if (!(error instanceof ClusterError)) throw error;
      if (++failures === older.length && newer.size === 0) throw error;
    }
    if (tries < older.length - 1 || pair().length === 0) continue;
    const isEnough = tries >= older.length * MAX_MISSES || clock.monotonic() > end;
    if (isEnough || pair().length === older.length) break;
  }
  return { pairs: pair(), others: newer.size - pair().length };
}
