/** A language server that is connected to a scripted API server. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { onTestFinished, vi } from 'vitest';
import { utf8 } from '#common/cluster/bytes';
import { decodeContinue, encodeContinue } from '#engine/store/tokens/continueToken';
import { kubeconfigText, startFakeApiServer } from '#test/apiServer/fakeApiServer';
import { statusWhere, useServer, type StartOptions } from '#test/processes/lspClient';
import { tempFolder } from '#test/tempFolder';

export const LISTS = 'apiserver_storage_list_total{resource="pods"} 1\n';
export const gate = (value: number) =>
  `kubernetes_feature_enabled{name="EtcdRangeStream",stage="BETA"} ${value}\n`;
export const STREAMS =
  'etcd_request_duration_seconds_count{operation="listStream",resource="pods"} 2\n';

const EMPTY_LIST = { apiVersion: 'v1', kind: 'PodList', metadata: {}, items: [] };
const UNCOUNTED_LIST = { ...EMPTY_LIST, metadata: { continue: 'next' } };

function firstEventOf(path: string): number {
  const token = new URL(path, 'http://server').searchParams.get('continue');
  return token ? Number.parseInt(decodeContinue(token, utf8('/')).start.slice(-5)) + 1 : 0;
}

/** A page of 1,000 Events, or of as many Services with the tokens of a watch cache. */
function eventsPage(path: string): string {
  const { searchParams } = new URL(path, 'http://server');
  const from = firstEventOf(path);
  if (searchParams.get('labelSelector') === 'broken' && from > 0) return 'no JSON';
  const to = Math.min(1000, from + Number(searchParams.get('limit')));
  const items = Array.from({ length: to - from }, (_, i) => {
    const name = String(from + i).padStart(4, '0');
    return { metadata: { namespace: 'web', name, labels: { team: 'pay' } } };
  });
  const start = `${path.includes('/services') ? '/' : ''}web/${items.at(-1)?.metadata.name}\0`;
  const next = encodeContinue(utf8(`/${start}`), utf8('/'), 7n);
  const more = to < 1000 && { continue: next, remainingItemCount: 1000 - to };
  return JSON.stringify({ kind: 'EventList', metadata: { resourceVersion: '7', ...more }, items });
}

/** `metrics` is the text of /metrics, or the HTTP status of its error. */
async function connect(
  server: ReturnType<typeof useServer>,
  metrics: string | number,
  settings: StartOptions,
) {
  const state = {
    isDown: false,
    holdsMetrics: false,
    hidesVersion: false,
    pods: 'sent',
    holdsEventsFrom: Infinity,
    onHold: (): void => undefined,
  };
  const { url, requests } = await startFakeApiServer((request, response) => {
    const pods = request.url?.includes('/pods') && state.pods;
    const isHeld =
      request.url?.includes('/events?') && firstEventOf(request.url) >= state.holdsEventsFrom;
    if (state.isDown) request.socket.destroy();
    else if (isHeld) state.onHold();
    else if (pods === 'cut') response.write('{"items":[', () => request.socket.destroy());
    else if (pods === 'refused') response.writeHead(403).end('{}');
    else if (request.url === '/version' && state.hidesVersion) response.writeHead(403).end('{}');
    else if (request.url === '/version') response.end('{"gitVersion":"v1.37.1"}');
    else if (request.url?.match(/\/(events|services)\?/)) response.end(eventsPage(request.url));
    else if (request.url?.includes('/nodes?')) response.end(JSON.stringify(UNCOUNTED_LIST));
    else if (request.url !== '/metrics') response.end(JSON.stringify(EMPTY_LIST));
    else if (state.holdsMetrics) response.flushHeaders();
    else if (typeof metrics === 'string') response.end(metrics);
    else response.writeHead(metrics).end('{}');
  });
  const folder = tempFolder();
  writeFileSync(join(folder, 'config'), kubeconfigText({ server: url }));
  vi.stubEnv('KUBECONFIG', join(folder, 'config'));
  onTestFinished(() => {
    vi.unstubAllEnvs();
  });
  const client = await server.start(settings);
  await client.request('etcdList/connectContext', { context: 'prod', name: 'Production' });
  await statusWhere(client, (status) => status.state === 'connected' && status.probedAt > 0);
  return { client, state, url, requests, status: () => client.request('etcdList/status', null) };
}

/** Call it at the top of a test file. */
export function useScriptedContext() {
  const server = useServer();
  return (metrics: string | number, settings: StartOptions = {}) =>
    connect(server, metrics, settings);
}
