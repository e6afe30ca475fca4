/** With the endpoints of two clusters, no command and no editor answers from either. */
import { describe, expect, it, onTestFinished } from 'vitest';
import { diagnosedCoverage } from '#protocol/connections/connections';
import { disagreementText } from '#protocol/connections/members';
import { etcdRefusals, startFakeEtcd, type Handlers } from '#test/etcd/fakeEtcd';
import { deadEndpoint } from '#test/network/ports';
import { runCommand } from '#test/processes/inProcess';
import { refusalOf, useServer } from '#test/processes/lspClient';
import { waitFor } from '#test/waitFor';

const SPLIT = 'endpoints belong to different clusters';
const OWN = { clusterId: 9n, memberId: 1n, revision: 5n, raftTerm: 2n };
const server = useServer();

async function member(ids: Partial<typeof OWN> = {}, handlers: Handlers = {}) {
  const header = { ...OWN, ...ids };
  const etcd = await startFakeEtcd({
    status: () => ({ header, version: '3.6.4', leader: 1n }),
    range: () => ({ header }),
    ...handlers,
  });
  onTestFinished(() => etcd.stop());
  return { ...etcd, header };
}

const run = (words: string, ...members: { endpoint: string }[]) =>
  runCommand([...words.split(' '), ...members.map(({ endpoint }) => `--endpoints=${endpoint}`)]);

it.each(['get pods', 'history pods', 'resources', 'recover -n shop', 'lint --live', 'serve'])(
  '%s refuses them, and reads no key',
  async (words) => {
    const members = [await member(), await member({ clusterId: 7n, memberId: 2n })];
    const { code, stdout, stderr } = await run(words, ...members);
    expect([code, stdout, stderr]).toEqual([1, '', expect.stringContaining(SPLIT)]);
    expect(members.map(({ seen }) => seen.length)).toEqual([1, 1]);
  },
);

it('refuses two etcds that have the same IDs, but other revisions', async () => {
  const result = await run('get pods', await member(), await member({ revision: 8n }));
  expect(result).toMatchObject({ code: 1, stderr: expect.stringContaining(SPLIT) as unknown });
});

it('doctor fails for two etcds that have the same IDs, but other revisions', async () => {
  const { code, stdout } = await run('doctor', await member(), await member({ revision: 8n }));
  expect([code, stdout]).toEqual([1, expect.stringContaining(SPLIT)]);
});

it.each([
  ['probe', 1],
  ['doctor', 2],
])('%s does not poll two kines, since they have no raft log', async (words, count) => {
  const kine = () => member({ clusterId: 0n, memberId: 0n });
  const members = [await kine(), await kine()];
  await run(words, ...members);
  const statuses = members[1]!.seen.filter(({ method }) => method === 'status');
  expect(statuses).toHaveLength(count);
});

