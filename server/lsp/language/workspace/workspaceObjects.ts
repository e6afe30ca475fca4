/** The index of the workspace's objects, in which open documents replace their saved files. */
import { localPath } from '#common/files/localPath';
import type { Known } from '#selectors/checks/checkFile';
import { indexAlone, type IndexedPath } from '#selectors/language/across/checkAcross';
import { compareWithWorkspace } from '#selectors/language/across/rules/probablyMisspelled';
import { ObjectIndex } from '#selectors/language/across/objectIndex';
import { Readers } from '#selectors/language/across/readers';
import { hasSelections, type FileSummary } from '#selectors/language/manifest/summaries/summary';
import { isKustomization } from '#selectors/language/manifest/fields/kubeObject';
import { Builds } from '#selectors/language/kustomize/builds';
import { KustomizeContext } from '#selectors/language/kustomize/kustomizeContext';
import type { SelectorInfo } from '#selectors/language/model';
import type { Editor } from '../../editor/editor';
import { FormerLabels } from './formerLabels';
import { neededFirst, wordsOf, type FileTest } from './neededFirst';
import type { WorkspaceVerdicts } from '#selectors/language/documentAnalysis';

/** Stands for a document that is not a file, such as an untitled one or one side of a diff. */
export const NO_PATH = '/';

/** The folders from which a hover names files, if its document has no folder of its own. */
export async function foldersToNameFrom(
  path: string,
  editor: Pick<Editor, 'folders'> | undefined,
): Promise<string[] | undefined> {
  return path === NO_PATH ? editor?.folders() : undefined;
}

export class WorkspaceObjects {
  readonly readers = new Readers();
  readonly index = new ObjectIndex(undefined, undefined, this.readers);
  private readonly openTexts = new Map<string, string>();
  readonly builds = new Builds(this.index, this.openTexts);
  /** The URIs of the open documents, by path. */
  private readonly open = new Map<string, string>();
  /** The open files whose diagnostics depend on kustomizations, or on the labels in other files. */
  private readonly dependent = new Set<string>();
  /** By path, the labels of a file's objects when it was first read from disk. */
  private readonly firstRead = new FormerLabels('workspace');
  private kustomize = new KustomizeContext();
  private reportedVersion = 0;
  /** Until the workspace is read: the open files whose needed files are read, with the words sought. */
  private served: Map<string, string> | undefined;
  /** Reads a saved file, and then calls `flush`. Undefined until the workspace is watched. */
  readAgain: ((path: string) => void) | undefined;

  /** `changed` receives the open documents whose diagnostics may be outdated. */
  constructor(
    private readonly changed: (uris: readonly string[]) => void = () => undefined,
    private readonly mayReadKustomizations: () => boolean = () => false,
    private readonly isPast: (uri: string) => boolean = () => false,
  ) {}

  /** Call `flush` after the last of several files. */
  setSaved(path: string, summary: FileSummary | undefined): void {
    if (isKustomization(path)) this.kustomize = new KustomizeContext();
    this.index.touchPatch(path);
    if (summary === undefined) this.index.touchUnindexed(path);
    const isFirstSearch = this.served !== undefined;
    if (summary && isFirstSearch) this.firstRead.rememberStart(path, summary);
    if (summary) this.firstRead.remember(path, summary);

    // An open document's text takes precedence over its saved file.
    const current = this.open.has(path) ? this.index.summaryOf(path) : summary;
    this.index.set(path, current && this.firstRead.addTo(path, current));
  }

  /** Forgets what the checks have read from files that the search skips, which may have changed unseen. */
  forgetUnsearched(isSearched: (path: string) => boolean): void {
    this.kustomize = new KustomizeContext();
    const patches = [...this.index.overlays.editFiles.keys()];
    for (const path of patches) if (!isSearched(path)) this.index.touchPatch(path);
  }

