import { thousands } from '#common/text/numbers';
import type { Scrape } from '../model';

const MAX_REPORTED_LINES = 5;

/** Warnings about the lines of a scrape that were skipped, or may be cut off. Without full stops. */
export function skippedLines({ source, faults, faultCount, openEnd }: Scrape): string[] {
  const reported = faults.slice(0, MAX_REPORTED_LINES);
  const warnings = reported.map(({ line, why }) => `${source}:${line}: skipped: ${why}`);
  const more = faultCount - reported.length;
  if (more > 0) warnings.push(`${source}: ${thousands(more)} more lines were skipped`);
  if (openEnd !== undefined && !faults.some(({ line }) => line === openEnd)) {
    warnings.push(
      `${source}:${openEnd}: the file does not end in a line break: if it was cut off, its last number may be wrong`,
    );
  }

  return warnings;
}
