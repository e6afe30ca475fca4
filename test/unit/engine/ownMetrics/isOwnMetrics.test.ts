import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { isOwnMetrics } from '#engine/ownMetrics/isOwnMetrics';

const released = readFileSync('test/compat/samples/own-metrics.txt', 'utf8');

it('recognizes a released file, even when truncated', async () => {
  expect(await isOwnMetrics(released)).toBe(true);
  for (let length = 0; length < released.length; length += 7) {
    expect(await isOwnMetrics(released.slice(0, length)), `${length} bytes`).toBe(true);
  }
});

it.each([
  ['a scrape', '# HELP etcd_requests_total [ALPHA] Requests\netcd_requests_total{type="a"} 1\n'],
  ['a sample of another family', 'etcd_requests_total{type="a"} 1\n'],
  ['a comment', '# before the upgrade\n'],
  ['a note without a line end', 'before the upgrade'],
  ['a second run', released],
])('rejects a file with %s before, within or after it', async (_, added) => {
  for (const at of [0, released.indexOf('\n\n') + 1, released.length]) {
    expect(await isOwnMetrics(released.slice(0, at) + added + released.slice(at))).toBe(false);
  }
});
