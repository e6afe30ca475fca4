/** Times in UTC, as audit logs have them. */

/** `2026-03-09`. */
export const utcDay = (at: number): string => new Date(at).toISOString().slice(0, -14);

/** `18:31:05`. */
export const utcClock = (at: number): string => new Date(at).toISOString().slice(-13, -5);

/** `2026-03-09 18:31:05 UTC`. */
export const utcMoment = (at: number): string => `${utcDay(at)} ${utcClock(at)} UTC`;

/** `2026-03-09 18:31:05 to 18:40:00 UTC`. */
export function utcSpan(from: number, to: number): string {
  const day = utcDay(to) === utcDay(from) ? '' : `${utcDay(to)} `;
  return `${utcDay(from)} ${utcClock(from)} to ${day}${utcClock(to)} UTC`;
}
