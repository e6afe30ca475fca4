/** The words for several programs that rose in the same seconds. */
import { MAX_FIGURES } from '../../../protocol/cardText';
import { episodeOfCause } from '../../diagnosis/causes';
import type { LoggedTraffic } from '../rank/loggedTraffic';
import { advice } from './advise';
import { briefName } from './cardWords';
import { demandText } from './describeDemand';
import { causeNamesOf, type Untimed } from './programFinding';
import type { FindingContext, CauseContext } from './findingContext';
import type { Risers } from '../../diagnosis/senderDemand';

/** Such as `4 programs from the address 10.0.0.7 rose together`. */
function risersTitle(
  { demands, shared }: Risers<LoggedTraffic>,
  { anonymizer }: FindingContext,
): string {
  const [value = ''] = shared?.values ?? [];
  const name = anonymizer?.[shared?.kind === 'user' ? 'user' : 'address'](value) ?? value;
  return `${demands.length} programs ${shared ? `from the ${shared.kind} ${name} ` : ''}rose together`;
}

/** For a line of the timeline. */
export function risersText(risers: Risers<LoggedTraffic>, context: FindingContext): string {
  const names = risers.demands.map(({ top }) => briefName(context.shown(top).program));
  const more = names.length > MAX_FIGURES + 1 ? ', …' : '';
  const what = risers.demands.every(({ top }) => top.kind === 'watch') ? 'new watches of ' : '';
  return `${what}${risersTitle(risers, context)}: ${names.slice(0, MAX_FIGURES + 1).join(', ')}${more}`;
}

/** Makes the finding of the worst program the one of all that rose with it. */
export function withRisers(finding: Untimed, context: CauseContext): Untimed {
  const { risers } = context.cause.entry;
  if (risers === undefined) return finding;
  const title = risersTitle(risers, context);
  const each = risers.demands.map((demand) => demandText(demand, context));
  const figures =
    each.length > MAX_FIGURES
      ? [...each.slice(0, MAX_FIGURES - 1), `and ${each.length - MAX_FIGURES + 1} more`]
      : each;
  const lead =
    risers.shared?.kind === 'address'
      ? 'at that address, such as a proxy that cuts their watches'
      : 'that they have in common, such as a rollout or a cut connection';
  const nextStep = `Look first for one cause ${lead}.`;
  const when = causeNamesOf(context).when(episodeOfCause(context.cause));
  return {
    ...finding,
    title,
    figures,
    nextStep,
    summary: `${title}${when}. The largest: ${finding.summary}`,
    evidence: [...each.map((text) => `${text}.`), ...finding.evidence],
    advice: advice(nextStep),
  };
}
