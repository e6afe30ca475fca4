/** Decides whether `explain` reads a text as a script, and not as a query file or a paste. */
import { scriptKindOf } from '#selectors/language/openDocument';
import { readScript } from '#selectors/language/script/scriptGets';
import type { ScriptKind } from '#selectors/language/script/scriptShell';
import { hasSeveralQueries } from './pastedText';
import type { Recognized } from './recognize';

const MARKDOWN = /\.(?:md|mdx|markdown)$/i;
const FENCE = /^[ \t]*(?:```|~~~)/m;
/** A heading or a sentence before the first fence. A pasted command has neither. */
const STARTS_WITH_PROSE = /^\s*[^\s`~]/;
const MAKE_RULE = /^[\w.%/$()-]+ *:(?!=).*\r?\n\t/m;
/** A line that scripts have, and neither a pasted command nor its output. */
const SHELL_LINE =
  /^[ \t]*(?:set -|(?:export|local|echo|cd|sleep|ssh) |(?:if|for|while|until) .*(?:kubectl|; *(?:then|do))|[A-Za-z_]\w*=(?:\S*$|"?\$\()|\w+ ?\(\) *\{|kubectl (?:apply|create|rollout|wait|config) )/m;
/** Spares most logs the reader of shell. */
const GET = /\sget\b/;
const VARIABLE = /\$[\w{(]/;
const KLOG_LINE = /^[IWEF]\d{4} \d\d:\d\d:/m;

/** The kind of a script that its name or first line shows, if it mentions `kubectl get`. */
export function declaredScript(path: string, text: string): ScriptKind | undefined {
  const kind = scriptKindOf(path, text);
  if (kind === undefined || !GET.test(text)) return undefined;

  const { gets, mentions } = readScript(text, kind);
  return gets.length + mentions.length > 0 ? kind : undefined;
}

/** The kind of a Markdown file, or of a script that only its lines show. `found` is what else the text may be. */
export function undeclaredScript(
  path: string,
  text: string,
  found: Recognized['kind'],
): ScriptKind | undefined {
  const isMarkdown = MARKDOWN.test(path);
  const mayBe = ['query', 'request', 'unknown', ...(isMarkdown ? ['manifest', 'error'] : [])];
  if (!mayBe.includes(found) || (KLOG_LINE.test(text) && !isMarkdown)) return undefined;

  if (!GET.test(text)) return undefined;

  const kind = isMarkdown ? 'markdown' : guessKind(text);
  const { gets, others } = readScript(text, kind);

  // One command with its error or its log is a paste, wherever it is saved.
  const isPaste = gets.length === 1 && (found === 'error' || KLOG_LINE.test(text));
  if (gets.length === 0 || isPaste) return undefined;
  if (isMarkdown || kind === 'makefile') return kind;

  // `TOKEN=$(kubectl get secret …)` only prepares the `curl` that was pasted.
  const hasCurl = others.some(({ written }) => written.startsWith('curl'));
  if (
    hasCurl &&
    gets.every(({ written }) => /\bget (?:secrets?|sa|serviceaccounts?)\b/.test(written))
  )
    return undefined;

  // The reader of query files has no answer for a variable.
  if (gets.some(({ written }) => VARIABLE.test(written.replace(/'[^']*'/g, '')))) return kind;
  if (kind === 'markdown')
    return gets.length > 1 && STARTS_WITH_PROSE.test(text) ? kind : undefined;
  return SHELL_LINE.test(text) && !hasSeveralQueries(text) ? kind : undefined;
}

function guessKind(text: string): ScriptKind {
  if (FENCE.test(text)) return 'markdown';
  return MAKE_RULE.test(text) ? 'makefile' : 'shellscript';
}
