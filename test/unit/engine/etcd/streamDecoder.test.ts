import { StreamDecoder as Original } from '@grpc/grpc-js/build/src/stream-decoder';
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { StreamDecoder } from '#engine/etcd/streamDecoder';

const framed = (body: Uint8Array): Buffer =>
  Buffer.of(body.length % 2, 0, 0, 0, body.length, ...body);

function outputOf(decoder: Pick<StreamDecoder, 'write'>, data: Buffer, frameBytes: number) {
  const output: unknown[] = [];
  try {
    for (let at = 0; at < data.length; at += frameBytes) {
      output.push(decoder.write(data.subarray(at, at + frameBytes)));
    }
  } catch (error) {
    output.push(String(error));
  }
  return output;
}

it('returns the same messages and errors as grpc-js, wherever the frames end', async () => {
  const bodies = fc.array(fc.uint8Array({ maxLength: 10 }));
  const frames = fc.integer({ min: 1, max: 40 });
  await fc.assert(
    fc.property(bodies, frames, fc.constantFrom(-1, 8), (messages, frameBytes, max) => {
      const data = Buffer.concat(messages.map(framed));
      expect(outputOf(new StreamDecoder(max), data, frameBytes)).toEqual(
        outputOf(new Original(max), data, frameBytes),
      );
    }),
  );
});
