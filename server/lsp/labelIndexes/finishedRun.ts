/** What the user's own list shows about the labels that we remember. */
import { findOwnFilter } from '#common/text/listFilters';
import type { LabelIndex } from '#engine/labelIndex/labelIndex';
import type { PreparedList } from '#engine/lists/prepare';
import type { ListTotal } from '#protocol/model';
import { countMatches } from '#selectors/language/stored/selectorHover';
import type { OpenConnection } from '../connections/openConnection';

export interface FinishedRun {
  readonly connection: OpenConnection;
  readonly prepared: PreparedList;
  readonly total: ListTotal;
}

/** Whether the panel explains the run from an index, which must then be as new as the run. */
export function needsExplanation({ prepared: { request }, total }: FinishedRun): boolean {
  return total.returned === 0 && (request.labelSelector !== '' || request.fieldSelector !== '');
}

/** Whether the run proves an index wrong. The index is of the run's namespace, or of all. */
export function contradicts({ prepared, total }: FinishedRun, index: LabelIndex): boolean {
  const { request } = prepared;

  // A context's index has no fields, and a sample has no exact count.
  const isComparable =
    index.isExact && request.fieldSelector === '' && request.resourceVersion === '';
  if (!isComparable) return false;

  const { labelSelector: labels, namespace } = request;
  const isWider = namespace !== '' && prepared.target.namespaced && !index.resource.namespace;
  const fields = isWider ? `metadata.namespace=${namespace}` : '';
  const counted = countMatches({ alternatives: [{ labels, fields }] }, index);
  if (counted === undefined) return false;

  const hasEnds = request.continueToken === '' && total.continue === '';
  const isWhole = hasEnds && !findOwnFilter(request);
  return isWhole ? total.returned !== counted : total.returned > counted;
}
