/** Checks a query as the user types, without contacting the cluster. */
import { cellText } from '#common/text/escape';
import { ALL_IS_NOT_ALL, ALL_KINDS, isEveryKind, isKeyPrefix } from '#common/text/keyPrefix';
import { asSentence } from '#common/text/sentences';
import { pastedToken } from '#selectors/language/continueTokens';
import {
  checkListOptions,
  plainProblem,
  type OptionProblem,
} from '#selectors/language/query/checks/checkListOptions';
import type { CacheStatus } from '#engine/store/cache/interfaces';
import { isCachedByDefault } from '#engine/store/cache/versions/serverDescription';
import { NEWEST_VERSION } from '#engine/store/cache/versions/version';
import { nearestText } from '#engine/kube/resources/suggest';
import { RequestError } from '#engine/lists/errors';
import { listForTarget } from '#engine/lists/prepare';
import { refusePrefixOnContext } from '#engine/sources/apiServer/everyKind/refusal';
import { asksEachKind } from '#protocol/connections/sources';
import { FailureError } from '#protocol/messages/errors';
import type { CheckResult, QueryField, QueryProblem } from '#protocol/queries/check';
import type { ListQuery } from '#protocol/model';
import { StoreError } from '#engine/store/errors';
import type { ConnectionHolder } from '../connections/connectionHolder';
import { knownTarget, type KnownTarget } from '../connections/known/knownTargets';
import { checkSelectorInput } from './selectorInputs';
import { parseLimit, toListRequest } from '../queries/query';
import type { Router } from '../requests/router';
import type { WatchCacheManager } from '../watchCaches/watchCacheManager';

export function registerCheck(
  router: Router,
  holder: ConnectionHolder,
  caches: WatchCacheManager,
): void {
  router.handle('etcdList/check', (query) => {
    const known = knownTarget(query.resource.trim(), holder.current);
    const isServed = holder.current?.id.kind === 'context';
    const result = checkQuery(query, known, isServed);

    // A list of every kind on a context reads each kind in pages, even without a limit.
    if (asksEachKind(query, holder.current?.source)) return { ...result, unlimited: false };

    return {
      ...result,
      ...(isServed && ignoresLimit(query, known) && { unlimited: !readsOneKey(query, known) }),
      ...(query.serveFrom !== undefined && fromCache(query, known)),
    };
  });

  const fromCache = (query: ListQuery, known: KnownTarget): Partial<CheckResult> => {
    const target = known.kind === 'target' ? known.target : undefined;
    const cache = target && caches.running(holder.current, target);
    if (cache === undefined) return target?.kind === 'values' ? {} : { fillsCache: true };
    return isServedByCache(query, cache.status()) ? { unlimited: false } : {};
  };
}

/** Whether an API server answers this list in one reply, whatever its limit (rule C2). */
function ignoresLimit({ resourceVersion }: ListQuery, known: KnownTarget): boolean {
  const isUncached =
    known.kind === 'target' && !isCachedByDefault(known.target.name, NEWEST_VERSION);
  return resourceVersion === '0' && !isUncached;
}

/** Whether the watch cache certainly serves this list (rules C2, C4). */
function isServedByCache(
  { resourceVersion, resourceVersionMatch, continueToken }: ListQuery,
  { supportsProgress }: Pick<CacheStatus, 'supportsProgress'>,
): boolean {
  if (continueToken !== '' || resourceVersionMatch === 'Exact') return false;
  return resourceVersion === '' ? supportsProgress : true;
}

/** `isServed`: the source is an API server. */
export function checkQuery(query: ListQuery, known: KnownTarget, isServed = false): CheckResult {
  const label = checkSelectorInput(query, 'labelSelector', known);
  const field = checkSelectorInput(query, 'fieldSelector', known);
  const problems = [
    ...checkResource(query, known, isServed),
    ...checkNamespace(query, known),
    ...label.problems,
    ...field.problems,
    ...checkOptions(query),
  ];
  return {
    problems,
    labelRequirements: label.requirements,
    fieldRequirements: field.requirements,
    unlimited: (parseLimit(query.limit) ?? 1n) <= 0n && !readsOneKey(query, known),
  };
}

/** Whether the field selector turns the list into a read of one key (rule N1). */
export function readsOneKey(query: ListQuery, known: KnownTarget): boolean {
  if (known.kind !== 'target') return false;

  try {
    return !listForTarget(toListRequest(query), known.target).options.recursive;
  } catch (error) {
    if (error instanceof FailureError || error instanceof RequestError) return false;
    if (error instanceof StoreError) return false;

    throw error;
  }
}

