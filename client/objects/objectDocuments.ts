import { randomUUID } from 'node:crypto';
import {
  CodeLens,
  commands as vscodeCommands,
  EventEmitter,
  languages,
  Range,
  Uri,
  ViewColumn,
  window,
  workspace,
} from 'vscode';
import type { CancellationToken, CodeLensProvider, TextDocumentContentProvider } from 'vscode';
import type { OpenedObject, OpenObjectParams } from '../../server/protocol/model';
import { commands } from '../../server/protocol/names';
import { fits } from '../../server/protocol/schema';
import {
  addressIn,
  ObjectAddress,
  objectScheme,
  objectUri,
} from '../../server/protocol/storedObject';
import { isMaskedContext } from '../commands/contextKeys';
import { showError, showInformation, whileBusy } from '../common/notices';
import type { LspCaller } from '../lsp/lspClient';
import { failureOfRequest, refused } from '../lsp/failure';
import { objectName, objectPath, objectText } from './objectText';

const reveal = 'Reveal values';

const OPENING = 'Opening the stored object…';

/** What an open document shows, and how it was asked for. */
interface Shown {
  readonly uri: Uri;
  readonly object: OpenedObject;
  readonly params: OpenObjectParams;
  /** The document shows `managedFields`. */
  readonly isWhole?: boolean;
}

/**
 * Read-only documents of stored objects. A text is kept as long as its document is open. Above one
 * whose values are masked stands a lens that reveals them.
 */
export class ObjectDocuments implements TextDocumentContentProvider, CodeLensProvider {
  private readonly changed = new EventEmitter<Uri>();
  readonly onDidChange = this.changed.event;
  private readonly lensesChanged = new EventEmitter<void>();
  readonly onDidChangeCodeLenses = this.lensesChanged.event;
  private readonly shown = new Map<string, Shown>();
  private readonly subscriptions;

  constructor(private readonly lsp: LspCaller) {
    this.subscriptions = [
      this.changed,
      this.lensesChanged,
      workspace.registerTextDocumentContentProvider(objectScheme, this),
      languages.registerCodeLensProvider({ scheme: objectScheme }, this),
      workspace.onDidCloseTextDocument(({ uri }) => this.shown.delete(uri.toString())),
      window.onDidChangeActiveTextEditor(() => this.noteMasked()),
    ];
  }

  private noteMasked(): void {
    const isMasked = this.named(undefined)?.object.masked === true;
    void vscodeCommands.executeCommand('setContext', isMaskedContext, isMasked);
  }

  provideTextDocumentContent(uri: Uri): string | Promise<string> {
    const address = addressIn(uri.query);
    if (address !== undefined) return this.namedText(address);
    const shown = this.shown.get(uri.toString());
    if (shown !== undefined) {
      const { object, params, isWhole } = shown;
      const text = isWhole ? (object.wholeText ?? object.text) : object.text;
      return objectText({ ...object, text }, params.reveal);
    }
    return '# This object was read in an earlier session. Open it again from the list.\n';
  }

  private namedText(address: ObjectAddress): Promise<string> {
    return whileBusy(OPENING, () => this.lsp.request('etcdList/openNamedObject', address)).then(
      (object) => objectText(object),
      (error: unknown) =>
        objectText({ text: '', warning: failureOfRequest(error).sentence, masked: false }),
    );
  }

  /** The argument comes from a link in a hover. */
  async openNamed(argument: unknown): Promise<void> {
    if (!fits(ObjectAddress, argument)) return;
    const uri = Uri.parse(objectUri(argument));
    // VS Code keeps the text of a document for a while after its tab is closed.
    this.changed.fire(uri);
    await window.showTextDocument(uri, { viewColumn: ViewColumn.Beside, preview: true });
  }

  provideCodeLenses({ uri }: { readonly uri: Uri }): CodeLens[] {
    const shown = this.shown.get(uri.toString());
    if (!shown) return [];
    const lens = (title: string, command: string): CodeLens =>
      new CodeLens(new Range(0, 0, 0, 0), { title, command, arguments: [uri.toString()] });
    const { object, isWhole } = shown;
    const managed = isWhole ? 'Hide managedFields' : 'Show managedFields';
    return [
      ...(object.masked ? [lens(reveal, commands.revealValues)] : []),
      ...(object.wholeText === undefined ? [] : [lens(managed, commands.toggleManagedFields)]),
    ];
  }

  /** Acts on the document that a lens names, or else on the active editor. */
  toggleManagedFields(argument: unknown): void {
    const shown = this.named(argument);
    if (shown?.object.wholeText === undefined) throw refused('This object has no managedFields.');
    this.shown.set(shown.uri.toString(), { ...shown, isWhole: shown.isWhole !== true });
    this.changed.fire(shown.uri);
    this.lensesChanged.fire();
  }

