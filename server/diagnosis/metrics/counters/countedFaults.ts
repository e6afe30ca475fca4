/** Faults that the server counts itself, and that no status or duration of a request need show. */
import { counted, thousands } from '#common/text/numbers';
import { duration } from '#common/text/time';
import type { ResourceLoad } from '#engine/scrape/requests/resourceLoads';
import type { WebhookCalls } from '#engine/scrape/requests/webhooks';
import type { Traffic } from '#diagnosis/questions/model';
import { countOf } from '#diagnosis/questions/traffic/rows';
import { reasonOf } from '#diagnosis/questions/symptoms/statedCauses';
import { isFrequent } from '#diagnosis/questions/symptoms/symptoms';
import { reasonById } from '#diagnosis/reasons/findReason';
import { shapeText } from '../findings/describeTime';
import type { CountedReason, DescribedFinding } from '../model';
import { cacheVerdictText } from '../lists/verdictText';

const SEARCH_LOG = 'Search the API server\'s log for "Cache consistency check failed".';

/** Finds a resource's undecodable objects, and a watch cache that differs from etcd or lags behind it. */
export function storageFaults(
  { resource, own, etcd, cache }: ResourceLoad,
  reasons: readonly CountedReason[],
): DescribedFinding[] {
  // The server counts an object that its conversion webhook fails on as one that it cannot decode.
  const failsToConvert = reasons.some(
    (each) => each.stated.reason.id === 'conversion-webhook' && each.resource === resource,
  );
  const errors = failsToConvert ? 0 : (etcd?.all.decodeErrors ?? 0);
  const undecodable = reasonById('undecodable-object');
  const { fellBack = 0, consistent = 0 } = { ...cache?.clients };
  const faults: Omit<DescribedFinding, 'resource'>[] = [];
  if (own.failedChecks > 0) {
    faults.push({
      kind: 'damaged',
      severity: 'error',
      title: `The watch cache of ${resource} differs from etcd`,
      figures: [`${thousands(own.failedChecks)} of ${counted(own.checks, 'check')} failed`],
      nextStep: SEARCH_LOG,
      sentence: `The watch cache of ${resource} differed from etcd in ${thousands(own.failedChecks)} of ${counted(own.checks, 'check')}.`,
      advice: [SEARCH_LOG],
      basis: 'stated',
    });
  }

  if (errors > 0 && undecodable !== undefined) {
    faults.push({
      kind: 'damaged',
      severity: 'error',
      title: `The API server cannot decode a stored object of ${resource}`,
      figures: [counted(errors, 'error')],
      nextStep: undecodable.nextStep ?? undecodable.advice,
      sentence: `The server failed ${counted(errors, 'time')} to decode a stored object of ${resource}.`,
      advice: [undecodable.advice],
      basis: 'stated',
      reason: undecodable.id,
    });
  }

  if (cache !== undefined && isFrequent(fellBack, consistent)) {
    faults.push({
      kind: 'fallbacks',
      severity: 'warning',
      title: `The watch cache of ${resource} lags behind etcd`,
      figures: [`${thousands(fellBack)} of ${thousands(consistent)} reads fell back to etcd`],
      nextStep: 'Look for a busy API server, a slow etcd, or a stuck watch.',
      sentence: `${thousands(fellBack)} of ${thousands(consistent)} consistent reads of ${resource} fell back to etcd, because the watch cache did not catch up within 3 s.`,
      // `consistent: 0` forces the verdict `fallbacks`, whose advice this is.
      advice: cacheVerdictText({ ...cache.clients, consistent: 0 }).advice,
      basis: 'stated',
      reason: 'cache-behind',
    });
  }

  return faults.map((fault) => ({ ...fault, resource }));
}

/**
 * Writes that mostly get 409. Kubernetes' controllers get many in any rollout, and so do programs
 * that create an object unless it exists. Theirs count only if they are most of all writes.
 */
export function findConflicts(all: readonly Traffic[], when: string): DescribedFinding[] {
  const writes = all.filter(({ kind }) => kind === 'write');
  const allWrites = countOf(writes.flatMap(({ rows }) => rows));
  return [...Map.groupBy(writes, ({ sender }) => sender)].flatMap(([sender, own]) => {
    const rows = own.flatMap((each) => each.rows);
    const conflicts = rows.filter(({ status }) => status === 409);
    const [count, of] = [countOf(conflicts), countOf(rows)];

    // A create gets 409 if the object exists, which no reason states.
    const reason = reasonOf(conflicts)?.reason;
    const isRoutine = sender.isKubernetes || reason === undefined;
    if (!isFrequent(count, allWrites) || 2 * count <= (isRoutine ? allWrites : of)) return [];

    const nextStep = reason?.advice ?? 'Find the client and the reason with "etcd-list audit".';
    const figure = `${thousands(count)} of ${shapeText(own, of)} got 409`;
    return {
      kind: 'refused',
      resource: own[0]?.resource ?? '',
      severity: 'warning',
      title: `Most ${shapeText(own)} end in a conflict`,
      figures: [figure],
      nextStep,
      sentence: `${figure} Conflict${when}.`,
      advice: [nextStep],
      ...(reason ? { basis: 'stated', reason: reason.id } : { basis: 'measured' }),
    };
  });
}

export function webhookText({ name, calls, ms, failed, ignored }: WebhookCalls): string {
  const parts = [
    `${counted(calls, 'call')} of the webhook ${name} took ${duration(ms / calls)} on average`,
    failed > 0 && `${thousands(failed)} failed`,
    ignored > 0 && `${thousands(ignored)} failed and let the write pass unchecked`,
  ];
  return `${parts.filter((part) => part !== false).join(', and ')}.`;
}
