/** Runs one list of a query file through the language server, as the panel's Run does. */
import { randomUUID } from 'node:crypto';
import type { CancellationToken } from 'vscode';
import { CancellationTokenSource } from 'vscode-jsonrpc';
import type { WithHandle } from '#protocol/messages/handle';
import { checkThenList } from '#protocol/queries/checkThenList';
import type { ListDone, ListEvent, ListParams, ListQuery } from '#protocol/model';
import type { EtcdCost } from '#protocol/costs/etcdCost';
import type { LargeRead } from '../common/largeReads';
import { cancelledFailure, refused } from '../lsp/failure';
import type { LspClient } from '../lsp/lspClient';

export interface QueryListOptions extends WithHandle {
  readonly query: ListQuery;
  /** Follow all tokens to the end. */
  readonly follow: boolean;
}

export interface QueryDone extends ListDone {
  /** Asks what the list costs the user's API server. Only after it has succeeded. */
  readonly workOut?: () => Promise<EtcdCost>;
}

export type ListListener = (body: ListEvent['body']) => void;

/** The part of the language server's client that lists need. */
export type ListServer = Pick<LspClient, 'request' | 'notify' | 'listEvents'>;

export class Lists {
  private readonly session = randomUUID();
  private count = 0;

  constructor(
    private readonly server: ListServer,
    private readonly confirm: (read: LargeRead) => Promise<boolean>,
  ) {}

  /**
   * `hear` is told of what comes, in order. Cancelling ends the etcd call; what was answered till then
   * is in the result. Rejects with `FailureError` when nothing could be begun.
   */
  async run(
    { query, handle, follow }: QueryListOptions,
    hear: ListListener,
    token: CancellationToken,
  ): Promise<QueryDone> {
    const { server } = this;
    const listId = `${this.session}-query-${++this.count}`;
    const ended = await checkThenList(query, {
      check: () => server.request('etcdList/check', query, token),
      measure: () => server.request('etcdList/measure', { ...query, handle }, token),
      confirm: (text) => this.confirm({ text, resource: query.resource, handle }),
      isWanted: () => true,
      list: (clearance) => this.list({ listId, query, handle, follow, ...clearance }, hear, token),
    });
    if (ended.end === 'listed') {
      const { done } = ended;
      if (done.failure) return done;

      const cost = { listId, hasChart: false };
      return { ...done, workOut: () => server.request('etcdList/etcdCost', cost) };
    }

    if (ended.end === 'invalid') throw refused(ended.error.message);

    throw cancelledFailure('List canceled.');
  }

  private async list(
    params: WithHandle<ListParams>,
    hear: ListListener,
    token: CancellationToken,
  ): Promise<ListDone> {
    const { listId: id, query, handle } = params;
    const stop = new CancellationTokenSource();
    const stopping = token.onCancellationRequested(() => stop.cancel());
    if (token.isCancellationRequested) stop.cancel();

    const answer = async (text: string): Promise<void> => {
      const isAgreed = await this.confirm({ text, resource: query.resource, handle, isRest: true });
      if (isAgreed) await this.server.request('etcdList/readOn', { id });
      else stop.cancel();
    };

    const listening = this.server.listEvents.on((events) => {
      const own = events.filter((event) => event.listId === id);
      this.take(own, hear);
      for (const { body } of own) {
        if (body.kind === 'question') answer(body.text).catch(() => stop.cancel());
      }
    });
    const how = { acknowledged: true, silent: true, cells: true, asks: true };
    try {
      return await this.server.request('etcdList/list', { ...params, ...how }, stop.token);
    } finally {
      listening.dispose();
      stopping.dispose();
    }
  }

  private take(events: readonly ListEvent[], hear: ListListener): void {
    for (const { body } of events) hear(body);
    const last = events.at(-1);
    if (last === undefined) return;

    const { listId, seq } = last;

    // A server that is gone has no list that waits.
    this.server.notify('etcdList/taken', { listId, seq }).catch(() => undefined);
  }
}
