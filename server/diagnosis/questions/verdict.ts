/** Whether a report may say that all is well, and the words for one without findings. */
import type { Card, HealthCheck, Status } from '#protocol/reports/report';

export interface BlindSpot {
  /** What the input cannot show, and how to get it. */
  readonly sentence: string;
  /** The rest of the input can still support an all-clear. */
  readonly isMinor?: boolean;
}

/** A shorter input may miss a client that calls every half minute. */
export const MIN_INPUT_MS = 30_000;

/** A report's overall status. An all-clear needs checks that all passed, and no blind spot that could hide trouble. */
export function statusOf(
  findingCount: number,
  blindSpots: readonly BlindSpot[],
  health: readonly HealthCheck[],
): Status {
  if (findingCount > 0) return 'trouble';

  const hasPassed = health.length > 0 && health.every(({ status }) => status === 'healthy');
  return hasPassed && blindSpots.every(({ isMinor }) => isMinor) ? 'healthy' : 'unknown';
}

export const SEVERITY_RANKS = { error: 0, warning: 1, note: 2 } as const;

/** Puts errors before warnings and notes, and keeps the order within each. */
export const sortBySeverity = <T extends Pick<Card, 'severity'>>(cards: readonly T[]): T[] =>
  cards.toSorted((a, b) => SEVERITY_RANKS[a.severity] - SEVERITY_RANKS[b.severity]);

export interface VerdictInput {
  /** What was checked, such as `557 requests of 12 programs`. */
  readonly what: string;
  /** A sentence about what took the most time or work; may be empty. */
  readonly largest: string;
  /** A clause about a client that misbehaves without harm, if there is one. */
  readonly oddity?: string | undefined;
  readonly health: readonly HealthCheck[];
}

/** The first paragraph of a report without findings. */
export function quietVerdict(
  { what, largest, oddity, health }: VerdictInput,
  blindSpots: readonly BlindSpot[],
): string {
  const spots = blindSpots.map(({ sentence }) => sentence);
  const checksWith = (wanted: Status): string =>
    health.flatMap(({ status, text }) => (status === wanted ? text : [])).join('; ');
  const [failedChecks, openChecks] = [checksWith('trouble'), checksWith('unknown')];
  const paragraph = (...sentences: string[]): string => sentences.filter(Boolean).join(' ');
  if (statusOf(0, blindSpots, health) === 'healthy') {
    const checked = `In ${what}, answers are fast, and few fail or are throttled.`;
    return paragraph(checked, oddity ? `But ${oddity}.` : '', largest, ...spots);
  }

  if (failedChecks !== '') {
    return paragraph(`Not all is well in ${what}: ${failedChecks}.`, largest, ...spots);
  }

  const why = openChecks && blindSpots.every(({ isMinor }) => isMinor) ? ` (${openChecks})` : '';
  const doubt = `The data on ${what} is not enough to say that all is well${why}, or to name a culprit.`;
  return paragraph(doubt, ...spots, largest);
}
