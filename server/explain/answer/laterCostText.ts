/** Says what the pages after a list's first one would read. */
import type { Figure } from '#common/text/estimatedFigure';
import { withDoubt } from '#common/text/sampleText';
import { isAtLeast } from '#engine/store/cache/versions/version';
import { estimateCost } from '#explain/cost/estimateCost';
import type { KnownObjects, RequestCost } from '#explain/cost/model';
import type { CostedPlan } from '#explain/cost/plan';
import { isVersionKnown } from '#explain/facts/versionCases';
import { nextPage } from '#explain/ways/explainRequest';
import { countText, objectsText } from './figureText';

/** One sentence. Empty if it would have no figure, and the later pages are served like the first. */
export function laterCostText(
  { asked, facts, hasCache, way }: CostedPlan,
  known: KnownObjects,
): string {
  // An assumed version must not decide this. The summary has the cases of each version.
  if (hasCache && !isVersionKnown(facts)) return '';

  const later = estimateCost({ ...nextPage(asked), toEnd: true }, facts, known);

  // Since 1.38, a compaction leaves the cache its last snapshot (rule C8).
  const other = isAtLeast(facts.version, '1.38') ? undefined : later.otherwise?.cost;
  const cases = other ? [later, other] : [later];
  const fromCache = cases.find((each) => each.way === 'watchCache');
  const fromEtcd = cases.find((each) => each.way !== 'watchCache');
  const keys = fromEtcd && figureOf(fromEtcd, fromEtcd.etcd.keys);
  const scanned = fromCache && figureOf(fromCache, fromCache.scanned);
  const reads = keys ? `read ${countText(keys, 'key')} from etcd` : 'come from etcd';
  const scans = scanned
    ? `scan ${objectsText(scanned, asked.resource)} in the watch cache`
    : 'come from the watch cache';
  if (fromCache && fromEtcd) {
    return `Later pages ${scans} if it still has the revision. Otherwise they ${reads}.`;
  }

  if (fromCache) return scanned ? `Later pages ${scans}.` : '';
  return keys || way === 'watchCache' ? `Later pages ${reads}.` : '';
}

/** A figure, as a range if that is wide. Undefined unless the matches, which decide it, are known. */
function figureOf(
  { requests, isPartial }: RequestCost,
  figure: Figure | undefined,
): Figure | undefined {
  if (figure === undefined || requests === undefined || isPartial) return undefined;
  return withDoubt(figure);
}
