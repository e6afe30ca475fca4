/** A window of the editor without VS Code: the panel's controller, the bridge and a language server. */
import { CancellationTokenSource } from 'vscode-jsonrpc';
import { Connections, type ConnectionsSetup } from '#client/connections/connections';
import { LspClient } from '#client/lsp/lspClient';
import { RestartPolicy } from '#client/lsp/restartPolicy';
import type { ServerHooks, ServerLife } from '#client/lsp/serverLife';
import { Bridge, type Workbench } from '#client/panel/bridge';
import { StatusStore } from '#client/status/statusStore';
import { after } from '#common/time/clock';
import { PanelClient } from '#protocol/messages/panelRpc';
import type { ListQuery, ListRow } from '#protocol/model';
import { takeHandle } from '#protocol/messages/handle';
import type { CompareParams } from '#protocol/reports/compare';
import { CONFIRM_READ, type ConfirmRead, type ReadQuestion } from '#protocol/queries/unlimited';
import { defaultSettings } from '#protocol/settings';
import { startClient } from '#test/processes/lspClient';
import { followContextNamespace } from '../../../../webview/panel/query/contextNamespace';
import { Controller } from '../../../../webview/panel/controller';
import { listeners } from '../../../../webview/panel/host/listeners';
import type { PanelState } from '../../../../webview/panel/state/panelState';
import { readSaved, savedState } from '../../../../webview/panel/state/savedState';
import { initialState } from '../../../../webview/panel/state/state';
import { Store } from '../../../../webview/panel/state/store';
import { FakeMemory } from '../../../unit/client/support';
import { inThisThread } from '../../../unit/support/inThisThread';
import type { Clusters } from './clusters';
import { openQueryFile, type FileOutput } from './queryFile';

/** Messages to and from the language server arrive at multiples of this time. */
export const TICK_MS = 10;

export const pause = (ms: number): Promise<void> => new Promise((done) => setTimeout(done, ms));
export const nextTick = (): Promise<void> => pause(TICK_MS - (Date.now() % TICK_MS));

const throughJson = <T>(value: T): T => JSON.parse(JSON.stringify(value)) as T;
const ignore = (): undefined => undefined;

export class Editor {
  /** The requests that the language server has not answered. */
  readonly pending = new Set<{ readonly method: string }>();
  /** The copied texts, by what the panel called them. */
  readonly copied = new Map<string, string | null>();
  readonly fileOutputs: FileOutput[] = [];
  /** What each press of Compare ways to read asked for. */
  readonly compared: CompareParams[] = [];
  /** The questions about large reads. */
  readonly questions: string[] = [];
  /** How the user answers them. */
  agrees = true;
  /** The user has agreed in this window, and is not asked again. */
  hasAgreed = false;
  private readonly memory = new FakeMemory();
  private saved: unknown;
  private host: {
    readonly lsp: LspClient;
    readonly bridge: Bridge;
    readonly file: ReturnType<typeof openQueryFile>;
  };
  private page: { readonly rpc: PanelClient; readonly controller: Controller };

  constructor(
    readonly clusters: Clusters,
    private readonly onFrame: (state: PanelState) => void,
  ) {
    const files = [clusters.admin, clusters.tenant].map(({ source }) => source.kubeconfig);
    this.memory.values.set('etcdList.kubeconfigs', files);
    this.host = this.startHost();
    this.page = this.loadPage();
  }

  get controller(): Controller {
    return this.page.controller;
  }

  get file(): ReturnType<typeof openQueryFile> {
    return this.host.file;
  }

  get state(): PanelState {
    return this.controller.store.state;
  }

  get rpc(): PanelClient {
    return this.page.rpc;
  }

  /** All rows of a query, from the language server without the panel. */
  async plainRows(query: ListQuery): Promise<ListRow[]> {
    const { lsp } = this.host;
    const listId = crypto.randomUUID();
    const rows: ListRow[] = [];
    const listening = lsp.listEvents.on((events) => {
      for (const { listId: id, body } of events) {
        if (id === listId && body.kind === 'rows') rows.push(...body.rows);
      }
    });
    const handle = takeHandle(this.state.status);
    await lsp.request('etcdList/list', { listId, query, follow: true, confirmed: true, handle });
    listening.dispose();
    return rows;
  }

