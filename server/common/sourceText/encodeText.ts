/** Encodes new text for the place where it is inserted. */
import { scriptWord } from '../shell/shellWord';

/**
 * How to escape inserted text: not at all; as a whole YAML or JSON scalar; inside YAML quotes; for a URL;
 * inside shell quotes or as a shell word; or as a word in a plain scalar, which allows no special
 * characters.
 */
export type TextEncoding =
  | 'plain'
  | 'yaml'
  | 'json'
  | 'yamlSingle'
  | 'yamlDouble'
  | 'percent'
  | 'shellSingle'
  | 'shellDouble'
  | 'shell'
  | 'word';

/** Quotes or escapes a text for its place in a document. Undefined if the encoding cannot hold it on one line. */
export function encodeText(text: string, encoding: TextEncoding): string | undefined {
  return /[\r\n]/.test(text) ? undefined : ENCODERS[encoding](text);
}

const ENCODERS: Readonly<Record<TextEncoding, (text: string) => string | undefined>> = {
  plain: (text) => text,
  yaml: (text) => (isPlainYaml(text) ? text : `'${text.replaceAll("'", "''")}'`),
  json: (text) => JSON.stringify(text),
  yamlSingle: (text) => text.replaceAll("'", "''"),
  yamlDouble: (text) => JSON.stringify(text).slice(1, -1),
  percent: percentEncoded,
  shellSingle: (text) => (text.includes("'") ? undefined : text),
  shellDouble: (text) => text.replace(/["\\$`]/g, '\\$&'),
  shell: scriptWord,
  word: (text) => (SAFE_WORD.test(text) ? text : undefined),
};

/** A name or value, an operator, or nothing. */
const SAFE_WORD = /^(?:[\w./-]+(?::+[\w./-]+)*|[=!]+|[<>])?$/;

/** Whether YAML reads the text as the same string without quotes. */
function isPlainYaml(text: string): boolean {
  return (
    /^[A-Za-z_/][\w./-]*$/.test(text) && !/^(?:y|n|yes|no|on|off|true|false|null)$/i.test(text)
  );
}

/** Encodes a text for a URL, including the characters that a shell would interpret. Lone surrogates become U+FFFD. */
function percentEncoded(text: string): string {
  const whole = text.replace(/\p{Cs}/gu, '\ufffd');
  return encodeURIComponent(whole).replace(
    /[!'()*]/g,
    (character) => `%${character.charCodeAt(0).toString(16).toUpperCase()}`,
  );
}
