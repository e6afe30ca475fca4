/**
 * A saved etcd is known only by its name. Pages and recent queries keep the name that it had then,
 * and another etcd may have that name by now.
 */
import * as v from 'valibot';
import { valueIfValid, type TypeOf } from '#protocol/messages/schema';
import type { SourceId } from '#protocol/connections/sources';
import type { HistoryEntry } from '#protocol/model';
import type { Memory } from '../common/memory';

const KEY = 'etcdList.formerNames';
/** The former name, the next one and the time, oldest first. Earlier versions stored no time. */
const Renames = v.array(v.tuple([v.string(), v.string(), v.optional(v.number())]));

export class FormerNames {
  constructor(
    private readonly memory: Memory,
    private readonly names: () => readonly string[],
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

    let { id } = source;
    for (const [former, next, at] of this.read()) {
      if (former !== id) continue;

      const hasTimes = at !== undefined && namedAt !== undefined;
      const isOfSource = hasTimes ? at > namedAt : !this.names().includes(source.id);
      if (isOfSource) id = next;
    }

    return { ...source, id };
  }

  /** A past run, under the name that its connection has now. */
  resolveEntry(entry: HistoryEntry): HistoryEntry {
    const { source = { kind: 'etcd', id: entry.connection } } = entry;
    const present = this.resolve({ namedAt: entry.at, ...source });
    if (present.id === source.id) return entry;

    return { ...entry, source: this.keep(present), connection: present.id };
  }

  /** Call after a connection was renamed, or without `next` after it was removed. */
  async note(name: string, next = `${name} (removed)`): Promise<void> {
    // A rename without a time would also claim what is kept of this connection.
    const renames = this.read().filter(([former, , at]) => former !== name || at !== undefined);

    // The order must hold even if the clock was set back.
    const at = Math.max(Date.now(), (renames.at(-1)?.[2] ?? 0) + 1);
    await this.memory.update(KEY, [...renames, [name, next, at]]);
  }

  private read(): TypeOf<typeof Renames> {
    return valueIfValid(Renames, this.memory.get(KEY)) ?? [];
  }
}
