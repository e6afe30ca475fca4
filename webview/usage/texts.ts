/** The figures and sentences of the usage page. */
import { cellText } from '../../server/common/text/escape';
import { bytesText, counted, thousands } from '../../server/common/text/numbers';
import { marginText, percentText, UNKNOWN } from '../../server/common/text/figures';
import type { DatabaseSize, StorageUsage, UsageFigures } from '../../server/protocol/usage';

const margin = ({ bytes = 0, marginBytes = 0 }: UsageFigures): string =>
  marginText(marginBytes, bytes);

export function cellTexts(row: UsageFigures, total: UsageFigures) {
  const { keys, bytes: size, marginBytes, largestBytes } = row;
  // A sample may have missed a larger object.
  const atLeast = marginBytes === 0 ? '' : '≥ ';
  return {
    size: size === undefined ? UNKNOWN : bytesText(size),
    margin: margin(row),
    share: size === undefined ? UNKNOWN : percentText(size, total.bytes ?? 0),
    objects: thousands(keys),
    average: size === undefined || keys === 0 ? UNKNOWN : bytesText(Math.round(size / keys)),
    largest: largestBytes === undefined ? '' : `${atLeast}${bytesText(largestBytes)}`,
  };
}

export function summaryText({ total, resources }: StorageUsage): string {
  const [first] = resources;
  if (first === undefined) return 'No objects found.';
  const objects = counted(total.keys, 'object');
  if (total.bytes === undefined) return `${objects} of unknown size. The bars show counts.`;
  const atLeast = resources.some((row) => row.bytes === undefined) ? 'at least ' : '';
  const size = `${atLeast}${bytesText(total.bytes)} ${margin(total)}`.trim();
  return `${objects}, ${size}. Largest: ${cellText(first.name)}, with ${percentText(first.bytes ?? 0, total.bytes)}.`;
}

export function databaseText({ sizeBytes, inUseBytes, quotaBytes }: DatabaseSize): string {
  return [
    `${bytesText(sizeBytes)} on disk`,
    ...(inUseBytes === 0 ? [] : [`${bytesText(inUseBytes)} in use`]),
    quotaBytes === undefined
      ? 'quota not reported'
      : `${percentText(sizeBytes, quotaBytes)} of the ${bytesText(quotaBytes)} quota`,
  ].join(' · ');
}
