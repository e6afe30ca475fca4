/** Messages about metrics: the server's own, and scrapes of API servers. */

import { LONGEST_HOVER_LINE, LONGEST_PART, MOST_HOVER_LINES } from './names';
import {
  either,
  flag,
  listOf,
  oneOf,
  record,
  someOf,
  text,
  texts,
  whole,
  type TypeOf,
} from './schema';

const LONGEST_PATH = 8192;

/** The client sends a text in parts, and the server parses each as it arrives. */
export const ScrapePart = record({
  /** Chosen by the client; the same for all parts of a text. */
  scrape: text(200),
  /** The text's display name. */
  name: text(LONGEST_PATH),
  text: text(LONGEST_PART),
  first: flag,
});
export type ScrapePart = TypeOf<typeof ScrapePart>;

/** A file that the language server reads, or a text whose parts were all handed over. */
const ScrapeSource = either('file', { path: text(LONGEST_PATH) }, 'parts', { scrape: text(200) });
export type ScrapeSource = TypeOf<typeof ScrapeSource>;

export const METRIC_SORTS = ['fetched', 'evaluated', 'requests', 'time', 'bytes'] as const;
export type MetricSort = (typeof METRIC_SORTS)[number];

export const ReadMetricsParams = record({
  newer: someOf(ScrapeSource, 16),
  /** Older scrapes of the same servers; empty for all since their start. */
  older: listOf(ScrapeSource, 16),
  sort: oneOf(METRIC_SORTS),
  byServer: flag,
});
export type ReadMetricsParams = TypeOf<typeof ReadMetricsParams>;

export interface MetricsRow {
  readonly server: string;
  readonly resource: string;
  /** Formatted for display. */
  readonly cells: readonly string[];
  /** For spreadsheets; null if unknown or not a number. */
  readonly values: readonly (string | number | null)[];
  readonly meaning: string;
  readonly advice: readonly string[];
  readonly isTold: boolean;
}

export interface MetricsTable {
  readonly title: string;
  readonly columns: readonly { readonly header: string; readonly right: boolean }[];
  readonly rows: readonly MetricsRow[];
  /** Number of rows omitted because the table is too long. */
  readonly left: number;
}

export interface MetricsRead {
  /** The name of the first scrape. */
  readonly name: string;
  /** The servers and time span covered. */
  readonly heads: readonly string[];
  /** Tables for etcd and for the watch cache. */
  readonly tables: readonly MetricsTable[];
  /** Parse problems and other notes, one sentence each. */
  readonly notes: readonly string[];
  /** All of it as plain text. */
  readonly text: string;
}

export const HoverMetricParams = record({
  /** The list metric lines of one resource, in document order. */
  lines: texts(MOST_HOVER_LINES, LONGEST_HOVER_LINE),
  /** Which of them is under the pointer. */
  index: whole(0, MOST_HOVER_LINES),
});
export type HoverMetricParams = TypeOf<typeof HoverMetricParams>;
