/** A temporary copy of the files of a revision, since Helm and our own readers need files. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, posix, relative, sep } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { isBelow, withParents } from '#common/files/localPath';
import { hasManifestExtension, SKIPPED_FOLDERS } from '#common/files/manifestFiles';
import { inTemporaryFolder } from '#common/files/temporaryFolder';
import { mebibytes, thousands } from '#common/text/numbers';
import { cached } from '#selectors/language/cached';
import type { Context } from '../../context';
import { usageError } from '../../exit';
import { GitError, runGit } from '../runGit';
import { hidesWorkloads, isPatchWithoutSelector, UNKNOWN_CONTENT } from './filteredFiles';
import { LACKS_FILES, realPath, type Revision, type TreeEntry } from './revision';

export const COPY_LIMITS = { files: 50_000, bytes: 256 * 1024 ** 2 };

/**
 * Whether a name stays in the copy, and the system takes it. Git checks out no other, but a commit
 * can have one.
 * @internal
 */
export function isWritable(name: string, isWindows = process.platform === 'win32'): boolean {
  const isSpecial = (step: string): boolean => /^(?:\.{0,2}|\.git)$/i.test(step);
  const isRefused = (step: string): boolean => isWindows && /[\\:<>"|?*\p{Cc}]|[. ]$/u.test(step);
  return !name.split('/').some((step) => isSpecial(step) || isRefused(step));
}

/** A **name** is a path from the repository's root, with slashes. That of the root is `.`. */
export class RevisionCopy {
  readonly folder = realPath(
    inTemporaryFolder(() => mkdtempSync(join(tmpdir(), 'etcd-list-base-'))),
  );
  /** The paths of the files whose old text we cannot read. */
  readonly filtered: string[] = [];
  private readonly written = new Set<string>();
  private readonly names = new Map<string, string>();
  private bytes = 0;

  constructor(
    readonly revision: Revision,
    readonly context: Context,
  ) {
    process.once('exit', this.dispose);

    // Ends the search for the bases of a kustomization.
    this.write('.git', '');
  }

  readonly dispose = (): void => {
    process.off('exit', this.dispose);
    try {
      rmSync(this.folder, { recursive: true, force: true, maxRetries: 5 });
    } catch {
      // A virus scanner may hold a file. The result is right all the same.
    }
  };

  /** The name of a path in the copy or in the work tree. */
  readonly nameOf = (path: string): string =>
    cached(this.names, path, () => {
      const way = isBelow(this.folder, path)
        ? relative(this.folder, path)
        : relative(this.revision.root, realPath(path));
      return way.replaceAll(sep, '/') || '.';
    });

  inCopy(path: string): string {
    return join(this.folder, this.nameOf(path));
  }

  inWorkTree(path: string): string {
    return join(this.revision.root, this.nameOf(path));
  }

  /** Whether the copy has the old version of this file. */
  has(path: string): boolean {
    return this.written.has(this.nameOf(path));
  }

  /** The entries of the revision that are at these paths, or below them. */
  entriesIn(paths: readonly string[], entries = this.revision.entries): TreeEntry[] {
    const names = new Set(paths.map(this.nameOf));
    return entries.filter(({ name }) => nearest(names, name) !== undefined);
  }

  /** Copies these files, and the manifests that `lint` finds in these folders. Returns whether any was new. */
  addManifests(paths: readonly string[]): Promise<boolean> {
    const names = new Set(paths.map(this.nameOf));
    const isFound = ({ name }: TreeEntry): boolean => {
      const given = nearest(names, name);
      if (given === undefined || given === name) return given === name;

      const steps = posix.relative(`/${given}`, `/${name}`).split('/');
      return hasManifestExtension(name) && !steps.some((step) => SKIPPED_FOLDERS.has(step));
    };

    return this.add(this.revision.entries.filter(isFound));
  }

  /** Copies all files at these paths, or below them. Returns whether any was new. */
  addAll(paths: readonly string[]): Promise<boolean> {
    return this.add(this.entriesIn(paths));
  }

  private async add(entries: readonly TreeEntry[]): Promise<boolean> {
    const wanted = entries.filter(
      ({ name, type }) => type === 'file' && !this.written.has(name) && isWritable(name),
    );
    if (wanted.length === 0) return false;
    if (this.written.size + wanted.length > COPY_LIMITS.files) throw tooLarge();

    // Each object is a line `ID blob SIZE`, its content, and a line break.
    const output = await this.readObjects(wanted);
    let at = 0;
    for (const { name } of wanted) {
      const start = output.indexOf('\n', at) + 1;
      const [, type, size] = output.toString('latin1', at, start - 1).split(' ');
      if (type !== 'blob') throw usageError(LACKS_FILES);

      const end = start + Number(size);
      const stored = output.subarray(start, end);
      const today = join(this.revision.root, name);
      const isFiltered = hidesWorkloads(stored, today);
      if (isFiltered) this.filtered.push(join(this.folder, name));

      const mayHideSelector = isFiltered && !isPatchWithoutSelector(today);
      this.write(name, mayHideSelector ? UNKNOWN_CONTENT : stored);
      this.written.add(name);
      at = end + 1;

      // Lets Node.js handle Ctrl-C.
      await nextTurn();
      this.context.signal.throwIfAborted();
    }

    return true;
  }

  private async readObjects(entries: readonly TreeEntry[]): Promise<Buffer> {
    const input = entries.map(({ id }) => `${id}\n`).join('');
    const options = { input, maxBytes: COPY_LIMITS.bytes - this.bytes };
    try {
      return await runGit(this.revision.root, ['cat-file', '--batch'], this.context, options);
    } catch (cause) {
      if (!(cause instanceof GitError)) throw cause;
      if (cause.code === 'ERR_CHILD_PROCESS_STDIO_MAXBUFFER') throw tooLarge();

      throw usageError(LACKS_FILES, { cause });
    }
  }

  write(name: string, content: string | Buffer): void {
    this.bytes += content.length;
    if (this.bytes > COPY_LIMITS.bytes) throw tooLarge();

    const path = join(this.folder, name);
    inTemporaryFolder(() => {
      mkdirSync(dirname(path), { recursive: true });
      writeFileSync(path, content);
    });
  }
}

/** The name itself, or else the nearest folder above it, that is among `names`. */
const nearest = (names: ReadonlySet<string>, name: string): string | undefined =>
  withParents(name).find((it) => names.has(it));

function tooLarge(): Error {
  const { files, bytes } = COPY_LIMITS;
  return usageError(
    `--base copies at most ${thousands(files)} files and ${mebibytes(bytes)} of a revision: name fewer folders`,
  );
}
