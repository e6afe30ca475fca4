/** Runs the commands that `usage` prints for a full etcd of three members. */
import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { expect, it } from 'vitest';
import { etcdMissing, type RunningEtcd } from '#test/etcd/etcdServer';
import { findProgram } from '#test/processes/findProgram';
import { runCommand } from '#test/processes/inProcess';
import { requireOrSkip } from '#test/requireOrSkip';
import { waitFor } from '#test/waitFor';
import { askGateway, startCluster } from './etcdCluster';

interface Status {
  readonly header: { readonly member_id: string };
  readonly leader: string;
  readonly errors?: readonly string[];
}

interface Alarms {
  readonly alarms: readonly { readonly memberID: string }[];
}

const statusOf = ({ url }: RunningEtcd): Promise<Status> => askGateway(url, 'maintenance/status');

async function usage(...members: RunningEtcd[]) {
  const endpoints = members.map(({ url }) => url).join(',');
  const { stdout } = await runCommand(['usage', `--endpoints=${endpoints}`, '-o', 'json']);
  const { verdict, remedies } = JSON.parse(stdout) as {
    verdict: { cause: string; sentences: string[] };
    remedies: { text: string; commands: string[] }[];
  };
  return { text: verdict.sentences.join(' '), commands: remedies.flatMap((each) => each.commands) };
}

const runInShell = (commands: readonly string[]) =>
  promisify(execFile)('sh', ['-ec', commands.join('\n')], { env: { PATH: process.env['PATH'] } });

const rewrite = ({ writer }: RunningEtcd) =>
  writer.put('/registry/configmaps/shop/state', 'x'.repeat(200_000));

it.skipIf(
  etcdMissing('3.6') || requireOrSkip('etcdctl', findProgram('etcdctl'), 'put it on the PATH'),
)('recovers three full members with the commands printed for one', async () => {
  const members = await startCluster('3.6', '--quota-backend-bytes=8000000');
  const statuses = await Promise.all(members.map(statusOf));
  const leader = members[statuses.findIndex((each) => each.header.member_id === each.leader)];
  if (leader === undefined) throw new Error('the cluster has no leader');
  const hasAlarm = async (): Promise<boolean> => (await statusOf(leader)).errors !== undefined;
  const fill = async (): Promise<boolean> => {
    await rewrite(leader).catch(() => undefined);
    return hasAlarm();
  };
  await waitFor(fill, { timeoutMs: 90_000, what: 'a full etcd' });
  // The refused writes may have opened the circuit breaker of the test's own client.
  leader.writer.reconnect();

  // The members' files grow at different moments, so any of them may be the full one.
  const { alarms } = await askGateway<Alarms>(leader.url, 'maintenance/alarm', { action: 'GET' });
  const fullAt = statuses.findIndex(({ header }) => header.member_id === alarms[0]?.memberID);
  const full = await usage(members[fullAt]!);
  expect(full.text).toMatch(/^etcd is full/);
  const defragmented = full.commands.flatMap((each) => /=(\S+) .* defrag$/.exec(each)?.[1] ?? []);
  expect(defragmented.toSorted()).toEqual(members.map(({ url }) => url).toSorted());
  expect(defragmented.at(-1)).toBe(leader.url);

  await runInShell(full.commands);
  for (const member of [...members, ...members]) await rewrite(member);
  expect(await hasAlarm()).toBe(false);

  const other = statuses.find((each) => each.header.member_id !== each.leader);
  const alarm = { action: 'ACTIVATE', alarm: 'NOSPACE', memberID: other?.header.member_id };
  await askGateway(leader.url, 'maintenance/alarm', alarm);
  expect((await usage(leader)).text).toMatch(
    /belongs to member \w+, which this report did not read/,
  );
  const leftOver = await usage(...members);
  expect(leftOver.text).toContain('left over');
  expect(leftOver.commands).toEqual([expect.stringMatching(/ alarm disarm$/)]);
  await runInShell(leftOver.commands);
  expect(await hasAlarm()).toBe(false);
});
