/** Reads the metrics of all API servers behind one address: once, or before and after an interval. */
import type { Clock } from '#common/time/clock';
import { counted } from '#common/text/numbers';
import type { ClusterScrapes, Scrape } from '#engine/scrape/model';
import { countRunningServers, resourceLoads } from '#engine/scrape/requests/resourceLoads';
import { isSick, type LiveScrapes, type ServerHealth } from '#engine/scrape/live/serverHealth';
import type { Watching } from '#engine/scrape/live/serverReading';
import { ClusterError } from './client/errors';
import type { GetPath } from './client/kubectl';
import { HealthMonitor, isServerFault, SPARE_CONNECTION } from './healthMonitor';
import { abortAfter, pause } from './timers';

/** New connections in a row that may reach no new server. Twice as many if the counters show that one is missing. */
const MAX_MISSES = 4;
/** A scrape is work for a server that may have none to spare. */
export const SEARCH = { connections: 13, ms: 10_000 };
/** Attempts to reach the same servers again. */
export const MAX_TRIES = 20;
/** A scrape that fails is sent this often, with this pause. */
const RETRY = { tries: 3, ms: 1000 };
/** Reading ends this long after the interval, whatever is still missing. */
const OVERTIME_MS = 18_000;
/** How long the first scrape waits for `alongside`. */
const HEAD_START_MS = 3000;
/** The last scrapes may take this many times as long as the first. */
const SLOWDOWN = 1.2;
/** A server gives up on its own checks after 2 s. */
const CHECK_MS = 4000;
/** How long the last sample may take. Cancelling it closes its connection. */
const LAST_SAMPLE_MS = 2500;

export interface ScrapeOptions {
  /** How long to watch. Undefined: use the counters since the servers started. */
  readonly seconds: number | undefined;
  readonly clock: Clock;
  /** Ends the reading early. The result then has what is known so far. */
  readonly signal: AbortSignal;
  readonly read: (text: AsyncIterable<string>) => Promise<Scrape>;
  /** Gets a short phrase in lower case. */
  readonly onProgress?: (text: string) => void;
  /** Called with the first answer of `/readyz`, and when that answer changes. */
  readonly onReadiness?: (health: ServerHealth) => void;
  /** Called every second of the interval. */
  readonly onWatching?: (watching: Watching) => void;
  /** Other reads, which get the same time limit. A head start keeps them out of the counters. */
  readonly alongside?: (signal: AbortSignal) => Promise<void>;
}

interface Reading {
  readonly scrape: Scrape;
  readonly connection: number;
  /** When the reply began, in monotonic time. A request may wait in a queue, and a download may be slow. */
  readonly at: number;
  readonly tookMs: number;
}

/** When the scraped API server started, which tells it apart from the others. */
const startOf = ({ scrape }: Reading): number | undefined => scrape.servers[0]?.startedAt;

const numbered = ({ scrape }: Reading, i: number): Scrape => ({
  ...scrape,
  servers: scrape.servers.map((one) => (i === 0 ? one : { ...one, name: `${one.name}#${i + 1}` })),
});

/**
 * Scrapes the metrics of a cluster's API servers, and checks their health meanwhile. A sick server
 * gives a result even without scrapes. If the server never answers, or a healthy one gives no scrapes,
 * this throws `ClusterError` or what `read` throws.
 */
export async function scrapeServers(get: GetPath, options: ScrapeOptions): Promise<LiveScrapes> {
  const ended = new AbortController();
  const monitor = new HealthMonitor(get, options);
  try {
    const signal = AbortSignal.any([options.signal, ended.signal]);
    options.onProgress?.('asking whether the API server is ready');
    const { firstCheck } = await monitor.start(signal);
    return await new ScrapeRun(monitor, firstCheck, { ...options, signal }).run();
  } finally {
    ended.abort();
  }
}

class ScrapeRun {
  private readonly startedAt: number;
  private readonly limitMs: number;
  private readonly deadline: AbortSignal;
  private scrapes: ClusterScrapes = { older: [], newer: [] };

  constructor(
    private readonly monitor: HealthMonitor,
    private readonly firstCheck: Promise<void>,
    private readonly options: ScrapeOptions,
  ) {
    const { seconds = Infinity, clock, signal } = options;
    this.startedAt = clock.monotonic();
    this.limitMs = 1000 * seconds + OVERTIME_MS;
    this.deadline = abortAfter(this.limitMs, signal);
  }

