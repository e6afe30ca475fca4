/** Whole objects: JSON and YAML as one List, NDJSON and names as a line each. */
import { indentedJson, jsonText, type Layout } from '#engine/kube/print/json';
import { yamlText } from '#engine/kube/print/yaml';
import {
  jsonCollector,
  plainConverter,
  type Plain,
  type PlainOptions,
  type ToPlain,
} from './plain';
import type { PrintedItem, PrintedEnd, RowWriter, Write, WriteBytes } from './rows';
import type { JsonObject } from '#engine/kube/decode/jsonValue';

const noop = (): Promise<void> => Promise.resolve();

/** Characters to buffer before a write: smaller writes cost more in calls than they save. */
const MIN_WRITE_LENGTH = 65_536;
/** JSON is printed so fast that writes of that length would add a tenth to its time. */
const JSON_WRITE_BYTES = 512 * 1024;

/** Undefined for an item that is left out. */
type ToLine = (item: PrintedItem) => string | undefined;

/** Writes one line per item. */
export function lineWriter(line: ToLine, write: Write): RowWriter {
  function* lines(items: readonly PrintedItem[]): Generator<string> {
    for (const item of items) {
      const text = line(item);
      if (text !== undefined) yield `${text}\n`;
    }
  }

  return {
    rows: (items) => writeAll(lines(items), write),
    pageEnd: noop,
    end: noop,
    fail: noop,
  };
}

function jsonConverter(options: PlainOptions, layout: Layout): ToLine {
  const { out, add } = jsonCollector(options, layout);
  return (item) => (add(item) ? out.take().toString() : undefined);
}

export function ndjsonWriter(options: PlainOptions, write: Write): RowWriter {
  return lineWriter(jsonConverter(options, 'compact'), write);
}

/**
 * Writes the items as a `v1` List, with the metadata last so that no row waits. A list that fails
 * leaves the document open: half a list must not parse as a whole one.
 */
export function jsonWriter(
  options: PlainOptions,
  write: Write,
  writeBytes: WriteBytes = (bytes) => write(bytes.toString()),
): RowWriter {
  // Items are indented by four spaces, inside `items`.
  const { out, add } = jsonCollector(options, 4);
  let opened = false;
  const open = '{\n  "apiVersion": "v1",\n  "kind": "List",\n  "items": [';
  const flush = (): Promise<void> => writeBytes(out.take());
  return {
    async rows(items) {
      try {
        for (const item of items) {
          if (add(item, opened ? ',\n    ' : `${open}\n    `)) opened = true;
          if (out.length >= JSON_WRITE_BYTES) await flush();
        }
      } finally {
        // The rows before a damaged object are printed too.
        await flush();
      }
    },
    pageEnd: noop,
    async end(end) {
      const close = opened ? '\n  ]' : `${open}]`;
      await write(`${close},\n  "metadata": ${indentedJson(listMetadata(end), '  ')}\n}\n`);
    },
    fail: () => (opened ? write('\n') : noop()),
  };
}

/** Converts items to printable values one at a time, since a whole page at once would block the process. */
function* plainItems(items: readonly PrintedItem[], toPlain: ToPlain): Generator<Plain> {
  for (const item of items) {
    const plain = toPlain(item);
    if (plain !== undefined) yield plain;
  }
}

/** Buffers the texts into larger writes. */
async function writeAll(texts: Iterable<string>, write: Write): Promise<void> {
  let buffer = '';
  try {
    for (const text of texts) {
      buffer += text;
      if (buffer.length < MIN_WRITE_LENGTH) continue;

      const full = buffer;
      buffer = '';
      await write(full);
    }
  } finally {
    // The rows before a damaged object are printed too.
    await write(buffer);
  }
}

function listMetadata(end: PrintedEnd): JsonObject {
  return {
    // A list of every kind has no revision, and "0" would mean any.
    resourceVersion: end.resourceVersion === 0n ? '' : end.resourceVersion.toString(),
    ...(end.continueToken === '' ? {} : { continue: end.continueToken }),
    ...(end.remainingItemCount === null ? {} : { remainingItemCount: end.remainingItemCount }),
  };
}

/** Writes the items as a YAML `List`. */
export function yamlWriter(toPlain: ToPlain, write: Write): RowWriter {
  let opened = false;
  const open = (isEmpty: boolean): string => {
    if (opened) return '';

    opened = true;
    return `apiVersion: v1\nkind: List\nitems:${isEmpty ? ' []' : ''}\n`;
  };

  function* texts(items: readonly PrintedItem[]): Generator<string> {
    for (const { value, order } of plainItems(items, toPlain)) {
      yield open(false) + yamlText([value], order);
    }
  }

  return {
    rows: (items) => writeAll(texts(items), write),
    pageEnd: noop,
    async end(end) {
      await write(open(true) + yamlText({ metadata: listMetadata(end) }));
    },
    fail: noop,
  };
}

/** Writes each object as a document, since a watch has no end. As in kubectl, a JSON event takes one line. */
export function watchWriter(
  form: 'json' | 'ndjson' | 'yaml',
  printsEvents: boolean,
  options: PlainOptions,
  write: Write,
): RowWriter {
  if (form !== 'yaml') {
    const isIndented = form === 'json' && !printsEvents;
    const toJson = jsonConverter(options, isIndented ? 0 : 'compact');
    return lineWriter((item) => {
      const text = toJson(item);
      return text && printsEvents ? `{"type":"${item.event ?? 'ADDED'}","object":${text}}` : text;
    }, write);
  }

  const toPlain = plainConverter(options);
  let documents = 0;
  return lineWriter((item) => {
    const plain = toPlain(item);
    if (plain === undefined) return undefined;

    const value = printsEvents ? { object: plain.value, type: item.event ?? 'ADDED' } : plain.value;
    const separator = documents > 0 ? '---\n' : '';
    documents++;
    return separator + yamlText(value, plain.order).slice(0, -1);
  }, write);
}

/** Prints one object, as `get RESOURCE NAME` does. A damaged object is printed, then throws. */
export function singleWriter(form: 'json' | 'yaml', toPlain: ToPlain, write: Write): RowWriter {
  const text = ({ value, order }: Plain): string =>
    form === 'yaml' ? yamlText(value, order) : `${jsonText(value, 0, order)}\n`;
  return {
    async rows(items) {
      for (const plain of plainItems(items, toPlain)) {
        await write(text(plain));
        if (plain.fault !== undefined) throw plain.fault;
      }
    },
    pageEnd: noop,
    end: noop,
    fail: noop,
  };
}
