/** `get --context`: runs a list through an API server, and shows what its counters say it cost. */
import type { ServedResource } from '../../cluster/apiPath';
import { prepareClusterList, runClusterList } from '../../cluster/clusterList';
import type { ServerCost, UnknownCost } from '../../cluster/serverCost';
import { builtInColumns } from '../../kube/printing/builtInColumns';
import type { GetPlan } from '../args/plan';
import { warn, type Context } from '../context';
import type { RowWriter } from '../output/rows';
import { rowWriter } from '../output/writers';
import { thousands } from '../quantities';
import { plural } from '../receiptText';
import { continueCommand } from '../shell';
import { makeStyle, wantsColour } from '../style';
import { openContext, throwAsCliError } from './kubectl';

export async function getFromCluster(
  cluster: string,
  plan: GetPlan,
  context: Context,
): Promise<void> {
  const { clock, signal, notes, invocation } = context;
  const get = openContext(cluster, context);
  const list = await prepareClusterList(plan.request, get).catch(throwAsCliError);
  const writer = writerOf(list.served, plan, context);
  const { requests, rows, resourceVersion, continueToken, cost } = await runClusterList(list, {
    clock,
    signal,
    onPage: async (items) => {
      await writer.rows(items);
      await writer.pageEnd();
    },
  }).catch(throwAsCliError);
  await writer.end({ resourceVersion, continueToken, remainingItemCount: null });
  if ('unknown' in cost) warn(context, `cost unknown: ${cost.unknown}`);
  if (plan.receipt === 'json') {
    notes.line(JSON.stringify({ type: 'apiServer', requests, rows, ...costJson(cost) }));
    return;
  }
  if (!('unknown' in cost)) for (const line of costLines(cost)) notes.line(line);
  if (rows === 0) notes.line(`no ${list.served.resource.resource} found`);
  if (continueToken !== '') notes.line(`next page: ${continueCommand(invocation, continueToken)}`);
}

function writerOf(
  { resource, namespaced }: ServedResource,
  plan: GetPlan,
  context: Context,
): RowWriter {
  const { request, output, showSecrets, showManagedFields } = plan;
  const { isTTY } = context.rows;
  return rowWriter(
    {
      output,
      kind: 'objects',
      columns: builtInColumns(resource),
      single: request.name !== undefined,
      namespaces: namespaced && request.namespace === '',
      showSecrets,
      showManagedFields,
      skipUnreadable: false,
      terminal: isTTY,
      style: makeStyle(wantsColour(isTTY, context.env)),
      clock: context.clock,
      group: resource.group,
      notice: (text) => {
        warn(context, text);
      },
    },
    (text) => context.rows.write(text),
  );
}

// Prints the cost of a list through an API server.

function costLines({ etcd, cache, otherLists }: ServerCost): string[] {
  const count = (value: number | undefined): string =>
    value === undefined ? '?' : thousands(value);
  const lines: string[] = [];
  if (etcd !== undefined) {
    lines.push(
      `${count(etcd.fetched)} fetched : ${count(etcd.evaluated)} evaluated : ${count(etcd.returned)} returned   from etcd, in ${plural(etcd.requests ?? 0, 'request')}`,
    );
  }
  if (cache !== undefined) {
    lines.push(
      `${count(cache.fetched)} evaluated : ${count(cache.returned)} returned   from the watch cache`,
    );
  }
  if (lines.length === 0) lines.push('nothing was counted for this resource');
  if (otherLists > 0) {
    lines.push(`includes ${plural(otherLists, 'other list')} that ran at the same time`);
  }
  return lines;
}

/** Null where a cost is unknown. */
function costJson(cost: ServerCost | UnknownCost): object {
  if ('unknown' in cost) return { etcd: null, watchCache: null };
  const { etcd, cache } = cost;
  return {
    etcd: counts({
      ...{ lists: etcd?.lists, fetched: etcd?.fetched, evaluated: etcd?.evaluated },
      ...{ returned: etcd?.returned, requests: etcd?.requests },
    }),
    watchCache: counts({
      ...{ lists: cache?.lists, evaluated: cache?.fetched, returned: cache?.returned },
    }),
  };
}

/** What was not counted did not happen. */
const counts = (given: Readonly<Record<string, number | undefined>>): Record<string, number> =>
  Object.fromEntries(Object.entries(given).map(([name, count = 0]) => [name, count]));
