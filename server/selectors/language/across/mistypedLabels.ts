/** Keeps completion from copying another selector's typo, or the half-typed word at another cursor. */
import type { LabelIndex } from '#engine/labelIndex/labelIndex';
import { cached } from '../cached';
import type { ManifestCompletionContext } from '../manifest/editing/completion';
import type { LabelSource } from '../manifest/editing/ownLabels';
import { isSlipOfAny } from '../stored/similarLabels';
import { standardLabels } from './standardLabels';

/**
 * Returns a test for whether a selector asks for a key or value that no object has, and that is nearly
 * a real one or is the word being typed. `objects` and `stored` have the real labels.
 */
export function mistypedLabelTest(
  { kind, typed, target }: ManifestCompletionContext,
  objects: readonly LabelSource[],
  stored: LabelIndex | undefined,
): (asked: LabelSource, mayHaveCursor: boolean) => boolean {
  const inFiles = new Map<string, string[]>();
  const labels = objects.flatMap((object) => [...object.labels]);
  for (const [key, ...values] of [...labels, ...standardLabels(target.resource)]) {
    cached(inFiles, key, (): string[] => []).push(...values);
  }

  const realKeys = [...inFiles.keys(), ...(stored?.labelKeys.all ?? [])];

  // A pool of Nodes may be scaled to zero, so `m5.large` is no typo of `m5.xlarge`.
  const storedValues = target.resource === 'nodes' ? undefined : stored;
  const realValues = (key: string): string[] => [
    ...(inFiles.get(key) ?? []),
    ...(storedValues?.labelValues(key)?.all ?? []),
  ];

  return (asked, mayHaveCursor) => {
    const isMistyped = (word: string, real: readonly string[], isAtCursor: boolean): boolean => {
      if (real.includes(word)) return false;
      if (mayHaveCursor && isAtCursor && word === typed) return true;
      return isSlipOfAny(word, real);
    };

    return [...asked.labels].some(
      ([key, value]) =>
        isMistyped(key, realKeys, kind === 'labelKey') ||
        isMistyped(value, realValues(key), kind === 'labelValue'),
    );
  };
}
