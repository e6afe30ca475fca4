/** Decompresses the data if it is gzip. */
import { pipeline, Readable } from 'node:stream';
import { createGunzip } from 'node:zlib';

const PIECE = 256 * 1024;

/** Gzip begins with the bytes 1f 8b. A file may have several compressed parts. */
export async function* unpackGzip(pieces: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  const iterator = pieces[Symbol.asyncIterator]();
  try {
    yield* unpacked(iterator);
  } finally {
    // Closes the file if the reader stops early.
    await iterator.return?.();
  }
}

async function* unpacked(iterator: AsyncIterator<Uint8Array>): AsyncGenerator<Uint8Array> {
  const first = await iterator.next();
  if (first.done === true) return;
  const rest = { [Symbol.asyncIterator]: () => iterator };
  if (first.value[0] !== 0x1f || first.value[1] !== 0x8b) {
    yield first.value;
    yield* rest;
    return;
  }
  const packed = async function* (): AsyncGenerator<Buffer> {
    // Copies, since a piece is filled again when the next one is asked for.
    yield Buffer.from(first.value);
    for await (const piece of rest) yield Buffer.from(piece);
  };
  const unpacker = createGunzip({ chunkSize: PIECE });
  // An error ends the iteration below as well.
  pipeline(Readable.from(packed()), unpacker, () => undefined);
  yield* unpacker as AsyncIterable<Buffer>;
}