  /** The connection stays, as when the panel moves to another window. */
  reloadPage(): void {
    this.closePage();
    this.page = this.loadPage();
  }

  async reloadWindow(): Promise<void> {
    await this.close();
    this.hasAgreed = false;
    this.host = this.startHost();
    this.page = this.loadPage();
  }

  async close(): Promise<void> {
    this.closePage();
    this.host.bridge.dispose();
    await this.host.lsp.dispose();
  }

  private closePage(): void {
    // A closed page runs no more code.
    this.controller.store.dispatch = ignore;
    this.controller.dispose();
    this.page.rpc.dispose();
  }

  private loadPage(): Editor['page'] {
    const api = { getState: () => this.saved, setState: ignore, postMessage: ignore };
    const store = new Store(initialState(readSaved(api)));
    const rpc: PanelClient = new PanelClient(
      (message) => this.host.bridge.receive(throughJson(message)),
      listeners(
        store,
        () => controller,
        () => rpc,
      ),
    );
    const controller: Controller = new Controller(store, rpc, store.show);
    followContextNamespace(controller, rpc);
    store.subscribe((state) => {
      this.saved = throughJson(savedState(state));
      this.onFrame(state);
    });
    void controller.start();
    return { rpc, controller };
  }

  private startHost(): Editor['host'] {
    const lsp = new LspClient(
      (hooks) => this.startServer(hooks),
      new RestartPolicy(() => 0),
      after,
    );
    const shared = { lsp, memory: this.memory, everywhere: this.memory };
    const { id } = this.clusters.etcd.source;
    const settings = { ...defaultSettings, connections: [{ name: id, endpoints: [id] }] };
    const connections = new Connections({
      ...shared,
      settings: { read: () => settings, toolsKubeconfig: ignore },
      prompts: { noteNoChecksum: ignore },
      isTrusted: () => true,
      expand: (connection: unknown) => connection,
    } as unknown as ConnectionsSetup);
    const status = new StatusStore(lsp, true);
    status.changed.on((facts) => connections.noteStatus(facts.status));
    const confirmRead: ConfirmRead = async ({ text }) => {
      if (this.hasAgreed) return true;

      this.questions.push(text);
      await nextTick();
      this.hasAgreed = this.agrees;
      return this.agrees;
    };
    lsp.confirmRead = confirmRead;
    const workbench: Partial<Workbench> = {
      copy: (text, what) => Promise.resolve(void this.copied.set(what, text)),
      compare: (params) => Promise.resolve(void this.compared.push(params)),
      confirm: confirmRead,
    };
    const setup = { ...shared, status, connections, log: ignore };
    const bridge = new Bridge({ ...setup, workbench: workbench as Workbench }, (message) =>
      this.page.rpc.receive(throughJson(message)),
    );
    return { lsp, bridge, file: openQueryFile(setup, bridge, this.fileOutputs) };
  }

  private async startServer(hooks: ServerHooks): Promise<ServerLife> {
    const client = await startClient({}, inThisThread);
    for (const method of ['etcdList/statusChanged', 'etcdList/listEvents'] as const) {
      client.rpc.onNotification(method, (params: unknown) =>
        nextTick().then(() => hooks.notified(method, params)),
      );
    }
    client.rpc.onRequest<boolean, never>(CONFIRM_READ, (question: ReadQuestion) =>
      nextTick().then(() => hooks.confirmRead(question)),
    );
    return {
      request: async (method, params, token) => {
        const request = { method };
        this.pending.add(request);
        const sent = nextTick();
        const delayed = new CancellationTokenSource();
        token?.onCancellationRequested(() => nextTick().then(() => delayed.cancel()));
        try {
          await sent;
          return await client.rpc.sendRequest(method, params, delayed.token);
        } finally {
          await nextTick();
          this.pending.delete(request);
        }
      },
      notify: (method, params) => nextTick().then(() => client.notify(method, params)),
      stop: () => nextTick().then(() => client.stop()),
    };
  }
}
