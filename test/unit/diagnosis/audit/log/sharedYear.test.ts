import { join } from 'node:path';
import { expect, it } from 'vitest';
import { tempFolder } from '#test/tempFolder';
import { readPaths } from './support';

const klog = (day: string): string => `E${day} 08:00:00.000000 1 a.go:1] etcdserver: no leader`;
const httpLine = (day: string): string =>
  `I${day} 08:00:00.000000 1 httplog.go:1] "HTTP" verb="GET" URI="/livez" latency="1s" userAgent="a"`;
const dated = (day: string): string => `{"level":"info","ts":"${day}T09:00:00Z","msg":"started"}`;

/** Reads the files on 1 June 2026. Returns the file and day of each line and request. */
async function readDays(...files: string[][]): Promise<string[]> {
  const texts = Object.fromEntries(files.map((lines, i) => [`${i}`, `${lines.join('\n')}\n`]));
  const folder = tempFolder(texts);
  const days: string[] = [];
  let file = '';
  const note = (at = 0): void => void days.push(`${file} ${new Date(at).toJSON().slice(0, 10)}`);
  await readPaths(
    Object.keys(texts).map((name) => join(folder, name)),
    {
      onFile: ({ path }) => (file = path.slice(-1)),
      onLine: ({ at }) => note(at),
      onRequest: ({ receivedAt }) => note(receivedAt),
    },
  );
  return days;
}

it.each([
  ['before', [klog('0312'), httpLine('0312'), dated('2023-03-12')]],
  ['after', [dated('2023-03-12'), klog('0312'), httpLine('0312')]],
])('gives lines without a year that of a dated line that they come %s', async (_, lines) => {
  expect(await readDays(lines)).toEqual(lines.map(() => '0 2023-03-12'));
});

it('takes the year from a later file, and keeps the file of each request', async () => {
  const days = await readDays([httpLine('0312')], [klog('0312')], [dated('2023-03-13')]);
  expect(days).toEqual(['0 2023-03-12', '1 2023-03-12', '2 2023-03-13']);
});

it('follows a log across New Year', async () => {
  const days = await readDays([klog('1231'), dated('2023-01-01'), klog('0102')]);
  expect(days).toEqual(['0 2022-12-31', '0 2023-01-01', '0 2023-01-02']);
});

it('puts no line into the future', async () => {
  expect((await readDays([dated('2026-05-01'), klog('0801')]))[1]).toBe('0 2025-08-01');
});

it('takes no year from quoted YAML, or from a time that is not set', async () => {
  const quoted = '  creationTimestamp: "2021-03-01T00:00:00Z"';
  const days = await readDays([klog('0312'), quoted, dated('1970-01-02'), klog('0312')]);
  expect(days).toEqual(['0 2026-03-12', '0 2026-03-12', '0 1970-01-02', '0 2026-03-12']);
});
