import { plainText } from '#common/text/escape';
import { firstOf } from '#common/text/sentences';

/**
 * Names what holds objects that are being deleted, such as `, held by the finalizer orphan`. We never
 * advise removing a finalizer, and never say that there is none: some replies lack a Namespace's.
 */
export function heldByText(finalizers: readonly string[]): string {
  const names = [...new Set(finalizers)].map(plainText);
  if (names.length === 0) return '';
  return `, held by the finalizer${names.length > 1 ? 's' : ''} ${firstOf(names)}`;
}
