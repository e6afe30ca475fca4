/** The language server as the rest of the extension host sees it: started at the first request. */
import type { CancellationToken } from 'vscode';
import type { after as systemAfter } from '#common/time/clock';
import { FailureError, type Failure, serverEnded } from '#protocol/messages/errors';
import type {
  ClientNotification,
  ClientNotifications,
  LspNotification,
  LspNotifications,
  LspRequest,
  LspRequests,
  SentParams,
} from '#protocol/messages/lsp';
import type { ConfirmRead } from '#protocol/queries/unlimited';
import { Emitter } from '../common/emitter';
import { failureOfRequest } from '../common/failure';
import type { RestartPolicy } from './restartPolicy';
import type { ServerHooks, ServerLife, StartServer } from './serverLife';

/** The server ended; `recovered` is true once it runs again. */
export interface ServerGone {
  readonly recovered: boolean;
  readonly failure?: Failure;
}

/** The part of the client that features use. Tests replace it. */
export interface LspCaller {
  request<M extends LspRequest>(
    method: M,
    params: SentParams<M>,
    token?: CancellationToken,
  ): Promise<LspRequests[M]['result']>;
}

const restarting: Failure = {
  code: 'internal',
  sentence: 'The language server stopped and is restarting.',
};

const givenUp: Failure = {
  code: 'internal',
  sentence:
    'The language server stopped six times within three minutes and was not restarted. See the log.',
  isUnanswered: true,
};

/** The long reads that end when their connection closes. */
const LONG_READS: readonly LspRequest[] = [
  'etcdList/list',
  'etcdList/watch',
  'etcdList/serve',
  'etcdList/usage',
  'etcdList/history',
  'etcdList/recover',
  'etcdList/checkCluster',
  'etcdList/overview',
  'etcdList/compareWays',
];

interface Life {
  readonly started: Promise<ServerLife>;
  running: boolean;
  over: boolean;
}

export class LspClient implements LspCaller {
  readonly serverGone = new Emitter<ServerGone>();
  readonly answered = new Emitter<LspRequest>();
  readonly statusChanged = new Emitter<LspNotifications['etcdList/statusChanged']>();
  readonly listEvents = new Emitter<LspNotifications['etcdList/listEvents']>();
  readonly resourcesSoFar = new Emitter<LspNotifications['etcdList/resourcesSoFar']>();
  readonly storedSoFar = new Emitter<LspNotifications['etcdList/storedSoFar']>();
  readonly usageProgress = new Emitter<LspNotifications['etcdList/usageProgress']>();
  readonly overviewProgress = new Emitter<LspNotifications['etcdList/overviewProgress']>();
  readonly auditProgress = new Emitter<LspNotifications['etcdList/auditProgress']>();
  readonly compareProgress = new Emitter<LspNotifications['etcdList/compareProgress']>();
  readonly serveStarted = new Emitter<LspNotifications['etcdList/serveStarted']>();
  readonly clientLists = new Emitter<LspNotifications['etcdList/clientLists']>();

  readonly watchCachesChanged = new Emitter<LspNotifications['etcdList/watchCaches']>();
  /** The running server's latest report. */
  watchCaches: LspNotifications['etcdList/watchCaches'] = [];
  /** Answers for a list or a watch that has paused. */
  confirmRead: ConfirmRead = () => Promise.resolve(false);

  private readonly emitters: { [N in LspNotification]: Emitter<LspNotifications[N]> } = {
    'etcdList/statusChanged': this.statusChanged,
    'etcdList/listEvents': this.listEvents,
    'etcdList/resourcesSoFar': this.resourcesSoFar,
    'etcdList/storedSoFar': this.storedSoFar,
    'etcdList/usageProgress': this.usageProgress,
    'etcdList/overviewProgress': this.overviewProgress,
    'etcdList/auditProgress': this.auditProgress,
    'etcdList/compareProgress': this.compareProgress,
    'etcdList/serveStarted': this.serveStarted,
    'etcdList/clientLists': this.clientLists,
    'etcdList/watchCaches': this.watchCachesChanged,
  };
  private life: Life | undefined;
  private longReads = 0;
  /** Whether an exit was announced, but no recovery yet. */
  private gone = false;
  private endPause: () => void = () => undefined;
  private disposed = false;

