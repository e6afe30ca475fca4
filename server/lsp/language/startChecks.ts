/** Sets up the diagnostics of open documents, closed files and charts, and keeps them current. */
import { basename } from 'node:path';
import type { Connection } from 'vscode-languageserver/node';
import type { TextDocument } from 'vscode-languageserver-textdocument';
import { localPaths } from '../editor/editor';
import { isProjectFile } from '#selectors/checks/project/projectFile';
import { NOT_READ } from '#selectors/checks/project/projectFiles';
import { HAS_FIELD_SELECTOR } from '#selectors/language/knownResources';
import { isKubeObject } from '#selectors/language/manifest/prefilter';
import { AnalysisCache } from './documents/analysisCache';
import type { WorkspaceChecks } from './workspace/checkWorkspace';
import { ClosedProblems } from './workspace/closedProblems';
import { DiagnosticsPublisher } from './documents/diagnosticsPublisher';
import { DelayedDiagnostics } from './documents/delayedDiagnostics';
import type { MatchCounts } from './cluster/matchCounts';
import { OpenCharts } from './charts/openCharts';
import { OpenCluster } from './cluster/openCluster';
import { ProjectSettings, type SeveritiesOf } from './workspace/projectSettings';
import type { LanguageParts, Workspace } from './languageParts';
import { PastDocuments } from './documents/pastDocuments';
import { watchWorkspace, type WatchedWorkspace } from './workspace/watchWorkspace';
import type { WorkspaceFiles } from './workspace/workspaceFiles';
import { NO_PATH, WorkspaceObjects } from './workspace/workspaceObjects';

export interface Checks extends Workspace, WorkspaceChecks {
  readonly severities: SeveritiesOf;
  readonly definitionsChanged: () => void;
}

/** The objects that find and publish diagnostics. */
interface Checkers {
  readonly objects: WorkspaceObjects;
  readonly projects: ProjectSettings;
  readonly severities: SeveritiesOf;
  readonly charts: OpenCharts;
  readonly marks: DelayedDiagnostics;
  readonly closed: ClosedProblems;
  readonly cluster: OpenCluster;
  readonly analyses: AnalysisCache;
  readonly diagnostics: DiagnosticsPublisher;
  readonly past: PastDocuments;
}

interface CheckerParts extends LanguageParts {
  readonly counts: MatchCounts;
  readonly readWorkspace: () => Promise<void>;
  /** Called after the diagnostics of an open document are published. */
  readonly onPublished: (uri: string) => void;
}

/** Starts the checks. Reads the workspace once a manifest, or a document that needs other files, has diagnostics. */
export function startChecks(port: Connection, parts: LanguageParts, counts: MatchCounts): Checks {
  let reading: Promise<WatchedWorkspace | undefined> | undefined;
  const readWorkspace = async (): Promise<void> => {
    await (reading ??= searchWorkspace(port, parts, checkers));
  };

  const readFiles = async (): Promise<WorkspaceFiles | undefined> => {
    await readWorkspace();
    const watched = await reading;
    checkers.past.pathsChanged();
    await watched?.catchUp();

    // An open document's findings may rest on a kustomization outside the workspace.
    checkers.analyses.clear();
    return watched?.files;
  };

  const onPublished = (uri: string): void => {
    if (reading === undefined && needsWorkspace(parts, checkers, uri)) void readWorkspace();
  };

  const checkers = createCheckers(port, { ...parts, counts, readWorkspace, onPublished });
  followDocuments(parts, checkers);
  followCluster(parts, checkers, readWorkspace);

  return {
    ...checkers,
    documents: parts.documents,
    readWorkspace,
    readFiles,
    definitionsChanged: () => recheckCustomResources(checkers),
  };
}

const checksClosedFiles = (parts: LanguageParts): boolean =>
  parts.settings()['diagnostics.closedFiles'];

/** Creates the checkers, and lets each refresh those that depend on it. */
function createCheckers(port: Connection, parts: CheckerParts): Checkers {
  const { editor, worker, stored, mayReadKustomizations, readWorkspace, onPublished } = parts;
  const past = new PastDocuments((document) => {
    stopChecking(checkers, document.uri);
    startChecking(checkers, document);
    void cluster.readFor(document);
    editor.refresh();
  });
  const objects = new WorkspaceObjects(
    (uris) => {
      diagnostics.refresh(uris);
      closed.postpone();
    },
    mayReadKustomizations,
    (uri) => past.has(uri),
  );
  objects.awaitSearch();

  const projects = createProjectSettings(port, parts);
  const severities: SeveritiesOf = (uri) => projects.severities(uri);

  const charts = new OpenCharts({
    ...parts,
    projects,
    folders: () => {
      // The watchers report a chart's files that change outside the editor.
      void readWorkspace();
      return editor.folders();
    },
    checked: (uris, paths) => {
      cluster.rendered();
      diagnostics.refresh(uris);
      closed.refresh(paths);
      editor.refresh();
    },
  });

  const marks = new DelayedDiagnostics((params) => void port.sendDiagnostics(params), parts.after);
  const closed: ClosedProblems = new ClosedProblems({
    ...parts,
    port,
    marks,
    objects,
    charts,
    isOn: () => checksClosedFiles(parts),
    severities,
  });

  const cluster: OpenCluster = new OpenCluster(stored, objects, charts);
  const analyses = new AnalysisCache(worker, objects, charts, cluster);
  const diagnostics: DiagnosticsPublisher = new DiagnosticsPublisher({
    ...parts,
    analyses,
    severities,
    now: () => performance.now(),
    publish: (params) => {
      marks.publish(params);
      onPublished(params.uri);
    },
  });

  const checkers = {
    objects,
    projects,
    severities,
    charts,
    marks,
    closed,
    cluster,
    analyses,
    diagnostics,
    past,
  };
  return checkers;
}