describe('members of one cluster', () => {
  const DIVERGED = 'members hold different data';
  const listed = [1n, 2n, 3n].map((ID) => ({
    ID,
    name: '',
    peerURLs: [],
    clientURLs: [],
    isLearner: false,
  }));
  const at = (memberId: bigint, revision: bigint, raftIndex = 20n) => {
    const header = { ...OWN, memberId, revision };
    const raft = { raftIndex, raftAppliedIndex: raftIndex };
    const errors = ['memberID:1 alarm:NOSPACE'].filter(() => revision === 3n);
    return member(header, {
      status: () => ({ header, version: '3.6.4', leader: 1n, dbSize: 1000n, errors, ...raft }),
      memberList: () => ({ members: listed }),
    });
  };

  it.each([
    ['probe', 1],
    ['doctor', 1],
    ['usage', 0],
    ['usage -o csv', 0],
    ['overview', 0],
  ])('are named by %s if their data differs', async (words, exitCode) => {
    const { code, stdout, stderr } = await run(words, await at(1n, 5n), await at(2n, 3n));
    expect([code, stdout + stderr]).toEqual([exitCode, expect.stringContaining(DIVERGED)]);
    expect(stdout).not.toContain('etcdctl');
  });

  it.each(['probe', 'doctor', 'usage'])('are counted by %s only in one cluster', async (words) => {
    const [first, second] = [await at(1n, 5n), await at(2n, 5n)];
    const other = await member(
      { clusterId: 7n, memberId: 2n },
      { memberList: () => ({ members: listed }) },
    );
    expect((await run(words, first, second)).stdout).toContain('2 of 3 members');
    expect((await run(words, first, other)).stdout).not.toContain('of 3 members');
  });

  it('keep their revisions, but not their addresses, in an anonymized report', async () => {
    const { stdout } = await run('overview --anonymize', await at(1n, 5n), await at(2n, 4n));
    expect(stdout).toMatch(/index 20, the revision is 5 on\s+address-1/);
    expect(stdout).not.toContain('127.0.0.1');
  });

  it('are named in the editor, with the members that were not read', async () => {
    const endpoints = [(await at(1n, 5n)).endpoint, (await at(2n, 4n)).endpoint];
    const client = await server.start();
    const found = await client.request('etcdList/diagnose', {
      connection: { name: 'lab', endpoints },
    });
    expect(diagnosedCoverage(found)).toMatchObject({ read: 2, total: 3 });
    expect(disagreementText(found.at(-1)?.comparison)).toContain(
      `index 20, the revision is 5 on ${endpoints[0]}, 4 on ${endpoints[1]}`,
    );
  });

  it.each<[string, () => Promise<{ endpoint: string }>]>([
    ['agrees', () => at(2n, 5n)],
    ['lags', () => at(2n, 4n, 19n)],
    ['is down', async () => ({ endpoint: await deadEndpoint() })],
  ])('are not named by doctor if the second %s', async (_title, second) => {
    expect((await run('doctor', await at(1n, 5n), await second())).stdout).not.toContain(
      'different',
    );
  });
});

it('probe prints both, and fails', async () => {
  const other = await member({ clusterId: 7n, memberId: 2n });
  const { code, stdout, stderr } = await run('probe', await member(), other);
  expect([code, stdout.includes(other.endpoint), stderr.includes(SPLIT)]).toEqual([1, true, true]);
});

it.each<[string, () => Promise<{ endpoint: string }>]>([
  ['lags', () => member({ memberId: 2n, revision: 3n })],
  ['has no IDs', () => member({ clusterId: 0n, memberId: 0n, revision: 3n })],
  ['denies its status', () => member({}, { status: () => Promise.reject(etcdRefusals.denied) })],
  ['is down', async () => ({ endpoint: await deadEndpoint() })],
  ['is silent', () => member({}, { status: () => new Promise(() => undefined) })],
])('lists if the second endpoint %s', async (_title, second) => {
  expect((await run('resources', await member(), await second())).code).toBe(0);
});

it('lists if both have no IDs', async () => {
  const unknown = (revision: bigint) => member({ clusterId: 0n, memberId: 0n, revision });
  expect((await run('resources', await unknown(3n), await unknown(5n))).code).toBe(0);
});

it('lists if two endpoints lead to one busy member, and the second answers first', async () => {
  let revision = 5n;
  const status = () => ({ header: { ...OWN, revision: revision++ }, version: '3.6.4' });
  const afterOther = async () => {
    await waitFor(() => revision > 5n);
    return status();
  };
  const members = [await member({}, { status: afterOther }), await member({}, { status })];
  expect((await run('resources', ...members)).code).toBe(0);
});

const connectionTo = (...members: { endpoint: string }[]) => ({
  connection: { name: 'prod', endpoints: members.map(({ endpoint }) => endpoint) },
});

it('the editor does not connect to them', async () => {
  const client = await server.start();
  const params = connectionTo(await member(), await member({ clusterId: 7n, memberId: 2n }));
  const { failure } = await refusalOf(client.request('etcdList/connect', params));
  expect(failure.sentence).toContain(SPLIT);
});

it('the editor disconnects once a member has formed its own cluster', async () => {
  const client = await server.start();
  const other = await member({ memberId: 2n });
  await client.request('etcdList/connect', connectionTo(await member(), other));
  other.header.clusterId = 7n;
  expect(await client.request('etcdList/probe', null)).toMatchObject({
    state: 'disconnected',
    failure: { sentence: expect.stringContaining(SPLIT) as unknown },
  });
});
