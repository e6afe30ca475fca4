/** Inputs for tests of cost plans. */
import type { ServedTotal } from '#protocol/costs/served';

/** The totals of a list through an API server. Default: one page of five rows, with more to follow. */
export const servedTotal = (overrides: Partial<ServedTotal> = {}): ServedTotal => ({
  servedBy: 'apiServer',
  requests: 1,
  returned: 5,
  bytes: 4600,
  durationMs: 12,
  resourceVersion: '70',
  continue: 'more',
  remainingItemCount: null,
  ...overrides,
});
