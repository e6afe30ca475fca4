/** What a finding says about the requests that suffered, and the others of the same time. */
import { maskNamedSecrets, maskSecrets } from '#common/secrets/maskSecrets';
import type { AuditContrast } from '#protocol/reports/audit';
import { trafficOf } from '#diagnosis/questions/causes';
import type { Contrast } from '#diagnosis/questions/symptoms/contrast';
import { contrastText, type TraitNamer } from '#diagnosis/questions/wording/describeContrast';
import { PUBLIC_GROUPS, PUBLIC_USERS, PUBLIC_VERBS } from '../publicNames';
import { betweenText, clockFor } from './words';
import type { CauseContext } from './findingContext';

/** Returns a function that masks or anonymizes a trait's value, as the rest of the report does. */
export function traitNamer({ cause, programOf, anonymizer }: CauseContext): TraitNamer {
  return (kind, value) => {
    if (kind === 'program') {
      const affected = cause.entry.symptoms.flatMap((each) => each.affected);
      const traffic = [...trafficOf(cause), ...affected.map((each) => each.traffic)];
      const own = traffic.find(({ traits }) => traits?.program === value);
      if (own !== undefined) return programOf(own).name;
    }

    // We choose the values of these traits, so they hold no names.
    if (kind === 'access' || kind === 'source' || kind === 'origin') return value;
    if (anonymizer === undefined) return maskNamedSecrets(maskSecrets(value));

    if (kind === 'resource' || kind === 'namespace' || kind === 'user') {
      return anonymizer[kind](value);
    }

    if (kind === 'apiGroup') return anonymizer.replace('group', value, PUBLIC_GROUPS);
    if (kind === 'group') return anonymizer.replace('users', value, PUBLIC_USERS);
    if (kind === 'verb') return anonymizer.replace(kind, value, PUBLIC_VERBS);
    return anonymizer.replace(kind === 'file' ? 'log' : kind, value);
  };
}

/**
 * Words how the suffering requests differ from the others. Returns the result for JSON and the card,
 * and a line of evidence that says what was counted.
 */
export function describeComparison(
  found: Contrast,
  context: CauseContext,
): { contrast: AuditContrast; line: string } {
  const { kind: symptom, since, until, slowMs = null, traits, suffering, others } = found;
  const [name, time] = [traitNamer(context), clockFor(context.times)];
  const when = since === 0 ? '' : betweenText(time(since), time(until));

  // If only a part of the finding's time was compared, the text starts with that part.
  const prefix = found.isPartial ? `${when.slice(', '.length)}, ` : '';
  const skipped = symptom === 'slow' ? 'Watches and lists' : 'Watches';
  const caveat = found.hasOnlyCounts ? ' Counts show no webhooks, groups or namespaces.' : '';
  const isSlowOnly = context.diagnosis.input.traffic.every((each) => each.isSlowOnly);
  return {
    contrast: {
      text: prefix + contrastText(found, name, isSlowOnly),
      symptom,
      since: since || null,
      until: since === 0 ? null : until,
      slowMs,
      traits: traits.map(({ kind, values }) => ({
        kind,
        values: values.map((each) => name(kind, each)),
      })),
      suffering,
      others,
    },
    line: `The comparison counts all logged requests but health checks${when}. ${skipped} count only if some suffered.${caveat}`,
  };
}
