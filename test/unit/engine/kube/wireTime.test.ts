import * as fc from 'fast-check';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { BinaryWriter } from '@bufbuild/protobuf/wire';
import { concatBytes, utf8 } from '#common/cluster/bytes';
import { decodeObject } from '#engine/kube/decode/object';
import { WireReader } from '#engine/kube/decode/wire';
import { metadataFields } from '#engine/kube/fields/selectableFields';
import { printTime, readTimestamp } from '#engine/kube/kinds/times';
import { TextBuffer, viewOf } from '#engine/kube/print/textBuffer';
import { WireJson } from '#engine/kube/print/wireJson';
import { isUsualTime, WireTime } from '#engine/kube/print/wireTime';
import { encodeEnvelope } from '#test/objects/encode';
import { runs } from '#test/testSize';

const sized = (bytes: Uint8Array): Uint8Array => new BinaryWriter().bytes(bytes).finish();

const time = (seconds: number, nanos = 0): Uint8Array =>
  sized(new BinaryWriter().uint32(0x08).int64(seconds).uint32(0x10).int32(nanos).finish());

const times = new WireTime();

/** Fails if the time is printed from its bytes, and differs from the general printer's. */
function isPrinted(bytes: Uint8Array, end = bytes.length): boolean {
  const reader = new WireReader(bytes, 0, end);
  if (!isUsualTime(reader, viewOf(bytes))) return false;
  const out = new TextBuffer();
  times.write(out, viewOf(bytes), 0);
  expect(out.toString()).toBe(JSON.stringify(printTime(readTimestamp(reader))));
  return true;
}

describe('a time straight from stored bytes', () => {
  it('equals the general printer from 1978 to 3058', async () => {
    const [min, max] = [2 ** 28, 2 ** 35 - 1];
    const edges = fc.constantFrom(min, 1_709_251_199, 1_709_251_200, max);
    await fc.assert(
      fc.property(fc.oneof(edges, fc.integer({ min, max })), (seconds) => isPrinted(time(seconds))),
      runs(200, 5000),
    );
  });

  it('leaves other years, nanoseconds and a cut value to the general printer', () => {
    for (const seconds of [-1, 0, 2 ** 28 - 1, 2 ** 35]) {
      expect(isPrinted(time(seconds))).toBe(false);
    }
    expect(isPrinted(time(1_760_000_000, 1))).toBe(false);
    expect(isPrinted(time(1_760_000_000), 8)).toBe(false);
  });

  it('accepts a changed bit only among the bits of the seconds', () => {
    const usual = time(1_760_000_000);
    for (const [at, byte] of usual.entries()) {
      for (let bit = 0; bit < 8; bit++) {
        expect(isPrinted(usual.with(at, byte ^ (1 << bit)))).toBe(at >= 2 && at <= 6 && bit < 7);
      }
    }
  });

  it("builds one Date for the times of a Pod's day", () => {
    const [created, deleted] = [Uint8Array.of(0x42), Uint8Array.of(0x4a)];
    const metadata = concatBytes(created, time(1_760_000_000), deleted, time(1_760_000_001));
    const value = encodeEnvelope('v1', 'Pod', concatBytes(Uint8Array.of(0x0a), sized(metadata)));
    const object = decodeObject(value, metadataFields(true));
    const spy = vi.spyOn(Date.prototype, 'toISOString');
    onTestFinished(() => spy.mockRestore());
    const text = new WireJson(0).print(object, { modRevision: 7n, key: utf8('/registry/pods/a') });
    expect(spy).toHaveBeenCalledOnce();
    expect(text).toContain('"creationTimestamp": "2025-10-09T08:53:20Z"');
    expect(text).toContain('"deletionTimestamp": "2025-10-09T08:53:21Z"');
  });
});
