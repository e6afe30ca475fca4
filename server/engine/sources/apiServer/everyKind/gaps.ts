/** Collects the kinds whose objects may be missing from a list of every kind. */
import { isStoreError } from '#engine/store/errors';
import type { KindsGap } from '#protocol/queries/kindsSearched';
import { ClusterError, lacksPermission, NeedsAcceptError } from '../client/errors';

type Reason = Pick<KindsGap, 'why' | 'message'>;

export class Gaps {
  readonly all: (Reason & { kinds: string[]; groups: string[] })[] = [];

  add(what: 'kinds' | 'groups', name: string, reason: Reason): void {
    let gap = this.all.find(({ why, message }) => why === reason.why && message === reason.message);
    if (gap === undefined) this.all.push((gap = { ...reason, kinds: [], groups: [] }));
    gap[what].push(name);
  }
}

export const isSilence = (error: unknown): error is ClusterError =>
  error instanceof ClusterError && error.kind === 'timeout' && !error.duringLogin;

/** Why one kind could not be read. Throws the error if it concerns the whole list, as a failed login does. */
export function reasonOf(error: unknown): Reason {
  if (lacksPermission(error)) return { why: 'forbidden' };
  if (isSilence(error)) return { why: 'noAnswer' };
  if (error instanceof NeedsAcceptError) return { why: 'throughKubectl' };
  if (isStoreError(error)) return { why: 'failed', message: error.message };
  if (!(error instanceof ClusterError) || isOfContext(error)) throw error;

  return { why: 'failed', message: error.message };
}

const isOfContext = ({ kind, duringLogin }: ClusterError): boolean =>
  kind === 'login' || kind === 'config' || duringLogin;
