/** An editor and the language server's checks in one thread, on real files and fake timers. */
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join, relative, sep } from 'node:path';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { fileURLToPath, pathToFileURL } from 'node:url';
import {
  TextDocuments,
  type Connection,
  type Diagnostic,
  type PublishDiagnosticsParams,
} from 'vscode-languageserver/node';
import { TextDocument } from 'vscode-languageserver-textdocument';
import { Editor } from '#lsp/editor/editor';
import { registerLanguage, type Language } from '#lsp/language/registerLanguage';
import { defaultSettings } from '#protocol/settings';
import { inProcessWorker, nothingStored, Timers } from './support';

type Handler = (params: object) => void;

const ignore = (): void => undefined;

export function writeFile(root: string, name: string, text: string): void {
  mkdirSync(dirname(join(root, name)), { recursive: true });
  writeFileSync(join(root, name), text);
}

/** Files are named by their paths from `root`, with slashes. */
export class EditorSession {
  readonly marks = new Map<string, Diagnostic[]>();
  readonly openTexts = new Map<string, string>();
  readonly language: Language;
  /** The last text on the disk of each open file. */
  private readonly savedTexts = new Map<string, string>();
  private readonly timers = new Timers();
  private readonly handlers = new Map<string, Handler>();
  private readonly logged: string[] = [];
  private version = 0;

  constructor(readonly root: string) {
    const port = this.connection();
    const documents = new TextDocuments(TextDocument);
    documents.listen(port);
    const editor = new Editor(port);
    editor.initialize({ rootPath: root });
    this.language = registerLanguage(port, {
      editor,
      documents,
      worker: inProcessWorker().worker,
      stored: nothingStored as never,
      after: this.timers.after,
      startProgress: () => ({ report: ignore, end: ignore, signal: new AbortController().signal }),
      hasExtension: true,
      mayReadKustomizations: () => true,
      whyNoHelm: () => 'Helm is off.',
      severities: () => ({}),
      settings: () => defaultSettings,
      schemaCompletes: () => false,
    });
    void this.language.workspace.readWorkspace();
  }

  nameOf(path: string): string {
    return relative(this.root, path).replaceAll(sep, '/');
  }

  textOf(name: string): string | undefined {
    const path = join(this.root, name);
    return this.openTexts.get(name) ?? (existsSync(path) ? readFileSync(path, 'utf8') : undefined);
  }

  /** Whether the file is gone, and its open text is the last one that it had. */
  isPast(name: string): boolean {
    const isGone = !existsSync(join(this.root, name));
    return isGone && this.savedTexts.get(name) === this.openTexts.get(name);
  }

  /** Opens the file if needed, and replaces its text without saving. */
  type(name: string, text: string): void {
    if (!this.openTexts.has(name)) {
      const textDocument = {
        ...this.idOf(name),
        languageId: 'yaml',
        text: this.textOf(name) ?? '',
      };
      this.send('onDidOpenTextDocument', { textDocument });
    }
    this.openTexts.set(name, text);
    this.rememberSavedTexts();
    const contentChanges = [{ text }];
    this.send('onDidChangeTextDocument', { textDocument: this.idOf(name), contentChanges });
  }

  save(name: string): void {
    this.write(name, this.textOf(name) ?? '');
    this.send('onDidSaveTextDocument', { textDocument: this.idOf(name) });
  }

  close(name: string): void {
    this.openTexts.delete(name);
    this.savedTexts.delete(name);
    this.send('onDidCloseTextDocument', { textDocument: this.idOf(name) });
  }

  /** Changes the file outside the editor. */
  write(name: string, text: string): void {
    writeFile(this.root, name, text);
    this.report(name);
  }

  remove(name: string): void {
    rmSync(join(this.root, name), { recursive: true, force: true });
    this.report(name);
  }

  /** Does nothing if the file or folder is missing, or the new name is taken. */
  rename(name: string, newName: string): void {
    const [from, to] = [join(this.root, name), join(this.root, newName)];
    if (!existsSync(from) || existsSync(to)) return;
    mkdirSync(dirname(to), { recursive: true });
    renameSync(from, to);
    this.report(name, newName);
  }

  /** Lets the server start its work, but not finish it. */
  async hesitate(): Promise<void> {
    this.timers.pass(200);
    await nextTurn();
  }

  /** Waits until the server has no timer, reads no file and waits for no turn. */
  async settle(): Promise<void> {
    const isBusy = (): boolean =>
      process.getActiveResourcesInfo().some((it) => /^(?:FSReq|Immediate)|CloseReq/.test(it));
    do {
      this.timers.pass(50);
      do await nextTurn();
      while (isBusy());
    } while (this.timers.size > 0);
    if (this.logged.length > 0) throw new Error(this.logged.join('\n'));
  }

  private idOf(name: string): { uri: string; version: number } {
    return { uri: pathToFileURL(join(this.root, name)).href, version: ++this.version };
  }

  private rememberSavedTexts(): void {
    for (const name of this.openTexts.keys()) {
      const path = join(this.root, name);
      if (existsSync(path)) this.savedTexts.set(name, readFileSync(path, 'utf8'));
    }
  }

  private report(...names: string[]): void {
    this.rememberSavedTexts();
    this.send('onDidChangeWatchedFiles', { changes: names.map((name) => this.idOf(name)) });
  }

  private send(event: string, params: object): void {
    this.handlers.get(event)?.(params);
  }

  /** Any member that is not listed here registers a handler. */
  private connection(): Connection {
    const log = (text: string): number => this.logged.push(text);
    const members: Record<string, unknown> = {
      console: { error: log, warn: log, debug: log },
      languages: { inlayHint: { on: ignore }, semanticTokens: { on: ignore } },
      sendDiagnostics: ({ uri, diagnostics }: PublishDiagnosticsParams) => {
        const name = this.nameOf(fileURLToPath(uri));
        if (diagnostics.length > 0) this.marks.set(name, diagnostics);
        else this.marks.delete(name);
      },
    };
    return new Proxy({} as Connection, {
      get: (_, name: string) =>
        members[name] ?? ((handler: Handler) => this.handlers.set(name, handler)),
    });
  }
}
