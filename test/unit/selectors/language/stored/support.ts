import { LabelIndexBuilder, type Coverage, type LabelIndex } from '#engine/labelIndex/labelIndex';
import type { SelectorInfo, SelectorRequirement } from '#selectors/language/model';
import { fieldTransformFor } from '#engine/kube/fields/fieldLabels';

export { similarValues } from '#selectors/language/stored/similarLabels';

export type Texts = Readonly<Record<string, string>>;

export const pods = {
  noun: { singular: 'Pod', plural: 'Pods' },
  namespace: 'web',
  namespaced: true,
  fieldTransform: fieldTransformFor({ group: '', resource: 'pods' }, 'v1'),
};

export interface Given {
  readonly labels?: Texts;
  readonly fields?: Texts;
}

/** An index of these objects; exact unless `coverage` says otherwise. */
export function indexOf(
  objects: readonly Given[],
  coverage: Partial<Coverage> = {},
  resource: Partial<LabelIndex['resource']> = {},
): LabelIndex {
  const builder = new LabelIndexBuilder();
  for (const { labels = {}, fields = {} } of objects) {
    builder.add({
      labels: new Map(Object.entries(labels)),
      fields: new Map(Object.entries(fields)),
    });
  }
  const whole = { total: objects.length, unreadable: 0, startingPoints: 1, ...coverage };
  return builder.build({ ...pods, ...resource }, whole);
}

/** `count` objects with these labels and fields. */
export function times(count: number, given: Given): Given[] {
  return Array.from({ length: count }, () => given);
}

export function requirement(
  key: string,
  operator: SelectorRequirement['operator'],
  values: readonly string[] = [],
  more: Partial<SelectorRequirement> = {},
): SelectorRequirement {
  return { kind: 'label', span: { start: 0, end: 1 }, key, operator, values, ...more };
}

/** A string selector. */
export function site(
  labels: string,
  requirements: readonly SelectorRequirement[],
  more: Partial<SelectorInfo> = {},
): SelectorInfo {
  return {
    form: 'text',
    span: { start: 10, end: 40 },
    anchor: { start: 10, end: 18 },
    target: { resource: 'pods', namespace: 'web' },
    requirements,
    alternatives: [{ labels, fields: '' }],
    isComplete: true,
    emptyMeaning: 'all',
    ...more,
  };
}
