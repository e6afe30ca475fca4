/** Decides without parsing whether a document may contain selectors. */
import { manifestLanguages, queryLanguage, scriptLanguages } from '#protocol/names';
import { hasCheckedExtension } from '../lsp/serverDocuments';

export interface DocumentPreview {
  readonly languageId: string;
  /** A path or URI. Only the file name matters. */
  readonly uri: string;
  /** Returns the document's text, or some of its lines. */
  readonly text: () => string;
}

/** A manifest says its version, other files have a selector by its key, or a command that may have one. */
const SIGN =
  /\bapiVersion\b|(?:label|field)[-_]?selectors?["']?[ \t]*:|match(?:Labels|Expressions)["']?[ \t]*:|kubectl|\boc\b/i;

/** Query files written as YAML, and kustomizations, which need not say what they are. */
const BY_NAME = /\.etcdlist\.ya?ml$|(?:^|[\\/])(?:kustomization\.ya?ml|Kustomization)$/;

/** A chart's helpers and values write labels, and a helper may have any language. */
const IN_CHART = /\/templates\/(?:.*\/)?_[^/]*\.tpl$|\/values\.yaml$/;

/** A helper may write the whole object. */
const CALLS_HELPER = /\{\{-? *include "/;

/** A selector flag in the command itself, not in a `wc -l` behind it. */
const SELECTING_COMMAND =
  /(?:kubectl|KUBECTL|\boc\b)(?:\\\r?\n|[^|\n]){0,1000}?\s(?:[-–—][A-Za-z]{0,3}l|[-–—][a-z-]{0,7}selector)/;

/** Whether a document is worth starting the language server for. True wherever it would find something. */
export function mayHoldSelectors({ languageId, uri, text }: DocumentPreview): boolean {
  if (languageId === queryLanguage || IN_CHART.test(uri)) return true;
  if (scriptLanguages.includes(languageId)) return SELECTING_COMMAND.test(text());
  if (!manifestLanguages.includes(languageId) && !hasCheckedExtension(uri)) return false;
  if (BY_NAME.test(uri)) return true;

  const given = text();
  if (uri.includes('/templates/') && CALLS_HELPER.test(given)) return true;

  // A template may write the version with its key.
  return SIGN.test(given) || (given.includes('{{') && /\bkind["']?[ \t]*:/.test(given));
}
