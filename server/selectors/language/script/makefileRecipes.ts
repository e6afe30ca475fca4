/** Finds the shell code in a Makefile. */

const blank = (text: string): string => ' '.repeat(text.length);
/** Turns a recipe's prefix into a line break. make drops it, so a here-document's delimiter may follow it. */
const lineStart = (prefix: string): string => '\n'.padStart(prefix.length);

/** A rule up to the recipe on its own line. */
const RULE = /^[^\t#=:;][^#=:;]*:[^#=;]*;/;
/** What may come before a command, also a variable that stands for `@`. */
const PREFIX = /^(?:[\s@+-]|\$[({](?!KUBECTL\b)\w+[)}](?=[\w$@]))+/;
/** make drops this tab, so the word goes on. A variable in its place marks the word as unknown. */
const SPLIT_WORD = /(?<=[,=])\\\r?\n\t(?=\S)/g;

/** Keeps a Makefile's recipes and its calls of `shell`, each at its offset, and blanks the rest. */
export function recipesOf(text: string): string {
  return text
    .replace(SPLIT_WORD, (gap) => '$'.padEnd(gap.length, '_'))
    .split(/(?<!\\\r?)\n/)
    .map((line) => {
      const isRun = line.startsWith('\t') || RULE.test(line) || line.includes('$(shell');
      return isRun && !/\$\((?:info|warning|error)\s/.test(line)
        ? line.replace(RULE, blank).replace(PREFIX, lineStart)
        : blank(line);
    })
    .join('\n')
    .replace(/\$[@<^*?%+\d]/g, () => '$_');
}
