/** Reads a bbolt database, the format of etcd's data file and of its snapshots. Never writes to it. */
import { readSync } from 'node:fs';
import { BoltError, MisplacedPageError, UnusableSnapshotError } from './errors';

/** Pages and their elements both begin with 16 bytes. */
const HEADER = 16;
const MAGIC = 0xed0cdaed;
const META_BYTES = 56;
const MAX_PAGE_BYTES = 65_536;
const PAGE_SIZES = [512, 1024, 2048, 4096, 8192, 16_384, 32_768, MAX_PAGE_BYTES];
const Flag = { branch: 0x01, leaf: 0x02 } as const;
const BUCKET_ELEMENT = 0x01;
/** A deeper tree has a loop. */
const MAX_DEPTH = 64;
const BLANK_PAGE = Buffer.alloc(MAX_PAGE_BYTES);

/** A bucket's tree: the number of its first page, or the page itself where the bucket is small. */
export type BoltTree = number | { readonly page: Buffer; readonly offset: number };

/** What a branch says about one of its pages. A tree's root has no keys here. */
export interface PageLink {
  readonly id: number;
  /** Where the link is in the file; 0 for a root. In a damaged file, two links may have one `id`. */
  readonly at: number;
  readonly depth: number;
  /** The page's first key. */
  readonly first?: Buffer | undefined;
  /** The first key after the page. */
  readonly next?: Buffer | undefined;
}

/** A page of keys and values. Its bytes are valid until the next page is read. */
export interface LeafPage {
  readonly bytes: Buffer;
  /** Where the bytes are in the file. */
  readonly offset: number;
  readonly elements: number;
  readonly link: PageLink;
}

export interface PageFilter {
  /** Skips the pages before this key. */
  readonly from?: Buffer;
  /** 1 at the number of each page that is not read. */
  readonly skipped?: Uint8Array;
  /** The `at` of each link that is not followed. */
  readonly lostLinks?: ReadonlySet<number>;
  /** With it, a damaged page below the root is passed over. */
  readonly onDamage?: (link: PageLink, error: BoltError) => void;
  /** Take a long value with a page of zeros for damage. A whole file may have such values too. */
  readonly distrustsZeros?: boolean;
}

export interface BoltElement {
  readonly isBucket: boolean;
  readonly key: Buffer;
  readonly value: Buffer;
  /** Where the value is in the file. */
  readonly offset: number;
}

/** The element of a page, by its number. Throws `BoltError` when it leads out of the page. */
export function elementOf({ bytes, offset }: LeafPage, index: number): BoltElement {
  const at = HEADER + index * HEADER;
  const keyStart = at + bytes.readUInt32LE(at + 4);
  const valueStart = keyStart + bytes.readUInt32LE(at + 8);
  const end = valueStart + bytes.readUInt32LE(at + 12);
  if (end > bytes.length) throw new BoltError('a key or value is longer than its page');

  return {
    isBucket: (bytes.readUInt32LE(at) & BUCKET_ELEMENT) !== 0,
    key: bytes.subarray(keyStart, valueStart),
    value: bytes.subarray(valueStart, end),
    offset: offset + valueStart,
  };
}

/** Whether a file's first bytes are those of a bbolt database. */
export const isBolt = (head: Buffer): boolean =>
  head.length >= HEADER + 4 && head.readUInt32LE(HEADER) === MAGIC;

export class BoltFile {
  readonly pageSize: number;
  /** Up to its last page, used or free. A whole file is at least this long. */
  readonly neededBytes: number;
  /** If so, the other one may describe the database before its last write. */
  readonly hasLostMeta: boolean;
  /** Pages that were read so far: all that are in use, once each bucket was read to its end. */
  pagesRead = 0;
  private readonly root: number;
  private buffer = Buffer.alloc(MAX_PAGE_BYTES);

  /** Throws `BoltError` if the file is not a bbolt database. */
  constructor(
    private readonly fd: number,
    readonly size: number,
  ) {
    const [meta, older] = readMetas(fd);
    if (meta === undefined) throw withoutMeta(fd);

    this.pageSize = meta.pageSize;
    this.neededBytes = meta.pages * meta.pageSize;
    this.root = meta.root;
    this.hasLostMeta = older === undefined;
  }

  /** The buckets by name, such as `key`, where etcd has its keys. */
  buckets(): Map<string, BoltTree> {
    const found = new Map<string, BoltTree>();
    for (const { isBucket, key, value, offset } of this.elements(this.root)) {
      if (!isBucket) throw new BoltError('a bucket is damaged');

      found.set(key.toString('latin1'), treeOf(value, offset));
    }

    return found;
  }

