/** What a caller can change about requests other than large lists. */
import { counted } from '../../../common/text/numbers';
import type { AuditAdvice } from '../../../protocol/audit';
import { ADVICE } from '../../cost/commonAdvice';
import { isHalfOrMore } from '../../diagnosis/majority';
import { LEASES } from '../../diagnosis/model';
import { FEW_REQUESTS, MOMENT_MS } from '../../diagnosis/tuning';
import { isEvents } from '../count/requestShape';
import type { RankedProgram, RankedRow } from '../rank/rankPrograms';
import { advice, FIND_WORKLOAD, SLOW_DOWN } from './advise';

export function adviseSmallReads(
  { row: { shape, shortWatches, shortWatchMs }, worked }: RankedRow,
  { sort }: RankedProgram,
): AuditAdvice {
  if (sort === 'kubernetes') return FIND_WORKLOAD;
  // Watches that stay open pile up. Those that end within moments are reopened too often.
  const stayOpen = !isHalfOrMore(shortWatches, worked) || shortWatchMs > MOMENT_MS * shortWatches;
  if (shape.verb === 'watch' && stayOpen) return advice(ADVICE.closeWatches);
  if (shape.verb === 'watch') return advice(ADVICE.keepWatches);
  if (shape.kind === 'other' || shape.kind === 'stream') return SLOW_DOWN;
  return advice(sort === 'tool' ? 'Run it less often.' : ADVICE.useInformer);
}

interface Writes {
  readonly count: number;
  /** Controllers do most of the writing. */
  readonly triggersControllers: boolean;
  /** Other programs keep writing the same object. */
  readonly hasRivals: boolean;
}

export function adviseWrites(row: RankedRow, program: RankedProgram, writes: Writes): AuditAdvice {
  return advice(
    writeChange(row, program, writes),
    `Saves up to ${counted(writes.count, 'write')}.`,
  );
}

function writeChange(
  { row: { shape }, worked }: RankedRow,
  { sort }: RankedProgram,
  { triggersControllers, hasRivals }: Writes,
): string {
  if (hasRivals) return 'They probably undo each other, so let only one of them own these fields.';
  if (sort === 'kubernetes') {
    return isEvents(shape) ? ADVICE.fixEvents : FIND_WORKLOAD.change;
  }
  if (triggersControllers && worked < FEW_REQUESTS)
    return 'Look at why the controllers cannot finish this change, such as Pods that fail at once.';
  if (triggersControllers) return 'Make these changes less often, or in smaller steps.';
  if (isEvents(shape)) return ADVICE.recordLess;
  if (shape.resource === LEASES) return ADVICE.renewLess;
  return shape.verb === 'update' || shape.verb === 'patch'
    ? ADVICE.writeChanges
    : 'Check that it needs these objects, and limit its rate.';
}

export const FIND_CHANGE = advice(
  'Find what else changes these objects, such as a mutating webhook or another controller.',
);

export const adviseRelists = ({ name }: RankedProgram): AuditAdvice =>
  advice(`Let ${name} change the CRD less often: each change ends all watches of its objects.`);

export const UNDO_FLOW_CONTROL = advice(
  'Undo that change of flow control, or give the priority level more seats and queues.',
);

/** `isStorm`: the program retries without backing off. `culprit` names the client whose load is the cause. */
export function adviseThrottled(
  { sort }: RankedProgram,
  { isStorm, culprit }: { readonly isStorm: boolean; readonly culprit?: string | undefined },
): AuditAdvice {
  if (culprit !== undefined)
    return advice(`Reduce the load of ${culprit}, or separate the two with a FlowSchema.`);
  if (sort === 'kubernetes')
    return isStorm ? FIND_WORKLOAD : advice('Give its priority level more seats.');
  return advice(
    isStorm
      ? 'Wait for Retry-After before it tries again, and send fewer requests at once.'
      : 'Send fewer requests at once, or give its priority level more seats.',
  );
}

export function adviseRefused(status: number, { row: { shape } }: RankedRow): AuditAdvice {
  const changes: Readonly<Record<number, string>> = {
    401: 'If it should have access, renew its credentials. Make it wait between tries.',
    403: adviseForbidden(shape.verb),
    404: 'Stop asking for what does not exist, or wait between tries.',
    409:
      shape.verb === 'create'
        ? 'The object already exists, so look it up in an informer before creating it.'
        : 'Read the object again after a conflict, and wait between tries.',
    410: ADVICE.listAgain,
  };
  return advice(changes[status] ?? 'Correct the request, and make it wait between tries.');
}

/** Admission sees only writes, and refuses them with the same code as authorization. */
function adviseForbidden(verb: string): string {
  if (verb === 'list' || verb === 'watch')
    return 'Check its credentials, and narrow its informer to the namespaces that it may read.';
  return verb === 'get'
    ? 'Check its credentials and whether it should read this, and make it wait between tries.'
    : "Read the reason in such an event's responseStatus: a quota, an admission policy or a missing permission.";
}
