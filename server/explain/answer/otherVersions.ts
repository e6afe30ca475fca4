/** Says who serves a list on each version, if the server's is unknown. */
import { isKeyPrefix } from '#common/text/keyPrefix';
import { upperFirst } from '#common/text/sentences';
import { joinAlikeCases, versionsText } from '#protocol/wording/planFigures';
import { fitsOneResponse } from '#explain/cost/estimateCost';
import type { KnownObjects } from '#explain/cost/model';
import { planRequest, type Plans } from '#explain/cost/plan';
import type { ServerFacts } from '#explain/facts/serverFacts';
import { isVersionKnown, versionCases } from '#explain/facts/versionCases';
import type { ExplainRequest } from '#explain/ways/explainRequest';
import { minVersionText } from './serverText';

/** The plans of a list, without later pages if it is known to have none. Undefined if it is refused. */
function plansOf(
  asked: ExplainRequest,
  facts: ServerFacts,
  known: KnownObjects,
): Plans | undefined {
  const toEnd = asked.toEnd && !fitsOneResponse(asked, facts, known);
  return planRequest({ ...asked, toEnd }, facts);
}

/** Follows "it": who serves a list, in a few words. */
function wayText(plans: Plans | undefined): string {
  if (plans === undefined) return 'refuses this request';

  const { likely, otherwise } = plans;
  const { way, laterWay = way } = likely;
  if (otherwise && otherwise.plan.way !== way) {
    return 'uses its watch cache if that still has the revision, and otherwise etcd';
  }

  if (way !== 'watchCache') return 'reads etcd';
  if (otherwise) return 'uses its watch cache, for later pages if that still has the revision';

  return laterWay === way
    ? 'uses its watch cache'
    : 'uses its watch cache, and etcd for later pages';
}

/** One sentence for each range of versions that serves the list in its own way. */
function versionCaseTexts(
  asked: ExplainRequest,
  facts: ServerFacts,
  known: KnownObjects,
): string[] {
  const worded = versionCases(facts).map(({ versions, oldest }) => ({
    versions,
    text: wayText(plansOf(asked, oldest, known)),
  }));
  return joinAlikeCases(worded).map(
    ({ versions, text }) => `${upperFirst(versionsText(versions))}, it ${text}.`,
  );
}

/** Says who serves a list on each version. Undefined if the version is known, or does not matter. */
export function otherVersionsText(
  asked: ExplainRequest,
  facts: ServerFacts,
  known: KnownObjects,
): string | undefined {
  // Watches and gets change with other versions than lists do.
  const isList = !asked.watch && !asked.named && !isKeyPrefix(asked.resource);
  if (isVersionKnown(facts) || !isList) return undefined;

  const texts = versionCaseTexts(asked, facts, known);
  const lowerBound = minVersionText(facts);
  if (texts.length === 1) return lowerBound ? `This cluster has ${lowerBound}.` : undefined;
  return `${lowerBound ? `This cluster has ${lowerBound}. ` : ''}${texts.join(' ')}`;
}
