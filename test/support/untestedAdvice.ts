/** Recognizes advice that is not in the table `ADVICE`. */
import { ADVICE } from '../../server/language/advice';

const VERBS =
  'add|change|delete|drop|give|keep|make|move|narrow|put|quote|remove|rename|replace|select|set|try|use|widen|write';

/** A verb that starts a text, a sentence or a clause. */
export const INSTRUCTION = new RegExp(
  `(?:^|[.:;,] )(?:(?:or|also|then|please) )?(?:${VERBS}) |\\byou (?:should|can|must)\\b`,
  'i',
);

/** The API server's own warning about an old node label, which we quote. */
const UPSTREAM = /use (?:"\S+"|Taints and Tolerations) instead/;

/** `fixes` are titles. */
export function untestedAdvice(found: { message: string; fixes: readonly string[] }): string[] {
  const fixes = found.fixes.filter((title) => !/^Did you mean \S+\?$/.test(title));
  const rest = found.message.replace(ADVICE.changeSelector, '').replace(UPSTREAM, '');
  return INSTRUCTION.test(rest) ? [found.message, ...fixes] : fixes;
}