  async run(): Promise<LiveScrapes> {
    const { monitor, deadline, options } = this;
    const others = options.alongside?.(deadline);
    const [read] = await Promise.allSettled([this.readAll(others), others]);
    await others;
    await Promise.race([this.firstCheck, pause(Infinity, deadline)]);
    const health = monitor.health();
    if (read.status === 'fulfilled') return { ...this.scrapes, health };

    const error: unknown = read.reason;
    const isCutShort = options.signal.aborted;
    if (!monitor.hasAnswered || !(isCutShort || isSick(health))) throw error;

    const whyIncomplete = isCutShort ? 'the reading was stopped early' : (error as Error).message;
    return { ...this.scrapes, sample: monitor.sample(), health: { ...health, whyIncomplete } };
  }

  private async readAll(others: Promise<void> | undefined): Promise<void> {
    const { monitor, deadline } = this;
    const { seconds, clock } = this.options;
    this.progress('reading the metrics');
    const { servers: older, mayBeMore } = await this.whileSampling(0, async () => {
      if (others !== undefined) await Promise.race([others, pause(HEAD_START_MS, deadline)]);
      const found = await this.findServers(await this.retrying(() => this.read(1)));

      // With a single server, the first check of readiness has already asked it.
      const unchecked = found.servers.length > 1 ? found.servers : [];
      const until = abortAfter(CHECK_MS, deadline);
      await Promise.all(
        unchecked.map(({ connection }) => monitor.checkReadiness(connection, until)),
      );
      return found;
    });
    this.scrapes = { older: [], newer: older.map(numbered), isBalanced: mayBeMore };
    if (seconds === undefined) return;

    const tookMs = Math.max(...older.map((each) => each.tookMs));
    const spareMs = this.limitMs - this.elapsedMs() - LAST_SAMPLE_MS - SLOWDOWN * tookMs;
    if (spareMs < 0) {
      await this.watch(older, 1000 * seconds - this.elapsedMs());
      throw new ClusterError(
        `one scrape took ${Math.round(tookMs / 1000)} s, which left no time for a second one; choose a longer interval`,
      );
    }

    await this.watch(older, Math.min(1000 * seconds, spareMs));
    this.progress('reading the metrics again');
    const [paired] = await this.whileSampling(LAST_SAMPLE_MS, () =>
      Promise.all([
        this.retrying(() => readAgain(older, (each) => this.read(each), clock)),
        monitor.checkReadiness(0, deadline),
      ]),
    );
    const { pairs } = paired;
    const hasLostOne = pairs.length < older.length;
    const elapsed = pairs.reduce((ms, [before, after]) => ms + after.at - before.at, 0);
    this.scrapes = {
      older: pairs.map(([before], i) => numbered(before, i)),
      newer: pairs.map(([, after], i) => numbered(after, i)),
      seconds: elapsed / pairs.length / 1000,
      isBalanced: mayBeMore || paired.others > 0 || hasLostOne,
      sample: hasLostOne ? { samples: 0, seen: [], failure: 'lostServer' } : monitor.sample(),
    };
  }

  private async watch(servers: readonly Reading[], ms: number): Promise<void> {
    const { clock } = this.options;
    const end = clock.monotonic() + ms;
    const until = abortAfter(ms, this.deadline);
    const signal = abortAfter(ms + LAST_SAMPLE_MS, this.deadline);
    const countDown = async (): Promise<void> => {
      while (!until.aborted) {
        const leftMs = Math.max(0, end - clock.monotonic());
        const left = Math.max(1, Math.ceil(leftMs / 1000));
        this.options.onWatching?.({ sample: this.monitor.sample(), progress: 1 - leftMs / ms });
        this.progress(`watching ${counted(servers.length, 'API server')}, ${left} s left`);
        await pause(1000, until);
      }
    };

    await Promise.all([
      countDown(),
      ...servers.map(({ connection }) => this.monitor.watch(connection, until, signal)),
    ]);
  }

  /** A scrape can take long, so a spare connection takes samples meanwhile. */
  private async whileSampling<T>(delayMs: number, work: () => Promise<T>): Promise<T> {
    if (this.options.seconds === undefined) return work();

    const done = new AbortController();
    const until = AbortSignal.any([done.signal, this.deadline]);
    const sampling = pause(delayMs, until).then(async () => {
      if (!until.aborted) await this.monitor.watch(SPARE_CONNECTION, until, until);
    });
    const result = work().finally(() => done.abort());
    await Promise.allSettled([result, sampling]);
    await sampling;
    return result;
  }

