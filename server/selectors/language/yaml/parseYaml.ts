/** Parses YAML documents with all scalars as text. */
import { Composer, Lexer, Parser, Schema, type CST, type Document, type YAMLError } from 'yaml';
import { MAX_YAML_DEPTH } from '#engine/kube/decode/yamlDepth';
import type { ThrowIfCancelled } from '../model';
import {
  explainSyntaxError,
  findGoOnlyFault,
  joinUnindentedLines,
  type SyntaxFault,
} from './syntaxErrors';
import { maskTemplates, maskWithinScalars, type MaskedText } from './templates';
import { acceptCommasInTags } from './unknownTag';
import { YamlTree } from './yamlTree';

export type ParseFailure = 'too deep' | 'too large';

/**
 * Returns a tree for each document, or why there is none. After a syntax error, the tree holds what the
 * parser could still read.
 */
export function parseYaml(text: string, checkpoint?: ThrowIfCancelled): YamlTree[] | ParseFailure {
  try {
    // First assume that all templates are inside values, which keeps the document's structure.
    const asItIs = maskWithinScalars(text);
    const trees = asItIs && parseMasked(asItIs, checkpoint);
    const isValid = Array.isArray(trees) && trees.every((tree) => tree.validUntil === text.length);
    return isValid ? trees : parseMasked(maskTemplates(text), checkpoint);
  } catch (error) {
    if (error instanceof TooManyLexemesError) return 'too large';

    // The call stack has overflowed.
    if (error instanceof RangeError) return 'too deep';

    throw error;
  }
}

function parseMasked(masked: MaskedText, checkpoint?: ThrowIfCancelled): YamlTree[] | 'too deep' {
  const { documents, joined } = composeLeniently(masked, checkpoint);
  if (documents.some(isTooDeep)) return 'too deep';

  return documents.map((document) => {
    const errors = syntaxErrors(document);
    const validUntil = errors.reduce(
      (least, each) => Math.min(least, errorStart(each)),
      joined.length,
    );
    const fault = firstFault(masked.text, document, errors);
    return new YamlTree(document.contents, { ...masked, text: joined }, { validUntil, fault });
  });
}

/** Like `parseYaml`, but returns undefined on failure. */
export function tryParseYaml(text: string, checkpoint?: ThrowIfCancelled): YamlTree[] | undefined {
  const trees = parseYaml(text, checkpoint);
  return typeof trees === 'string' ? undefined : trees;
}

/** Made once: for a small document it takes longer than the parsing. */
const SCHEMA = new Schema({ schema: 'failsafe', resolveKnownTags: false });

function composeDocuments(
  { text, templates }: MaskedText,
  checkpoint?: ThrowIfCancelled,
): Document.Parsed[] {
  const composer = new Composer({
    schema: SCHEMA,
    uniqueKeys: false,
    strict: false,
    logLevel: 'silent',
    prettyErrors: false,
  });
  const documents = [...composer.compose(parseTokens(text, checkpoint))] as Document.Parsed[];
  for (const each of documents) acceptCommasInTags(text, each);

  // A masked template on the first line of a block text looks like a long empty line.
  for (const each of templates.length > 0 ? documents : []) {
    each.errors = each.errors.filter(({ message }) => !message.includes('leading empty lines'));
  }

  return documents;
}

/** One pass joins all values, unless one of them hides the next. */
const MAX_PARSED_AGAIN = 2;

/** Parses again with joined lines where only the indentation within a value is wrong. */
function composeLeniently(
  masked: MaskedText,
  checkpoint?: ThrowIfCancelled,
): { readonly documents: Document.Parsed[]; readonly joined: string } {
  let documents = composeDocuments(masked, checkpoint);
  let joined = masked.text;
  for (let i = 0; i < MAX_PARSED_AGAIN; i++) {
    const broken = documents.find((document) => syntaxErrors(document).length > 0);
    const [error] = broken === undefined ? [] : syntaxErrors(broken);
    const next = broken && error && joinUnindentedLines(joined, broken, error);
    if (next === undefined) break;

    joined = next;
    documents = composeDocuments({ ...masked, text: joined }, checkpoint);
  }

  return { documents, joined };
}

function firstFault(
  text: string,
  document: Document.Parsed,
  errors: readonly YAMLError[],
): SyntaxFault | undefined {
  const unclosed = errors.find(isMissingQuote);
  const [first] = [...errors, ...document.errors.filter(isMissingColon)].sort(
    (a, b) => a.pos[0] - b.pos[0],
  );

  // At the same offset, blame the unclosed quote rather than the brackets that it hides.
  const cause = unclosed !== undefined && unclosed.pos[0] === first?.pos[0] ? unclosed : first;
  return cause ? explainSyntaxError(text, document, cause) : findGoOnlyFault(text, document);
}

/** Lexemes between two checkpoints. */
const LEXEMES_PER_CHECK = 1_000;

/** Limit for one document. The parser needs about 500 bytes for each lexeme. */
export const MAX_LEXEMES = 1_000_000;

class TooManyLexemesError extends Error {
  override readonly name = 'TooManyError';
}

/** Like `Parser.parse`, but with size and depth limits, and it can be cancelled. */
function* parseTokens(text: string, checkpoint?: ThrowIfCancelled): Generator<CST.Token, void> {
  const parser = new Parser();
  let read = 0;
  for (const lexeme of new Lexer().lex(text)) {
    read += 1;
    if (read % LEXEMES_PER_CHECK === 0) checkpoint?.();
    if (read > MAX_LEXEMES) throw new TooManyLexemesError();

    yield* parser.next(lexeme);
    if (parser.stack.length <= MAX_YAML_DEPTH) continue;

    // The part so far is still composed: lines that only need joining can look deep too.
    yield* parser.end();
    yield { type: 'error', offset: text.length, source: '', message: TOO_DEEP };
    return;
  }

  yield* parser.end();
}

const TOO_DEEP = 'nested too deeply';

function isTooDeep({ errors }: Document.Parsed): boolean {
  return errors.some(({ message }) => message === TOO_DEEP);
}

/** Errors that do not change the structure of the rest. */
const HARMLESS_ERRORS: ReadonlySet<YAMLError['code']> = new Set([
  'BAD_ALIAS',
  'BAD_DIRECTIVE',
  'DUPLICATE_KEY',
  'KEY_OVER_1024_CHARS',
  'TAG_RESOLVE_FAILED',
]);

/** Errors that may change the structure of the rest. */
function syntaxErrors({ errors }: Document.Parsed): YAMLError[] {
  return errors.filter((error) => !HARMLESS_ERRORS.has(error.code) && !isMissingColon(error));
}

/** Where the invalid text starts. The parser reports an unclosed quote after its text, which is invalid too. */
function errorStart(error: YAMLError): number {
  return isMissingQuote(error) ? error.pos[0] - 1 : error.pos[0];
}

function isMissingQuote({ code, message }: YAMLError): boolean {
  return code === 'MISSING_CHAR' && message.startsWith('Missing closing');
}

/** A key that has no colon yet. */
function isMissingColon({ code, message }: YAMLError): boolean {
  return code === 'MISSING_CHAR' && message.startsWith('Implicit map keys');
}

/** Go's library refuses a text with one of these, so Kubernetes never reads it. */
const CONTROL_CHARACTERS = new RegExp(String.raw`[\0-\x08\x0b\x0c\x0e-\x1f]`);

/** The offset of the first control character, or -1. */
export function findControlCharacter(text: string): number {
  return text.search(CONTROL_CHARACTERS);
}
