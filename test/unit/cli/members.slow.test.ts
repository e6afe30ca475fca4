/** What reports say about the members that a server lists. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { status } from '@grpc/grpc-js';
import { expect, it, onTestFinished, vi } from 'vitest';
import { connect } from '#engine/etcd/connect';
import { listMembers } from '#engine/sources/clusterMembers';
import { describeMixedStreams } from '#protocol/connections/members';
import { etcdRefusals, Refusal, startFakeEtcd, type Handlers } from '#test/etcd/fakeEtcd';
import { runCommand } from '#test/processes/inProcess';
import { tempFolder } from '#test/tempFolder';

const header = { clusterId: 9n, memberId: 1n, revision: 5n, raftTerm: 2n };

const advertising =
  (...urls: string[][]) =>
  () => ({
    members: urls.map((clientURLs, i) => ({
      ID: BigInt(i + 1),
      name: '',
      peerURLs: [],
      clientURLs,
      isLearner: false,
    })),
  });

async function serve(
  memberList: NonNullable<Handlers['memberList']>,
  errors: string[] = [],
  ids = {},
) {
  const etcd = await startFakeEtcd({
    status: () => ({
      header: { ...header, ...ids },
      version: '3.6.4',
      leader: 1n,
      dbSize: 1000n,
      dbSizeQuota: 2n ** 31n,
      errors,
    }),
    range: () => ({ header }),
    memberList,
  });
  onTestFinished(() => etcd.stop());
  const run = async (...words: string[]) => {
    const { stdout, stderr } = await runCommand([
      ...words,
      `--endpoints=${etcd.endpoint}`,
      '--dial-timeout=30s',
    ]);
    return `${stdout}${stderr}`;
  };
  return { etcd, run };
}

it('prints the addresses of the other members, and contacts none', async () => {
  const other = await serve(advertising());
  const url = `http://${other.etcd.endpoint}`;
  const { run } = await serve(advertising(['http://cp-1.invalid:2379'], [url]));
  for (const command of ['probe', 'usage', 'overview', 'doctor']) {
    const text = await run(command);
    expect(text).toContain('1 of 2 members read');
    expect(text).toContain(`--endpoints '${url},http://cp-1.invalid:2379'`);
  }
  expect(other.etcd.seen).toEqual([]);
});

it.each([
  ['is refused', () => Promise.reject(etcdRefusals.denied)],
  ['has one member', advertising(['http://a.invalid:2379'])],
])('says nothing about members if their list %s', async (_title, memberList) => {
  const { run } = await serve(memberList);
  expect(await run('probe')).not.toContain('members');
});

const proxies = () => ({
  members: advertising(['http://proxy.invalid:2379'])().members.map((one) => ({ ...one, ID: 0n })),
});

it('says that one member was read if the list has only a proxy', async () => {
  const { run } = await serve(proxies, ['memberID:1 alarm:NOSPACE']);
  for (const command of ['probe', 'usage', 'overview', 'doctor']) {
    const text = await run(command);
    expect(text).toContain('1 member read through a proxy');
    expect(text).not.toContain('proxy.invalid');
  }
  expect(await run('usage')).toContain('Through the proxy, this command reaches only one');
});

it('does not take a member that is newer than the list for one behind a proxy', async () => {
  const { run } = await serve(advertising([], [], []), [], { memberId: 9n });
  expect(await run('probe')).not.toContain('through a proxy');
});

it('does not call two kines different clusters', async () => {
  const kine = (revision: bigint) =>
    serve(advertising(), [], { clusterId: 0n, memberId: 0n, revision });
  const [other, { run }] = [await kine(3n), await kine(5n)];
  for (const command of ['probe', 'doctor', 'usage']) {
    expect(await run(command, `--endpoints=${other.etcd.endpoint}`)).not.toContain('different');
  }
});

it("doctor counts a proxy's member in the list of another endpoint", async () => {
  const proxy = await serve(proxies, [], { memberId: 2n });
  const { run } = await serve(advertising([], [], []));
  expect(await run('doctor', `--endpoints=${proxy.etcd.endpoint}`)).toContain(
    '2 of 3 members read',
  );
});

it('leaves a learner out of the count and of the advised endpoints', async () => {
  const listed = advertising(...['a', 'b', 'c'].map((name) => [`http://${name}.invalid:2379`]));
  const { run } = await serve(() => ({
    members: listed().members.map((each) => ({ ...each, isLearner: each.ID === 3n })),
  }));
  for (const command of ['probe', 'usage', 'doctor']) {
    const text = await run(command);
    expect(text).toContain('1 of 2 members read');
    expect(text).not.toContain('c.invalid');
  }
});

it.each([
  [{ clusterId: 7n, memberId: 2n }, true],
  [{ revision: 3n }, true],
  [{ memberId: 2n, revision: 3n }, false],
  [{ clusterId: 0n, memberId: 2n }, false],
  [{}, false],
])('finds out whether a second endpoint is of another cluster (%#)', async (ids, isSplit) => {
  const list = advertising([], [], []);
  const [other, { run }] = [await serve(list, [], ids), await serve(list)];
  const second = `--endpoints=${other.etcd.endpoint}`;
  for (const words of ['probe', 'usage', 'usage -o csv', 'overview', 'resources --storage --yes']) {
    const text = await run(...words.split(' '), second);
    expect(text.includes('belong to different clusters'), words).toBe(isSplit);
    expect(text.includes('of 3 members') && isSplit, words).toBe(false);
  }
});

it('names different clusters first, and prints no command that could reach the wrong one', async () => {
  const full = ['memberID:1 alarm:NOSPACE'];
  const other = await serve(advertising([]), [], { clusterId: 0xbeefn, memberId: 2n });
  const { run } = await serve(advertising([]), full);
  const second = `--endpoints=${other.etcd.endpoint}`;
  expect(await run('doctor', second)).toMatch(/^The endpoints belong to different .* to beef; /);
  const usage = await run('usage', second);
  expect(usage).toMatch(/^✕ the endpoints belong to different clusters/);
  expect(usage).not.toContain('etcdctl');
  expect(usage).not.toContain('--root');
  expect(await run('overview', '--anonymize', second)).not.toMatch(/beef|127\.0\.0\.1/);
});

it('doctor fails for different clusters, and counts no members across them', async () => {
  const other = await serve(advertising([], [], []), [], { clusterId: 7n, memberId: 2n });
  const { etcd } = await serve(advertising([], [], []));
  const endpoints = `--endpoints=${etcd.endpoint},${other.etcd.endpoint}`;
  const { code, stdout, stderr } = await runCommand(['doctor', endpoints, '--dial-timeout=30s']);
  expect(code).toBe(1);
  expect(stdout + stderr).not.toContain('3 members');
});

it('names the member that raised an alarm', async () => {
  const { etcd, run } = await serve(advertising([], []), ['memberID:1 alarm:CORRUPT']);
  for (const words of ['usage', 'usage -o csv', 'usage -o json', 'overview']) {
    expect(await run(...words.split(' '))).toContain(
      `alarm CORRUPT on member 1 (${etcd.endpoint})`,
    );
  }
});

it.each(['probe', 'doctor'])('%s goes on if the member list never arrives', async (command) => {
  const { run } = await serve(() => new Promise(() => undefined));
  expect(await run(command, '--command-timeout=0')).toContain('3.6.4');
});

it('does not take a missing member list for a sign that etcd hangs', async () => {
  const etcd = await startFakeEtcd({ memberList: () => new Promise(() => undefined) });
  onTestFinished(() => etcd.stop());
  const reader = connect({ endpoints: [etcd.endpoint], connectTimeoutMs: 30_000 });
  onTestFinished(() => reader.close());
  const waiting = vi.fn(() => () => undefined);
  reader.observe?.({
    waiting,
    closed: vi.fn(),
    answered: vi.fn(),
    failed: vi.fn(),
    beforeCall: () => undefined,
  });

  expect(await listMembers(reader, new AbortController().signal, 100)).toEqual([]);
  expect(waiting).not.toHaveBeenCalled();

  // Without a limit of its own, the call could wait for a dead link.
  await reader.members({ signal: AbortSignal.timeout(100) }).catch(() => undefined);
  expect(waiting).toHaveBeenCalledOnce();
});

it('doctor counts a learner neither as read nor as silent', async () => {
  const refusal = new Refusal(status.UNAVAILABLE, 'etcdserver: rpc not supported for learner');
  const learner = await startFakeEtcd({
    status: () => ({ header: { ...header, memberId: 3n }, version: '3.6.4', isLearner: true }),
    range: () => Promise.reject(refusal),
    memberList: () => Promise.reject(refusal),
  });
  onTestFinished(() => learner.stop());
  const { run } = await serve(advertising(['http://a.invalid:2379'], ['http://b.invalid:2379']));
  const text = await run('doctor', `--endpoints=${learner.endpoint}`);
  expect(text).toContain('1 of 2 members read');
  expect(text).toContain('to read all 2 members');
});

it.each([
  ['has not started', []],
  ['advertises the same address', ['http://a.invalid:2379']],
  ['advertises another scheme', ['https://b.invalid:2379']],
  ['advertises more than an address', ['http://b.invalid:2379 --insecure-skip-tls-verify']],
])('suggests no endpoints if a member %s', async (_title, urls) => {
  const { run } = await serve(advertising(['http://a.invalid:2379'], urls));
  const text = await run('probe');
  expect(text).toContain('1 of 2 members read');
  expect(text).not.toContain('--endpoints');
});

it('keeps no http address for a user of TLS', async () => {
  const reader = connect({ endpoints: ['https://a.invalid'] });
  onTestFinished(() => reader.close());
  const clientUrls = ['http://a.invalid:2379', 'https://a.invalid:2380'];
  reader.members = () => Promise.resolve([{ id: 1n, name: 'a', clientUrls }]);
  const [member] = await listMembers(reader, new AbortController().signal);
  expect(member?.clientUrls).toEqual(['https://a.invalid:2380']);
});

it('names a missing leader and the unread members in the first lines', async () => {
  const { run } = await serve(advertising([], []), ['etcdserver: no leader']);
  expect(await run('probe')).toMatch(/^ENDPOINT .*\n.* 3\.6\.4 .* no leader\n/);
  for (const command of ['usage', 'overview']) {
    expect(await run(command)).toMatch(/^✕ no leader .* \? 1 of 2 members read\n/);
  }
});

it('does not ask kine for its members', async () => {
  const kineHeader = { ...header, clusterId: 0n, memberId: 0n };
  const etcd = await startFakeEtcd({
    status: () => ({ header: kineHeader }),
    memberList: advertising([], []),
  });
  onTestFinished(() => etcd.stop());
  const reader = connect({ endpoints: [etcd.endpoint], connectTimeoutMs: 30_000 });
  onTestFinished(() => reader.close());

  await reader.status(etcd.endpoint);
  expect(await listMembers(reader, new AbortController().signal)).toEqual([]);
});

it("shows any error of a member's status in every format, unless it anonymizes", async () => {
  const { run } = await serve(advertising([]), ['disk of cp-1 is failing']);
  for (const words of ['usage', 'usage -o csv', 'usage -o json', 'overview', 'overview -o json']) {
    expect(await run(...words.split(' '))).toContain('disk of cp-1 is failing');
  }
  const hidden = await run('overview', '--anonymize');
  expect(hidden).toContain('reports an error');
  expect(hidden).not.toMatch(/cp-1|127\.0\.0\.1/);
});

it.each([
  [['3.5.21', '3.6.4'], false],
  [['3.7.0', '3.8.1'], false],
  [['3.7.0', ''], false],
  [['3.6.4', '3.7.0-rc.0'], true],
])('finds out whether RangeStream depends on the member with %j', (versions, isMixed) => {
  const members = versions.map((version) => ({ endpoint: version, version }));
  expect(describeMixedStreams(members) !== undefined).toBe(isMixed);
});

it('calls a snapshot intact only if its checksum matches', async () => {
  const whole = readFileSync('samples/shop.db');
  const folder = tempFolder();
  const firstLines = async (name: string, bytes: Buffer): Promise<string> => {
    writeFileSync(join(folder, name), bytes);
    const { stdout } = await runCommand(['usage', '--snapshot', join(folder, name)]);
    return stdout.split('\n').slice(0, 2).join('\n');
  };
  const data = whole.subarray(0, -32);

  expect(await firstLines('whole.db', whole)).toContain('✓ snapshot intact');
  expect(await firstLines('cut.db', whole.subarray(0, -5))).toContain('restore will refuse');
  expect(await firstLines('data.db', data)).not.toMatch(/intact|refuse/);
  expect(await firstLines('wrong.db', Buffer.concat([data, Buffer.alloc(32)]))).not.toContain(
    'intact',
  );
});
