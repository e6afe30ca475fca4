import type { CheckResult } from '#protocol/queries/check';

/**
 * The labels field, the connection menu, the banner's first action, or the field with a problem.
 * `start` is the labels field too, but waits until the page has the focus.
 */
export type FocusTarget = 'query' | 'start' | 'connections' | 'banner' | CheckResult;
