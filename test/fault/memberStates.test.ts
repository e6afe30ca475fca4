/**
 * Three real members in seven states, and an election. The terminal and VS Code must agree with
 * `etcdctl endpoint status`. `MEMBERS_LOG=FILE` records the first line of each answer, and its time.
 */
import { appendFileSync, readFileSync } from 'node:fs';
import { describe, expect, it, onTestFinished } from 'vitest';
import { connectionNodes } from '#client/explorer/nodes';
import { statusView } from '#client/status/statusText';
import { shareText } from '#common/text/figures';
import { bytesText } from '#common/text/numbers';
import { connect } from '#engine/etcd/connect';
import { etcdMissing, type EtcdVersion, type RunningEtcd } from '#test/etcd/etcdServer';
import { findProgram } from '#test/processes/findProgram';
import { runCommand } from '#test/processes/inProcess';
import { list, useServer, type Client } from '#test/processes/lspClient';
import { requireOrSkip } from '#test/requireOrSkip';
import { waitFor } from '#test/waitFor';
import {
  QUOTA_BYTES,
  startThreeMembers,
  type EtcdctlStatus,
  type ThreeMembers,
} from './threeMembers';

const isMissing =
  etcdMissing('3.6') ||
  etcdMissing('3.7') ||
  requireOrSkip('etcdctl', findProgram('etcdctl'), 'install etcd-client');

const server = useServer();
const KEY = '/registry/things/a';
const GET = ['get', '--prefix', KEY];

function record(question: string, answer: string, startedAt: number): void {
  const file = process.env['MEMBERS_LOG'];
  if (file === undefined) return;
  const ms = Math.round(performance.now() - startedAt);
  const test = expect.getState().currentTestName;
  appendFileSync(file, `${JSON.stringify({ test, question, ms, answer })}\n`);
}

/** Starts a cluster with one key, and names its members by their roles. */
async function start(versions: EtcdVersion[], electionMs?: number) {
  const cluster = await startThreeMembers(versions, electionMs);
  const first = cluster.members[0]!;
  await waitFor(() => first.writer.put(KEY, '1'));
  const { endpoint } = await waitFor(async () => {
    const statuses = await cluster.status(first, '--cluster');
    return statuses.length === 3 ? statuses.find(({ role }) => role === 'leader') : undefined;
  });
  const leader = cluster.members.find((member) => member.endpoint === endpoint)!;
  const [own, other] = cluster.members.filter((member) => member !== leader);
  return { cluster, leader, own: own!, other: other! };
}

/** Runs a command with the manifest of the first member's node. Several members become `--endpoints`. */
async function terminal(cluster: ThreeMembers, asked: RunningEtcd[], ...words: string[]) {
  const endpoints =
    asked.length > 1 ? [`--endpoints=${asked.map(({ url }) => url).join(',')}`] : [];
  // The default of two seconds is too short on a busy machine.
  const flags = [`--from-manifest=${cluster.manifestOf(asked[0]!)}`, '--dial-timeout=30s'];
  const startedAt = performance.now();
  const { code, stdout, stderr } = await runCommand([...words, ...flags, ...endpoints]);
  record(`${words.join(' ')} (${asked.length})`, stdout || stderr, startedAt);
  return { code, stdout, stderr, text: `${stdout}${stderr}`.replace(/\s+/g, ' ') };
}

async function editor({ tls }: ThreeMembers, asked: RunningEtcd[]): Promise<Client> {
  const client = await server.start();
  const connection = { name: 'prod', endpoints: asked.map(({ url }) => url), tls };
  const startedAt = performance.now();
  await client.request('etcdList/connect', { connection });
  await waitFor(() => !shown(client).statusBar.includes('checking'));
  const { statusBar, sideBar } = shown(client);
  record(`VS Code (${asked.length})`, `${statusBar} | ${sideBar}`, startedAt);
  return client;
}

/** What the status bar and the side bar make of the language server's latest status. */
function shown(client: Client) {
  const status = client.statuses.at(-1)!;
  const { text, tooltip } = statusView({ status, trusted: true, serverGone: false });
  const row = connectionNodes([], status).find(({ state }) => state === 'open');
  return {
    statusBar: text,
    tooltip: tooltip.replaceAll('\\', '').replaceAll('&#58;', ':'),
    sideBar: row?.description,
    hasWarning: row?.hasWarning === true,
  };
}

const listInEditor = (client: Client) => list(client, { resource: '/registry/things/' });

const lacksLeader = (cluster: ThreeMembers, member: RunningEtcd) =>
  waitFor(async () => (await cluster.status(member))[0]?.role === 'no leader');