  /** The pages with a tree's keys and values, in key order. */
  *leaves(tree: BoltTree, filter: PageFilter = {}): Generator<LeafPage, void, undefined> {
    const { from, skipped, lostLinks, onDamage } = filter;
    if (typeof tree !== 'number') {
      yield leafOf(tree.page, tree.offset, { id: 0, at: 0, depth: 0 });
      return;
    }

    const waiting: PageLink[] = [{ id: tree, at: 0, depth: 0 }];
    for (let link = waiting.pop(); link !== undefined; link = waiting.pop()) {
      if (skipped?.[link.id] === 1 || lostLinks?.has(link.at) === true) continue;
      if (from !== undefined && link.next !== undefined && link.next.compare(from) <= 0) continue;

      try {
        const found = this.follow(link, filter);
        if (Array.isArray(found)) waiting.push(...found.reverse());
        else yield found;
      } catch (error) {
        if (onDamage === undefined || link.depth === 0 || !(error instanceof BoltError)) {
          throw error;
        }

        onDamage(link, error);
      }
    }
  }

  /** The keys and values of a tree, in key order. Each is valid until the next page is read. */
  *elements(tree: BoltTree): Generator<BoltElement, void, undefined> {
    for (const page of this.leaves(tree)) {
      for (let i = 0; i < page.elements; i++) yield elementOf(page, i);
    }
  }

  /** Reads a tree only to add its pages to `pagesRead`. */
  countPages(tree: BoltTree): void {
    const pages = this.leaves(tree);
    while (pages.next().done !== true);
  }

  /** Returns a leaf, or the links of a branch. */
  private follow(link: PageLink, { distrustsZeros }: PageFilter): LeafPage | PageLink[] {
    if (link.depth > MAX_DEPTH) throw new BoltError('its pages refer to each other in a loop');

    const { pageSize } = this;
    const bytes = this.read(link.id);
    for (let at = pageSize; at + HEADER <= bytes.length; at += pageSize) {
      // An overflow page has no header, unless etcd has used it again.
      const isReused = hasHeader(bytes, at, link.id + at / pageSize);
      const isBlank = distrustsZeros === true && isZeros(bytes.subarray(at, at + pageSize));
      if (isReused || isBlank) throw damagedPage(link.id + at / pageSize);
    }

    checkKeys(bytes, link);
    const offset = link.id * pageSize;
    return isLeaf(bytes) ? leafOf(bytes, offset, link) : linksOf(bytes, offset, link);
  }

  /** Reads a page and its overflow pages. */
  private read(id: number): Buffer {
    const start = id * this.pageSize;
    if (start + this.pageSize > this.size) throw missingPage(id);

    const first = this.fill(start, 0, this.pageSize);
    if (!hasHeader(first, 0, id)) throw damagedPage(id);

    const more = first.readUInt32LE(12);

    // Only a page with few keys overflows. They confirm its length, which may be gigabytes if damaged.
    const length = more === 0 ? 0 : elementEnd(first, countOf(first) - 1);
    if (more > length / this.pageSize) throw damagedPage(id);
    if (length > (1 + more) * this.pageSize) throw damagedPage(id);
    if (start + length > this.size) throw missingPage(id);

    this.pagesRead += 1 + more;
    return length <= this.pageSize ? first : this.fill(start, this.pageSize, length);
  }

  /** Reads on from `from` to `length` bytes of the buffer. */
  private fill(start: number, from: number, length: number): Buffer {
    if (length > this.buffer.length) {
      const larger = Buffer.alloc(2 * length);
      this.buffer.copy(larger, 0, 0, from);
      this.buffer = larger;
    }

    let at = from;
    while (at < length) {
      const read = readSync(this.fd, this.buffer, at, length - at, start + at);
      if (read === 0) throw new BoltError('it ends too early');

      at += read;
    }

    return this.buffer.subarray(0, length);
  }
}

export const damagedPage = (id: number): BoltError => new BoltError(`page ${id} is damaged`);
const missingPage = (id: number): BoltError => new BoltError(`page ${id} is missing`);

const isLeaf = (bytes: Buffer): boolean => bytes.readUInt16LE(8) === Flag.leaf;
const isZeros = (bytes: Buffer): boolean => bytes.equals(BLANK_PAGE.subarray(0, bytes.length));

function hasHeader(bytes: Buffer, at: number, id: number): boolean {
  const flags = bytes.readUInt16LE(at + 8);
  return (flags === Flag.leaf || flags === Flag.branch) && bytes.readBigUInt64LE(at) === BigInt(id);
}

function leafOf(bytes: Buffer, offset: number, link: PageLink): LeafPage {
  return { bytes, offset, link, elements: countOf(bytes) };
}

/** How many elements a page has. All of their headers are inside the page. */
function countOf(bytes: Buffer): number {
  const count = bytes.readUInt16LE(10);
  if (HEADER + count * HEADER > bytes.length) throw new BoltError('a page is too short');
  return count;
}

