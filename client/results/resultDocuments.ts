/** Read-only documents for results and metrics. */
import { EventEmitter, languages, Range, Uri, ViewColumn, window, workspace } from 'vscode';
import type {
  DocumentLink,
  DocumentLinkProvider,
  TextDocument,
  TextDocumentContentProvider,
} from 'vscode';
import { pages } from '#protocol/names';
import { documentLink, type QueryLink } from './queryLinks';

/** What the documents of one kind have in common. */
export interface ResultKind {
  readonly scheme: string;
  /** Appended to the file name. */
  readonly title: string;
  /** Shown when VS Code restores the document in a new session. */
  readonly gone: string;
  /** Opened to be read at once, and not while something runs. */
  readonly takesFocus: boolean;
}

export const resultPages: ResultKind = {
  scheme: 'etcd-list-results',
  title: 'results.txt',
  gone: 'These results are from an earlier session. Run the queries again.\n',
  takesFocus: false,
};

/** Each call of `show` replaces the text of the file's results. */
export interface ResultPage {
  show(text: string, links?: readonly QueryLink[]): void;
}

/** One document for each file of queries. A text is kept as long as its document is open. */
export class ResultDocuments implements TextDocumentContentProvider, DocumentLinkProvider {
  private readonly changed = new EventEmitter<Uri>();
  readonly onDidChange = this.changed.event;
  private readonly texts = new Map<string, string>();
  private readonly links = new Map<string, readonly QueryLink[]>();
  private readonly subscriptions;

  constructor(private readonly kind: ResultKind) {
    this.subscriptions = [
      this.changed,
      workspace.registerTextDocumentContentProvider(kind.scheme, this),
      languages.registerDocumentLinkProvider({ scheme: kind.scheme }, this),
      workspace.onDidCloseTextDocument(({ uri }) => {
        this.texts.delete(uri.toString());
        this.links.delete(uri.toString());
      }),
    ];
  }

  provideTextDocumentContent(uri: Uri): string {
    return this.texts.get(uri.toString()) ?? this.kind.gone;
  }

  provideDocumentLinks({ uri }: Pick<TextDocument, 'uri'>): DocumentLink[] {
    const links = this.links.get(uri.toString()) ?? [];
    const lines = this.provideTextDocumentContent(uri).split('\n', (links.at(-1)?.row ?? 0) + 1);
    return links.map((link) => documentLink(link, lines[link.row] ?? ''));
  }

  /** Opens the document beside the editor. */
  async open(file: string, text: string): Promise<ResultPage> {
    const uri = pageUri(this.kind, file);
    const key = uri.toString();
    this.set(uri, text);
    await this.show(await workspace.openTextDocument(uri));
    return {
      show: (changed, links) => {
        // Do not keep text for a document that was closed.
        if (this.texts.has(key)) this.set(uri, changed, links);
      },
    };
  }

  /** Empties a file's document, if it is open. */
  clear(file: string): void {
    const uri = pageUri(this.kind, file);
    if (this.texts.has(uri.toString())) this.set(uri, '');
  }

  dispose(): void {
    for (const subscription of this.subscriptions) subscription.dispose();
    this.texts.clear();
  }

  private set(uri: Uri, text: string, links: readonly QueryLink[] = []): void {
    const key = uri.toString();
    this.links.set(key, links);
    if (this.texts.get(key) === text) return;

    this.texts.set(key, text);
    this.changed.fire(uri);
  }

  private async show(document: TextDocument): Promise<void> {
    const { takesFocus } = this.kind;
    const shown = window.visibleTextEditors.find((editor) => editor.document === document);
    if (shown !== undefined && !takesFocus) return;

    await window.showTextDocument(document, {
      viewColumn: shown?.viewColumn ?? ViewColumn.Beside,
      preview: false,
      preserveFocus: !takesFocus,
      ...(takesFocus ? { selection: new Range(0, 0, 0, 0) } : {}),
    });
  }
}

/** The URI of the document with a query file's results. The editor's tab shows the path's last segment. */
function pageUri({ scheme, title }: ResultKind, file: string): Uri {
  const name = Uri.parse(file).path.split('/').at(-1) ?? '';
  return Uri.from({ scheme, path: `${pages.folder}/${name} ${title}`, query: file });
}
