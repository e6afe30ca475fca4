/** Starts a query file, and appends the panel's list to one. */
import { Selection, ViewColumn, window, workspace } from 'vscode';
import type { TextDocument, TextEditor, Uri } from 'vscode';
import { queryLanguage } from '#protocol/names';
import type { ConnectionStatus } from '#protocol/connections/status';
import { refused } from '../common/failure';
import { chooseQueryFile } from './choices';

export const MAX_QUERY_FILES = 200;

const HOW_TO_RUN = `# Paste kubectl get commands here, one on each line.
# Press Run above one, or right-click and run all to compare their costs.
`;

/** VS Code names the tab of an untitled file after its first line. */
const EXAMPLE = `# List the Pods of your namespace.
# If this finds nothing, add -A for all namespaces.
kubectl get pods
`;

/** An etcd or a snapshot has no namespace of the user's own, and `default` is often empty. */
const ETCD_EXAMPLE = `### The first 100 Pods of all namespaces
list pods -A --limit=100
`;

const DEMO_EXAMPLE = `### The first 100 nginx Pods
list pods -l app=nginx --limit=100
`;

const untitled = (content: string): Thenable<TextDocument> =>
  workspace.openTextDocument({ language: queryLanguage, content });

function exampleFor(status: ConnectionStatus): string {
  if (status.state !== 'connected' || status.source.kind === 'context') return EXAMPLE;
  return status.isDemo ? DEMO_EXAMPLE : ETCD_EXAMPLE;
}

export async function newQueryFile(status: ConnectionStatus): Promise<void> {
  await window.showTextDocument(await untitled(`${exampleFor(status)}\n${HOW_TO_RUN}`));
}

/** Appends a query to a query file that the user chooses, or to a new one if there is none yet. */
export async function saveQuery(query: string): Promise<void> {
  const files = await queryFiles();
  const file = files.length === 0 ? 'new' : await chooseQueryFile(files);
  if (file === undefined) return;

  const document = await (file === 'new' ? untitled('') : workspace.openTextDocument(file));
  const editor = await showOutsidePanel(document);

  // Saving would also write the user's own edits, which they may not want on disk yet.
  const maySave = !document.isDirty && !document.isUntitled;
  const text = document.getText();
  const end = document.positionAt(text.length);
  if (!(await editor.edit((edit) => edit.insert(end, blankLineAfter(text) + query)))) {
    const name = workspace.asRelativePath(document.uri);
    throw refused(`Couldn't add the query to ${name}. Choose another file.`);
  }

  // The query ends with a line break, so the document's last line is empty.
  const line = document.lineCount - 2;
  editor.selection = new Selection(line, 0, line, 0);
  editor.revealRange(editor.selection);

  // VS Code reports a failure itself, and leaves the query in the editor.
  if (maySave) await document.save();
}

/** Finds the query files to save to. The open ones come first, and may be untitled or outside the workspace. */
async function queryFiles(): Promise<Uri[]> {
  const open = workspace.textDocuments
    .filter(({ languageId }) => languageId === queryLanguage)
    .filter(({ isUntitled, uri }) => isUntitled || workspace.fs.isWritableFileSystem(uri.scheme))
    .map(({ uri }) => uri);
  const found = await workspace.findFiles('**/*.etcdlist', undefined, MAX_QUERY_FILES);
  const all = [...open, ...found.toSorted((a, b) => a.path.localeCompare(b.path))];
  return [...new Map(all.map((uri) => [uri.toString(), uri])).values()];
}

function blankLineAfter(text: string): string {
  if (text === '' || /\n\r?\n$/.test(text)) return '';
  return text.endsWith('\n') ? '\n' : '\n\n';
}

function showOutsidePanel(document: TextDocument): Thenable<TextEditor> {
  const editors = window.visibleTextEditors;
  const editor = editors.find((each) => each.document === document) ?? editors[0];
  const viewColumn = editor?.viewColumn ?? ViewColumn.Beside;
  return window.showTextDocument(document, { viewColumn, preview: false });
}
