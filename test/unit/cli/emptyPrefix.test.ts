/** What `get` says if a prefix returns no rows. */
import { describe, expect, it, onTestFinished } from 'vitest';
import { runApp } from '#cli/app';
import { latin1, utf8 } from '#common/cluster/bytes';
import { systemClock } from '#common/time/clock';
import { liveHistoryNotes } from '#protocol/reports/history';
import { etcdRefusals, startFakeEtcd } from '#test/etcd/fakeEtcd';
import { longDialTimeout } from '#test/processes/longDialTimeout';
import { keptContext } from './support';

/** etcd holds /one and /team1, and refuses the keys below /one. Returns the notes. */
async function get(...args: string[]): Promise<string> {
  const header = { clusterId: 1n, memberId: 1n, revision: 9n, raftTerm: 1n };
  const stored = { value: utf8('v'), createRevision: 2n, modRevision: 2n, version: 1n, lease: 0n };
  const etcd = await startFakeEtcd({
    status: () => ({ header, version: '3.6.4' }),
    range: ({ key, rangeEnd }) => {
      const [start, end] = [latin1(key), latin1(rangeEnd)];
      if (start === '/one/') throw etcdRefusals.denied;
      const kvs = ['/one', '/team1']
        .filter((name) => name === start || (name > start && name < end))
        .map((name) => ({ ...stored, key: utf8(name) }));
      return { header, kvs, count: BigInt(kvs.length) };
    },
  });
  onTestFinished(() => etcd.stop());
  const env = { ...longDialTimeout, ETCDCTL_ENDPOINTS: etcd.endpoint };
  const { context, notes } = keptContext({ env, clock: systemClock });
  expect(await runApp(['get', ...args], context, '0')).toBe(0);
  return notes.join('\n');
}

describe('a prefix without rows', () => {
  it('does not say that nothing was found below a key if etcd refused that read', async () => {
    expect(await get('/one', '--contains=x')).toContain('no readable keys with this text found');
    expect(await get('/team1', '--contains=x')).toContain('no keys below /team1/ with this text');
  });

  it.each([
    ['/team', true],
    ['/team/', false],
    ['--prefix=/teams', false],
    ['/team1 --contains=x', false],
    ['/team --receipt=json', false],
    ['pods', false],
  ])('names --prefix for %s: %s', async (words, isNamed) => {
    expect((await get(...words.split(' '))).includes('slash, use --prefix')).toBe(isNamed);
  });

  it.each([
    ['--prefix=id\\xff', true],
    ['--prefix=id\ufffd', true],
    ['"id\\xff"', false],
  ])('says how to name a byte for %s: %s', async (word, isSaid) => {
    expect((await get(word)).includes('To name a byte')).toBe(isSaid);
  });
});

it('says that only root can save the history in a snapshot', () => {
  const cost = { bytes: 1, requests: 1, replayedRevisions: 1 };
  expect(liveHistoryNotes(cost)[0]).toContain("(with --user root, if etcd's authentication is on)");
});
