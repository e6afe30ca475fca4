/** `GET /metrics` on the loopback, while a setting names a port and the workspace is trusted. */
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { StoreMetrics } from '#engine/ownMetrics/storeMetrics';

const HOST = '127.0.0.1';
/** Against DNS rebinding: other hosts are refused. */
const OWN_HOSTS = /^(?:127\.0\.0\.1|localhost)(?::\d+)?$/i;
const MAX_CONNECTIONS = 16;
/** Milliseconds for a request to come in whole. */
const REQUEST_TIMEOUT = 10_000;

export interface MetricsPortParts {
  readonly metrics: StoreMetrics;
  readonly warn: (text: string) => void;
  readonly info: (text: string) => void;
}

export class MetricsPort {
  private trusted = false;
  /** The port in the settings; 0 is off. */
  private wanted = 0;
  /** The last port tried. */
  private tried = 0;
  private serving: Server | undefined;

  constructor(private readonly parts: MetricsPortParts) {}

  trust(): void {
    this.trusted = true;
    this.apply(this.wanted);
  }

  /** Switches to this port, 0 for none. Reports a failure and does not retry. */
  apply(port: number): void {
    this.wanted = port;
    const now = this.trusted ? port : 0;
    if (now === this.tried) return;

    this.tried = now;
    this.stop();
    if (now !== 0) this.serve(now);
  }

  stop(): void {
    const { serving } = this;
    this.serving = undefined;
    serving?.close();
    serving?.closeAllConnections();
  }

  private serve(port: number): void {
    const server = createServer((request, response) => {
      this.answer(request, response).catch(() => {
        response.destroy();
      });
    });
    server.maxConnections = MAX_CONNECTIONS;
    server.requestTimeout = REQUEST_TIMEOUT;
    server.headersTimeout = REQUEST_TIMEOUT;
    this.serving = server;
    server.on('error', (error: NodeJS.ErrnoException) => {
      if (this.serving !== server) return;

      this.serving = undefined;
      this.parts.warn(sentence(port, error));
    });
    server.listen(port, HOST, () =>
      this.parts.info(`Metrics are served at http://${HOST}:${port}/metrics.`),
    );

    // This server must not keep the process alive after the LSP client is gone.
    server.unref();
  }

  private async answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const { registry } = this.parts.metrics;
    const refused = refusal(request);
    if (refused !== undefined) {
      response.writeHead(refused, { 'content-type': 'text/plain', allow: 'GET, HEAD' });
      response.end();
      return;
    }

    const text = await registry.metrics();
    response.writeHead(200, { 'content-type': registry.contentType });
    response.end(request.method === 'HEAD' ? undefined : text);
  }
}

/** The status of a request that is not served. */
function refusal({ method, url = '', headers }: IncomingMessage): number | undefined {
  if (!OWN_HOSTS.test(headers.host ?? '')) return 403;
  if (url.split('?', 1)[0] !== '/metrics') return 404;
  return method === 'GET' || method === 'HEAD' ? undefined : 405;
}

function sentence(port: number, { code = 'unknown' }: NodeJS.ErrnoException): string {
  const reasons: Readonly<Record<string, string>> = {
    EADDRINUSE: 'the port is in use, perhaps by another window',
    EACCES: 'permission denied; ports below 1024 need root',
  };
  return `Metrics are not served on port ${port} (etcdList.metrics.port): ${reasons[code] ?? code}. Choose another port.`;
}
