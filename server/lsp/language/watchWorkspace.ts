/** Keeps what is known of the workspace's files up to date: definitions and the index of objects. */
import {
  DidChangeWatchedFilesNotification,
  WatchKind,
  type Connection,
} from 'vscode-languageserver/node';
import { localPath } from '../../common/localPath';
import { mayNeedAnalysis } from '../../language/manifest/prefilter';
import { mayHaveSummary } from '../../language/manifest/summarizeFile';
import type { WorkerRequests } from '../../language/worker/messages';
import type { ClosedProblems } from './closedProblems';
import type { DocumentWorker } from './documentWorker';
import { WorkspaceFiles } from './workspaceFiles';
import type { WorkspaceObjects } from './workspaceObjects';

export type WorkspacePort = Pick<
  Connection,
  'workspace' | 'client' | 'console' | 'onDidChangeWatchedFiles'
>;

const WATCHERS = [
  { globPattern: '**/*.{yaml,yml,json,tpl,etcdlist}', kind: WatchKind.Change },
  // When a folder is moved or deleted, the editor reports the folder but not its files.
  { globPattern: '**/*', kind: WatchKind.Create | WatchKind.Delete },
];

export interface WatchParts {
  readonly worker: DocumentWorker;
  readonly objects: WorkspaceObjects;
  readonly closed: ClosedProblems;
  readonly definitionsChanged: () => void;
  readonly filesChanged?: (paths: readonly string[]) => void;
}

/**
 * Resolves when the workspace is read. Rejects if the editor does not support workspace folders or
 * file watchers.
 */
export async function watchWorkspace(
  port: WorkspacePort,
  { worker, objects, closed, definitionsChanged, filesChanged }: WatchParts,
): Promise<void> {
  const files = new WorkspaceFiles({
    signal: worker.disposed,
    urgent: () => objects.urgent(),
    parse: async (text) => (await askWorker(worker, 'definitions', 'definitions:', text)) ?? [],
    summarize: async (path, text) => {
      const isWanted = mayHaveSummary(path, text) || mayHaveFindings(path, text);
      const analysis = isWanted ? await askWorker(worker, 'analyze', path, text) : undefined;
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
    await files.setFolders(await workspaceFolders(port));
    objects.flush();
  };
  const readAgain = async (paths: readonly string[]): Promise<void> => {
    await files.pathsChanged(paths);
    objects.flush();
  };
  port.workspace.onDidChangeWorkspaceFolders(() => void readFolders());
  port.onDidChangeWatchedFiles(({ changes }) => {
    filesChanged?.(localPaths(changes));
    void readAgain(localPaths(changes));
  });
  objects.onClosed((path) => void readAgain([path]));
  // Watch first, so that no change during the search is missed.
  await port.client.register(DidChangeWatchedFilesNotification.type, { watchers: WATCHERS });
  await readFolders();
}

export async function workspaceFolders({ workspace }: WorkspacePort): Promise<string[]> {
  return localPaths((await workspace.getWorkspaceFolders().catch(() => null)) ?? []);
}

function mayHaveFindings(path: string, text: string): boolean {
  return mayNeedAnalysis(text) || path.includes('.etcdlist') || text.includes('etcd-list-ignore');
}

function localPaths(files: readonly { readonly uri: string }[]): string[] {
  return files.flatMap(({ uri }) => localPath(uri) ?? []);
}

/** The worker limits the time and memory that a file may take. `name` is no open document's URI. */
async function askWorker<M extends 'definitions' | 'analyze'>(
  worker: DocumentWorker,
  method: M,
  name: string,
  text: string,
): Promise<WorkerRequests[M]['result'] | undefined> {
  const document = { uri: name, languageId: 'yaml', version: 0, getText: () => text };
  const result = await worker.request(document, method, null);
  worker.forget(name);
  return result.answered ? result.value : undefined;
}
