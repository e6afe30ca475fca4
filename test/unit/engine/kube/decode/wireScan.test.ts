import { describe, expect, it } from 'vitest';
import { concatBytes, utf8 } from '#common/cluster/bytes';
import { DecodeError } from '#engine/kube/decode/errors';
import { emptyMetadata, readObjectMeta } from '#engine/kube/decode/metadata';
import { WireReader, WireType } from '#engine/kube/decode/wire';
import { checkMessage } from '#engine/kube/decode/wireCheck';
import { WireLabels } from '#engine/kube/decode/wireObject';
import { UNSURE } from '#engine/kube/kinds/scanLayout';
import { markingScanner, scannerOf } from '#engine/kube/kinds/wireScan';
import { checkedShape } from '#engine/kube/kinds/wireTable';
import { storedPods } from '#test/objects/storedPods';
import { openEnvelope } from '#engine/kube/decode/envelope';
import { Random } from '#engine/sources/demo/seed/seedRandom';
import { bySize } from '#test/testSize';
import { messageField } from '#test/objects/wire';

const [entry] = storedPods(1);
const pod = (): Uint8Array => Uint8Array.from(openEnvelope(entry![1]).raw);

const shape = checkedShape('v1', 'Pod');
const scanner = scannerOf(shape)!;
const isPlainlySound = (raw: Uint8Array): boolean => scanner.isSurelyValid(raw, 0, raw.length);

/** The result of the full readers: the error message or the labels. */
function read(raw: Uint8Array): string | Map<string, string> {
  try {
    checkMessage(new WireReader(raw), shape);
    const metadata = emptyMetadata();
    const reader = new WireReader(raw);
    while (reader.next('Pod')) {
      if (reader.field !== 1) reader.skip();
      else {
        reader.expect(WireType.bytes, 'ObjectMeta');
        readObjectMeta(reader.message(), metadata);
      }
    }
    return metadata.labels;
  } catch (error) {
    if (error instanceof DecodeError) return error.message;
    throw error;
  }
}

function expectAgreement(raw: Uint8Array): 'sound' | 'unusual' | 'damaged' {
  const read_ = read(raw);
  if (typeof read_ === 'string') {
    expect(isPlainlySound(raw)).toBe(false);
    return 'damaged';
  }
  if (!isPlainlySound(raw)) return 'unusual';
  const labels = new WireLabels(raw, { metadata: { labels: read_ } });
  for (const [key, value] of read_) expect(labels.get(key)).toBe(value);
  expect(labels.get('absent')).toBe(read_.get('absent'));
  return 'sound';
}

describe('the fast validity scan', () => {
  it('accepts a Pod as Kubernetes writes it', () => {
    expect(isPlainlySound(pod())).toBe(true);
    expect(expectAgreement(pod())).toBe('sound');
  });

  it('agrees with the full reader on validity and labels, whichever byte is changed', () => {
    const random = new Random(7);
    const found = { sound: 0, unusual: 0, damaged: 0 };
    for (let i = 0; i < bySize(500, 2000); i++) {
      const raw = pod();
      for (let n = random.below(3); n >= 0; n--) raw[random.below(raw.length)] = random.below(256);
      found[expectAgreement(raw)]++;
    }
    expect(found.sound).toBeGreaterThan(bySize(50, 200));
    expect(found.damaged).toBeGreaterThan(bySize(50, 200));
  });

  it('agrees with the full reader on truncated input', () => {
    const whole = pod();
    for (let length = 0; length < 1200; length++) expectAgreement(whole.slice(0, length));
  });

  it('merges the labels of repeated metadata, keeping the last value of a key', () => {
    const meta = (value: string): number[] => {
      const text = [...utf8(value)];
      const entry = [0x0a, 1, 0x61, 0x12, text.length, ...text];
      return [0x0a, entry.length + 2, 0x5a, entry.length, ...entry];
    };
    const raw = Uint8Array.from([...meta('one'), ...meta('two')]);
    expect(expectAgreement(raw)).toBe('sound');
    expect(read(raw)).toEqual(new Map([['a', 'two']]));
  });
});

const nested = (numbers: number[], bytes: Uint8Array): Uint8Array =>
  numbers.reduceRight((inside, number) => messageField(number, inside), bytes);

describe('the limits of the scan', () => {
  it('accepts whole quantities with the units of Kubernetes only', () => {
    // spec.overhead
    const isFast = (text: string) => expectAgreement(nested([2, 32, 2, 1], utf8(text))) === 'sound';
    const letters = Array.from({ length: 128 }, (_, code) => String.fromCharCode(code));
    expect(letters.filter((unit) => isFast(`1${unit}`)).join('')).toBe('0123456789EGMPTkmnu');
    expect(letters.filter((unit) => isFast(`1${unit}i`)).join('')).toBe('EGKMPT');
    expect(['', 'Mi', '1Mii', '1.5', '1'.repeat(21)].filter(isFast)).toEqual([]);
  });

  it('accepts varints of up to ten bytes', () => {
    // metadata.generation
    const varint = (bytes: number) =>
      nested([1], Uint8Array.of(0x38, ...Array<number>(bytes - 1).fill(0xff), 1));
    expect([4, 10, 11].map((bytes) => expectAgreement(varint(bytes)))).toEqual([
      'sound',
      'sound',
      'damaged',
    ]);
  });

  it('leaves very large objects to the decoder', () => {
    const part = nested([1, 1], new Uint8Array(1_500_000));
    expect(expectAgreement(concatBytes(part, part))).toBe('sound');
    expect(expectAgreement(concatBytes(part, part, part))).toBe('unusual');
    expect(expectAgreement(nested([1, 1], new Uint8Array(2 ** 21)))).toBe('unusual');
  });

  it('leaves very deep objects to the decoder', () => {
    const definitions = scannerOf(
      checkedShape('apiextensions.k8s.io/v1', 'CustomResourceDefinition'),
    )!;
    const verdicts = [200, 5000, 200].map((depth) => {
      // spec.versions.schema.openAPIV3Schema.not.not…
      const raw = nested([2, 7, 4, 1, ...Array<number>(depth).fill(28)], new Uint8Array());
      return definitions.isSurelyValid(raw, 0, raw.length);
    });
    expect(verdicts).toEqual([true, false, true]);
    expect(expectAgreement(pod())).toBe('sound');
  });

  it('leaves objects with very many marks to the decoder', () => {
    const names = markingScanner(
      shape,
      { 1: { type: 'message', mark: 0, inside: { 1: { type: 'text', mark: 1 } } } },
      [],
    )!;
    const counts = [1000, 5000, 1].map((count) => {
      const raw = concatBytes(...Array<Uint8Array>(count).fill(nested([1, 1], utf8('a'))));
      return names.scan(raw, 0, raw.length);
    });
    expect(counts).toEqual([1000, UNSURE, 1]);
    expect(expectAgreement(pod())).toBe('sound');
  });
});
