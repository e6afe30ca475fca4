import { expect, it } from 'vitest';
import { auditText } from '#cli/audit/auditText';
import { finishedAudit } from '../support/auditReport';

const audit = finishedAudit();
const layout = { top: 10, isVerbose: false, hasCounts: true };
const victim = audit.programs[1]!;
const withRow = (change: object): string =>
  auditText(
    { ...audit, programs: [{ ...victim, rows: [{ ...victim.rows[0]!, ...change }] }] },
    layout,
  );

it('draws no chart for a finding that names no program', () => {
  const findings = [{ ...audit.findings[0]!, caller: 'etcd' }];
  const charts = auditText({ ...audit, findings }, layout).match(/^[·▁-█]+ .*/gm);
  expect(charts).toEqual([
    expect.stringMatching(/█ {2}throttled$/),
    expect.stringMatching(/█ {2}load$/),
  ]);
});

it('marks estimates, upper limits and unknown figures', () => {
  expect(withRow({ etcdKeys: 900 })).toMatch(/~30\.0 s +30\.0 s +60 +– +– +~900 /);
  expect(withRow({ etcdKeys: 900, isWorstCase: true })).toContain(' ≤900 ');
  expect(withRow({ load: 0.001 })).toMatch(/^<0\.01 s /m);
});

it('gives no advice for requests that were all refused', () => {
  expect(withRow({})).toContain('→ Use an informer in victim.');
  expect(withRow({ refused: 60 })).not.toContain('informer in victim');
});
