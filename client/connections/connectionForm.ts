/** Asks for a connection until it connects. What fails is corrected in the field that caused it. */
import { splitList } from '#common/input/splitList';
import { asSentence } from '#common/text/sentences';
import type {
  ConnectionField,
  DiagnosedEndpoint,
  ImportParams,
} from '#protocol/connections/connections';
import type { Failure, FailureCode, FailureError } from '#protocol/messages/errors';
import type { ConnectionStatus } from '#protocol/connections/status';
import type { ConnectionSetting } from '#protocol/settings';
import { cancelledFailure, failureOfRequest } from '../common/failure';
import type { LspCaller } from '../lsp/lspClient';

/** The input of a failed connection attempt, and why it failed. */
export interface Refused {
  readonly endpoints: string;
  readonly name: string;
  readonly sentence: string;
}

export type FileField = 'ca' | 'cert' | 'key';
export type FormTextField = 'serverName' | 'user' | 'root';

/** User prompts. Each returns undefined if dismissed. */
export interface FormPrompts {
  /** Asks for endpoints. With `refused`, asks the user to correct them. */
  endpoints(refused: Refused | undefined): Promise<string | undefined>;
  name(
    endpoints: string,
    taken: readonly string[],
    refused: Refused | undefined,
  ): Promise<string | undefined>;
  /** Asks the user to type or pick a path. `why` describes the problem, or is empty. */
  file(field: FileField, given: string, why: string): Promise<string | undefined>;
  /** Asks for a folder of certificates; empty to choose each file. `why` describes the problem, or is empty. */
  certificateFolder(given: string, why: string): Promise<string | undefined>;
  text(field: FormTextField, given: string, why: string): Promise<string | undefined>;
  /** Which field to change; `connect` when all are as they should be. */
  chooseField(connection: ConnectionSetting): Promise<ConnectionField | 'connect' | undefined>;
  /** Shows that the endpoints are being checked, since no prompt is open meanwhile. */
  whileChecking<T>(work: () => Promise<T>): Promise<T>;
  importSource(): Promise<ImportParams | undefined>;
  importNotes(notes: readonly string[]): void;
  /** Asks whether to save a failed connection for editing by hand. Not awaited. */
  keepAnyway(name: string): Promise<boolean>;
  notKept(sentence: string): void;
}

export interface ConnectionFormSetup {
  readonly lsp: LspCaller;
  readonly prompts: FormPrompts;
  readonly settings: { addConnection(connection: ConnectionSetting): Promise<void> };
  readonly change: (before: ConnectionSetting, next: ConnectionSetting) => Promise<void>;
  readonly expand: (connection: ConnectionSetting) => ConnectionSetting;
  readonly names: () => readonly string[];
  readonly open: (connection: ConnectionSetting) => Promise<ConnectionStatus>;
  /** Uses it for this connection until VS Code is closed. */
  readonly usePassword: (connection: ConnectionSetting, password: string) => void;
  readonly saved: () => void;
}

interface Problem {
  readonly field: ConnectionField;
  readonly sentence: string;
}

interface Result {
  readonly connection: ConnectionSetting;
  readonly status: ConnectionStatus;
}

const correctable: ReadonlySet<FailureCode> = new Set(['etcd', 'timeout', 'badRequest']);

/** Whether the user left the prompt for a password or a passphrase. */
export const wentBack = ({ code, needs }: Failure): boolean =>
  code === 'cancelled' && needs !== undefined;

const isCorrectable = (failure: Failure): boolean =>
  correctable.has(failure.code) || wentBack(failure);

const notChanged = (): FailureError => cancelledFailure('The connection was not changed.');

export class ConnectionForm {
  constructor(private readonly setup: ConnectionFormSetup) {}

  /** Saves the connection only if it connects. */
  async add(): Promise<ConnectionStatus> {
    const typed = await this.askForConnection();
    const connection = await this.withTls(typed);
    if (connection === undefined) throw this.givenUp('no certificates were given', typed);
    return this.addFrom(connection);
  }

