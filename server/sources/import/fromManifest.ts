/** Imports a connection from the static Pod manifest of etcd or of an API server. */
import { dirname } from 'node:path';
import { runDirectly, type RunStep } from '../../common/turns';
import { clientCertificateIn, type CertificatePair } from './clientCertificate';
import { fileOrCopy } from './copiedFile';
import {
  checkedEndpoints,
  ImportError,
  isPlainText,
  quoted,
  type FileExists,
  type ImportedConnection,
  type UnresolvedField,
} from './importedConnection';
import { podContainers, type PodContainer } from './podFlags';

const WANTED = 'Choose the etcd.yaml or kube-apiserver.yaml of /etc/kubernetes/manifests.';

/** Turns a path of the container into one of this machine. */
type FindFile = (path: string | undefined) => Promise<string | undefined>;

/** Files that are not where the manifest says are looked for in its `folder`. Throws `ImportError`. */
export async function connectionFromManifest(
  text: string,
  exists: FileExists,
  runStep: RunStep = runDirectly,
  folder?: string,
): Promise<ImportedConnection> {
  const containers = await runStep(() => podContainers(text));
  const apiServer = containers.find((each) => each.listFlag('etcd-servers') !== undefined);
  const container = apiServer ?? containers.find((each) => clientUrls(each) !== undefined);
  if (container !== undefined) {
    const find: FindFile = async (path) => {
      if (path === undefined) return undefined;
      const onNode = container.hostPath(path);
      return folder === undefined ? onNode : fileOrCopy(onNode, folder, exists);
    };
    const connection = await (apiServer ? fromApiServer : fromEtcd)(container, find, exists);
    const unresolved = unresolvedFields(connection, container);
    return { ...connection, ...(unresolved.length > 0 && { unresolved }) };
  }
  if (containers.some((container) => container.flag('config-file') !== undefined)) {
    throw new ImportError(
      `This etcd reads its settings from --config-file. Choose the kube-apiserver.yaml beside it.`,
    );
  }
  throw new ImportError(
    containers.length === 0
      ? `The file has no Pod with containers. ${WANTED}`
      : `No container has the flags of etcd or of an API server. ${WANTED}`,
  );
}

function unresolvedFields(
  connection: ImportedConnection,
  container: PodContainer,
): UnresolvedField[] {
  return (['endpoints', 'root', 'ca', 'cert', 'key'] as const).flatMap((field) => {
    const why = container.whyUnresolved(String(connection[field] ?? ''));
    return why === undefined ? [] : [{ field, why }];
  });
}

async function fromApiServer(
  container: PodContainer,
  find: FindFile,
  exists: FileExists,
): Promise<ImportedConnection> {
  const file = (name: string): Promise<string | undefined> => find(container.flag(name));
  const endpoints = urls(container.listFlag('etcd-servers') ?? '');
  const ca = await file('etcd-cafile');
  const [cert, key] = [await file('etcd-certfile'), await file('etcd-keyfile')];
  const own = cert === undefined || key === undefined ? undefined : { cert, key };
  const overrides = container.listFlag('etcd-servers-overrides');
  if (overrides !== undefined) checkedEndpoints([overrides]);
  const root = container.flag('etcd-prefix');
  const encryption = await file('encryption-provider-config');
  const hasEncryption = encryption !== undefined && (await exists(encryption));
  return {
    name: nameOf(container),
    endpoints,
    ...(root !== undefined && { root }),
    ...(isPlainText(endpoints) ? {} : await certificates(ca, own, exists, ['healthcheck-client'])),
    ...(hasEncryption && { encryptionConfig: encryption }),
    notes: [
      ...(overrides === undefined
        ? []
        : [`Some resources are in another etcd (--etcd-servers-overrides): ${quoted(overrides)}.`]),
      ...(encryption === undefined || hasEncryption
        ? []
        : [`Encrypted objects cannot be read: the file ${quoted(encryption)} is not here.`]),
    ],
  };
}

async function fromEtcd(
  container: PodContainer,
  find: FindFile,
  exists: FileExists,
): Promise<ImportedConnection> {
  const file = (name: string): Promise<string | undefined> => find(setting(container, name));
  const endpoints = urls(clientUrls(container) ?? '');
  const member = setting(container, 'name');
  const name = member === undefined || member.includes('$(') ? nameOf(container) : member;
  if (isPlainText(endpoints)) return { name, endpoints, notes: [] };
  const [cert, key] = [await file('cert-file'), await file('key-file')];
  // The CA that signs clients signs the server too, as kubeadm and most others do it.
  const ca = await file('trusted-ca-file');
  const own = cert === undefined || key === undefined ? undefined : { cert, key };
  return { name, endpoints, ...(await certificates(ca, own, exists)), notes: [] };
}

/** Other machines reach the advertised addresses; those it listens at may be of this node alone. */
function clientUrls(container: PodContainer): string | undefined {
  const both = ['advertise-client-urls', 'listen-client-urls']
    .map((flag) => setting(container, flag))
    .filter((value) => value !== undefined);
  return both.find((value) => !value.startsWith('$(')) ?? both[0];
}

/** etcd takes each flag as a variable, too. */
function setting(container: PodContainer, flag: string): string | undefined {
  const variable = `ETCD_${flag.toUpperCase().replaceAll('-', '_')}`;
  return container.flag(flag) ?? container.variable(variable);
}

const ANY_ADDRESS = /^(https?:\/\/)(?:0\.0\.0\.0|\[0\.0\.0\.0\]|\[::\])(?=:|$)/i;

const urls = (text: string): readonly string[] =>
  checkedEndpoints(
    text
      .split(',')
      .map((url) => url.trim().replace(ANY_ADDRESS, '$1127.0.0.1'))
      .filter((url) => url !== ''),
  );

const nameOf = ({ podName }: PodContainer): string =>
  podName.replace(/^(?:kube-apiserver|etcd)-/, '');

/** kubeadm's certificate for health checks is preferred: nobody else uses it. */
async function certificates(
  ca: string | undefined,
  own: CertificatePair | undefined,
  exists: FileExists,
  names?: readonly string[],
): Promise<Partial<CertificatePair> & { readonly ca?: string }> {
  if (ca === undefined) return { ...own };
  const preferred = await clientCertificateIn(dirname(ca), exists, names);
  return { ca, ...(preferred ?? own) };
}
