import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  encodeRangeResponse,
  encodeRangeStreamResponse,
} from '#engine/sources/demo/grpc/rangeEncoding';
import { rangeResponse, rangeStreamResponse } from '#engine/etcd/rpc/codecs';
import { runs } from '#test/testSize';
import { arbitraryRangeResponse } from '../rangeResponses';

describe('the encoding of range replies', () => {
  it('produces the same bytes as the general codec', async () => {
    await fc.assert(
      fc.property(arbitraryRangeResponse, (one) => {
        const whole = Buffer.from(encodeRangeResponse(one));
        expect(whole.equals(rangeResponse.encode(one))).toBe(true);
        const chunk = { rangeResponse: one };
        const message = Buffer.from(encodeRangeStreamResponse(chunk));
        expect(message.equals(rangeStreamResponse.encode(chunk))).toBe(true);
      }),
      runs(50, 300),
    );
  });

  it('encodes a chunk without a reply as no bytes', () => {
    expect(encodeRangeStreamResponse({ rangeResponse: undefined })).toHaveLength(0);
  });
});