  /** Adds a connection from a manifest, certificates or etcdctl, and asks for its name. */
  async import(): Promise<ConnectionStatus> {
    const { lsp, prompts, names, expand, usePassword } = this.setup;
    const source = await prompts.importSource();
    if (source === undefined) throw cancelledFailure('Nothing was imported.');

    const imported = await lsp.request('etcdList/importConnection', source);
    if (imported.notes.length > 0) prompts.importNotes(imported.notes);
    const { connection: found, password } = imported;
    const endpoints = found.endpoints.join(', ');
    const suggested = { endpoints, name: found.name, sentence: '' };
    const name = await prompts.name(endpoints, names(), found.name === '' ? undefined : suggested);
    if (name === undefined) throw cancelledFailure('Nothing was imported: no name was given.');

    const connection = { ...found, name: name.trim() };
    if (password !== undefined) usePassword(expand(connection), password);
    return this.addFrom(connection);
  }

  /** Changes field after field; the settings change once it connects. */
  async edit(before: ConnectionSetting): Promise<ConnectionStatus> {
    const { prompts, change, saved } = this.setup;
    let connection = before;
    for (;;) {
      const field = await prompts.chooseField(connection);
      if (field === undefined) throw notChanged();
      if (field === 'connect') break;

      connection = (await this.ask(field, connection, '')) ?? connection;
    }

    const result = await this.untilConnected(connection, false);
    await change(before, { ...result.connection, name: before.name });
    saved();
    return result.status;
  }

  private async addFrom(start: ConnectionSetting): Promise<ConnectionStatus> {
    const { connection, status } = await this.untilConnected(start, true);
    await this.setup.settings.addConnection(connection);
    this.setup.saved();
    return status;
  }

  private async untilConnected(start: ConnectionSetting, isNew: boolean): Promise<Result> {
    let connection = start;
    for (;;) {
      const { status, failure } = await tryToConnect(
        () => this.setup.open(connection),
        isCorrectable,
      );
      if (failure === undefined) return { connection, status };

      const { field, sentence } = await this.problemOf(connection, failure);
      const corrected = await this.ask(field, connection, sentence);
      if (corrected === undefined) {
        throw isNew ? this.givenUp('it was not corrected', connection) : notChanged();
      }

      connection = corrected;
    }
  }

  private async askForConnection(): Promise<ConnectionSetting> {
    const { prompts } = this.setup;
    const endpoints = await prompts.endpoints(undefined);
    if (endpoints === undefined) throw this.givenUp('no endpoint was given');

    const name = await prompts.name(endpoints, this.setup.names(), undefined);
    if (name === undefined) throw this.givenUp('no name was given');
    return { name: name.trim(), endpoints: splitList(endpoints) };
  }

