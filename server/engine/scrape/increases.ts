/** The increase of counters between two scrapes of the same API servers. */
import { counted } from '#common/text/numbers';
import type { Counter } from './names/families';
import type { Note, ServerScrape } from './model';
import { ScrapeError } from './errors';
import { changesBetween } from './servers';

export interface Increases {
  /** The servers, with the increases in place of their counters. */
  readonly servers: readonly ServerScrape[];
  /** Time between the scrapes; undefined when unknown. */
  readonly seconds: number | undefined;
  /** For each server, about how many seconds its increases cover. */
  readonly roughSeconds: readonly (number | undefined)[];
  readonly notes: readonly Note[];
}

interface Pair {
  readonly older: ServerScrape;
  readonly newer: ServerScrape;
}

/** Start times of one process differ by fewer seconds than this, whatever the rounding. */
const SAME_START = 2;

/** Computes how much the counters grew between two scrapes. Throws `ScrapeError` if they do not fit together. */
export function increases(
  older: readonly ServerScrape[],
  newer: readonly ServerScrape[],
  givenSeconds: number | undefined,
): Increases {
  const notes: Note[] = [];
  const pairs = pairsOf(older, newer, notes);
  for (const pair of pairs) refuseReversed(pair);
  const servers = pairs.map((pair) => increaseOf(pair, notes));
  const roughSeconds = pairs.map(({ older, newer }, i) =>
    servers[i] === newer ? uptime(newer) : secondsBetween(older.lastGcAt, newer.lastGcAt),
  );
  const measured = secondsOf(pairs, notes);
  if (givenSeconds !== undefined && measured !== undefined && isFar(givenSeconds, measured)) {
    notes.push(
      `The timestamps of the scrapes are ${shown(measured)} s apart, not ${shown(givenSeconds)} s. Rates use the interval that you gave.`,
    );
  }

  return { servers, seconds: givenSeconds ?? measured, roughSeconds, notes };
}

/** About how long a server had run when it was scraped. */
export function uptime({ startedAt, lastGcAt, at }: ServerScrape): number | undefined {
  return secondsBetween(startedAt, at === undefined ? lastGcAt : at / 1000);
}

function secondsBetween(from: number | undefined, to: number | undefined): number | undefined {
  return from === undefined || to === undefined || to < from ? undefined : to - from;
}

const isFar = (given: number, measured: number): boolean =>
  Math.abs(given - measured) > Math.max(1, measured / 10);
const shown = (seconds: number): string => String(Math.round(seconds * 10) / 10);

/** Pairs the servers of two scrapes: by name, else by nearest start time, else by order. */
function pairsOf(
  older: readonly ServerScrape[],
  newer: readonly ServerScrape[],
  notes: Note[],
): Pair[] {
  const matches = new Map(namedAlike(older, newer));
  const unmatched = (): [ServerScrape[], ServerScrape[]] => {
    const taken = new Set(matches.values());
    return [older.filter((one) => !taken.has(one)), newer.filter((one) => !matches.has(one))];
  };

  for (const [server, other] of startedAlike(...unmatched())) matches.set(server, other);
  const [rest, alone] = unmatched();
  const pairs = newer.flatMap((server): Pair[] => {
    const match = matches.get(server);
    return match === undefined ? [] : [{ older: match, newer: server }];
  });
  if (rest.length === alone.length) {
    if (rest.length > 1) notes.push('The servers of the two scrapes are paired by position.');
    return [...pairs, ...alone.map((server, i) => ({ older: rest[i] ?? server, newer: server }))];
  }

  if (pairs.length === 0) {
    throw new ScrapeError(
      `cannot match the older scrape (${count(older.length)}) with the newer one (${count(newer.length)}): compare one server at a time, or use scrapes with the label instance`,
    );
  }

  for (const server of alone) notes.push(`Skipped ${server.name}: it is not in the older scrape.`);
  for (const server of rest) notes.push(`Skipped ${server.name}: it is not in the newer scrape.`);
  return pairs;
}

const count = (servers: number): string => counted(servers, 'server');

/** The same server in both scrapes. */
type Match = readonly [ServerScrape, ServerScrape];

function namedAlike(older: readonly ServerScrape[], newer: readonly ServerScrape[]): Match[] {
  const known = new Map(older.filter(isInstance).map((server) => [server.name, server]));
  return newer.filter(isInstance).flatMap((server): Match[] => {
    const match = known.get(server.name);
    known.delete(server.name);
    return match === undefined ? [] : [[server, match]];
  });
}

