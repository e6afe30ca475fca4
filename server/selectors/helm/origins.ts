/**
 * Finds the line of a helper or of values.yaml that wrote a wrong word. Their keys cannot be marked
 * like a template's, so it searches the chart's text, and answers only if one place fits.
 */
import { join, relative } from 'node:path';
import { cached } from '#selectors/language/cached';
import type { RelatedPlace } from '#selectors/language/diagnostics';
import { WELL_KNOWN_KEYS } from '#selectors/language/manifest/checks/checkWellKnownKeys';
import { LineIndex, lineStart, nextLineStart } from '#common/sourceText/lines';
import type { Span } from '#common/sourceText/span';
import type { ChartRequest, Origin } from './model';
import type { ChartFiles } from './readChart';
import { isPartial, TEMPLATE } from './template';

interface Source {
  readonly text: string;
  /** Only for a helpers' file or a values.yaml that the user edits. */
  readonly path?: string | undefined;
  /** Only for a file of `--values`, to which no finding moves. */
  readonly givenPath?: string | undefined;
  /** It is a helpers' file, or it sets values. */
  readonly isShared: boolean;
}

type Occurrence = Source & { readonly span: Span };

const VALUES = /^(?:charts\/[^/]+\/)*values\.yaml$/;
const WORD_CHARACTER = /[\w./-]/;
const IN_COMMENT = /(?:^|\s)#|\/\*(?!.*\*\/)/;
const KEY = /^[ -]*["']?(.+?)["']?:(?:\s|$)/;

/** More occurrences than these only cost time. */
const MAX_OCCURRENCES = 1_000;

export class Origins {
  private sources: Source[] | undefined;
  private readonly byWord = new Map<string, Occurrence[]>();

  constructor(
    private readonly chart: ChartFiles,
    private readonly request: ChartRequest,
  ) {}

  /** Of two spellings, the typo is the one that the chart has once, if the other is commoner or well known. */
  ofTypo(a: string, b: string): Origin | undefined {
    if (WELL_KNOWN_KEYS.includes(a)) return this.ofWord(b);
    if (WELL_KNOWN_KEYS.includes(b)) return this.ofWord(a);

    const [rare = [], usual = []] = [this.find(a), this.find(b)].sort(
      (x, y) => x.length - y.length,
    );
    return usual.length > 1 ? onlyOrigin(rare) : undefined;
  }

  /** `word` is invalid wherever it is printed. */
  ofWord(word: string): Origin | undefined {
    return onlyOrigin(this.find(word));
  }

  /** The line that has the key of this rendered line, with its wrong `word` or with an action. */
  ofLine(line: string, word: string): Origin | undefined {
    const key = KEY.exec(line)?.[1] ?? '';
    const fitting = this.find(key).filter(({ text, span, isShared }) => {
      const rest = text.slice(span.end, nextLineStart(text, span.end));
      const fits = word === key || rest.includes('{{') || rest.split(/[\s"':=,}]/).includes(word);
      return isShared && /^["']?[:=]/.test(rest) && fits;
    });
    return onlyOrigin(fitting);
  }

  /** The entry of a map of values, such as `podLabels`, that has this label. */
  ofLabel(key: string, value: string): Origin | undefined {
    const fitting = this.find(key).flatMap(({ text, span, isShared, path, givenPath }) => {
      const rest = text.slice(span.end, nextLineStart(text, span.end));
      const fits = isShared && /^["']?:\s*["']?([\w.-]*)/.exec(rest)?.[1] === value;
      return fits && isInLabels(text, span.start) ? { text, span, path: path ?? givenPath } : [];
    });
    return onlyOrigin(fitting);
  }

  private find(word: string): Occurrence[] {
    this.sources ??= sourcesOf(this.chart, this.request);
    const { sources } = this;
    return cached(this.byWord, word, () =>
      sources.flatMap((each) => spansOf(word, each.text).map((span) => ({ ...each, span }))),
    );
  }
}

export function linkTo({ path, text, span }: Origin, message: string): RelatedPlace {
  const lines = new LineIndex(text);
  return { path, start: lines.positionAt(span.start), end: lines.positionAt(span.end), message };
}

export const lineOf = ({ path, start }: RelatedPlace, folder: string): string =>
  `${relative(folder, path)}:${start.line}`;

/** Whether the nearest line that starts left of this key opens a map of labels. */
function isInLabels(text: string, key: number): boolean {
  const lines = text.slice(0, key).replace(/["']$/, '').split('\n');
  const column = lines.at(-1)?.length;
  const parent = lines.findLast((line) => /^\s*[^\s#]/.test(line.slice(0, column)));
  return /(?<!match)labels["']?:/i.test(parent ?? '');
}

function onlyOrigin([only, ...others]: readonly Omit<Occurrence, 'isShared'>[]):
  Origin | undefined {
  if (only?.path === undefined || others.length > 0) return undefined;
  return { path: only.path, text: only.text, span: only.span };
}

function sourcesOf(chart: ChartFiles, { chart: folder, values, set }: ChartRequest): Source[] {
  const files = [...chart.files.keys()].flatMap((name) => {
    const isShared = VALUES.test(name) || (TEMPLATE.test(name) && isPartial(name));
    if (!isShared && !TEMPLATE.test(name) && !name.endsWith('Chart.yaml')) return [];

    const isEdited = isShared && chart.own.has(name);
    return { text: chart.text(name), isShared, ...(isEdited && { path: join(folder, name) }) };
  });

  // In `--set a.b=c`, the key is `b`.
  const flags = (set ?? []).map((flag) => flag.replace(/(?<=^|,)[^=,]*(?<!\\)\./g, ' '));
  const given = (values ?? []).map(({ text, path }) => ({ text, isShared: true, givenPath: path }));
  return [...files, ...given, ...flags.map((text) => ({ text, isShared: true }))];
}

/** Finds where a text has this whole word, outside of comments. */
function spansOf(word: string, text: string): Span[] {
  const spans: Span[] = [];
  let start = word === '' ? -1 : text.indexOf(word);
  for (let seen = 0; start >= 0 && seen < MAX_OCCURRENCES; seen++) {
    const end = start + word.length;
    const isWhole = !WORD_CHARACTER.test(text.charAt(start - 1) + text.charAt(end));
    if (isWhole && !IN_COMMENT.test(text.slice(lineStart(text, start), start))) {
      spans.push({ start, end });
    }

    start = text.indexOf(word, end);
  }

  return spans;
}
