/** Connects, disconnects and remembers; the language server holds the connection itself. */
import * as v from 'valibot';
import type { CancellationToken } from 'vscode';
import { plainText } from '#common/text/escape';
import { takeHandle, type ConnectionHandle } from '#protocol/messages/handle';
import { FailureError, type Failure } from '#protocol/messages/errors';
import type { DiagnosedEndpoint } from '#protocol/connections/connections';
import type { ConnectionStatus } from '#protocol/connections/status';
import type { ConnectionSetting } from '#protocol/settings';
import { fits, valueIfValid } from '#protocol/messages/schema';
import {
  sameSource,
  SourceId,
  type ConnectContextParams,
  type ConnectSnapshotParams,
} from '#protocol/connections/sources';
import { cancelledFailure, refused } from '../common/failure';
import { hashAddress } from './address';
import { ConnectionForm, type ConnectionFormSetup, tryToConnect, wentBack } from './connectionForm';
import { ConnectionGone } from './connectionGone';
import type { Prompts } from './connectionPrompts';
import { Emitter } from '../common/emitter';
import type { Memory } from '../common/memory';
import { DEMO, qualifiedId, type KnownSource } from './knownSource';
import { KubeContexts, type KubeContextsSetup } from './kubeContexts';
import type { SecretKind, Secrets } from './secrets';
import { SnapshotFiles } from './snapshots';

export interface ConnectionsSetup extends KubeContextsSetup {
  readonly settings: {
    setContextName(context: string, name: string | undefined): Promise<void>;
    /** Removes the connection if `next` is absent. */
    changeConnection(name: string, next?: ConnectionSetting): Promise<void>;
  } & KubeContextsSetup['settings'] &
    ConnectionFormSetup['settings'];
  readonly secrets: Secrets;
  readonly prompts: Prompts;
  /** Workspace state. */
  readonly memory: Memory;
  /** Whether something runs on the open connection. */
  readonly isBusy: () => boolean;
  readonly expand: (connection: ConnectionSetting) => ConnectionSetting;
  /** Whether the file of a client key says that it is encrypted. */
  readonly isEncrypted: (path: string) => Promise<boolean>;
}

type Connect = (token?: CancellationToken) => Promise<ConnectionStatus>;

interface OpenOptions {
  /** Replaces the saved root while the connection is open. It stays the same connection. */
  readonly root?: string | undefined;
  readonly token?: CancellationToken | undefined;
  /** A dismissed prompt returns to the step before it, so it has a Back button. */
  readonly canGoBack?: boolean;
}

type GivenSecrets = { [K in SecretKind]?: string };

const LAST_SOURCE_KEY = 'etcdList.lastSource';
/** The name of an etcd connection. Earlier versions stored only this. */
const LAST_ETCD_KEY = 'etcdList.lastConnection';
/** Earlier versions stored each rename here: the former name, and the next one. */
const FORMER_NAMES_KEY = 'etcdList.formerNames';
const StoredRenames = v.array(v.tuple([v.string(), v.string()]));

export const untrusted: Failure = {
  code: 'untrusted',
  sentence: 'Trust this workspace to connect to your own clusters.',
};

type SourceDetails = Pick<ConnectionSetting, 'user' | 'encryptionConfig' | 'serializable'> &
  Partial<Record<SecretKind, string | undefined>>;

export class Connections {
  /** Reopens the last connection after a language server restart. */
  private again: Connect | undefined;
  /** The name under which `again` reopens an etcd. */
  private etcdName = '';
  /** Fires when the result of `sources` may have changed. */
  readonly changed = new Emitter<readonly KnownSource[]>();
  readonly contexts: KubeContexts;
  /** The source that was asked for last. While connecting, the status has only its name. */
  requested: SourceId | undefined;

  private status: ConnectionStatus = { state: 'disconnected' };
  private readonly snapshots: SnapshotFiles;
  private readonly form: ConnectionForm;

