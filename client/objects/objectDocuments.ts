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
import type { TextDocumentShowOptions } from 'vscode';
import { cellText } from '#common/text/escape';
import { takeHandle, type WithHandle } from '#protocol/messages/handle';
import type { Change } from '#protocol/reports/history';
import type { HistorySubject, RecoverySubject } from '#protocol/messages/historyParams';
import { linkTitles, type LinkName } from '#protocol/messages/links';
import type { ListQuery, OpenedObject, OpenObjectParams } from '#protocol/model';
import { commands } from '#protocol/names';
import { fits } from '#protocol/messages/schema';
import {
  addressIn,
  isStoredIn,
  ObjectAddress,
  objectScheme,
  objectUri,
} from '#protocol/messages/storedObject';
import { isMaskedContext } from '../common/contextKeys';
import { showInformation, whileBusy } from '../common/notices';
import { showWithRemedy } from '../common/remedies';
import type { LspCaller } from '../lsp/lspClient';
import { failureOfRequest, refused } from '../common/failure';
import type { StatusStore } from '../status/statusStore';
import { firstChangedLine } from './firstChangedLine';
import { findKind, objectName, objectPath, objectText, SHOW_RECOVERY, tabName } from './objectText';

const reveal = 'Reveal values';

const OPENING = 'Opening the stored object…';

type ObjectRequest = WithHandle<OpenObjectParams>;

/** What an open document shows, and how it was asked for. */
interface Shown {
  readonly uri: Uri;
  readonly object: OpenedObject;
  readonly params: ObjectRequest;
  /** The document shows `managedFields`. */
  readonly isWhole?: boolean;
}

/**
 * Read-only documents of stored objects. A text is kept as long as its document is open. A document
 * with masked values has a code lens that reveals them.
 */
export class ObjectDocuments implements TextDocumentContentProvider, CodeLensProvider {
  private readonly changed = new EventEmitter<Uri>();
  readonly onDidChange = this.changed.event;
  private readonly lensesChanged = new EventEmitter<void>();
  readonly onDidChangeCodeLenses = this.lensesChanged.event;
  private readonly shown = new Map<string, Shown>();
  /** By URI, for the documents that offer a history. */
  private readonly subjects = new Map<string, WithHandle<HistorySubject>>();
  /** By URI, for those of them that show a Kubernetes object. */
  private readonly recoveries = new Map<string, WithHandle<RecoverySubject>>();
  /** By URI, also for the documents that were opened by name. */
  private readonly linked = new Map<string, WithHandle<Pick<OpenedObject, 'links'>>>();
  /** By URI, both sides of the diff that a document belongs to. */
  private readonly diffs = new Map<string, readonly Shown[]>();
  private readonly subscriptions;

  constructor(
    private readonly lsp: LspCaller,
    private readonly store: Pick<StatusStore, 'status'>,
  ) {
    this.subscriptions = [
      this.changed,
      this.lensesChanged,
      workspace.registerTextDocumentContentProvider(objectScheme, this),
      languages.registerCodeLensProvider({ scheme: objectScheme }, this),
      workspace.onDidCloseTextDocument(({ uri }) => {
        this.shown.delete(uri.toString());
        this.subjects.delete(uri.toString());
        this.recoveries.delete(uri.toString());
        this.linked.delete(uri.toString());
        this.diffs.delete(uri.toString());
      }),
      window.onDidChangeActiveTextEditor(() => this.noteMasked()),
    ];
  }

  private noteMasked(): void {
    const isMasked = this.named(undefined)?.object.masked === true;
    void vscodeCommands.executeCommand('setContext', isMaskedContext, isMasked);
  }

  provideTextDocumentContent(uri: Uri): string | Promise<string> {
    const address = addressIn(uri.query);
    if (address !== undefined) {
      return this.namedText(uri, { ...address, handle: takeHandle(this.store.status) });
    }

    const shown = this.shown.get(uri.toString());
    if (shown !== undefined) return shownText(shown);
    return '# This object was read in an earlier session. Open it again from the list.\n';
  }

