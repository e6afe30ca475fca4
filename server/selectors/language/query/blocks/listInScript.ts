/** Finds the list in the script lines `NAME=$(kubectl get …)`, `for NAME in $(kubectl get …)` and `if [!] kubectl get …`. */
import { splitShell } from '#common/shell/splitCommand';
import type { Span } from '#common/sourceText/span';
import { parseFlags } from '../../shell/flags';
import { KUBECTL_GET_FLAGS } from '../../shell/kubectlFlags';
import { operatorStart } from '../forms/commandRequest';

const ASSIGNMENT = /(?:(?:local|export)[ \t]+)?[A-Za-z_]\w*="?\$\([ \t]*/;
const LOOP = /for[ \t]+[A-Za-z_]\w*[ \t]+in[ \t]+\$\([ \t]*/;
const CONDITION = /if[ \t]+(?:![ \t]+)?/;

/** Anything else before kubectl, such as `ssh` or `KUBECONFIG=`, may mean another cluster. */
const BEFORE_LIST = new RegExp(
  String.raw`(?:${ASSIGNMENT.source}|${LOOP.source}|${CONDITION.source})(?=kubectl[ \t\\])`,
  'y',
);

/** A redirection of the output, such as `>/dev/null` or `2>&1`. */
const REDIRECTION =
  /(?:[ \t]|\\\r?\n)*(?:\d?>[>&]?|&>>?)[ \t]*(?:[^\s;&|()<>'"\\]|\\.|'[^'\n]*'|"[^"\n]*")+/y;
const COMMAND_END = /(?:[ \t]|\\\r?\n)*(?:[;|)#\r\n]|&&|$)/y;

export interface ListInScript {
  /** From `kubectl` to its last argument. */
  readonly list: Span;
  /** The end of the script's line, with the lines that continue it. */
  readonly end: number;
}

/** Undefined if the line has another form, or if it is not certain where the list ends. */
export function findListInScript(
  text: string,
  line: number,
  limit: number,
): ListInScript | undefined {
  const start = endOfMatch(BEFORE_LIST, text, line);
  if (start === undefined) return undefined;

  const { words, problems, end } = splitShell(text, start, limit);
  const [verb] = parseFlags(words.slice(1), KUBECTL_GET_FLAGS).operands;
  if (verb?.text.text !== 'get') return undefined;

  const operator = problems.find(({ kind }) => kind === 'operator')?.span.start;
  if (operator === undefined) return { list: { start, end }, end };

  const listEnd = operatorStart(text, operator);
  if (endsCommand(text, listEnd)) return { list: { start, end: listEnd }, end };

  // The parenthesis of `$(…)` is no end. Such a list cannot run, and its error says what to replace.
  const isExpanded = problems.some(
    ({ kind, span }) => kind === 'expansion' && span.start < operator,
  );
  return isExpanded ? { list: { start, end }, end } : undefined;
}

/** Whether only redirections follow. A flag behind one would be lost, and the list would read more. */
function endsCommand(text: string, from: number): boolean {
  let at: number | undefined = from;
  while (at !== undefined && endOfMatch(COMMAND_END, text, at) === undefined) {
    at = endOfMatch(REDIRECTION, text, at);
  }

  return at !== undefined;
}

function endOfMatch(sticky: RegExp, text: string, at: number): number | undefined {
  const pattern = new RegExp(sticky);
  pattern.lastIndex = at;
  return pattern.test(text) ? pattern.lastIndex : undefined;
}
