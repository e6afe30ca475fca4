/** Finds a sender's main requests, and the object or workload that most of them are about. */
import type { RateChange } from '../../diagnosis/changes';
import { rowsOf, wasServed, type CountedRow } from '../../diagnosis/model';
import { countOf } from '../../diagnosis/periods';
import type { Affected } from '../../diagnosis/symptoms';
import { shapeKey, withAnyValues } from '../count/requestShape';
import { mostCounted } from '../count/row';
import type { LoggedTraffic } from '../rank/loggedTraffic';
import { writtenObjectText } from './words';
import type { FindingContext as Context } from './findingContext';
import type { SenderDemand } from '../../diagnosis/senderDemand';

/** A name to show, such as `shop/web`, and a lower bound on its requests. */
export type Majority = Readonly<{ name: string; count: number }>;
/** From this share of the requests, the lower bound is close enough to be shown as a figure. */
export const NEARLY_ALL = 0.9;
type Counts = Map<string, number>;
type Requests = readonly Affected<LoggedTraffic>[];

/** The sender's heaviest requests, including those that differ only in selector values. */
export function mainRequests({
  changes,
}: SenderDemand<LoggedTraffic>): RateChange<LoggedTraffic>[] {
  const keyOf = ({ traffic }: RateChange<LoggedTraffic>): string =>
    `${traffic.priced.row.program.id} ${shapeKey(withAnyValues(traffic.priced.row.shape))}`;
  return changes.filter((each) => keyOf(each) === keyOf(changes[0]));
}

export const mainRows = (demand: SenderDemand<LoggedTraffic>): CountedRow[] =>
  rowsOf(mainRequests(demand));

/** The commonest `subject` of these rows; empty unless over this share of them has it. */
export const subjectText = (rows: readonly CountedRow[], context: Context, share = 0.5): string =>
  majorityOf(subjectCounts(rows), share * countOf(rows), context)?.name ?? '';

export function mainObject(all: Requests, context: Context, share = 0.5): Majority | undefined {
  const counts = new Map<string, number>();
  for (const { traffic, rows } of all) {
    if (traffic.resource !== all[0]?.traffic.resource) continue;
    // The subject of Kubernetes' writes is a workload, not an object.
    const own = subjectCounts(traffic.sender.isKubernetes && traffic.kind === 'write' ? [] : rows);
    // The counts of the whole log give a second lower bound, and a query's rows have only these.
    const outside = countOf(traffic.rows.filter(wasServed)) - countOf(rows.filter(wasServed));
    for (const [name, count] of traffic.priced.row.objects)
      own.set(name, Math.max(own.get(name) ?? 0, count - outside));
    for (const [name, count] of own) counts.set(name, (counts.get(name) ?? 0) + count);
  }
  return majorityOf(counts, share * countOf(rowsOf(all)), context);
}

function subjectCounts(rows: readonly CountedRow[]): Counts {
  const counts = new Map<string, number>();
  for (const { subject, subjectLead = 0 } of rows)
    if (subject !== undefined) counts.set(subject, (counts.get(subject) ?? 0) + subjectLead);
  return counts;
}

function majorityOf(counts: Counts, limit: number, { anonymizer }: Context): Majority | undefined {
  const [subject = '', count = 0] = mostCounted(counts) ?? [];
  if (count <= limit) return undefined;
  const [own = '', ...parts] = subject.split('/');
  const namespace = anonymizer?.namespace(own) ?? own;
  const name = anonymizer?.object(parts.join('/')) ?? parts.join('/');
  return { name: writtenObjectText({ namespace, name }), count };
}
