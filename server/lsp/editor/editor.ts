/** Sends the editor only the requests that it declared in `initialize`. */
import { pathToFileURL } from 'node:url';
import {
  CodeLensRefreshRequest,
  DidChangeWatchedFilesNotification,
  type Connection,
  type FileSystemWatcher,
  type InitializeParams,
} from 'vscode-languageserver/node';
import { localPath } from '#common/files/localPath';

/** Both roots are older than workspace folders, and some editors still send only them. */
export type Declared = Partial<Pick<InitializeParams, 'capabilities' | 'workspaceFolders'>> & {
  readonly rootUri?: string | null;
  readonly rootPath?: string | null;
};

export class Editor {
  private declared: Declared = {};

  constructor(private readonly connection: Connection) {}

  initialize(declared: Declared): void {
    this.declared = declared;
  }

  get takesSnippets(): boolean {
    const { completion } = this.declared.capabilities?.textDocument ?? {};
    return completion?.completionItem?.snippetSupport === true;
  }

  /** The paths of the workspace's local folders, or else of the editor's root. */
  async folders(): Promise<string[]> {
    const { capabilities, workspaceFolders: initial } = this.declared;
    const current = capabilities?.workspace?.workspaceFolders
      ? await this.connection.workspace.getWorkspaceFolders().catch(() => initial)
      : initial;

    // An editor that had folders at the start has closed its root with them.
    const usesFolders = Boolean(current?.length || initial?.length);
    return localPaths(usesFolders ? (current ?? []) : rootFolder(this.declared));
  }

  onFoldersChanged(listener: () => void): void {
    if (this.declared.capabilities?.workspace?.workspaceFolders) {
      this.connection.workspace.onDidChangeWorkspaceFolders(listener);
    }
  }

  async watchFiles(watchers: FileSystemWatcher[]): Promise<void> {
    if (this.declared.capabilities?.workspace?.didChangeWatchedFiles?.dynamicRegistration) {
      await this.connection.client.register(DidChangeWatchedFilesNotification.type, { watchers });
    }
  }

  /** An editor that cannot refresh its inlay hints or code lenses updates them on its own schedule. */
  refresh(): void {
    const { connection } = this;
    const { inlayHint, codeLens } = this.declared.capabilities?.workspace ?? {};
    if (inlayHint?.refreshSupport) connection.languages.inlayHint.refresh().catch(() => undefined);
    if (codeLens?.refreshSupport) {
      connection.sendRequest(CodeLensRefreshRequest.type).catch(() => undefined);
    }
  }
}

function rootFolder({ rootUri, rootPath }: Declared): { uri: string }[] {
  if (rootUri) return [{ uri: rootUri }];
  return rootPath ? [{ uri: pathToFileURL(rootPath).href }] : [];
}

export function localPaths(files: readonly { readonly uri: string }[]): string[] {
  return files.flatMap(({ uri }) => localPath(uri) ?? []);
}
