/** Whether the revision that a list is pinned to still exists. */
import { keyPrefixOf } from '#engine/lists/prepare';
import type { TokenOnEtcd, TokenPosition, TokenSearch } from '#engine/lists/targets/tokenOnEtcd';
import { StoreError } from '#engine/store/errors';
import type { ExplainRequest } from '#explain/ways/explainRequest';
import { parseRequest } from '#explain/ways/parseRequest';
import { positionOf } from '#explain/ways/position';
import type { SampledList } from './measure';
import type { MeasuredSource } from './measureSource';

/** The part of `Source` that the check needs. */
interface CheckedSource extends Pick<MeasuredSource, 'findTarget'> {
  checkToken(token: TokenPosition, search: TokenSearch, signal: AbortSignal): Promise<TokenOnEtcd>;
}

/** The revision of a list's continue token, or its exact resourceVersion. Undefined if it has neither. */
export function pinnedRevision(asked: ExplainRequest): bigint | undefined {
  // A watch has its own sentence, and a token that is still to come has no revision yet.
  if (asked.watch || asked.from.kind === 'tokenOf') return undefined;

  const read = parseRequest(asked);
  const position = read.kind === 'request' ? positionOf(read.request) : undefined;
  if (position === undefined || position instanceof StoreError) return undefined;
  return position.revision > 0n ? position.revision : undefined;
}

/** Adds to a sample whether the source has compacted the list's revision. It asks as `token check` does. */
export async function checkRevision(
  list: SampledList | undefined,
  source: CheckedSource,
  signal: AbortSignal,
): Promise<SampledList | undefined> {
  const resourceVersion = list && pinnedRevision(list.asked);
  if (list?.stored === undefined || resourceVersion === undefined) return list;

  // Any name will do: only the revision matters.
  const target = await source.findTarget(list.asked, { signal, notice: () => undefined });
  const folder = target.namespaced ? `${list.asked.namespace || 'default'}/` : '';
  const token = { start: `${folder}any\0`, resourceVersion };
  const search = { prefix: keyPrefixOf(target), guess: false };
  try {
    const { kind } = await source.checkToken(token, search, signal);
    return { ...list, stored: { ...list.stored, isCompacted: kind === 'compacted' } };
  } catch {
    signal.throwIfAborted();

    // The sample still holds, and the answer then allows for 410 Gone.
    return list;
  }
}
