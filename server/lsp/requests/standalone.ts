/** What differs when `etcd-list lsp` starts the server, for an editor without our extension. */
import { TextDocument } from 'vscode-languageserver-textdocument';
import type { ConnectionHolder } from '../connections/connectionHolder';
import type { Router } from './router';

export interface Standalone {
  readonly runsHelm: boolean;
}

export interface Permissions {
  readonly mayReadKustomizations: () => boolean;
  /** Undefined if Helm may run. */
  readonly whyNoHelm: () => string | undefined;
}

/**
 * Whether checks may read kustomizations and run Helm. The command line decides for a standalone
 * server, and the workspace's trust in VS Code.
 */
export function permissions(holder: ConnectionHolder, standalone?: Standalone): Permissions {
  const remedy = standalone ? 'start "etcd-list lsp" with --helm' : 'trust this workspace';
  return {
    mayReadKustomizations: () => standalone !== undefined || holder.isTrusted,
    whyNoHelm: () =>
      (standalone?.runsHelm ?? holder.isTrusted) ? undefined : `${remedy} to let Helm render it`,
  };
}

/** Leaves out the extension's requests, which are the only way to open a connection. */
export function standardRequestsOnly(router: Router): Router {
  return {
    handle(method, handler) {
      if (method.startsWith('textDocument/')) router.handle(method, handler);
    },
  };
}

/** Creates a document with VS Code's language id. Neovim and Helix have their own names for two languages. */
export const createDocument: typeof TextDocument.create = (uri, language, version, text) => {
  const id = language.replace(/^(sh|bash)$/, 'shellscript').replace(/^make$/, 'makefile');
  return TextDocument.create(uri, id, version, text);
};

/** A word between our own Markdown. A backtick stays apart and escaped: it would end a code span. */
const ESCAPED_WORD = /&#96;|(?:(?!&#96;)[^\s*_`])+/g;
/** What could start a link, HTML or emphasis. An underscore inside a name cannot. */
const MARKUP = /[&<>\\*[\]#|~@$]|:\/|www\.|(?<![a-z\d])_|_(?![a-z\d])/i;

/** Decodes entities such as `&#47;`, which Neovim shows as they are. A word that could act as Markdown becomes code. */
export function withPlainPunctuation(markdown: string): string {
  return markdown.replace(ESCAPED_WORD, (word) => {
    if (word === '&#96;') return word;

    const text = word.replace(/&#(\d+);/g, (_, code: string) => String.fromCharCode(Number(code)));
    return text !== word && MARKUP.test(text) ? `\`${text}\`` : text;
  });
}
