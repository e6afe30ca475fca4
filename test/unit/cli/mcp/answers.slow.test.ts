/** What the tools say beyond their commands. */
import { describe, expect, it } from 'vitest';
import { briefReport } from '#cli/mcp/briefReports';
import type { CommandReport } from '#cli/reports/handOver';
import { useFolder } from '#test/processes/inProcess';
import { askTool } from './ask';
import type { Question } from './questions';
import { SOURCES, writeFiles } from './sources';

useFolder(writeFiles());

async function ask(
  tool: Question['tool'],
  input: Question['input'],
  source: keyof typeof SOURCES = 'no cluster',
): Promise<Record<string, unknown>> {
  const { text } = await askTool({ tool, input }, await SOURCES[source]());
  return JSON.parse(text) as Record<string, unknown>;
}

it.each(['410 Gone', 'kubectl get pods --field-selector spec.size=1'])(
  'gives explain an empty cost for %j, which has none',
  async (query) => {
    const { answers } = await ask('explain', { query });
    expect(answers).toEqual([expect.objectContaining({ cost: {} })]);
  },
);

it("explain repeats the sentences of usage's verdict at the top", async () => {
  const { sentences, verdict } = await ask('explain', { query: 'status.txt' });
  expect(sentences).toContainEqual(expect.any(String));
  expect(verdict).toMatchObject({ sentences });
});

describe('run_list', () => {
  it.each(['etcd', 'a snapshot', 'a context'] as const)(
    "gives each name's namespace on %s",
    async (source) => {
      expect(await ask('run_list', { resource: 'pods', limit: 3, rows: 2 }, source)).toMatchObject({
        names: ['pod/db-0', 'pod/db-1'],
        namespaces: ['shop', 'shop'],
        namespacesLeftOut: 1,
      });
    },
  );

  it('gives no namespaces for a resource that has none', async () => {
    const answer = await ask('run_list', { resource: 'namespaces', limit: 1 }, 'a snapshot');
    expect(answer['names']).toEqual(['namespace/shop']);
    expect(answer).not.toHaveProperty('namespaces');
  });

  it("says that a context's bytes are of metadata, and estimates those of whole objects", async () => {
    const answer = await ask('run_list', { resource: 'pods', limit: 100 }, 'a context');
    expect(answer['bytesAre']).toContain('metadata');
    // This server sends whole objects anyway.
    const { bytes } = answer['receipt'] as { bytes: number };
    const { low, high } = answer['wholeBytes'] as { low: number; high: number };
    expect(low).toBeLessThanOrEqual(bytes);
    expect(high).toBeGreaterThanOrEqual(bytes);
  });

  it('gives no size of whole objects for a selector, whose matches were not sampled', async () => {
    const input = { resource: 'pods', labelSelector: 'app=web', limit: 2 };
    const answer = await ask('run_list', input, 'a context');
    expect(answer['bytesAre']).toContain('metadata');
    expect(answer).not.toHaveProperty('wholeBytes');
  });
});

it('usage names the namespaces of a resource, and the keys outside of the root', async () => {
  expect(await ask('usage', { rows: 1 }, 'etcd')).toMatchObject({
    resources: [{ resource: 'events', namespaces: [{ namespace: 'shop' }] }],
    outside: [{ prefix: '/ferries/' }],
  });
});

it('audit gives the times of an episode only if it has several', () => {
  const [first, second] = [
    { since: 1, until: 2 },
    { since: 5, until: 6 },
  ];
  const repeated = { rank: 2, times: [first, second] };

  const document = { total: {}, callers: [], episodes: [repeated, { rank: 1, times: [first] }] };
  const answer = briefReport({ kind: 'audit', document } as unknown as CommandReport);
  expect(answer).toHaveProperty('episodes', [{ rank: 1 }, repeated]);
});

it('audit names the lists that lead a column or have a remark, from any client', () => {
  const callers = [
    { name: 'getter', rows: [{ verb: 'get', etcdKeys: 50 }] },
    { name: 'small', rows: [{ verb: 'list', scanned: 5 }] },
    { name: 'finder', rows: [{ verb: 'list', scanned: 9000 }] },
    { name: 'reaper', rows: [{ verb: 'list', remark: 'It cannot match.' }] },
  ];
  const document = { total: {}, callers, episodes: [] };
  expect(briefReport({ kind: 'audit', document } as unknown as CommandReport)).toMatchObject({
    notableLists: [
      { caller: 'finder', scanned: 9000 },
      { caller: 'reaper', remark: 'It cannot match.' },
    ],
  });
});

it('explain offers a command that reads standard input for a long paste', async () => {
  const answer = await ask('explain', { query: `GET /api/v1/pods\n${'# note\n'.repeat(3000)}` });
  expect(answer['command']).toBe('etcd-list explain --output=json -');
});

describe('flags', () => {
  it.each([
    ['audit', { files: ['writes.log'] }],
    ['lint', { paths: ['chart'] }],
    ['lint', { paths: ['app'] }],
    ['explain', { query: 'GET /api/v1/events' }],
  ] as const)('are not advised by %s of %j', async (tool, input) => {
    const { command: _command, ...answer } = await ask(tool, input);
    expect(JSON.stringify(answer)).not.toMatch(/add --|\(--|aboutFlags/);
  });

  it('are not advised by lint for a chart that it cannot compare with the cluster', async () => {
    const answer = await ask('lint', { paths: ['chart'], cluster: true }, 'etcd');
    expect(JSON.stringify(answer)).toMatch(/they are templates/);
    expect(JSON.stringify(answer)).toMatch(/helm template /);
    expect(JSON.stringify(answer)).not.toContain('--helm');
  });

  it('are not advised by run_list for an unknown resource', async () => {
    const { error } = await ask('run_list', { resource: 'kettles' }, 'a snapshot');
    expect(error).toContain('kettles');
    expect(error).not.toContain('--prefix');
  });

  it('are for the user, if one is the only remedy', async () => {
    const answer = await ask('usage', { exact: true }, 'etcd');
    expect(answer['error']).toContain('use --yes');
    expect(answer['aboutFlags']).toMatch(/no flags \(--exact, --yes\).*only the user/);
  });
});
