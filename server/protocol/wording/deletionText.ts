/** Words what holds objects that are being deleted. We state it, and never advise removing a finalizer. */
import { plainText } from '#common/text/escape';
import { firstOf } from '#common/text/sentences';

/** Names one or more finalizers, such as `the finalizer kubernetes.io/pvc-protection`. */
export const finalizersText = (names: readonly string[]): string =>
  `the finalizer${names.length > 1 ? 's' : ''} ${firstOf(names.map(plainText))}`;
