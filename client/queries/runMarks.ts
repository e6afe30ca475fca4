/** Why the last run of a query failed, marked at it until its file changes, goes or runs again. */
import { Diagnostic, DiagnosticSeverity, languages, Range, Uri, workspace } from 'vscode';
import type { DiagnosticCollection } from 'vscode';
import type { Failure } from '#protocol/messages/errors';
import type { TextRange } from '#protocol/model';
import type { ChosenQuery, EditorQueryFile } from './place';

const source = 'etcd LIST';

export class RunMarks {
  private readonly collection: DiagnosticCollection;
  private readonly subscriptions: readonly { dispose(): unknown }[];

  constructor() {
    this.collection = languages.createDiagnosticCollection('etcd LIST runs');

    // The document of a file that was moved or deleted may stay open. Only deletions are watched.
    const watcher = workspace.createFileSystemWatcher('**', true, true);
    this.subscriptions = [
      this.collection,
      watcher,
      watcher.onDidDelete((uri) => this.clearBelow(uri)),
      workspace.onDidChangeTextDocument(({ document, contentChanges }) => {
        if (contentChanges.length > 0) this.collection.delete(document.uri);
      }),
      workspace.onDidCloseTextDocument(({ uri }) => this.collection.delete(uri)),
    ];
  }

  clear({ uri }: Pick<EditorQueryFile, 'uri'>): void {
    this.collection.delete(Uri.parse(uri));
  }

  /** Clears the marks of a file, or of all files in a folder. */
  private clearBelow(gone: Uri): void {
    for (const { uri } of workspace.textDocuments) {
      if (`${uri.toString()}/`.startsWith(`${gone.toString()}/`)) this.collection.delete(uri);
    }
  }

  /** Does nothing when the file has changed since it was read. */
  mark({ file, index }: ChosenQuery, { sentence }: Failure): void {
    const { uri, version, queries } = file;
    const query = queries[index];
    const document = workspace.textDocuments.find((each) => each.uri.toString() === uri);
    if (query === undefined || document?.version !== version) return;

    const found = new Diagnostic(markRangeOf(query.anchor), sentence, DiagnosticSeverity.Error);
    found.source = source;
    found.code = 'run';
    this.collection.set(document.uri, [...(this.collection.get(document.uri) ?? []), found]);
  }

  dispose(): void {
    for (const each of this.subscriptions) each.dispose();
  }
}

export function markRangeOf({ start, end }: TextRange): Range {
  return new Range(start.line, start.character, end.line, end.character);
}
