/** The table of reasons. Its texts are those of Kubernetes 1.30 to 1.38, etcd 3.5 to 3.7 and kine. */
import { CLIENT_REASONS } from './clientReasons';
import { LIST_REASONS } from './listReasons';
import type { Reason } from './model';
import { SELECTOR_REASONS } from './selectorReasons';
import { SERVER_REASONS } from './serverReasons';
import { STORAGE_REASONS } from './storageReasons';
import { WEBHOOK_REASONS } from './webhookReasons';

/**
 * The first entry that matches counts, in this order and then in that of its file. A webhook's
 * answer may quote any error, and a watch cache quotes the error of a webhook or of the storage.
 */
export const REASONS: readonly Reason[] = [
  ...WEBHOOK_REASONS,
  ...STORAGE_REASONS,
  ...SERVER_REASONS,
  ...CLIENT_REASONS,
  ...LIST_REASONS,
  ...SELECTOR_REASONS,
];
