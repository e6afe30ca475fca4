/**
 * Fuzzy search in very many texts, ignoring case. On 100,000 label values, `fuzzysort` takes 2 to 3 times
 * as long, and uFuzzy 1.1 to 7 times before it ranks anything.
 */

/**
 * Where the typed characters are in a text, best first: at its start, at the start of a part (`name` in
 * `example.com/name`), elsewhere, or apart but in order.
 */
export const MATCH_KINDS = ['beginning', 'part', 'inside', 'scattered'] as const;

/** An index of `MATCH_KINDS`. */
export type MatchKind = 0 | 1 | 2 | 3;

const SEPARATOR = '\n';

export class FuzzySearch {
  private readonly joined: string;
  /** The start of each text, then the offset after the last separator. */
  private readonly starts: Uint32Array;
  private readonly groups: CharacterFilter;

  constructor(texts: readonly string[]) {
    const lower = texts.map((text) => text.toLowerCase());
    this.joined = lower.join(SEPARATOR);
    this.starts = new Uint32Array(texts.length + 1);
    this.groups = new CharacterFilter(lower);
    lower.forEach((text, i) => (this.starts[i + 1] = (this.starts[i] ?? 0) + text.length + 1));
  }

  /** Calls `onMatch` with the index of each matching text, in order. */
  forEachMatch(typed: string, onMatch: (text: number, how: MatchKind) => void): void {
    const wanted = typed.toLowerCase();
    const codes = Uint16Array.from({ length: wanted.length }, (_, i) => wanted.charCodeAt(i));
    this.groups.forEachCandidate(wanted, (text) => {
      const how = this.matchKind(text, codes);
      if (how !== undefined) onMatch(text, how);
    });
  }

  /** Runs for every text, so it must be fast. */
  private matchKind(text: number, codes: Uint16Array): MatchKind | undefined {
    const { joined } = this;
    const start = this.starts[text] ?? 0;
    const end = (this.starts[text + 1] ?? 1) - 1;
    let at = start;
    for (let i = 0; i < codes.length; i++) {
      const code = codes[i];
      while (at < end && joined.charCodeAt(at) !== code) at++;
      if (at >= end) return undefined;

      at++;
    }

    // A substring match cannot end before the fuzzy match does.
    return this.substringMatchKind(start, at - codes.length, end - codes.length, codes);
  }

  /** The best substring match between `from` and `last`, in the text that begins at `start`. */
  private substringMatchKind(
    start: number,
    from: number,
    last: number,
    codes: Uint16Array,
  ): MatchKind {
    const { joined } = this;
    let best: MatchKind = 3;
    for (let place = from; place <= last; place++) {
      let i = 0;
      while (i < codes.length && joined.charCodeAt(place + i) === codes[i]) i++;
      if (i < codes.length) continue;
      if (place === start) return 0;
      if (isSeparator(joined.charCodeAt(place - 1))) return 1;

      best = 2;
    }

    return best;
  }
}

/** Whether a character of lower-cased text separates words: any ASCII except `a` to `z` and digits. */
function isSeparator(code: number): boolean {
  const isDigit = code >= 0x30 && code <= 0x39;
  const isSmall = code >= 0x61 && code <= 0x7a;
  return !isDigit && !isSmall && code < 0x80;
}

// Rules out most texts by the characters they contain.

/** 32-bit words per text: two for the characters it contains, two for those it repeats. */
const WORDS = 4;

export class CharacterFilter {
  private readonly held: Int32Array;

  constructor(texts: readonly string[]) {
    this.held = new Int32Array(WORDS * texts.length);
    texts.forEach((text, i) => setCharacterBits(text, this.held, WORDS * i));
  }

  /** Calls `onMatch`, in order, with the index of each text that may have all these characters. */
  forEachCandidate(characters: string, onMatch: (text: number) => void): void {
    const wanted = new Int32Array(WORDS);
    setCharacterBits(characters, wanted, 0);
    for (let at = 0; at < this.held.length; at += WORDS) {
      if (this.hasAll(at, wanted)) onMatch(at / WORDS);
    }
  }

  private hasAll(at: number, wanted: Int32Array): boolean {
    for (let i = 0; i < WORDS; i++) {
      const bits = wanted[i] ?? 0;
      if (((this.held[at + i] ?? 0) & bits) !== bits) return false;
    }

    return true;
  }
}

function setCharacterBits(text: string, into: Int32Array, at: number): void {
  let [a, b, c, d] = [0, 0, 0, 0];
  for (let i = 0; i < text.length; i++) {
    const code = text.charCodeAt(i);
    const bit = 1 << (code & 31);

    // Word `a` holds letters, and `b` digits and punctuation. `c` and `d` mark their repeats.
    if (code >= 0x60) {
      c |= a & bit;
      a |= bit;
    } else {
      d |= b & bit;
      b |= bit;
    }
  }

  into[at] = a;
  into[at + 1] = b;
  into[at + 2] = c;
  into[at + 3] = d;
}
