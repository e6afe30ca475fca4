/** Requests that help to describe a connection: imports, and the diagnosis of one that fails. */
import type { Clock } from '#common/time/clock';
import { plainMessage } from '#engine/notices/failureText';
import {
  connectionFromCommand,
  connectionFromEnvironment,
} from '#engine/sources/import/fromEtcdctl';
import { connectionFromPath } from '#engine/sources/import/fromPath';
import { ImportError, type ImportedConnection } from '#engine/sources/import/importedConnection';
import { examineConnection } from '#engine/sources/doctor/examineConnection';
import type { ConnectionWords, OwnConfig } from '#engine/sources/doctor/model';
import { DEFAULT_ROOT } from '#engine/kube/resources/resources';
import type {
  ConnectionField,
  DiagnosedEndpoint,
  ImportParams,
  ImportResult,
} from '#protocol/connections/connections';
import type { ConnectParams } from '#protocol/model';
import { ConnectionFileError, readerConfig, whyFileFails } from '../connections/connectionConfig';
import { badRequest } from '../editor/failures';
import type { Router } from '../requests/router';
import type { Services } from '../requests/services';
import { readSmallFile } from '#common/files/smallFile';

export function registerConnectionHelp(router: Router, { holder, clock }: Services): void {
  router.handle('etcdList/importConnection', async (params, { signal }) => {
    holder.requireTrust();
    return toImportResult(await importFrom(params, signal));
  });
  router.handle('etcdList/diagnose', (params, { signal }) => {
    holder.requireTrust();
    return diagnoseEndpoints(params, clock, signal).catch(fileProblem);
  });
}

const FIELDS: ReadonlyMap<string, ConnectionField> = new Map([
  ['tls.ca', 'ca'],
  ['tls.cert', 'clientCertificate'],
  ['tls.key', 'clientCertificate'],
]);

/** Reports an unreadable file as the first failed check. */
function fileProblem(error: unknown): DiagnosedEndpoint[] {
  const field = error instanceof ConnectionFileError ? FIELDS.get(error.setting) : undefined;
  if (!(error instanceof ConnectionFileError) || field === undefined) throw error;

  const { sentence } = error.failure;
  const checks = [{ name: 'Files', outcome: 'failed', text: sentence } as const];
  return [{ endpoint: 'Not checked', checks, fix: 'Choose another file.', field }];
}

async function importFrom(params: ImportParams, signal: AbortSignal): Promise<ImportedConnection> {
  try {
    if (params.kind === 'path') {
      return await connectionFromPath(params.path, (path) => readSmallFile(path, { signal }));
    }

    const { command } = params;
    return command === '' ? connectionFromEnvironment(process.env) : connectionFromCommand(command);
  } catch (error) {
    if (error instanceof ImportError) throw badRequest(error.message);

    const { code } = error as NodeJS.ErrnoException;
    if (typeof code !== 'string' || params.kind !== 'path') throw error;

    throw badRequest(`"${plainMessage(params.path)}" cannot be read: ${whyFileFails(code)}.`);
  }
}

function toImportResult(imported: ImportedConnection): ImportResult {
  const { name, endpoints, root, ca, cert, key, skipVerify, user, password } = imported;
  const { encryptionConfig, unresolved = [] } = imported;
  const variables = unresolved.map(({ why }) => `${why}. Replace it with the real value.`);
  const notes = [...imported.notes, ...new Set(variables)];
  const tls = {
    ...(ca !== undefined && { ca }),
    ...(cert !== undefined && { cert }),
    ...(key !== undefined && { key }),
    ...(skipVerify !== undefined && { skipVerify }),
  };
  const connection = {
    name,
    endpoints,
    ...(root !== undefined && { root }),
    ...(Object.keys(tls).length > 0 && { tls }),
    ...(user !== undefined && { user }),
    ...(encryptionConfig !== undefined && { encryptionConfig }),
  };
  return { connection, ...(password !== undefined && { password }), notes };
}

/** The field names that the connection form uses. */
const WORDS: ConnectionWords = {
  ca: 'the field "CA certificate"',
  clientCertificate: 'the field "Client certificate and key"',
  serverName: 'the field "Server name"',
  tls: 'the certificates',
  user: 'the field "User"',
  password: 'the password',
  root: (root) => `the field "Storage root" to ${root}`,
};

const STEP_TIMEOUT_MS = 5000;

async function diagnoseEndpoints(
  params: ConnectParams,
  clock: Clock,
  signal: AbortSignal,
): Promise<DiagnosedEndpoint[]> {
  const { tls, auth, serializable, ...config } = await readerConfig(params, readSmallFile, signal);
  const { connect } = await import('#engine/etcd/connect');
  const subject = {
    endpoints: config.endpoints,
    tls,
    certificateFile: params.connection.tls?.cert,
    auth,
    open: (own: OwnConfig) => connect({ ...config, ...own }),
    words: WORDS,
    timeoutMs: STEP_TIMEOUT_MS,
    root: params.connection.root ?? DEFAULT_ROOT,
  };
  return Array.fromAsync(examineConnection(subject, signal, clock.now()));
}
