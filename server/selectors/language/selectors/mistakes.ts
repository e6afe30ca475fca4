/** For each fix of a selector: what is wrong, in plain words. */

/** `written` is the first text that the fix replaces. */
const MISTAKES = {
  'Remove quotes': (written) =>
    /[\u2018-\u201e]/.test(written)
      ? 'Curly quotes are not allowed in a selector.'
      : 'Keys and values in a selector take no quotes.',
  'Remove spaces': () => 'Spaces count as part of the field or value.',
  'Replace no-break spaces with plain spaces': () => 'The selector contains a no-break space.',
  'Replace with plain spaces': () => 'The selector contains a typographic space.',
  'Remove invisible characters': () => 'The selector contains an invisible character.',
  'Change to notin': () => 'The operator "notin" is one word.',
  'Change to lowercase in': () => 'The operator "in" must be lowercase.',
  'Change to lowercase notin': () => 'The operator "notin" must be lowercase.',
  'Separate with commas': (written) => `Requirements are separated by commas, not "${written}".`,
  'Remove extra commas': () => 'The selector has an extra comma.',
  'Add a comma': () => 'A comma is missing.',
  'Write =': (written) => `A selector compares with "=", not "${written}".`,
  'Write !=': () => 'A selector excludes a value with key!=value.',
  'Write in': () => 'A list of values needs "in", not "=".',
  'Write notin': () => 'A selector excludes a list of values with "notin".',
  'Change to !key': () => 'Selectors have no "not": !key matches objects without the label.',
  'Add parentheses': () => 'The values after "in" or "notin" need parentheses.',
  'Change to parentheses': () => 'A list of values needs parentheses, not brackets.',
  'Add closing parenthesis': () => 'The list of values has no closing parenthesis.',
  'Change to >': () => 'Selectors have ">", but no ">=".',
  'Change to <': () => 'Selectors have "<", but no "<=".',
  'Convert prefix to lowercase': () => 'The prefix of a label key must be lowercase.',
  'Match any value': () => 'Selectors have no wildcards: the key alone matches any value.',
} satisfies Readonly<Record<string, (written: string) => string>>;

export type FixTitle = keyof typeof MISTAKES;

export function describeFix(title: FixTitle, written = ''): { title: string; mistake: string } {
  return { title, mistake: MISTAKES[title](written.trim()) };
}

/** A kubectl flag that was copied along with the selector. */
export const COPIED_FLAG = /^\s*(-l|--selector|--field-selector)[\s=]+/;

export function flagMistake(text: string): string | undefined {
  const flag = COPIED_FLAG.exec(text)?.[1];
  return flag && `"${flag}" is a kubectl flag, not part of the selector.`;
}
