import { expect, it } from 'vitest';
import { asSentence } from '#common/text/sentences';
import type { ServerUsage } from '#engine/scrape/storage/serverUsage';
import { MIXED_REVISIONS, type EtcdUsage } from '#protocol/reports/etcdUsage';
import { judgeEtcd, type EtcdVerdict } from '#diagnosis/usage/etcdVerdict';
import { judgeMembers } from '#diagnosis/usage/memberVerdict';
import { judgeServer } from '#diagnosis/usage/serverVerdict';
import { etcdUsage, resourceUsage } from '#test/reports/etcdUsage';
import { expectShortCards } from '../shortCards';

/** Through a context, a size near the default quota is only a note. */
const QUOTA = 8 * 1024 ** 3;

/** The history of one ConfigMap takes 90 % of the file. */
function throughEtcd(sizeBytes: number, rest: Partial<EtcdUsage> = {}, isDeleted = false) {
  const bytes = 0.9 * sizeBytes;
  const object = { resource: 'configmaps', namespace: 'ops', name: 'state', isOutside: false };
  const history = { writes: 3000, bytes, isDeleted, writer: 'operator' };
  const file = { sizeBytes, inUseBytes: sizeBytes, quotaBytes: QUOTA, oldBytes: undefined };
  return judgeEtcd(
    etcdUsage([resourceUsage('configmaps', 0.1 * sizeBytes, ['ops'], bytes)], {
      databases: [{ endpoint: 'etcd-0', ...file }],
      mostRewritten: [{ ...object, ...history, key: '/k' }],
      ...rest,
    }),
  );
}

const reported = (sizeBytes: number): ServerUsage => ({
  rows: [{ resource: 'configmaps', keys: 200, bytes: 0.1 * sizeBytes }],
  hasAllResources: true,
  hasMetrics: true,
  databases: [{ name: 'etcd-0', sizeBytes }],
  writes: [],
  failedWrites: 0,
  countsClientWrites: false,
  servers: 1,
  seconds: 600,
  scrapedAt: 0,
});

it.each([
  [0.02, 'note', 'healthy'],
  [0.85, 'warning', 'trouble'],
  [1, 'error', 'trouble'],
])('rates a database at %d of its quota as %s through etcd and a context', (share, ...rating) => {
  const verdicts = [throughEtcd(share * QUOTA), judgeServer(reported(share * QUOTA))];
  for (const { findings, status } of verdicts) {
    expect([findings[0]?.severity, status]).toEqual(rating);
    expectShortCards(findings);
  }
});

it.each([4e9, 20e9])(
  'gives no all-clear to a file of %d bytes whose limit is unknown',
  (sizeBytes) => {
    const file = { endpoint: 'etcd-0', sizeBytes, inUseBytes: sizeBytes, oldBytes: undefined };
    const verdicts = [
      throughEtcd(sizeBytes, { databases: [{ ...file, quotaBytes: undefined }] }),
      throughEtcd(sizeBytes, { databases: [] }),
      judgeServer(reported(sizeBytes)),
      judgeServer({ ...reported(sizeBytes), databases: [] }),
    ];
    expect(verdicts.map(({ status }) => status)).toEqual(verdicts.map(() => 'unknown'));
  },
);

it('names what fills a full etcd in the first card, but not as the cause of a leftover alarm', () => {
  const titles = (share: number): string[][] =>
    throughEtcd(share * QUOTA, { alarms: [{ alarm: 'NOSPACE', memberId: 'a1' }] }).findings.map(
      ({ severity, title }) => [severity, title],
    );
  const cause = 'operator keeps rewriting ConfigMap ops/state';
  expect(titles(1)).toEqual([['error', `etcd is full: ${cause}`]]);
  expect(titles(0.02)).toEqual([
    ['error', expect.stringMatching(/^etcd refuses writes, although/)],
    ['note', cause],
  ]);
});

