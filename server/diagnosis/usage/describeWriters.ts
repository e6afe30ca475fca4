/** Words who wrote some objects, from their count. */
import { plainText } from '#common/text/escape';
import { bytesText, thousands } from '#common/text/numbers';
import type { KeyTotals, ObjectSum, WriterCount } from '#protocol/reports/etcdUsage';

type Basis = Pick<KeyTotals, 'isSampled'>;

/** Counts objects, with `~` if the count comes from a sample. */
export const countText = (objects: number, { isSampled }: Basis): string =>
  `${isSampled ? '~' : ''}${thousands(Math.round(objects))}`;

/**
 * Names the writers of most bytes and of most objects, such as `scanner (30) and auditor (20)`. The
 * writer of all gets no count. Undefined if no writer is known.
 */
export function writersText(
  { writers = [], objects }: ObjectSum,
  basis: Basis,
): string | undefined {
  const [mostBytes] = writers;
  if (mostBytes === undefined) return undefined;
  if (!basis.isSampled && mostBytes.objects === objects) return plainText(mostBytes.writer);

  const [second] = writers.slice(1).sort((a, b) => b.objects - a.objects);

  // The counts alone would point to the writer of many small objects.
  const needsBytes = second !== undefined && second.objects > mostBytes.objects;
  const describe = (count: WriterCount): string => {
    const bound = count.isLowerBound ? 'at least ' : '';
    const size = needsBytes ? ` with ${bytesText(Math.round(count.bytes))}` : '';
    return `${plainText(count.writer)} (${bound}${countText(count.objects, basis)}${size})`;
  };

  if (second === undefined) return describe(mostBytes);

  const names = [mostBytes, second].map(describe);
  return writers.length > names.length ? `${names.join(', ')} and others` : names.join(' and ');
}

/** A card's figure on the writers, if any is known. */
export function writersFigure(sum: ObjectSum, basis: Basis): string[] {
  const writers = writersText(sum, basis);
  return writers === undefined ? [] : [`written by ${writers}`];
}

/** Such as `, written by scanner`. Empty if no writer is known. */
export const writtenBy = (sum: ObjectSum, basis: Basis): string =>
  ['', ...writersFigure(sum, basis)].join(', ');
