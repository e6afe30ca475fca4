/** Passwords and passphrases: saved in VS Code if the user agrees, else for this session only. */
import { createHash } from 'node:crypto';
import type { SecretStorage } from 'vscode';
import type { ConnectionSetting, OptionName } from '#protocol/settings';
import type { Memory } from '../common/memory';

const KINDS = ['password', 'passphrase'] as const;
export type SecretKind = (typeof KINDS)[number];

export type SecretStore = Pick<SecretStorage, 'get' | 'store' | 'delete'>;

const indexKey = 'etcdList.secrets';

export class Secrets {
  private readonly session = new Map<string, string>();

  constructor(
    private readonly store: SecretStore,
    private readonly memory: Memory,
  ) {}

  async get(connection: ConnectionSetting, kind: SecretKind): Promise<string | undefined> {
    const key = keyOf(connection, kind);
    return this.session.get(key) ?? (await this.store.get(key));
  }

  useInSession(connection: ConnectionSetting, kind: SecretKind, value: string): void {
    this.session.set(keyOf(connection, kind), value);
  }

  /** Drops the secrets of a connection that were given only for this session. */
  endSession(connection: ConnectionSetting): void {
    for (const kind of KINDS) this.session.delete(keyOf(connection, kind));
  }

  savedKinds(connection: ConnectionSetting): SecretKind[] {
    return KINDS.filter((kind) => this.index().includes(keyOf(connection, kind)));
  }

  async remember(connection: ConnectionSetting, kind: SecretKind, value: string): Promise<void> {
    const key = keyOf(connection, kind);
    await this.store.store(key, value);
    await this.memory.update(indexKey, [...new Set([...this.index(), key])]);
  }

  async forget(connection: ConnectionSetting, kind: SecretKind): Promise<void> {
    const key = keyOf(connection, kind);
    this.session.delete(key);
    await this.store.delete(key);
    await this.memory.update(
      indexKey,
      this.index().filter((one) => one !== key),
    );
  }

  /** Forgets the secrets of a connection's former settings, unless one of `inUse` shares them. */
  async forgetUnused(
    former: ConnectionSetting,
    inUse: readonly ConnectionSetting[],
  ): Promise<void> {
    for (const kind of KINDS) {
      const isShared = inUse.some((each) => keyOf(each, kind) === keyOf(former, kind));
      if (!isShared) await this.forget(former, kind);
    }
  }

  /** Returns how many secrets VS Code had saved. */
  async forgetAll(): Promise<number> {
    const keys = this.index();
    this.session.clear();
    for (const key of keys) await this.store.delete(key);
    await this.memory.update(indexKey, []);
    return keys.length;
  }

  private index(): readonly string[] {
    const kept = this.memory.get(indexKey);
    return Array.isArray(kept) ? kept.filter((key) => typeof key === 'string') : [];
  }
}

/**
 * Keys a secret by the connection's settings, not its name. A workspace that points the same name
 * elsewhere, or turns off certificate checks, does not get it.
 */
function keyOf(connection: ConnectionSetting, kind: SecretKind): string {
  const { endpoints, user = '', tls = {} } = connection;
  const { ca = '', cert = '', key = '', serverName = '', skipVerify = false } = tls;

  // Any change to these, or to their order, loses every saved secret.
  const always = { endpoints, user, ca, cert, key, serverName, skipVerify };

  // Give the option's value if it decides whom we trust or who we are, and otherwise undefined.
  const ifSet: Record<Exclude<OptionName, keyof typeof always>, unknown> = {
    root: undefined,
    encryptionConfig: undefined,
    serializable: undefined,
  };
  const set = Object.entries(ifSet).filter(([, value]) => value !== undefined);

  const said = JSON.stringify([...Object.values(always), ...set]);
  return `etcdList.${kind}.${createHash('sha256').update(said).digest('hex')}`;
}
