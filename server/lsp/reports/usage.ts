/** What fills the connected etcd, measured as `etcd-list usage` does. */
import { asSentence } from '#common/text/sentences';
import type { ServerUsage } from '#engine/scrape/storage/serverUsage';
import { plainMessage } from '#engine/notices/failureText';
import { isForbidden, UntriedKindsError } from '#engine/sources/apiServer/client/errors';
import type { EtcdUsage } from '#protocol/reports/etcdUsage';
import { NOT_COUNTED, type UsageReport } from '#protocol/reports/usage';
import { etcdReport, hasOtherRoots, readCostText } from '#diagnosis/usage/etcdReport';
import { serverReport } from '#diagnosis/usage/serverReport';
import type { Router } from '../requests/router';
import type { Notify } from '../requests/services';

const NO_USAGE = { findings: [], tables: [], notes: [], objects: [], databases: [] } as const;

const LOCKED_OUT =
  'This account may not list everyday kinds, such as Pods and Services, in this namespace. The other kinds were not tried.';

export function registerUsage(router: Router, notify: Notify): void {
  router.handle('etcdList/usage', async (params, { signal, connection: { source } }) => {
    const { runId, isExact, scope, wholeBytes, mayCountAll = false, mayReadLarge } = params;
    const onProgress = (resource: string, keys: number, readBytes: number): void =>
      notify('etcdList/usageProgress', { runId, resource, keys, readBytes });
    const readsObjects = isExact || scope !== undefined;
    const reported = readsObjects ? undefined : source.reportedUsage?.(signal, { mayCountAll });
    if (reported !== undefined) {
      return reported.then(serverUsagePage, (error: unknown) => {
        // Without /metrics, counting takes a list of each resource, so the user must agree first.
        if (mayCountAll || !isForbidden(error)) throw error;

        const offeredNamespace = source.defaultNamespace ?? 'default';
        return {
          ...NO_USAGE,
          verdict: [NOT_COUNTED],
          hasAlarm: false,
          offersCount: true,
          offeredNamespace,
        };
      });
    }

    const confirmLarge = (bytes: number): Promise<void> =>
      mayReadLarge ? Promise.resolve() : Promise.reject(new UnconfirmedError(bytes));
    try {
      const usage = await source.measureUsage({
        signal,
        isExact,
        scope,
        onProgress,
        confirmLarge,
        triesEveryKind: mayCountAll,
      });
      return etcdUsagePage(usage, wholeBytes);
    } catch (error) {
      if (error instanceof UntriedKindsError) {
        return { ...NO_USAGE, verdict: [LOCKED_OUT], hasAlarm: false, offersCount: true };
      }

      if (!(error instanceof UnconfirmedError)) throw error;
      return { ...NO_USAGE, verdict: [], hasAlarm: false, bytesToConfirm: error.bytes };
    }
  });
}

class UnconfirmedError extends Error {
  constructor(readonly bytes: number) {
    super('a large read needs confirmation');
  }
}

export function serverUsagePage(usage: ServerUsage): UsageReport {
  const report = serverReport(usage, { top: 'page', now: usage.scrapedAt ?? 0 });
  return { ...report, verdict: [...report.verdict, 'Select a resource to measure its objects.'] };
}

export function etcdUsagePage(usage: EtcdUsage, wholeBytes?: number): UsageReport {
  const report = etcdReport(usage, { top: 'page', wholeBytes });
  const otherRoots = `To list the keys outside of ${plainMessage(usage.root)}, edit the connection and change its storage root.`;
  const notes = [
    ...report.notes,
    ...(hasOtherRoots(usage) ? [otherRoots] : []),
    asSentence(readCostText(usage)),
  ];
  return { ...report, notes };
}
