/** A learner, which copies the data of a cluster and refuses most calls. */
import { describe, expect, it, onTestFinished } from 'vitest';
import { etcdMissing, etcdVersions, sizedVersions, startEtcd } from '#test/etcd/etcdServer';
import { runCommand } from '#test/processes/inProcess';
import { waitFor } from '#test/waitFor';
import { askGateway, joinEtcd } from './etcdCluster';

const pod = (name: string): string =>
  JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata: { name, namespace: 'web' } });

describe.each(sizedVersions(etcdVersions))('a learner of etcd %s', (version) => {
  it.skipIf(etcdMissing(version))(
    'is skipped if there is another endpoint, and serves only serializable reads',
    async () => {
      // Own etcd: the test adds a member.
      const leader = await startEtcd(version);
      onTestFinished(() => leader.stop());
      for (const name of ['a', 'b', 'c']) {
        await leader.writer.put(`/registry/pods/web/${name}`, pod(name));
      }
      const learner = await joinEtcd(leader, { name: 'learner', isLearner: true });
      onTestFinished(() => learner.stop());

      const get = (endpoints: string, ...flags: string[]) =>
        runCommand(['get', 'pods', '-A', '-o', 'name', `--endpoints=${endpoints}`, ...flags]);
      const all = 'pod/a\npod/b\npod/c\n';
      await waitFor(async () => (await get(learner.url, '--serializable')).stdout === all, {
        what: 'a learner with all data',
      });
      expect(await get(`${learner.url},${leader.url}`)).toMatchObject({ code: 0, stdout: all });
      const pages = await get(learner.url, '--serializable', '--limit=1', '--follow');
      expect(pages).toMatchObject({ code: 0, stdout: all });
      const streamed = await get(learner.url, '--serializable', '--stream=on', '--verbose');
      expect(streamed).toMatchObject({ code: 0, stdout: all });
      const who = version === '3.7' ? 'a learner serves' : 'this etcd has';
      expect(streamed.stderr).toContain(`refused: ${who} no RangeStream`);
      const refused = await get(learner.url);
      expect(refused.code).toBe(1);
      expect(refused.stderr).toContain('is a learner');

      const doctor = await runCommand(['doctor', `--endpoints=${leader.url},${learner.url}`]);
      expect(doctor.stdout).toContain('To fix it: A learner serves only serializable reads');

      const probe = await runCommand(['probe', `--endpoints=${learner.url}`, '--serializable']);
      expect(probe.stdout).toMatch(/ learner$/m);
      // Older versions answer Unimplemented before they check the role.
      const answer = version === '3.7' ? 'unknown' : 'not supported';
      expect(probe.stdout).toContain(`RangeStream: ${answer}`);
    },
  );
});

it.skipIf(etcdMissing('3.6'))('probe shows the alarms of a member', async () => {
  // Own etcd: the alarm stops all writes.
  const etcd = await startEtcd('3.6');
  onTestFinished(() => etcd.stop());
  await askGateway(etcd.url, 'maintenance/alarm', { action: 'ACTIVATE', alarm: 'NOSPACE' });
  const { code, stdout } = await runCommand(['probe', `--endpoints=${etcd.url}`]);
  expect([code, stdout]).toEqual([0, expect.stringMatching(/ reports: .*alarm:NOSPACE/)]);
});
