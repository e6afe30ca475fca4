import type { Matcher } from './rows.mjs';

export const match: Matcher;
