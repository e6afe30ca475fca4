/** Continue tokens on a cluster whose Events have their own etcd, and so their own revisions. */
import { expect, it } from 'vitest';
import { utf8 } from '#common/cluster/bytes';
import { encodeContinue } from '#engine/store/tokens/continueToken';
import { startFakeCluster } from '#test/apiServer/fakeCluster';
import { runCommand } from '#test/processes/inProcess';

const EXPIRED = { kind: 'Status', code: 410, reason: 'Expired', message: 'too old' };

/** Only the etcd of the Events still has the token's revision. It had the Event `e1`. */
async function check(lastKey: string, ...flags: string[]) {
  const { kubeconfig } = await startFakeCluster([], {}, ({ pathname, search, searchParams }) => {
    if (!searchParams.has('resourceVersion')) return undefined;
    if (!pathname.endsWith('/events')) return [410, EXPIRED];
    const items = search.includes('e1') ? [{ metadata: { name: 'e1', namespace: 'default' } }] : [];
    return [
      200,
      { apiVersion: 'v1', kind: 'EventList', metadata: { resourceVersion: '4' }, items },
    ];
  });
  const token = encodeContinue(utf8(`/${lastKey}\0`), utf8('/'), 4n);
  return runCommand(['token', 'check', token, '--kubeconfig', kubeconfig, ...flags]);
}

it.each(['default/e1', 'e1'])('finds the token of the Event %s', async (lastKey) => {
  expect(await check(lastKey)).toMatchObject({ code: 0, stdout: 'ok\n' });
});

it('says which resource it tested, and offers --prefix', async () => {
  const { code, stderr } = await check('default/web');
  expect(stderr).toMatch(/410 Gone: .* tested on pods\. .* --prefix/);
  expect(code).toBe(3);
});

it("has no doubt about the token's own resource", async () => {
  const { code, stderr } = await check('default/e1', '--prefix=/registry/pods/');
  expect(stderr).not.toContain('tested on');
  expect(code).toBe(3);
});