function createProjectSettings(port: Connection, parts: CheckerParts): ProjectSettings {
  return new ProjectSettings({
    folders: () => parts.editor.folders(),
    mayLeave: parts.mayReadKustomizations,
    ownSeverities: parts.severities,
    onRead: (path, text) => {
      if (text === undefined) port.console.warn(`${path} ${NOT_READ}.`);

      // The watchers report its changes.
      void parts.readWorkspace();
    },
  });
}

/** Tells the checkers when a document is opened, changed, saved or closed. */
function followDocuments(parts: LanguageParts, checkers: Checkers): void {
  const { documents, worker, stored } = parts;
  const { marks, past } = checkers;
  documents.onDidChangeContent(({ document }) => {
    marks.changed(document);
    worker.changed(document);
    past.changed(document);
    startChecking(checkers, document);
  });

  documents.onDidSave(({ document }) => {
    const paths = localPaths([document]);
    marks.showAll();
    past.pathsChanged(paths);

    // The editor does not watch a project file above its folders.
    if (paths.some(isProjectFile)) recheckChangedFiles(parts, checkers, paths);
  });

  documents.onDidClose(({ document }) => {
    past.closed(document.uri);
    stopChecking(checkers, document.uri);
    stored.forget(document.uri);
  });
}

/** Checks the text of an open document in place of its file. */
function startChecking(
  { past, charts, closed, diagnostics }: Checkers,
  document: TextDocument,
): void {
  if (past.has(document.uri)) return;

  charts.changed(document);
  closed.changed(document.uri);
  diagnostics.changed(document);
}

function stopChecking({ charts, closed, diagnostics }: Checkers, uri: string): void {
  charts.closed(uri);
  closed.closed(uri);
  diagnostics.closed(uri);
}

/** Reads what open manifests need from the connected cluster, and checks them again when it arrives. */
function followCluster(
  { documents, worker, stored, editor }: LanguageParts,
  checkers: Checkers,
  readWorkspace: () => Promise<void>,
): void {
  const { cluster, analyses, diagnostics } = checkers;
  cluster.follow(documents, async (document) => {
    const result = await analyses.get(document);
    if (result.answered && result.value.summary?.objects[0]) await readWorkspace();
  });

  stored.onChanged(() => {
    if (worker.setCustomResources(stored.customResources)) recheckCustomResources(checkers);
    editor.refresh();
    diagnostics.refresh();
  });
}

/** Whether an open document is a reason to read the workspace. */
function needsWorkspace(
  parts: LanguageParts,
  { analyses, objects }: Checkers,
  uri: string,
): boolean {
  const place = analyses.placeOf(uri);
  if (place !== undefined && objects.needsOthers(place.path)) return true;

  const text = parts.documents.get(uri)?.getText() ?? '';
  return (
    HAS_FIELD_SELECTOR.test(text) ||
    (checksClosedFiles(parts) && isKubeObject(text)) ||
    isProjectFile(uri)
  );
}

/** Reads the workspace's files, and starts to watch them. Undefined if the editor cannot watch. */
async function searchWorkspace(
  port: Connection,
  parts: LanguageParts,
  checkers: Checkers,
): Promise<WatchedWorkspace | undefined> {
  const { editor, worker, documents, startProgress } = parts;
  const { projects, objects, closed, charts, diagnostics } = checkers;
  const progress = startProgress('Checking selectors against the workspace', false);
  projects.forget();
  checkers.past.pathsChanged();

  const watched = await watchWorkspace(port, {
    editor,
    worker,
    objects,
    closed,
    charts,
    definitionsChanged: () => recheckCustomResources(checkers),
    filesChanged: (paths) => recheckChangedFiles(parts, checkers, paths),
    onSave: parts.hasExtension ? undefined : documents.onDidSave,
  }).catch((error: unknown): undefined => {
    port.console.debug(`Cannot watch the workspace: ${String(error)}`);
  });

  objects.searchEnded();

  // The index knows only the open documents that are files.
  if (objects.needsOthers(NO_PATH)) diagnostics.refresh();
  progress.end();
  return watched;
}

/** Checks again whatever depends on the known CRDs: open documents, field selectors and query files. */
function recheckCustomResources({ analyses, closed, objects, diagnostics }: Checkers): void {
  analyses.clear();
  for (const [path, { text }] of closed.saved) {
    if (HAS_FIELD_SELECTOR.test(text) || path.includes('.etcdlist')) objects.readAgain?.(path);
  }

  diagnostics.refresh();
}

/** Checks again whatever depends on these files. Without `paths`, the workspace's folders have changed. */
function recheckChangedFiles(
  { documents }: LanguageParts,
  { projects, diagnostics, closed, charts, past }: Checkers,
  paths?: readonly string[],
): void {
  past.pathsChanged(paths);
  projects.forget();
  const concernsAll = paths?.some(isProjectFile) ?? true;

  // A project file has a mark for each missing file that it names.
  const isConcerned = (path: string): boolean => concernsAll || isProjectFile(path);
  diagnostics.refresh(documents.keys().filter(isConcerned));

  // A chart turns the files below it into templates.
  const hasChart = paths?.some((path) => basename(path) === 'Chart.yaml') === true;
  closed.refresh(concernsAll || hasChart ? undefined : closed.projectFiles);
  if (concernsAll) charts.refresh();
}
