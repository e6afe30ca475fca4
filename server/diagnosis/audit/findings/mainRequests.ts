/** Finds the requests that a sender's finding is about, and the object that most of them are for. */
import { sum } from '#common/collections/sum';
import { extraWork, workOf, type RateChange } from '#diagnosis/questions/demand/changes';
import { totalsOf, type Total } from '#diagnosis/questions/traffic/groups';
import type { CountedRow } from '#diagnosis/questions/model';
import { countOf, rowsOf, wasServed } from '#diagnosis/questions/traffic/rows';
import type { SenderDemand } from '#diagnosis/questions/demand/senderDemand';
import type { Affected } from '#diagnosis/questions/symptoms/symptoms';
import { shapeKey, withAnyValues } from '../count/requestShape';
import type { RankedProgram, RankedRow } from '../rank/rankPrograms';
import type { FindingContext } from './findingContext';
import { writtenObjectText } from './words';

/** A sender's heaviest requests in an episode, with those that differ only in selector values. */
export interface MainRequests {
  readonly demand: SenderDemand;
  readonly comparedTraffic: readonly RateChange[];
  readonly rows: readonly CountedRow[];
  readonly count: number;
  /** Requests a second. `rateBefore` is undefined if the log begins too late to show it. */
  readonly rate: number;
  readonly rateBefore: number | undefined;
  /** Their share of all load in the episode, with the controllers' work that the sender triggers. */
  readonly share: number;
  /** All of the program's demand, without the writes of its rivals for an object. */
  readonly whole: Pick<SenderDemand, 'work' | 'share'> & { readonly kinds: number };
  /** The line of the report's table for `demand.mostAdded`, with its shape and price. */
  readonly ranked: RankedRow;
  readonly program: RankedProgram;
}

export function findMainRequests(demand: SenderDemand, context: FindingContext): MainRequests {
  const keyOf = ({ traffic }: RateChange): string => {
    const { program, shape } = context.rowOf(traffic).row;
    return `${program.id} ${shapeKey(withAnyValues(shape))}`;
  };

  const [top] = demand.comparedTraffic;
  const topKey = keyOf(top);
  const comparedTraffic = demand.comparedTraffic.filter((each) => keyOf(each) === topKey);
  const rows = rowsOf(comparedTraffic);
  const triggeredWork = sum(demand.controllerWork.map(extraWork));
  const ownWork =
    ((demand.work - triggeredWork) * workOf(comparedTraffic)) / workOf(demand.comparedTraffic);
  const { sender } = demand.mostAdded;
  const rivals = demand.comparedTraffic.filter(({ traffic }) => traffic.sender !== sender);
  const work = demand.work - workOf(rivals);
  const kinds = demand.comparedTraffic.length - rivals.length;
  return {
    demand,
    comparedTraffic,
    rows,
    count: countOf(rows),
    rate: sum(comparedTraffic.map(({ rate }) => rate)),
    rateBefore:
      top.before === undefined ? undefined : sum(comparedTraffic.map(({ before = 0 }) => before)),
    share: (demand.share * (triggeredWork + ownWork)) / demand.work,
    whole: { work, share: (demand.share * work) / demand.work, kinds },
    ranked: context.rowOf(demand.mostAdded),
    program: context.programOf(demand.mostAdded),
  };
}

/** An object's name as the report shows it, such as `shop/web`, and a lower bound on its requests. */
export type MainObject = Readonly<{ name: string; count: number }>;
/** A finding names an object if more than this share of the requests are for it. */
const MAJORITY = 0.5;

/** The object that more than `minShare` of the requests are for, if there is one. */
export function findMainObject(
  requests: readonly Affected[],
  context: FindingContext,
  minShare = MAJORITY,
): MainObject | undefined {
  const counts = requests
    .filter(({ traffic }) => traffic.resource === requests[0]?.traffic.resource)
    .flatMap((each) => [...countObjects(each, context)]);
  return nameCommonest(counts, minShare * countOf(rowsOf(requests)), context);
}

/** A lower bound on the requests for each object. */
function countObjects({ traffic, rows }: Affected, { rowOf }: FindingContext): Map<string, number> {
  // The subject of Kubernetes' writes is a workload, not an object.
  const hasWorkloads = traffic.sender.isKubernetes && traffic.kind === 'write';
  const counts = new Map(hasWorkloads ? [] : countSubjects(rows));

  // The counts of the whole log give a second lower bound, and a query's rows have only these.
  const atOtherTimes = countOf(traffic.rows.filter(wasServed)) - countOf(rows.filter(wasServed));
  for (const [name, count] of rowOf(traffic).row.objects) {
    counts.set(name, Math.max(counts.get(name) ?? 0, count - atOtherTimes));
  }

  return counts;
}

/** Names the object or workload that more than `minShare` of these requests are for; empty if there is none. */
export const subjectText = (
  rows: readonly CountedRow[],
  context: FindingContext,
  minShare = MAJORITY,
): string => nameCommonest(countSubjects(rows), minShare * countOf(rows), context)?.name ?? '';

const countSubjects = (rows: readonly CountedRow[]): Total<string>[] =>
  totalsOf(
    rows.flatMap(({ subject, subjectLead = 0 }) =>
      subject === undefined ? [] : [[subject, subjectLead]],
    ),
  );

function nameCommonest(
  counts: readonly Total<string>[],
  moreThan: number,
  { anonymizer }: FindingContext,
): MainObject | undefined {
  const [subject = '', count = 0] = totalsOf(counts)[0] ?? [];
  if (count <= moreThan) return undefined;

  const [realNamespace = '', ...parts] = subject.split('/');
  const namespace = anonymizer?.namespace(realNamespace) ?? realNamespace;
  const name = anonymizer?.object(parts.join('/')) ?? parts.join('/');
  return { name: writtenObjectText({ namespace, name }), count };
}
