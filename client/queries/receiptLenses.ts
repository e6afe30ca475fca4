/** A lens with the cost of each query's last run. */
import { CodeLens, EventEmitter, languages, Range } from 'vscode';
import type { CodeLensProvider, Disposable, TextDocument } from 'vscode';
import { queryDocuments } from '#protocol/names';
import type { LspCaller } from '../lsp/lspClient';
import type { LastRuns } from './lastRuns';
import type { EditorQueryFile } from './place';
import { receiptText } from './receiptText';

type Versioned = Pick<TextDocument, 'uri' | 'version'>;

export class ReceiptLenses implements CodeLensProvider {
  private readonly changed = new EventEmitter<void>();
  readonly onDidChangeCodeLenses = this.changed.event;
  private readonly subscriptions: readonly { dispose(): unknown }[];

  constructor(
    private readonly lsp: LspCaller,
    private readonly runs: LastRuns,
  ) {
    this.subscriptions = [this.changed, runs.changed.on(() => this.changed.fire())];
  }

  register(): Disposable {
    return languages.registerCodeLensProvider(queryDocuments, this);
  }

  async provideCodeLenses(document: Versioned): Promise<CodeLens[]> {
    const uri = document.uri.toString();
    if (!this.runs.has(uri)) return [];

    const answer = await this.lsp.request('etcdList/queries', { uri });
    return answer?.version === document.version ? this.lensesOf({ ...answer, uri }) : [];
  }

  dispose(): void {
    for (const each of this.subscriptions) each.dispose();
  }

  private lensesOf(file: EditorQueryFile): CodeLens[] {
    return file.queries.flatMap(({ anchor }, index) => {
      const run = this.runs.of({ file, index });
      if (!run) return [];

      // VS Code would draw an icon for `$(x)`.
      const title = receiptText(run, Date.now()).replaceAll('$(', '$ (');
      const { line } = anchor.start;
      return [new CodeLens(new Range(line, 0, line, 0), { title, command: '' })];
    });
  }
}
