import type { PreparedList } from '#engine/lists/prepare';
import { plainRequest, type ListRequest } from '#engine/lists/request';
import { Totals } from '#engine/lists/totals';
import type { RequestRecord, TotalRecord } from '#engine/store/interfaces';
import type { ClientList } from '#serve/model';

interface Options extends Partial<ListRequest> {
  readonly id?: number;
  readonly isWatch?: boolean;
  readonly error?: Error;
  /** The continue token of the reply. */
  readonly next?: string;
  readonly bytes?: number;
}

/** One page of a client of `serve`, which fetched two keys and returned one object. */
export function clientList(options: Options): ClientList {
  const { id = 1, isWatch = false, error, next = '', bytes = 100, ...rest } = options;
  const request = { ...plainRequest('pods', '', 0n), ...rest };
  const { resource } = request;
  const target = { name: resource, groupResource: { group: '', resource } };
  const total = { requests: 1, fetched: 2, returned: 1, durationMs: 5, continueToken: next };
  const lastPage = { requests: [{ bytes } as RequestRecord], total: total as TotalRecord };
  const list = { target, request } as PreparedList;
  const totals = new Totals(request.limit);
  return { id, list, isWatch, userAgent: '', requests: [], pages: [], lastPage, totals, error };
}
