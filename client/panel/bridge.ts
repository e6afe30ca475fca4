/** Answers the page's requests over the language server and VS Code, and tells it what changes. */
import type { CancellationToken } from 'vscode';
import 'vscode-jsonrpc/node';
import type { ConnectionHandle } from '#protocol/messages/handle';
import { ADVICE_PAGES } from '#protocol/wording/errorAdvice';
import type { Failure } from '#protocol/messages/errors';
import type { EtcdCost } from '#protocol/costs/etcdCost';
import { toHistoryEntry } from '#protocol/costs/storedRun';
import type { HistoryEntry, ListDone, ListQuery } from '#protocol/model';
import type { LspRequest, SentParams } from '#protocol/messages/lsp';
import { commands, type Command } from '#protocol/names';
import type { PanelNotifications, PanelRequests } from '#protocol/messages/panel';
import {
  isMessage,
  PanelServer,
  type Message,
  type PanelHandlers,
} from '#protocol/messages/panelRpc';
import type { PanelList } from '#protocol/queries/panelList';
import { MAX_PASTE_LENGTH } from '#protocol/queries/queryFiles';
import type { QueryClient, QueryToExplain } from '#protocol/queries/queryToExplain';
import type { TokenToInspect } from '#protocol/messages/token';
import { sameQuery } from '#protocol/queries/sameQuery';
import { hasWebToken } from '#common/secrets/webTokens';
import { explainPaste, paragraphsOf } from '#diagnosis/errorLines/explainErrors';
import { explainTyped } from '#diagnosis/errorLines/explainTyped';
import { findLastRequest } from '#diagnosis/errorLines/lastRequest';
import { findLastToken } from '#diagnosis/errorLines/lastToken';
import type { Connections } from '../connections/connections';
import type { Memory } from '../common/memory';
import { disposeAll, type Subscription } from '../common/emitter';
import { tokenIn } from '../hover/candidate';
import { failureOfRequest, refused } from '../common/failure';
import type { LspClient } from '../lsp/lspClient';
import type { LastRun } from '../common/lastRun';
import type { StatusStore } from '../status/statusStore';
import { ColumnChoices } from './columnChoices';
import { History } from './history';
import { keepLastQuery, keptView, readLastQuery } from './lastQuery';
import { quoteText } from './quoteText';

const pinKey = 'etcdList.pin';

type Params<M extends keyof PanelRequests> = PanelRequests[M]['params'];

/** What only VS Code can do. */
export interface Workbench {
  /** `text` is null if the page has copied it already. */
  copy(text: string | null, what: string, difference?: string): Promise<void>;
  /** Answers whether a file was chosen and written. */
  save(params: Params<'export'>): Promise<boolean>;
  /** Appends the query to a query file that the user chooses. */
  saveQuery(text: string): Promise<void>;
  pickLabel(params: Params<'pickLabel'>): Promise<string | null>;
  showLog(): void;
  openSetting(id: string): Promise<void>;
  readonly openSection: (page: string, anchor: string) => Promise<void>;
  runCommand(command: Command | 'workbench.trust.manage'): Promise<void>;
  confirm(params: Params<'confirmUnlimited'>): Promise<boolean>;
  showNamespaceUsage(params: Params<'showNamespaceUsage'>): Promise<void>;
  showHistory(subject: Params<'showHistory'>): Promise<void>;
  showRecovery(params: Params<'showRecovery'>, token: CancellationToken): Promise<void>;
  /** Cancelling the token ends the etcd call; no editor opens after that. */
  openObject(params: Params<'openObject'>, token: CancellationToken): Promise<void>;
  /** Opens the comparison's page, which asks before it reads. */
  compare(params: Params<'compare'>): Promise<void>;
}

/** A query for the page to run, as if the user had typed it. */
export interface GivenQuery {
  readonly handle: ConnectionHandle;
  readonly query: ListQuery;
  readonly follow: boolean;
  readonly repeats?: PanelList;
  /** Back returns to the list that this one replaces. */
  readonly isLink?: true;
  readonly client?: QueryClient;
  /** Called after each run of this query in the panel, and again when its cost is inferred. */
  readonly onEnd: (ended: Pick<LastRun, 'total' | 'failure' | 'etcdCost'>) => void;
}

