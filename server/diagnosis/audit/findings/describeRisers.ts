/** The words for several programs that rose in the same seconds. */
import { MAX_FIGURES } from '#protocol/wording/cardText';
import type { Risers } from '#diagnosis/questions/demand/senderDemand';
import { advice } from './advise';
import { briefName } from './cardWords';
import { demandText } from './describeDemand';
import { whenText } from './describeTimes';
import type { CauseContext, FindingContext } from './findingContext';
import type { UntimedFinding } from './programFinding';

/** The title for programs whose load rose at once: `4 programs from the address 10.0.0.7 rose together`. */
function risersTitle({ demands, shared }: Risers, { anonymizer }: FindingContext): string {
  const [value = ''] = shared?.values ?? [];
  const name = anonymizer?.[shared?.kind === 'user' ? 'user' : 'address'](value) ?? value;
  return `${demands.length} programs ${shared ? `from the ${shared.kind} ${name} ` : ''}rose together`;
}

/** A line of the timeline has room for this many programs. */
const MAX_NAMES = 4;

/** Names the programs whose load rose together, for a line of the timeline. */
export function risersText(risers: Risers, context: FindingContext): string {
  const names = risers.demands.map(({ mostAdded }) => briefName(context.programOf(mostAdded)));
  const more = names.length > MAX_NAMES ? ', …' : '';
  const what = risers.demands.every(({ mostAdded }) => mostAdded.kind === 'watch')
    ? 'new watches of '
    : '';
  return `${what}${risersTitle(risers, context)}: ${names.slice(0, MAX_NAMES).join(', ')}${more}`;
}

/** If other programs rose with this client, rewords its finding to be about all of them. */
export function withRisers(finding: UntimedFinding, context: CauseContext): UntimedFinding {
  const { risers } = context.cause.entry;
  if (risers === undefined) return finding;

  const title = risersTitle(risers, context);
  const texts = risers.demands.map((demand) => demandText(demand, context));
  const figures =
    texts.length > MAX_FIGURES
      ? [...texts.slice(0, MAX_FIGURES - 1), `and ${texts.length - MAX_FIGURES + 1} more`]
      : texts;
  const where =
    risers.shared?.kind === 'address'
      ? 'at that address, such as a proxy that cuts their watches'
      : 'that they have in common, such as a rollout or a cut connection';
  const nextStep = `Look first for one cause ${where}.`;
  const when = whenText(context.cause.episode, context);
  return {
    ...finding,
    title,
    figures,
    nextStep,
    summary: `${title}${when}. The largest: ${finding.summary}`,
    evidence: [...texts.map((text) => `${text}.`), ...finding.evidence],
    advice: advice(nextStep),
  };
}
