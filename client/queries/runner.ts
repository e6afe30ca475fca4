/** Runs queries of files: in the panel, with results beside, all in order. */
import type { AbstractCancellationTokenSource } from 'vscode-jsonrpc';
import { plainText } from '#common/text/escape';
import { isStillOpen, takeHandle, type WithHandle } from '#protocol/messages/handle';
import type { FileRequest } from '#protocol/queries/queryFiles';
import { queryText } from '#protocol/wording/queryText';
import type { Shown } from '../common/notices';
import type { GivenQuery } from '../panel/bridge';
import { askForHandle, type EditorAccess } from '../status/access';
import { continuedAlone, type ContinuedOutcome } from './continued';
import type { LastRuns } from './lastRuns';
import type { Lists } from './lists';
import type { NamedContexts } from './namedContexts';
import {
  runnable,
  type ChosenQuery,
  type EditorQueryFile,
  type QueryFiles,
  type Runnable,
} from './place';
import type { ResultDocuments, ResultPage } from '../results/resultDocuments';
import type { RunMarks } from './runMarks';
import { runWarnings } from './runWarnings';
import { Sheet, type RunFailure, type SheetParts } from './sheet';

export interface RunnerParts extends Pick<SheetParts, 'now'> {
  readonly access: EditorAccess;
  readonly contexts: Pick<NamedContexts, 'toOpen' | 'open' | 'require'>;
  readonly files: Pick<QueryFiles, 'current'>;
  readonly lists: Lists;
  readonly runs: LastRuns;
  readonly documents: Pick<ResultDocuments, 'open' | 'clear'>;
  readonly marks: Pick<RunMarks, 'clear' | 'mark'>;
  readonly panel: { runQuery(given: GivenQuery): void };
  /** Shows that something runs, with a way to stop it. */
  readonly progress: (title: string, work: (shown: Shown) => Promise<void>) => PromiseLike<void>;
  /** Notifies of what failed. */
  readonly tell: (failure: RunFailure) => void;
  /** Notifies of why the panel's rows may not be those that the query means. */
  readonly warn: (text: string) => void;
  readonly makeSource: () => AbstractCancellationTokenSource;
}

type FileJob = Pick<SheetParts, 'file' | 'handle' | 'isWholeFile'>;

export class QueryRunner {
  /** The running queries of each file; a new run cancels them. */
  private readonly running = new Map<string, AbstractCancellationTokenSource>();

  constructor(private readonly parts: RunnerParts) {}

  /** With `follow`, reads to the end even if the query asks for one page. */
  async inPanel(chosen: ChosenQuery, follow = false): Promise<void> {
    const { runs, marks, panel, now } = this.parts;
    const one = await this.connectFor(chosen);
    if (one === undefined) return;

    const { file, request, handle } = one;
    const query = continuedAlone(one, this.lastOf(file, handle));
    const { number: connection, name: connectionName } = handle;
    const { client } = file.queries[chosen.index] ?? {};
    const warnings = runWarnings(file.queries, chosen.index, connectionName);
    if (warnings.length > 0) this.parts.warn(warnings.join(' '));

    marks.clear(file);
    panel.runQuery({
      handle,
      query,
      follow: follow || request.follow,
      ...(client && { client }),
      onEnd: (ended) => {
        runs.put(one, { at: now(), connection, connectionName, ...ended });
      },
    });
  }

  async beside(chosen: ChosenQuery): Promise<void> {
    const one = await this.connectFor(chosen, () => this.dropResults(chosen.file));
    if (one === undefined) return;

    const { file, request, handle } = one;
    const outcomeOf = this.lastOf(file, handle);

    // Throw any refusal now, before a document opens.
    continuedAlone(one, outcomeOf);
    await this.onSheet(one, queryText(request.query), async (sheet) => {
      await sheet.step(chosen.index, outcomeOf);
    });
  }

