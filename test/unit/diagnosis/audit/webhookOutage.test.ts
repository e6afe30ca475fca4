/** The API server's own log has a webhook's error in one line, and the request's status in another. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import type { AuditReport } from '#protocol/reports/audit';
import { runCommand } from '#test/processes/inProcess';
import { tempFolder } from '#test/tempFolder';

const WEBHOOK = 'defaults.example.com';

/** Five minutes of one request a second. In the third, they get 500 and the webhook is down. */
async function auditOutage(
  policy: string,
  verb: string,
  error = 'connection refused',
): Promise<AuditReport> {
  const lines = Array.from({ length: 300 }, (_, second) => {
    const time = new Date(second * 1000).toISOString().slice(14, 19);
    const header = `0304 08:${time}.000000       1`;
    const isDown = second >= 120 && second < 180;
    const request = `I${header} httplog.go:134] "HTTP" verb="${verb}" URI="/api/v1/namespaces/shop/secrets/s${second}" latency="5ms" userAgent="wren/1.0" audit-ID="id-${second}" srcIP="10.0.0.7:4000" resp=${isDown ? 500 : 200}`;
    const line = `W${header} dispatcher.go:225] Failed calling webhook, failing ${policy} ${WEBHOOK}: failed calling webhook "${WEBHOOK}": ${error}`;
    return isDown ? `${line}\n${request}` : request;
  });
  const folder = tempFolder();
  const file = join(folder, 'apiserver.log');
  writeFileSync(file, lines.join('\n'));
  return JSON.parse((await runCommand(['audit', file, '-o', 'json'])).stdout) as AuditReport;
}

it('joins a webhook that fails closed with the writes that get 500', async () => {
  const { findings, episodes } = await auditOutage('closed', 'PATCH');
  expect(episodes).toHaveLength(1);
  expect(findings).toMatchObject([{ program: WEBHOOK, basis: 'stated', severity: 'error' }]);
  expect(findings[0]?.figures).toContain('60 writes of Secrets failed');
});

it.each([
  ['open', 'PATCH'],
  ['closed', 'GET'],
])('does not blame a webhook that fails %s for a %s that gets 500', async (policy, verb) => {
  const { findings } = await auditOutage(policy, verb);
  expect(findings).toHaveLength(2);
  const webhook = findings.find(({ program }) => program === WEBHOOK);
  expect(webhook?.figures).toEqual(['60 lines of the log say so']);
});

it.each([
  ['connection refused', 'burst'],
  ['context deadline exceeded', 'incident'],
])('lists a webhook that fails open with "%s" as %s', async (error, kind) => {
  const { episodes } = await auditOutage('open', 'GET', error);
  expect(episodes.find(({ cause }) => cause.includes(WEBHOOK))?.kind).toBe(kind);
});
