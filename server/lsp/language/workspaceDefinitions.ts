/** The CustomResourceDefinitions in the saved files of the workspace. */
import { lstat } from 'node:fs/promises';
import { dirname, isAbsolute, relative, sep } from 'node:path';
import { decodeText } from '../../common/decodedText';
import { hasManifestExtension, manifestFiles, SKIPPED_FOLDERS } from '../../common/manifestFiles';
import { readSmallFile } from '../../common/smallFile';
import { HAS_DEFINITION, mergeDefinitions } from '../../language/knownResources';
import type { KnownCustomResource } from '../../language/query/options';

const MIB = 1024 * 1024;

/** `folders`, `files` and `bytes` apply to one search. */
export const WORKSPACE_LIMITS = {
  folders: 20_000,
  files: 20_000,
  bytes: 256 * MIB,
  fileBytes: 16 * MIB,
} as const;

export interface WorkspaceDefinitionsParts {
  readonly parse: (text: string) => Promise<readonly KnownCustomResource[]>;
  readonly changed: (resources: readonly KnownCustomResource[]) => void;
  readonly warn: (text: string) => void;
  /** Ends all reading. */
  readonly signal: AbortSignal;
  readonly limits?: Partial<Record<keyof typeof WORKSPACE_LIMITS, number>>;
}

export class WorkspaceDefinitions {
  private folders: readonly string[] = [];
  private readonly byFile = new Map<string, readonly KnownCustomResource[]>();
  /** Files and folders to read again. */
  private readonly outdated = new Set<string>();
  private reading = Promise.resolve();
  private reported = '[]';

  constructor(private readonly parts: WorkspaceDefinitionsParts) {}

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
    for (const path of paths) this.forget(path);
    const left = { ...WORKSPACE_LIMITS, ...this.parts.limits };
    for await (const file of this.filesOf(paths, left.folders)) {
      if (this.parts.signal.aborted) return;
      if (left.files <= 0 || left.bytes <= 0) {
        this.warnTooLarge(file);
        break;
      }
      left.files -= 1;
      left.bytes -= await this.read(file, left.fileBytes);
    }
    this.report();
  }

  private warnTooLarge(path: string): void {
    this.parts.warn(
      `Stopped looking for CustomResourceDefinitions at ${path}: the workspace is too large.`,
    );
  }

  private forget(path: string): void {
    for (const file of this.byFile.keys()) {
      if (file === path || file.startsWith(path + sep)) this.byFile.delete(file);
    }
  }

  private async *filesOf(paths: readonly string[], maxFolders: number): AsyncGenerator<string> {
    let entered = 0;
    const mayEnter = (folder: string): boolean => {
      if (entered === maxFolders) this.warnTooLarge(folder);
      return entered++ < maxFolders;
    };
    for (const path of paths.filter((each) => this.isSearched(each))) {
      const stats = await lstat(path).catch(() => undefined);
      if (stats === undefined) continue;
      if (stats.isFile() && hasManifestExtension(path)) yield path;
      // A workspace folder may itself be a link.
      if (!stats.isDirectory() && !this.folders.includes(path)) continue;
      for await (const found of manifestFiles(path, mayEnter)) {
        if (typeof found === 'string') yield found;
      }
    }
  }

  private isSearched(path: string): boolean {
    return this.folders.some((folder) => {
      const below = relative(folder, path);
      const isSkipped = below.split(sep).some((name) => name === '..' || SKIPPED_FOLDERS.has(name));
      return !isAbsolute(below) && !isSkipped;
    });
  }

  /** Returns the number of bytes read. Skips unreadable and oversized files. */
  private async read(file: string, largest: number): Promise<number> {
    const { signal, parse } = this.parts;
    const bytes = await readSmallFile(file, { signal, largest }).catch(() => new Uint8Array());
    const text = decodeText(bytes);
    if (HAS_DEFINITION.test(text)) this.byFile.set(file, await parse(text));
    return bytes.length;
  }

  private report(): void {
    const files = [...this.byFile.keys()].sort();
    const resources = mergeDefinitions(files.flatMap((file) => this.byFile.get(file) ?? []));
    const json = JSON.stringify(resources);
    if (json === this.reported) return;
    this.reported = json;
    this.parts.changed(resources);
  }
}
