import { once } from 'node:events';
import { createServer } from 'node:net';
import { setImmediate as turn } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { MetricsPort } from '#lsp/ports/ownMetricsPort';
import { createStoreMetrics } from '#engine/ownMetrics/storeMetrics';
import { reservePort } from '#test/network/ports';
import { waitFor } from '#test/waitFor';

it('warns once about a port in use, and retries when the port is set again', async () => {
  const port = await reservePort();
  const taken = createServer().listen(port, '127.0.0.1');
  await once(taken, 'listening');
  const warned: string[] = [];
  const served = new MetricsPort({
    metrics: createStoreMetrics(),
    warn: (text) => warned.push(text),
    info: () => undefined,
  });
  served.trust();
  served.apply(port);
  await waitFor(() => warned.length === 1, { what: 'the warning' });
  served.apply(port);
  await turn();
  expect(warned).toHaveLength(1);
  served.apply(0);
  served.apply(port);
  await waitFor(() => warned.length === 2, { what: 'the second warning' });
  taken.close();
});
