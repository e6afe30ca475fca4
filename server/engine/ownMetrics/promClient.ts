/** What we use of `prom-client`. Its index also loads OpenTelemetry and the metrics of Node.js. */
import type * as client from 'prom-client';
// @ts-expect-error Only the index has types.
import counter from 'prom-client/lib/counter.js';
// @ts-expect-error Only the index has types.
import histogram from 'prom-client/lib/histogram.js';
// @ts-expect-error Only the index has types.
import registry from 'prom-client/lib/registry.js';

export const PromCounter = counter as typeof client.Counter;
export const PromHistogram = histogram as typeof client.Histogram;
export const Registry = registry as typeof client.Registry;
export type Registry = client.Registry;