/** Compares `probe` on all members with etcdctl's rows. They are read in turn, so an election between them means another try. */
async function expectProbeLikeEtcdctl(
  cluster: ThreeMembers,
  askEtcdctl: () => Promise<EtcdctlStatus[]>,
): Promise<EtcdctlStatus[]> {
  let statuses: EtcdctlStatus[] = [];
  const differences = async (): Promise<string[]> => {
    statuses = await askEtcdctl();
    const { stdout } = await terminal(cluster, cluster.members, 'probe');
    return cluster.members.flatMap(({ endpoint }) => {
      const row = stdout.split('\n').find((line) => line.startsWith(`${endpoint} `)) ?? '';
      const [, version, , size, , role] = row.split(/ {2,}/);
      const status = statuses.find((each) => each.endpoint === endpoint);
      const wanted = status
        ? `${status.version} ${bytesText(status.sizeBytes)} ${status.role}`
        : '- - no answer';
      const lacksError = status?.errors.some(
        (text) => !stdout.includes(`${endpoint} reports: ${text}`),
      );
      return `${version} ${size} ${role}` === wanted && !lacksError ? [] : `${row}, not ${wanted}`;
    });
  };
  await expect.poll(differences).toEqual([]);
  return statuses;
}

describe.skipIf(isMissing)('three members', () => {
  it('with one stopped, say how many were read', async () => {
    const { cluster, leader, own, other } = await start(['3.6', '3.6', '3.6']);
    await other.kill();
    const statuses = await expectProbeLikeEtcdctl(cluster, () => cluster.status(own, '--cluster'));
    expect(statuses).toHaveLength(2);

    const urls = cluster.members
      .map(({ url }) => url)
      .sort()
      .join(',');
    for (const command of ['usage', 'overview', 'probe', 'doctor']) {
      const one = await terminal(cluster, [own], command);
      expect(one.code).toBe(0);
      expect(one.stdout).toContain('1 of 3 members read');
      expect(one.stderr).toContain(`--endpoints '${urls}'`);
      const all = await terminal(cluster, [other, own, leader], command);
      expect(all.stdout).toContain('2 of 3 members read');
      expect(all.stderr).not.toContain('to read all');
    }
    expect((await terminal(cluster, [other, own], ...GET)).stdout).toContain(KEY);

    const hidden = await terminal(cluster, [own], 'overview', '--anonymize');
    expect(hidden.text).toContain('1 of 3 members read');
    expect(hidden.text).not.toContain('127.0.0.1');

    const one = shown(await editor(cluster, [own]));
    expect(one.sideBar).toBe(`etcd ${statuses[0]?.version} · 1 of 3 members read`);
    expect(one.tooltip).toContain(`1 of 3 members read. To read all, use the endpoints ${urls}`);
    expect(shown(await editor(cluster, cluster.members)).sideBar).toContain('2 of 3 members read');
  });

  it('with two stopped, name the lost quorum', async () => {
    const { cluster, leader, own, other } = await start(['3.6', '3.6', '3.6']);
    const open = await editor(cluster, [own]);
    await waitFor(async () => (await terminal(cluster, [own], ...GET)).code === 0);
    await Promise.all([leader.kill(), other.kill()]);
    await lacksLeader(cluster, own);
    const [status] = await expectProbeLikeEtcdctl(cluster, () => cluster.status(own));
    expect(status?.errors).toEqual(['etcdserver: no leader']);

    const [inEditor, ...failures] = await Promise.all([
      listInEditor(open),
      terminal(cluster, [own], ...GET),
      terminal(cluster, [leader, other, own], ...GET),
      terminal(cluster, [own], 'usage'),
      terminal(cluster, [own], 'overview'),
    ]);
    for (const { code, text } of failures) {
      expect(text).toMatch(/has no leader .*lost its quorum.*may be old, add --serializable/);
      expect(code).toBe(1);
    }
    expect(inEditor.failure?.sentence).toMatch(/lost its quorum.*may be old, set "serializable"/);

    expect((await terminal(cluster, [own], ...GET, '--serializable')).stdout).toContain(KEY);
    for (const command of ['usage', 'overview']) {
      const { code, stdout } = await terminal(cluster, [own], command, '--serializable');
      expect(stdout).toMatch(/^✕ no leader/);
      expect(code).toBe(0);
    }
    const doctor = await terminal(cluster, [own], 'doctor');
    expect(doctor.text).toMatch(/ok Permission .* no leader .*To fix it: .*lost its quorum/);
    expect(doctor.code).toBe(1);

    for (const client of [open, await editor(cluster, [own])]) {
      const statusBar = '$(warning) etcd prod · no leader';
      expect(shown(client)).toMatchObject({ statusBar, sideBar: 'no leader', hasWarning: true });
    }

    // The next list that works ends the warning.
    await other.restart();
    await waitFor(async () => (await listInEditor(open)).failure === undefined);
    await expect.poll(() => shown(open).hasWarning).toBe(false);
  });

  it('with one cut off, pass it and name it', async () => {
    const { cluster, leader, own, other } = await start(['3.7', '3.7', '3.7']);
    cluster.cutOff(own);
    await lacksLeader(cluster, own);
    await waitFor(() => leader.writer.put(`${KEY}-newer`, '1'));
    const statuses = await expectProbeLikeEtcdctl(cluster, () =>
      cluster.status(leader, '--cluster'),
    );
    expect(statuses.map(({ role }) => role).sort()).toEqual(['follower', 'leader', 'no leader']);

    const all = [own, other, leader];
    const readAs = async (stream: string): Promise<void> => {
      expect((await terminal(cluster, all, ...GET, stream)).stdout).toContain(`${KEY}-newer`);
      const alone = await terminal(cluster, [own], ...GET, stream);
      expect(alone.text).toMatch(/has no leader .* this member is cut off/);
    };
    await Promise.all([readAs('--stream=off'), readAs('--stream=force')]);
    for (const command of ['usage', 'overview']) {
      const { text } = await terminal(cluster, all, command);
      expect(text).toMatch(/^✕ no leader/);
      expect(text).toContain(`etcd at ${own.endpoint} has no leader: it seems cut off`);
    }
    expect((await terminal(cluster, all, 'doctor')).code).toBe(1);

    const client = await editor(cluster, all);
    expect((await listInEditor(client)).total.returned).toBe(2);
    expect(shown(client)).toMatchObject({ sideBar: 'no leader on 1 member', hasWarning: true });
    expect(shown(client).tooltip).toMatch(
      RegExp(`${own.endpoint}: .* reports: etcdserver: no leader`),
    );

    // Lists now go to another member, and still end the warning.
    cluster.heal();
    const warnsAfterList = () => listInEditor(client).then(() => shown(client).hasWarning);
    await expect.poll(warnsAfterList, { interval: 500 }).toBe(false);
  });

  it('with only the leader full, give no all-clear for the cluster', async () => {
    const { cluster, leader, own, other } = await start(['3.6', '3.6', '3.6']);
    const { ca, cert, key } = cluster.tls;
    const [rootCertificate, clientCertificate, clientKey] = [ca, cert, key].map((file) =>
      readFileSync(file),
    );
    const tls = {
      rootCertificate: rootCertificate!,
      clientCertificate: clientCertificate!,
      clientKey: clientKey!,
    };
    const reader = connect({ endpoints: [leader.url], tls, connectTimeoutMs: 60_000 });
    onTestFinished(() => reader.close());
    const write = () => leader.writer.put('/registry/things/large', 'x'.repeat(50_000));
    while ((await reader.status(leader.endpoint)).dbSizeBytes < 0.85 * QUOTA_BYTES) {
      await waitFor(write);
    }
    const { revision } = await reader.status(leader.endpoint);
    await waitFor(async () => {
      await cluster.etcdctl([own], 'compact', '--physical', String(revision));
      await cluster.etcdctl([own, other], 'defrag');
      const statuses = await cluster.status(own, '--cluster');
      return statuses.filter(({ sizeBytes }) => sizeBytes < 0.1 * QUOTA_BYTES).length === 2;
    });
    const statuses = await expectProbeLikeEtcdctl(cluster, () => cluster.status(own, '--cluster'));
    const fullest = Math.max(...statuses.map(({ sizeBytes }) => sizeBytes));

    for (const command of ['usage', 'overview']) {
      const one = await terminal(cluster, [own], command);
      expect(one.stdout).toMatch(/^✓ database .* \? 1 of 3 members read\n/);
      expect(one.text).toContain('another member may be full');
      const all = await terminal(cluster, [own, other, leader], command);
      expect(all.text).toContain(
        `✕ database ${bytesText(fullest)}, ${shareText(fullest, QUOTA_BYTES)}`,
      );
      expect(all.text).not.toContain('members read');
    }
    const json = await terminal(cluster, [own], 'overview', '-o', 'json');
    expect(JSON.parse(json.stdout)).toMatchObject({ parts: [{ status: 'unknown' }] });

    // The leader's alarm shows in the status of every member.
    const client = await editor(cluster, [own]);
    expect(shown(client).sideBar).toContain('1 of 3 members read');
    const hasAlarm = async (): Promise<boolean> => {
      await leader.writer.put('/registry/things/large', 'x'.repeat(500_000)).catch(() => undefined);
      return (await cluster.status(own))[0]?.errors.join().includes('NOSPACE') === true;
    };
    await waitFor(hasAlarm);
    expect((await terminal(cluster, [own], 'usage')).stdout).toMatch(
      /^✕ alarm NOSPACE on member \w+/,
    );
    await client.request('etcdList/probe', null);
    await expect
      .poll(() => shown(client))
      .toMatchObject({ sideBar: 'alarm NOSPACE', hasWarning: true });
    expect(shown(client).statusBar).toBe('$(warning) etcd prod · alarm NOSPACE');
  });

  it('of 3.6 and 3.7, say in any order that RangeStream depends on the member', async () => {
    const { cluster, own } = await start(['3.6', '3.7', '3.6']);
    const statuses = await expectProbeLikeEtcdctl(cluster, () => cluster.status(own, '--cluster'));
    const versions = [...new Set(statuses.map(({ version }) => version))].sort();
    const [older, newer, third] = cluster.members as [RunningEtcd, RunningEtcd, RunningEtcd];

    const answer = `depends on the member; etcd 3.7 has it (${newer.endpoint})`;
    for (const order of [cluster.members, [newer, third, older]]) {
      expect((await terminal(cluster, order, 'probe')).stdout).toContain(`RangeStream: ${answer}`);
      expect((await terminal(cluster, order, ...GET)).stdout).toContain(KEY);
      const view = shown(await editor(cluster, order));
      expect(view.statusBar).toBe('etcd prod · RangeStream depends on the member');
      expect(view.sideBar).toBe(`etcd ${versions.join(', ')} · 3 members`);
      expect(view.tooltip).toContain(answer);
    }
    for (const command of ['usage', 'overview', 'doctor']) {
      const { code, text } = await terminal(cluster, cluster.members, command);
      expect(text).not.toContain('members read');
      expect(code).toBe(0);
    }
  });

  it('with one replaced by a member of another cluster, say so first', async () => {
    const { cluster, leader, own, other } = await start(['3.6', '3.6', '3.6']);
    await other.kill();
    const stranger = await cluster.startOther();

    for (const asked of [
      [stranger, own, leader],
      [own, leader, stranger],
    ]) {
      for (const command of ['usage', 'overview', 'doctor']) {
        const { stdout, text } = await terminal(cluster, asked, command);
        expect(stdout).toMatch(/^(?:✕ t|T)he endpoints belong to different clusters/);
        expect(text).not.toMatch(/members read/);
      }
      const probe = await terminal(cluster, asked, 'probe');
      expect(probe.stderr).toMatch(/^warning: the endpoints belong to different clusters/m);
      expect(probe.code).toBe(1);
    }
    const all = [own, leader, stranger];
    const json = await terminal(cluster, all, 'overview', '-o', 'json');
    expect(JSON.parse(json.stdout)).toMatchObject({ status: 'trouble' });
    expect((await terminal(cluster, all, 'doctor')).code).toBe(1);
    expect(await terminal(cluster, all, ...GET)).toMatchObject({ code: 1, stdout: '' });
    await expect(editor(cluster, all)).rejects.toThrow(`${stranger.endpoint} to `);
  });

  it('with a learner, count and advise only the others', async () => {
    const { cluster, own } = await start(['3.6', '3.6', '3.6']);
    const learner = await cluster.addLearner();
    await waitFor(async () =>
      (await cluster.etcdctl([own], 'member', 'list')).includes(learner.url),
    );

    const urls = cluster.members.map(({ url }) => url).toSorted();
    for (const command of ['usage', 'overview', 'probe', 'doctor']) {
      const one = await terminal(cluster, [own], command);
      expect(one.stdout).toContain('1 of 3 members read');
      expect(one.stderr).toContain(`--endpoints '${urls.join(',')}'`);
      const advised = await terminal(cluster, cluster.members, command);
      expect(advised.text).not.toContain('members read');
      expect(advised.code).toBe(0);
    }
    expect(shown(await editor(cluster, [own])).sideBar).toContain('1 of 3 members read');
  });

  it('in an election, answer a list from a single endpoint', async () => {
    const { cluster, leader, own } = await start(['3.6', '3.6', '3.6'], 500);
    const client = await editor(cluster, [own]);
    // The election cannot end before both lists have met it.
    cluster.cutOff(own);
    await lacksLeader(cluster, own);
    await leader.kill();
    const refusals = async (): Promise<number> => {
      const metrics = await (await fetch(`${own.metricsUrl}/metrics`)).text();
      return Number(
        /handled_total\{grpc_code="Unavailable",grpc_method="Range",.*\} (\d+)/.exec(metrics)?.[1],
      );
    };
    const before = await refusals();

    const inTerminal = terminal(cluster, [own], ...GET, '--stream=off');
    await waitFor(async () => (await refusals()) > before);
    const inEditor = listInEditor(client);
    await waitFor(() => shown(client).hasWarning);
    cluster.heal();

    expect(await inTerminal).toMatchObject({
      code: 0,
      stdout: expect.stringContaining(KEY) as string,
    });
    expect((await inEditor).total.returned).toBe(1);
    await expect.poll(() => shown(client).hasWarning).toBe(false);
  });
});
