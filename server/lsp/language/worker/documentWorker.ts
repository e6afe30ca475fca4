/** Sends requests to the worker thread that analyzes documents, and ends it when it takes too long. */
import { isDeepStrictEqual } from 'node:util';
import type {
  DocumentText,
  FromWorker,
  WorkerMethod,
  WorkerRequests,
  ToWorker,
} from '#selectors/language/worker/messages';
import type { KnownCustomResource, OpenContext } from '#selectors/language/query/options';

/** The part of `TextDocument` that is used. Its text and version change as the user types. */
export interface HeldDocument {
  readonly uri: string;
  readonly languageId: string;
  readonly version: number;
  getText(): string;
}

export interface WorkerThread {
  send(message: ToWorker): void;
  /** Cancels the request with this id, and those before it. */
  cancel(id: number): void;
  /** Ends the thread at once. */
  end(): void;
}

/** Why a thread ended by itself: an internal error, or without `fault` a lack of memory. */
export type ThreadEnd = { readonly fault?: never } | { readonly fault: string };

export interface ThreadHooks {
  readonly received: (message: FromWorker) => void;
  readonly ended: (end: ThreadEnd) => void;
}

export type StartThread = (hooks: ThreadHooks) => WorkerThread;

/** `ended`: the thread ran out of memory. */
export type NoResultReason = 'tooLong' | 'ended' | 'fault' | 'closed' | 'outdated' | 'cancelled';

export type WorkerResult<Q extends WorkerMethod> =
  | { readonly answered: true; readonly value: WorkerRequests[Q]['result'] }
  | { readonly answered: false; readonly why: NoResultReason };

interface Pending {
  /** The document when the request was made. */
  readonly document: DocumentText;
  /** The document as it is now. */
  readonly held: HeldDocument;
  readonly method: WorkerMethod;
  readonly params: unknown;
  readonly signal: AbortSignal | undefined;
  readonly settle: (answer: WorkerResult<WorkerMethod>) => void;
}

/** The request that the thread works on. */
interface Current {
  readonly id: number;
  readonly pending: Pending;
  /** The request's document was changed or closed. */
  isCancelled: boolean;
  stopTimer: () => void;
}

/** Calls `action` once after that time; the result cancels it. */
export type After = (ms: number, action: () => void) => () => void;

export interface DocumentWorkerParts {
  readonly startThread: StartThread;
  readonly after: After;
  /** Called with each internal error. */
  readonly fault: (text: string) => void;
}

/** Timeout of one request. */
export const TIMEOUT_MS = 10_000;

/** Time for a cancelled request to stop before the thread is ended. */
export const GRACE_MS = 500;

/** Sends one request at a time: the timeout then covers that request alone, and cancelled ones are never sent. */
export class DocumentWorker {
  private thread: WorkerThread | undefined;
  private readonly sent = new Map<string, number>();
  private readonly waiting: Pending[] = [];
  private current: Current | undefined;
  /** Document versions that ended the thread or timed out: they are not tried again. */
  private readonly refused = new Map<
    string,
    { readonly version: number; readonly why: NoResultReason }
  >();
  private customResources: readonly KnownCustomResource[] = [];
  private workspaceResources: readonly KnownCustomResource[] = [];
  private context: OpenContext | undefined;
  private nextId = 1;
  private readonly disposal = new AbortController();
  readonly disposed: AbortSignal = this.disposal.signal;
  /** The last reported fault: a thread that cannot start fails at each request, which is reported once. */
  private lastFault = '';

  constructor(private readonly parts: DocumentWorkerParts) {}

  /** Never rejects. `signal` cancels a request that was not sent yet. */
  request<Q extends WorkerMethod>(
    document: HeldDocument,
    method: Q,
    params: WorkerRequests[Q]['params'],
    signal?: AbortSignal,
  ): Promise<WorkerResult<Q>> {
    const { uri, languageId, version } = document;
    this.changed(document);
    return new Promise((resolve) => {
      this.waiting.push({
        document: { uri, languageId, version, text: document.getText() },
        held: document,
        method,
        params,
        signal,
        settle: (answer) => resolve(answer),
      });
      this.next();
    });
  }

  /** For a text that is no open document, so `name` is no URI of one. Undefined without a result. */
  async requestOnce<Q extends 'definitions' | 'analyze'>(
    method: Q,
    name: string,
    text: string,
  ): Promise<WorkerRequests[Q]['result'] | undefined> {
    const document = { uri: name, languageId: 'yaml', version: 0, getText: () => text };
    const result = await this.request(document, method, null);
    this.forget(name);
    return result.answered ? result.value : undefined;
  }

  /** Returns whether they have changed. */
  setCustomResources(customResources: readonly KnownCustomResource[]): boolean {
    if (customResources === this.customResources) return false;

    this.customResources = customResources;
    this.thread?.send({ kind: 'resources', customResources });
    return true;
  }

