/** Publishes the errors and warnings that `lint` reports for the files that are not open. */
import { pathToFileURL } from 'node:url';
import { isDeepStrictEqual } from 'node:util';
import type { Connection, Diagnostic } from 'vscode-languageserver/node';
import { TextDocument } from 'vscode-languageserver-textdocument';
import { localPath } from '#common/files/localPath';
import { checkFile, withComments, type Known } from '#selectors/checks/checkFile';
import { isProjectFile, projectProblems } from '#selectors/checks/project/projectFile';
import {
  chosenLevel,
  totalCount,
  withoutCodes,
  type Classified,
} from '#selectors/language/diagnostics';
import { EMPTY_ANALYSIS, type DocumentAnalysis } from '#selectors/language/documentAnalysis';
import { withoutIgnored } from '#selectors/language/ignoreComments';
import { isKubeObject } from '#selectors/language/manifest/prefilter';
import { hasSelections } from '#selectors/language/manifest/summaries/summary';
import { lspDiagnostics } from '../documents/diagnosticsPublisher';
import type { DocumentWorker, After } from '../worker/documentWorker';
import type { DelayedDiagnostics } from '../documents/delayedDiagnostics';
import type { OpenCharts } from '../charts/openCharts';
import type { SeveritiesOf } from './projectSettings';
import type { WorkspaceObjects } from './workspaceObjects';
import { Turns } from '#common/time/turns';
import { systemClock } from '#common/time/clock';

/** Longer than the usual delay of an open document, which comes first. */
const DELAY_MS = 200;

export interface ClosedParts {
  readonly worker: DocumentWorker;
  readonly objects: WorkspaceObjects;
  readonly charts: OpenCharts;
  readonly isOn: () => boolean;
  readonly severities: SeveritiesOf;
  readonly port: Pick<Connection, 'console'>;
  readonly marks: DelayedDiagnostics;
  readonly after: After;
}

export interface AnalyzedFile {
  readonly text: string;
  readonly analysis: DocumentAnalysis;
}

export class ClosedProblems {
  /** By path, without the checks across files. */
  readonly saved = new Map<string, AnalyzedFile>();
  readonly projectFiles = new Set<string>();
  private readonly open = new Set<string>();
  private readonly outdated = new Set<string>();
  /** The published diagnostics, by path. Files without any have no entry. */
  private readonly shown = new Map<string, Diagnostic[]>();
  /** Cancels the scheduled start. Undefined while files are checked, or none is outdated. */
  private cancelStart: (() => void) | undefined;
  private checking = Promise.resolve();
  /** The user has asked for the problems, which overrules `isOn`. */
  isAsked = false;

  constructor(private readonly parts: ClosedParts) {}

  /** Replaces or removes a saved file. One in which no check can find anything is not kept. */
  setSaved(path: string, file?: AnalyzedFile): void {
    if (file !== undefined && (needsCheck(file) || isProjectFile(path))) this.saved.set(path, file);
    else this.saved.delete(path);
    if (isProjectFile(path)) this.projectFiles.add(path);
    this.refresh([path]);
  }

  /** Checks these files again, or all. */
  refresh(paths: Iterable<string> = [...this.saved.keys(), ...this.shown.keys()]): void {
    for (const path of paths) this.outdated.add(path);
    this.postpone();
  }

  /** Checks all files without a pause, and returns what is published. The workspace must be read. */
  async checkNow(): Promise<Diagnostic[]> {
    this.isAsked = true;
    this.refresh();
    do {
      this.cancelStart?.();
      await this.start();
    } while (this.cancelStart !== undefined && !this.parts.worker.disposed.aborted);

    return [...this.shown.values()].flat();
  }

  /** Call it when a document is opened or changed. The check of other files waits for a pause. */
  changed(uri: string): void {
    this.postpone();
    const path = localPath(uri);
    if (path === undefined) return;

    this.open.add(path);

    // The document's own diagnostics replace these.
    this.shown.delete(path);
  }

  closed(uri: string): void {
    const path = localPath(uri);

    // A mark may depend on a kustomization or patch that the editor does not watch.
    if (path !== undefined && this.open.delete(path)) this.refresh([path, ...this.shown.keys()]);
  }

