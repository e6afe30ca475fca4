/** Starts language servers, in this process or a child process, and speaks LSP to them. */
import '#common/process/quiet';
import { spawn, type ChildProcessWithoutNullStreams } from 'node:child_process';
import { PassThrough, type Readable, type Writable } from 'node:stream';
import { afterEach } from 'vitest';
import {
  createMessageConnection,
  ResponseError,
  StreamMessageReader,
  StreamMessageWriter,
  type CancellationToken,
  type MessageConnection,
} from 'vscode-jsonrpc/node';
import { createConnection, ProposedFeatures } from 'vscode-languageserver/node';
import { demoStarter } from '#lsp/connections/demoProcess';
import type { StartThread } from '#lsp/language/worker/documentWorker';
import { workerStarter } from '#lsp/language/worker/workerThread';
import type { WithHandle } from '#protocol/messages/handle';
import type { Failure } from '#protocol/messages/errors';
import type {
  InitializationOptions,
  LspRequest,
  LspRequests,
  SentParams,
} from '#protocol/messages/lsp';
import type { ConnectionStatus } from '#protocol/connections/status';
import type { ListDone, ListEvent, ListParams, ListQuery, TotalEntry } from '#protocol/model';
import { startServer } from '#lsp/server';
import { node, programs } from './programs';
import { receiptTotal } from '../lists/receiptTotal';
import { waitFor } from '../waitFor';

export interface StartOptions extends Partial<InitializationOptions> {
  /** False leaves the initialization to the test. */
  readonly initialize?: boolean;
  /** Announces that the client supports progress. */
  readonly progress?: boolean;
}

export interface Client {
  readonly rpc: MessageConnection;
  /** List events in the order of arrival. */
  readonly events: ListEvent[];
  readonly statuses: ConnectionStatus[];
  /** `$/progress` values. */
  readonly progress: unknown[];
  readonly logged: string[];
  request<M extends LspRequest>(
    method: M,
    params: LspRequests[M]['params'] | SentParams<M>,
    token?: CancellationToken,
  ): Promise<LspRequests[M]['result']>;
  notify(method: string, params: unknown): Promise<void>;
  stop(): Promise<void>;
}

export interface ProcessClient extends Client {
  readonly child: ChildProcessWithoutNullStreams;
  stderr(): string;
  /** Resolves with the exit code, or with the signal that killed the process. */
  readonly exited: Promise<number | NodeJS.Signals | null>;
}

/**
 * Starts a language server in this process, which is much quicker than the built program. Tests of
 * the process itself, its end or its pipes use `startProcess`.
 */
export async function startClient(
  options: StartOptions = {},
  startWorker = workerStarter(programs.worker),
): Promise<Client> {
  const [toServer, toClient] = [new PassThrough(), new PassThrough()];
  startServer({
    connection: createConnection(
      ProposedFeatures.all,
      new StreamMessageReader(toServer),
      new StreamMessageWriter(toClient),
    ),
    startDemo: demoStarter(programs.demo),
    startWorker,
    version: 'test',
  });
  const client = clientOver(toClient, toServer, async ({ rpc }) => {
    await rpc.sendRequest('shutdown');
  });
  if (options.initialize !== false) await initialize(client, options);
  return client;
}

/** Starts the built language server, or another build of it. `nodeArgs` come before the program. */
export async function startProcess(
  options: StartOptions = {},
  nodeArgs: readonly string[] = [],
  program = programs.languageServer,
  args: readonly string[] = ['--stdio'],
): Promise<ProcessClient> {
  const child = spawn(node, [...nodeArgs, program, ...args], { stdio: 'pipe' });
  const exited = new Promise<number | NodeJS.Signals | null>((resolve) => {
    child.on('exit', (code, signal) => {
      resolve(code ?? signal);
    });
  });
  const errors: Buffer[] = [];
  child.stderr.on('data', (chunk: Buffer) => errors.push(chunk));
  child.stdin.on('error', () => undefined);
  const client = clientOver(child.stdout, child.stdin, async () => {
    child.kill('SIGKILL');
    await exited;
  });
  if (options.initialize !== false) await initialize(client, options);
  return { ...client, child, exited, stderr: () => Buffer.concat(errors).toString('utf8') };
}