  constructor(private readonly setup: ConnectionsSetup) {
    this.contexts = new KubeContexts(setup, () => this.noteSettings());
    this.snapshots = new SnapshotFiles(setup.memory);
    this.form = new ConnectionForm({
      ...setup,
      change: (before, next) => this.change(before, next),
      names: () => setup.settings.read().connections.map(({ name }) => name),
      open: (connection) => this.openEtcd(connection, { canGoBack: true }),
      usePassword: (connection, password) =>
        setup.secrets.useInSession(connection, 'password', password),
      saved: () => this.noteSettings(),
    });
  }

  /** Every source but the demo, in a fixed order. Contexts appear after `contexts.find()`. */
  all(): readonly KnownSource[] {
    const etcds = this.setup.settings.read().connections.map((connection): KnownSource => ({
      source: this.sourceOf(connection),
      name: connection.name,
      detail: connection.endpoints.join(', '),
    }));
    return [...etcds, ...this.contexts.all(), ...this.snapshots.all()];
  }

  private sourceOf(written: ConnectionSetting): SourceId {
    const source = { kind: 'etcd', id: written.name } as const;
    try {
      return { ...source, address: hashAddress(this.setup.expand(written)) };
    } catch {
      // A variable is not set, for example. Connecting says so.
      return source;
    }
  }

  /** The names that earlier releases saw renamed or removed. */
  formerNames(): readonly string[] {
    return valueIfValid(StoredRenames, this.setup.memory.get(FORMER_NAMES_KEY))?.flat() ?? [];
  }

  /** Whether the source is a saved etcd that was renamed, changed or removed, and is no longer open. */
  isGone(source: SourceId): boolean {
    if (source.kind !== 'etcd' || this.isOpen(source)) return false;

    return !this.all().some((each) => sameSource(each.source, source));
  }

  /**
   * All sources, for menus. The one used last in this workspace comes first. The contexts that the
   * settings show first follow, or else the current one.
   */
  sources(): readonly KnownSource[] {
    const { memory, settings } = this.setup;
    const hasPinned = settings.read().contexts.length > 0;
    const stored = memory.get(LAST_SOURCE_KEY) ?? { kind: 'etcd', id: memory.get(LAST_ETCD_KEY) };
    const last = fits(SourceId, stored) && stored;
    const rank = ({ source, isCurrent }: KnownSource): number => {
      if (last && sameSource(source, last)) return 0;

      const isPreferred = hasPinned ? this.contexts.isPinned(source) : isCurrent;
      return isPreferred ? 1 : 2;
    };

    return this.all().toSorted((a, b) => rank(a) - rank(b));
  }

  async findSources(): Promise<readonly KnownSource[]> {
    await this.contexts.find();
    return this.sources();
  }

  /** The name that the user sees, also for a source that is not listed. */
  nameOf(source: SourceId): string {
    if (source.kind === 'snapshot') return this.snapshots.nameOf(source.id);

    const known = [DEMO, ...this.all()].find((each) => sameSource(each.source, source));
    return known?.name ?? source.id;
  }

  /** Connects without asking. `root` replaces the storage root of an etcd or a snapshot. */
  async open(
    source: SourceId,
    root?: string,
    token?: CancellationToken,
  ): Promise<ConnectionStatus> {
    const { kind, id } = source;
    if (kind === 'demo') return this.connectDemo(token);

    this.requireTrust();
    switch (kind) {
      case 'etcd':
        return this.openSaved(this.written(source), { root, token });
      case 'snapshot':
        return this.openSnapshot(
          { ...this.snapshots.params(id), ...(root !== undefined && { root }) },
          token,
        );
      case 'context':
        return this.openContext(source, token);
    }
  }

