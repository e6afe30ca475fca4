/** Runs queries of files: in the panel, with results beside, all in order. */
import type { AbstractCancellationTokenSource } from 'vscode-jsonrpc';
import type { FileRequest } from '#protocol/queryFiles';
import { queryText } from '#protocol/queryText';
import type { Shown } from '../common/notices';
import type { GivenQuery } from '../panel/bridge';
import { canRun, type EditorAccess } from './access';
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
import type { ResultDocuments } from './resultDocuments';
import type { RunMarks } from './runMarks';
import { Sheet, type SheetParts } from './sheet';

export interface RunnerParts extends Pick<SheetParts, 'connection' | 'now'> {
  readonly access: EditorAccess;
  readonly contexts: Pick<NamedContexts, 'open' | 'require'>;
  readonly files: Pick<QueryFiles, 'current'>;
  readonly lists: Lists;
  readonly runs: LastRuns;
  readonly documents: Pick<ResultDocuments, 'open'>;
  readonly marks: Pick<RunMarks, 'clear' | 'mark'>;
  readonly panel: { runQuery(given: GivenQuery): void };
  /** Shows that something runs, with a way to stop it. */
  readonly progress: (title: string, work: (shown: Shown) => Promise<void>) => PromiseLike<void>;
  /** Notifies of what failed. */
  readonly tell: (sentence: string) => void;
  readonly makeSource: () => AbstractCancellationTokenSource;
}

export class QueryRunner {
  /** The running queries of each file; a new run cancels them. */
  private readonly running = new Map<string, AbstractCancellationTokenSource>();

  constructor(private readonly parts: RunnerParts) {}

  /** With `follow`, reads to the end even if the query asks for one page. */
  async inPanel(chosen: ChosenQuery, follow = false): Promise<void> {
    const { runs, marks, panel, now } = this.parts;
    const one = await this.connectFor(chosen);
    if (one === undefined) return;
    const { file, request } = one;
    const query = continuedAlone(one, this.lastOf(file));
    const { number: connection, name: connectionName } = this.parts.connection();
    marks.clear(file);
    panel.runQuery({
      query,
      follow: follow || request.follow,
      onEnd: (ended) => {
        // The user can switch to another connection, and run the query again in the panel.
        if (this.parts.connection().number !== connection) return;
        runs.put(file.uri, request, { at: now(), connection, connectionName, ...ended });
      },
    });
  }

  async beside(chosen: ChosenQuery): Promise<void> {
    const one = await this.connectFor(chosen);
    if (one === undefined) return;
    const { file, request } = one;
    const outcomeOf = this.lastOf(file);
    // Throw any refusal now, before a document opens.
    continuedAlone(one, outcomeOf);
    await this.onSheet(file, queryText(request.query), async (sheet) => {
      await sheet.step(chosen.index, outcomeOf);
    });
  }

  /** Tokens are taken from the results of this run. Stops at the first query that fails. */
  async all(given: EditorQueryFile): Promise<void> {
    const requests = given.queries.flatMap(({ request }) => request ?? []);
    const file = await this.connect(given, requests);
    if (file === undefined) return;
    await this.onSheet(file, `${file.queries.length} queries`, async (sheet) => {
      const outcomes = new Map<number, ContinuedOutcome>();
      for (const index of file.queries.keys()) {
        const outcome = await sheet.step(index, (earlier) =>
          this.onThisConnection(outcomes.get(earlier)),
        );
        if (outcome === 'failed') {
          sheet.notRun(index + 1);
          return;
        }
        outcomes.set(index, outcome);
      }
    });
  }

  /** Returns the file as it reads on the connection. Undefined if the user did not connect. */
  private async connect(
    file: EditorQueryFile,
    requests: readonly FileRequest[],
  ): Promise<EditorQueryFile | undefined> {
    const { contexts, access, connection, files } = this.parts;
    const before = connection().number;
    await contexts.open(requests);
    if (!(await canRun(access))) return undefined;
    return connection().number === before ? file : files.current(file);
  }

  private async connectFor(chosen: ChosenQuery): Promise<Runnable | undefined> {
    const file = await this.connect(chosen.file, [runnable(chosen).request]);
    return file && runnable({ file, index: chosen.index });
  }

  /** Looks up the last run of each query, for its continue token. */
  lastOf({ uri, queries }: EditorQueryFile): (index: number) => ContinuedOutcome | undefined {
    return (index) => {
      const request = queries[index]?.request;
      return this.onThisConnection(request ? this.parts.runs.of(uri, request) : undefined);
    };
  }

  /** A token of one etcd means nothing to another. */
  private onThisConnection(outcome: ContinuedOutcome | undefined): ContinuedOutcome | undefined {
    if (typeof outcome !== 'object') return outcome;
    return outcome.connection === this.parts.connection().number ? outcome : 'elsewhere';
  }

  dispose(): void {
    for (const source of this.running.values()) source.cancel();
  }

  private async onSheet(
    file: EditorQueryFile,
    title: string,
    work: (sheet: Sheet) => Promise<void>,
  ): Promise<void> {
    const { parts } = this;
    const { uri } = file;
    this.running.get(uri)?.cancel();
    const source = parts.makeSource();
    this.running.set(uri, source);
    parts.marks.clear(file);
    const isNewest = (): boolean => this.running.get(uri) === source;
    try {
      const page = await parts.documents.open(uri, '');
      await parts.progress(title, async ({ token, report }) => {
        const asked = token.onCancellationRequested(() => source.cancel());
        const show = (text: string): void => {
          if (isNewest()) page.show(text);
        };
        const sheet = new Sheet({ ...parts, file, show, report, token: source.token });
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
