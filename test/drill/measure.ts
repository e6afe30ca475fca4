/** Runs the clients one after the other, and reads from the servers' counters what each cost. */
import { isDeepStrictEqual } from 'node:util';
import { waitFor } from '#test/waitFor';
import { PAGERS, THROTTLED, type Client } from '../../generate/drill/clients';
import type { Census, Figures, Measurement } from '../../generate/drill/measurements';
import { countWrites, takeCensus, waitUntilCounted } from './census';
import type { ControlPlane } from './controlPlane';
import { etcdSentBytes, labelOf, scrapeApiServer, type Counters } from './counters';
import { runClient } from './runClient';
import { WIDE_SCHEMA } from './workloads';

export interface Drill {
  readonly measurements: readonly Measurement[];
  /** The API server's metrics before the first client and after the last. */
  readonly before: string;
  readonly after: string;
}

const MAX_RUNS = 10;
const MAX_DRILLS = 10;

interface Run {
  /** Undefined if the server was too slow to answer in its usual way. */
  readonly figures: Measurement['figures'] | undefined;
  readonly after: Counters;
}

async function runOnce(
  plane: ControlPlane,
  client: Client,
  matches: number,
  before: Counters,
): Promise<Run> {
  const sentBefore = await etcdSentBytes(plane);
  const { served, rejected, refused, bytes } = await runClient(plane.api, client, matches);
  const sent = (await etcdSentBytes(plane)) - sentBefore;
  const after = await scrapeApiServer(plane);
  const rise = (name: string, ...labels: RegExp[]): number =>
    after.sum(name, ...labels) - before.sum(name, ...labels);
  const own = labelOf(client.resource);
  const schema = client.name === THROTTLED ? THROTTLED : WIDE_SCHEMA;
  if (refused > 0) return { figures: 'refused', after };
  // A cache that needs more than three seconds to catch up leaves the list to etcd.
  const fallbacks = rise('apiserver_watch_cache_consistent_read_total', own, /fallback="true"/);
  if (fallbacks > 0 || served === 0) return { figures: undefined, after };
  const keys = after.fetchedFromEtcd(client.resource) - before.fetchedFromEtcd(client.resource);
  const scanned = after.scanned(client.resource) - before.scanned(client.resource);
  const seats = rise('apiserver_flowcontrol_work_estimated_seats_sum', labelOf(schema));
  const figures = {
    keys: keys / served,
    scanned: scanned / served,
    etcdBytes: Math.round(sent / served),
    clientBytes: Math.round(bytes / served),
    seats: seats / (served + rejected),
  };
  return { figures, after };
}

/** What etcd may send to others during a run: leases, counts and progress notifications. */
export const MAX_BACKGROUND_BYTES = 20_000;

/** The figures of two runs if they agree, with the lower of etcd's bytes. */
function agreed(one: Run['figures'], other: Run['figures']): Run['figures'] {
  if (typeof one !== 'object' || typeof other !== 'object') return one === other ? one : undefined;
  const counts = ({ keys, scanned, seats }: Figures): number[] => [keys, scanned, seats];
  if (!isDeepStrictEqual(counts(one), counts(other))) return undefined;
  if (Math.abs(one.etcdBytes - other.etcdBytes) > MAX_BACKGROUND_BYTES) return undefined;
  return one.etcdBytes < other.etcdBytes ? one : other;
}

/**
 * The counters do not identify callers, and the controllers and the server's cache check also list.
 * They do so rarely, so a client runs until two consecutive runs agree, without consulting the
 * model. Returns undefined if an object changed meanwhile.
 */
async function measureClient(
  plane: ControlPlane,
  client: Client,
  matches: number,
  before: Counters,
): Promise<{ figures: Measurement['figures']; after: Counters } | undefined> {
  const runs = [await runOnce(plane, client, matches, before)];
  while (runs.length < MAX_RUNS) {
    const last = runs.at(-1)!;
    const next = await runOnce(plane, client, matches, last.after);
    if (countWrites(next.after) !== countWrites(before)) return undefined;
    const figures = agreed(last.figures, next.figures);
    if (figures !== undefined) return { figures, after: next.after };
    runs.push(next);
  }
  const seen = JSON.stringify(runs.map(({ figures }) => figures));
  throw new Error(`No two runs of ${client.name} agree: ${seen}`);
}

/** Undefined if the controllers changed an object meanwhile. */
async function tryDrill(
  plane: ControlPlane,
  clients: readonly Client[],
): Promise<Drill | undefined> {
  const { stored, counters } = await waitUntilCounted(plane);
  const counted: [Client, Census][] = [];
  for (const client of clients) counted.push([client, await takeCensus(plane, stored, client)]);
  const before = await scrapeApiServer(plane);
  if (countWrites(before) !== countWrites(counters)) return undefined;
  const measurements: Measurement[] = [];
  let latest = before;
  for (const [client, census] of counted) {
    const measured = await measureClient(plane, client, census.matches, latest);
    if (measured === undefined) return undefined;
    measurements.push({ client: client.name, census, figures: measured.figures });
    latest = measured.after;
  }
  return { measurements, before: before.text, after: latest.text };
}

export async function runDrill(plane: ControlPlane, clients: readonly Client[]): Promise<Drill> {
  for (let i = 0; i < MAX_DRILLS; i++) {
    const drill = await tryDrill(plane, clients);
    if (drill !== undefined) return drill;
  }
  throw new Error('The controllers keep changing Pods, Events or Secrets');
}

/** The revision before the last write of a Pod. */
async function earlierRevision({ etcd }: ControlPlane): Promise<string> {
  const { kvs } = await etcd.getAll().prefix('/registry/pods/').exec();
  return String(Math.max(...kvs.map(({ mod_revision }) => Number(mod_revision))) - 1);
}

/**
 * Announces a compaction as another API server would, and waits until the cache has dropped its
 * earlier snapshots.
 */
async function dropCacheSnapshots(plane: ControlPlane): Promise<void> {
  const { header } = await plane.etcd.get('compact_rev_key').exec();
  await plane.etcd.put('compact_rev_key').value(header.revision);
  const resourceVersion = await earlierRevision(plane);
  const query = { limit: '1', resourceVersion, resourceVersionMatch: 'Exact' };
  const probe: Client = { name: 'probe', resource: 'pods', query };
  const reachesEtcd = async (): Promise<boolean> => {
    const { figures } = await runOnce(plane, probe, 0, await scrapeApiServer(plane));
    return typeof figures === 'object' && figures.keys > 0;
  };
  await waitFor(reachesEtcd, { timeoutMs: 300_000, intervalMs: 2000, what: 'a page from etcd' });
}

/** For 1.34 and newer. Before 1.38, the cache then has no snapshot until the next write of a Pod. */
export async function measureAfterCompaction(plane: ControlPlane): Promise<Measurement[]> {
  await dropCacheSnapshots(plane);
  const { measurements } = await runDrill(plane, PAGERS);
  return measurements.map((measurement) => ({ ...measurement, compacted: true }));
}