  constructor(
    private readonly startServer: StartServer,
    private readonly policy: RestartPolicy,
    private readonly after: typeof systemAfter,
    /** Runs after a restart, before the server counts as recovered. */
    private readonly restore: () => Promise<void> = () => Promise.resolve(),
  ) {
    this.watchCachesChanged.on((caches) => {
      this.watchCaches = caches;
    });
  }

  /**
   * Starts the server when it does not run. Cancelling the token ends the etcd call behind the
   * request. Rejects with `FailureError` only.
   */
  async request<M extends LspRequest>(
    method: M,
    params: SentParams<M>,
    token?: CancellationToken,
  ): Promise<LspRequests[M]['result']> {
    const life = this.need();
    const isLong = LONG_READS.includes(method);
    if (isLong) this.longReads++;
    try {
      const server = await life.started;
      const result = await server.request(method, params, token);
      this.answered.fire(method);
      return result as LspRequests[M]['result'];
    } catch (error) {
      const failure = failureOfRequest(error);
      const lost = life.over && failure.code === 'internal';
      throw new FailureError(lost ? serverEnded : failure);
    } finally {
      if (isLong) this.longReads--;
    }
  }

  /** Whether closing the connection would stop a read, a watch cache or a kubectl terminal. */
  get isBusy(): boolean {
    return this.longReads > 0 || this.watchCaches.some(({ state }) => state !== 'stopped');
  }

  /** Notifies a running server. One that starts later gets this in its initialization options. */
  async notify<N extends ClientNotification>(
    method: N,
    params: ClientNotifications[N],
  ): Promise<void> {
    const { life } = this;
    if (!life) return;

    try {
      await (await life.started).notify(method, params);
    } catch (error) {
      if (!life.over) throw new FailureError(failureOfRequest(error));
    }
  }

  /** Starts the server if needed, for work that no request triggers. */
  wake(): void {
    if (this.life || this.disposed || !this.policy.mayStart()) return;

    this.begin(0);
  }

  get isStarted(): boolean {
    return this.life !== undefined;
  }

  get isRunning(): boolean {
    return this.life?.running === true;
  }

  /** Resolves when the process has ended, after two seconds at the latest. */
  async dispose(): Promise<void> {
    this.disposed = true;
    const { life } = this;
    this.life = undefined;
    if (!life) return;

    life.over = true;
    this.endPause();
    const server = await life.started.catch(() => undefined);
    await server?.stop();
  }

  private need(): Life {
    if (this.life) return this.life;
    if (this.disposed) throw new FailureError(serverEnded);
    if (!this.policy.mayStart()) throw new FailureError(givenUp);
    return this.begin(0);
  }

  private begin(delayMs: number): Life {
    const hooks: ServerHooks = {
      notified: (method, params) => {
        if (!life.over) this.notified(method, params as LspNotifications[LspNotification]);
      },
      confirmRead: (question) => this.confirmRead(question),
      ended: () => this.ended(life),
    };
    const life: Life = { running: false, over: false, started: this.start(hooks, delayMs) };
    this.life = life;
    life.started.then(
      () => {
        life.running = true;
      },
      () => this.ended(life),
    );

    // Also recover when the user starts the server after automatic restarts gave up.
    if (this.gone) void this.recover(life);
    return life;
  }

  private async start(hooks: ServerHooks, delayMs: number): Promise<ServerLife> {
    if (delayMs > 0) await this.wait(delayMs);
    if (this.disposed) throw new FailureError(serverEnded);
    return this.startServer(hooks);
  }

  private wait(ms: number): Promise<void> {
    return new Promise((resolve) => {
      const cancel = this.after(ms, resolve);
      this.endPause = () => {
        cancel();
        resolve();
      };
    });
  }

  private ended(life: Life): void {
    if (life.over) return;

    life.over = true;
    this.life = undefined;
    this.gone = true;
    const delayMs = this.policy.ended();
    const failure = delayMs === undefined ? givenUp : restarting;
    if (delayMs !== undefined) this.begin(delayMs);
    this.serverGone.fire({ recovered: false, failure });
    this.watchCachesChanged.fire([]);
  }

  private async recover(life: Life): Promise<void> {
    try {
      await life.started;
      await this.restore();
    } catch {
      // A failed start already counted as an exit. A failed restore shows in the status.
    }

    if (life.over) return;

    this.gone = false;
    this.serverGone.fire({ recovered: true });
  }

  private notified<N extends LspNotification>(method: N, params: LspNotifications[N]): void {
    this.emitters[method].fire(params);
  }
}
