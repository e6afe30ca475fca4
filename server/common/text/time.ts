/** Durations, ages and times of day. */
import { thousands } from './numbers';

/** `3.2 ms`, `505 ms`, `1.5 s`, `12 s`, `2 min 5 s`, `3 h`, `2 days 4 h`. */
export function duration(ms: number): string {
  if (ms < 9.95) return `${ms.toFixed(1)} ms`;
  if (ms < 999.5) return `${Math.round(ms)} ms`;
  if (ms < 9950) return `${(ms / 1000).toFixed(1)} s`;

  const seconds = Math.round(ms / 1000);
  if (seconds < 60) return `${seconds} s`;

  const [minutes, hours] = [Math.floor(seconds / 60), Math.floor(seconds / 3600)];
  const rest = (count: number, unit: string): string => (count === 0 ? '' : ` ${count} ${unit}`);
  if (minutes < 60) return `${minutes} min${rest(seconds % 60, 's')}`;
  if (hours < 48) return `${hours} h${rest(minutes % 60, 'min')}`;
  return `${thousands(Math.floor(hours / 24))} days${rest(hours % 24, 'h')}`;
}

const twoDigits = (part: number): string => String(part).padStart(2, '0');

/** Local time: `18:31`. */
export function timeOfDay(at: number): string {
  const date = new Date(at);
  return `${twoDigits(date.getHours())}:${twoDigits(date.getMinutes())}`;
}

/** Local time: `18:31:05`. */
export const timeWithSeconds = (at: number): string =>
  `${timeOfDay(at)}:${twoDigits(new Date(at).getSeconds())}`;

/** Local time, after the date unless that is today: `2026-03-09 18:31`. */
export function timeText(at: number, now: number): string {
  const date = new Date(at);
  if (date.toDateString() === new Date(now).toDateString()) return timeOfDay(at);

  const day = [date.getFullYear(), date.getMonth() + 1, date.getDate()].map(twoDigits).join('-');
  return `${day} ${timeOfDay(at)}`;
}

/** The age of a timestamp; empty if it is not one. */
export function age(created: string, now: number): string {
  const ms = now - Date.parse(created);
  return Number.isFinite(ms) ? printAge(ms) : '';
}

/**
 * An age as kubectl prints it, such as `5m10s` or `3d`.
 *
 * Upstream: `HumanDuration` in `apimachinery/pkg/util/duration`.
 */
export function printAge(ms: number): string {
  const seconds = Math.trunc(ms / 1000);
  if (seconds < 0) return seconds < -1 ? '<invalid>' : '0s';
  if (seconds < 120) return `${seconds}s`;

  const minutes = Math.floor(seconds / 60);
  if (minutes < 10) return two(minutes, 'm', seconds % 60, 's');
  if (minutes < 180) return `${minutes}m`;

  const hours = Math.floor(minutes / 60);
  if (hours < 8) return two(hours, 'h', minutes % 60, 'm');
  if (hours < 48) return `${hours}h`;

  const days = Math.floor(hours / 24);
  if (days < 8) return two(days, 'd', hours % 24, 'h');
  if (days < 730) return `${days}d`;

  const years = Math.floor(days / 365);
  return years < 8 ? two(years, 'y', days % 365, 'd') : `${years}y`;
}

function two(large: number, largeUnit: string, small: number, smallUnit: string): string {
  return small === 0 ? `${large}${largeUnit}` : `${large}${largeUnit}${small}${smallUnit}`;
}
