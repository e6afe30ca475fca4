/** One HTTP reply. It waits for a slow client, and never ends half a list as if it were whole. */
import { once } from 'node:events';
import type { ServerResponse } from 'node:http';
import { cellText } from '#common/text/escape';
import type { JsonObject } from '#engine/kube/decode/jsonValue';
import { compactJson } from '#engine/kube/print/json';
import { MAX_HELD_BYTES, MAX_STALL_MS, MAX_WARNINGS } from './limits';
import type { StatusError } from './status';

export class Reply {
  private readonly closed = new AbortController();
  /** Aborts when the reply has ended, or the client has left. */
  readonly signal: AbortSignal = this.closed.signal;
  private readonly warnings = new Set<string>();
  private held = '';

  constructor(
    private readonly response: ServerResponse,
    private readonly warnLate: (text: string) => void = () => undefined,
  ) {
    response.once('close', () => this.closed.abort());
  }

  warn(text: string): void {
    if (this.warnings.has(text)) return;

    this.warnings.add(text);

    // The client gets warnings as headers. Show the user those that are too late or too many.
    if (this.response.headersSent || this.warnings.size > MAX_WARNINGS) {
      this.warnLate(cellText(text));
    }
  }

  async write(text: string): Promise<void> {
    this.held += text;

    // Hold back the start, so that an early error can still be sent with its status code.
    if (this.response.headersSent || this.held.length > MAX_HELD_BYTES) await this.flush();
  }

  /** Begins a successful reply, and sends what was held back. */
  async flush(): Promise<void> {
    const { response, signal, held } = this;
    signal.throwIfAborted();
    if (!response.headersSent) this.writeHead(200, 'application/json');
    this.held = '';
    if (response.write(Buffer.from(held))) return;

    const stalled = setTimeout(() => response.destroy(), MAX_STALL_MS);
    await once(response, 'drain', { signal }).finally(() => clearTimeout(stalled));
  }

  /** Call `flush` first. */
  end(): void {
    this.closed.abort();
    this.response.end();
  }

  /** Sends a whole reply in place of what was held back. A string is plain text. */
  send(code: number, body: JsonObject | string): void {
    const isText = typeof body === 'string';
    this.writeHead(code, isText ? 'text/plain; charset=utf-8' : 'application/json');
    this.response.end(Buffer.from(isText ? body : `${compactJson(body)}\n`));
  }

  fail({ code, body, message }: StatusError): void {
    if (this.response.headersSent) {
      this.warn(`a reply was cut off: ${message}`);
      this.response.destroy();
    } else this.send(code, body);
  }

  private writeHead(code: number, type: string): void {
    const texts = [...this.warnings].slice(0, MAX_WARNINGS);
    const more = this.warnings.size - texts.length;
    if (more > 0) texts.push(`and ${more} more, in the output of etcd-list`);

    // Node.js writes headers in Latin-1, and clients read UTF-8.
    const quote = (text: string) => Buffer.from(JSON.stringify(cellText(text))).toString('latin1');
    this.response.writeHead(code, {
      'Content-Type': type,
      'Cache-Control': 'no-store',
      Warning: texts.map((text) => `299 - ${quote(text)}`),
    });
  }
}
