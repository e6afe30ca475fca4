/** Finds the priority levels of a log's requests: in the API server's own log, or by the cluster's FlowSchemas. */
import type { CountedInput, Flow, Traffic } from '#diagnosis/questions/model';
import { isFlowControlRejection, wasServed } from '#diagnosis/questions/traffic/rows';
import type { FactSources } from './askFacts';
import type { TallyRow } from './count/row';
import { matchRow, parseFlowSchemas } from './flowSchemas';
import type { LoggedTraffic } from './rank/loggedTraffic';

/** Reads the FlowSchemas only if they can explain a 429 of this log. */
export async function findFlows(
  traffic: readonly LoggedTraffic[],
  { flowSchemas }: FactSources,
): Promise<CountedInput['flowOf']> {
  const throttled = traffic.filter(
    ({ rows, isThrottledElsewhere }) => !isThrottledElsewhere && rows.some(isFlowControlRejection),
  );
  const needsSchemas = throttled.some(
    ({ priced: { row } }) => row.flows.size === 0 && row.program.groups.size > 0,
  );
  const schemas = parseFlowSchemas((needsSchemas ? await flowSchemas?.() : undefined) ?? []);
  const deletedAt = lastDeletion(traffic);
  const find = (row: TallyRow): Flow | undefined => {
    if (row.flows.size > 0) return loggedFlow(row);

    const flow = matchRow(row, schemas);

    // No request of the level `exempt` gets 429, so these FlowSchemas are not those of the log.
    const isContradicted =
      flow?.level === 'exempt' && throttled.some(({ priced }) => priced.row === row);
    if (flow === undefined || isContradicted) return undefined;
    return { ...flow, writtenAt: Math.max(flow.writtenAt ?? 0, deletedAt) };
  };

  // Few rows are ever asked for, but those again and again.
  const rows = new Map(traffic.map((each) => [each as Traffic, each.priced.row]));
  const flows = new Map<Traffic, Flow | undefined>();
  return (each) => {
    const row = rows.get(each);
    if (row !== undefined && !flows.has(each)) flows.set(each, find(row));
    return flows.get(each);
  };
}

/** The flow that the API server's own log gives, unless the row's requests differ in it. */
function loggedFlow({ flows }: TallyRow): Flow | undefined {
  const [logged = ''] = flows.keys();
  const [level = '', schema = ''] = logged.split('/');
  return flows.size === 1 ? { schema, level } : undefined;
}

/** When the log last shows the deletion of a FlowSchema, which may have matched any request; 0 if it never does. */
function lastDeletion(traffic: readonly LoggedTraffic[]): number {
  const times = traffic
    .filter(({ resource }) => resource === 'flowschemas.flowcontrol.apiserver.k8s.io')
    .filter(({ priced }) => priced.row.shape.verb.startsWith('delete'))
    .map(({ rows }) => rows.findLast(wasServed)?.last ?? 0);
  return Math.max(0, ...times);
}
