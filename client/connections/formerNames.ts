/** A saved etcd is known only by its name, so pages and recent queries keep the name that it had then. */
import * as v from 'valibot';
import { valueIfValid } from '#protocol/messages/schema';
import type { SourceId } from '#protocol/connections/sources';
import type { Memory } from '../common/memory';

const KEY = 'etcdList.formerNames';
const Renames = v.array(v.tuple([v.string(), v.string()]));

export class FormerNames {
  constructor(
    private readonly memory: Memory,
    private readonly names: () => readonly string[],
  ) {}

  /** The source under its present name. A former name counts only while no connection has it. */
  resolve(source: SourceId): SourceId {
    if (source.kind !== 'etcd' || this.names().includes(source.id)) return source;
    return { ...source, id: this.read().get(source.id) ?? source.id };
  }

  /** Call after a connection was renamed, or without `next` after it was removed. */
  async note(name: string, next?: string): Promise<void> {
    const renames = this.read().set(name, name);
    for (const [former, present] of renames) {
      if (present !== name) continue;

      if (next === undefined) renames.delete(former);
      else renames.set(former, next);
    }

    await this.memory.update(KEY, [...renames]);
  }

  private read(): Map<string, string> {
    return new Map(valueIfValid(Renames, this.memory.get(KEY)));
  }
}
