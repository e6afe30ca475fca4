/** The words for the FlowSchema and the priority level of requests that get 429. */
import { flowDuring } from '#diagnosis/questions/demand/links';
import type { FlowMismatch } from '#diagnosis/questions/model';
import type { Symptom } from '#diagnosis/questions/symptoms/symptoms';
import type { FindingContext } from './findingContext';

export interface DescribedFlow {
  /** The finding's fields. Undefined if the flow is unknown. */
  readonly names?: { readonly flowSchema: string; readonly priorityLevel: string };
  readonly figure?: string;
  /** What to do about a FlowSchema that names the account, and did not match. */
  readonly correction?: string;
  readonly evidence: readonly string[];
}

const MISMATCHES: Readonly<Record<FlowMismatch['why'], string>> = {
  clusterScope: 'lacks clusterScope: true',
  namespaces: 'lacks their namespace',
  resources: 'lacks their resource',
  apiGroups: 'lacks their API group',
  verbs: 'lacks their verb',
  nonResourceURLs: 'lacks their non-resource URL',
  level: 'refers to a priority level that does not exist',
  precedence: 'comes later by matchingPrecedence',
};

const NO_LEVELS =
  "The priority level is unknown. The API server's own log at -v=3 shows it, and so may a context that can list FlowSchemas.";
const WRITTEN_LATER =
  "The priority level is unknown: the cluster's FlowSchemas have changed since the 429s began.";

/** Says which FlowSchema the most throttled requests matched, and how we know. */
export function describeFlow(
  { affected: [{ traffic }], episode }: Symptom,
  { diagnosis: { input }, anonymizer }: FindingContext,
): DescribedFlow {
  if (traffic.isThrottledElsewhere === true) return { evidence: [] };

  const flow = flowDuring(traffic, episode, input);
  if (flow === undefined) {
    return { evidence: [input.flowOf?.(traffic) ? WRITTEN_LATER : NO_LEVELS] };
  }

  const schemaName = (name: string): string => anonymizer?.flowSchema(name) ?? name;
  const flowSchema = schemaName(flow.schema);
  const priorityLevel = anonymizer?.priorityLevel(flow.level) ?? flow.level;
  const names = { flowSchema, priorityLevel };
  const place = `FlowSchema ${flowSchema}, priority level ${priorityLevel}`;
  if (flow.writtenAt === undefined) {
    return { names, figure: place, evidence: [`The log has the throttled requests in ${place}.`] };
  }

  const figure = `${place}, as of today`;
  const matches = `By today's FlowSchemas, the throttled requests match ${place}.`;
  if (flow.missed === undefined) return { names, figure, evidence: [matches] };

  const missed = `FlowSchema ${schemaName(flow.missed.schema)} names this account, but ${MISMATCHES[flow.missed.why]}.`;
  const correction = `${missed} Correct it if it is meant for these requests.`;
  return { names, figure, correction, evidence: [matches, missed] };
}
