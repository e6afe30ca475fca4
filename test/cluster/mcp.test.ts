/** The tools for an assistant, on a real API server. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { connectMcp, type McpSession } from '#test/processes/mcpClient';
import { clusterUnderTest } from './cluster';

const under = await clusterUnderTest();

describe.skipIf(under === undefined)('mcp --kubeconfig', () => {
  if (under === undefined) return;
  let mcp: McpSession;
  beforeAll(async () => {
    mcp = await connectMcp(['mcp', `--kubeconfig=${under.cluster.api.kubeconfig}`]);
  });
  afterAll(async () => {
    under.api.close();
    await mcp.client.close();
  });

  it('lists the names that the server returns', async () => {
    const { text } = await under.api.get('/api/v1/namespaces?limit=2');
    const { items } = JSON.parse(text) as { items: { metadata: { name: string } }[] };
    const { json } = await mcp.call('run_list', { resource: 'namespaces', limit: 2 });
    expect(json['names']).toEqual(items.map(({ metadata }) => `namespace/${metadata.name}`));
  });

  it('measures a resource, but not Secrets', async () => {
    const { json } = await mcp.call('usage', { resource: 'pods', namespace: 'press' });
    expect(json).toMatchObject({ sizesOf: 'json', resources: [{ resource: 'pods' }] });
    const refusal = await mcp.call('usage', { resource: 'Secret' });
    expect([refusal.isError, refusal.text]).toEqual([
      true,
      expect.stringContaining('only the user'),
    ]);
  });

  it.each([
    ['overview', { seconds: 1 }, 'API server ready'],
    ['usage', {}, '"resources":[{"resource":'],
    ['explain', { query: 'kubectl get events -A' }, 'from etcd'],
  ])('%s answers in at most 16 kB', async (name, input, answer) => {
    const { text, isError } = await mcp.call(name, input);
    expect([isError, text]).toEqual([false, expect.stringContaining(answer)]);
    expect(Buffer.byteLength(text)).toBeLessThanOrEqual(16_000);
  });
});