interface GivenRun extends GivenQuery, Pick<ListDone, 'total'> {
  readonly listId: string;
  /** The query was run again, so this run's cost must not replace the newer result. */
  isOutdated?: true;
}

export interface BridgeSetup {
  readonly lsp: LspClient;
  readonly status: StatusStore;
  readonly connections: Connections;
  /** Keeps the history, the last query and the pin of the workspace. */
  readonly memory: Memory;
  /** Keeps what is the same in all workspaces. */
  readonly everywhere: Memory;
  readonly workbench: Workbench;
  readonly log: (text: string) => void;
}

export class Bridge {
  /** Replaced each time the page loads. */
  private page: PanelServer | undefined;
  /** The ids of the page's lists that have not ended. */
  private readonly running = new Set<string>();
  private readonly history: History;
  private readonly columnChoices: ColumnChoices;
  private readonly subscriptions: readonly Subscription[];
  /** The newest notification of each kind, queued until the page is ready. */
  private readonly waiting = new Map<keyof PanelNotifications, () => void>();
  /** Whether the page knows what it starts with. */
  private ready = false;
  private given: GivenQuery | undefined;
  private givenRun?: GivenRun;
  private disposed = false;

  /** `post` sends to the page; what it cannot send is lost with the page. */
  constructor(
    private readonly setup: BridgeSetup,
    private readonly post: (message: Message) => void,
  ) {
    const { lsp, status, connections, memory } = setup;
    this.history = new History(memory, connections);
    this.columnChoices = new ColumnChoices(setup.everywhere);
    this.subscriptions = [
      status.changed.on((facts) => {
        this.page?.notify('status', facts.status);
        this.page?.notify('trusted', facts.trusted);
      }),
      lsp.listEvents.on((events) => {
        const own = events.filter(({ listId }) => this.running.has(listId));
        if (own.length > 0) this.page?.notify('listEvents', own);
      }),
      lsp.resourcesSoFar.on((soFar) => this.page?.notify('resourcesSoFar', soFar)),
      lsp.watchCachesChanged.on((caches) => this.page?.notify('watchCaches', caches)),
      connections.changed.on((sources) => this.page?.notify('connections', sources)),
      lsp.serverGone.on((gone) => this.page?.notify('serverGone', gone)),
    ];
  }

  /** Takes what the page posted, which may be anything. */
  receive(message: unknown): void {
    if (this.disposed) return;

    if (!isMessage(message)) {
      this.setup.log('Ignored an invalid message from the panel.');
      return;
    }

    if ('method' in message && message.method === 'ready') this.begin();
    this.page?.receive(message);
  }

  /** A page that is not ready starts in the query anyway. */
  focusQuery(): void {
    this.page?.notify('focusQuery', null);
  }

  inspectToken(given: TokenToInspect): void {
    this.whenReady('inspectToken', given);
  }

  /** A page that is not ready has asked for nothing yet. */
  explainAnew(): void {
    this.page?.notify('explainAnew', null);
  }

  shown(): void {
    this.page?.notify('shown', null);
  }

  showPast(entry: HistoryEntry): void {
    this.whenReady('showPast', entry);
  }

  refreshHistory(): void {
    this.page?.notify('history', this.history.entries());
  }

  runQuery(given: GivenQuery): void {
    const { handle, query, follow, repeats, isLink, client } = given;
    this.given = given;
    const optional = {
      ...(repeats && { repeats }),
      ...(isLink && { isLink }),
      ...(client && { client }),
    };
    this.whenReady('runQuery', { handle, query, follow, ...optional });
  }

  explainQuery(given: QueryToExplain): void {
    this.whenReady('explainQuery', given);
  }

  explainText(text: string): void {
    this.whenReady('explainText', { text: text.slice(0, MAX_PASTE_LENGTH) });
  }