  /**
   * For an action that needs this source. Asks before it stops work on another one. Throws a failure
   * if it does not connect, with the code `cancelled` if the user declines.
   */
  async ensureOpen(source: SourceId, token?: CancellationToken): Promise<ConnectionHandle> {
    if (this.isOpen(source)) return takeHandle(this.status);

    await this.requireKnown(source);
    const { status } = this;
    const isBusy =
      status.state === 'connecting' || (status.state === 'connected' && this.setup.isBusy());
    if (isBusy && !this.isInUse(source)) {
      const agreed = await this.setup.prompts.confirmSwitch(status.name, this.nameOf(source));
      if (!agreed) throw cancelledFailure(`Still connected to "${plainText(status.name)}".`);
    }

    const opened = await this.open(source, undefined, token);
    if (opened.state === 'connected' && sameSource(opened.source, source)) {
      return takeHandle(opened);
    }

    const failure = opened.state === 'disconnected' ? opened.failure : undefined;
    throw failure ? new FailureError(failure) : cancelledFailure('Not connected.');
  }

  isOpen(source: SourceId): boolean {
    return this.status.state === 'connected' && sameSource(this.status.source, source);
  }

  /** Fails before the open connection is given up for a source that does not exist. */
  private async requireKnown(source: SourceId): Promise<void> {
    const { kind, id, kubeconfig } = source;
    if (kind !== 'demo') this.requireTrust();
    if (kind === 'etcd') this.written(source);
    this.contexts.requireFile(source);
    if (kind === 'context' && !(await this.contexts.has(source))) {
      // If the file is gone or broken, this throws the reason.
      if (kubeconfig !== undefined) await this.contexts.read(kubeconfig);
      const file = kubeconfig === undefined ? 'Your default kubeconfig' : plainText(kubeconfig);
      throw refused(`${file} has no context "${plainText(id)}".`);
    }
  }

  /** Needs no trust: nothing of it comes from the workspace. */
  connectDemo(token?: CancellationToken): Promise<ConnectionStatus> {
    const pods = this.setup.settings.read().demoPods;
    const connect: Connect = (until) =>
      this.setup.lsp.request('etcdList/connectDemo', { pods }, until);
    return this.openWith(DEMO.source, connect, token);
  }

  /** Asks for endpoints, a name and what else etcd requires; only what connected is kept. */
  async add(): Promise<ConnectionStatus> {
    this.requireTrust();
    return this.form.add();
  }

  async import(): Promise<ConnectionStatus> {
    this.requireTrust();
    return this.form.import();
  }

  /** Changes an etcd connection or a snapshot, and connects to it. */
  async edit(source: SourceId): Promise<ConnectionStatus> {
    this.requireTrust();
    if (source.kind === 'etcd') return this.form.edit(this.written(source));

    const params = await this.setup.prompts.snapshotOptions(this.snapshots.params(source.id));
    if (params === undefined) throw cancelledFailure('Not changed.');
    return this.openSnapshot(params);
  }

  /** Asks for a snapshot's EncryptionConfiguration, and opens the snapshot with it. */
  async openWithKeys(path: string): Promise<ConnectionStatus> {
    this.requireTrust();
    const encryptionConfig = await this.setup.prompts.encryptionConfig(path);
    if (encryptionConfig === undefined) throw cancelledFailure('Not changed.');
    return this.openSnapshot({ ...this.snapshots.params(path), encryptionConfig });
  }

  /** Saves a changed connection, and deletes its former secrets unless a connection still uses them. */
  private async change(before: ConnectionSetting, next: ConnectionSetting): Promise<void> {
    const { settings, secrets, expand } = this.setup;
    await settings.changeConnection(before.name, next);
    const inUse = settings.read().connections.map((each) => expand(each));

    // The connection is saved and open, even if VS Code's storage fails.
    await secrets.forgetUnused(expand(before), inUse).catch(() => undefined);
  }

