/** Remembers which keys of the index each check has read, so that a change repeats only those checks. */
import { isAbsolute } from 'node:path';
import { cached } from '../cached';

/** Every check reads this key. */
export const WHOLE_INDEX = 'whole index';
/** Every change writes this key. */
export const ANY_FILE = 'any file';

/** To bound the memory, a check that reads more keys is repeated after any change. @internal */
export const MAX_KEYS = 250;

export class Readers {
  private readonly byKey = new Map<string, Set<string>>();
  private current: { readonly reader: string; readonly keys: Set<string> } | undefined;
  /** The paths whose checks have read something that has since changed, or that has only moved. */
  readonly outdated = { changed: new Set<string>(), moved: new Set<string>() };

  /**
   * Credits all reads to `reader`, until the returned function is called. A reader is a file's absolute
   * path, or the key of a cached result that others read.
   */
  follow(reader: string): () => void {
    const outer = this.current;
    this.current = { reader, keys: new Set() };
    this.read(WHOLE_INDEX);
    return () => (this.current = outer);
  }

  read(key: string): void {
    if (this.current === undefined || this.current.keys.size > MAX_KEYS) return;

    const kept = this.current.keys.add(key).size > MAX_KEYS ? ANY_FILE : key;
    cached(this.byKey, kept, () => new Set<string>()).add(this.current.reader);
  }

  has(key: string): boolean {
    return this.byKey.has(key);
  }

  write(keys: readonly string[], how: 'changed' | 'moved' = 'changed'): void {
    const all = new Set([ANY_FILE, ...keys]);
    for (const key of all) {
      for (const reader of this.byKey.get(key) ?? [])
      // A reader that is no path is a cached result, so its own readers are outdated in turn.
      {
        (isAbsolute(reader) ? this.outdated[how] : all).add(reader);
      }

      // The repeated checks read it again if they still need it.
      if (how === 'changed') this.byKey.delete(key);
    }
  }
}
