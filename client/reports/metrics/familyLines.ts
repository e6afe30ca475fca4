/** Finds an API server's list metrics in a text, without parsing the other lines. */
import { MAX_HOVER_LINE_LENGTH, MAX_HOVER_LINES } from '#protocol/names';

export interface FamilyLine {
  readonly text: string;
  /** From 0. */
  readonly line: number;
}

const FAMILIES = [
  'apiserver_(?:storage|cache)_list_',
  'apiserver_storage_(?:decode_errors|consistency_checks)_',
  'apiserver_watch_cache_(?:consistent_read|initializations)_',
  'apiserver_(?:storage|resource)_objects',
  'apiserver_watch_events_sizes',
  'apiserver_(?:init_events|flowcontrol_rejected_requests)_',
  'apiserver_(?:request_total|request_duration_seconds|response_sizes)(?=.*verb="(?:LIST|WATCH)")',
  '(?:apiserver_)?etcd_request(?:s|_errors|_duration_seconds)_?',
].join('|');
const FAMILY = new RegExp(`^[ \\t]*(?:${FAMILIES})`);

export function isFamilyLine(text: string): boolean {
  return text.length <= MAX_HOVER_LINE_LENGTH && FAMILY.test(text);
}

/** The text's lines of the metric families that we know, in order. */
export function familyLines(text: string): FamilyLine[] {
  const found: FamilyLine[] = [];
  const pattern = new RegExp(`^[ \\t]*(?:${FAMILIES}).*`, 'gm');
  let line = 0;
  let at = 0;
  for (const match of text.matchAll(pattern)) {
    line += lineBreaks(text, at, match.index);
    at = match.index;
    const [whole] = match;
    const own = whole.endsWith('\r') ? whole.slice(0, -1) : whole;
    if (own.length <= MAX_HOVER_LINE_LENGTH) found.push({ text: own, line });
  }

  return found;
}

function lineBreaks(text: string, start: number, end: number): number {
  let count = 0;
  for (let at = text.indexOf('\n', start); at >= 0 && at < end; at = text.indexOf('\n', at + 1)) {
    count++;
  }

  return count;
}

/** Up to Kubernetes 1.33 a server counts reads from its watch cache under `/pods`, all else under `pods`. */
const RESOURCE = /[{,][ \t]*(?:resource|type|resource_prefix)[ \t]*=[ \t]*"\/?((?:[^"\\]|\\.)*)"/;

/** Up to 1.33 these use the storage prefix, such as `/minions`. Only the server can resolve it. */
const PREFIXED_READS = /^[ \t]*apiserver_watch_cache_consistent_read_total\{.*="\//;

/**
 * The lines of the given line's resource, and its index among them; undefined if it is not a list
 * metric. Includes consistent reads by storage prefix. Keeps the nearest if there are too many.
 */
export function besideLine(
  lines: readonly FamilyLine[],
  line: number,
): { readonly lines: readonly string[]; readonly index: number } | undefined {
  const under = lines.find((each) => each.line === line);
  const resource = RESOURCE.exec(under?.text ?? '')?.[1];

  // Flow control counts by priority level, not by resource, so its line is explained alone.
  if (under?.text.includes('apiserver_flowcontrol_')) return { lines: [under.text], index: 0 };
  if (under === undefined || resource === undefined) return undefined;

  const same = lines.filter(
    ({ text }) =>
      PREFIXED_READS.test(text) ||
      (text.includes(resource) && RESOURCE.exec(text)?.[1] === resource),
  );
  const own = same.indexOf(under);
  const start = Math.max(0, own - MAX_HOVER_LINES / 2);
  const taken = same.slice(start, start + MAX_HOVER_LINES);
  return { lines: taken.map(({ text }) => text), index: own - start };
}