/** Pairs the servers whose start times are nearest: several may have started together. */
function startedAlike(older: readonly ServerScrape[], newer: readonly ServerScrape[]): Match[] {
  const unnamed = older.filter((other) => !isInstance(other));
  const near = newer.flatMap((server) =>
    (isInstance(server) ? unnamed : older)
      .filter((other) => isOneStart(other, server) === true)
      .map((other) => ({ server, other, apart: apartOf(server, other) })),
  );
  const matches = new Map<ServerScrape, ServerScrape>();
  const taken = new Set<ServerScrape>();
  for (const { server, other } of near.sort((a, b) => a.apart - b.apart)) {
    if (matches.has(server) || taken.has(other)) continue;

    matches.set(server, other);
    taken.add(other);
  }

  return [...matches];
}

const isInstance = (server: ServerScrape): boolean => server.isInstance;

const apartOf = (a: ServerScrape, b: ServerScrape): number =>
  Math.abs((a.startedAt ?? 0) - (b.startedAt ?? 0));

/** Whether both scrapes show the same start of a process. Undefined without start times. */
export function isOneStart(a: ServerScrape, b: ServerScrape): boolean | undefined {
  if (a.startedAt === undefined || b.startedAt === undefined) return undefined;
  return apartOf(a, b) < SAME_START;
}

/** Throws when the older scrape is given as the newer one: counters of one process never fall. */
function refuseReversed(pair: Pair): void {
  const { older, newer } = pair;
  const { rose, fell } = changesBetween(older, newer);
  const onlyFell = fell > 0 && rose === 0;
  if (fell > 0 && (startedBefore(pair) || (onlyFell && isEarlier(pair)))) {
    throw new ScrapeError(`${newer.name} is older than ${older.name}: swap the two scrapes`);
  }

  if (onlyFell && isOneStart(older, newer) === undefined && older.at === undefined) {
    throw new ScrapeError(
      `the counters of ${newer.name} are lower than those of ${older.name}: swap the two scrapes or, if the server restarted in between, read only ${newer.name}`,
    );
  }
}

function startedBefore({ older, newer }: Pair): boolean {
  return isOneStart(older, newer) === false && (newer.startedAt ?? 0) < (older.startedAt ?? 0);
}

/** Whether fallen counters mean that the scrapes are swapped: both are of one process, or `newer` is dated earlier. */
function isEarlier({ older, newer }: Pair): boolean {
  if (isOneStart(older, newer) === true) return true;
  return older.at !== undefined && newer.at !== undefined && newer.at < older.at;
}

const OR_BALANCER =
  ' Behind a load balancer, the scrapes may be of two servers: use --context with --interval.';

function increaseOf({ older, newer }: Pair, notes: Note[]): ServerScrape {
  const { fell } = changesBetween(older, newer);
  const oneStart = isOneStart(older, newer);
  if (fell > 0) {
    notes.push(
      `${newer.name} restarted between the scrapes (${fell} of its counters fell): only what it counted since then is shown.${oneStart === false && !newer.isInstance ? OR_BALANCER : ''}`,
    );
    return newer;
  }

  if (oneStart === false) {
    const why = startedBefore({ older, newer })
      ? 'has an earlier start time than the older scrape: its clock was changed, or the scrapes are swapped'
      : 'has a different start time from the older scrape, but no counter fell: its clock was changed, or it restarted';
    notes.push(`${newer.name} ${why}. The numbers assume that it did not restart.`);
  }

  const counters = new Map<string, Counter>();
  for (const [key, counter] of newer.counters) {
    const value = counter.value - (older.counters.get(key)?.value ?? 0);
    counters.set(key, { ...counter, value });
  }

  return { ...newer, counters };
}

function secondsOf(pairs: readonly Pair[], notes: Note[]): number | undefined {
  const spans = pairs.flatMap(({ older, newer }) =>
    older.at === undefined || newer.at === undefined ? [] : [(newer.at - older.at) / 1000],
  );
  const span = spans.sort((a, b) => a - b)[Math.floor(spans.length / 2)];
  if (span === undefined || span > 0) return span;

  notes.push(
    'Rates are not shown: the time in the newer scrape is not later than in the older one, so a clock was changed. To get rates, run "etcd-list metrics" with --interval.',
  );
  return undefined;
}
