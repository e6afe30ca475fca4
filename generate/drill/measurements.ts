/** What the drill measures, and its recordings. */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { CLIENTS, type Client } from './clients';

export interface Census {
  /** Of the whole resource. */
  readonly objects: number;
  /** The sums of their keys and of their values in etcd. */
  readonly keyBytes: number;
  readonly valueBytes: number;
  /** The objects in the client's namespace, or in all namespaces. */
  readonly inScope: number;
  /** The objects in scope that match its selectors. */
  readonly matches: number;
}

/** The cost of one list, walk or watch. */
export interface Figures {
  /** Fetched from etcd. */
  readonly keys: number;
  /** Objects taken from the watch cache. */
  readonly scanned: number;
  readonly etcdBytes: number;
  readonly clientBytes: number;
  /** Of all its requests together. */
  readonly seats: number;
}

export interface Measurement {
  readonly client: string;
  /** Whether a compaction followed the last write. */
  readonly compacted?: true;
  readonly census: Census;
  /** `refused` if this release does not accept the request. */
  readonly figures: Figures | 'refused';
}

export function clientOf({ client }: Measurement): Client {
  const found = CLIENTS.find(({ name }) => name === client);
  if (found === undefined) throw new Error(`No client ${client}: record the drill again`);
  return found;
}

export const titleOf = ({ client, compacted }: Measurement): string =>
  compacted ? `${client}, after a compaction` : client;

/** The list counters miss the read that starts a watch. etcd's bytes show it. */
export const countsKeys = (measurement: Measurement): boolean =>
  clientOf(measurement).habit !== 'watch';

const RECORDED = join(import.meta.dirname, '../../test/drill/recorded');

export const recordedReleases = (): string[] =>
  readdirSync(RECORDED)
    .filter((name) => /^\d/.test(name))
    .toSorted();

export const folderOf = (release: string): string => join(RECORDED, release);

export function recordedMeasurements(release: string): Measurement[] {
  const lines = readFileSync(join(folderOf(release), 'clients.jsonl'), 'utf8');
  return lines
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line) as Measurement);
}
