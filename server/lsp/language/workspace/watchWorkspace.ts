/** Keeps what is known of the workspace's files up to date: definitions and the index of objects. */
import { basename } from 'node:path';
import { WatchKind, type Connection, type Event } from 'vscode-languageserver/node';
import { hasManifestExtension } from '#common/files/manifestFiles';
import { isProjectFile } from '#selectors/checks/project/projectFile';
import { mayNeedAnalysis } from '#selectors/language/manifest/prefilter';
import { mayHaveSummary } from '#selectors/language/manifest/summaries/summarizeFile';
import { localPaths, type Editor } from '../../editor/editor';
import type { ClosedProblems } from './closedProblems';
import type { DocumentWorker } from '../worker/documentWorker';
import { WorkspaceFiles } from './workspaceFiles';
import type { WorkspaceObjects } from './workspaceObjects';
import type { OpenCharts } from '../charts/openCharts';

const WATCHERS = [
  { globPattern: '**/*.{yaml,yml,json,tpl,etcdlist}', kind: WatchKind.Change },
  { globPattern: '**/Kustomization', kind: WatchKind.Change },
  // When a folder is moved or deleted, the editor reports the folder but not its files.
  { globPattern: '**/*', kind: WatchKind.Create | WatchKind.Delete },
];

export interface WatchParts {
  readonly editor: Editor;
  readonly worker: DocumentWorker;
  readonly objects: WorkspaceObjects;
  readonly closed: ClosedProblems;
  readonly definitionsChanged: () => void;
  readonly charts: OpenCharts;
  /** Receives the paths that have changed, or none if the workspace's folders have. */
  readonly filesChanged: (paths?: readonly string[]) => void;
  /** Set for an editor that may not watch files, as Neovim on Linux does not. */
  readonly onSave?: Event<{ readonly document: { readonly uri: string } }> | undefined;
}

export interface WatchedWorkspace {
  readonly files: WorkspaceFiles;
  /** Reads the changes that the editor has not reported, such as those in folders that it does not watch. */
  readonly catchUp: () => Promise<void>;
}

/**
 * Indexes the workspace's files, and keeps the index current. Resolves when the workspace is read.
 * Without `onSave`, rejects if the editor refuses to watch.
 */
export async function watchWorkspace(
  port: Connection,
  { editor, worker, objects, closed, charts, definitionsChanged, filesChanged, onSave }: WatchParts,
): Promise<WatchedWorkspace> {
  // The worker limits the time and memory that a file may take.
  const files: WorkspaceFiles = new WorkspaceFiles({
    signal: worker.disposed,
    urgent: () => objects.urgent(),
    parse: async (text) => (await worker.requestOnce('definitions', 'definitions:', text)) ?? [],
    summarize: async (path, text) => {
      if (basename(path) === 'Chart.yaml') charts.found(path);
      const isWanted =
        mayHaveSummary(path, text) || mayHaveFindings(path, text) || isProjectFile(path);
      const analysis = isWanted ? await worker.requestOnce('analyze', path, text) : undefined;
      if (isWanted && analysis === undefined) files.skipped.add(path);
      closed.setSaved(path, analysis && { text, analysis });
      return analysis?.summary;
    },
    removed: (path) => closed.setSaved(path),
    indexed: (path, summary) => objects.setSaved(path, summary),
    warn: (text) => port.console.warn(text),
    changed: (resources) => {
      worker.setWorkspaceResources(resources);
      definitionsChanged();
    },
  });
  const readFolders = async (): Promise<void> => {
    await files.setFolders(await editor.folders());
    objects.flush();
  };

  const readAgain = async (paths: readonly string[]): Promise<void> => {
    await files.pathsChanged(paths);
    objects.flush();
  };

  editor.onFoldersChanged(() => {
    filesChanged();
    void readFolders();
  });
  const isIndexed = (path: string): boolean => hasManifestExtension(path) && files.isSearched(path);
  const changed = (paths: readonly string[]): Promise<void> => {
    filesChanged(paths);
    charts.refresh(paths);

    // The search skips these, but a patch may have any name, and be in any folder.
    for (const path of paths) {
      if (!isIndexed(path)) objects.setSaved(path, undefined);
    }

    return readAgain(paths);
  };

  const catchUp = async (): Promise<void> => {
    objects.forgetUnsearched(isIndexed);
    await changed(await files.findChanges());
  };

  port.onDidChangeWatchedFiles(({ changes }) => void changed(localPaths(changes)));
  onSave?.(({ document }) => void changed(localPaths([document])));
  objects.readAgain = (path) => void readAgain([path]);

  // Watch first, so that no change during the search is missed.
  await editor.watchFiles(WATCHERS).catch((error: unknown) => {
    if (onSave === undefined) throw error;
  });
  await readFolders();
  return { files, catchUp };
}

function mayHaveFindings(path: string, text: string): boolean {
  return mayNeedAnalysis(text) || path.includes('.etcdlist') || text.includes('etcd-list-ignore');
}
