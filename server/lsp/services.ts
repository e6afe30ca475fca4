import type { Clock } from '#common/clock';
import type { Log } from '#common/log';
import type { LspNotification, LspNotifications } from '#protocol/lsp';
import type { ConnectionHolder } from './connections/connectionHolder';
import type { ServerSettings } from './settings';

/** What most request handlers need. */
export interface Services {
  readonly holder: ConnectionHolder;
  readonly settings: ServerSettings;
  readonly clock: Clock;
  readonly log: Log;
}

/** Never fails: a client that is gone needs no notification. */
export type Notify = <N extends LspNotification>(method: N, value: LspNotifications[N]) => void;
