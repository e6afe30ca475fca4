/** The reasons, for docs/diagnosis.md. */
import type { Reason } from '../../server/diagnosis/reasons/model';
import { REASONS } from '../../server/diagnosis/reasons/reasons';
import { list } from './markdown';

function sourcesOf(reason: Reason): string {
  if (reason.fault === 'unknown') return 'only in `explain`, since they name no cause';
  const { message, status, annotation, latencies, line, invalidValue, step } = reason;
  const sources = {
    'audit logs': message ?? status ?? annotation ?? latencies,
    'other logs': message ?? line ?? invalidValue ?? step,
    metrics: reason.counters,
    '`/readyz`': reason.check,
  };
  const found = Object.entries(sources).filter(([, recognizer]) => recognizer !== undefined);
  return `in ${found.map(([name]) => name).join(', ')}`;
}

const itemOf = (reason: Reason): string =>
  `\`${reason.id}\`${reason.isHarmless ? ' (harmless)' : ''}`;

/** One item for each set of inputs. */
export function reasons(): string {
  const groups = [...new Set(REASONS.map(sourcesOf))];
  return list(
    groups.map((sources) => {
      const ids = REASONS.filter((each) => sourcesOf(each) === sources).map(itemOf);
      return `**Found ${sources}:** ${ids.join(', ')}`;
    }),
  );
}
