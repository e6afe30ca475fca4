/** Finds out which helpers a part of a template calls. */
import { contains, type Span } from '#common/sourceText/span';
import { cached } from '#selectors/language/cached';
import { parseTemplate, type Action, type Template } from './template';

/** A helper's name. Undefined for a computed name or `tpl`, which may call any helper. */
type Callee = string | undefined;

/** By name, what each helper of a chart and its subcharts calls itself. */
export type HelperCalls = ReadonlyMap<string, readonly Callee[]>;

/** A comment or a string is matched only to skip it. */
const CALL =
  /\/\*[^]*|"(?:[^"\\]|\\.)*"|(?<![\w.$])(tpl\b|(?:include|template|block)\b(?:\s*"([^"]*)")?)/g;

/** An action whose result may be printed further down, through a variable or the dot. */
const PASSES_ON = /^(?:\$\w+\s*:?=|(?:else\s+)?(?:with|range)\b)/;

const ALIAS = /: +\*\w/;

function calleesOf({ code }: Action): Callee[] {
  const calls = [...code.matchAll(CALL)].filter(([, call]) => call !== undefined);
  return calls.map(([, , name]) => name);
}

export function findHelperCalls(templates: readonly Template[]): HelperCalls {
  const calls = new Map<string, Callee[]>();
  for (const action of templates.flatMap(({ actions }) => actions)) {
    const helper = action.block?.helper;
    if (helper !== undefined) cached(calls, helper, (): Callee[] => []).push(...calleesOf(action));
  }

  return calls;
}

/** The name of the helper whose definition is around an offset. */
export function helperAt(text: string, offset: number): string | undefined {
  return parseTemplate('', text).actions.findLast(({ start }) => start < offset)?.block?.helper;
}

/** Whether a part of a template calls the helper, also through others. Undefined if only Helm can tell. */
export function callsHelper(
  text: string,
  part: Span,
  helper: string,
  calls: HelperCalls,
): boolean | undefined {
  const { keys, actions } = parseTemplate('', text);

  // An object that `tpl` prints has no key in the template, and an alias repeats another part.
  const isSelfContained =
    keys.some(({ start }) => start === part.start) && !ALIAS.test(text.slice(part.start, part.end));
  const mayPrint = ({ start, code }: Action): boolean =>
    !isSelfContained || contains(part, start) || (start < part.start && PASSES_ON.test(code));

  // The loop also visits the names that it adds.
  const reached = new Set(actions.filter(mayPrint).flatMap(calleesOf));
  for (const name of reached) for (const each of calls.get(name ?? '') ?? []) reached.add(each);

  if (reached.has(helper)) return true;
  return reached.has(undefined) ? undefined : false;
}
