/** The error catalogue of both front ends: a code, a sentence and data for any error. */
import { TemporaryFolderError } from '#common/files/temporaryFolder';
import { ClusterError } from '#engine/sources/apiServer/client/errors';
import { upperFirst } from '#common/text/sentences';
import { ConnectionConfigError } from '#engine/etcd/configError';
import { EtcdError } from '#engine/etcd/errors';
import { DecodeError, TransformError } from '#engine/kube/decode/errors';
import { SelectorError } from '#engine/kube/selectors/types';
import { NotFoundError, RequestError, TokenLoopError } from '#engine/lists/errors';
import { ScrapeError } from '#engine/scrape/errors';
import type { Failure } from '#protocol/messages/failure';
import { NoHistoryError } from '#engine/sources/history/errors';
import { BoltError, SnapshotFileError } from '#engine/sources/snapshot/errors';
import { StoreError } from '#engine/store/errors';
import { ListFailedError } from '#engine/store/interfaces';
import { TargetError } from '#engine/lists/targets/errors';
import { messageText, type FailureText } from './failureText';
import type { Remedies } from './remedies';
import {
  notFoundFailure,
  requestFailure,
  selectorFailure,
  targetFailure,
  tokenLoopFailure,
} from './requestFailures';
import { clusterFailure, configFailure, etcdFailure, snapshotFailure } from './sourceFailures';
import { storeFailure, unreadableReason } from './storeFailures';

export interface DescribedFailure {
  readonly failure: Failure;
  /** The failure's sentence as it follows `error:` on the command line. */
  readonly text: string;
}

export function describeFailure(error: unknown, remedies: Remedies): DescribedFailure {
  const { text, keepsCase, ...data } = failureText(error, remedies);
  const start = keepsCase ? text : upperFirst(text);
  return { failure: { ...data, sentence: /[.?]$/.test(start) ? start : `${start}.` }, text };
}

function failureText(error: unknown, remedies: Remedies): FailureText {
  if (error instanceof ListFailedError) return failureText(error.cause, remedies);
  if (error instanceof StoreError) return storeFailure(error, remedies);
  if (error instanceof RequestError) return requestFailure(error.fault, remedies);
  if (error instanceof SelectorError) return selectorFailure(error, 'selector');
  if (error instanceof TargetError) return targetFailure(error, remedies);
  if (error instanceof NotFoundError) return notFoundFailure(error, remedies);
  if (error instanceof TokenLoopError) return tokenLoopFailure(error);
  if (error instanceof EtcdError) return etcdFailure(error, remedies);
  if (error instanceof ConnectionConfigError) return configFailure(error);
  if (error instanceof ClusterError) return clusterFailure(error, remedies);
  if (error instanceof SnapshotFileError) return snapshotFailure(error.cause, error.path);
  if (error instanceof BoltError) return snapshotFailure(error);
  if (error instanceof NoHistoryError) return { code: 'badRequest', text: error.message };

  if (error instanceof ScrapeError) {
    return {
      code: 'badRequest',
      text: `cannot read the API server's metrics: ${messageText(error)}`,
    };
  }

  if (error instanceof DecodeError || error instanceof TransformError) {
    const reason = unreadableReason(error, remedies);
    return {
      code: 'unreadable',
      text: `an object cannot be read: ${reason}; look at its stored value`,
    };
  }

  if (error instanceof TemporaryFolderError) return { code: 'internal', text: error.message };

  const { seeLog } = remedies;
  const advice = seeLog === undefined ? '' : `. ${upperFirst(seeLog)}`;
  return { code: 'internal', text: `unexpected error: ${messageText(error)}${advice}` };
}