  /** Returns where to check the document. */
  setOpen(uri: string, summary: FileSummary | undefined, text?: string): IndexedPath {
    const path = localPath(uri);
    if (path === undefined || this.isPast(uri)) return indexAlone(summary, NO_PATH);

    this.open.set(path, uri);
    if (text !== undefined) this.openTexts.set(path, text);
    const isPatch = this.index.touchPatch(path);
    const isChanged = this.index.set(path, summary && this.firstRead.addTo(path, summary));
    if (isChanged || isPatch) this.flush(uri);
    return { index: this.index, path };
  }

  /** Changes whenever the result of `checkFile` may. */
  versionAt(place: IndexedPath): string {
    return [place.index.version, this.served === undefined, this.isServed(place.path)].join();
  }

  /** What `checkFile` can know of the other files. Only kustomizations lead outside the workspace. */
  knownAt(place: IndexedPath): Known {
    const isFile = place.path !== NO_PATH;
    const readSoFar = !isFile || this.isServed(place.path) ? 'folder' : 'nothing';
    return {
      place,
      workspace: this.placesFrom(place)[1],
      readSoFar: this.isComplete ? undefined : readSoFar,
      kustomize: isFile && this.mayReadKustomizations() ? this.kustomize : undefined,
      builds: isFile ? this.builds : undefined,
      onNeedsOthers: () => this.dependent.add(place.path),
    };
  }

  /** The indexes to search from a place. A document that is not a file has its own, beside the workspace's. */
  placesFrom(place: IndexedPath = { index: this.index, path: NO_PATH }): IndexedPath[] {
    return place.index === this.index ? [place] : [place, { ...place, index: this.index }];
  }

  /** Names no typo until the workspace is read: a later file may have that very label. */
  compare(selectors: readonly SelectorInfo[]): WorkspaceVerdicts {
    const verdicts = [...compareWithWorkspace(selectors, this.placesFrom())];
    return new Map(verdicts.filter(([, verdict]) => this.isComplete || verdict === 'met'));
  }

  get isComplete(): boolean {
    return this.served === undefined;
  }

  /** The index counts as incomplete until `searchEnded`. */
  awaitSearch(): void {
    this.served = new Map();
  }

  searchEnded(): void {
    this.served = undefined;
    this.changed(this.dependentUris());
  }

  /** Reports each open file as changed once the caller has read the files that pass its tests. */
  *urgent(): Generator<FileTest, void> {
    const { index, served } = this;
    for (const [path, uri] of served === undefined ? [] : [...this.open].reverse()) {
      if (!hasSelections(index.summaryOf(path)) || this.isServed(path)) continue;

      const words = wordsOf({ index, path }).join();
      yield* neededFirst({ index, path });
      served?.set(path, words);
      this.changed([uri]);
    }
  }

  private isServed(path: string): boolean {
    return this.served?.get(path) === wordsOf({ index: this.index, path }).join();
  }

  /** Whether the diagnostics of an open file depend on other files. */
  needsOthers(path: string): boolean {
    return this.dependent.has(path) || hasSelections(this.index.summaryOf(path));
  }

  /** Unsaved edits are dropped, so the saved file counts again. */
  close(uri: string): void {
    const path = localPath(uri);
    if (path === undefined || !this.open.delete(path)) return;

    this.index.set(path, undefined);
    this.dependent.delete(path);
    this.openTexts.delete(path);

    // Forget cached kustomizations: folders outside the workspace are not watched.
    this.kustomize = new KustomizeContext();
    if (this.readAgain === undefined) this.flush();
    else this.readAgain(path);
  }

  /** Reports the changes since the last call. */
  flush(exceptUri?: string): void {
    if (this.reportedVersion === this.index.version) return;

    // If one document is skipped, the next call must still report this version to it.
    if (exceptUri === undefined) this.reportedVersion = this.index.version;
    this.changed(this.dependentUris().filter((uri) => uri !== exceptUri));
  }

  private dependentUris(): string[] {
    return [...this.open].flatMap(([path, uri]) => (this.needsOthers(path) ? uri : []));
  }
}
