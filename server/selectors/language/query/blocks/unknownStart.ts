/** Reports a line that begins with none of the forms of a request. */
import { maskMessage, maskSecrets } from '#common/secrets/maskSecrets';
import { nearest } from '#common/input/nearest';
import { skipBlanks } from '#common/sourceText/lines';
import type { Span } from '#common/sourceText/span';
import { cellText, truncate } from '#common/text/escape';
import { typographic, TYPOGRAPHIC } from '#common/input/typography';
import { changeFixes, diagnostic, spanFix, type Diagnostic } from '../../diagnostics';
import type { ParsedQuery } from '../checks/checkQueries';

/** Text that is no request. */
export type Unparsed = Pick<ParsedQuery, 'anchor' | 'request' | 'diagnostics'>;

export function unparsed(anchor: Span, error: Diagnostic): Unparsed {
  return { anchor, request: undefined, diagnostics: [error] };
}

/** Messages cut an unknown first word to this length. */
const MAX_SHOWN_LENGTH = 60;

/** Other verbs of HTTP and other commands, and what to write for them. */
const MEANT_STARTS: ReadonlyMap<string, string> = new Map([
  ['k', 'kubectl'],
  ['LIST', 'list'],
  ['List', 'list'],
  ['get', 'kubectl get'],
  ['Get', 'GET'],
]);

/** Starts of commands and sentences that are spelled almost like a request's, and are no typos. */
const OTHER_STARTS: ReadonlySet<string> = new Set([
  'first',
  'git',
  'just',
  'kubelet',
  'last',
  'let',
  'ls',
  'test',
]);

/** The start of a request that may be meant by this word, if any. */
function meantStarts(word: string): string[] {
  if (/^(?:POST|PUT|PATCH|DELETE|HEAD|OPTIONS|WATCH)$/.test(word)) return ['GET'];
  if (OTHER_STARTS.has(word.toLowerCase())) return [];

  const meant = MEANT_STARTS.get(word);
  return meant === undefined ? nearest(word, ['kubectl', 'GET', 'list'], 1) : [meant];
}

export function unknownStart(text: string, start: number, lineEnd: number): Unparsed {
  const [word = ''] = text.slice(start, Math.min(lineEnd, start + 200)).split(/[ \t]/, 1);
  const anchor = { start, end: start + word.length };
  if (/^[$%>]$/.test(word)) return unparsed(anchor, shellPrompt(text, anchor, lineEnd));

  const odd = oddCharacter(text, anchor, lineEnd);
  if (odd !== undefined) return unparsed(anchor, odd);

  const fixes = changeFixes(meantStarts(word), (put) => [{ span: anchor, text: put }]);
  const shown = truncate(maskMessage(maskSecrets(word)), MAX_SHOWN_LENGTH);
  const message = `"${cellText(shown)}" is not a request: start with kubectl get, GET or list.`;
  return unparsed(anchor, diagnostic('query', message, anchor, fixes));
}

/** Colours of a terminal, and characters that web pages put in the place of plain ones. */
const ODD_CHARACTER = new RegExp(String.raw`\x1b\[[\d;]*m|${TYPOGRAPHIC.source}`, 'g');

function oddCharacter(text: string, { start, end }: Span, lineEnd: number): Diagnostic | undefined {
  const found = [...text.slice(start, lineEnd).matchAll(ODD_CHARACTER)];
  const [first] = found;
  if (first === undefined || start + first.index > end) return undefined;

  const edits = found.map(({ 0: odd, index }) => ({
    span: { start: start + index, end: start + index + odd.length },
    text: typographic(odd)?.plain ?? '',
  }));
  const name = typographic(first[0])?.name ?? 'a colour code';
  const message = `Replace ${name}: a request needs plain characters.`;
  const title = 'Replace with plain characters';
  return diagnostic('query', message, edits[0]?.span ?? { start, end }, [
    { title, edits, isPreferred: true },
  ]);
}

/** Reports a shell's prompt that was copied along with the command. */
function shellPrompt(text: string, prompt: Span, lineEnd: number): Diagnostic {
  const span = { start: prompt.start, end: skipBlanks(text, prompt.end, lineEnd) };
  const fix = spanFix('Remove prompt', span, '');
  return diagnostic('query', 'Shell prompt: remove it.', prompt, [fix]);
}
