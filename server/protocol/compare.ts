/** Comparing ways to read a list: the request, the forecast and the result. */
import type { Failure } from './errors';
import { ListQuery } from './model';
import { flag, record, type TypeOf } from './schema';

/** A list to be read in several ways. */
export const CompareParams = record({
  query: ListQuery,
  /** Follows continue tokens to the end instead of reading one page. */
  toTheEnd: flag,
});
export type CompareParams = TypeOf<typeof CompareParams>;

/** What a comparison would read, estimated from a bounded sample. */
export interface WaysForecast {
  /** Stored keys below the list's prefix. */
  readonly keys: string;
  readonly ways: readonly WayForecast[];
}

export interface WayForecast {
  readonly way: string;
  readonly requests: number;
  readonly keys: number;
  readonly bytes: number;
}

/** The comparison as text, possibly partial. */
export interface WaysCompared {
  /** Empty where nothing was read. */
  readonly text: string;
  readonly failure?: Failure;
}
