/** Joins the pages that a client asks for into one list, by their continue tokens. */
import type { PreparedList } from '#engine/lists/prepare';
import { filterArgs } from '#engine/lists/request';
import { Totals } from '#engine/lists/totals';
import type { Receipt } from '#engine/store/interfaces';
import { MAX_UNFINISHED_LISTS } from './limits';
import type { ClientList } from './model';

type Pages = Omit<ClientList, 'isWatch' | 'lastPage' | 'error'>;

export class ClientLists {
  private count = 0;
  private readonly unfinished: { readonly next: string; readonly joined: Pages }[] = [];

  add(list: PreparedList, userAgent: string, { requests, total }: Receipt): Pages {
    const { resource, namespace, continueToken } = list.request;
    const pageKey = (token: string): string =>
      JSON.stringify([userAgent, resource, namespace, filterArgs(list.request), token]);
    const joined = this.take(pageKey(continueToken)) ?? this.create(list, userAgent);
    for (const record of requests) joined.requests.push(joined.totals.numbered(record));
    joined.pages.push(total);
    joined.totals.add(total);
    if (total.continueToken) {
      this.unfinished.unshift({ next: pageKey(total.continueToken), joined });
    }

    this.unfinished.splice(MAX_UNFINISHED_LISTS);
    return joined;
  }

  private take(page: string): Pages | undefined {
    const index = this.unfinished.findIndex(({ next }) => next === page);
    return index < 0 ? undefined : this.unfinished.splice(index, 1)[0]?.joined;
  }

  private create(list: PreparedList, userAgent: string): Pages {
    const totals = new Totals(list.request.limit);
    return { id: ++this.count, list, userAgent, requests: [], pages: [], totals };
  }
}
