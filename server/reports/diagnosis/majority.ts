/** A finding describes what most requests, or most of the work, are like. */
import type { CountedRow } from './model';
import { countOf } from './periods';

/** Without `whole`, `part` is a share from 0 to 1. */
export const isMost = (part: number, whole = 1): boolean => part > whole / 2;
export const isHalfOrMore = (part: number, whole = 1): boolean => part >= whole / 2;
export const isMostOf = (part: readonly CountedRow[], all: readonly CountedRow[]): boolean =>
  isMost(countOf(part), countOf(all));
