/** Builds small bbolt files with etcd's buckets, for contents that no recorded snapshot has. */
import { BinaryWriter, WireType } from '@bufbuild/protobuf/wire';

export const PAGE = 4096;
const HEADER = 16;
const FLAG = { branch: 1, leaf: 2, meta: 4 };

export type Element = readonly [key: Buffer, value: Buffer];

export interface StoredWrite {
  readonly key: string;
  /** Undefined for a deletion. */
  readonly value?: string | Uint8Array | undefined;
  readonly revision: number;
  /** The position in its transaction. */
  readonly sub?: number;
  readonly created?: number;
  readonly version?: number;
}

export function revisionKey(revision: number, sub = 0, isDeletion = false): Buffer {
  const key = Buffer.from(`${'\0'.repeat(8)}_${'\0'.repeat(8)}${isDeletion ? 't' : ''}`);
  key.writeUInt32BE(revision, 4);
  key.writeUInt32BE(sub, 13);
  return key;
}

/** An element of the bucket `key`. */
export function writeElement(write: StoredWrite): Element {
  const { key, value, revision, sub, created = revision, version = 1 } = write;
  const message = new BinaryWriter().tag(1, WireType.LengthDelimited).string(key);
  if (value !== undefined) {
    [created, revision, version].forEach((n, i) => message.tag(2 + i, WireType.Varint).int64(n));
    message.tag(5, WireType.LengthDelimited).bytes(Buffer.from(value));
  }
  return [revisionKey(revision, sub, value === undefined), Buffer.from(message.finish())];
}

export const fnv1a = (bytes: Buffer): bigint =>
  bytes.reduce(
    (hash, byte) => BigInt.asUintN(64, (hash ^ BigInt(byte)) * 0x100000001b3n),
    0xcbf29ce484222325n,
  );

/** A data file. Each bucket has its elements in key order, or is the raw value of its entry. */
export function boltFile(
  buckets: Record<string, readonly Element[] | Buffer>,
  perLeaf = 8,
): Buffer {
  const pages: Buffer[] = [];
  let nextId = 2;

  /** Returns the number of the page, as the value for a branch or a bucket. */
  function addPage(flag: number, elements: readonly Element[], isRoot = false): Buffer {
    const isLeaf = flag === FLAG.leaf;
    const head = Buffer.alloc(HEADER * (1 + elements.length));
    const data: Buffer[] = [];
    let end = head.length;
    elements.forEach(([key, value], i) => {
      const at = HEADER * (1 + i);
      const numbers = isLeaf
        ? [isRoot ? 1 : 0, end - at, key.length, value.length]
        : [end - at, key.length, value.readUInt32LE()];
      numbers.forEach((number, n) => head.writeUInt32LE(number, at + 4 * n));
      data.push(isLeaf ? Buffer.concat([key, value]) : key);
      end += data.at(-1)!.length;
    });
    const count = Math.ceil(end / PAGE);
    head.writeUInt32LE(nextId);
    head.writeUInt16LE(flag, 8);
    head.writeUInt16LE(elements.length, 10);
    head.writeUInt32LE(count - 1, 12);
    pages.push(Buffer.concat([head, ...data], count * PAGE));
    nextId += count;
    return Buffer.concat([head.subarray(0, 8)], HEADER);
  }

  function addTree(elements: readonly Element[]): Buffer {
    if (elements.length <= perLeaf) return addPage(FLAG.leaf, elements);
    const links: Element[] = [];
    for (let i = 0; i < elements.length; i += perLeaf) {
      links.push([elements[i]![0], addPage(FLAG.leaf, elements.slice(i, i + perLeaf))]);
    }
    return addPage(FLAG.branch, links);
  }

  const entries = Object.keys(buckets)
    .sort()
    .map((name): Element => {
      const content = buckets[name]!;
      return [Buffer.from(name), Buffer.isBuffer(content) ? content : addTree(content)];
    });
  const root = addPage(FLAG.leaf, entries, true).readUInt32LE();
  const metas = [0, 1].map((id) => {
    const page = Buffer.alloc(PAGE);
    page.writeUInt32LE(id);
    page.writeUInt16LE(FLAG.meta, 8);
    const meta = page.subarray(HEADER);
    [0xed0cdaed, 2, PAGE, 0, root].forEach((number, i) => meta.writeUInt32LE(number, 4 * i));
    meta.writeUInt32LE(nextId, 40);
    meta.writeUInt32LE(id, 48);
    meta.writeBigUInt64LE(fnv1a(meta.subarray(0, 56)), 56);
    return page;
  });
  return Buffer.concat([...metas, ...pages]);
}
