/** Joins the pages that a client asks for into one list, by their continue tokens. */
import type { PreparedList } from '#engine/lists/prepare';
import { filterArgs } from '#engine/lists/request';
import { Totals } from '#engine/lists/totals';
import type { Receipt } from '#engine/store/interfaces';
import type { ClientList } from './model';

/** Many clients never ask for the next page. */
const MAX_UNFINISHED = 100;

export class ClientLists {
  private count = 0;
  private readonly unfinished: { readonly next: string; readonly joined: ClientList }[] = [];

  add(list: PreparedList, userAgent: string, { requests, total }: Receipt): ClientList {
    const { resource, namespace, continueToken } = list.request;
    const pageKey = (token: string): string =>
      JSON.stringify([userAgent, resource, namespace, filterArgs(list.request), token]);
    const joined = this.take(pageKey(continueToken)) ?? this.create(list, userAgent);
    for (const record of requests) joined.requests.push(joined.totals.numbered(record));
    joined.pages.push(total);
    joined.totals.add(total);
    if (total.continueToken)
      this.unfinished.unshift({ next: pageKey(total.continueToken), joined });
    this.unfinished.splice(MAX_UNFINISHED);
    return joined;
  }

  private take(page: string): ClientList | undefined {
    const index = this.unfinished.findIndex(({ next }) => next === page);
    return index < 0 ? undefined : this.unfinished.splice(index, 1)[0]?.joined;
  }

  private create(list: PreparedList, userAgent: string): ClientList {
    const totals = new Totals(list.request.limit);
    return { id: ++this.count, list, userAgent, requests: [], pages: [], totals, error: undefined };
  }
}
