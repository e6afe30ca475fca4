/** Collects the kinds whose objects may be missing from a list of every kind. */
import { STATUS_CODES } from 'node:http';
import { isStoreError } from '#engine/store/errors';
import type { KindsGap } from '#protocol/queries/kindsSearched';
import { ClusterError, lacksPermission, NeedsAcceptError, StatusError } from '../client/errors';
import { isCustomGroup } from '../discovery';
import { OutageError } from './outageCheck';

type Reason = Pick<KindsGap, 'why' | 'message'>;

const API_PATH = /\/apis?\/[^\s:]+/;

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

/**
 * Why a kind of this API group could not be read. Throws the error if it concerns the whole list, as a
 * failed login does. Once the kind's list `hasBegun`, a 403 is a failure: it leaves a part of the kind.
 */
export function reasonOf(error: unknown, group: string, hasBegun = false): Reason {
  if (error instanceof OutageError) return { why: 'notTried', message: causeText(error.cause) };
  if (lacksPermission(error) && !hasBegun) return { why: 'forbidden' };
  if (isSilence(error)) return { why: 'noAnswer' };
  if (error instanceof NeedsAcceptError) return { why: 'throughKubectl' };

  // Discovery has accepted our login, so this is an aggregated server that does not trust the API server.
  const isExtensionLocked =
    error instanceof StatusError && error.status === 401 && isCustomGroup(group);
  return { why: 'failed', message: isExtensionLocked ? statusText(error) : causeText(error) };
}

/** An error's text without the kind's path, so that equal causes have one message. Throws as `reasonOf` does. */
function causeText(error: unknown): string {
  if (isStoreError(error)) return error.message;
  if (!(error instanceof ClusterError) || isOfContext(error)) throw error;

  return error instanceof StatusError ? statusText(error) : error.message.replace(API_PATH, 'it');
}

function statusText({ status, reason, upstream }: StatusError): string {
  const name = reason || (STATUS_CODES[status] ?? '');
  const title = `${status} ${name}`.trim();
  return upstream === '' || upstream === name ? title : `${title}: ${upstream}`;
}

const isOfContext = ({ kind, duringLogin }: ClusterError): boolean =>
  kind === 'login' || kind === 'config' || duringLogin;
