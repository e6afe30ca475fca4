/** The panel's fix for a field selector that was typed into Labels. */
import type { QueryFix } from '#protocol/queries/check';
import type { ListQuery } from '#protocol/model';

/** Not the label parser: it refuses values that fields allow, such as `system:node`. */
const REQUIREMENT = /(?:\([^)]*\)?|[^,(]+)+/g;
const COMPARISON = /^([\w.]+)\s*(!=|==?)\s*(\S*)$/;

/**
 * The fix that moves fields from the label selector to the field selector. Real labels stay, and so
 * does a key without a dot, such as `type`, which may be one.
 */
export function moveToFields(query: ListQuery, fields: readonly string[]): QueryFix | undefined {
  const labels: string[] = [];
  const moved: string[] = [];
  for (const requirement of query.labelSelector.match(REQUIREMENT) ?? []) {
    const [, key = '', operator = '', value = ''] = COMPARISON.exec(requirement.trim()) ?? [];
    const field = fields.find((name) => name.toLowerCase() === key.toLowerCase());
    if (field?.includes('.')) moved.push(field + operator + value);
    else labels.push(requirement.trim());
  }

  if (moved.length === 0) return undefined;

  const fieldSelector = [query.fieldSelector.trim(), ...moved].filter(Boolean).join(',');
  return { title: 'Move to Fields', text: labels.join(','), fieldSelector };
}