/** Where an element's key begins and ends. A leaf's elements have flags before these numbers. */
function keyExtent(bytes: Buffer, index: number): [number, number] {
  const at = HEADER + index * HEADER;
  const numbers = isLeaf(bytes) ? at + 4 : at;
  const start = at + bytes.readUInt32LE(numbers);
  return [start, start + bytes.readUInt32LE(numbers + 4)];
}

function elementEnd(bytes: Buffer, index: number): number {
  const valueBytes = isLeaf(bytes) ? bytes.readUInt32LE(HEADER + index * HEADER + 12) : 0;
  return keyExtent(bytes, index)[1] + valueBytes;
}

/** Throws unless a page's keys are in order and fit its branch, into which bbolt copies each page's first key. */
function checkKeys(bytes: Buffer, { id, first, next }: PageLink): void {
  const count = countOf(bytes);

  // Only a root may be empty.
  if (count === 0 && (first !== undefined || !isLeaf(bytes))) throw damagedPage(id);

  let last: Buffer | undefined;
  let isInRange = true;
  for (let i = 0; i < count; i++) {
    const key = bytes.subarray(...keyExtent(bytes, i));
    if (last === undefined) isInRange = first === undefined || key.equals(first);
    else if (key.compare(last) <= 0) throw damagedPage(id);
    last = key;
  }

  if (!isInRange || (next !== undefined && last !== undefined && last.compare(next) >= 0)) {
    throw new MisplacedPageError(`page ${id} has keys outside its branch's range`);
  }
}

function linksOf(page: Buffer, offset: number, { depth, next }: PageLink): PageLink[] {
  // The links keep their keys, and the next read overwrites the page's buffer.
  const bytes = Buffer.from(page);
  const keys = Array.from({ length: countOf(bytes) }, (_, i) =>
    bytes.subarray(...keyExtent(bytes, i)),
  );
  return keys.map((first, i) => {
    const at = HEADER + i * HEADER;
    const id = Number(bytes.readBigUInt64LE(at + 8));
    return { id, at: offset + at, depth: depth + 1, first, next: keys[i + 1] ?? next };
  });
}

/** Finds a bucket's root page. The bucket's value is that page's number, or 0 if the page follows inline. */
function treeOf(value: Buffer, offset: number): BoltTree {
  if (value.length < HEADER) throw new BoltError('a bucket is damaged');

  const root = Number(value.readBigUInt64LE(0));
  if (root !== 0) return root;
  if (value.length < 2 * HEADER) throw new BoltError('a bucket is damaged');
  return { page: Buffer.from(value.subarray(HEADER)), offset: offset + HEADER };
}

interface Meta {
  readonly pageSize: number;
  readonly root: number;
  readonly pages: number;
  readonly transaction: bigint;
}

/** Reads the two meta pages, which come first and describe the database. Returns the valid ones, newest first. */
function readMetas(fd: number): Meta[] {
  const first = metaAt(fd, 0);
  let second: Meta | undefined;

  // The second meta page starts one page in. Without the first, try every page size.
  const sizes = first === undefined ? PAGE_SIZES : [first.pageSize];
  for (const size of sizes) second ??= metaAt(fd, size);
  const metas = [first, second].filter((meta) => meta !== undefined);
  return metas.sort((a, b) => Number(b.transaction - a.transaction));
}

function metaAt(fd: number, start: number): Meta | undefined {
  const bytes = Buffer.alloc(META_BYTES + 8);
  if (readSync(fd, bytes, 0, bytes.length, start + HEADER) < bytes.length) return undefined;
  if (bytes.readUInt32LE(0) !== MAGIC || bytes.readUInt32LE(4) !== 2) return undefined;

  if (bytes.readBigUInt64LE(META_BYTES) !== checksum(bytes.subarray(0, META_BYTES))) {
    return undefined;
  }

  const pageSize = bytes.readUInt32LE(8);
  if (!PAGE_SIZES.includes(pageSize)) return undefined;

  return {
    pageSize,
    root: Number(bytes.readBigUInt64LE(16)),
    pages: Number(bytes.readBigUInt64LE(40)),
    transaction: bytes.readBigUInt64LE(48),
  };
}

/** FNV-1a with 64 bits. */
function checksum(bytes: Uint8Array): bigint {
  let hash = 0xcbf29ce484222325n;
  for (const byte of bytes) hash = BigInt.asUintN(64, (hash ^ BigInt(byte)) * 0x100000001b3n);
  return hash;
}

function withoutMeta(fd: number): Error {
  const start = Buffer.alloc(HEADER + META_BYTES, 1);
  const bytesRead = readSync(fd, start, 0, start.length, 0);
  if (bytesRead === 0) return new BoltError('it is empty (0 bytes)');
  if (start.some((byte) => byte !== 0)) return new BoltError('it is not a bbolt database');

  return new UnusableSnapshotError(
    'it starts with zeros, so its top-level index is lost; use another copy if you have one',
  );
}
