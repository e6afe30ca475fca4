/** Helpers for the selector topics. */

import type { LabelRequirement, RawLabelRequirement } from '#engine/kube/selectors/index';
import { SelectorError } from '#engine/kube/selectors/index';
import type { Columns } from './harness';
import { list, text, texts } from './read';

/** The result, or an `error` column for an invalid selector. */
export function orError(answer: () => unknown): unknown {
  try {
    return answer();
  } catch (error) {
    if (error instanceof SelectorError) return { error: error.message };
    throw error;
  }
}

export function rawRequirement(input: Columns): RawLabelRequirement {
  return {
    key: text(input, 'key'),
    operator: text(input, 'operator'),
    values: texts(input, 'values') ?? [],
  };
}

/** Not validated: some cases use an unknown operator. */
export function requirements(input: Columns, column: string): LabelRequirement[] {
  return list(input, column).map((item) => rawRequirement(item) as LabelRequirement);
}
