/** Prints what the lists of clients cost. */
import { untrustedShellWord } from '#common/shellWord';
import { sum } from '#common/sum';
import { cellText } from '#common/text/escape';
import { bytesText, counted, thousands } from '#common/text/numbers';
import { alignTable } from '#common/text/table';
import { duration } from '#common/text/time';
import { filterArgs } from '#engine/lists/request';
import type { ClientList } from '#serve/model';
import type { ReceiptForm } from '../args/plan';
import type { Context } from '../context';
import { commandError } from '../describeError';
import { Reporter } from '../reporter';

const MAX_TABLE_ROWS = 12;
const FIGURES = ['requests', 'fetched', 'returned', 'bytes', 'time'];

/** The receipt of one list, or a table of several. JSON has the receipt of each. */
export function printCosts(lists: ClientList[], form: ReceiptForm, context: Context): void {
  if (form === 'json' || lists.length <= 1) {
    for (const list of lists) printReceipt(list, form, context);
    return;
  }
  const largest = lists.toSorted((a, b) => bytesRead(b) - bytesRead(a)).slice(0, MAX_TABLE_ROWS);
  const rows = largest.map((list) => [...figures([list]), describeList(list)]);
  const total = [...figures(lists), `all ${counted(lists.length, 'list')}`];
  const isRight = (column: number): boolean => column < FIGURES.length;
  context.notes.line(alignTable([[...FIGURES, 'list'], ...rows, total], { isRight }).join('\n'));
}

export function costLine(list: ClientList): string {
  const named = figures([list]).map((figure, i) => `${FIGURES[i] ?? ''} ${figure}`);
  return `${describeList(list)}: ${named.join(', ')}`;
}

function printReceipt(served: ClientList, form: ReceiptForm, context: Context): void {
  const { list, requests, totals, error } = served;
  const { namespace, labelSelector, fieldSelector, limit } = list.request;
  const json = {
    type: 'list',
    resource: list.target.name,
    namespace,
    labelSelector,
    fieldSelector,
  };
  context.notes.line(form === 'json' ? JSON.stringify(json) : `list ${describeList(served)}`);
  const reporter = new Reporter(context, form, limit);
  for (const request of requests) reporter.request(request, 'done');
  if (error !== undefined) totals.failed(commandError(error), '');
  reporter.finish(totals);
}

function describeList({ list: { target, request }, error }: ClientList): string {
  const words = [target.name];
  if (request.namespace !== '') words.push('-n', request.namespace);
  words.push(...filterArgs(request, untrustedShellWord));
  if (error !== undefined) words.push(`(failed: ${commandError(error).code})`);
  return cellText(words.join(' '));
}

const bytesRead = ({ requests }: ClientList): number =>
  sum(requests.map(({ sample, bytes }) => (sample ? 0 : bytes)));

/** The values of `FIGURES`, without our own samples. */
function figures(lists: readonly ClientList[]): string[] {
  const totals = lists.flatMap((list) => list.totals.total ?? []);
  return [
    thousands(sum(totals.map(({ requests, samples }) => requests - (samples?.requests ?? 0)))),
    thousands(sum(totals.map(({ fetched }) => fetched))),
    thousands(sum(totals.map(({ returned }) => returned))),
    bytesText(sum(lists.map(bytesRead))),
    duration(sum(totals.map(({ durationMs, samples }) => durationMs - (samples?.durationMs ?? 0)))),
  ];
}