  /** Returns whether it has changed. */
  setContext(context: OpenContext | undefined): boolean {
    if (isDeepStrictEqual(context, this.context)) return false;

    this.context = context;
    this.thread?.send({ kind: 'context', context });
    return true;
  }

  setWorkspaceResources(customResources: readonly KnownCustomResource[]): void {
    this.workspaceResources = customResources;
    this.thread?.send({ kind: 'workspaceResources', customResources });
  }

  /** Cancels requests about older versions. */
  changed({ uri, version }: HeldDocument): void {
    this.cancel('outdated', ({ document }) => document.uri === uri && document.version !== version);
  }

  /** Call it when a document is closed. */
  forget(uri: string): void {
    this.refused.delete(uri);
    this.cancel('closed', ({ document }) => document.uri === uri);
    if (this.sent.delete(uri)) this.thread?.send({ kind: 'forget', uri });
  }

  /** Ends the thread. Later requests get no result. */
  dispose(): void {
    this.disposal.abort();
    this.cancel('closed', () => true);
    this.end();
  }

  /** Sends the oldest request, unless the thread is busy. */
  private next(): void {
    while (this.current === undefined) {
      const pending = this.waiting.shift();
      if (pending === undefined) return;

      const why = this.whyNot(pending);
      if (why === undefined) this.send(pending);
      else pending.settle({ answered: false, why });
    }
  }

  private whyNot({ document, held, signal }: Pending): NoResultReason | undefined {
    if (this.disposed.aborted) return 'closed';
    if (signal?.aborted === true) return 'cancelled';
    if (held.version !== document.version) return 'outdated';

    const refused = this.refused.get(document.uri);
    return refused?.version === document.version ? refused.why : undefined;
  }

  private send(pending: Pending): void {
    const { document, method, params } = pending;
    const { uri, version } = document;
    const thread = (this.thread ??= this.start());
    if (this.sent.get(uri) !== version) {
      this.sent.set(uri, version);
      thread.send({ kind: 'text', document });
    }

    const id = this.nextId++;
    const stopTimer = this.parts.after(TIMEOUT_MS, () => this.giveUp('tooLong'));
    this.current = { id, pending, isCancelled: false, stopTimer };
    thread.send({ kind: 'request', id, uri, method, params });
  }

  private start(): WorkerThread {
    const thread = this.parts.startThread({
      received: (message) => this.received(message),
      ended: ({ fault }) => {
        if (fault !== undefined) this.reportFault(fault);
        this.giveUp(fault === undefined ? 'ended' : 'fault');
      },
    });
    const { customResources, workspaceResources, context } = this;
    if (context !== undefined) thread.send({ kind: 'context', context });
    if (customResources.length > 0) thread.send({ kind: 'resources', customResources });
    if (workspaceResources.length > 0) {
      thread.send({ kind: 'workspaceResources', customResources: workspaceResources });
    }

    return thread;
  }

  private received(message: FromWorker): void {
    if (this.current?.id !== message.id) return;

    const { pending, isCancelled, stopTimer } = this.current;
    this.current = undefined;
    stopTimer();
    if (!isCancelled && 'fault' in message) {
      this.parts.fault(message.fault);
      pending.settle({ answered: false, why: 'fault' });
    } else if (!isCancelled && 'result' in message) {
      pending.settle({ answered: true, value: message.result as never });
    }

    this.next();
  }

  /**
   * Ends the thread because of the current request. Unless that was cancelled, its document version is
   * not tried again. Waiting requests go to a new thread.
   */
  private giveUp(why: NoResultReason): void {
    const { current } = this;
    this.end();
    if (current?.isCancelled === false) {
      const { document, settle } = current.pending;
      this.refused.set(document.uri, { version: document.version, why });
      settle({ answered: false, why });
    }

    this.next();
  }

  private end(): void {
    const { thread, current } = this;
    this.thread = undefined;
    this.current = undefined;
    this.sent.clear();
    current?.stopTimer();
    thread?.end();
  }

  /** Cancels requests, also the one that the thread works on. */
  private cancel(why: NoResultReason, isObsolete: (pending: Pending) => boolean): void {
    const { current } = this;
    if (current !== undefined && isObsolete(current.pending)) this.cancelCurrent(current, why);
    for (const pending of this.waiting.splice(0)) {
      if (isObsolete(pending)) pending.settle({ answered: false, why });
      else this.waiting.push(pending);
    }
  }

  private cancelCurrent(current: Current, why: NoResultReason): void {
    if (current.isCancelled) return;

    current.isCancelled = true;
    current.pending.settle({ answered: false, why });
    this.thread?.cancel(current.id);
    current.stopTimer();
    current.stopTimer = this.parts.after(GRACE_MS, () => this.giveUp(why));
  }

  private reportFault(fault: string): void {
    if (fault !== this.lastFault) this.parts.fault(fault);
    this.lastFault = fault;
  }
}
