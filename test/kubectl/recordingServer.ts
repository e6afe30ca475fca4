/** An API server with 150 API groups and one object of each resource. It reports who sends each request. */
import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { createSecureServer, type Http2ServerRequest, type Http2ServerResponse } from 'node:http2';
import type { AddressInfo, Server, Socket } from 'node:net';
import type { PeerCertificate, TLSSocket } from 'node:tls';
import { onTestFinished } from 'vitest';
import { bundle, signedByRoot, userAuthority } from './certificates';
import type { ServerSetup } from './setup';

type Request = IncomingMessage | Http2ServerRequest;

interface Reply {
  readonly code: number;
  readonly body: object;
  readonly headers?: Readonly<Record<string, string>>;
}

export interface Sender {
  /** The client certificate's name, and the headers that say who asks. Sorted. */
  readonly credentials: readonly string[];
  readonly port: number | undefined;
}

export const NAMESPACE = 'shop';
export const OBJECT_NAME = 'checkout';

const GROUP_COUNT = 150;
const AGGREGATED = 'application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList';
const verbs = ['get', 'list', 'watch'];

/** A group with its only resource. */
function defineGroup(group: string, kind: string, shortName: string) {
  const singular = kind.toLowerCase();
  const groupVersion = group === '' ? 'v1' : `${group}/v1`;
  const path = group === '' ? '/api/v1' : `/apis/${groupVersion}`;
  return { group, groupVersion, path, kind, singular, plural: `${singular}s`, shortName };
}
type Group = ReturnType<typeof defineGroup>;

const core = defineGroup('', 'Pod', 'po');
const namedGroups = [
  defineGroup('apps', 'Deployment', 'deploy'),
  ...Array.from({ length: GROUP_COUNT - 1 }, (_, i) =>
    defineGroup(`team${i}.example.com`, `Widget${i}`, `wd${i}`),
  ),
];

function aggregatedDiscovery(groups: readonly Group[]): object {
  const items = groups.map(({ group, kind, singular, plural, shortName }) => {
    const resource = {
      resource: plural,
      singularResource: singular,
      shortNames: [shortName],
      responseKind: { group, version: 'v1', kind },
      scope: 'Namespaced',
      verbs,
    };
    const versions = [{ version: 'v1', freshness: 'Current', resources: [resource] }];
    return { metadata: { name: group }, versions };
  });
  return { kind: 'APIGroupDiscoveryList', apiVersion: 'apidiscovery.k8s.io/v2', items };
}

function apiGroup({ group, groupVersion }: Group): object {
  const preferredVersion = { groupVersion, version: 'v1' };
  return { kind: 'APIGroup', name: group, versions: [preferredVersion], preferredVersion };
}

function resourceList({ groupVersion, kind, singular, plural, shortName }: Group): object {
  const resource = {
    name: plural,
    singularName: singular,
    shortNames: [shortName],
    kind,
    namespaced: true,
    verbs,
    storageVersionHash: btoa(plural),
  };
  return { kind: 'APIResourceList', apiVersion: 'v1', groupVersion, resources: [resource] };
}

function objectList({ groupVersion: apiVersion, kind }: Group): object {
  const metadata = { name: OBJECT_NAME, namespace: NAMESPACE, resourceVersion: '1' };
  const items = [{ apiVersion, kind, metadata }];
  return { apiVersion, kind: `${kind}List`, metadata: { resourceVersion: '1' }, items };
}

const aggregatedByPath = new Map([
  ['/api', aggregatedDiscovery([core])],
  ['/apis', aggregatedDiscovery(namedGroups)],
]);

const bodyByPath = new Map<string, object>([
  ['/version', { major: '1', minor: '34', gitVersion: 'v1.34.0' }],
  ['/api', { kind: 'APIVersions', versions: ['v1'] }],
  ['/apis', { kind: 'APIGroupList', apiVersion: 'v1', groups: namedGroups.map(apiGroup) }],
  ...namedGroups.map((each) => [`/apis/${each.group}`, apiGroup(each)] as const),
  ...[core, ...namedGroups].flatMap((each) => [
    [each.path, resourceList(each)] as const,
    [`${each.path}/namespaces/${NAMESPACE}/${each.plural}`, objectList(each)] as const,
  ]),
]);

