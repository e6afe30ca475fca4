/** Commands for query files. */
import { CancellationTokenSource, window, workspace } from 'vscode';
import { takeHandle } from '#protocol/messages/handle';
import { formDifference } from '#protocol/queries/copyForms';
import type { RunInFile } from '#protocol/queries/queryToExplain';
import type { LargeReads } from '../common/largeReads';
import { showProgress, showWarning } from '../common/notices';
import { showWithRemedy } from '../common/remedies';
import { copyToClipboard } from '../common/statusMessage';
import type { WaysComparison } from '../reports/compare/comparison';
import type { Connections } from '../connections/connections';
import type { LspClient } from '../lsp/lspClient';
import type { ListPanel } from '../panel/listPanel';
import type { StatusStore } from '../status/statusStore';
import { chooseForm } from './choices';
import { continuedAlone } from './continued';
import { copyForms, copyText, type CopyForm } from './copies';
import { editorAccess } from '../status/editorAccess';
import { LastRuns } from './lastRuns';
import { Lists } from './lists';
import { refused } from '../common/failure';
import { NamedContexts } from './namedContexts';
import { CHANGED, QueryFiles, runnable, type ChosenQuery, type Cursor } from './place';
import { ReceiptLenses } from './receiptLenses';
import { ResultDocuments, resultPages } from '../results/resultDocuments';
import { RunMarks } from './runMarks';
import { QueryRunner } from './runner';

export interface QueriesSetup {
  readonly lsp: LspClient;
  readonly status: StatusStore;
  readonly connections: Pick<Connections, 'ensureOpen' | 'isOpen'>;
  readonly panel: Pick<ListPanel, 'runQuery' | 'explainQuery'>;
  readonly comparison: Pick<WaysComparison, 'run'>;
  readonly largeReads: LargeReads;
}

/** What the commands of query files do. */
export class Queries {
  private readonly runs = new LastRuns();
  private readonly files: QueryFiles;
  private readonly runner: QueryRunner;
  private readonly subscriptions: readonly { dispose(): unknown }[];

  private readonly contexts: NamedContexts;

  constructor(private readonly setup: QueriesSetup) {
    const { lsp, status, connections, panel } = setup;
    this.contexts = new NamedContexts(connections);
    const [documents, marks] = [new ResultDocuments(resultPages), new RunMarks()];
    const lenses = new ReceiptLenses(lsp, this.runs);
    this.files = new QueryFiles(lsp, cursor);
    this.runner = new QueryRunner({
      lists: new Lists(lsp, (read) => setup.largeReads.confirm(read)),
      runs: this.runs,
      files: this.files,
      contexts: this.contexts,
      documents,
      marks,
      panel,
      tell: (failure) => void showWithRemedy(failure),
      warn: (text) => void showWarning(text),
      progress: (title, work) => showProgress(`etcd LIST: ${title}`, work),
      access: editorAccess(status),
      makeSource: () => new CancellationTokenSource(),
      now: Date.now,
    });
    const renames = workspace.onDidRenameFiles(({ files }) => {
      for (const { oldUri, newUri } of files) {
        this.runs.rename(oldUri.toString(), newUri.toString());
      }
    });
    this.subscriptions = [this.runner, lenses, lenses.register(), documents, marks, renames];
  }

  /** `argument` comes from a lens. Any other value means the query at the cursor. */
  async run(argument: unknown, follow = false): Promise<void> {
    await this.runner.inPanel(await this.files.chosen(argument), follow);
  }

  async runBeside(argument: unknown): Promise<void> {
    await this.runner.beside(await this.files.chosen(argument));
  }

  async runAll(argument: unknown): Promise<void> {
    await this.runner.all(await this.files.file(argument));
  }

  /** Needs no connection, and no trust: nothing is read but the query. */
  async explain(argument: unknown): Promise<void> {
    const { file, index } = await this.files.chosen(argument);
    const { uri, version } = file;
    const explained = await this.setup.lsp.request('etcdList/explain', { uri, version, index });
    if (explained === null) throw refused(CHANGED);

    const lastRun = this.runToExplain({ file, index });
    this.setup.panel.explainQuery({ ...explained, ...(lastRun && { lastRun }) });
  }

  /** A query's last run on the open connection, if that shows what its list costs. */
  private runToExplain(chosen: ChosenQuery): RunInFile | undefined {
    const request = chosen.file.queries[chosen.index]?.request;

    // A list that begins at a token shows only the rest of its range.
    if (!request || request.continueOf !== null || request.query.continueToken !== '') {
      return undefined;
    }

    const { connection, total, etcdCost, failure } = this.runs.of(chosen) ?? {};
    const open = takeHandle(this.setup.status.status).number;
    if (open === null || connection !== open || !total || failure) return undefined;
    return { connectionNumber: open, total, etcdCost };
  }

  async compare(argument: unknown): Promise<void> {
    const one = runnable(await this.files.chosen(argument));
    if (one.request.context !== undefined) {
      throw refused('Compare reads etcd, but this query names a context. Remove --context.');
    }

    const query = continuedAlone(one, this.runner.lastOf(one.file));
    await this.setup.comparison.run(query, one.request.follow);
  }

  /** Without a form the user is asked for it. */
  async copy(argument: unknown, form?: CopyForm): Promise<void> {
    const handle = takeHandle(this.setup.status.status);
    const one = runnable(await this.files.chosen(argument));
    const query = continuedAlone(one, this.runner.lastOf(one.file, handle));
    const chosen = form ?? (await chooseForm());
    if (chosen === undefined) return;

    // A connection may have opened while the user chose, and it can change the query's namespace.
    if (form === undefined && handle.number === null) return this.copy(argument, chosen);

    // These commands address the open connection.
    if (chosen === 'etcdctl' || chosen === 'etcdList') this.contexts.require(one.request, handle);
    const text = await copyText(this.setup.lsp, query, one.request, chosen, handle);
    const difference = formDifference(chosen, query, one.request.follow);
    await copyToClipboard(text, `query as ${copyForms[chosen]}`, difference);
  }

  dispose(): void {
    for (const each of this.subscriptions) each.dispose();
  }
}

function cursor(): Cursor | undefined {
  const editor = window.activeTextEditor;
  if (!editor) return undefined;
  return { uri: editor.document.uri.toString(), line: editor.selection.active.line };
}
