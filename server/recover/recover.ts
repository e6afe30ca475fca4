/** Finds deleted objects, and prints them as manifests that are safe to create again. */
import type { Clock } from '#common/clock';
import { mapInTurns } from '#common/turns';
import { yamlText } from '#engine/kube/print/yaml';
import type { Source } from '#engine/sources/source';
import { findObjects, type FindOptions } from './findObjects';
import type { FoundObjects, RecoveryQuery } from './found';
import type { RecoveryPlan } from './manifests/model';
import { planRecovery } from './planRecovery';

export interface Recovery {
  /** Without the objects, whose values are not masked. */
  readonly search: Omit<FoundObjects, 'objects'>;
  readonly plan: RecoveryPlan;
  /** One document for each manifest. Empty if there is none. */
  readonly yaml: string;
  /** There are manifests, and nothing that belongs with them is missing. */
  readonly isComplete: boolean;
}

/** Throws what `findObjects` throws. */
export async function recover(
  source: Source,
  query: RecoveryQuery,
  options: FindOptions & { readonly clock: Clock; readonly showSecrets: boolean },
): Promise<Recovery> {
  const { objects, ...search } = await findObjects(source, query, options);
  const plan = planRecovery({ objects }, options);
  const documents = await mapInTurns(plan.manifests, (each) => yamlText(each, 'kubectl'), options);
  const isComplete = documents.length > 0 && plan.missing.length === 0 && search.gaps.length === 0;
  return { search, plan, yaml: documents.join('---\n'), isComplete };
}
