/** Matches paths against untrusted globs. A regular expression could take for ever on many stars. */
import { Matcher } from '@isaacs/nonrecursive-glob-match';
import { expand } from 'brace-expansion';

/** Takes the names of a relative path. A glob that matches a folder matches all that is in it. */
export type Glob = (names: readonly string[]) => boolean;

/** Maximum number of alternatives that the braces of one pattern may make. */
export const MAX_ALTERNATIVES = 32;

/** Undefined if the pattern has too many alternatives. */
export function parseGlob(pattern: string): Glob | undefined {
  const alternatives = expand(pattern, { max: MAX_ALTERNATIVES + 1 });
  if (alternatives.length > MAX_ALTERNATIVES) return undefined;
  const parsed = alternatives.map(parseParts);
  return (names) => parsed.some((parts) => matches(parts, names));
}

type Part = Matcher | '**';

/** As in a .gitignore, a pattern with no slash before its end matches at any depth. */
function parseParts(pattern: string): Part[] {
  const names = pattern.split('/').filter((name) => name !== '' && name !== '.');
  const parts = names.map((name) =>
    name === '**' ? name : new Matcher(name, { dot: true, noext: true }),
  );
  return /\/./.test(pattern) ? parts : ['**', ...parts];
}

function matches(parts: readonly Part[], names: readonly string[]): boolean {
  // The indexes of the names at which the next part may start, in ascending order.
  let starts = [0];
  for (const part of parts) {
    const [first] = starts;
    if (first === undefined) return false;
    if (part === '**') starts = [...names.keys(), names.length].slice(first);
    else starts = starts.flatMap((at) => (names[at] && part.test(names[at]) ? at + 1 : []));
  }
  return starts.length > 0;
}