  /** Asks for a new name of an etcd connection or a context. It stays open, and keeps its saved secrets. */
  async rename(source: SourceId): Promise<void> {
    const { prompts, settings } = this.setup;
    const name = this.nameOf(source);
    const taken = this.all().flatMap((each) =>
      sameSource(each.source, source) ? [] : [each.name],
    );
    const isContext = source.kind === 'context';
    const next = (await prompts[isContext ? 'contextName' : 'newName'](name, taken))?.trim();
    if (next === undefined || next === name) return;

    if (isContext) {
      await settings.setContextName(qualifiedId(source), next || undefined);
      if (this.isOpen(source)) await this.renameOpen(this.nameOf(source));
    } else {
      await settings.changeConnection(name, { ...this.written(source), name: next });
      if (this.isOpen(source)) {
        await this.renameOpen(next);
        await this.noteUsed({ ...source, id: next });
      }
    }

    this.noteSettings();
  }

  private async renameOpen(name: string): Promise<void> {
    this.etcdName = name;
    const handle = takeHandle(this.status);
    await this.setup.lsp.request('etcdList/renameConnection', { handle, name });
  }

  /** The secrets that VS Code has saved for a source. */
  savedSecrets(source: SourceId): readonly SecretKind[] {
    const { secrets, expand } = this.setup;
    return source.kind === 'etcd' ? secrets.savedKinds(expand(this.written(source))) : [];
  }

  /** Removes an etcd connection from the settings, or a snapshot from the view. Deletes the secrets in `forget` too. */
  async remove(source: SourceId, forget: readonly SecretKind[] = []): Promise<void> {
    const { settings, secrets, expand } = this.setup;
    const isInUse = this.isInUse(source);
    if (source.kind === 'snapshot') {
      await this.snapshots.remove(source.id);
    } else {
      const connection = expand(this.written(source));
      for (const kind of forget) await secrets.forget(connection, kind);
      secrets.endSession(connection);
      await settings.changeConnection(source.id);
    }

    this.noteSettings();
    if (isInUse) await this.disconnect();
  }

  /** Forgets a file of "Open kubeconfig…", and closes its context. */
  async removeKubeconfig(path: string): Promise<void> {
    await this.contexts.removeFile(path);
    if (this.requested?.kubeconfig !== path) return;

    this.noteSettings();
    if (this.isInUse(this.requested)) await this.disconnect();
  }

  /** How a request names a context. Throws a failure for a file that the user has not opened. */
  contextParams(source: SourceId): ConnectContextParams {
    this.contexts.requireFile(source);
    const { id, kubeconfig } = source;
    const file = kubeconfig !== undefined && { kubeconfig };
    return { context: id, ...file, name: this.nameOf(source) };
  }

  /** Checks a connection step by step, without affecting the open one. */
  async diagnose(
    source: SourceId,
    token?: CancellationToken,
  ): Promise<readonly DiagnosedEndpoint[]> {
    this.requireTrust();
    const connection = this.setup.expand(this.written(source));
    const given = await this.givenSecrets(connection);
    return this.setup.lsp.request('etcdList/diagnose', { connection, ...given.secrets }, token);
  }

  /** Whether the source is open, or being opened. */
  isInUse(source: SourceId): boolean {
    const { status, requested } = this;
    if (status.state !== 'connecting') return this.isOpen(source);
    return requested !== undefined && sameSource(requested, source);
  }

  private written(source: SourceId): ConnectionSetting {
    const { connections } = this.setup.settings.read();
    const found = connections.find((each) => sameSource(this.sourceOf(each), source));
    if (found) return found;

    const { status } = this;
    throw new ConnectionGone(source, status.state === 'connected' ? status : undefined);
  }

  noteSettings(): void {
    this.changed.fire(this.sources());
  }

  /** Call with each status from the language server. */
  noteStatus(status: ConnectionStatus, isServerGone = false): void {
    this.status = status;

    // Do not reopen a connection that ended by itself, such as the demo.
    if (status.state === 'disconnected' && status.failure && !isServerGone) this.again = undefined;
  }