  /** Finds out whether the first endpoint speaks TLS, and asks for certificates if it needs them. */
  private async withTls(connection: ConnectionSetting): Promise<ConnectionSetting | undefined> {
    const { name, endpoints, tls } = connection;
    if (tls !== undefined || endpoints.some((each) => /^(?:http|unix):\/\//i.test(each))) {
      return connection;
    }

    const secure = endpoints.map((each) => (each.includes('://') ? each : `https://${each}`));
    const [found] = await this.diagnose({ name, endpoints: secure.slice(0, 1) });
    const changed = { ...connection, endpoints: secure };
    if (found?.field === 'ca' || found?.field === 'clientCertificate') {
      return this.askFolder(changed, found.field);
    }

    return found?.speaksTls ? changed : connection;
  }

  private async askFolder(
    connection: ConnectionSetting,
    missing: ConnectionField,
  ): Promise<ConnectionSetting | undefined> {
    const { lsp, prompts } = this.setup;
    let path = await prompts.certificateFolder('', '');
    while (path) {
      try {
        const found = await lsp.request('etcdList/importConnection', { kind: 'path', path });
        return { ...connection, tls: found.connection.tls ?? {} };
      } catch (error) {
        const { code, sentence } = failureOfRequest(error);
        if (code !== 'badRequest') throw error;

        path = await prompts.certificateFolder(path, sentence);
      }
    }

    // An empty path means that the user wants to choose each file.
    return path === undefined ? undefined : this.ask(missing, connection, '');
  }

  /** Empty if the diagnosis itself fails: connecting then reports the reason. */
  private async diagnose(connection: ConnectionSetting): Promise<readonly DiagnosedEndpoint[]> {
    const { lsp, expand, prompts } = this.setup;
    try {
      const params = { connection: expand(connection) };
      return await prompts.whileChecking(() => lsp.request('etcdList/diagnose', params));
    } catch {
      return [];
    }
  }

  /** The step that failed says which field is wrong; without one the endpoints are asked for again. */
  private async problemOf(connection: ConnectionSetting, failure: Failure): Promise<Problem> {
    if (wentBack(failure)) {
      return { field: failure.needs === 'password' ? 'user' : 'clientCertificate', sentence: '' };
    }

    for (const { checks, fix, field } of await this.diagnose(connection)) {
      const failed = checks.find(({ outcome }) => outcome === 'failed');
      if (failed === undefined || fix === undefined || field === undefined) continue;
      return { field, sentence: `${asSentence(failed.text)} ${fix}` };
    }

    return { field: 'endpoints', sentence: failure.sentence };
  }

  /** Asks for a new value of one field. Returns the updated connection; undefined if dismissed. */
  private async ask(
    field: ConnectionField,
    connection: ConnectionSetting,
    why: string,
  ): Promise<ConnectionSetting | undefined> {
    switch (field) {
      case 'endpoints':
        return this.askEndpoints(connection, why);
      case 'ca':
        return this.askFiles(connection, ['ca'], why);
      case 'clientCertificate':
        return this.askFiles(connection, ['cert', 'key'], why);
      case 'serverName': {
        const { tls = {} } = connection;
        const given = await this.setup.prompts.text(field, tls.serverName ?? '', why);
        if (given === undefined) return undefined;
        return { ...connection, tls: withMember(tls, field, given.trim()) };
      }
      default: {
        const given = await this.setup.prompts.text(field, connection[field] ?? '', why);
        return given === undefined ? undefined : withMember(connection, field, given.trim());
      }
    }
  }

  private async askEndpoints(
    connection: ConnectionSetting,
    sentence: string,
  ): Promise<ConnectionSetting | undefined> {
    const { prompts, names } = this.setup;
    const { name } = connection;
    const before = { endpoints: connection.endpoints.join(', '), name, sentence };
    const endpoints = await prompts.endpoints(before);
    if (endpoints === undefined) return undefined;

    const changed = { ...connection, endpoints: splitList(endpoints) };

    // A saved connection keeps its name.
    if (names().includes(name)) return changed;

    const chosen = await prompts.name(endpoints, names(), before);
    return chosen === undefined ? undefined : this.withTls({ ...changed, name: chosen.trim() });
  }

  private async askFiles(
    connection: ConnectionSetting,
    fields: readonly FileField[],
    why: string,
  ): Promise<ConnectionSetting | undefined> {
    let tls = connection.tls ?? {};
    for (const field of fields) {
      // The old key and its problem belong to the old certificate.
      const isOtherCertificate = tls.cert !== connection.tls?.cert;
      const needsNewKey = field === 'key' && (isOtherCertificate || tls.key === undefined);
      const path = needsNewKey
        ? await this.setup.prompts.file(field, keyBeside(tls.cert), '')
        : await this.setup.prompts.file(field, tls[field] ?? '', why);
      if (path === undefined) return undefined;

      tls = withMember(tls, field, path.trim());
    }

    return { ...connection, tls };
  }

  private givenUp(why: string, connection?: ConnectionSetting): FailureError {
    if (connection) {
      this.offerToKeep(connection).catch((error: unknown) =>
        this.setup.prompts.notKept(failureOfRequest(error).sentence),
      );
    }

    return cancelledFailure(`No connection was added: ${why}.`);
  }

  private async offerToKeep(connection: ConnectionSetting): Promise<void> {
    const { prompts, settings, saved } = this.setup;
    if (!(await prompts.keepAnyway(connection.name))) return;

    await settings.addConnection(connection);
    saved();
  }
}

/** Guesses the path of a certificate's key: kubeadm and others name both files alike. */
const keyBeside = (certificate = ''): string => certificate.replace(/\.(?:crt|cert)$/, '.key');

/** Copies an object with one member set to the text. An empty text removes the member. */
function withMember<T extends object>(from: T, name: string & keyof T, text: string): T {
  const others = Object.entries(from).filter(([key]) => key !== name);
  return Object.fromEntries(text === '' ? others : [...others, [name, text]]) as T;
}

/** Connects, and returns the status with any failure. Rethrows an error that the user cannot correct. */
export async function tryToConnect(
  connect: () => Promise<ConnectionStatus>,
  canCorrect: (failure: Failure) => boolean,
): Promise<{ status: ConnectionStatus; failure: Failure | undefined }> {
  try {
    const status = await connect();
    return { status, failure: status.state === 'disconnected' ? status.failure : undefined };
  } catch (error) {
    const failure = failureOfRequest(error);
    if (!canCorrect(failure)) throw error;
    return { status: { state: 'disconnected', failure }, failure };
  }
}
