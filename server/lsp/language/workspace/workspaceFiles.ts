/** Reads the saved files of the workspace, for their CustomResourceDefinitions and objects. */
import { lstatSync } from 'node:fs';
import { lstat } from 'node:fs/promises';
import { dirname, isAbsolute, relative, sep } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { decodeText, encodingOf } from '#common/files/decodedText';
import { withParents } from '#common/files/localPath';
import {
  hasManifestExtension,
  manifestFiles,
  readAtOnce,
  SKIPPED_FOLDERS,
} from '#common/files/manifestFiles';
import { systemClock } from '#common/time/clock';
import { Turns } from '#common/time/turns';
import { isKustomization } from '#selectors/language/manifest/fields/kubeObject';
import { isKubeObject } from '#selectors/language/manifest/prefilter';
import type { FileSummary } from '#selectors/language/manifest/summaries/summary';
import { HAS_DEFINITION, mergeDefinitions } from '#selectors/language/knownResources';
import type { KnownCustomResource } from '#selectors/language/query/options';
import type { FileTest } from './neededFirst';

const MIB = 1024 * 1024;

/** The limits of one search. `files` and `bytes` also count the YAML and JSON that is no manifest. */
export const WORKSPACE_LIMITS = {
  folders: 20_000,
  files: 100_000,
  bytes: 768 * MIB,
  manifests: 20_000,
  manifestBytes: 256 * MIB,
  fileBytes: 16 * MIB,
} as const;

type Limits = Record<keyof typeof WORKSPACE_LIMITS, number>;

/** Files to scan before yielding to the event loop. */
const BATCH = 50;

export interface WorkspaceFilesParts {
  /** Asked before each file. The files that pass a test are read before the next test is taken. */
  readonly urgent?: () => Iterable<FileTest>;
  readonly summarize: (path: string, text: string) => Promise<FileSummary | undefined>;
  /** Called for each file that was read, and without a summary for each that is gone. */
  readonly indexed: (path: string, summary: FileSummary | undefined) => void;
  readonly removed?: (path: string) => void;
  readonly parse: (text: string) => Promise<readonly KnownCustomResource[]>;
  readonly changed: (resources: readonly KnownCustomResource[]) => void;
  readonly warn: (text: string) => void;
  /** Aborting it stops all file reads. */
  readonly signal: AbortSignal;
  readonly limits?: Partial<Limits>;
}

export class WorkspaceFiles {
  /** Files and folders that are unreadable or over a limit. */
  readonly skipped = new Set<string>();
  /** The paths whose search stopped at a limit, so that any file in them may be unread. */
  readonly unfinished = new Set<string>();
  private folders: readonly string[] = [];
  /** The files that were read, each with its `stampOf` at that time. */
  private readonly known = new Map<string, string>();
  private readonly definitions = new Map<string, readonly KnownCustomResource[]>();
  /** The paths that have been seen as folders. Only these can have known paths below them. */
  private readonly seenFolders = new Set<string>();
  /** Files and folders to read again. */
  private readonly outdated = new Set<string>();
  private reading = Promise.resolve();
  private reported = '[]';

  constructor(private readonly parts: WorkspaceFilesParts) {}

  /** All files, once no change waits to be read. */
  async paths(): Promise<string[]> {
    await this.reading;
    return [...this.known.keys()];
  }

  /** Finds the files that were created, changed or deleted since they were read. Reads none. */
  async findChanges(): Promise<string[]> {
    await this.reading;
    const changed = [];
    const turns = new Turns(systemClock);
    for (const [file, stamp] of [...this.known]) {
      if (turns.due()) await turns.give();
      if (stampOf(file) !== stamp) changed.push(file);
    }

    // After a search that stopped at a limit, an unknown file need not be new.
    if (this.unfinished.size > 0) return changed;

    for await (const file of this.filesOf(this.folders, this.limits.folders)) {
      if (!this.known.has(file)) changed.push(file);
    }

    return changed;
  }

  private get limits(): Limits {
    return { ...WORKSPACE_LIMITS, ...this.parts.limits };
  }

  /** Resolves when the new folders are read. */
  setFolders(folders: readonly string[]): Promise<void> {
    const before = this.folders;
    this.folders = folders;
    return this.pathsChanged([...before, ...folders]);
  }

  /** Call it for files and folders that were created, changed or deleted. */
  pathsChanged(paths: readonly string[]): Promise<void> {
    for (const path of paths) this.outdated.add(path);
    this.reading = this.reading.then(() => this.readOutdated());
    return this.reading;
  }

  private async readOutdated(): Promise<void> {
    // A search of a folder includes what is in it.
    const paths = [...this.outdated].filter(
      (path) => this.folders.includes(path) || !this.outdated.has(dirname(path)),
    );
    this.outdated.clear();
    const gone = this.forget(new Set(paths));
    const left = this.limits;
    const searched = paths.filter((path) => this.isSearched(path));
    for (const folder of searched.map(dirname).flatMap(withParents)) this.seenFolders.add(folder);
    const files = new Set<string>();
    for await (const file of this.filesOf(searched, left.folders)) {
      if (this.parts.signal.aborted) return;
      if (files.add(file).size > left.files) break;
    }

    if (gone.length + files.size === 0) return;

    for await (const file of this.urgentFirst(files, left.fileBytes)) {
      if (this.parts.signal.aborted) return;
      if (await this.read(file, left)) continue;

      this.stopAt(file, searched);
      break;
    }

    // A forgotten file that was not read again is no longer there, or was cut off by a limit.
    for (const file of gone.filter((each) => !this.known.has(each))) {
      this.parts.indexed(file, undefined);
      this.parts.removed?.(file);
    }

    this.report();
  }