function fieldProblem(
  query: ListQuery,
  field: QueryField,
  severity: QueryProblem['severity'],
  message: string,
): QueryProblem {
  return { field, severity, message, start: 0, end: query[field].length };
}

function checkResource(query: ListQuery, known: KnownTarget, isServed: boolean): QueryProblem[] {
  const problem = (severity: QueryProblem['severity'], message: string): QueryProblem[] => [
    fieldProblem(query, 'resource', severity, message),
  ];
  const word = query.resource.trim();
  if (word === '') return problem('error', 'Choose a resource, such as pods.');
  if (word === 'all') return [offerAllKinds(query)];

  if (word !== '/' && /^[/\s]*$/.test(word)) {
    return problem(
      'error',
      'Enter a prefix such as /registry/pods/: an empty one would read every key.',
    );
  }

  if (known.kind === 'custom') {
    return problem(
      'warning',
      `${known.name} is a custom resource. Its CRD is read when the list runs.`,
    );
  }

  if (known.kind === 'target') return isServed && isKeyPrefix(word) ? checkServedPrefix(query) : [];

  const names = known.nearest().map(cellText);

  // An API server lists no keys.
  const otherwise = isServed
    ? 'check its spelling'
    : 'to list the etcd keys that start with it, type it in double quotes';
  const nearest = names.length === 0 ? otherwise : nearestText(names);

  // It may be the short name of a CRD, and spelled right.
  const advice = isServed && names.length === 0 ? '' : `: ${nearest}`;

  // Never an error: the names are remembered, and the run looks the resource up again.
  return known.certain
    ? problem('warning', `There is no resource "${cellText(word)}": ${nearest}.`)
    : problem(
        'warning',
        `"${cellText(word)}" is not a built-in resource${advice}. Custom resources are looked up when the list runs.`,
      );
}

/** Says what kubectl means by `all`. The list waits until the user accepts that it includes Secrets. */
function offerAllKinds(query: ListQuery): QueryProblem {
  const place = query.namespace === '' ? '' : ` in ${cellText(query.namespace)}`;
  const title = `List ${ALL_KINDS}${place}, including Secrets`;
  const problem = fieldProblem(query, 'resource', 'error', `${ALL_IS_NOT_ALL}.`);
  return { ...problem, fixes: [{ title, text: ALL_KINDS, runs: true }] };
}

/** Marks the field for which a context refuses a prefix. */
function checkServedPrefix(query: ListQuery): QueryProblem[] {
  // A limit that is no number has its own problem.
  const refusal = refusePrefixOnContext(toListRequest({ ...query, limit: '' }), false);
  if (refusal === undefined) return [];

  const position = (['continueToken', 'resourceVersion'] as const).find((name) => query[name]);
  const field = isEveryKind(query) && position ? position : 'resource';
  return [fieldProblem(query, field, 'error', asSentence(refusal))];
}

function checkNamespace(query: ListQuery, known: KnownTarget): QueryProblem[] {
  const { namespace } = query;
  if (namespace === '') return [];

  const problem = (severity: QueryProblem['severity'], message: string): QueryProblem[] => [
    fieldProblem(query, 'namespace', severity, message),
  ];
  if (known.kind === 'target' && known.target.kind === 'objects' && !known.target.namespaced) {
    const { name } = known.target;
    return problem('warning', `${name} are not namespaced: the namespace has no effect.`);
  }

  return checkListOptions({ namespace }).map((found) => optionProblem(query, 'namespace', found));
}

const FIELDS: Partial<Record<OptionProblem['option'], QueryField>> = {
  limit: 'limit',
  resourceVersion: 'resourceVersion',
  continue: 'continueToken',
};

function checkOptions(query: ListQuery): QueryProblem[] {
  const { resourceVersion, resourceVersionMatch, continueToken } = query;
  const limit = query.limit.trim() || undefined;
  const texts = { limit, resourceVersion, resourceVersionMatch, continue: continueToken };
  return checkListOptions(texts).map((found) =>
    optionProblem(query, FIELDS[found.option] ?? 'resourceVersionMatch', found),
  );
}

function optionProblem(query: ListQuery, field: QueryField, found: OptionProblem): QueryProblem {
  let { message } = found;
  if (field === 'limit') message = plainProblem(found, query.limit);
  if (field === 'continueToken') message += pastedTokenAdvice(query.continueToken);
  return fieldProblem(query, field, found.code === 'request' ? 'error' : 'warning', message);
}

/** Advice for a token that was pasted with other text around it. */
function pastedTokenAdvice(text: string): string {
  const { token } = pastedToken(text);
  const isValid = token !== '' && checkListOptions({ continue: token }).length === 0;
  return isValid ? '; remove the text around the token' : '';
}
