import { describe, expect, it } from 'vitest';
import { runCommand } from '#test/processes/inProcess';

const START = Date.UTC(2026, 2, 4, 8);
const EXPIRED = 'watch of *v1.Pod ended with: too old resource version: 5 (9)';
const NO_LEADER = 'etcdserver: no leader';

const times = (count: number, seconds: number): string[] =>
  Array.from({ length: count }, (_, i) => new Date(START + i * seconds * 1000).toISOString());
const lines = (text: string, count: number, seconds = 1): string[] =>
  times(count, seconds).map((time) => `${time} ERROR ${text}`);
const slowReads = (took: string): string[] =>
  times(12, 1).map((ts) =>
    JSON.stringify({
      ts,
      msg: 'apply request took too long',
      took,
      request: 'key:"/registry/leases/a/b" ',
      response: 'range_response_count:1 size:480',
    }),
  );

async function findings(...log: string[][]): Promise<{ reason?: string; severity: string }[]> {
  const input = `${log.flat().join('\n')}\n`;
  const { stdout } = await runCommand(['audit', '-o', 'json', '-'], { input });
  return stdout === '' ? [] : (JSON.parse(stdout) as { findings: [] }).findings;
}

describe('errors of lists and watches in a whole log', () => {
  it.each([
    [1, 1],
    [60, 1],
    [200, 1800],
  ])('makes no finding of %d expired watches, %d s apart', async (count, seconds) => {
    expect(await findings(lines(NO_LEADER, 1), lines(EXPIRED, count, seconds))).toMatchObject([
      { reason: 'etcd-no-leader' },
    ]);
  });

  it('warns of watches that expire all the time', async () => {
    expect(await findings(lines(EXPIRED, 150, 2))).toMatchObject([
      { reason: 'revision-too-old', severity: 'warning' },
    ]);
  });

  it.each([
    [EXPIRED, true],
    [`storage/cacher.go:/pods: ${EXPIRED}`, false],
    ['etcdserver: permission denied', false],
  ])('says whether retries of %j would miss all changes', async (line, isSaid) => {
    const input = `${lines(line, 150, 2).join('\n')}\n`;
    for (const flags of [[], ['--verbose']]) {
      const { stdout } = await runCommand(['audit', ...flags, '-'], { input });
      expect(stdout).toContain('150 lines');
      expect(stdout.includes("If these are one client's retries, it misses")).toBe(isSaid);
    }
  });

  it('never takes timeouts for a cause', async () => {
    const timeouts = [lines('context deadline exceeded', 300), lines('http: Handler timeout', 300)];
    expect(await findings(lines(NO_LEADER, 2), ...timeouts)).toMatchObject([
      { reason: 'etcd-no-leader' },
    ]);
  });

  it('says that etcd is slow if reads of one small key take half a second', async () => {
    expect(await findings(slowReads('550ms'))).toMatchObject([{ kind: 'etcd' }]);
    expect(await findings(slowReads('150ms'))).toEqual([]);
  });
});