  /** Cancels all pending requests of the page. */
  dispose(): void {
    this.disposed = true;
    this.page?.dispose();
    this.page = undefined;
    disposeAll(this.subscriptions);
  }

  /**
   * Stops the requests of the page before a reload: the new page does not know them.
   */
  private begin(): void {
    const interrupted = this.running.size > 0;
    this.page?.dispose();
    this.ready = false;
    this.page = new PanelServer(this.post, this.handlers(interrupted), failureOfRequest, (text) =>
      this.setup.log(`Couldn't reply to the panel. ${text}`),
    );
  }

  private handlers(interrupted: boolean): PanelHandlers {
    const { connections, workbench, lsp, memory } = this.setup;
    const ask =
      <M extends LspRequest>(method: M) =>
      (params: SentParams<M>, token: CancellationToken) =>
        lsp.request(method, params, token);
    const summary: PanelHandlers['summary'] = ({ row, ...params }, token) => {
      const object = { ...params, key: row.key, reveal: false, summaryOnly: true };
      return lsp.request('etcdList/openObject', object, token);
    };

    return {
      ready: () => this.start(interrupted),
      connect: ({ source, root, asksForKeys }) =>
        asksForKeys ? connections.openWithKeys(source.id) : connections.open(source, root),
      chooseConnection: () => workbench.runCommand(commands.connect).then(nothing),
      openSnapshot: () => workbench.runCommand(commands.openSnapshot).then(nothing),
      addConnection: () => connections.add(),
      disconnect: () => connections.disconnect(),
      resources: ask('etcdList/resources'),
      keyLevel: ask('etcdList/keyLevel'),
      namespaces: ask('etcdList/namespaces'),
      check: ask('etcdList/check'),
      checkMatches: ask('etcdList/checkMatches'),
      completeSelector: ask('etcdList/completeSelector'),
      keepQuery: (kept) => keepLastQuery(memory, kept).then(nothing),
      keepPin: async ({ pin }) => {
        await memory.update(pinKey, pin);
        return null;
      },
      keepView: ({ listId, view }) =>
        this.record((history) => history.update(listId, { view: keptView(view) })).then(nothing),
      pastedRequest: ask('etcdList/pastedRequest'),
      examineText: ({ text }) => {
        const paste = explainPaste(text);
        return Promise.resolve({
          errors: paragraphsOf(paste),
          typedErrors: paragraphsOf(explainTyped(text, paste)),
          quote: quoteText(text),
          mayHaveToken: tokenIn(text),
          lastToken: hasWebToken(text) ? undefined : findLastToken(text),
          lastRequest: findLastRequest(text),
        });
      },
      openPage: async ({ command }) => {
        if ([...ADVICE_PAGES.values()].includes(command)) await workbench.runCommand(command);
        return null;
      },
      measure: ask('etcdList/measure'),
      explain: ask('etcdList/explainList'),
      list: (params, token) => this.list(params, token),
      etcdCost: ({ listId }) => this.etcdCost(listId),
      taken: (taken) => lsp.notify('etcdList/taken', taken).then(nothing),
      watch: ask('etcdList/watch'),
      watchUpdate: ask('etcdList/watchUpdate'),
      stopWatchCache: ask('etcdList/stopWatchCache'),
      keepColumns: ({ resource, choice }) =>
        this.columnChoices.keep(resource, choice).then(nothing),
      pickLabel: (params) => workbench.pickLabel(params),
      commands: ask('etcdList/commands'),
      showNamespaceUsage: (params) => workbench.showNamespaceUsage(params).then(nothing),
      showHistory: (subject) => workbench.showHistory(subject).then(nothing),
      showRecovery: (params, token) => workbench.showRecovery(params, token).then(nothing),
      openObject: (params, token) => workbench.openObject(params, token).then(nothing),
      links: async (params, token) => (await summary(params, token)).links ?? {},
      summary,
      decodeToken: ask('etcdList/decodeToken'),
      encodeToken: ask('etcdList/encodeToken'),
      compare: (params) => workbench.compare(params).then(nothing),
      copy: ({ text, what, difference, written = false }) =>
        workbench.copy(written ? null : text, what, difference).then(nothing),
      export: async (params) => ({ saved: await workbench.save(params) }),
      saveQuery: ({ text }) => workbench.saveQuery(text).then(nothing),
      showLog: () => {
        workbench.showLog();
        return Promise.resolve(null);
      },
      manageTrust: () => workbench.runCommand('workbench.trust.manage').then(nothing),
      openSetting: ({ id }) => workbench.openSetting(id).then(nothing),
      openCheaperGuide: () =>
        workbench.openSection('explain.md', 'make-a-list-cheaper').then(nothing),
      confirmUnlimited: async (params) => ({ yes: await workbench.confirm(params) }),
    };
  }