  disconnect(): Promise<ConnectionStatus> {
    this.again = undefined;
    return this.setup.lsp.request('etcdList/disconnect', null);
  }

  probe(): Promise<ConnectionStatus> {
    return this.setup.lsp.request('etcdList/probe', { handle: takeHandle(this.status) });
  }

  /** Reconnects after a server restart, if the user was connected. */
  async restore(): Promise<void> {
    await this.again?.();
  }

  /** The settings of a source, and the secrets that the user gave for it. Never prompts. */
  async detailsOf(source: SourceId): Promise<SourceDetails> {
    if (source.kind === 'snapshot') return this.snapshots.params(source.id);

    const { settings, secrets, expand } = this.setup;
    const saved = settings
      .read()
      .connections.find((each) => sameSource(this.sourceOf(each), source));
    if (saved === undefined) return {};

    const connection = expand(saved);
    const password = await secrets.get(connection, 'password');
    return { ...connection, password, passphrase: await secrets.get(connection, 'passphrase') };
  }

  requireTrust(): void {
    if (!this.setup.isTrusted()) throw new FailureError(untrusted);
  }

  private async openWith(
    source: SourceId,
    connect: Connect,
    token?: CancellationToken,
  ): Promise<ConnectionStatus> {
    this.requested = source;
    const status = await connect(token);
    if (status.state === 'connected') this.again = connect;
    return status;
  }

  private async openContext(
    source: SourceId,
    token?: CancellationToken,
  ): Promise<ConnectionStatus> {
    this.contexts.requireFile(source);
    const connect: Connect = (until) =>
      this.setup.lsp.request('etcdList/connectContext', this.contextParams(source), until);
    const status = await this.openWith(source, connect, token);
    if (status.state === 'connected') await this.noteUsed(source);
    return status;
  }

  private async openSnapshot(
    params: ConnectSnapshotParams,
    token?: CancellationToken,
  ): Promise<ConnectionStatus> {
    const source: SourceId = { kind: 'snapshot', id: params.path };
    const name = this.nameOf(source);
    const connect: Connect = (until) =>
      this.setup.lsp.request('etcdList/connectSnapshot', { ...params, name }, until);
    const { prompts } = this.setup;
    const { status, failure } = await tryToConnect(
      () => this.openWith(source, connect, token),
      ({ canSkipDamage }) => canSkipDamage === true,
    );
    if (failure?.canSkipDamage) {
      if (!(await prompts.confirmSkipDamage(failure.sentence))) {
        throw cancelledFailure(failure.sentence);
      }

      return this.openSnapshot({ ...params, skipsDamage: true }, token);
    }

    if (status.state !== 'connected') return status;

    if (status.damage !== undefined) prompts.warnOfDamage(status.damage);
    if (status.noChecksum !== undefined) prompts.noteNoChecksum(status.noChecksum);
    await this.snapshots.keep(params);
    await this.noteUsed(source);
    return status;
  }

  private async noteUsed(source: SourceId): Promise<void> {
    await this.setup.memory.update(LAST_SOURCE_KEY, source);
    this.noteSettings();
  }

  /** Asks for a user if etcd now requires one, and saves it once it connects. */
  private async openSaved(
    saved: ConnectionSetting,
    options: OpenOptions,
  ): Promise<ConnectionStatus> {
    const { status, failure } = await tryToConnect(
      () => this.openEtcd(saved, options),
      ({ needs }) => needs === 'user',
    );
    if (failure?.needs !== 'user') return status;

    const { prompts } = this.setup;
    let why = 'This etcd requires a user. Enter its name; you enter the password next.';
    let user: string | undefined = '';
    for (;;) {
      user = (await prompts.text('user', user, why))?.trim();
      if (!user) throw new FailureError(failure);

      const withUser = { ...saved, user };
      const opened = await tryToConnect(
        () => this.openEtcd(withUser, { ...options, canGoBack: true }),
        wentBack,
      );
      if (opened.status.state === 'connected') await this.change(saved, withUser);

      if (!opened.failure || !wentBack(opened.failure)) return opened.status;

      why = '';
    }
  }

