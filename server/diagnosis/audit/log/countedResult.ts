/** Sums up what the counted rows of one file have and lack. */
import { isFailedCode, type CountedRequests, type LoggedRequest } from './loggedRequest';
import type { CountedResult } from './logReport';

export function addToResult(
  before: CountedResult | undefined,
  { code, user, agent, hasQuery }: LoggedRequest,
  row: CountedRequests,
): CountedResult {
  return {
    rows: (before?.rows ?? 0) + 1,
    requests: (before?.requests ?? 0) + row.count,
    allRequests: Math.max(before?.allRequests ?? 0, row.allRequests),
    failed: (before?.failed ?? 0) + (isFailedCode(code ?? 0) ? row.count : 0),
    allFailed: row.allFailed ?? before?.allFailed,
    period: Math.max(before?.period ?? 0, row.period),
    isJoined: row.isJoined || before?.isJoined === true,
    hasVerb: row.hasVerb || before?.hasVerb === true,
    hasStage: row.hasStage || before?.hasStage === true,
    hasStatus: code !== undefined || before?.hasStatus === true,
    hasSender: user + agent !== '' || before?.hasSender === true,
    hasQuery,
  };
}
