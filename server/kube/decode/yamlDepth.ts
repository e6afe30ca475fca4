/**
 * The `yaml` package recurses for each level of a document. Catching the stack overflow is not enough:
 * V8 ends the whole process if it has to compile a regular expression at that moment.
 */
import { Lexer, Parser } from 'yaml';

export const MAX_YAML_DEPTH = 400;

/** Call it before you parse. */
export function isNestedTooDeeply(text: string): boolean {
  const parser = new Parser();
  for (const lexeme of new Lexer().lex(text)) {
    Array.from(parser.next(lexeme));
    if (parser.stack.length > MAX_YAML_DEPTH) return true;
  }
  return false;
}
