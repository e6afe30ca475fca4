/** `get --explain`: prints an estimate before the list, and compares it with the receipt after it. */
import { counted } from '../../common/text/numbers';
import type { EtcdReader } from '../../etcd/interfaces';
import { explainRequestOf, type ServerFacts } from '../../reports/explain/explainRequest';
import { estimateOf } from '../../reports/explain/estimate';
import type { Estimate, EstimateRow, RowName } from '../../reports/explain/estimateModel';
import { compareWithReceipt } from '../../reports/explain/compareWithReceipt';
import { estimateText, comparisonLines } from '../../reports/explain/estimateText';
import { explain } from '../../reports/explain/explain';
import { measureList } from '../../reports/explain/measure';
import { gatherFacts } from '../../reports/facts/gatherFacts';
import type { EtcdAccess } from '../../sources/source';
import type { TotalRecord } from '../../store/interfaces';
import type { GetPlan } from '../args/plan';
import { askRangeStream } from '../clusterInputs';
import { note, type Context } from '../context';
import type { CostCounter } from './costCounter';

/** The estimate of the list that will run; undefined without one. */
export async function estimateBefore(
  plan: GetPlan,
  etcd: EtcdAccess,
  context: Context,
): Promise<EstimateRow | undefined> {
  if (plan.request.name !== undefined) {
    note(context, 'nothing to estimate: this reads one key');
    return undefined;
  }
  // The list itself was prepared before, and its notices printed.
  const options = { signal: context.signal, notice: () => undefined };
  const list = await measureList(explainRequestOf(plan.request), etcd, options);
  const facts = await factsOf(etcd.reader, plan, context);
  const estimate = list && estimateOf(list.asked, explain(list.asked, facts), list.stored);
  if (estimate === undefined) return undefined;
  say(estimate, plan, context);
  const named = (wanted: RowName) => estimate.rows.find(({ name }) => name === wanted);
  return named('toEnd') ?? named('asked');
}

/** This list is read from etcd, not from a watch cache. */
async function factsOf(
  etcd: EtcdReader,
  { request: { stream }, gates, connection: { root } }: GetPlan,
  { signal }: Context,
): Promise<ServerFacts> {
  const setGates = new Map([['EtcdRangeStream', gates.etcdRangeStream]]);
  const rangeStream = stream === 'off' ? undefined : await askRangeStream(etcd, root, signal);
  return gatherFacts(
    [
      { origin: { kind: 'flag', name: '--feature-gates' }, setGates },
      { origin: { kind: 'flag', name: '--serve-from' }, watchCache: false },
      { origin: { kind: 'etcd' }, rangeStream },
    ],
    root,
  );
}

function say(estimate: Estimate, { receipt }: GetPlan, { notes }: Context): void {
  if (receipt === 'json') {
    const { rows, ...rest } = estimate;
    const told = rows.map(({ name, title, way, cost, isPartial }) => ({
      name,
      title,
      way,
      cost,
      isPartial,
    }));
    notes.line(JSON.stringify({ type: 'estimate', ...rest, rows: told }));
    return;
  }
  for (const line of estimateText(estimate).split('\n')) notes.line(line);
}

/** Printed after the totals. */
export function sayAgainst(
  row: EstimateRow,
  counter: CostCounter,
  total: TotalRecord,
  { receipt }: GetPlan,
  context: Context,
): void {
  const { spent, leftOut } = counter.told(total);
  const held = compareWithReceipt(row, spent);
  if (receipt === 'json') {
    context.notes.line(
      JSON.stringify({ type: 'estimateAgainstReceipt', row: row.name, held, leftOut }),
    );
    return;
  }
  for (const line of comparisonLines(row, held)) context.notes.line(line);
  if (leftOut > 0) {
    note(
      context,
      `not counted here: ${counted(leftOut, 'request')} that the API server would not make`,
    );
  }
}
