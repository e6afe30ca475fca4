/** Formats numbers for tables and sentences. */

/** Shown for unknown values. */
export const NONE = '–';

export function grouped(value: number | undefined): string {
  if (value === undefined) return NONE;
  return Math.round(value)
    .toString()
    .replace(/\B(?=(\d{3})+(?!\d))/g, ',');
}

/** `127`, `9.9`, `1.0`; `∞` after a division by zero. */
export function ratioText(value: number | undefined): string {
  if (value === undefined) return NONE;
  if (value === Infinity) return '∞';
  return value >= 99.95 ? grouped(value) : value.toFixed(1);
}

/** A share of each second. */
export function rateText(rate: number | undefined): string {
  if (rate === undefined) return NONE;
  return rate >= 99.95 ? grouped(rate) : rate.toFixed(rate >= 0.995 ? 1 : 3);
}

/** `0.21 s`, `85.3 s`, `1,204 s`. */
export function secondsText(seconds: number | undefined): string {
  if (seconds === undefined) return NONE;
  if (seconds >= 99.95) return `${grouped(seconds)} s`;
  return `${seconds.toFixed(seconds >= 9.995 ? 1 : 2)} s`;
}

/** `100 %`, `3 %`, `0.2 %`; a small share is never rounded to zero. */
export function shareText(part: number | undefined, whole: number | undefined): string {
  if (part === undefined || whole === undefined || whole === 0) return NONE;
  const percent = (part / whole) * 100;
  if (percent === 0 || percent >= 9.95) return `${Math.round(percent)} %`;
  return percent < 0.05 ? '<0.1 %' : `${percent.toFixed(1)} %`;
}

const BYTE_UNITS = ['B', 'kB', 'MB', 'GB', 'TB'];

/** An estimate in two digits: `52 MB`, `1.2 GB`. */
export function bytesText(bytes: number | undefined): string {
  if (bytes === undefined) return NONE;
  let value = Number(bytes.toPrecision(2));
  let unit = 0;
  for (; value >= 1000 && unit < BYTE_UNITS.length - 1; unit++) value /= 1000;
  const text = value < 10 && unit > 0 ? value.toFixed(1) : grouped(value);
  return `${text} ${BYTE_UNITS[unit] ?? ''}`;
}