  /** Schedules the check of the outdated files. Call it when the index has changed. */
  postpone(): void {
    // A file that is not read yet may disprove a warning.
    if (!this.parts.objects.isComplete) return;

    this.cancelStart?.();
    this.cancelStart = this.parts.after(DELAY_MS, () => void this.start());
  }

  private start(): Promise<void> {
    this.cancelStart = undefined;
    return (this.checking = this.checking.then(() => this.checkOutdated()));
  }

  /** Answers the editor every few milliseconds, and stops at a keystroke. */
  private async checkOutdated(): Promise<void> {
    const { worker, isOn, port, objects } = this.parts;
    const { changed, moved } = objects.readers.outdated;
    for (const path of changed) this.outdated.add(path);

    // A move makes no new mark, but an old one may name its line.
    for (const path of moved) if (this.shown.has(path)) this.outdated.add(path);
    changed.clear();
    moved.clear();
    const turns = new Turns(systemClock);
    for (const path of this.outdated) {
      if (turns.due()) await turns.give();
      if (this.cancelStart !== undefined || worker.disposed.aborted) return;

      this.outdated.delete(path);
      const isWanted = (this.isAsked || isOn()) && !this.open.has(path);
      const stop = objects.readers.follow(path);
      try {
        const found = isWanted ? await this.check(path) : [];

        // The result is outdated if the file was opened or changed during the check.
        if (!this.open.has(path) && !this.outdated.has(path) && !changed.has(path)) {
          this.show(path, found);
        }
      } catch (error) {
        port.console.error(`Cannot check ${path}: ${String(error)}`);
      }

      stop();
    }
  }

  /** The result of `checkFile` for a saved file. */
  async checkSaved(path: string): Promise<(AnalyzedFile & { readonly known: Known }) | undefined> {
    const { objects, charts } = this.parts;
    const latest = charts.renderedAt(path);

    // A chart's helpers and values are not among the saved files.
    const file =
      this.saved.get(path) ?? (latest && { text: latest.text, analysis: EMPTY_ANALYSIS });
    if (file === undefined) return undefined;

    const { text, analysis } = file;
    const rendered = latest?.text === text ? latest : undefined;
    const known = { ...objects.knownAt({ index: objects.index, path }), rendered };
    return { text, analysis: await checkFile(analysis, known), known };
  }

  private async check(path: string): Promise<Diagnostic[]> {
    const file = await this.checkSaved(path);
    if (file === undefined) return [];

    const { text, analysis: built } = file;
    const kept = projectProblems(path, text) ?? withComments(text, path, built);
    if (kept.length + totalCount(built.omitted) === 0) return [];

    const severities = await this.parts.severities(pathToFileURL(path).href);

    // A syntax error in a file that is no Kubernetes object is not ours to report.
    const isLeftOut = (found: Classified): boolean =>
      !['error', 'warning'].includes(chosenLevel(found, severities)) ||
      (found.code === 'syntax' && !isKubeObject(text));
    const diagnostics = kept.filter((found) => !isLeftOut(found));
    const omitted = withoutCodes(built.omitted, (code) => isLeftOut({ code }));
    const document = TextDocument.create(pathToFileURL(path).href, '', 0, text);
    return lspDiagnostics(document, { diagnostics, omitted }, severities);
  }

  private show(path: string, diagnostics: Diagnostic[]): void {
    if (isDeepStrictEqual(diagnostics, this.shown.get(path) ?? [])) return;

    if (diagnostics.length === 0) this.shown.delete(path);
    else this.shown.set(path, diagnostics);
    this.parts.marks.publish({ uri: pathToFileURL(path).href, diagnostics });
  }
}

function needsCheck({ text, analysis }: AnalyzedFile): boolean {
  if (analysis.selectors.length > 0 || hasSelections(analysis.summary)) return true;

  // A kustomization or a patch may write a label.
  if (analysis.summary !== undefined && /labels|selector/i.test(text)) return true;
  return withoutIgnored(text, analysis.diagnostics).length > 0;
}
