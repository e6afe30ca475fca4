/** The snapshot files that were opened in this workspace. */
import { basename, dirname } from 'node:path';
import { fits } from '#protocol/schema';
import { ConnectSnapshotParams } from '#protocol/sources';
import type { Memory } from '../common/memory';
import type { KnownSource } from './knownSource';

const KEY = 'etcdList.snapshots';

export class SnapshotFiles {
  constructor(private readonly memory: Memory) {}

  all(): readonly KnownSource[] {
    return this.kept().map(({ path }) => describeSnapshot(path));
  }

  /** The path, with the options that the snapshot was last opened with. */
  params(path: string): ConnectSnapshotParams {
    return this.kept().find((each) => each.path === path) ?? { path };
  }

  async keep(snapshot: ConnectSnapshotParams): Promise<void> {
    const kept = this.kept();
    const at = kept.findIndex(({ path }) => path === snapshot.path);
    await this.memory.update(KEY, at < 0 ? [...kept, snapshot] : kept.with(at, snapshot));
  }

  async remove(path: string): Promise<void> {
    const others = this.kept().filter((each) => each.path !== path);
    await this.memory.update(KEY, others);
  }

  private kept(): readonly ConnectSnapshotParams[] {
    const kept = this.memory.get(KEY);
    return Array.isArray(kept) ? kept.filter((each) => fits(ConnectSnapshotParams, each)) : [];
  }
}

export const describeSnapshot = (path: string): KnownSource => ({
  source: { kind: 'snapshot', id: path },
  name: basename(path),
  detail: `snapshot in ${dirname(path)}`,
});
