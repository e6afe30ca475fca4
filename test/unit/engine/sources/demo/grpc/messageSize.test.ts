import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { rangeResponseSize } from '#engine/sources/demo/grpc/messageSize';
import { rangeResponse } from '#engine/etcd/rpc/codecs';
import { runs } from '#test/testSize';
import { arbitraryRangeResponse } from '../rangeResponses';

describe('rangeResponseSize', () => {
  it('equals the length of the encoded message', async () => {
    await fc.assert(
      fc.property(arbitraryRangeResponse, (one) => {
        expect(rangeResponseSize(one)).toBe(rangeResponse.encode(one).length);
      }),
      runs(100, 300),
    );
  });
});
