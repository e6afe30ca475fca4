/** Numbers, sizes, times and texts of the cluster as people read them, in the panel and elsewhere. */

/** `12700` as `12,700`; digits of any length, so that revisions stay exact. */
export function thousands(value: number | string): string {
  return String(value).replace(/\B(?=(\d{3})+(?!\d))/g, ',');
}

/** `1 row`, `2 rows`. */
export function counted(count: number, one: string, many = `${one}s`): string {
  return `${thousands(count)} ${count === 1 ? one : many}`;
}

/**
 * The rows of a finished list: `100 of 20,000 rows`. A list that started at a token is never complete.
 * @param remaining Null if there are more rows, but their number is unknown.
 */
export function rowCountText(
  count: number,
  remaining: number | string | null,
  afterToken: boolean,
): string {
  const start = afterToken ? ' after the continue token' : '';
  const rows = `${count === 0 ? 'No rows' : counted(count, 'row')}${start}`;
  if (remaining === null) return `${rows} · more available`;
  const all = count + Number(remaining);
  if (all > count) return `${thousands(count)} of ${counted(all, 'row')}${start}`;
  return afterToken || count === 0 ? rows : `${rows} · complete`;
}

/** Decimal units as etcd's own limits are discussed in: B, kB, MB, GB; one decimal from kB on. */
export function bytes(count: number): string {
  if (count < 1000) return `${count} B`;
  const units = ['kB', 'MB', 'GB'];
  let value = count / 1000;
  let unit = 0;
  while (value >= 999.95 && unit < units.length - 1) {
    value /= 1000;
    unit += 1;
  }
  return `${value.toFixed(1)} ${units[unit] ?? 'GB'}`;
}

/** Rounds an estimate to two digits: `52 MB`, `1.2 GB`. */
export function roughBytes(count: number): string {
  return bytes(Number(count.toPrecision(2))).replace('.0 ', ' ');
}

/** Memory, in the unit of the setting that limits it: `0.4 MiB`, `51 MiB`. */
export function mebibytes(count: number): string {
  const value = count / 1024 ** 2;
  return `${value < 10 ? value.toFixed(1).replace(/\.0$/, '') : thousands(Math.round(value))} MiB`;
}

/** `3.2 ms`, `312 ms`, `1.3 s`, `2 min 5 s`. */
export function duration(milliseconds: number): string {
  if (milliseconds < 10) return `${milliseconds.toFixed(1)} ms`;
  if (milliseconds < 1000) return `${Math.round(milliseconds)} ms`;
  if (milliseconds < 60_000) return `${(milliseconds / 1000).toFixed(1)} s`;
  const seconds = Math.round(milliseconds / 1000);
  return `${Math.floor(seconds / 60)} min ${seconds % 60} s`;
}

/** Local time, in the format used throughout the UI: `18:31`. */
export function timeOfDay(at: number): string {
  const two = (part: number): string => String(part).padStart(2, '0');
  const date = new Date(at);
  return `${two(date.getHours())}:${two(date.getMinutes())}`;
}

/** Age as kubectl prints it: `45s`, `5m30s`, `2h5m`, `3d4h`, `12d`, `400d`, `3y`. */
export function age(created: string, now: number): string {
  const seconds = Math.trunc((now - Date.parse(created)) / 1000);
  if (!Number.isFinite(seconds)) return '';
  if (seconds < 0) return seconds < -1 ? '<invalid>' : '0s';
  if (seconds < 120) return `${seconds}s`;
  const minutes = Math.floor(seconds / 60);
  if (minutes < 10) return withRest(minutes, 'm', seconds % 60, 's');
  if (minutes < 180) return `${minutes}m`;
  const hours = Math.floor(minutes / 60);
  if (hours < 8) return withRest(hours, 'h', minutes % 60, 'm');
  if (hours < 48) return `${hours}h`;
  const days = Math.floor(hours / 24);
  if (days < 8) return withRest(days, 'd', hours % 24, 'h');
  if (days < 730) return `${days}d`;
  const years = Math.floor(days / 365);
  return years < 8 ? withRest(years, 'y', days % 365, 'd') : `${years}y`;
}

function withRest(value: number, unit: string, rest: number, restUnit: string): string {
  return rest === 0 ? `${value}${unit}` : `${value}${unit}${rest}${restUnit}`;
}

/** Keys read per key returned; undefined if none was returned. */
export function amplification(fetched: number, returned: number): string | undefined {
  if (returned === 0) return undefined;
  const ratio = fetched / returned;
  return ratio < 10 ? ratio.toFixed(1).replace(/\.0$/, '') : thousands(Math.round(ratio));
}

/** Controls, format characters (bidi, zero width), line separators, lone surrogates. */
const hidden = /[\p{Cc}\p{Cf}\p{Cs}\p{Zl}\p{Zp}]/gu;

/**
 * Puts untrusted text on one line. Escapes characters that are invisible, or that reorder or hide
 * text, as `\x00`, `\u202e` or `\u{e0001}`.
 */
export function visible(text: string): string {
  return text.replace(hidden, (character) => {
    const code = character.codePointAt(0) ?? 0;
    const hex = code.toString(16);
    if (code <= 0xff) return `\\x${hex.padStart(2, '0')}`;
    return code > 0xffff ? `\\u{${hex}}` : `\\u${hex.padStart(4, '0')}`;
  });
}

/** A range's end as the receipt carries it. */
export function keyText(key: string | { readonly hex: string }): string {
  return typeof key === 'string' ? visible(key) : `0x${key.hex}`;
}

export function labelsText(labels: readonly (readonly [string, string])[]): string {
  return labels.map(([key, value]) => `${key}=${value}`).join(',');
}