  private named(argument: unknown): Shown | undefined {
    const active = window.activeTextEditor?.document.uri.toString();
    const name = typeof argument === 'string' ? argument : active;
    return name === undefined ? undefined : this.shown.get(name);
  }

  /** A lens names the document; else the active editor's is meant. Rejects with one sentence. */
  async reveal(argument: unknown): Promise<void> {
    const shown = this.named(argument);
    if (shown?.object.masked !== true) {
      throw refused('Open a Secret from a list first.');
    }
    await this.revealed(shown);
  }

  /** Shows the object beside the panel, which stays visible; nothing once the token is cancelled. */
  async open(params: OpenObjectParams, token: CancellationToken): Promise<void> {
    const object = await this.read(params, token);
    if (isOver(token)) return;
    const shown = this.keep(object, params);
    const { uri } = shown;
    try {
      const document = await workspace.openTextDocument(uri);
      if (isOver(token)) return;
      await window.showTextDocument(document, { viewColumn: ViewColumn.Beside, preview: true });
    } catch (error) {
      this.shown.delete(uri.toString());
      throw error;
    }
    if (object.masked) void this.offerToReveal(objectName(object.title), [shown]);
  }

  /** Shows two revisions in the diff editor, the older one first. Rejects if one is compacted. */
  async compare(
    params: OpenObjectParams,
    revisions: readonly [string, string],
    token: CancellationToken,
  ): Promise<void> {
    const read = await Promise.all(
      revisions.map(async (revision) => {
        const exact = { ...params, revision, needsRevision: true };
        return [await this.read(exact, token), exact] as const;
      }),
    );
    if (isOver(token)) return;
    // If only managedFields differ, they are the change.
    const isWhole =
      new Set(read.map(([{ text }]) => text.replace(/^ {2}resourceVersion: .*$/m, ''))).size === 1;
    const sides = read.map(([object, exact]) => this.keep(object, exact, isWhole));
    const name = objectName(objectPath(read[0]?.[0].title ?? '').slice(1));
    const title = `${name} (revision ${revisions.join(' ↔ ')})`;
    const options = { viewColumn: ViewColumn.Beside, preview: true };
    await vscodeCommands.executeCommand(
      'vscode.diff',
      ...sides.map(({ uri }) => uri),
      title,
      options,
    );
    if (sides.some(({ object }) => object.masked)) void this.offerToReveal(name, sides);
  }

  private keep(object: OpenedObject, params: OpenObjectParams, isWhole = false): Shown {
    // Keeps the URI distinct from documents restored from an earlier session.
    const query = randomUUID();
    const uri = Uri.from({ scheme: objectScheme, path: objectPath(object.title), query });
    const shown = { uri, object, params, isWhole };
    this.shown.set(uri.toString(), shown);
    return shown;
  }

  /** An etcd that does not answer is waited for as long as any other call. */
  private read(params: OpenObjectParams, token?: CancellationToken): Promise<OpenedObject> {
    return whileBusy(OPENING, () => this.lsp.request('etcdList/openObject', params, token));
  }

  dispose(): void {
    for (const subscription of this.subscriptions) subscription.dispose();
    this.shown.clear();
  }

  private async offerToReveal(name: string, documents: readonly Shown[]): Promise<void> {
    const text = `Values of ${name} are masked.`;
    const choice = await showInformation(text, reveal);
    if (choice !== reveal) return;
    try {
      for (const shown of documents) await this.revealed(shown);
    } catch (error) {
      void showError(failureOfRequest(error).sentence);
    }
  }

  /** Shows the masked values. Does nothing if the document is closed or already shows them. */
  private async revealed({ uri, object, params }: Shown): Promise<void> {
    const name = uri.toString();
    const isMasked = (): boolean => this.shown.get(name)?.object.masked === true;
    if (!isMasked()) return;
    // The user may have switched connections since the object was opened.
    const again = { ...params, connectionNumber: object.connectionNumber, reveal: true };
    const open = await this.read(again);
    if (!isMasked()) return;
    const isWhole = this.shown.get(name)?.isWhole ?? false;
    this.shown.set(name, { uri, object: open, params: again, isWhole });
    this.noteMasked();
    this.changed.fire(uri);
    this.lensesChanged.fire();
  }
}

/** A function, so that TypeScript does not narrow the value across an `await`. */
function isOver({ isCancellationRequested }: CancellationToken): boolean {
  return isCancellationRequested;
}
