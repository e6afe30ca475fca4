/** Bounds the load that our own reads put on one etcd when they are sent side by side. */
import { setMaxListeners } from 'node:events';
import { MAX_SIDE_BY_SIDE } from '#common/sideBySide';
import type { CallOptions } from './interfaces';

const MAX_BYTES = 16_000_000;

export class ReadQueue {
  #reads = 0;
  #bytes = 0;
  readonly #waiting: { readonly bytes: number; readonly start: () => void }[] = [];

  /** Reads start in order. One without `expectedBytes` never waits, and a very large one goes alone. */
  async run<T>(read: () => Promise<T>, options: CallOptions | undefined): Promise<T> {
    const { expectedBytes: bytes, signal } = options ?? {};
    if (bytes === undefined) return read();
    // Each read listens to the signal, and Node.js warns about more than ten listeners.
    if (signal) setMaxListeners(0, signal);
    await new Promise<void>((start) => {
      this.#waiting.push({ bytes, start });
      this.#startWaiting();
    });
    try {
      return await read();
    } finally {
      this.#reads--;
      this.#bytes -= bytes;
      this.#startWaiting();
    }
  }

  #startWaiting(): void {
    for (let next = this.#waiting[0]; next !== undefined; next = this.#waiting[0]) {
      const fits = this.#reads < MAX_SIDE_BY_SIDE && this.#bytes + next.bytes <= MAX_BYTES;
      if (!fits && this.#reads > 0) return;
      this.#waiting.shift();
      this.#reads++;
      this.#bytes += next.bytes;
      next.start();
    }
  }
}