  /** Tokens are taken from the results of this run. Goes on after a failure that concerns only its own query. */
  async all(given: EditorQueryFile): Promise<void> {
    const requests = given.queries.flatMap(({ request }) => request ?? []);
    const job = await this.connect(given, requests, () => this.dropResults(given));
    if (job === undefined) return;

    const { file } = job;
    const title = decodeURIComponent(file.uri).replace(/^.*[/:]/, '');
    await this.onSheet({ ...job, isWholeFile: true }, title, async (sheet) => {
      const outcomes = new Map<number, ContinuedOutcome>();
      for (const index of file.queries.keys()) {
        const outcome = await sheet.step(index, (earlier) => outcomes.get(earlier));
        if (outcome === 'endsRun') {
          sheet.notRun(index + 1);
          return;
        }

        outcomes.set(index, outcome);
      }
    });
  }

  /** Keeps the last results from passing for those of a run that is still connecting, or failed to. */
  private dropResults({ uri }: EditorQueryFile): void {
    this.running.get(uri)?.cancel();
    this.running.delete(uri);
    this.parts.documents.clear(uri);
  }

  /**
   * Returns the file as it reads on the connection. Undefined if the user did not connect.
   * `onConnecting` is called before a context is opened for the requests.
   */
  private async connect(
    file: EditorQueryFile,
    requests: readonly FileRequest[],
    onConnecting?: () => void,
  ): Promise<FileJob | undefined> {
    const { contexts, access, files, progress } = this.parts;
    const before = access.facts().status;
    const context = contexts.toOpen(requests);
    if (context !== undefined) {
      onConnecting?.();
      const title = `connecting to "${plainText(context)}"`;
      await progress(title, ({ token }) => contexts.open(context, token));
    }

    const handle = await askForHandle(access);
    if (handle === undefined) return undefined;
    return { handle, file: isStillOpen(handle, before) ? file : await files.current(file) };
  }

  private async connectFor(
    chosen: ChosenQuery,
    onConnecting?: () => void,
  ): Promise<WithHandle<Runnable> | undefined> {
    const { request } = runnable(chosen);
    const job = await this.connect(chosen.file, [request], onConnecting);
    if (job === undefined) return undefined;

    this.parts.contexts.require(request, job.handle);
    return { ...job, ...runnable({ file: job.file, index: chosen.index }) };
  }

  /** Looks up the last run of each query, for its continue token. */
  lastOf(
    file: EditorQueryFile,
    handle = takeHandle(this.parts.access.facts().status),
  ): (index: number) => ContinuedOutcome | undefined {
    return (index) => {
      const run = this.parts.runs.of({ file, index });

      // A token of one etcd means nothing to another.
      return run && run.connection !== handle.number ? 'elsewhere' : run;
    };
  }

  dispose(): void {
    for (const source of this.running.values()) source.cancel();
  }

  private async onSheet(
    job: FileJob,
    title: string,
    work: (sheet: Sheet) => Promise<void>,
  ): Promise<void> {
    const { parts } = this;
    const { uri } = job.file;
    this.running.get(uri)?.cancel();
    const source = parts.makeSource();
    this.running.set(uri, source);
    parts.marks.clear(job.file);
    const isNewest = (): boolean => this.running.get(uri) === source;
    try {
      const page = await parts.documents.open(uri, '');
      await parts.progress(title, async ({ token, report }) => {
        const asked = token.onCancellationRequested(() => source.cancel());
        const show: ResultPage['show'] = (...shown) => {
          if (isNewest()) page.show(...shown);
        };

        const sheet = new Sheet({ ...parts, ...job, show, report, token: source.token });
        await work(sheet);
        sheet.finish();

        // The results may be hidden.
        if (isNewest() && sheet.failed !== undefined) parts.tell(sheet.failed);
        asked.dispose();
      });
    } finally {
      if (isNewest()) this.running.delete(uri);
      source.dispose();
    }
  }
}
