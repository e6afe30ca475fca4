/**
 * Splits the `List` that `kubectl get -o yaml` or `-o json` prints into its items, without parsing it.
 * Each item is then a document of its own, so the parser never holds more than one object.
 */
import { applyEdits } from '#common/sourceText/mappedText';
import { MAX_YAML_DEPTH } from '#engine/kube/decode/yamlDepth';
import type { Span } from '#engine/kube/selectors/index';
import { JSON_STRING, type YamlDocument } from '../yaml/splitDocuments';

interface Item extends Span {
  /** What to hide from the parser. Offsets start at the item. */
  readonly unread: readonly Span[];
  readonly hasKind: boolean;
}

/** Only an API server writes this. */
const IS_STORED = /\bresourceVersion"?: ?"\d/;
const HAS_ALIAS = /[:-] \*[\w-]+\r?$/m;
/** Maximum length of what a list has besides its items. */
const MAX_ENVELOPE_LENGTH = 5_000;
/** A list with more is not split, which limits the memory of the search. */
const MAX_ITEMS = 500_000;

/** Splits a list into one document for each item. Undefined unless it was stored, or is longer than `maxLength`. */
export function dumpItems(
  { start, text }: YamlDocument,
  maxLength: number,
): Iterable<YamlDocument> | undefined {
  const [isStored, isLong] = [IS_STORED.test(text), text.length > maxLength];
  if (!isStored && !isLong) return undefined;

  // An alias may point into another item. In a dump, it is only the text of a ConfigMap.
  if (!(isStored && isLong) && HAS_ALIAS.test(text)) return undefined;

  const isJson = /^\s*\{\s*"/.test(text);
  const items = isJson ? findJsonItems(text) : findYamlItems(text);
  const [first, last] = [items[0], items.at(-1)];
  if (first === undefined || last === undefined) return undefined;

  const envelope = text.slice(0, first.start) + text.slice(last.end);
  if (envelope.length > MAX_ENVELOPE_LENGTH || /\{[{%]/.test(envelope)) return undefined;

  const kind = /\bkind"?: *"?(\w*)List\b/.exec(envelope)?.[1];
  const version = /\bapiVersion"?: *"?([\w./-]+)/.exec(envelope)?.[1];
  if (kind === undefined || version === undefined) return undefined;

  // In a list of one kind, such as a PodList, the API server leaves out the items' kind.
  const withKind = (item: string): string =>
    isJson
      ? `${item.slice(0, -1)},"apiVersion":"${version}","kind":"${kind}"}`
      : `${item}\n  apiVersion: ${version}\n  kind: ${kind}\n`;
  return (function* () {
    for (const item of items) {
      const own = blankOut(text.slice(item.start, item.end), item.unread);
      yield { start: start + item.start, text: item.hasKind || kind === '' ? own : withKind(own) };
    }
  })();
}

/** Replaces the spans with spaces, which keeps all offsets. */
function blankOut(text: string, spans: readonly Span[]): string {
  const edits = spans.map((span) => ({ span, text: ' '.repeat(span.end - span.start) }));
  return applyEdits(text, edits);
}

/** No check reads these fields of an item or of its metadata, and they are most of a dump. */
const UNREAD_FIELDS = 'status|data|binaryData';
const UNREAD_YAML = new RegExp(
  [
    '^-',
    String.raw`\n  (?:${UNREAD_FIELDS}):[^]*?(?=\n {0,2}\S|$)`,
    String.raw`\n    managedFields:[^]*?(?=\n {0,4}[^\s-]|$)`,
  ].join('|'),
  'g',
);

/** Finds a list's items without parsing. Needs kubectl's layout: each item starts with `- ` in the first column. */
function findYamlItems(text: string): Item[] {
  const key = /^items:\r?\n(?=- )/m.exec(text);
  if (key === null) return [];

  const items: Item[] = [];
  const nextLine = /\n(?=[^\s#])|$/g;
  for (let start = key.index + key[0].length; /^- \w/.test(text.slice(start, start + 3));) {
    nextLine.lastIndex = start;
    const end = Math.min(text.length, (nextLine.exec(text)?.index ?? text.length) + 1);
    const own = text.slice(start, end);
    const unread = [...own.matchAll(UNREAD_YAML)].map(({ 0: found, index }) => ({
      start: index,
      end: index + found.length,
    }));
    items.push({ start, end, unread, hasKind: /^[- ] kind:/m.test(own) });
    if (items.length > MAX_ITEMS) return [];

    start = end;
  }

  // A remaining dash starts an item in another layout, so leave the whole list to the parser.
  return text.startsWith('-', items.at(-1)?.end) ? [] : items;
}

const UNREAD_JSON = new RegExp(`^"(?:${UNREAD_FIELDS})"$|^"metadata""managedFields"$`);
/** An item is inside the list's object and its array. */
const ITEM_DEPTH = 2;

/** Finds a list's items without parsing. Empty if the brackets do not pair up, so that the parser reports it. */
function findJsonItems(text: string): Item[] {
  const items: Item[] = [];
  /** The open brackets, each with the string before it, which in an object is its key. */
  const open: { readonly key: string; readonly start: number }[] = [];
  let [key, hasKind, unread] = ['', false, [] as Span[]];
  for (const { 0: token, index } of text.matchAll(new RegExp(`${JSON_STRING}|[[\\]{}]`, 'g'))) {
    if (open.length > MAX_YAML_DEPTH || items.length > MAX_ITEMS) return [];

    const item = open[1]?.key === '"items"' ? open[ITEM_DEPTH] : undefined;
    if (token.startsWith('"')) {
      key = token;
      hasKind ||= token === '"kind"' && open.length === ITEM_DEPTH + 1;
    } else if (token === '{' || token === '[') open.push({ key, start: index });
    else {
      const path = open.slice(ITEM_DEPTH + 1, ITEM_DEPTH + 4).map((each) => each.key);
      const closed = open.pop();
      if (item === undefined || closed === undefined) continue;

      if (UNREAD_JSON.test(path.join(''))) {
        unread.push({ start: closed.start + 1 - item.start, end: index - item.start });
      }

      if (closed !== item) continue;

      items.push({ start: item.start, end: index + 1, unread, hasKind });
      [hasKind, unread] = [false, []];
    }
  }

  return open.length === 0 ? items : [];
}
