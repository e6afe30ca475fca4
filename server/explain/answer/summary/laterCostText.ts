/** Says what the pages after a list's first one would read. */
import { casesOf, isKnown, servedByOf, toFigure, type Lane } from '#protocol/costs/costPlan';
import { amountOf, KEYS } from '#protocol/wording/planFigures';
import { withDoubt } from '#common/text/sampleText';
import { estimateWithLane } from '#explain/cost/lane';
import type { KnownObjects } from '#explain/cost/model';
import type { CostedPlan } from '#explain/cost/plan';
import { isVersionKnown } from '#explain/facts/versionCases';
import { nextPage } from '#explain/ways/explainRequest';
import { objectsText } from '../figureText';

/** One sentence. Empty if it would have no figure, and the later pages are served like the first. */
export function laterCostText(
  { asked, facts, hasCache, way }: CostedPlan,
  known: KnownObjects,
): string {
  // An assumed version must not decide this.
  if (hasCache && !isVersionKnown(facts)) return '';

  const { lane, requests } = estimateWithLane({ ...nextPage(asked), toEnd: true }, facts, known);
  const fromCache = casesOf(lane).find((each) => servedByOf(each) === 'cache');
  const fromEtcd = casesOf(lane).find((each) => servedByOf(each) !== 'cache');

  // The matches decide the figures, as they do the number of pages.
  const workOf = (each: Lane | undefined) => (requests && isKnown(each) ? each.work : undefined);
  const keys = workOf(fromEtcd)?.keys;
  const scanned = workOf(fromCache)?.scanned;
  const reads = keys === undefined ? 'come from etcd' : `read ${amountOf(keys, KEYS)} from etcd`;
  const scans =
    scanned === undefined
      ? 'come from the watch cache'
      : `scan ${objectsText(withDoubt(toFigure(scanned)), asked.resource)} in the watch cache`;
  if (fromCache && fromEtcd) {
    return `Later pages ${scans} if it still has the revision. Otherwise they ${reads}.`;
  }

  if (fromCache) return scanned === undefined ? '' : `Later pages ${scans}.`;
  return keys !== undefined || way === 'watchCache' ? `Later pages ${reads}.` : '';
}
