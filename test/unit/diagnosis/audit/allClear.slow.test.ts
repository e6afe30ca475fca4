/** `audit` reassures only with evidence. */
import { readFileSync } from 'node:fs';
import { Readable } from 'node:stream';
import { gunzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import { systemClock } from '#common/time/clock';
import { auditLogs } from '#diagnosis/audit/auditLogs';
import { gatherFacts } from '#explain/facts/gatherFacts';
import { bySize } from '#test/testSize';
import { recordedLog } from '../../../incidents/recording';
import { atRest, auditHabits, type Habit } from './traffic';

const lists = (ms: number, query = ''): Habit => ({
  program: 'heron',
  request: `list /apis/example.org/v1/dials?resourceVersion=0${query}`,
  to: 4,
  every: 2,
  ms,
});

describe('a list that is logged with 200', () => {
  it.each([
    [60_000.1, '', 2],
    [61_500, '&timeout=5m0s', 2],
    [10_002, '&timeout=10s', 2],
    [59_000, '', 0],
    [9000, '&timeout=10s', 0],
    [9000, '&timeout=0s', 0],
    [90_000, '', 0],
  ])('that takes %d ms with "%s" counts as %d failures', async (ms, query, unfinished) => {
    const { report } = await auditHabits([...atRest(120), lists(ms, query)]);
    expect(report.total.unfinished).toBe(unfinished);
  });

  it('is named first if it is cut off, however many others succeed', async () => {
    const { report } = await auditHabits([...atRest(1200, 30), lists(60_000.1)]);
    expect(report.status).toBe('unknown');
    expect(report.headline).toMatch(/^Not all is well in .*: 2 lists cut off at the time limit/);
  });
});

describe('a log with an unrelated habit', () => {
  const habit: Habit = {
    program: 'magpie',
    request: 'list /api/v1/pods',
    to: 1200,
    every: 20,
    ms: 3000,
  };

  it.each([
    [60_000.1, '2 lists cut off at the time limit, but logged with 200'],
    [45_000, '2 lists took over 30 s'],
    [75_000, '2 lists took over 30 s'],
  ])('still says of lists that take %d ms: "%s"', async (ms, text) => {
    const habits = [...atRest(1200), lists(ms), habit];
    const { report } = await auditHabits(habits, { keys: { pods: 20_000 } });
    expect(report.findings).toMatchObject([{ caller: 'magpie' }]);
    expect(report.health).toContainEqual({ status: 'trouble', text });
  });
});

describe('a log without a cause', () => {
  const gets = (ms: NonNullable<Habit['ms']>): Habit => ({
    program: 'wren',
    request: 'get /api/v1/namespaces/shop/services/web',
    to: 120,
    every: 5,
    ms,
  });

  it.each<[string, Habit[]]>([
    ['2 lists took over 30 s', [...atRest(120), lists(90_000)]],
    ['3 requests took over 1.0 s', [...atRest(120), gets((second) => (second % 40 ? 4 : 9000))]],
    ['typical get or write 800 ms', [gets(800)]],
    ['latency unknown', [{ ...lists(20), to: 120, every: 50 }]],
  ])('gets no all-clear, but says "%s"', async (text, habits) => {
    const { status, headline } = (await auditHabits(habits)).report;
    expect([status, headline]).toEqual(['unknown', expect.stringContaining(text)]);
    expect(headline).not.toContain('are fast');
  });
});

describe('the recording of an incident', () => {
  const FIELDS = `auditID stage verb user userAgent sourceIPs objectRef responseStatus annotations
    requestReceivedTimestamp stageTimestamp`.split(/\s+/);
  const names = [
    'crash',
    'flapping-autoscaler',
    'failing-webhook',
    'stalling-etcd',
    'crowded-level',
    'full-lists',
  ];

  it.each(bySize(names.slice(0, 2), names))(
    'gets no all-clear if %s lacks any one field',
    async (name) => {
      const events = gunzipSync(readFileSync(recordedLog({ name })))
        .toString()
        .trim()
        .split('\n')
        .map((line) => JSON.parse(line) as object);
      const cleared: string[] = [];
      for (const field of FIELDS) {
        const log = events.map((event) => JSON.stringify({ ...event, [field]: undefined }));
        const { report } = await auditLogs(['-'], {
          stdin: () => Readable.from([Buffer.from(log.join('\n'))]),
          facts: () => Promise.resolve(gatherFacts([])),
          clock: systemClock,
          signal: new AbortController().signal,
        });
        if (report.status === 'healthy') cleared.push(field);
      }
      expect(cleared).toEqual([]);
    },
    120_000,
  );
});

describe('the health line of one caller', () => {
  const gets = (program: string, more: Partial<Habit> = {}): Habit => ({
    program,
    request: `get /api/v1/namespaces/shop/services/${program}`,
    to: 300,
    every: 0.5,
    ms: 4,
    ...more,
  });
  const troubleOf = async (other: Partial<Habit>, caller: string): Promise<string> => {
    const habits = [...atRest(300), gets('wren'), gets('magpie', other)];
    const { report } = await auditHabits(habits, { caller });
    const checks = report.health.filter(({ status }) => status !== 'healthy');
    return checks.map(({ text }) => text).join('; ');
  };

  it.each<[Partial<Habit>, RegExp]>([
    [{ more: { code: 403 } }, /denied with 401 or 403 \(100 %\)/],
    [{ more: { code: 500 } }, /failed \(100 %\)/],
    [{ from: 150, ms: 5000 }, /typical get or write 5/],
  ])("has that caller's trouble, and no other's: %j", async (other, trouble) => {
    expect(await troubleOf(other, 'magpie')).toMatch(trouble);
    expect(await troubleOf(other, 'wren')).toBe('');
  });
});