it.each([
  [{}, /^No keys are stored here/],
  [{ silent: ['b:1'] }, /^A member's size or alarms could not be read, and no keys/],
  [{ lacksAlarms: true }, /^A member's size or alarms could not be read, and no keys/],
  [{ isOutsideUnread: true }, /^The keys outside the storage root could not be read, and no keys/],
])('leads with any read that failed: %j', (rest, lead) => {
  expect(judgeEtcd(etcdUsage([], rest)).sentences[0]).toMatch(lead);
});

it('keeps the blind spots in a verdict whose only finding is a missing leader', () => {
  const memberErrors = [{ endpoint: 'etcd-0', kind: 'noLeader', error: '' } as const];
  const { status, findings, sentences } = judgeEtcd(etcdUsage([], { memberErrors, isMixed: true }));
  expect(status).toBe('trouble');
  expect(findings).toHaveLength(1);
  expect(sentences.at(-1)).toBe(asSentence(MIXED_REVISIONS));
});

const SMALL = 99e6;
const smallFile = { endpoint: 'a', sizeBytes: SMALL, inUseBytes: SMALL, oldBytes: undefined };
const unread = { id: 'b', endpoint: undefined, clientUrl: 'http://b:1', isLeader: false };
const commandsOf = ({ remedies }: EtcdVerdict): string =>
  remedies.flatMap(({ commands = [] }) => commands).join('\n');

it('keeps the finding and the other advice for a small and healthy database, but no repair', () => {
  const verdict = throughEtcd(SMALL);
  expect(verdict.findings[0]?.nextStep).toBe(
    'Find what makes operator keep writing, and fix that.',
  );
  expect(verdict.remedies).toEqual([
    { text: expect.stringMatching(/^Find what .* fix that\.$/) as string, commands: [] },
    { text: expect.stringMatching(/^Compaction has never run/) as string, commands: [] },
  ]);
  expect(throughEtcd(SMALL, {}, true).findings[0]?.nextStep).toContain('need not free any space');
});

it.each<[string, number, Partial<EtcdUsage>]>([
  ['of 100 MB', 100e6, {}],
  ['near its quota', SMALL, { databases: [{ ...smallFile, quotaBytes: 110e6 }] }],
  ['with an alarm', SMALL, { alarms: [{ alarm: 'NOSPACE', memberId: 'a1' }] }],
  ['with an unread member', SMALL, { members: [unread] }],
  ['with a silent endpoint', SMALL, { silent: ['b:1'] }],
  ['whose alarms are unknown', SMALL, { lacksAlarms: true }],
  ['with an error', SMALL, { memberErrors: [{ endpoint: 'a', kind: 'other', error: 'disk' }] }],
  ['behind a proxy', SMALL, { members: [{ ...unread, endpoint: 'a', isUnlisted: true }] }],
  ['of unknown size', SMALL, { databases: [] }],
])('still repairs a database %s', (_, sizeBytes, rest) => {
  expect(commandsOf(throughEtcd(sizeBytes, rest))).toContain('defrag');
});

it('says to check the unread members first only if those that were read need no repair', () => {
  const { remedies, findings } = throughEtcd(SMALL, { members: [unread] }, true);
  expect(remedies[0]?.text).toContain('Check the others first');
  expect(remedies.at(-1)?.text).toContain('If a member is down, bring it back first');
  expect(findings[0]?.nextStep).toMatch(/^Check the other members first\. Check that compaction/);
  expectShortCards(findings);

  const alarms = [{ alarm: 'NOSPACE', memberId: 'a1' }];
  for (const verdict of [
    throughEtcd(SMALL, {}, true),
    throughEtcd(100e6, { members: [unread] }, true),
    throughEtcd(SMALL, { members: [unread], alarms }, true),
  ]) {
    expect(JSON.stringify(verdict)).not.toContain('Check the other');
  }
});

it('advises no defragmenting for the status of small members, unless one is missing', () => {
  const stepOf = (lacksFiles: boolean) => {
    const databases = [{ ...smallFile, inUseBytes: 1e6, quotaBytes: QUOTA }];
    const cluster = { databases, alarms: [], members: [], isKine: false, lacksLeader: false };
    const [finding] = judgeMembers({ ...cluster, lacksFiles }).findings;
    return JSON.stringify([finding?.nextStep, finding?.advice]);
  };
  expect(stepOf(false)).not.toContain('defrag');
  expect(stepOf(true)).toContain('defrag');
});

it("says to check the live etcd before a backup's repairs", () => {
  const full = throughEtcd(QUOTA, { isSnapshot: true }, true);
  expect(full.remedies[0]?.text).toContain('Check the live etcd first');
  expect(full.findings[0]?.nextStep).toMatch(/^Check the live etcd first\. Check that compaction/);
  expectShortCards(full.findings);
  const corrupt = throughEtcd(SMALL, {
    isSnapshot: true,
    alarms: [{ alarm: 'CORRUPT', memberId: '' }],
  });
  expect(corrupt.findings[0]).toMatchObject({
    nextStep: expect.stringMatching(/^Check the live/) as string,
    figures: [],
  });
  expectShortCards(corrupt.findings);
  expect(JSON.stringify(throughEtcd(QUOTA))).not.toContain('live etcd');
  expect(JSON.stringify(throughEtcd(SMALL, { isSnapshot: true }))).not.toContain('live etcd');
});

it.each([
  [1_540_000, false, 1],
  [1_048_576, false, 0],
  [2_000_000, false, 0],
  [1_540_000, true, 0],
])('warns of an object of %d bytes (kine: %s) %d times', (bytes, isKine, count) => {
  const object = { resource: 'surveys.example.com', namespace: 'a', name: 'b', isOutside: false };
  const rest = { largestObjects: [{ ...object, key: '/s', bytes }], isKine };
  for (const { findings, sentences } of [
    throughEtcd(SMALL, rest),
    judgeEtcd(etcdUsage([], rest)),
  ]) {
    expect(sentences.filter((each) => each.includes('limit for one write'))).toHaveLength(count);
    expect(findings[0]?.severity === 'warning').toBe(count > 0);
  }
});
