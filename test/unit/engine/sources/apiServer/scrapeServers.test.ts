import { expect, it } from 'vitest';
import { systemClock as clock } from '#common/time/clock';
import { readScrape } from '#engine/scrape/read/readScrape';
import type { GetPath } from '#engine/sources/apiServer/client/kubectl';
import { scrapeServers } from '#engine/sources/apiServer/scrapeServers';
import { requestDump } from '#test/apiServer/requestDump';

it('leaves out the samples of a server whose counters are left out', async () => {
  let isGone = false;
  const get: GetPath = async function* (path, { connection = 0 } = {}) {
    await Promise.resolve();
    const isSecond = connection % 2 === 0;
    if (path.startsWith('/debug')) {
      isGone ||= connection > 0;
      yield requestDump(Date.now(), isSecond ? [{ user: 'bo', target: 'pods' }] : []);
    } else {
      yield `apiserver_request_total{code="200",resource="pods",verb="LIST"} 1
process_start_time_seconds ${isSecond && !isGone ? 2000 : 1000}\n`;
    }
  };
  const { signal } = new AbortController();
  const read = (text: AsyncIterable<string>) => readScrape('prod', text, { clock, signal });
  const { newer, sample } = await scrapeServers(get, { seconds: 0.05, clock, signal, read });
  expect([newer.length, sample?.seen]).toEqual([1, []]);
});

it('can end the search for more servers while one of them hangs', async () => {
  const signals: (AbortSignal | undefined)[] = [];
  const get: GetPath = async function* (path, options) {
    if (path === '/metrics') signals.push(options?.signal);
    yield await Promise.resolve(`apiserver_request_total{code="200",resource="pods",verb="LIST"} 1
process_start_time_seconds 1000\n`);
  };
  const { signal } = new AbortController();
  const read = (text: AsyncIterable<string>) => readScrape('prod', text, { clock, signal });
  await scrapeServers(get, { seconds: undefined, clock, signal, read });
  expect(signals[1]).toBeInstanceOf(AbortSignal);
});