  private async retrying<T>(work: () => Promise<T>): Promise<T> {
    let previous: ClusterError | undefined;
    for (let tries = 1; ; tries++) {
      try {
        return await work();
      } catch (error) {
        // The earlier tries have used up the time, so their error is the cause.
        if (previous !== undefined && this.deadline.aborted) throw previous;
        if (tries === RETRY.tries || !isServerFault(error) || error.kind === 'timeout') throw error;

        await Promise.race([this.firstCheck, pause(Infinity, this.deadline)]);

        // An address that has never answered is more likely wrong than sick.
        if (!this.monitor.hasAnswered) throw error;

        previous = error;
        await pause(RETRY.ms, this.deadline);
      }
    }
  }

  private async read(connection: number, signal = this.deadline): Promise<Reading> {
    const { clock, read } = this.options;
    const sentAt = clock.monotonic();
    const refusals: (ClusterError | undefined)[] = [];
    const onSend = (refusal?: ClusterError): void => void refusals.push(refusal);
    let firstByteAt: number | undefined;
    async function* dated(reply: AsyncIterable<string>): AsyncGenerator<string> {
      for await (const piece of reply) {
        firstByteAt ??= clock.monotonic();
        yield piece;
      }
    }

    try {
      signal.throwIfAborted();
      const scrape = await read(
        dated(this.monitor.get('/metrics', { connection, signal, onSend })),
      );
      return { scrape, connection, at: firstByteAt ?? sentAt, tookMs: clock.monotonic() - sentAt };
    } catch (error) {
      if (!signal.aborted || this.options.signal.aborted) throw error;

      const refusal = refusals.at(-1);
      if (refusal !== undefined) throw refusal;

      const waited = Math.round((clock.monotonic() - sentAt) / 1000);
      throw new ClusterError(`the API server did not send /metrics in ${waited} s`, {
        kind: 'timeout',
      });
    }
  }

  /** A load balancer chooses a server for each connection. Other requests use connection 0. */
  private async findServers(first: Reading): Promise<{ servers: Reading[]; mayBeMore: boolean }> {
    const leftMs = SEARCH.ms - this.elapsedMs();

    // The search needs start times to tell the servers apart, and time for another scrape.
    if (startOf(first) === undefined || leftMs < first.tookMs) {
      return { servers: [first], mayBeMore: false };
    }

    const running = countRunningServers(resourceLoads(first.scrape.servers)) ?? 0;
    const found = new Map([[startOf(first), first]]);
    const until = abortAfter(leftMs, this.deadline);
    const tryOn = (connection: number): Promise<Reading | undefined> =>
      this.read(connection, until).catch((error: unknown) => {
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

  private elapsedMs(): number {
    return this.options.clock.monotonic() - this.startedAt;
  }

  private progress(text: string): void {
    const { readiness } = this.monitor.health();
    let state = '';
    if (readiness.isReady === true) state = 'ready; ';
    else if (readiness.isReady === false) state = 'not ready; ';
    this.options.onProgress?.(state + text);
  }
}

interface Paired {
  readonly pairs: readonly (readonly [before: Reading, after: Reading])[];
  /** Servers that answered only now. */
  readonly others: number;
}

/**
 * Scrapes the same servers a second time, and pairs the scrapes. A connection that was closed, or a
 * proxy that balances requests, may lead to another server.
 */
async function readAgain(
  older: readonly Reading[],
  read: (connection: number) => Promise<Reading>,
  clock: Clock,
): Promise<Paired> {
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

  const errors: ClusterError[] = [];
  const tryOn = async (connection: number): Promise<void> => {
    try {
      const reading = await read(connection);
      if (!newer.has(startOf(reading))) newer.set(startOf(reading), reading);
    } catch (error) {
      if (!(error instanceof ClusterError)) throw error;

      errors.push(error);
    }
  };

  await Promise.all(older.map(({ connection }) => tryOn(connection)));
  const end = clock.monotonic() + SEARCH.ms;
  for (let tries = older.length; tries < MAX_TRIES && errors.length < older.length; tries++) {
    const isEnough = tries > older.length * MAX_MISSES || clock.monotonic() > end;

    // Look for all servers at first. After enough tries or time, settle for one.
    if (pair().length >= (isEnough ? 1 : older.length)) break;

    await tryOn(SEARCH.connections + tries);
  }

  if (pair().length > 0) return { pairs: pair(), others: newer.size - pair().length };

  throw (
    errors[0] ??
    new ClusterError(
      `the API server that answered first did not answer again in ${MAX_TRIES} tries: use a context that names one server`,
    )
  );
}
