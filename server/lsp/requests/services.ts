import type { Clock } from '#common/time/clock';
import type { Log } from '#common/process/log';
import type { LspNotification, LspNotifications } from '#protocol/messages/lsp';
import type { ConnectionHolder } from '../connections/connectionHolder';
import type { ServerSettings } from '../editor/settings';

/** What most request handlers need. */
export interface Services {
  readonly holder: ConnectionHolder;
  readonly settings: ServerSettings;
  readonly clock: Clock;
  readonly log: Log;
}

/** Never fails: a client that is gone needs no notification. */
export type Notify = <N extends LspNotification>(method: N, value: LspNotifications[N]) => void;
