/** Which single requests are behind a finding, an entry of the timeline or a row of the table. */
import type { AuditContrast } from '#protocol/reports/audit';
import type { RequestFilter } from '#protocol/reports/requestFilter';
import { symptomsOf } from '#diagnosis/questions/causes';
import type { RecurringCause } from '#diagnosis/questions/diagnose';
import { spanning } from '#diagnosis/questions/traffic/episodes';
import type { Period } from '#diagnosis/questions/model';
import type { SenderDemand } from '#diagnosis/questions/demand/senderDemand';
import type { Symptom } from '#diagnosis/questions/symptoms/symptoms';
import type { Entry } from '#diagnosis/questions/timeline';
import { OBJECTIVE_MS } from '#diagnosis/questions/tuning';
import type { FindingContext } from '../findings/findingContext';
import type { RankedProgram } from '../rank/rankPrograms';

/** Undefined if the input has no single requests for it. */
type Filter = RequestFilter | undefined;

/** The filter that selects a program's requests. Undefined if the log has only their counts. */
export function filterOfProgram({ isCounted, pool, program, name }: RankedProgram): Filter {
  if (isCounted) return undefined;

  // No single request has the name of a pool of accounts.
  return pool ? { caller: program } : { name };
}

/** The filter for a period. The end is rounded up, since a log's times have microseconds. */
const during = ({ since, until }: Period): RequestFilter =>
  until === 0 ? {} : { since: Math.floor(since), until: Math.ceil(until) };

/**
 * The filter that selects a sender's requests during its episode. Programs that rose together are
 * selected by what they share, or else only by their time.
 */
function filterOfDemand(
  { mostAdded, episode }: SenderDemand,
  { risers, episode: together }: Entry,
  context: FindingContext,
): Filter {
  const own = filterOfProgram(context.programOf(mostAdded));
  if (own === undefined || risers === undefined) return own && { ...during(episode), ...own };

  // An exported page has the filters, and a trait has the real name.
  return { ...during(together), caller: context.anonymizer ? undefined : risers.shared?.values[0] };
}

const hasExpiredWatches = (symptoms: readonly Symptom[]): boolean =>
  symptoms.some(({ affected }) => affected.some(({ traffic }) => traffic.hasExpired));

/** The filter for the requests that suffered. `slowMs` is the limit that the card's comparison took, if there is one. */
function filterOfSymptoms(
  symptoms: readonly Symptom[],
  period: Period,
  slowMs: number | undefined,
  { programOf }: FindingContext,
): Filter {
  const affected = symptoms.flatMap((each) => each.affected);
  const [program, ...others] = new Set(affected.map(({ traffic }) => programOf(traffic)));
  if (program === undefined || program.isCounted) return undefined;

  const own = { ...during(period), ...(others.length === 0 && filterOfProgram(program)) };

  // The log has 200 for a watch that has expired.
  if (hasExpiredWatches(symptoms)) return own;

  if (symptoms.every(({ kind }) => kind === 'slow')) {
    return { ...during(period), slowMs: slowMs ?? OBJECTIVE_MS.object };
  }

  const statuses = [...new Set(affected.flatMap(({ rows }) => rows.map(({ status }) => status)))];
  if (statuses.every((status) => status >= 400)) return { ...own, statuses };
  return { ...own, suffered: true, slowMs };
}

/** The filters for a client's own requests, and then those that its card counts as suffering. */
export function filtersOfCause(
  cause: RecurringCause,
  contrast: AuditContrast | undefined,
  context: FindingContext,
): RequestFilter[] {
  const symptoms = symptomsOf(cause).filter(({ kind }) => kind === (contrast?.symptom ?? kind));
  const filters =
    cause.kind === 'client' ? [filterOfDemand(cause.demand, cause.entry, context)] : [];

  // Expired watches have no status to select, so their filter would repeat the client's own.
  const repeatsOwn = cause.kind === 'client' && hasExpiredWatches(symptoms);
  if (symptoms.length > 0 && !repeatsOwn) {
    const { since, until } = spanning(symptoms.map(({ episode }) => episode));
    const period = { since: contrast?.since ?? since, until: contrast?.until ?? until };
    filters.push(filterOfSymptoms(symptoms, period, contrast?.slowMs ?? undefined, context));
  }

  return filters.filter((filter) => filter !== undefined);
}

export function filterOfEntry(
  entry: Entry,
  contrast: AuditContrast | undefined,
  context: FindingContext,
): Filter {
  const { symptoms, episode, demand } = entry;
  if (symptoms.length === 0) return demand && filterOfDemand(demand, entry, context);
  return filterOfSymptoms(symptoms, episode, contrast?.slowMs ?? undefined, context);
}