  private namedText(uri: Uri, address: WithHandle<ObjectAddress>): Promise<string> {
    return whileBusy(OPENING, () => this.lsp.request('etcdList/openNamedObject', address)).then(
      (object) => {
        this.offerLenses(uri, object, { ...address, revision: '' });
        return objectText(object);
      },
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

  /** Reads again the documents that were opened by name on the connected cluster. */
  rereadNamed(): void {
    const { name, source } = takeHandle(this.store.status);
    for (const { uri } of workspace.textDocuments) {
      const address = uri.scheme === objectScheme ? addressIn(uri.query) : undefined;
      if (address && source && isStoredIn(address, name, source)) this.changed.fire(uri);
    }
  }

  provideCodeLenses({ uri }: { readonly uri: Uri }): CodeLens[] {
    const shown = this.shown.get(uri.toString());
    const lens = (title: string, command: string, ...more: string[]): CodeLens =>
      new CodeLens(new Range(0, 0, 0, 0), { title, command, arguments: [uri.toString(), ...more] });
    const history = this.subjects.has(uri.toString())
      ? [lens('Show history', commands.showHistory)]
      : [];
    if (this.recoveries.has(uri.toString())) {
      history.push(lens(SHOW_RECOVERY, commands.showRecovery));
    }

    const links = this.queriesOf(uri.toString()).map(({ name }) =>
      lens(linkTitles[name], commands.followLink, name),
    );
    if (!shown) return [...links, ...history];

    const { object, isWhole } = shown;
    const managed = isWhole ? 'Hide managedFields' : 'Show managedFields';
    return [
      ...(object.masked ? [lens(reveal, commands.revealValues)] : []),
      ...links,
      ...(object.wholeText === undefined ? [] : [lens(managed, commands.toggleManagedFields)]),
      ...history,
    ];
  }

  private queriesOf(document: string): { name: LinkName; query: ListQuery }[] {
    const links = this.linked.get(document)?.links;
    return (Object.keys(linkTitles) as LinkName[]).flatMap((name) => {
      const link = links?.[name];
      return link && 'query' in link ? [{ name, query: link.query }] : [];
    });
  }

  /** The query of a lens, for the connection that read the object. */
  linkedQuery(argument: unknown, name: unknown): WithHandle<{ query: ListQuery }> {
    const document = documentName(argument);
    const link = this.queriesOf(document).find((each) => each.name === name);
    const handle = this.linked.get(document)?.handle;
    if (!link || !handle) throw refused('Open an object from a list first.');
    return { query: link.query, handle };
  }

  private offerLenses(
    uri: Uri,
    object: OpenedObject,
    { resource, revision, handle }: Pick<ObjectRequest, 'resource' | 'revision' | 'handle'>,
  ): void {
    const { historyKey: key, links } = object;
    if (links) this.linked.set(uri.toString(), { links, handle });
    if (key === undefined) return;

    this.subjects.set(uri.toString(), { resource, key, handle });
    if (findKind(object.text)) {
      this.recoveries.set(uri.toString(), toRecovery({ key, revision, handle }, object));
    }
  }

  recoverySubject(argument: unknown): WithHandle<RecoverySubject> {
    const subject = this.recoveries.get(documentName(argument));
    if (subject === undefined) throw refused('Open an object of an etcd or a snapshot first.');
    return subject;
  }

  /** The state that opening the row would show. */
  async recoveryOfRow(
    params: ObjectRequest,
    token: CancellationToken,
  ): Promise<WithHandle<RecoverySubject>> {
    return toRecovery(params, await this.read(params, token));
  }

  historySubject(argument: unknown): WithHandle<HistorySubject> {
    const subject = this.subjects.get(documentName(argument));
    if (subject === undefined) {
      throw refused('Open an object of an etcd or a snapshot first: a context has no history.');
    }

    return subject;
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
    return this.shown.get(documentName(argument));
  }

  /** Reveals the values of the document that a lens names, or else of the active one. In a diff, it reveals both sides. */
  async reveal(argument: unknown): Promise<void> {
    const shown = this.named(argument);
    if (shown?.object.masked !== true) {
      throw refused('Open a Secret from a list first.');
    }

    for (const side of this.diffs.get(shown.uri.toString()) ?? [shown]) await this.revealed(side);
  }

  /** Shows the object beside the panel, which stays visible; nothing once the token is cancelled. */
  async open(params: ObjectRequest, token: CancellationToken): Promise<void> {
    const object = await this.read(params, token);
    if (isCancelled(token)) return;

    const shown = this.keep(object, params, object.found?.isWhole);
    const { uri } = shown;
    try {
      const document = await workspace.openTextDocument(uri);
      if (isCancelled(token)) return;

      await window.showTextDocument(document, {
        viewColumn: ViewColumn.Beside,
        preview: true,
        ...atFoundField(shown),
      });
    } catch (error) {
      this.shown.delete(uri.toString());
      throw error;
    }

    if (object.masked) void this.offerToReveal(objectName(object.title), [shown]);
  }

  /** Shows two revisions in the diff editor, the older one first. Rejects if one is compacted. */
  async compare(
    params: ObjectRequest,
    revisions: readonly [string, string],
    token: CancellationToken,
  ): Promise<void> {
    const read = await Promise.all(
      revisions.map(async (revision) => {
        const exact = { ...params, revision, needsRevision: true };
        return [await this.read(exact, token), exact] as const;
      }),
    );
    if (isCancelled(token)) return;

    // If only managedFields differ, they are the change.
    const isWhole =
      new Set(read.map(([{ text }]) => text.replace(/^ {2}resourceVersion: .*$/m, ''))).size === 1;
    const sides = read.map(([object, exact]) => this.keep(object, exact, isWhole));
    await this.showSides(sides, { viewColumn: ViewColumn.Beside, preview: true });
  }

  /** Shows the texts that came with the change, which outlast a compaction. */
  async showChange(
    change: Change,
    { resource, handle }: WithHandle<HistorySubject>,
  ): Promise<void> {
    const { texts, keyHex: key } = change;
    const title = `${change.key.split('/').slice(-2).join('/')}.yaml`;
    const warning =
      change.type === 'deleted'
        ? `The last state before its deletion at revision ${change.revision}.`
        : '';
    const sides = (['before', 'after'] as const).flatMap((side) => {
      // This is a revision of etcd, which can be higher than the object's resourceVersion.
      const revision = change[side];
      if (revision === undefined || !texts?.[side]) return [];

      const object = { title, text: texts[side], warning, masked: texts.masked };
      const params = { key, revision, resource, reveal: false, needsRevision: true, handle };
      return [this.keep({ ...object, historyKey: key }, params)];
    });
    if (sides.length === 0) {
      throw refused(`The object of revision ${change.revision} is compacted or unreadable.`);
    }

    await this.showSides(sides, { preview: true, preserveFocus: true });
  }

  /** Shows two states in the diff editor, and a single one as a document. */
  private async showSides(
    sides: readonly Shown[],
    options: TextDocumentShowOptions,
  ): Promise<void> {
    for (const { uri } of sides) this.diffs.set(uri.toString(), sides);
    const [first] = sides;
    const name = tabName(first?.object.title ?? '');
    const revisions = sides.map(({ params }) => params.revision).join(' ↔ ');
    const title = `${name} (${cellText(first?.params.handle.name ?? '')}, revision ${revisions})`;
    const [left, right] = sides.map(({ uri }) => uri);
    const [before = '', after = ''] = sides.map(shownText);
    const line = firstChangedLine(before, after);
    const atChange =
      line === undefined ? options : { ...options, selection: new Range(line, 0, line, 0) };
    if (right) await vscodeCommands.executeCommand('vscode.diff', left, right, title, atChange);
    else await vscodeCommands.executeCommand('vscode.open', left, options, title);
    if (sides.some((side) => side.object.masked)) void this.offerToReveal(name, sides);
  }

  private keep(object: OpenedObject, params: ObjectRequest, isWhole = false): Shown {
    // Keeps the URI distinct from documents restored from an earlier session.
    const query = randomUUID();
    const path = objectPath(object.title, params.handle.name);
    const uri = Uri.from({ scheme: objectScheme, path, query });
    const shown = { uri, object, params, isWhole };
    this.shown.set(uri.toString(), shown);
    this.offerLenses(uri, object, params);
    return shown;
  }

  /** Reads an object through the language server, with no timeout of its own. */
  private read(params: ObjectRequest, token?: CancellationToken): Promise<OpenedObject> {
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
      void showWithRemedy(failureOfRequest(error));
    }
  }

  /** Shows the masked values. Does nothing if the document is closed or already shows them. */
  private async revealed({ uri, params }: Shown): Promise<void> {
    const name = uri.toString();
    const isMasked = (): boolean => this.shown.get(name)?.object.masked === true;
    if (!isMasked()) return;

    const again = { ...params, reveal: true };
    const open = await this.read(again);
    if (!isMasked()) return;

    const isWhole = this.shown.get(name)?.isWhole ?? false;
    this.shown.set(name, { uri, object: open, params: again, isWhole });
    this.noteMasked();
    this.changed.fire(uri);
    this.lensesChanged.fire();
  }
}

function toRecovery(
  { key, revision, handle }: Pick<ObjectRequest, 'key' | 'revision' | 'handle'>,
  { isCompacted }: OpenedObject,
): WithHandle<RecoverySubject> {
  // For a compacted revision the document shows the latest state, which revision 0 stands for.
  return { key, revision: isCompacted ? 0 : Number(revision), handle };
}

function shownText({ object, params, isWhole }: Shown): string {
  const text = isWhole ? (object.wholeText ?? object.text) : object.text;
  return objectText({ ...object, text }, params.reveal);
}

/** Puts the cursor on the field that a search found. Our comments move the object down. */
function atFoundField(shown: Shown): TextDocumentShowOptions {
  const { found } = shown.object;
  if (found === undefined) return {};

  const comments = shownText(shown)
    .split('\n')
    .findIndex((line) => !line.startsWith('#'));
  const line = comments + found.line;
  return { selection: new Range(line, 0, line, 0) };
}

/** The URI that a lens passes, or else that of the active editor. */
function documentName(argument: unknown): string {
  if (typeof argument === 'string') return argument;
  return window.activeTextEditor?.document.uri.toString() ?? '';
}

/** Whether the work was cancelled. A function, so that TypeScript does not narrow the value across an `await`. */
function isCancelled({ isCancellationRequested }: CancellationToken): boolean {
  return isCancellationRequested;
}
