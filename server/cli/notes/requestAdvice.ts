/** Gives a request from flags the advice that `lint` gives a query of a file. */
import { checkListOptions } from '#selectors/language/query/checks/checkListOptions';
import {
  repairToken,
  tokenAdvice,
  tokenMistake,
} from '#selectors/language/query/checks/repairToken';
import {
  refusalAdvice,
  SELECTOR_FLAGS,
  selectorWarnings,
  type SelectorName,
} from '#selectors/language/selectors/selectorAdvice';
import { findResource } from '#engine/kube/resources/resources';
import type { ListRequest } from '#engine/lists/request';

type AdvisedRequest = Pick<ListRequest, SelectorName | 'resource' | 'continueToken'>;

function tokenWarnings(
  { continueToken: token, resource }: AdvisedRequest,
  isOnContext: boolean,
): string[] {
  if (token === '') return [];

  // An aggregated server has tokens of its own, and only it can judge them.
  const mayBeAggregated = isOnContext && findResource(resource)?.resource.custom !== false;
  const advice = mayBeAggregated ? tokenMistake(token) : tokenAdvice(token);
  if (advice === undefined) return [];

  const repaired = repairToken(token);
  return [repaired === undefined ? advice : `${advice} Try --continue=${repaired}`];
}

/** Mistakes that a list would not report by itself, or not in plain words. */
export const requestWarnings = (request: AdvisedRequest, isOnContext = false): string[] => [
  ...selectorWarnings('labelSelector', request.labelSelector, request.resource),
  ...selectorWarnings('fieldSelector', request.fieldSelector, request.resource),
  ...tokenWarnings(request, isOnContext),
];

/** Options that Kubernetes accepts, but that do not do what they seem to. */
export const optionWarnings = ({ namespace, limit }: ListRequest): string[] =>
  checkListOptions({ namespace, limit: String(limit) }).map(({ message }) => message);

/** Advice on a request that is not sent. No error will report a refused selector, so this does. */
export function requestAdvice(request: AdvisedRequest): string[] {
  const refusals = (['labelSelector', 'fieldSelector'] as const).flatMap((name) => {
    const advice = refusalAdvice(name, request[name], request.resource);
    return advice === undefined ? [] : [`${SELECTOR_FLAGS[name]}: ${advice}`];
  });
  return [...refusals, ...requestWarnings(request)];
}
