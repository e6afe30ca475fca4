import type { Router } from '../requests/router';
import type { Notify, Services } from '../requests/services';

export function registerAudit(router: Router, services: Services, notify: Notify): void {
  const progressOf =
    (runId: string) =>
    (text: string): void =>
      notify('etcdList/auditProgress', { runId, text });
  router.handle('etcdList/audit', async (params, { signal }) => {
    const connection = params.source === null ? undefined : services.holder.required();
    const { readAudit } = await import('./readAudit');
    return readAudit(params, services, { signal, progress: progressOf(params.runId) }, connection);
  });
  router.handle('etcdList/auditRequests', async (params, { signal }) => {
    const { readRequests } = await import('./readAudit');
    return readRequests(params, services.clock, { signal, progress: progressOf(params.runId) });
  });
  router.handle('etcdList/auditQuery', async ({ engine, files }) => {
    const { countingQuery, formWarning } = await import('#diagnosis/audit/query/countingQuery');
    const { findLogForm } = await import('#diagnosis/audit/query/logForm');
    const form = await findLogForm(files ?? []);
    const text = countingQuery(engine, { files: files ?? [], form, now: services.clock.now() });
    return { text, warning: formWarning(engine, form) ?? null };
  });
}
