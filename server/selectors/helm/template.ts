/** Finds the actions and the YAML keys of a Go template. It evaluates nothing. */
import { nextLineStart } from '#common/sourceText/lines';
import type { Span } from '#common/sourceText/span';
import { templatePath } from '#selectors/language/manifest/summaries/roles';
import type { Target } from '#selectors/language/manifest/summaries/summary';

/** An open `if`, `with`, `range` or `define`, or one of its `else` arms. */
export interface Block {
  readonly keyword: string;
  /** Empty for a plain `else`. */
  readonly condition: string;
  /** The arm before this `else`. */
  readonly previous: Block | undefined;
  readonly parent: Block | undefined;
  /** The name of the `define` around it. */
  readonly helper: string | undefined;
}

export interface Action extends Span {
  /** Without the braces and their dashes. The span is that of this text. */
  readonly code: string;
  /** The block that is open after it. */
  readonly block: Block | undefined;
}

/** A key that starts a line outside of all actions, or a call that may write whole objects. */
export interface Key extends Span {
  /** A call stands for each `kind` that it writes. */
  readonly isCall?: true;
  /** For a call, the helper's name. */
  readonly name: string;
  /** Only for a `kind` without indentation: its value, or the empty text if an action writes it. */
  readonly kind: string | undefined;
  readonly block: Block | undefined;
}

export interface Template {
  /** Its path in the chart, such as `templates/service.yaml`. */
  readonly name: string;
  readonly text: string;
  readonly actions: readonly Action[];
  readonly keys: readonly Key[];
}

export const TEMPLATE = /^(?:charts\/[^/]+\/)*templates\//;

const MAX_LINE_START = 200;

export const isSelectorKey = ({ name, isCall }: Key): boolean =>
  !isCall && /^(?:selector|(?:pod|label|namespace|endpoint|workload)Selector)$/.test(name);

/** The key with the rest of its line. */
export const lineOf = (text: string, { start }: Key): string =>
  text.slice(start, nextLineStart(text, start)).trimEnd();

/** Whether an object of this kind may be what a selector targets. `kind` is empty if an action writes it. */
export function mayBe(kind: string | undefined, target: Target): boolean {
  if (kind === undefined || kind === '') return kind === '';
  return target === 'services' ? kind === 'Service' : kind === 'Pod' || templatePath(kind) !== '';
}

export function mayHold({ keys }: Template, target: Target): boolean {
  return (
    keys.every(({ kind }) => kind === undefined) || keys.some(({ kind }) => mayBe(kind, target))
  );
}

/** Whether the template may have a selector, or something to select. */
export const isRelevant = (template: Template): boolean =>
  template.keys.some(isSelectorKey) || mayHold(template, 'pods') || mayHold(template, 'services');

const MAX_CALL_DEPTH = 5;

const calleeOf = (code: string): string =>
  /^(?:include|template)\s+"([^"]+)"/.exec(code)?.[1] ?? '';

/** The helpers that write an object with a selector, themselves or through others. */
export function selectorHelpers(templates: readonly Template[]): Set<string | undefined> {
  const keys = templates.flatMap((each) => each.keys).filter(({ block }) => block?.helper);
  const withKind = new Set(keys.map(({ kind, block }) => kind !== undefined && block?.helper));
  const helpers = keys.filter(isSelectorKey).map(({ block }) => block?.helper);
  const found = new Set(helpers.filter((name) => withKind.has(name)));
  const actions = templates.flatMap((each) => each.actions);
  for (let depth = 0; depth < MAX_CALL_DEPTH; depth++) {
    for (const { code, block } of actions) {
      if (block?.helper && found.has(calleeOf(code))) found.add(block.helper);
    }
  }

  return found;
}

/** Whether the file's name starts with an underscore, so that Helm does not render it. */
export const isPartial = (name: string): boolean => /(?:^|\/)_[^/]*$/.test(name);

export function parseTemplate(name: string, text: string): Template {
  const actions: Action[] = [];
  const keys: Key[] = [];
  let block: Block | undefined;
  const next = /\{\{-?\s*|^([ \t]*(?:- +)?)([\w./-]+):(?=[ \t]*["']?(\w*))(?![^\s{])/gm;
  for (let found = next.exec(text); found !== null; found = next.exec(text)) {
    const [, indent = '', key, word] = found;
    if (key === undefined) {
      const start = next.lastIndex;
      next.lastIndex = actionEnd(text, start);
      const code = text.slice(start, next.lastIndex).replace(/\s-$/, '').trimEnd();
      block = blockAfter(code, block);
      const end = start + code.length;
      actions.push({ start, end, code, block });
      if (block?.helper === undefined && mayWriteObjects(text, found.index, code)) {
        keys.push({ start, end, name: calleeOf(code), kind: '', block, isCall: true });
      }
    } else {
      const start = found.index + indent.length;
      const kind = key === 'kind' && indent === '' ? word : undefined;
      keys.push({ start, end: start + key.length, name: key, kind, block });
    }
  }

  return { name, text, actions, keys };
}

/** Whether the action at `open` calls a helper, and prints the result without indentation. */
function mayWriteObjects(text: string, open: number, code: string): boolean {
  if (!/^(?:include|template)\s+\S+\s+\S/.test(code) || /indent\s+[^\s0]/.test(code)) return false;

  const near = text.slice(Math.max(0, open - MAX_LINE_START), open);
  const before = near.slice(near.lastIndexOf('\n') + 1).replace(/^--- *|\{\{.*?\}\}/g, '');
  return (text[open + 2] === '-' ? before.trim() : before) === '';
}

/** The offset of the braces that close an action. Skips braces in comments and strings. */
function actionEnd(text: string, start: number): number {
  const tokens = /\/\*[^]*?(?:\*\/|$)|"(?:[^"\\\n]|\\.)*"?|`[^`]*`?|'"'|\}\}/g;
  tokens.lastIndex = start;
  for (let found = tokens.exec(text); found !== null; found = tokens.exec(text)) {
    if (found[0] === '}}') return found.index;
  }

  return text.length;
}

function blockAfter(code: string, open: Block | undefined): Block | undefined {
  if (code === 'end') return open?.parent;

  const [head = '', isElse, keyword = ''] =
    /^(else\b\s*)?(?:(if|with|range|define|block)\b\s*)?/.exec(code) ?? [];
  if (head === '') return open;

  const condition = code.slice(head.length);
  const helper = /define|block/.test(keyword) ? condition.split('"')[1] : open?.helper;
  const [previous, parent] = isElse === undefined ? [undefined, open] : [open, open?.parent];
  return { keyword, condition, previous, parent, helper };
}
