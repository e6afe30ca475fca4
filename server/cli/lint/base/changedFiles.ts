/** Finds out whether a file or folder differs from the revision. `git diff` would run the repository's filters. */
import { createHash } from 'node:crypto';
import { lstatSync, readdirSync, readlinkSync, type Stats } from 'node:fs';
import { posix, resolve } from 'node:path';
import { isBelow, withParents } from '#common/files/localPath';
import { readAtOnce } from '#common/files/manifestFiles';
import { cached } from '#selectors/language/cached';
import { MAX_TEXT_BYTES } from '../../files/readText';
import type { TreeEntry } from './revision';
import type { RevisionCopy } from './revisionCopy';

/** What `helm dependency build` writes. Chart.yaml, which Git has, decides its content. */
const BUILT_BY_HELM = /(?:^|\/)(?:charts\/[^/]+\.tgz|(?:Chart|requirements)\.lock)$/;

const SHA1_LENGTH = 40;

export class ChangedFiles {
  private readonly entries: ReadonlyMap<string, TreeEntry>;
  /** By the name of a folder in the revision, the names in it. */
  private readonly children = new Map<string, Set<string>>();
  private readonly known = new Map<string, boolean>();

  constructor(private readonly copy: RevisionCopy) {
    const { entries } = copy.revision;
    this.entries = new Map(entries.map((entry) => [entry.name, entry]));
    for (const each of entries.flatMap(({ name }) => withParents(name))) {
      if (each !== '.') cached(this.children, posix.dirname(each), () => new Set()).add(each);
    }
  }

  /** Whether anything at or below a name was added, edited or deleted. True if we cannot tell. */
  has(name: string): boolean {
    const known = this.known.get(name);
    if (known !== undefined) return known;

    // A link may lead back to a folder that is being compared.
    this.known.set(name, true);
    const isChanged = this.differsOrFails(name);
    this.known.set(name, isChanged);
    return isChanged;
  }

  private differsOrFails(name: string): boolean {
    try {
      return this.differs(name);
    } catch {
      // A folder that cannot be read may have changed.
      return true;
    }
  }

  private differs(name: string): boolean {
    const { root } = this.copy.revision;
    const path = resolve(root, name);
    if (!isBelow(root, path)) return true;

    const stats = lstatSync(path, { throwIfNoEntry: false });
    const entry = this.entries.get(name);
    if (stats === undefined) return entry !== undefined || this.children.has(name);
    if (entry !== undefined) return this.differsFrom(entry, path, stats);
    if (!stats.isDirectory()) return !BUILT_BY_HELM.test(name);

    const today = readdirSync(path).filter((each) => each !== '.git');
    const names = [
      ...today.map((each) => posix.join(name, each)),
      ...(this.children.get(name) ?? []),
    ];
    return names.some((each) => this.has(each));
  }

  private differsFrom({ name, id, type }: TreeEntry, path: string, stats: Stats): boolean {
    if (type === 'submodule') {
      return !this.copy.revision.unfollowed.some((it) => it.name === name && it.id === id);
    }

    if (type === 'link') {
      const isSameLink = stats.isSymbolicLink() && hasId(readlinkSync(path, 'buffer'), id);
      return !isSameLink || this.has(this.copy.nameOf(path));
    }

    if (!stats.isFile()) return true;

    const bytes = stats.size === 0 ? Buffer.alloc(0) : readAtOnce(path, MAX_TEXT_BYTES);
    if (bytes === undefined) return true;

    // Git may have changed the line ends when it checked the file out.
    const withLf = (): Buffer =>
      Buffer.from(bytes.toString('latin1').replaceAll('\r\n', '\n'), 'latin1');
    return !hasId(bytes, id) && !hasId(withLf(), id);
  }
}

/** Whether Git stores these bytes under this ID. */
function hasId(bytes: Buffer, id: string): boolean {
  const hash = createHash(id.length === SHA1_LENGTH ? 'sha1' : 'sha256');
  return hash.update(`blob ${bytes.length}\0`).update(bytes).digest('hex') === id;
}
