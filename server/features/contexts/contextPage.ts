/** Reads one page of a list through an API server, and prints it with its cost. */
import { requestPath } from '../../cluster/apiPath';
import type { GetPath } from '../../cluster/kubectl';
import type { ServerCost, UnknownCost } from '../../cluster/serverCost';
import { untrustedShellWord as word } from '../../common/shellWord';
import { cellText } from '../../common/text/escape';
import { counted, thousands } from '../../common/text/numbers';
import { alignTable } from '../../common/text/table';
import { age } from '../../common/text/time';
import { runList, type ListHandlers } from '../../lists/run';
import type { ReadScrape } from '../../metrics/scrape/readScrape';
import type { ContextPage, ContextQuery } from '../../protocol/contexts';
import { defaultQuery, type Row } from '../../protocol/model';
import { ApiServerSource } from '../../sources/apiServer/apiServerSource';
import type { ListTarget } from '../../targets/target';
import { requestOf } from '../query';
import { cellsOf, rowOf } from '../rows';

export async function contextPage(
  { context, limit, ...query }: ContextQuery,
  get: GetPath,
  { clock, signal }: ReadScrape,
): Promise<ContextPage> {
  const request = requestOf({ ...defaultQuery, ...query, limit: String(limit) });
  const source = new ApiServerSource({ get, close: () => undefined }, clock, Infinity);
  const notice = (): void => undefined;
  const list = await source.prepare(request, { signal, notice, needsColumns: true });
  const now = clock.now();
  const { columns } = list.target;
  let rows: Row[] = [];
  const handlers: ListHandlers = {
    notice,
    request: () => undefined,
    page: () => Promise.resolve(),
    rows: (items) => {
      rows = items.map((item) => rowOf(item, columns && cellsOf(columns, now)));
      return Promise.resolve();
    },
  };
  const opened = await source.open(list, { signal, countsCost: true });
  const { last, error } = await runList(list, handlers, { ...opened, signal });
  if (error !== undefined) throw error;
  const cost = await opened.counters?.cost();
  const continueToken = last?.continueToken ?? '';
  const path = requestPath(list.target, request);
  const more = continueToken === '' ? '' : ' For more, list again and choose Next page.';
  const lines = [
    `kubectl ${word(`--context=${context}`)} get --raw ${word(path)}`,
    '',
    `${counted(rows.length, 'object')}.${more}`,
    ...(cost ? costLines(cost) : []),
    '',
    ...(rows.length === 0 ? [] : [...table(rows, columns?.headers ?? [], list.target, now), '']),
  ];
  return { text: lines.join('\n'), continueToken };
}

function costLines(cost: ServerCost | UnknownCost): string[] {
  if ('unknown' in cost) return [`Cost unknown: ${cellText(cost.unknown)}.`];
  const { etcd, cache, otherLists } = cost;
  const count = (value: number | undefined): string => thousands(value ?? '?');
  const lines = ["Cost, from the API server's counters:"];
  if (etcd !== undefined) {
    lines.push(
      `  etcd: ${count(etcd.fetched)} fetched, ${count(etcd.evaluated)} evaluated, ${count(etcd.returned)} returned, in ${counted(etcd.requests ?? 0, 'request')}`,
    );
  }
  if (cache !== undefined) {
    lines.push(
      `  watch cache: ${count(cache.fetched)} evaluated, ${count(cache.returned)} returned`,
    );
  }
  if (otherLists > 0) {
    lines.push(`  Includes ${counted(otherLists, 'other list')} that ran at the same time.`);
  }
  return lines;
}

function table(
  rows: readonly Row[],
  headers: readonly string[],
  { namespaced }: ListTarget,
  now: number,
): string[] {
  const lines = [
    ['NAMESPACE', 'NAME', 'AGE', ...headers],
    ...rows.map(({ namespace, name, created, cells = [] }) =>
      [namespace, name, age(created, now), ...cells].map(cellText),
    ),
  ].map((cells) => (namespaced ? cells : cells.slice(1)));
  return alignTable(lines);
}
