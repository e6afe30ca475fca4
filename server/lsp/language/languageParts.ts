/** What the language features get from the server, and the workspace that they share with it. */
import type { TextDocuments } from 'vscode-languageserver/node';
import type { TextDocument } from 'vscode-languageserver-textdocument';
import type { Severities } from '#selectors/language/diagnostics';
import type { Settings } from '#protocol/settings';
import type { Editor } from '../editor/editor';
import type { LabelStore } from '../labelIndexes/labelStore';
import type { StartProgress } from '../editor/progress';
import type { Permissions } from '../requests/standalone';
import type { CompletionParts } from './features/completion';
import type { WorkspaceObjects } from './workspace/workspaceObjects';
import type { After } from './worker/documentWorker';

export interface LanguageParts
  extends Permissions, Omit<CompletionParts, 'analyses' | 'readWorkspace'> {
  readonly documents: TextDocuments<TextDocument>;
  readonly stored: LabelStore;
  /** The user's own. */
  readonly severities: () => Severities;
  readonly settings: () => Settings;
  readonly startProgress: StartProgress;
  /** False in an editor that cannot run the commands of VS Code and our extension. */
  readonly hasExtension: boolean;
  readonly after: After;
  readonly editor: Editor;
}

export interface Workspace {
  readonly objects: WorkspaceObjects;
  /** Starts once, and resolves when the workspace is read. */
  readonly readWorkspace: () => Promise<void>;
}