  /** Yields the urgent files first, and removes each file from `files`. */
  private async *urgentFirst(files: Set<string>, largest: number): AsyncGenerator<string> {
    for (const next of files) {
      for (const isUrgent of this.parts.urgent?.() ?? []) {
        for (const [i, file] of [...files].entries()) {
          if (i % BATCH === 0) await nextTurn();
          const text = (): string => asciiText(readAtOnce(file, largest) ?? Buffer.alloc(0));
          if (isUrgent(file, text) && files.delete(file)) yield file;
        }
      }

      await nextTurn();
      if (files.delete(next)) yield next;
    }
  }

  private stopAt(path: string, searched: readonly string[]): void {
    for (const each of searched) this.unfinished.add(each);
    this.parts.warn(`Stopped reading manifests at ${path}: the workspace is too large.`);
  }

  /** Returns the files that were read. They stay in the index until they are read again. */
  private forget(paths: ReadonlySet<string>): string[] {
    const isBelow = (path: string): boolean => withParents(path).some((each) => paths.has(each));
    const hasFolder = [...paths].some((path) => this.seenFolders.has(path));
    const removeFrom = (all: Set<string> | Map<string, string>): string[] =>
      (hasFolder ? [...all.keys()].filter(isBelow) : [...paths]).filter((path) => all.delete(path));
    removeFrom(this.skipped);
    removeFrom(this.unfinished);
    const gone = removeFrom(this.known);
    for (const file of gone) this.definitions.delete(file);
    return gone;
  }

  /** Finds the manifest files at or below `paths`, in at most `maxFolders` folders. */
  private async *filesOf(paths: readonly string[], maxFolders: number): AsyncGenerator<string> {
    let entered = 0;
    const mayEnter = (folder: string): boolean => {
      this.seenFolders.add(folder);
      if (entered === maxFolders) this.stopAt(folder, paths);
      entered++;
      return entered <= maxFolders;
    };

    for (const path of paths) {
      const stats = await lstat(path).catch(() => undefined);
      if (stats === undefined) continue;

      if (stats.isFile() && hasManifestExtension(path)) yield path;

      // A workspace folder may itself be a link.
      if (!stats.isDirectory() && !this.folders.includes(path)) continue;

      for await (const found of manifestFiles(path, mayEnter)) {
        if (typeof found === 'string') yield found;
        else this.skipped.add(found.folder);
      }
    }
  }

  isSearched(path: string): boolean {
    return this.folders.some((folder) => {
      const below = relative(folder, path);
      const isSkipped = below.split(sep).some((name) => name === '..' || SKIPPED_FOLDERS.has(name));
      return !isAbsolute(below) && !isSkipped;
    });
  }

  /** Indexes a file, and takes its cost from `left`. False if a limit is used up. Skips unreadable and oversized files. */
  private async read(file: string, left: Limits): Promise<boolean> {
    const mayRead = left.files > 0 && left.bytes > 0;
    left.files--;
    if (!mayRead) return false;

    const { parse, summarize, indexed } = this.parts;
    const stamp = stampOf(file);
    const bytes = readAtOnce(file, left.fileBytes) ?? new Uint8Array();
    if (bytes.length === 0) {
      // A file that has content and gave no bytes is unreadable or too large.
      const stats = await lstat(file).catch(() => undefined);
      if (stats?.size) this.skipped.add(file);
    }

    const text = decodeText(bytes);
    left.bytes -= bytes.length;
    if (isKubeObject(text) || isKustomization(file)) {
      const mayIndex = left.manifests > 0 && left.manifestBytes > 0;
      left.manifests--;
      if (!mayIndex) return false;

      left.manifestBytes -= bytes.length;
    }

    this.known.set(file, stamp);
    if (HAS_DEFINITION.test(text)) this.definitions.set(file, await parse(text));
    indexed(file, await summarize(file, text));
    return true;
  }

  private report(): void {
    const files = [...this.definitions.keys()].sort();
    const resources = mergeDefinitions(files.flatMap((file) => this.definitions.get(file) ?? []));
    const json = JSON.stringify(resources);
    if (json === this.reported) return;

    this.reported = json;
    this.parts.changed(resources);
  }
}

/** Changes whenever the file does. Unlike the time of modification, `ctime` cannot be set back. */
function stampOf(file: string): string {
  try {
    const { ino, size, ctimeMs } = lstatSync(file);
    return `${ino} ${size} ${ctimeMs}`;
  } catch {
    return '';
  }
}

/** Reads a file's bytes as text. Much faster than decoding, but right only for ASCII, which is all that labels hold. */
function asciiText(bytes: Buffer): string {
  return encodingOf(bytes) === 'utf-8' ? bytes.toString('latin1') : decodeText(bytes);
}
