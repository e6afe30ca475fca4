import { once } from 'node:events';
import { connect, createServer, type Http2ServerResponse } from 'node:http2';
import { buffer } from 'node:stream/consumers';
import { expect, it, onTestFinished } from 'vitest';
import { reservePort } from '#test/network/ports';
import { startSlowLink } from '#test/network/slowLink';

const REPLY_BYTES = 100_000;

it('counts requests that are sent side by side as one trip, and all bytes', async () => {
  // The path says how many requests to wait for.
  const waiting: Http2ServerResponse[] = [];
  const server = createServer(({ url }, response) => {
    if (waiting.push(response) < Number(url.slice(1))) return;
    for (const each of waiting.splice(0)) each.end(Buffer.alloc(REPLY_BYTES));
  });
  const port = await reservePort();
  await once(server.listen(port, '127.0.0.1'), 'listening');
  const link = await startSlowLink(`127.0.0.1:${port}`, { roundTripMs: 2, megabits: 1000 });
  const client = connect(`http://${link.endpoint}`);
  onTestFinished(async () => {
    client.destroy();
    await link.close();
    server.close();
  });
  for (const length of [1, 5, 1]) {
    const get = (): Promise<Buffer> => buffer(client.request({ ':path': `/${length}` }));
    await Promise.all(Array.from({ length }, get));
  }
  expect(link.count.trips).toBe(3);
  expect(link.count.bytes / REPLY_BYTES).toBeCloseTo(7, 1);
});
