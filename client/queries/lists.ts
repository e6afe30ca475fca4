/** Runs one list of a query file through the language server, as the panel's Run does. */
import { randomUUID } from 'node:crypto';
import type { CancellationToken } from 'vscode';
import type { WithHandle } from '#protocol/messages/handle';
import { checkThenList } from '#protocol/queries/checkThenList';
import type { ListDone, ListEvent, ListParams, ListQuery } from '#protocol/model';
import type { EtcdCost } from '#protocol/costs/etcdCost';
import type { ConfirmRead } from '#protocol/queries/unlimited';
import { cancelledFailure, refused } from '../common/failure';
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
    private readonly confirm: ConfirmRead,
  ) {}

  /**
   * Runs a list, and passes its events to `hear` in order. Cancelling ends the etcd call, and the
   * result has what arrived until then. Rejects with `FailureError` if the list could not start.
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
    const { server } = this;
    const { listId } = params;
    const listening = server.listEvents.on((events) => {
      const own = events.filter((event) => event.listId === listId);
      for (const { body } of own) hear(body);
      const seq = own.at(-1)?.seq;
      if (seq === undefined) return;

      // This fails only if the server is gone, and then no list waits for the acknowledgement.
      server.notify('etcdList/taken', { listId, seq }).catch(() => undefined);
    });
    const how = { acknowledged: true, silent: true, cells: true, asks: true };
    try {
      return await server.request('etcdList/list', { ...params, ...how }, token);
    } finally {
      listening.dispose();
    }
  }
}
