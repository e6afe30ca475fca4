/**
 * Results of Prometheus queries: answers of its HTTP API (`/api/v1/query`, `/api/v1/query_range`), and what
 * `promtool query` prints as text or JSON.
 */
import type { Sample } from './sampleParser';

/** Characters that tell JSON from a line that begins with `{"metric"`. */
const ENOUGH = 4096;

/** Whether a text that begins like this is JSON. Undefined while the beginning is too short to tell. */
export function isJson(beginning: string): boolean | undefined {
  const text = beginning.trimStart();
  if (text === '') return undefined;
  if (!text.startsWith('{')) return text.startsWith('[');

  const next = /^\{\s*(?:"(?:[^"\\]|\\.)*"\s*)?([^\s"])/.exec(text)?.[1];
  if (next !== undefined) return next === ':';
  return text.length > ENOUGH ? false : undefined;
}

export function isQueryResult(document: unknown): boolean {
  return Array.isArray(document) || Array.isArray(fieldOf(fieldOf(document, 'data'), 'result'));
}

export function fieldOf(value: unknown, name: string): unknown {
  return typeof value === 'object' && value !== null
    ? (value as Readonly<Record<string, unknown>>)[name]
    : undefined;
}

/** Stands for the name that the result of a function or a sum lacks. */
export const UNNAMED = 'query_result';

/** The samples of one series. None if it has a histogram in place of numbers. */
export function seriesOf(element: unknown): Sample[] {
  const metric = fieldOf(element, 'metric');
  const values = fieldOf(element, 'values') ?? [fieldOf(element, 'value')];
  if (typeof metric !== 'object' || metric === null || !Array.isArray(values)) return [];

  const labels = new Map(Object.entries(metric).map(([label, value]) => [label, String(value)]));
  const name = labels.get('__name__') ?? UNNAMED;
  labels.delete('__name__');
  const pairs = (values as unknown[]).filter((pair) => Array.isArray(pair) && pair.length === 2);
  return (pairs as unknown[][]).map(([time, value]) => ({
    name,
    labels,
    value: numberOf(value),
    at: Number(time) * 1000,
  }));
}

/** Parses a sample's value. Prometheus sends it as text, since JSON has no `NaN` and `+Inf`. */
const numberOf = (text: unknown): number =>
  Number(String(text).replace(/^([+-]?)inf$/i, '$1Infinity'));

/** A line of `promtool query`: `NAME{…} => VALUE @[TIME]`, or in a range `NAME{…} =>` and `VALUE @[TIME]`. */
export interface PromtoolLine {
  /** Empty if the line continues the previous series. */
  readonly series: string;
  /** `VALUE TIME`, as in a text of metrics. Empty if the values are on the next lines. */
  readonly sample: string;
}

export function promtoolLine(line: string): PromtoolLine | undefined {
  const text = line.trimEnd();
  if (text.endsWith(' =>')) return { series: text.slice(0, -3), sample: '' };

  const [, series = '', value, time] = /^(?:(.*) => )?(\S+) @\[(-?[\d.]+)\]$/.exec(text) ?? [];
  if (value === undefined || time === undefined) return undefined;
  return { series, sample: `${value} ${time}` };
}
