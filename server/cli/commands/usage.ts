/** `usage`: what takes the space in an etcd. */
import { clusterRows } from '../../cluster/clusterRows';
import { cellText } from '../../common/text/escape';
import { bytesText, counted, thousands } from '../../common/text/numbers';
import type { EtcdReader } from '../../etcd/interfaces';
import { ScrapeError } from '../../metrics/scrape/scrapeReader';
import { StoredObjectsReader } from '../../metrics/storedObjects';
import { measureUsage } from '../../usage/measureUsage';
import type { UsageReport } from '../../usage/model';
import type { UsagePlan } from '../args/plan';
import { connectTo } from '../connectTo';
import { note, type Context } from '../context';
import { failure, usageError } from '../exit';
import { contextLabel, openContext } from '../cluster/kubectl';
import { noteEmptyRoot } from '../noteEmptyRoot';
import { clusterCsv, clusterJson, clusterText } from '../usage/clusterReport';
import { usageCsv, usageJson, usageText } from '../usage/report';

export async function runUsage(plan: UsagePlan, context: Context): Promise<void> {
  const { isExact, skipsQuestion, connection } = plan;
  if (plan.context !== undefined) return usageOfCluster(plan.context, plan, context);
  if (isExact && !skipsQuestion && context.confirm === undefined) {
    throw usageError('--exact asks before it reads, and there is no terminal: use --yes');
  }
  const etcd = await connectTo(connection, context);
  try {
    if (isExact && !skipsQuestion && !(await agrees(etcd, context))) {
      context.notes.line('nothing was read');
      return;
    }
    const { root } = connection;
    const { signal, notes } = context;
    const onProgress = (resource: string, keys: number): void => {
      const read = keys === 0 ? '' : `, ${thousands(keys)} objects so far`;
      notes.status(`measuring ${cellText(resource)}${read} …`);
    };
    const report = await measureUsage({ etcd, root, signal, isExact, onProgress });
    notes.clearStatus();
    if (report.resources.length === 0) await noteEmptyRoot({ etcd, root, signal }, context);
    await context.rows.write(printed(report, plan));
    const { requests, keys, bytes } = report.cost;
    note(
      context,
      `read ${counted(keys, 'key')}, ${bytesText(bytes)}, in ${counted(requests, 'request')}`,
    );
  } finally {
    etcd.close();
  }
}

async function usageOfCluster(
  cluster: string,
  { output, top }: UsagePlan,
  context: Context,
): Promise<void> {
  const reader = new StoredObjectsReader();
  let rows: ReturnType<typeof clusterRows>;
  try {
    const get = openContext(cluster, context);
    for await (const piece of get('/metrics')) reader.push(piece);
    rows = clusterRows(reader.end());
  } catch (error) {
    if (!(error instanceof ScrapeError)) throw error;
    throw failure(
      `the metrics of ${cellText(contextLabel(cluster))} are not read: ${error.message}`,
      {
        cause: error,
      },
    );
  }
  if (rows.length === 0) {
    throw failure('the metrics of this API server do not say how many objects it stores');
  }
  const text = { csv: clusterCsv, json: clusterJson, table: clusterText }[output](rows, top);
  await context.rows.write(text);
}

function printed(report: UsageReport, { output, top }: UsagePlan): string {
  if (output === 'json') return usageJson(report);
  return output === 'csv' ? usageCsv(report) : usageText(report, top);
}

async function agrees(etcd: EtcdReader, { signal, confirm }: Context): Promise<boolean> {
  const status = await etcd.status(etcd.currentEndpoint, { signal });
  const size = bytesText(Number(status.dbSizeInUseBytes || status.dbSizeBytes));
  return (await confirm?.(`Read all values? The database has ${size} in use. [y/N] `)) ?? false;
}
