/** Tells from a document's name, language and start whether it is a manifest, a script or queries. */

export interface DocumentInput {
  /** A path or URI. Only the file name matters. */
  readonly uri: string;
  /** The editor's language id; empty without an editor. */
  readonly languageId: string;
  readonly text: string;
  /** The user named this file, so it has to be valid whatever it holds. */
  readonly isNamed?: boolean;
}

type DocumentKind = 'queries' | 'yamlQueries' | 'manifest' | 'shellscript' | 'makefile';

/** The start of the text after whitespace and comments. */
export function firstContent(text: string): string {
  let at = 0;
  for (;;) {
    const rest = /\S/g;
    rest.lastIndex = at;
    const start = rest.exec(text)?.index;
    if (start === undefined) return '';
    if (text.charAt(start) !== '#') return text.slice(start, start + START_LENGTH);

    const end = text.indexOf('\n', start);
    if (end < 0) return '';

    at = end;
  }
}

/** Enough characters to recognize the format. */
const START_LENGTH = 200;

export const QUERIES = /\.etcdlist$/i;
const YAML_QUERIES = /\.etcdlist\.ya?ml$/i;
/** Editor language ids. Other extensions use `helm` for templates. */
const MANIFEST_LANGUAGES: ReadonlySet<string> = new Set(['yaml', 'helm', 'json', 'jsonc']);
const MANIFEST = /\.(?:ya?ml|json|tpl)$/i;
const SCRIPT = /\.(?:ba|k|z)?sh$/i;
const SHEBANG = /^#!.{0,100}\b(?:ba|da|k|z)?sh\b/;
const MAKEFILE = /(?:^|\\)(?:GNU)?makefile(?:\.\w+)?$|\.(?:mk|make?)$/i;

export function documentKind({ uri, languageId, text }: DocumentInput): DocumentKind | undefined {
  const name = baseName(uri);
  if (YAML_QUERIES.test(name)) return 'yamlQueries';
  if (languageId === 'etcdlist' || QUERIES.test(name)) return 'queries';
  if (languageId === 'shellscript' || languageId === 'makefile') return languageId;
  if (MANIFEST_LANGUAGES.has(languageId) || MANIFEST.test(name)) return 'manifest';
  if (languageId !== '') return undefined;

  const isQuery = /^(?:kubectl|GET|list)\s/.test(firstContent(text));
  return scriptKindOf(uri, text) ?? (isQuery ? 'queries' : 'manifest');
}

/** What kind of script a file is by its name or its first line, if any. */
export function scriptKindOf(uri: string, text: string): 'shellscript' | 'makefile' | undefined {
  if (SCRIPT.test(uri) || SHEBANG.test(text)) return 'shellscript';
  return MAKEFILE.test(baseName(uri)) ? 'makefile' : undefined;
}

export function baseName(uri: string): string {
  return uri.slice(uri.lastIndexOf('/') + 1);
}
