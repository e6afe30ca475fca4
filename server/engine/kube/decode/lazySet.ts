import type { StringSet } from '../selectors/types';

/** Looks up keys in the bytes. Builds a map only if all entries are needed. */
export abstract class LazySet implements StringSet {
  /** All entries, built on first use. */
  abstract get all(): StringSet;

  abstract get(key: string): string | undefined;

  has(key: string): boolean {
    return this.get(key) !== undefined;
  }

  get size(): number {
    return this.all.size;
  }

  entries(): MapIterator<[string, string]> {
    return this.all.entries();
  }

  keys(): MapIterator<string> {
    return this.all.keys();
  }

  values(): MapIterator<string> {
    return this.all.values();
  }

  [Symbol.iterator](): MapIterator<[string, string]> {
    return this.entries();
  }

  forEach(callback: (value: string, key: string, map: StringSet) => void): void {
    for (const [key, value] of this.all) callback(value, key, this);
  }
}
