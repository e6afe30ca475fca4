/** What API servers count about each admission webhook. */
import { faultCounters } from './faultCounters';
import { CounterTally } from './listCounts';
import type { ServerScrape } from '../model';

export interface WebhookCalls {
  readonly name: string;
  readonly calls: number;
  readonly ms: number;
  /** Calls that failed, and so failed their request. A denial is not a failure. */
  readonly failed: number;
  /** Calls that failed while the request went on, with `failurePolicy: Ignore`. */
  readonly ignored: number;
}

/** The calls of each admission webhook, the most time first. */
export function webhookCalls(servers: readonly ServerScrape[]): WebhookCalls[] {
  const counters = faultCounters(servers).filter(({ role }) => role.startsWith('webhook'));
  return [...Map.groupBy(counters, ({ index }) => index)]
    .map(([name, own]) => {
      const tally = new CounterTally(own);
      const failed = tally.sum('webhookRejections', ({ status }) => status !== 'no_error') ?? 0;
      const ignored = tally.sum('webhookFailOpen') ?? 0;
      const calls = Math.max(tally.sum('webhookCalls') ?? 0, failed + ignored);
      return { name, calls, ms: 1000 * (tally.sum('webhookSeconds') ?? 0), failed, ignored };
    })
    .filter(({ calls }) => calls > 0)
    .sort((a, b) => b.ms - a.ms);
}

/** A call takes a few milliseconds. A mean since the server's start shows only a part of a rise. */
const SLOW_MEAN_MS = 50;

export const slowWebhook = (servers: readonly ServerScrape[]): string | undefined =>
  webhookCalls(servers).find(({ ms, calls }) => ms / calls >= SLOW_MEAN_MS)?.name;
