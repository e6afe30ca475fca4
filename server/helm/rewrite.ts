/** Changes the copy of a template, so that it renders without a cluster's values and shows its lines. */
import { isPartial, parseTemplate, type Template } from './template';
import { applyEdits } from '../common/sourceText/mappedText';

/** Words that stand for text that we cannot know. Each survives `quote`, `lower` and the like. */
export class Unknowns {
  /** What each stands for, by its number. */
  readonly reasons: string[] = [];

  word(reason: string): string {
    if (!this.reasons.includes(reason)) this.reasons.push(reason);
    return `zq${this.reasons.indexOf(reason)}unknown`;
  }
}

export const UNKNOWN_WORD = /zq(\d+)unknown/g;

/** Follows each key. The numbers are those of the template and of the key in it. */
export const MARK = /__at(\d+)x(\d+)__/g;

/** The helper that is called in place of `fail`. */
export const FAIL = 'zq0fail';

const STRING = /"(?:[^"\\\n]|\\.)*"|`[^`]*`/.source;
const MESSAGE = String.raw`${STRING}|\$\w+(?=[\s)]|$)|\((?:${STRING}|[^()"\x60]|\([^()]*\)){0,500}\)`;
const FRAGILE = new RegExp(
  String.raw`${STRING}|(?<![\w.$)])(?:(fail)\b|(required)\s+(?:${MESSAGE}))`,
  'g',
);
const CHAIN = new RegExp(
  String.raw`${STRING}|(?<![\w.$)])((?:\$\w*)?(?:\.\w+)?\.Values\.\w+)((?:\.\w+)+)`,
  'g',
);

/** Keeps all line numbers. */
export function rewrite(
  { name, text, actions, keys }: Template,
  id: number,
  unknowns: Unknowns,
): string {
  const required = unknowns.word('a required value is not set');
  // A helper's output may be parsed and merged, which needs the real keys.
  const marked = keys.flatMap((key, i) =>
    key.block?.helper === undefined && !isPartial(name) ? { key, mark: `__at${id}x${i}__` } : [],
  );
  const calls = new Map(marked.map(({ key, mark }) => [key.start, mark]));
  const marks = marked.flatMap(({ key: { end, isCall }, mark }) =>
    isCall ? [] : { span: { start: end, end }, text: mark },
  );
  const disarmed = actions.map((span) => {
    const [code, mark] = [disarm(span.code, required), calls.get(span.start)];
    const call = code.replace(/^template/, 'include');
    return { span, text: mark ? `regexReplaceAll "(?m)^kind:" (${call}) "kind${mark}:"` : code };
  });
  return applyEdits(
    text,
    [...marks, ...disarmed].sort((a, b) => a.span.start - b.span.start),
  );
}

/** Turns off `fail` and `required`. */
function disarm(code: string, unknown: string): string {
  return code.replace(FRAGILE, (all, fail?: string, required?: string) => {
    if (fail !== undefined) return `include "${FAIL}"`;
    return required === undefined ? all : `default "${unknown}"${all.replace(/[^\n]/g, '')}`;
  });
}

/** Lets `.Values.a.b` be empty if `a` is missing. */
export function allowMissing(text: string): string {
  const nested = (all: string, head = all, tail = ''): string =>
    (tail.match(/\w+/g) ?? []).reduce((chain, field) => `(${chain}).${field}`, head);
  const { actions } = parseTemplate('', text);
  const edits = actions.map((span) => ({ span, text: span.code.replace(CHAIN, nested) }));
  return applyEdits(text, edits);
}

/** Defines the helpers that the templates call and nobody defines, as those of a missing subchart. */
export function missingHelpers(templates: readonly Template[], unknowns: Unknowns): string {
  const actions = templates.flatMap(({ actions }) => actions);
  const defined = new Set(actions.map(({ block }) => block?.helper));
  const called = actions
    .flatMap(({ code }) => [...code.matchAll(/\b(?:include|template)\s+"([\w./-]+)"/g)])
    .map(([, name = '']) => name);
  return [...new Set(called)]
    .filter((name) => !defined.has(name) && !name.includes('/templates/'))
    .map(
      (name) => `{{ define "${name}" }}${unknowns.word(`the helper ${name} is missing`)}{{ end }}`,
    )
    .join('\n');
}
