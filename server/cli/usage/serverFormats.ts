/** What an API server says about its etcd, as CSV or JSON. */
import { csvText } from '#common/text/csv';
import { indentedJson } from '#engine/kube/print/json';
import type { ServerUsage } from '#engine/scrape/storage/serverUsage';
import { averageBytes, serverReport } from '#diagnosis/usage/serverReport';
import { isUncounted, judgeServer, serverNotes } from '#diagnosis/usage/serverVerdict';
import { findingJson, remedyJson } from './etcdFormats';
import { sentencesJson } from './printUsage';

export function serverUsageCsv({ rows }: ServerUsage): string {
  const cells = rows.map(({ resource, keys, bytes }) => [resource, keys, bytes]);
  return csvText(['resource', 'objects', 'bytes'], cells);
}

export const serverUsageJson = (usage: ServerUsage, now: number): string =>
  `${indentedJson(serverUsageDocument(usage, now))}\n`;

export type ServerUsageDocument = ReturnType<typeof serverUsageDocument>;

export function serverUsageDocument(usage: ServerUsage, now: number) {
  const { rows, scrapedAt = NaN } = usage;
  const { sentences, remarks, findings } = judgeServer(usage);
  const notes = serverNotes(usage, now);
  return {
    exact: false,
    ...(usage.namespace !== undefined && { namespace: usage.namespace }),
    verdict: { cause: 'unknown', sentences: [...sentences, ...remarks] },
    findings: findings.map(findingJson),
    remedies: findings.flatMap(({ advice }) => advice).map(remedyJson),
    // `objects` is always a number.
    resources: rows
      .filter((row) => !isUncounted(row))
      .map((row) => ({
        resource: row.resource,
        objects: row.keys ?? 0,
        bytes: row.bytes ?? null,
        averageBytes: averageBytes(row) ?? null,
      })),
    uncounted: rows.filter(isUncounted).map(({ resource, bytes = null }) => ({ resource, bytes })),
    databases:
      usage.etcd?.databases.map(({ endpoint, sizeBytes, inUseBytes, quotaBytes = null }) => ({
        name: endpoint,
        sizeBytes,
        // kine does not report this size, and gives 0.
        inUseBytes: inUseBytes || null,
        quotaBytes,
      })) ?? usage.databases,
    mostWritten: usage.writes.map((row) => ({
      resource: row.resource,
      writes: row.writes,
      perSecond: row.perSecond ?? null,
      creates: row.create,
      updates: row.update,
      deletes: row.delete,
    })),
    // Failures come from the counters of etcd requests. Without those, 0 would be a guess.
    failedWrites: usage.countsClientWrites || !usage.hasMetrics ? null : usage.failedWrites,
    seconds: usage.seconds ?? null,
    scrapedAt: new Date(scrapedAt).toJSON(),
    notes,
    ...sentencesJson(serverReport(usage, { top: undefined, now }), notes),
  };
}
