import { expect, it } from 'vitest';
import { readScrape } from '#engine/scrape/read/readScrape';
import { systemClock } from '#common/time/clock';
import { bySize } from '#test/testSize';
import { DEPLOYMENTS, PODS, textOf } from './texts';

const MEGABYTES = bySize(2, 50);

/** Mostly histogram lines, like a large server's scrape, with the list metrics in the middle. */
function* pieces(): Generator<string> {
  const line = (n: number): string =>
    `apiserver_request_duration_seconds_bucket{component="apiserver",dry_run="",group="apps",resource="r${n}",scope="cluster",subresource="",verb="LIST",version="v1",le="${n % 30}"} ${n}\n`;
  let written = 0;
  let hasLists = false;
  for (let n = 0; written < MEGABYTES * 1e6;) {
    let piece = '';
    while (piece.length < 64 * 1024) piece += line(n++);
    written += piece.length;
    yield piece;
    if (hasLists || written < MEGABYTES * 5e5) continue;
    hasLists = true;
    yield textOf('storage', [PODS, DEPLOYMENTS]);
  }
}

it(`yields to other work while it reads ${MEGABYTES} MB`, async () => {
  let now = 0;
  const clock = { now: () => now, monotonic: () => (now += 5) };
  let turns = 0;
  const counting = setInterval(() => turns++, 0);
  const { signal } = new AbortController();
  const scrape = await readScrape('large', pieces(), { clock, signal });
  clearInterval(counting);
  expect([scrape.kept, scrape.faultCount]).toEqual([12, 0]);
  expect(scrape.others).toBeGreaterThan(5_000 * MEGABYTES);
  expect(turns).toBeGreaterThan(1);
});

it('stops reading at once when aborted', async () => {
  const stop = new AbortController();
  const reason = new Error('stopped');
  function* endless(): Generator<string> {
    for (let n = 0; ; n++) {
      if (n === 3) stop.abort(reason);
      yield 'up 1\n';
    }
  }
  const reading = readScrape('x', endless(), { clock: systemClock, signal: stop.signal });
  await expect(reading).rejects.toBe(reason);
});
