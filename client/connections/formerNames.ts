/**
 * A saved etcd is known only by its name. Pages and recent queries keep the name that it had then,
 * and another etcd may have that name by now.
 */
import { createHash } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import * as v from 'valibot';
import { valueIfValid } from '#protocol/messages/schema';
import { presentName, Renames } from '#protocol/connections/renames';
import type { SourceId } from '#protocol/connections/sources';
import type { HistoryEntry } from '#protocol/model';
import type { ConnectionSetting } from '#protocol/settings';
import type { Memory } from '../common/memory';

const KEY = 'etcdList.formerNames';

const SEEN_KEY = 'etcdList.seenNames';
/** Each name that the settings have had, and the hash of its last address. */
const SeenNames = v.array(v.tuple([v.string(), v.string()]));

const hashAddress = ({ endpoints, root = '' }: ConnectionSetting): string =>
  createHash('sha256')
    .update(JSON.stringify([endpoints.toSorted(), root]))
    .digest('hex');

export class FormerNames {
  /** The names in the settings at the last `follow` of this window. */
  private lastNames: ReadonlySet<string> | undefined;

  constructor(
    private readonly memory: Memory,
    private readonly connections: () => readonly ConnectionSetting[],
  ) {}

  /** The source in a form to keep: `resolve` finds it under any later name. */
  keep(source: SourceId): SourceId {
    if (source.kind !== 'etcd') return source;

    // Not the present time, so that one connection gets one page.
    const [, , namedAt = 0] = this.read().findLast(([former]) => former === source.id) ?? [];
    return { ...source, namedAt };
  }

  /** The source under its present name. Without a time, a former name counts only while no connection has it. */
  resolve({ namedAt, ...source }: SourceId): SourceId {
    if (source.kind !== 'etcd') return source;

    const isFree = !this.connections().some(({ name }) => name === source.id);
    return { ...source, id: presentName(this.read(), source.id, namedAt, isFree) };
  }

  /** A past run, under the name that its connection has now. */
  resolveEntry(entry: HistoryEntry): HistoryEntry {
    const { source = { kind: 'etcd', id: entry.connection } } = entry;
    const present = this.resolve({ namedAt: entry.at, ...source });
    if (present.id === source.id) return entry;

    return { ...entry, source: this.keep(present), connection: present.id };
  }

  /**
   * Finds renames in the settings, also by hand: an address has moved to another name. Call
   * at the start and after each change. Returns the next name for each former one.
   */
  follow(): ReadonlyMap<string, string> {
    const seen = this.readSeen();
    const present = new Map(this.connections().map((each) => [each.name, hashAddress(each)]));
    const arrived = [...present].filter(([name, address]) => seen.get(name) !== address);
    const left = [...seen].filter(([name, address]) => present.get(name) !== address);
    const renames = new Map<string, string>();
    for (const [name, address] of left) {
      const [next] = arrived.find(([, each]) => each === address) ?? [];
      if (next !== undefined) renames.set(name, next);
    }

    // A name that is only missing may come back, and one that stays with another address was edited.
    const isOfOtherEtcd = (name: string): boolean =>
      [...renames.values()].includes(name) || this.lastNames?.has(name) === false;
    const removals = left
      .filter(([name]) => present.has(name) && !renames.has(name) && isOfOtherEtcd(name))
      .map(([name]) => removal(name));

    this.lastNames = new Set(present.keys());
    this.record([...renames, ...removals], present);
    return renames;
  }

  /** Call after the user has removed a connection for good. */
  noteRemoved(name: string): void {
    this.record([removal(name)], new Map());
  }

  /** Stores renames that happened at once, and the addresses of the `present` names. */
  private record(
    renames: readonly (readonly [string, string])[],
    present: ReadonlyMap<string, string>,
  ): void {
    const seen = this.readSeen();
    for (const [former] of renames) seen.delete(former);
    this.write(SEEN_KEY, [...new Map([...seen, ...present])]);

    // A rename without a time would claim what is kept of the connection that has its name now.
    const earlier = this.read().filter(
      ([former, , at]) => at !== undefined || !present.has(former),
    );

    // The order must hold even if the clock was set back.
    const at = Math.max(Date.now(), (earlier.at(-1)?.[2] ?? 0) + 1);
    this.write(KEY, [...earlier, ...renames.map((names) => [...names, at])]);
  }

  /** VS Code returns the new value at once, and saves it later. */
  private write(key: string, list: readonly unknown[]): void {
    if (!isDeepStrictEqual(this.memory.get(key) ?? [], list)) void this.memory.update(key, list);
  }

  read(): Renames {
    return valueIfValid(Renames, this.memory.get(KEY)) ?? [];
  }

  private readSeen(): Map<string, string> {
    return new Map(valueIfValid(SeenNames, this.memory.get(SEEN_KEY)));
  }
}

const removal = (name: string): readonly [string, string] => [name, `${name} (removed)`];
