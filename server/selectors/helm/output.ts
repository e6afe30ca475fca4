/** What one template has printed, and the way back from it to the template's text. */
import { firstIndex } from '#common/collections/firstIndex';
import { lineStart, nextLineStart } from '#common/sourceText/lines';
import type { Span } from '#common/sourceText/span';
import { MARK, UNKNOWN_WORD } from './rewrite';
import { isSelectorKey, type Key, type Template } from './template';

/** The label that we add to each `podLabels`, to see where it arrives. */
export const PROBE = 'zq0probe';

const INSERTED = new RegExp(
  `${MARK.source}|${UNKNOWN_WORD.source}|("?${PROBE}"?: ["']?${PROBE}["']?(?= +#| *\r?$))|${PROBE}`,
  'gm',
);

/** `HOST:PORT` of a missing subchart, which is not valid YAML without the port. */
const WITHOUT_PORT = /(: \S{0,99}zq\d+unknown\S{0,99}):(?=\r?$)/gm;

/** A hook that runs only in `helm test`. */
const TEST_HOOK = /helm\.sh\/hook["']?:\s*["']?(?:test[\w-]*(?![\w-]),? *)+["']?\s*(?:[#}]|$)/m;

/** Whether a document holds a Secret, also in a List or as JSON. A mere reference to a Secret has no data. */
const hasSecret = (document: string): boolean =>
  /^kind\w*:\s*["']?Secret\b/m.test(document) ||
  (/\bkind\w*["']?\s*:\s*["']?Secret\b/.test(document) &&
    /\b(?:data|stringData)(?:__at\w+)?["']?\s*:/.test(document));

export class Output {
  /** Plain manifests. What we cannot know looks like a template, which the checks skip. */
  readonly text: string;
  /** The template's keys, at their offsets in `text`. */
  readonly marks: { readonly at: number; readonly key: Key }[] = [];
  readonly unknowns: { readonly at: number; readonly reason: number }[] = [];
  readonly probes: number[] = [];
  /** Whether a selector was dropped because it is in one List with a Secret. */
  readonly hidesSelector: boolean;

  /** The keys that Helm has printed in Secrets. */
  readonly secretKeys: Key[];

  private readonly tests: Span[] = [];

  /** `id` is the number in this template's marks. */
  constructor(
    readonly template: Template,
    id: number,
    printed: string,
  ) {
    const parts = printed.split(/^(?=---)/m);
    this.hidesSelector = parts.some(
      (each) => hasSecret(each) && /\bitems/.test(each) && /selector/i.test(each),
    );
    this.secretKeys = [...parts.filter(hasSecret).join('').matchAll(MARK)].flatMap(
      ([, file, number]) => (Number(file) === id && template.keys[Number(number)]) || [],
    );
    const documents = parts
      .filter((each) => !hasSecret(each))
      .map((each) => each.replace(WITHOUT_PORT, '$1'));
    let shift = 0;
    this.text = documents.join('').replace(INSERTED, (all, ...groups: (string | undefined)[]) => {
      const [file, number, reason, probe, offset] = groups;
      const at = Number(offset) + shift;
      const key = Number(file) === id ? template.keys[Number(number)] : undefined;
      if (key !== undefined) {
        this.marks.push({ at: at - (key.isCall ? 'kind' : key.name).length, key });
      }

      if (reason !== undefined) this.unknowns.push({ at, reason: Number(reason) });
      if (probe !== undefined) this.probes.push(at);
      const placeholder = probe === undefined ? '{{ unknown }}' : '#';

      // A key's mark leaves nothing behind.
      const text = file === undefined ? placeholder : '';
      shift += text.length - all.length;
      return text;
    });
    for (const { 0: document, index } of this.text.matchAll(/^[^]+?(?=^---|(?![^]))/gm)) {
      if (TEST_HOOK.test(document)) this.tests.push({ start: index, end: index + document.length });
    }
  }

  get hasObjects(): boolean {
    return /^[^\s#-]/m.test(this.text);
  }

  /** The objects of `helm test` are no part of a release. */
  isInTest(offset: number): boolean {
    return this.tests.some(({ start, end }) => start <= offset && offset < end);
  }

  /** The key of this line, if no value follows it. */
  emptyKeyAt(offset: number): string | undefined {
    const line = this.text.slice(lineStart(this.text, offset), nextLineStart(this.text, offset));
    return /^ *([\w./-]+):\s*(?:#.*\s*)?$/.exec(line)?.[1];
  }

  /** The same text in the template, if no action has a part in it. */
  literal({ start, end }: Span): Span | undefined {
    const mark = this.markBefore(start);
    if (mark === undefined) return undefined;

    const shift = mark.key.start - mark.at;
    const isSame = this.template.text.startsWith(this.text.slice(mark.at, end), mark.key.start);
    return isSame ? { start: start + shift, end: end + shift } : undefined;
  }

  /** Whether the template itself has written the key of this line. */
  hasOwnKey(offset: number): boolean {
    return (this.markBefore(offset)?.at ?? -1) >= lineStart(this.text, offset);
  }

  /** The key of this line in the template, or else the nearest one that it is nested in. */
  nearestKey(offset: number): Span {
    for (const line of this.parents(offset)) {
      const mark = this.markBefore(nextLineStart(this.text, line) - 1);
      if (mark !== undefined && mark.at >= line) return spanOf(mark.key);
    }

    // A helper has written the object, and its `kind` has the mark of the call.
    const next = this.text.indexOf('\n---', offset);
    const mark = this.markBefore(next < 0 ? Infinity : next);
    return mark?.key.isCall ? spanOf(mark.key) : mainPlace(this.template);
  }

  /** The starts of this line and of the lines that it is nested in, from the inside out. */
  parents(offset: number): number[] {
    const found: number[] = [];
    let [line, depth] = [lineStart(this.text, offset), Infinity];
    for (; depth > 0 && line > 0; line = lineStart(this.text, line - 1)) {
      const indent = this.text.slice(line, nextLineStart(this.text, line)).search(/[^\s-]/);
      const isComment = found.length > 0 && this.text[line + indent] === '#';
      if (indent < 0 || indent >= depth || isComment) continue;

      found.push(line);
      depth = indent;
    }

    return found;
  }

  private markBefore(offset: number): Output['marks'][number] | undefined {
    return this.marks[firstIndex(this.marks, ({ at }) => at > offset) - 1];
  }
}

export const spanOf = ({ start, end }: Span): Span => ({ start, end });

/** Where to report on a whole template: its first selector, or else its first key or object-writing call. */
export function mainPlace({ keys }: Template): Span {
  return spanOf(keys.find(isSelectorKey) ?? keys[0] ?? { start: 0, end: 0 });
}

/** A key with the lines that are nested in it, and the actions between and after them. */
export function blockOf(text: string, key: Span): Span {
  const column = key.start - lineStart(text, key.start);
  const nested = new RegExp(
    String.raw`.*(?:\s*\n(?: {${column + 1},}\S| *\{\{(?!-? *end\b)).*)*`,
    'y',
  );
  nested.lastIndex = key.end;
  return { start: key.start, end: key.end + (nested.exec(text)?.[0].length ?? 0) };
}
