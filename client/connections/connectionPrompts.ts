/** The questions that connecting may ask. */
import type { ConnectSnapshotParams } from '#protocol/connections/sources';
import type { ConnectionSetting } from '#protocol/settings';
import type { FormPrompts } from './connectionForm';
import type { SecretKind } from './secrets';

/** User prompts. Each returns undefined if dismissed. */
export interface Prompts extends FormPrompts {
  newName(name: string, taken: readonly string[]): Promise<string | undefined>;
  /** Asks for a context's display name. An empty one means the default. */
  contextName(name: string, taken: readonly string[]): Promise<string | undefined>;
  snapshotOptions(before: ConnectSnapshotParams): Promise<ConnectSnapshotParams | undefined>;
  /** Asks for the file with the keys of this snapshot. */
  encryptionConfig(snapshot: string): Promise<string | undefined>;
  warnOfDamage(sentences: string): void;
  noteNoChecksum(sentence: string): void;
  /** Shows why a damaged snapshot did not open, and offers to read what is left. */
  confirmSkipDamage(sentences: string): Promise<boolean>;
  /** Asks before an action stops work on the open connection. */
  confirmSwitch(from: string, to: string): Promise<boolean>;
  secret(
    kind: SecretKind,
    connection: ConnectionSetting,
    again: boolean,
    canGoBack: boolean,
  ): Promise<string | undefined>;
  /** Connecting does not wait for this prompt. */
  remember(kind: SecretKind, connection: ConnectionSetting): Promise<boolean>;
  notRemembered(error: unknown): void;
}
