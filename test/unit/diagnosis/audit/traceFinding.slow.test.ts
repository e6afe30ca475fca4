/** The timeline and the tables show what a finding says. */
import { describe, expect, it } from 'vitest';
import { chartLines } from '#cli/audit/chartLines';
import { programTable, auditRequestTable } from '#diagnosis/audit/auditTables';
import { failedWebhook } from '#diagnosis/audit/log/forms/answer';
import { atRest, auditHabits, type Habit } from './traffic';

const HOURS = 4 * 3600;
const kubelets = { copies: 3, to: HOURS, every: 20, ms: 30 };
const routine: Habit[] = [
  ...atRest(HOURS),
  { program: 'kube-scheduler', request: 'get /api/v1/nodes/a', ...kubelets },
].map((habit) =>
  habit.program.startsWith('kube')
    ? {
        ...habit,
        more: { user: habit.program === 'kubelet' ? 'system:node:a' : 'system:kube-scheduler' },
      }
    : habit,
);
const reportOf = async (...habits: Habit[]) => (await auditHabits([...routine, ...habits])).report;

describe('a storm of two minutes in a long log', async () => {
  const storm = { from: 7200, to: 7320, every: 1, ms: 3000 };
  const report = await reportOf({ program: 'dumper', request: 'list /api/v1/pods', ...storm });

  it("names the page's row that its entry is about", () => {
    const [request] = report.episodes.find(({ rank }) => rank === 0)?.requests ?? [];
    const rows = programTable(report).rows.flatMap(({ children = [] }) => children);
    const item = rows.find((row) => row.item?.caller === 'dumper')?.item;
    expect(request).toMatchObject({ caller: 'dumper', request: item?.request });
  });

  it('marks the episode below the highest answer time in the terminal', () => {
    const lines = chartLines(report, report.findings, false);
    expect(lines[0]).toContain('mean latency');
    expect(lines.at(-1)?.indexOf('^')).toBe(lines[0]?.indexOf('█'));
    expect(lines.at(-1)).toMatch(/^10:00 +12:00\^+ +14:00 {2}UTC/);
  });

  it("folds Kubernetes' routine into one row of the page", () => {
    const row = programTable(report).rows.find(({ item }) => item?.isRoutine);
    expect(row?.cells[0]?.text).toBe('Routine Kubernetes work (2 programs)');
    expect(row?.children).toHaveLength(2);
  });
});

it('puts the requests that a dead webhook fails first, although they are the lightest', async () => {
  const write = {
    program: 'saver',
    request: 'create /api/v1/namespaces/shop/configmaps',
    every: 2,
  };
  const more = { code: 500, stated: failedWebhook('policy.example.com') };
  const report = await reportOf(
    { ...write, to: 600 },
    { ...write, from: 600, to: 720, more },
    { ...write, from: 720, to: 800 },
  );
  expect(report.findings[0]?.trace?.measure).toBe('unfinished');
  const { rows } = auditRequestTable(report, { top: 2, isVerbose: false, hasCounts: false });
  expect(rows.map(({ cells }) => cells.at(-2)?.text)).toEqual(['saver', 'Routine Kubernetes work']);
  expect(rows[0]?.cells.at(-1)?.text).toMatch(/\(30 → 3\d\/min, 60 failed/);
  expect(chartLines(report, report.findings, false)[1]).toMatch(/█·+ {2}failed$/);
});

describe('the chart of failures that last to the end of the log', async () => {
  const write = { request: 'create /api/v1/namespaces/shop/configmaps', every: 2, to: 600 };
  const { report } = await auditHabits([
    { program: 'reader', request: 'get /api/v1/nodes/a', every: 2, to: 600 },
    { ...write, program: 'saver', to: 400 },
    { ...write, program: 'saver', from: 400, more: { code: 500 } },
  ]);
  const linesFor = (caller: string): string[] =>
    chartLines(
      report,
      report.findings.map((finding) => ({ ...finding, caller })),
      false,
    );

  it('marks every column with failures', () => {
    const lines = linesFor('saver');
    const failed = lines.find((line) => line.endsWith('  failed')) ?? '';
    const marks = /(?<=\d)\^+(?= {2}UTC)/.exec(lines.at(-1) ?? '')?.[0];
    expect(marks).toHaveLength(failed.match(/[▁-█]/g)?.length ?? 0);
  });

  it("tells the API server's own requests from those that it serves", () => {
    const caller = 'kube-apiserver';
    const programs = report.programs.map((each) =>
      each.name === 'saver' ? { ...each, name: caller } : each,
    );
    const findings = report.findings.map((finding) => ({ ...finding, caller }));
    expect(chartLines({ ...report, programs }, findings, false).join('\n')).toContain(
      'API server as client: failed',
    );
  });

  it("has a line for a finding's program only if its own requests failed", () => {
    expect(linesFor('saver').join('\n')).toContain('saver: failed');
    expect(linesFor('reader').join('\n')).not.toContain('reader');
  });
});
