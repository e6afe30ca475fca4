/** The cards, the health and the audit IDs of the recorded incidents. */
import { readdirSync, readFileSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { describe, expect, it } from 'vitest';
import type { AuditReport } from '#protocol/reports/audit';
import { MAX_FIGURES, MAX_TITLE_WORDS } from '#protocol/wording/cardText';
import { fitTitle } from '#diagnosis/audit/findings/cardWords';
import { runCommand } from '#test/processes/inProcess';
import { recordedLog } from '../../../incidents/recording';

const NAMES = readdirSync(dirname(recordedLog({ name: 'idle' }))).map((file) =>
  basename(file, '.log.gz'),
);

async function audit(name: string, ...flags: string[]): Promise<AuditReport> {
  const { stdout } = await runCommand(['audit', recordedLog({ name }), '-o', 'json', ...flags]);
  return JSON.parse(stdout) as AuditReport;
}

interface Event {
  readonly auditID: string;
  readonly userAgent: string;
  readonly verb: string;
  readonly requestReceivedTimestamp: string;
}

describe('the cards of an audit', () => {
  it.each(NAMES)('are whole and short for %s', async (name) => {
    const { findings, health } = await audit(name);
    expect(health.length).toBeGreaterThanOrEqual(3);
    for (const { title, figures, when, nextStep } of findings) {
      expect(title.split(' ').length).toBeLessThanOrEqual(MAX_TITLE_WORDS);
      expect(figures.length).toBeLessThanOrEqual(MAX_FIGURES);
      expect([title, when, nextStep, ...figures]).not.toContain('');
      expect([title, when, ...figures].join()).not.toMatch(/NaN|undefined|Infinity/);
    }
  });

  it('shorten a long name, and leave out details that do not fit', () => {
    const name = 'a b c d e f g h i j k l m n';
    expect(fitTitle(name, 'lists all Pods', 'every 5 s')).toBe(
      'a b c d e f g h i j k… lists all Pods',
    );
    expect(fitTitle('hog', 'lists all Pods', '', 'every 5 s')).toBe('hog lists all Pods every 5 s');
  });

  it.each([
    ['idle', ['healthy', 'healthy', 'healthy']],
    ['full-etcd', ['healthy', 'trouble', 'healthy']],
    ['starved-server', ['trouble', 'healthy', 'healthy']],
  ])('follow the speed, the failures and the throttling of %s', async (name, statuses) => {
    expect((await audit(name)).health.map(({ status }) => status)).toEqual(statuses);
  });

  it("give audit IDs of the culprit's own requests in its episode", async () => {
    const [finding] = (await audit('full-lists')).findings;
    const events = gunzipSync(readFileSync(recordedLog({ name: 'full-lists' })))
      .toString()
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line) as Event);
    expect(finding!.auditIDs).toHaveLength(3);
    for (const id of finding!.auditIDs) {
      const event = events.find(({ auditID }) => auditID === id)!;
      expect(event.userAgent).toContain(finding!.program);
      expect(event.verb).toBe('list');
      const at = Date.parse(event.requestReceivedTimestamp);
      expect(at).toBeGreaterThanOrEqual(new Date(finding!.since!).getTime());
      expect(at).toBeLessThanOrEqual(new Date(finding!.until!).getTime());
    }
    const { stdout } = await runCommand([
      'audit',
      recordedLog({ name: 'full-lists' }),
      '--verbose',
    ]);
    expect(stdout).toContain(`Audit IDs: ${finding!.auditIDs[0]}`);
  });

  it('leave the victims of a shown client to --verbose', async () => {
    const victims = (await audit('crowded-level')).findings.filter(({ causedBy }) => causedBy);
    const print = async (...flags: string[]) =>
      (await runCommand(['audit', recordedLog({ name: 'crowded-level' }), ...flags])).stdout;
    expect(victims[0]?.causedBy).toBe('report-builder');
    expect(await print()).toContain('19 requests from checkout got 429');
    expect(await print()).not.toContain(victims[0]!.title);
    expect(await print('--verbose')).toContain(victims[0]!.title);
  });

  it('name the accounts of a crowded priority level, although most other requests are theirs too', async () => {
    expect((await audit('crowded-level')).findings[0]?.contrast?.text).toBe(
      '97 of 217 requests from the group system:serviceaccounts:tools were throttled, compared with 0 of 34 other requests',
    );
  });

  it('have no audit IDs with --anonymize', async () => {
    const { findings } = await audit('full-lists', '--anonymize');
    expect(findings.map(({ auditIDs }) => auditIDs)).toEqual([[]]);
  });
});
