/** Single requests as text, one a line. */
import { cellText } from '#common/text/escape';
import { UNKNOWN } from '#common/text/figures';
import { alignRow, columnWidths } from '#common/text/table';
import { duration } from '#common/text/time';
import type { ListedRequest } from './listRequests';

const HEADER = 'TIME,TOOK,STATUS,PROGRAM,VERB,URI,USER,ADDRESS,POD,AUDIT ID,MESSAGE'.split(',');
/** A longer cell, such as a URI with a token, pushes the rest of its own line. */
const MAX_COLUMN_WIDTH = 100;
const LAYOUT = { gap: 2, isRight: (column: number) => column === 1 };

function cellsOf(request: ListedRequest): string[] {
  const { time, durationMs, status, program, verb, uri, user, address, pod, auditID } = request;
  const took = durationMs === null ? null : duration(durationMs);
  const cells = [time, took, status, program, verb, uri, user, address, pod, auditID];
  const texts = cells.map((cell) => String(cell ?? '') || UNKNOWN);
  return [...texts, request.message].map((text) => cellText(text));
}

/** Returns a function that lays out one batch after another. Columns only grow. */
export function requestTable(): (requests: readonly ListedRequest[]) => string {
  let widths: number[] = [];
  return (requests) => {
    const rows = [...(widths.length === 0 ? [HEADER] : []), ...requests.map(cellsOf)];
    widths = columnWidths(rows).map((width, i) =>
      Math.min(MAX_COLUMN_WIDTH, Math.max(width, widths[i] ?? 0)),
    );
    return rows.map((cells) => `${alignRow(cells, widths, LAYOUT).trimEnd()}\n`).join('');
  };
}