const failure = (code: number, reason: string): Reply => ({
  code,
  body: { kind: 'Status', apiVersion: 'v1', status: 'Failure', code, reason, message: reason },
});

function readCredentials({ rawHeaders, socket }: Request, isPlain: boolean): string[] {
  const credentials: string[] = [];
  for (let i = 0; i < rawHeaders.length; i += 2) {
    const name = rawHeaders[i]!.toLowerCase();
    if (name === 'authorization' || name.startsWith('impersonate-')) {
      credentials.push(`${name}: ${rawHeaders[i + 1]}`);
    }
  }
  const tls = socket as TLSSocket;
  // A resumed session counts as authorized, even without a certificate.
  const { subject }: Partial<PeerCertificate> =
    !isPlain && tls.authorized ? tls.getPeerCertificate() : {};
  if (subject) credentials.push(`certificate: ${String(subject.CN)}`);
  return credentials.toSorted();
}

function answer(request: Request, credentials: readonly string[], setup: ServerSetup): Reply {
  const { basePath = '' } = setup;
  const url = request.url ?? '';
  if (!url.startsWith(basePath)) {
    if (setup.redirects) return { code: 307, body: {}, headers: { location: basePath + url } };
    return failure(404, 'NotFound');
  }
  const isAnonymous = credentials.every((each) => each.startsWith('impersonate-'));
  if (isAnonymous && !setup.isPlain) return failure(401, 'Unauthorized');

  const path = url.slice(basePath.length).replace(/\?.*/, '');
  const aggregated = aggregatedByPath.get(path);
  const wantsAggregated = request.headers.accept?.includes('as=APIGroupDiscoveryList');
  if (aggregated && wantsAggregated && !setup.hasOldDiscovery) {
    return { code: 200, body: aggregated, headers: { 'content-type': AGGREGATED } };
  }
  const body = bodyByPath.get(path);
  if (body === undefined) return failure(404, 'NotFound');
  return { code: 200, body: 'items' in body ? pageOf(body, url, setup) : body };
}

/** The page of a list that a URL asks for. A continue token is the number of its page. */
function pageOf(list: object, url: string, { pages = 1 }: ServerSetup): object {
  const page = Number(/[?&]continue=(\d+)/.exec(url)?.[1] ?? 1);
  if (page === pages) return list;
  return { ...list, metadata: { resourceVersion: '1', continue: String(page + 1) }, items: [] };
}

/** Listens until the test ends. Returns the port. */
export async function listenOn(host: string, server: Server): Promise<number> {
  const sockets: Socket[] = [];
  server.on('connection', (socket: Socket) => sockets.push(socket));
  await once(server.listen(0, host), 'listening');
  onTestFinished(() => {
    server.close();
    for (const socket of sockets) socket.destroy();
  });
  return (server.address() as AddressInfo).port;
}

/** Starts the server for one test. Returns its port. */
export function startRecordingServer(
  setup: ServerSetup,
  onRequest: (sender: Sender) => void,
): Promise<number> {
  const { chain = [signedByRoot], host = '127.0.0.1', isPlain = false } = setup;
  const handle = (request: Request, response: ServerResponse | Http2ServerResponse): void => {
    const credentials = readCredentials(request, isPlain);
    onRequest({ credentials, port: request.socket.remotePort });
    const { code, body, headers } = answer(request, credentials, setup);
    response.statusCode = code;
    const all = { 'content-type': 'application/json', ...headers };
    for (const [name, value] of Object.entries(all)) response.setHeader(name, value);
    response.end(JSON.stringify(body));
  };
  // A slow client must not find its idle connection closed, and repeat a request.
  if (isPlain) return listenOn(host, createServer({ keepAliveTimeout: 0 }, handle));
  const options = {
    cert: bundle(chain),
    key: chain[0]!.keyPem,
    ca: userAuthority.pem,
    requestCert: true,
    rejectUnauthorized: false,
    allowHTTP1: true,
    // Only the clients shall refuse weak keys and old protocols.
    ciphers: 'DEFAULT:@SECLEVEL=0',
    ...setup.tls,
  };
  return listenOn(host, createSecureServer(options, handle));
}
