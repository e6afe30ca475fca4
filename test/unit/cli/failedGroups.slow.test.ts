/** A group whose discovery fails must not pass for one without resources. */
import { describe, expect, it } from 'vitest';
import { object, pod, startFakeCluster } from '#test/apiServer/fakeCluster';
import { runCommand } from '#test/processes/inProcess';
import { useServer } from '#test/processes/lspClient';
import { query } from '../client/support';

const server = useServer();

/** The account may not read the metrics. */
async function startCluster(isGroupDown: boolean): Promise<string> {
  const objects = [pod('web', {}), object('example.com/v1 Widget', 'gear', {})];
  const { kubeconfig } = await startFakeCluster(objects, {}, ({ pathname }) => {
    if (pathname === '/metrics') return [403, { kind: 'Status', code: 403 }];
    const fails = isGroupDown && pathname === '/apis/example.com/v1';
    return fails ? [503, { kind: 'Status', code: 503 }] : undefined;
  });
  return kubeconfig;
}

it.each(['usage', 'usage -o csv', 'usage -o json', 'overview -o json --interval=1s'])(
  '%s names the group once',
  async (line) => {
    const argv = [...line.split(' '), `--kubeconfig=${await startCluster(true)}`];
    const { code, stdout, stderr } = await runCommand(argv);
    expect(code).toBe(0);
    expect((stdout + stderr).match(/resources\s+of\s+example\.com\s+are\s+missing/g)).toHaveLength(
      1,
    );
  },
);

describe('the panel', () => {
  it.each([
    ['widgets', true],
    ['nonesuch.example.org', true],
    ['nonesuch.example.org', false],
  ])('warns of %s, and lets it run (group down: %s)', async (resource, isGroupDown) => {
    const kubeconfig = await startCluster(isGroupDown);
    const client = await server.start();
    await client.request('etcdList/connectContext', { context: 'prod', kubeconfig });
    await client.request('etcdList/resources', null);
    const { problems } = await client.request('etcdList/check', { ...query, resource });
    expect(problems).toMatchObject([{ severity: 'warning' }]);
  });
});

describe('usage for an account that counts nothing', () => {
  it.each([
    ['its role, although a group is down too', 403, 'cannot read /metrics in context prod: 403'],
    ['the lists, if none is refused', 500, 'in context prod: 500'],
  ])('blames %s', async (_, code, text) => {
    const { kubeconfig } = await startFakeCluster([], {}, ({ pathname, search }) => {
      if (pathname === '/metrics') return [403, { kind: 'Status', code: 403 }];
      if (pathname === '/apis/apps/v1') return [503, { kind: 'Status', code: 503 }];
      return search.includes('limit=1') ? [code, { kind: 'Status', code }] : undefined;
    });
    const result = await runCommand(['usage', `--kubeconfig=${kubeconfig}`]);
    expect(result).toMatchObject({ code: 1, stderr: expect.stringContaining(text) as unknown });
  });
});
