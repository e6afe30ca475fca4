/** The rises, times and rates that `audit` gives for slowness agree with the log. */
import { describe, expect, it } from 'vitest';
import { atRest, auditHabits, START, type Habit } from './traffic';

const END = 600;
const SHOP = '/api/v1/namespaces/shop';
const [FROM, TO] = [302, 342];

const reportOn = async (...habits: Habit[]) => (await auditHabits(habits)).report;
const slowOr = (usualMs: number) => (at: number) => (at >= FROM && at < TO ? 3000 : usualMs);
const writes: Habit = {
  program: 'wren',
  request: `patch ${SHOP}/secrets/token-#`,
  copies: 600,
  to: END,
  every: 1,
  ms: slowOr(15),
  more: { user: 'wren', address: '10.0.0.9' },
};

describe('a client that starts during the log', () => {
  const reportFrom = (from: number) => reportOn(...atRest(END, 30), { ...writes, from });

  it('has not risen with an incident that its steady rate spans', async () => {
    const { findings, episodes } = await reportFrom(FROM - 45);
    expect(findings).toMatchObject([{ kind: 'webhook', changes: [] }]);
    expect(JSON.stringify([findings, episodes])).not.toMatch(/meanwhile|Rose/);
    const rates = findings[0]?.trace?.requests[0]?.rates;
    expect(rates?.before).toBeCloseTo(1, 2);
    expect(rates?.during).toBeCloseTo(1, 2);
  });

  it('is named with the time of its rise if the incident began with it', async () => {
    const [finding] = (await reportFrom(FROM - 2)).findings;
    expect(finding?.evidence).toContain(
      'Rose at 10:05:00 UTC: wren, patch secrets, 1 a second (none before).',
    );
  });
});

it('shows neither a rise nor its absence in a log of only slow requests', async () => {
  const traced = { ...writes, ms: 3000, more: { slowLog: 'trace' as const } };
  const { findings, episodes } = await reportOn(
    { ...traced, program: 'heron', request: `get ${SHOP}/pods/web`, to: 1 },
    { ...traced, request: `get ${SHOP}/pods/web-#`, from: FROM, to: TO },
  );
  expect(findings).toMatchObject([{ severity: 'error', changes: [] }]);
  expect(JSON.stringify([findings, episodes])).not.toMatch(/\/min|rose|"during"/i);
});

it('names the last change of configuration on the card and in the timeline', async () => {
  const create = (path: string, from: number): Habit => {
    return { program: 'flux', request: `create /apis/${path}`, from, to: from + 1, every: 1 };
  };
  const { findings, episodes } = await reportOn(
    ...atRest(END, 30),
    writes,
    create('rbac.authorization.k8s.io/v1/clusterrolebindings/readers', FROM - 50),
    create('admissionregistration.k8s.io/v1/mutatingwebhookconfigurations/sealer', FROM - 20),
  );
  const changed = 'MutatingWebhookConfiguration sealer';
  expect(findings[0]?.figures).toContain(`just before, flux created ${changed}`);
  expect(episodes[0]?.cause).toContain(`after a change of ${changed}`);
});

it('compares slow requests with their own usual time', async () => {
  const [finding] = (await reportOn(...atRest(END, 30), writes)).findings;
  expect(finding?.figures).toContain('usually 15 ms');
  expect(finding?.summary).toContain('times as long as usual');
});

it('ends a freeze no later than its last slow answer', async () => {
  const frozen = (at: number): number => (at >= 320 && at < TO ? 1000 * (TO - at) : 4);
  const { episodes } = await reportOn(...atRest(END, 30, frozen), { ...writes, ms: frozen });
  expect(episodes[0]?.until).toBeCloseTo(START + 1000 * TO, -1);
});
