/** The figures and sentences of the usage page. */
import { cellText } from '../../server/common/text/escape';
import { bytesText, counted, thousands } from '../../server/common/text/numbers';
import type { DatabaseSize, StorageUsage, UsageFigures } from '../../server/protocol/usage';

const UNKNOWN = '–';

function percent(part: number, whole: number): string {
  const value = whole === 0 ? 0 : (100 * part) / whole;
  return value > 0 && value < 1 ? '<1%' : `${Math.round(value)}%`;
}

/** Empty for an exact size. */
function marginText({ bytes: size = 0, marginBytes = 0 }: UsageFigures): string {
  if (marginBytes === 0 || size === 0) return '';
  return `± ${Math.max(1, Math.round((100 * marginBytes) / size))}%`;
}

export function cellTexts(row: UsageFigures, total: UsageFigures) {
  const { keys, bytes: size, marginBytes, largestBytes } = row;
  // A sample may have missed a larger object.
  const atLeast = marginBytes === 0 ? '' : '≥ ';
  return {
    size: size === undefined ? UNKNOWN : bytesText(size),
    margin: marginText(row),
    share: size === undefined ? UNKNOWN : percent(size, total.bytes ?? 0),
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
  const size = `${atLeast}${bytesText(total.bytes)} ${marginText(total)}`.trim();
  return `${objects}, ${size}. Largest: ${cellText(first.name)}, with ${percent(first.bytes ?? 0, total.bytes)}.`;
}

export function databaseText({ sizeBytes, inUseBytes, quotaBytes }: DatabaseSize): string {
  return [
    `${bytesText(sizeBytes)} on disk`,
    ...(inUseBytes === 0 ? [] : [`${bytesText(inUseBytes)} in use`]),
    quotaBytes === undefined
      ? 'quota not reported'
      : `${percent(sizeBytes, quotaBytes)} of the ${bytesText(quotaBytes)} quota`,
  ].join(' · ');
}
