/** The same requests on etcd, on a snapshot of it, and through its API server. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { CliResult } from '#test/processes/cli';
import { runCommand } from '#test/processes/inProcess';
import { clusterUnderTest } from './cluster';
import { etcdList } from './etcdList';
import { kubectlOutput } from './kubectl';
import { compactAndSave } from './snapshot';
import {
  COMPACTED_TO,
  EXIT_CODES,
  PASSWORD,
  REQUESTS,
  tokenAfter,
  type Expected,
} from './sourceRequests';

const under = await clusterUnderTest();

/** What is not compared on standard error, and why. */
const DIFFERENCES: readonly (readonly [why: string, text: RegExp])[] = [
  ['each command names its own source', / --(?:context|snapshot)=[^\s"]+/g],
  ['only etcd measures its pages', /^(?: *(?:request|\d+) {2}|and \d+ more request).*\n/gm],
  [
    'each source has its own cost',
    /^.*(?:evaluated :| · |this list would take|inferred|for these pages|extra request).*\n/gm,
  ],
  [
    "`test/costs` checks what is said of the user's API server",
    /^(?:Your API server|This run|A server without a watch cache|With resourceVersion=0, its watch cache)\b.*\n/gm,
  ],
  ['only an API server sends what a search drops', /^An API server cannot search: .*\n/gm],
  ['only an API server has counters', /^To measure it, add --server-counters\.\n/gm],
  ['only etcd is searched by reading CRDs', /^note: reading .*CRDs? .*\n/gm],
  ['only an API server converts built-in objects', /^note: showing the stored version .*\n/gm],
  ['an API server hides the stored version', /^note: .* stored as .*\n/gm],
  ['the command that lists resources differs', /; "[\w -]+resources[^"]*" lists .*/g],
  ['an API server has no history', /^If it was deleted, .*\n.*\n/gm],
  ['only an API server sends warnings', /^warning: the API server says: .*\n/gm],
  ['an API server has no plain keys', /^If you mean etcd keys.*\n/gm],
  ["an API server chooses kubectl's columns itself", /^note: add -o kubectl .*\n/gm],
  ['only a snapshot names its revisions', /(?<=^this revision is compacted).*/gm],
  ['the cluster keeps writing', /(?<=current: )\d+/gm],
  ['and a token holds the revision', /(?<=; next page .*\n.* --continue=)\S+/g],
];

/** Without the ages, which change, and the sizes: an API server sends JSON, and etcd has protobuf. */
function comparableRows(stdout: string): string {
  if (!/^NAME/.test(stdout)) {
    return stdout.replace(
      /(?<=^ {2,4}"?(?:resourceVersion|continue)"?: )(?=.*\n(?:.*\n){0,4}$).*/gm,
      '',
    );
  }
  return stdout.replace(/ +/g, ' ').replace(/ \d+[smhd]\w* (\d+) \d+/g, ' $1');
}

function comparable({ code, stdout, stderr }: CliResult): CliResult {
  const notes = DIFFERENCES.reduce((text, [, pattern]) => text.replace(pattern, ''), stderr);
  return { code, stdout: comparableRows(stdout), stderr: notes };
}

function expectResult({ code, stdout, stderr }: CliResult, { failure, text }: Expected): void {
  expect.soft(stdout + stderr).toContain(text);
  expect.soft(code).toBe(failure === undefined ? 0 : (EXIT_CODES[failure] ?? 1));
}

describe.skipIf(under === undefined)('etcd, a snapshot and an API server', () => {
  if (under === undefined) return;
  const { cluster, api } = under;
  const snapshot = join(cluster.certificates.dir, 'sources.db');
  beforeAll(() => compactAndSave(cluster, COMPACTED_TO, snapshot));
  afterAll(() => {
    api.close();
  });
  const env = { KUBECONFIG: cluster.api.kubeconfig };
  const onEtcd = (args: string): Promise<CliResult> => etcdList(cluster, args.split(' '));
  const onSnapshot = (args: string): Promise<CliResult> =>
    runCommand([...args.split(' '), `--snapshot=${snapshot}`]);
  const onContext = (args: string): Promise<CliResult> =>
    runCommand([...args.split(' '), '--context=reader'], { env });
  const onAll = (args: string): Promise<[CliResult, CliResult, CliResult]> =>
    Promise.all([onEtcd(args), onSnapshot(args), onContext(args)]);

  it.each(REQUESTS.map((each) => [each.args, each] as const))('get %s', async (args, request) => {
    const [etcd, saved, served] = await onAll(`get ${args}`);
    expectResult(comparable(etcd), request);
    expect(etcd.stdout).not.toMatch(PASSWORD);
    for (const [source, result] of [
      ['snapshot', saved],
      ['context', served],
    ] as const) {
      const exception = request[source];
      if (exception) expectResult(result, exception);
      else expect.soft(comparable(result), source).toEqual(comparable(etcd));
    }
  });

  it('shows Secrets from every source with --show-secrets', async () => {
    const results = await onAll('get secret/login -n press -o yaml --show-secrets');
    for (const { stdout } of results) expect(stdout).toMatch(PASSWORD);
  });

  it.each(['-n press', '-A -l app', '-A -l app --contains rack-2'])(
    'names the same objects of every kind with %s',
    async (flags) => {
      const [etcd, saved, served] = await onAll(`get /registry/ ${flags} -o name`);
      expect(etcd.stdout).toContain('pod/');
      expect([served.code, served.stdout, saved.stdout]).toEqual([0, etcd.stdout, etcd.stdout]);
    },
  );

  it('runs a query file that passes a token on', async () => {
    const file = join(cluster.certificates.dir, 'sources.etcdlist');
    const queries = [
      '# @name first\nlist pods --limit=2',
      'list pods --limit=1 --continue={{first.continue}}',
    ];
    writeFileSync(
      file,
      [...queries, 'kubectl get books -A', 'GET /api/v1/nodes/gone'].join('\n###\n'),
    );
    const results = await onAll(`run ${file} -o name`);
    const [etcd] = results;
    expect(etcd.stdout.match(/^(?:pod|book\S+)\//gm)).toHaveLength(5);
    for (const { code, stdout, stderr } of results) {
      expect([code, stdout]).toEqual([1, etcd.stdout]);
      expect(stderr).toContain('4 queries: 3 done, 1 failed');
    }
    expect(results[2].stderr).toMatch(
      /next page.*\n {2}etcd-list get pods .* --context=reader --continue=/,
    );
  });

  it('shows the same scope of each resource', async () => {
    const results = await onAll('resources');
    for (const { code, stdout } of results) {
      expect(code).toBe(0);
      expect(stdout).toMatch(/^pods +(?:61|–) +namespaced\b/m);
      expect(stdout).toMatch(/^presses\.press\.example\.com +(?:1|–) +cluster\b/m);
    }
    expect(results[2].stderr).toContain('the counts are unknown');
  });

  it.each([
    ['is current', 0, 'note: still valid on', undefined],
    ['is compacted', 3, 'has compacted revision 2', 2n],
    ['is from another cluster', 1, 'note: might not be valid on', 99_999_999n],
  ])('checks a token that %s', async (_, code, text, revision) => {
    const page = JSON.parse((await api.get('/api/v1/events?limit=1')).text) as {
      metadata: { continue: string };
    };
    const token = revision ? tokenAfter('press/web.1', revision) : page.metadata.continue;
    const args = `token check ${token} --prefix=/registry/events/`;
    for (const result of await Promise.all([
      onEtcd(`${args} --endpoints=${cluster.etcdUrl}`),
      onContext(args),
    ])) {
      expect([result.code, result.stderr]).toEqual([code, expect.stringContaining(text)]);
    }
  });

  it('adds a note when it shows another version than the requested one', async () => {
    // A version that is served, and older than the stored one.
    const older = cluster.minor < 35 ? 'v1beta1' : 'v1beta2';
    const [etcd, saved, served] = await onAll(`get deviceclasses.${older}.resource.k8s.io`);
    const note = `only an API server converts it to resource.k8s.io/${older}`;
    expect([etcd, saved, served].map(({ stderr }) => stderr.includes(note))).toEqual([
      true,
      true,
      false,
    ]);
    expect((await onEtcd('get deployments.v1.apps')).stderr).not.toContain('stored version');
  });

  it.each([
    'horizontalpodautoscalers.v1.autoscaling',
    'horizontalpodautoscalers',
    'deviceclasses.v1beta2.resource.k8s.io',
  ])('an API server converts %s to the version that kubectl shows', async (word) => {
    const items = (json: string): unknown => (JSON.parse(json) as { items: unknown }).items;
    const args = `get ${word} -A -o json --show-managed-fields`;
    const theirs = await kubectlOutput(cluster, args.split(' '));
    expect(items(theirs)).not.toEqual([]);
    expect(items((await onContext(args)).stdout)).toEqual(items(theirs));
  });

  it.each([
    ['pods --continue=e30', 'badRequest'],
    [`events --continue=${tokenAfter('press/web.1', 2n)}`, 'expiredWithContinue'],
    ['pods gone -n press', 'notFound'],
    ['events web.1 -n press --resource-version=99999999', 'tooLargeResourceVersion'],
  ])('get %s fails with %s in the JSON receipt', async (args, code) => {
    const json = `get ${args} --receipt=json`;
    const [etcd, served] = await Promise.all([onEtcd(json), onContext(json)]);
    expect(etcd.stderr).toMatch(new RegExp(`^{"type":"total".*"code":"${code}"`, 'm'));
    expect(served.stderr).toMatch(new RegExp(`^{"type":"apiServer".*"code":"${code}"`, 'm'));
    expect(served.stderr).not.toMatch(/"type":"(?:request|total)"/);
  });
});