  private async openEtcd(
    written: ConnectionSetting,
    { root, token, canGoBack = false }: OpenOptions,
  ): Promise<ConnectionStatus> {
    const { expand } = this.setup;
    const address = hashAddress(expand(written));
    const connection = expand(root === undefined ? written : { ...written, root });
    const { secrets: given, asked } = await this.givenSecrets(connection, canGoBack);
    this.requested = { kind: 'etcd', id: connection.name, address };
    for (;;) {
      const { status, failure } = await tryToConnect(
        () => this.setup.lsp.request('etcdList/connect', { connection, address, ...given }, token),
        ({ needs }) => needs !== undefined && needs !== 'user',
      );
      const wanted = failure?.needs;

      // Only secrets are asked for here. The caller asks for a missing user.
      if (wanted === undefined || wanted === 'user') {
        if (status.state === 'connected') await this.succeeded(connection, address, given, asked);
        return status;
      }

      // A saved secret that was refused must not be tried again.
      await this.setup.secrets.forget(connection, wanted).catch(() => undefined);
      given[wanted] = await this.ask(wanted, connection, given[wanted] !== undefined, canGoBack);
      asked.add(wanted);
    }
  }

  /** Returns the saved secrets, and prompts for missing ones. */
  private async givenSecrets(
    connection: ConnectionSetting,
    canGoBack = false,
  ): Promise<{ readonly secrets: GivenSecrets; readonly asked: Set<SecretKind> }> {
    const secrets: GivenSecrets = {};
    const asked = new Set<SecretKind>();
    for (const kind of await this.neededSecrets(connection)) {
      // If VS Code's storage fails, prompt as if nothing were saved.
      const kept = await this.setup.secrets.get(connection, kind).catch(() => undefined);
      if (kept === undefined) asked.add(kind);
      secrets[kind] = kept ?? (await this.ask(kind, connection, false, canGoBack));
    }

    return { secrets, asked };
  }

  private async neededSecrets({ user, tls }: ConnectionSetting): Promise<readonly SecretKind[]> {
    const encrypted = tls?.key !== undefined && (await this.setup.isEncrypted(tls.key));
    return [...(user ? ['password' as const] : []), ...(encrypted ? ['passphrase' as const] : [])];
  }

  private async ask(...question: Parameters<Prompts['secret']>): Promise<string> {
    const value = await this.setup.prompts.secret(...question);
    if (value !== undefined) return value;

    const [needs] = question;
    throw new FailureError({
      code: 'cancelled',
      sentence: `Not connected: ${needs} missing.`,
      needs,
    });
  }

  private async succeeded(
    connection: ConnectionSetting,
    address: string,
    given: GivenSecrets,
    asked: ReadonlySet<SecretKind>,
  ): Promise<void> {
    const { lsp, secrets } = this.setup;
    this.etcdName = connection.name;
    this.again = () =>
      lsp.request('etcdList/connect', {
        connection: { ...connection, name: this.etcdName },
        address,
        ...given,
      });
    for (const kind of asked) {
      const value = given[kind];
      if (value === undefined) continue;

      secrets.useInSession(connection, kind, value);
      this.offerToRemember(kind, connection, value).catch((error: unknown) =>
        this.setup.prompts.notRemembered(error),
      );
    }

    await this.noteUsed({ kind: 'etcd', id: connection.name, address });
  }

  private async offerToRemember(
    kind: SecretKind,
    connection: ConnectionSetting,
    value: string,
  ): Promise<void> {
    const { prompts, secrets } = this.setup;
    if (await prompts.remember(kind, connection)) await secrets.remember(connection, kind, value);
  }
}
