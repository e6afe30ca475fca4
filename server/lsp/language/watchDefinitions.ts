/** Keeps the worker's copy of the workspace's CustomResourceDefinitions up to date. */
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import {
  DidChangeWatchedFilesNotification,
  WatchKind,
  type Connection,
} from 'vscode-languageserver/node';
import type { KnownCustomResource } from '../../language/query/options';
import type { DocumentWorker } from './documentWorker';
import { WorkspaceDefinitions } from './workspaceDefinitions';

export type WorkspacePort = Pick<
  Connection,
  'workspace' | 'client' | 'console' | 'onDidChangeWatchedFiles'
>;

const WATCHERS = [
  { globPattern: '**/*.{yaml,yml,json}', kind: WatchKind.Change },
  // When a folder is moved or deleted, the editor reports the folder but not its files.
  { globPattern: '**/*', kind: WatchKind.Create | WatchKind.Delete },
];

/** Rejects if the editor does not support workspace folders or file watchers. */
export async function watchDefinitions(
  port: WorkspacePort,
  worker: DocumentWorker,
  changed: () => void,
): Promise<void> {
  const definitions = new WorkspaceDefinitions({
    signal: worker.disposed,
    parse: (text) => parseInWorker(worker, text),
    warn: (text) => {
      port.console.warn(text);
    },
    changed: (resources) => {
      worker.setWorkspaceResources(resources);
      changed();
    },
  });
  const readFolders = async (): Promise<void> => {
    const folders = await port.workspace.getWorkspaceFolders().catch(() => null);
    await definitions.setFolders((folders ?? []).flatMap(localPath));
  };
  port.workspace.onDidChangeWorkspaceFolders(() => void readFolders());
  port.onDidChangeWatchedFiles(({ changes }) => {
    void definitions.pathsChanged(changes.flatMap(localPath));
  });
  // Watch first, so that no change during the search is missed.
  await port.client.register(DidChangeWatchedFilesNotification.type, { watchers: WATCHERS });
  await readFolders();
}

/** Empty for files of a virtual workspace. */
function localPath({ uri }: { readonly uri: string }): string[] {
  try {
    return [resolve(fileURLToPath(uri))];
  } catch {
    return [];
  }
}

/** The worker limits the time and memory that a file may take. */
async function parseInWorker(
  worker: DocumentWorker,
  text: string,
): Promise<readonly KnownCustomResource[]> {
  const document = { uri: 'definitions:', languageId: 'yaml', version: 0, getText: () => text };
  const result = await worker.request(document, 'definitions', null);
  worker.forget(document.uri);
  return result.answered ? result.value : [];
}