function clientOver(
  output: Readable,
  input: Writable,
  end: (client: Client) => Promise<void>,
): Client {
  const rpc = createMessageConnection(
    new StreamMessageReader(output),
    new StreamMessageWriter(input),
  );
  rpc.onError(() => undefined);
  const client: Client = {
    rpc,
    events: [],
    statuses: [],
    progress: [],
    logged: [],
    request: (method, params, token) =>
      token === undefined
        ? rpc.sendRequest(method, params)
        : rpc.sendRequest(method, params, token),
    notify: (method, params) => rpc.sendNotification(method, params),
    stop: async () => {
      await end(client);
      rpc.dispose();
    },
  };
  const { events, statuses, progress, logged } = client;
  rpc.onNotification('etcdList/listEvents', (batch: ListEvent[]) => void events.push(...batch));
  rpc.onNotification(
    'etcdList/statusChanged',
    (status: ConnectionStatus) => void statuses.push(status),
  );
  rpc.onNotification(
    'window/logMessage',
    ({ message }: { message: string }) => void logged.push(message),
  );
  rpc.onNotification('$/progress', ({ value }: { value: unknown }) => void progress.push(value));
  rpc.onRequest('window/workDoneProgress/create', () => null);
  rpc.listen();
  return client;
}

async function initialize(client: Client, options: StartOptions): Promise<void> {
  const { progress = false, ...given } = options;
  await client.rpc.sendRequest('initialize', {
    // With a process ID, the server would check every 3 s that the process is alive.
    processId: null,
    rootUri: null,
    capabilities: { window: { workDoneProgress: progress } },
    initializationOptions: { trusted: true, byteBudgetMiB: 64, deadlineSeconds: 30, ...given },
  });
  await client.notify('initialized', {});
}

export interface TestServer {
  /** Starts a server in this process. */
  start(options?: StartOptions): Promise<Client>;
  /** Starts a server in a child process. */
  startProcess(options?: StartOptions): Promise<ProcessClient>;
  /** Registers a cleanup. Cleanups run after the test, in reverse order. */
  after(undo: () => unknown): void;
}

/** Language servers that end with the test that started them. */
export function useServer(startWorker?: StartThread): TestServer {
  const undoing: (() => unknown)[] = [];
  afterEach(async () => {
    for (const undo of undoing.splice(0).reverse()) await undo();
  });
  const kept = async <C extends Client>(starting: Promise<C>): Promise<C> => {
    const client = await starting;
    undoing.push(() => client.stop());
    return client;
  };
  return {
    start: (options) => kept(startClient(options, startWorker)),
    startProcess: (options) => kept(startProcess(options)),
    after: (undo) => undoing.push(undo),
  };
}

/** Runs one list. By default it is not confirmed and does not follow continue tokens. */
export const listOnAnySource = (
  client: Client,
  extra: Partial<ListQuery> = {},
  how: Partial<WithHandle<ListParams>> = {},
  token?: CancellationToken,
) =>
  client.request(
    'etcdList/list',
    { listId: 'list', query: query(extra), follow: false, confirmed: false, ...how },
    token,
  );

/** Runs one list on etcd, whose totals are a receipt. */
export async function list(
  ...given: Parameters<typeof listOnAnySource>
): Promise<ListDone & { readonly total: TotalEntry }> {
  const done = await listOnAnySource(...given);
  return { ...done, total: receiptTotal(done.total) };
}

export const rowsOf = (client: Client, listId = 'list') =>
  client.events.flatMap(({ listId: id, body }) =>
    id === listId && body.kind === 'rows' ? body.rows : [],
  );

export const connectTo = (client: Client, endpoint: string, name = 'test') =>
  client.request('etcdList/connect', { connection: { name, endpoints: [endpoint] } });

export function query(extra: Partial<ListQuery> = {}): ListQuery {
  return {
    resource: 'pods',
    namespace: '',
    labelSelector: '',
    fieldSelector: '',
    limit: '',
    resourceVersion: '',
    resourceVersionMatch: '',
    continueToken: '',
    readMode: 'auto',
    skipUnreadable: false,
    ...extra,
  };
}

export interface Refused {
  readonly rpcCode: number;
  readonly failure: Failure;
}

/** Returns the failure of a request. Throws if the request succeeds. */
export async function refusalOf(request: Promise<unknown>): Promise<Refused> {
  try {
    await request;
  } catch (error) {
    if (error instanceof ResponseError) {
      return { rpcCode: error.code, failure: error.data as Failure };
    }
    throw error;
  }
  throw new Error('the request was not refused');
}

/** Waits for a status, which may have arrived already. */
export const statusWhere = (client: Client, test: (status: ConnectionStatus) => boolean) =>
  waitFor(() => client.statuses.find(test), { what: 'the status' });

/** Whether the events of any list skip a sequence number. */
export function hasGaps(events: readonly ListEvent[]): boolean {
  const next = new Map<string, number>();
  return events.some(({ listId, seq }) => {
    const wanted = next.get(listId) ?? 0;
    next.set(listId, seq + 1);
    return seq !== wanted;
  });
}