  private start(interrupted: boolean): Promise<PanelRequests['ready']['result']> {
    const { status, connections, lsp } = this.setup;

    // The answer is posted before this.
    setImmediate(() => this.sendWaiting());
    return Promise.resolve({
      status: status.status,
      trusted: status.current.trusted,
      connections: connections.sources(),
      formerNames: connections.formerNames(),
      history: this.history.entries(),
      interrupted,
      watchCaches: lsp.watchCaches,
      columnChoices: this.columnChoices.all(),
      keptQuery: readLastQuery(this.setup.memory),
      keptPin: this.setup.memory.get(pinKey),
    });
  }

  private whenReady<N extends keyof PanelNotifications>(
    method: N,
    params: PanelNotifications[N],
  ): void {
    const send = (): void => this.page?.notify(method, params);
    if (this.ready) send();
    else this.waiting.set(method, send);
  }

  private sendWaiting(): void {
    this.ready = true;
    const waiting = [...this.waiting.values()];
    this.waiting.clear();
    for (const send of waiting) send();
  }

  /** Runs a list for the page. If a command opened this query, calls that command's `onEnd` too. */
  private async list(params: Params<'list'>, token: CancellationToken): Promise<ListDone> {
    const { given, givenRun } = this;
    if (givenRun && runsGivenQuery(givenRun, params)) givenRun.isOutdated = true;
    const onEnd = given && runsGivenQuery(given, params) ? given.onEnd : undefined;
    if (this.running.has(params.listId)) throw refused('This list is already running.');

    this.running.add(params.listId);
    try {
      const done = await this.setup.lsp.request('etcdList/list', params, token);
      void this.record((history) => history.add(toHistoryEntry(done)));
      const { total, failure } = done;
      onEnd?.({ total, ...(failure && { failure }) });
      if (given && onEnd) this.givenRun = { ...given, listId: params.listId, total };
      return done;
    } catch (error) {
      onEnd?.({ failure: failureOfRequest(error) });
      throw error;
    } finally {
      this.running.delete(params.listId);
    }
  }

  private async etcdCost(listId: string): Promise<EtcdCost> {
    const run = this.givenRun;
    const etcdCost = await this.setup.lsp.request('etcdList/etcdCost', { listId });
    void this.record((history) => history.update(listId, { etcdCost }));
    if (run?.listId === listId && !run.isOutdated) run.onEnd({ total: run.total, etcdCost });
    return etcdCost;
  }

  /** Changes the history, and shows it. */
  private async record(change: (history: History) => Promise<void>): Promise<void> {
    try {
      await change(this.history);
      this.refreshHistory();
    } catch (error) {
      const { sentence }: Failure = failureOfRequest(error);
      this.setup.log(`Couldn't save the run to history. ${sentence}`);
    }
  }
}

const nothing = (): null => null;

/** Whether a list request runs the given query. A later page or another connection does not count. */
function runsGivenQuery(
  given: GivenQuery,
  { handle, query, follow, more }: Params<'list'>,
): boolean {
  if (more || handle.number !== given.handle.number) return false;
  return given.follow === follow && sameQuery(given.query, query);
}
