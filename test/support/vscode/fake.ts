/**
 * A fake of the module `vscode`, for `vi.mock()`: an empty, trusted window whose user dismisses
 * every prompt. Its functions are Vitest's mocks. Before each test, it restores its fields and
 * resets all mocks, including the test file's own.
 */
import { beforeEach, vi, type Mock } from 'vitest';
import type * as vscode from 'vscode';
import { CancellationTokenSource } from './values';

export * from './values';

type Call<Args extends unknown[], Result = unknown> = Mock<(...args: Args) => Result>;
type Registration<Args extends unknown[]> = Call<Args, { dispose: Call<[]> }>;
type Listener = (value: unknown) => unknown;
type Message = [text: string, ...actions: unknown[]];
type Items = readonly vscode.QuickPickItem[];
type Work = (progress: unknown, token: unknown) => Promise<unknown>;

/** Returns nothing, until a test gives it a result. */
const call = <Args extends unknown[] = unknown[]>(): Call<Args> =>
  vi.fn<(...args: Args) => unknown>();

const asyncCall = <Args extends unknown[] = unknown[]>(): Call<Args, Promise<unknown>> =>
  vi.fn((..._args: Args): Promise<unknown> => Promise.resolve());

const registration = <Args extends unknown[] = unknown[]>(): Registration<Args> =>
  vi.fn((..._args: Args) => ({ dispose: call<[]>() }));

const event = registration<[Listener]>;

/** Calls the listeners of an event, such as `workspace.onDidOpenTextDocument`. */
export function fire({ mock }: Registration<[Listener]>, value?: unknown): void {
  for (const [index, [listener]] of mock.calls.entries()) {
    const result = mock.results[index];
    const isDisposed = result?.type === 'return' && result.value.dispose.mock.calls.length > 0;
    if (!isDisposed) listener(value);
  }
}

/** Makes the user choose the first row whose label has this text, in each quick pick. */
export function pick(text: string): void {
  window.showQuickPick.mockImplementation(async (items) =>
    (await items).find(({ label }) => label.includes(text)),
  );
}

/** The content of the Problems view, by URI. */
export const diagnostics = new Map<string, unknown>();

export const commands = {
  executeCommand: asyncCall<[id: string, ...args: unknown[]]>(),
  registerCommand: registration<[id: string, run: (...args: unknown[]) => unknown]>(),
};

export const env = {
  language: 'en',
  shell: '',
  clipboard: { readText: vi.fn(() => Promise.resolve('')), writeText: asyncCall<[string]>() },
};

export const languages = {
  createDiagnosticCollection: vi.fn(() => ({
    set: (uri: unknown, found: unknown) => diagnostics.set(String(uri), found),
    get: (uri: unknown) => diagnostics.get(String(uri)),
    delete: (uri: unknown) => diagnostics.delete(String(uri)),
    clear: () => diagnostics.clear(),
    dispose: () => diagnostics.clear(),
  })),
  /** VS Code's scores, by the language alone. */
  match: vi.fn((filters: readonly vscode.DocumentFilter[], { languageId }: vscode.TextDocument) => {
    if (filters.some(({ language, pattern }) => language === languageId && !pattern)) return 10;
    return filters.some(({ language }) => language === '*') ? 5 : 0;
  }),
  registerCodeLensProvider: registration(),
  registerDocumentLinkProvider: registration(),
  registerHoverProvider: registration<[selector: unknown, vscode.HoverProvider]>(),
};

export const lm = { registerMcpServerDefinitionProvider: registration() };

export const QuickInputButtons = { Back: { iconPath: 'back' } };

export const window = {
  activeTextEditor: undefined as object | undefined,
  visibleTextEditors: [] as readonly object[],
  tabGroups: {
    all: [] as readonly object[],
    activeTabGroup: { viewColumn: 1 },
    onDidChangeTabs: event(),
  },
  createInputBox: call(),
  createStatusBarItem: call(),
  createTerminal: vi.fn((_options: vscode.TerminalOptions) => ({ show: call(), sendText: call() })),
  createTreeView: call(),
  createWebviewPanel: call(),
  onDidChangeActiveTextEditor: event(),
  onDidChangeTextEditorSelection: event(),
  onDidCloseTerminal: event(),
  registerTreeDataProvider: registration(),
  registerWebviewPanelSerializer: registration<[type: string, vscode.WebviewPanelSerializer]>(),
  setStatusBarMessage: registration(),
  showErrorMessage: asyncCall<Message>(),
  showInformationMessage: asyncCall<Message>(),
  showInputBox: asyncCall<[vscode.InputBoxOptions]>(),
  showOpenDialog: asyncCall(),
  showQuickPick: asyncCall<[Items | Promise<Items>, vscode.QuickPickOptions]>(),
  showSaveDialog: asyncCall(),
  showTextDocument: asyncCall(),
  showWarningMessage: asyncCall<Message>(),
  withProgress: vi.fn((_options: vscode.ProgressOptions, work: Work) =>
    work({ report: call() }, new CancellationTokenSource().token),
  ),
};

/** The event of every file watcher. */
export const onDidDeleteFile = event();

export const workspace = {
  isTrusted: true,
  createFileSystemWatcher: vi.fn(() => ({ onDidDelete: onDidDeleteFile, dispose: call() })),
  textDocuments: [] as readonly unknown[],
  fs: { readFile: asyncCall(), writeFile: asyncCall() },
  asRelativePath: vi.fn((path: string) => path),
  getConfiguration: vi.fn((): object => ({ get: call(), inspect: call() })),
  onDidChangeConfiguration: event(),
  onDidChangeTextDocument: event(),
  onDidCloseTextDocument: event(),
  onDidGrantWorkspaceTrust: event(),
  onDidOpenTextDocument: event(),
  onDidRenameFiles: event(),
  /** The document is `{ uri }`, or the given `{ content, language }`. */
  openTextDocument: vi.fn((from: vscode.Uri | { content: string }) =>
    Promise.resolve<object>('content' in from ? from : { uri: from }),
  ),
  registerTextDocumentContentProvider:
    registration<[scheme: string, vscode.TextDocumentContentProvider]>(),
};

const defaults = new Map<object, object>(
  [env, window, window.tabGroups, workspace].map((part) => [part, { ...part }]),
);

beforeEach(() => {
  vi.resetAllMocks();
  diagnostics.clear();
  for (const [part, fields] of defaults) Object.assign(part, fields);
});
