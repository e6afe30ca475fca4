/** `get` names the step that leads to what its answer lacks. */
import { readFileSync, writeFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { parseArgs } from '#cli/args/parse';
import { utf8 } from '#common/cluster/bytes';
import { tableWriter } from '#cli/output/table';
import type { PrintedItem } from '#cli/output/rows';
import { alignTable } from '#common/text/table';
import { startDemoEtcd, type DemoEtcd } from '#engine/sources/demo/demoEtcd';
import { startFakeCluster } from '#test/apiServer/fakeCluster';
import { runCommand } from '#test/processes/inProcess';

const metadata = { name: 'a', namespace: 'farm' };
const pod = { apiVersion: 'v1', kind: 'Pod', metadata };
const stored = (kind: string, namespace?: string) =>
  JSON.stringify({ apiVersion: 'v1', kind, metadata: { name: 'a', namespace } });
const values = {
  '/registry/configmaps/default/a': stored('ConfigMap', 'default'),
  '/registry/configmaps/farm/a': stored('ConfigMap', 'farm'),
  '/registry/configmaps/shop/a': stored('ConfigMap', 'shop'),
  '/registry/minions/a': stored('Node'),
  '/barn': 'hay',
  '/registry/pods/farm/a': JSON.stringify(pod),
  '/registry/roles/farm/a': JSON.stringify({
    apiVersion: 'rbac.authorization.k8s.io/v1',
    kind: 'Role',
    metadata,
  }),
  '/registry/secrets/farm/a': 'k8s:enc:aescbc:v1:key1:0123456789abcdef',
};

let etcd: DemoEtcd;

beforeAll(async () => {
  etcd = await startDemoEtcd();
  for (const [key, value] of Object.entries(values)) etcd.store.put(utf8(key), utf8(value));
});
afterAll(() => etcd.stop());

async function formatNotes(line: string, source?: string, input = ''): Promise<string[]> {
  const args = [...line.split(' '), source ?? `--endpoints=${etcd.endpoint}`];
  const { code, stderr } = await runCommand(args, { input });
  expect(code, stderr).toBe(0);
  return stderr.match(/(?<=^note: )add -o .*/gm) ?? [];
}

describe('the note on another format', () => {
  const COLUMNS = 'add -o kubectl to get READY, STATUS, RESTARTS when the output is not a terminal';
  const VALUES = 'add -o yaml to see the values';
  const ENCRYPTED = `${VALUES} (encrypted ones need --encryption-config), or --show-storage to see which key encrypts them`;

  it.each([
    ['pods', COLUMNS],
    ['pods a -n farm', COLUMNS],
    ['/barn', VALUES],
    ['/bar --prefix', VALUES],
    ['/registry/pods/farm/a', VALUES],
    ['/registry/secrets/farm/a', ENCRYPTED],
    ['/ --prefix --chunk-size=1', ENCRYPTED],
  ])('follows get %s', async (words, text) => {
    expect(await formatNotes(`get ${words}`)).toEqual([text]);
  });

  it.each([
    'pods -o table',
    'pods -n empty',
    'pods --receipt=json',
    'roles',
    'secrets',
    '/barn -o table',
    '/barn --keys-only',
    '/barn --show-storage',
    '/nothing --prefix',
  ])('does not follow get %s', async (words) => {
    expect(await formatNotes(`get ${words}`)).toEqual([]);
  });

  it('is printed once for the queries of a file', async () => {
    const file = 'kubectl get pods -A\n###\nkubectl get pods -n farm\n';
    expect(await formatNotes('run -', undefined, file)).toEqual([COLUMNS]);
    expect(await formatNotes('run - -o table', undefined, file)).toEqual([]);
  });

  it('says on a context that the other format transfers less', async () => {
    const { kubeconfig } = await startFakeCluster([pod]);
    expect(await formatNotes('get pods', `--kubeconfig=${kubeconfig}`)).toEqual([
      expect.stringMatching(/-o kubectl .* transfers less$/),
    ]);
  });
});

describe('the note on all namespaces', () => {
  async function count(line: string, source = `--endpoints=${etcd.endpoint}`): Promise<number> {
    const { code, stderr } = await runCommand([...line.split(' '), source]);
    expect(code, stderr).toBe(0);
    return stderr.match(/^note: .* all namespaces: add -n .* -A$/gm)?.length ?? 0;
  }

  it.each([
    ['pods -o json', 1],
    ['pods -o name', 1],
    ['secrets', 1],
    ['configmaps --chunk-size=1', 1],
    ['configmaps --limit=1', 0],
    ['pods -A', 0],
    ['pods -n farm', 0],
    ['pods -l a=b', 0],
    ['pods --field-selector=metadata.namespace!=a', 0],
    ['pods --receipt=json', 0],
    ['pods --keys-only', 0],
    ['pods --keys-only -l !a', 0],
    ['nodes', 0],
    ['/registry/pods/', 0],
  ])('follows get %s %i times', async (words, times) => {
    expect(await count(`get ${words}`)).toBe(times);
  });

  it('is not printed in the demo', async () => {
    expect(await count('demo --pods=20 get pods', '-oname')).toBe(0);
  });

  it('is not planned for a terminal', () => {
    const plan = (isTerminal: boolean) =>
      parseArgs(['get', 'pods'], { env: {}, version: '0', width: 80, isTerminal });
    expect(plan(false)).toHaveProperty('plan.notesNamespaces', true);
    expect(plan(true)).not.toHaveProperty('plan.notesNamespaces');
  });

  it("compares with the context's namespace", async () => {
    const { kubeconfig } = await startFakeCluster([pod]);
    expect(await count('get pods', `--kubeconfig=${kubeconfig}`)).toBe(1);
    const config = parse(readFileSync(kubeconfig, 'utf8')) as { contexts: { context: object }[] };
    for (const { context } of config.contexts) Object.assign(context, { namespace: 'farm' });
    writeFileSync(kubeconfig, JSON.stringify(config));
    expect(await count('get pods', `--kubeconfig=${kubeconfig}`)).toBe(0);
  });
});

it.each([
  ['secrets data.k=abcd', false],
  ['secret .data.k=abcd --show-secrets', false],
  ['secrets metadata.annotations.a=b', false],
  ['secrets spec.a=b', false],
  ['/registry/ metadata.annotations.a=b', false],
  ['configmaps binaryData.k=abcd', false],
  ['configmaps data.k=abcd', true],
  ['secrets immutable=true', true],
  ['secrets metadata.annotations.a=b --show-secrets', true],
  ['secrets metadata.annotations.meta.helm.sh/release-name=b', true],
])('offers jq only for a value that JSON shows as it is: %s', async (words, isOffered) => {
  const args = `get ${words.replace(' ', ' --field-selector=')} --endpoints=${etcd.endpoint}`;
  const { code, stderr } = await runCommand(args.split(' '));
  expect([code, stderr.includes('| jq')]).toEqual([2, isOffered]);
});

describe('advice on a context', () => {
  it.each([
    ['get pods --sort-by=.a', 'get --sort-by …'],
    ['get -fpod.yaml', 'get -f …'],
    ['get pods -o jsonpath={.a}', 'get -o jsonpath=…'],
    ['get pods,nodes', 'get …'],
    ['get pods a b', 'get …'],
    ['describe pods', 'describe …'],
  ])('names kubectl without serve for %s', async (line, args) => {
    const advice = async (flag: string) => (await runCommand([...line.split(' '), flag])).stderr;
    for (const flag of ['--context=prod', '--kubeconfig=file']) {
      expect(await advice(flag)).toContain(`itself: "kubectl ${args}", on the same context\n`);
    }
    expect(await advice('--snapshot=a.db')).toContain(
      `"etcd-list serve --snapshot=a.db -- kubectl ${args}"`,
    );
  });

  it.each([
    ['resources secrets', 'resources prints a table of all resources: leave out the resource'],
    ['resources -o json', 'resources prints a table of all resources: leave out -o json'],
  ])('names only what the user typed in %s', async (line, text) => {
    const { code, stderr } = await runCommand([...line.split(' '), '--context=prod']);
    expect([code, stderr]).toEqual([2, `error: ${text}\n`]);
  });
});

describe('a very long cell', () => {
  const long = 'free text.'.repeat(10);
  const align = (...cells: string[]) =>
    alignTable(
      cells.map((cell) => [cell, '|']),
      { gap: 1 },
    );

  it('widens only its own row', () => {
    expect(align('a', long, 'abc')).toEqual(['a   |', `${long} |`, 'abc |']);
  });

  it('widens its column if it is a name, up to a limit', () => {
    expect(align('a', 'x'.repeat(160), 'b')[0]).toHaveLength(162);
    expect(align('a', 'x'.repeat(161), 'b')[0]).toBe('a |');
  });

  it('widens its column if most cells are long, up to a limit', () => {
    expect(align('a', long, long)[0]).toHaveLength(102);
    expect(align('a', long + long, long + long)[0]).toBe('a |');
  });

  it('does not widen the rows of later pages', async () => {
    let text = '';
    const columns = [
      { header: 'A', cell: ({ size }: PrintedItem) => long.slice(0, size) },
      { header: 'B', cell: () => '|' },
    ];
    const write = (more: string) => Promise.resolve(void (text += more));
    const writer = tableWriter(columns, write, { style: { bold: String } });
    for (const sizes of [[1, 100, 2], [100], [1], [5], [1]]) {
      await writer.rows(sizes.map((size) => ({ size }) as PrintedItem));
      await writer.pageEnd();
    }
    const lines = text.trimEnd().split('\n');
    expect(lines.map((line) => line.length - 4)).toEqual([2, 2, 100, 2, 100, 2, 5, 5]);
  });
});
