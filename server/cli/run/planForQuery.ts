/** Turns a query of a file into a `get` plan and into a `get` command. */
import { unescapeFieldValue } from '#engine/kube/selectors/index';
import type { QueryRequest } from '#selectors/language/query/model';
import { pageSize } from '#selectors/language/query/paging';
import {
  filterArgs,
  READ_MODES,
  readingFlags,
  withName,
  type ListRequest,
} from '#engine/lists/request';
import type { RunPlan } from '../args/run';
import type { GetPlan } from '../args/plan';

/** Converts a query of a file into a plan for `get`. `token` continues an earlier list; empty for none. */
export function planForQuery(query: QueryRequest, token: string, plan: RunPlan): GetPlan {
  const { format: output, showSecrets, receipt, gates, connection } = plan;
  const request = requestFromQuery(query, token);
  return {
    command: 'get',
    request: { ...request, skipUnreadable: request.skipUnreadable || plan.skipUnreadable },
    output,
    isDefaultOutput: plan.output === undefined,
    showSecrets,
    receipt,
    verbose: plan.verbose,
    gates,
    connection,
    showManagedFields: true,
    table: { hasHeaders: true, showLabels: false, showStorage: false, labelColumns: [] },
    serveFrom: { kind: 'etcd' },
    metricsFile: plan.metricsFile,
    explain: false,
    serverCounters: plan.serverCounters,
  };
}

/** The arguments that choose the list, without token and output. */
export function requestArgs(request: ListRequest, keepsPaging = true): string[] {
  const { resource, name, namespace, limit, toEnd } = request;
  const { resourceVersion, resourceVersionMatch } = request;
  const args = ['get', resource];
  if (name !== undefined) args.push(name);
  if (namespace !== '') args.push('-n', namespace);
  args.push(...filterArgs(request));

  // A read of one named object has no pages.
  const isPaged = name === undefined && keepsPaging;
  if (isPaged) args.push(`${toEnd ? '--chunk-size' : '--limit'}=${limit}`);
  if (resourceVersion !== '') args.push(`--resource-version=${resourceVersion}`);
  if (resourceVersionMatch !== '') args.push(`--resource-version-match=${resourceVersionMatch}`);
  return [...args, ...readingFlags(request)];
}

/** All arguments, for a command that continues the list. */
export function continueArgs(
  plan: GetPlan,
  { connectionWords, featureGates, output }: RunPlan,
): string[] {
  return [
    ...requestArgs(plan.request),
    ...(featureGates ? [`--feature-gates=${featureGates}`] : []),
    ...(output === undefined ? [] : ['-o', output]),
    ...(plan.showSecrets ? ['--show-secrets'] : []),
    ...(plan.receipt === 'text' ? [] : [`--receipt=${plan.receipt}`]),
    ...(plan.verbose ? ['--verbose'] : []),
    ...(plan.serverCounters ? ['--server-counters'] : []),
    ...connectionWords,
  ];
}

/** Converts a query of a file. `continueToken` is empty for the first page. */
export function requestFromQuery(query: QueryRequest, continueToken: string): ListRequest {
  const {
    continue: source,
    limit,
    paging,
    readMode,
    named,
    mayBeMissing,
    cluster,
    watch,
    ...shared
  } = query;
  const request = {
    ...shared,
    limit: pageSize(limit),
    toEnd: paging === 'toEnd',
    continueToken,
    stream: READ_MODES[readMode],
  };
  return withName(request, objectName(query));
}

/**
 * The name of the one object that a query must find, if any. A query file holds the name of an
 * object as a field selector.
 */
function objectName({ named, mayBeMissing, fieldSelector }: QueryRequest): string | undefined {
  if (!named || mayBeMissing === true) return undefined;

  const name = unescapeFieldValue(fieldSelector.slice(fieldSelector.indexOf('=') + 1));
  return typeof name === 'string' ? name : undefined;
}
