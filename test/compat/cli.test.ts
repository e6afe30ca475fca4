/** Runs the built command line against one embedded etcd and compares it with `contract.ts`. */
import { spawn, type ChildProcess } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { createSecureServer, type ServerHttp2Session, type ServerHttp2Stream } from 'node:http2';
import { connect, createServer, type AddressInfo } from 'node:net';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import type { TLSSocket } from 'node:tls';
import { status } from '@grpc/grpc-js';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { parse, parseAllDocuments, stringify } from 'yaml';
import { utf8 } from '#common/cluster/bytes';
import { wantsColour } from '#cli/terminal/style';
import { startDemoEtcd } from '#engine/sources/demo/demoEtcd';
import { CallFailure } from '#engine/sources/demo/store/failures';
import { RawEtcd } from '#test/etcd/rawEtcd';
import { END, range } from '#test/lists/shards';
import { makeCertificates, type Certificates } from '#test/network/certificates';
import { deadEndpoint } from '#test/network/ports';
import { encodeEnvelope } from '#test/objects/encode';
import { cli, receiptOf, type CliResult } from '#test/processes/cli';
import { node } from '#test/processes/programs';
import * as contract from './contract';
import { expectShape, words } from './shape';
import {
  copySamples,
  csvRows,
  htmlOf,
  jsonOf,
  lines,
  once,
  outcome,
  recordsOf,
  type Listed,
} from './support';

const { exitCodes, flags, tables } = contract;

/** Working directory of all commands, with the samples in it. */
const dir = copySamples();
let demo: ChildProcess;
let endpoint: string;

beforeAll(async () => {
  demo = spawn(node, [cli.main, 'demo', '--pods=400'], {
    stdio: ['ignore', 'pipe', 2],
  });
  endpoint = await new Promise((resolve, reject) => {
    demo.stdout?.on('data', (text) => {
      resolve(/127\.0\.0\.1:\d+/.exec(String(text))?.[0] ?? '');
    });
    demo.once('exit', reject);
  });
});

afterAll(() => {
  demo.kill('SIGKILL');
});

const run = (args: readonly string[], input?: string) =>
  cli.run(args, { cwd: dir, ...(input !== undefined && { input }) });

/** Runs a command against the demo etcd. */
const ask = (args: readonly string[], input?: string) =>
  run([...args, `--endpoints=${endpoint}`], input);

const header = ({ stdout }: CliResult) =>
  lines(stdout)[0]
    ?.split(/\s{2,}/)
    .join(' ');

/** The `type` of each JSON line of the receipt, in order. */
const recordTypes = ({ stderr }: CliResult) => stderr.match(/(?<=^\{"type":")\w+/gm);

describe('get', () => {
  const firstPage = once(() =>
    ask(['get', 'pods', '-l', 'app=nginx', '--limit=2', '-o', 'json', '--receipt=json']),
  );
  const allPages = once(() =>
    ask([
      ...['get', 'pods', '--selector=app=nginx', '-A', '-o', 'name', '--receipt=json'],
      ...['--stream=on', '--explain', '--metrics=get.prom'],
    ]),
  );

  it('prints a table on standard output and a text receipt on standard error', async () => {
    const result = await ask(['get', 'pods', '--stream=force']);
    expect(outcome(result)).toBe(0);
    expect(header(result)).toBe(tables.get);
    const rows = lines(result.stdout).slice(1);
    expect(rows).toHaveLength(400);
    expect(rows.filter((row) => !/^\S+ +\S+ +\S+ +\d+ +\d+$/.test(row))).toEqual([]);
    expect(result.stderr).toContain('400 keys');
    expect((await ask(['get', 'pods', '--verbose'])).stderr).toContain('/registry/pods/');
    expect(receiptOf(result.stderr).requests).toEqual([]);
  });

  it('prints a List as JSON with the token of the next page', async () => {
    const result = await firstPage();
    expect(outcome(result)).toBe(0);
    const list = JSON.parse(result.stdout) as Listed;
    expectShape(list, contract.list);
    expect(list).toMatchObject({ apiVersion: 'v1', kind: 'List' });
    expect(list.items.map(({ kind }) => kind)).toEqual(['Pod', 'Pod']);
    expect(list.metadata.continue).toMatch(/^[\w-]+$/);
    expectShape(list, { items: [{ metadata: { namespace: 'string' }, spec: 'object' }] });
  });

  it('puts outputMs in the receipt of a stream that waited for its reader', async () => {
    const args = ['get', 'pods', '-A', '-o', 'json', '--chunk-size=0', '--receipt=json'];
    const { stderr } = await cli.run([...args, `--endpoints=${endpoint}`], {
      whileRunning: async ({ stdout }) => {
        stdout!.pause();
        await expect.poll(() => stdout!.readableLength).toBeGreaterThan(0);
        await sleep(3000);
        stdout!.resume();
      },
    });
    expectShape(receiptOf(stderr).requests, [{ chunks: 'number', outputMs: 'number' }]);
  });

  it('prints a receipt as JSON lines', async () => {
    const { requests, total } = receiptOf((await firstPage()).stderr);
    for (const request of requests) expectShape(request, contract.receipt.request);
    for (const request of requests) expectShape(request, contract.receipt.answered);
    expectShape(total, contract.receipt.total);
    expectShape(total, { resourceVersion: 'string', counted: 'number' });
    expect(requests.slice(0, 3)).toMatchObject([
      { n: 1, operation: 'list', endpoint, startKey: '/registry/pods/', limit: 2, revision: '0' },
      { n: 2, startKey: expect.stringContaining('\0') as string, limit: 4 },
      { n: 3, endKey: '/registry/pods0', limit: 8 },
    ]);
    expect(total).toMatchObject({ requests: requests.length, returned: 2, streamed: false });
    expectShape(requests.at(-1), { unused: 'number' });
    expect(requests[0]).not.toHaveProperty('unused');
    expect(total).not.toHaveProperty('mayHaveSkipped');
    expect(recordTypes(await firstPage())).toEqual([...requests.map(() => 'request'), 'total']);
  });

  it('continues a list from its token', async () => {
    const list = JSON.parse((await firstPage()).stdout) as Listed;
    const rest = await ask([
      ...['get', 'pods', '-l', 'app=nginx', '--limit=2', '--follow', '--stream=off'],
      ...[`--continue=${list.metadata.continue ?? ''}`, '-o', 'ndjson'],
    ]);
    const pods = lines(rest.stdout).map((line) => JSON.parse(line) as Listed['items'][number]);
    const names = [...list.items, ...pods].map(({ metadata }) => `pod/${metadata.name}`);
    expect(names).toEqual(lines((await allPages()).stdout));
    expect(names).toHaveLength(4);
    expect(pods.map(({ kind }) => kind)).toEqual(['Pod', 'Pod']);
  });

  it('prints a List as YAML with the number of remaining objects, and one object alone', async () => {
    const result = await ask(['get', 'pods', '--limit=1', '-o', 'yaml']);
    expect([outcome(result), lines(result.stdout)[0]]).toEqual([0, 'apiVersion: v1']);
    const list = parse(result.stdout) as Listed;
    expectShape(list, contract.list);
    expect(list).toMatchObject({ kind: 'List', metadata: { remainingItemCount: 399 } });
    const { name = '', namespace = '' } = list.items[0]?.metadata ?? {};
    const pod = jsonOf(await ask(['get', 'pods', name, '-n', namespace, '-o', 'json']));
    expectShape(pod, { spec: 'object' });
    expect(pod).toMatchObject({ kind: 'Pod', metadata: { name, namespace } });
  });

  it('prints the number of remaining objects in JSON', async () => {
    const list = jsonOf(await ask(['get', 'pods', '--limit=3', '-o', 'json']));
    expect(list).toMatchObject({ metadata: { remainingItemCount: 397 } });
  });

  it("prints kubectl's columns, then the revision and the size", async () => {
    const result = await ask(['get', 'pods', '--limit=1', '-o', 'kubectl']);
    expect(header(result)).toBe(tables.getKubectl);
  });

  it('prints the key of each object with --keys-only', async () => {
    const { stdout } = await ask(['get', 'pods', '--limit=2', '--keys-only']);
    expect(stdout).toMatch(/^(?:\/registry\/pods\/[^/\s]+\/[^/\s]+\n){2}$/);
  });

  it('puts each object in exactly one of two shards of the UIDs', async () => {
    const names = async (...args: string[]) =>
      lines((await ask(['get', 'pods', '-A', '-o', 'name', ...args])).stdout);
    const shard = (from: string, to: string) => names('--shard-selector', range(from, to, 'uid'));
    const [all, low, high] = await Promise.all([names(), shard('0', '6'), shard('6', END)]);
    expect(Math.min(low.length, high.length)).toBeGreaterThan(0);
    expect([...low, ...high].sort()).toEqual(all.sort());
  });

  it('prints a wide table', async () => {
    expect(header(await ask(['get', 'pods', '--limit=1', '-o', 'wide']))).toContain(tables.getWide);
  });

  it.each(['--limit=-1', '--chunk-size=-1'])('reads %s as no limit', async (flag) => {
    const result = await ask(['get', 'pods', flag, '-o', 'name']);
    expect([outcome(result), lines(result.stdout).length]).toEqual([0, 400]);
  });

  it('takes flags before the command, and prints labels without headers', async () => {
    const labels = ['--no-headers', '-L', 'app', '--show-labels'];
    const result = await run([
      `--endpoints=${endpoint}`,
      '-l',
      'app=nginx',
      'get',
      'pods',
      ...labels,
    ]);
    expect(outcome(result)).toBe(0);
    const row = expect.stringMatching(/^(?:\S+ +){5}nginx +(?:\S+,)?app=nginx(?:,\S+)?$/) as string;
    expect(lines(result.stdout)).toEqual([row, row, row, row]);
  });

  it('does not write its counters over a file that it did not write', async () => {
    const before = readFileSync(join(dir, 'scrape.txt'), 'utf8');
    const result = await ask(['get', 'pods', '--limit=1', '--metrics=scrape.txt']);
    expect(result.code).toBe(exitCodes.usage);
    expect(readFileSync(join(dir, 'scrape.txt'), 'utf8')).toBe(before);
  });

  it('masks the values of a Secret without --show-secrets', async () => {
    const dataOf = async (...args: string[]) => {
      const { items } = jsonOf(
        await ask([...words('get secrets --limit=1 -ojson'), ...args]),
      ) as Listed;
      return items[0]?.data ?? {};
    };
    const [masked, shown] = await Promise.all([dataOf(), dataOf('--show-secrets')]);
    expectShape(Object.values(shown), ['string']);
    expect(Object.keys(masked)).toEqual(Object.keys(shown));
    for (const [key, value] of Object.entries(shown)) expect(masked[key]).not.toBe(value);
  });

  it('lists the keys of a prefix', async () => {
    const result = await ask(['get', '/registry/pods/', '--limit=1']);
    expect(header(result)).toBe(tables.getPrefix);
    expect(lines(result.stdout)).toHaveLength(2);
    const names = await ask(['get', '/registry/pods/', '--limit=1', '-o', 'name']);
    expect([outcome(names), lines(names.stdout).length]).toEqual([0, 1]);
  });

  it('reads pages of 500 without a limit', async () => {
    expect(receiptOf((await allPages()).stderr).requests[0]).toMatchObject({ limit: 500 });
  });

  it('estimates a list and compares the estimate with the receipt', async () => {
    const { estimate, estimateAgainstReceipt } = recordsOf((await allPages()).stderr);
    expectShape(estimate, contract.receipt.estimate);
    expectShape(estimateAgainstReceipt, contract.receipt.estimateAgainstReceipt);
  });

  it('writes its counters to a file that metrics reads', async () => {
    expect(outcome(await allPages())).toBe(0);
    const text = readFileSync(join(dir, 'get.prom'), 'utf8');
    for (const name of contract.counters) {
      expect(text).toMatch(new RegExp(`^${name}\\{.*\\} \\d`, 'm'));
    }
    const report = jsonOf(await run(['metrics', 'get.prom', '-o', 'json']));
    expect(report).toMatchObject({ etcd: [{ resource: 'pods', lists: 1 }] });
  });

  it('serves a list from a watch cache', async () => {
    const { code, stdout, stderr } = await ask([
      ...['get', 'deployments', '--resource-version=0', '--serve-from=watch-cache', '-o', 'name'],
      ...['--watch-cache-limit=64MiB', '--feature-gates=ListFromCacheSnapshot=true'],
      '--receipt=json',
    ]);
    expect(code).toBe(exitCodes.done);
    expect(stdout).toMatch(/^(?:deployment\.apps\/[a-z\d-]+\n)+$/);
    expect(receiptOf(stderr).total).toMatchObject({ servedBy: 'watchcache', requests: 0 });
  });
});

describe('damaged objects and compacted revisions', () => {
  beforeAll(async () => {
    const etcd = new RawEtcd(endpoint);
    // A Pod with an unknown field 99 whose spec ends in the middle of a string.
    const pod = Buffer.from('120452026e3112021a7f980605', 'hex');
    const value = encodeEnvelope('v1', 'Pod', pod);
    await etcd.put({ key: utf8('/other/pods/web/damaged'), value });
    await etcd.compact({ revision: 2n });
    etcd.close();
  });

  it('shows a damaged object, including the parts that could not be decoded', async () => {
    const result = await ask([
      ...['get', 'pods', 'damaged', '-n', 'web', '--root=/other', '-o', 'json'],
    ]);
    expect(result.code).toBe(exitCodes.failed);
    expect(JSON.parse(result.stdout)).toMatchObject({
      spec: { nodeName: 'n1' },
      'x-undecoded': { '99': 5 },
      'x-damaged': [expect.stringContaining('spec.restartPolicy') as string],
    });
  });

  it('exits with 3 for a compacted revision, and gives a token to continue with', async () => {
    const old = Buffer.from('{"v":"meta.k8s.io/v1","rv":1,"start":"a\\u0000"}').toString(
      'base64url',
    );
    const result = await ask([
      ...['get', 'pods', '--limit=5', '--receipt=json'],
      `--continue=${old}`,
    ]);
    expect(result).toMatchObject({ code: exitCodes.expired, stdout: '' });
    expectShape(receiptOf(result.stderr).total, contract.expiredError);
    expect((await ask(['token', 'check', old])).code).toBe(exitCodes.expired);
  });
});

it.each([
  ['SIGINT', exitCodes.interrupted],
  ['SIGHUP', exitCodes.hungUp],
] as const)('%s ends a list with exit code %i', async (signal, code) => {
  const silent = createServer().listen(0, '127.0.0.1');
  const connected = new Promise((resolve) => silent.once('connection', resolve));
  await new Promise((resolve) => silent.once('listening', resolve));
  const { port } = silent.address() as AddressInfo;
  const result = await cli.run(
    ['get', 'pods', `--endpoints=127.0.0.1:${port}`, '--dial-timeout=1h'],
    {
      whileRunning: async (child) => {
        await connected;
        child.kill(signal);
      },
    },
  );
  silent.close();
  expect(result.code).toBe(code);
});

describe('run', () => {
  const textQueries = once(() => ask(['run', 'queries.etcdlist', ...flags.run]));
  const yamlQueries = once(() => ask(['run', 'queries.etcdlist.yaml', '-o', 'yaml']));

  const results = async () =>
    JSON.parse((await textQueries()).stdout) as { name?: string; line: number; list?: Listed }[];
  const lists = async () =>
    parseAllDocuments((await yamlQueries()).stdout).map((document) => document.toJS() as Listed);

  it('prints the results of all queries in a file as JSON', async () => {
    const kinds = ['list', 'skipped', 'error'];
    const rows = (await results()).map((result) => [
      result.name,
      result.line,
      kinds.find((kind) => kind in result),
    ]);
    expect(rows).toEqual(contract.queries);
    for (const result of await results()) {
      expectShape(result, { request: 'string' });
      if (result.list !== undefined) expectShape(result.list, contract.list);
    }
    expect((await textQueries()).code).toBe(exitCodes.failed);
    expectShape(recordsOf((await textQueries()).stderr)['query'], contract.receipt.query);
    expect(recordTypes(await textQueries())?.[0]).toBe('query');
  });

  it('runs a query by its name, after the query whose token it needs', async () => {
    const result = await ask(['run', 'queries.etcdlist', 'second', '-o', 'name']);
    const pages = (await results()).slice(0, 2).flatMap(({ list }) => list?.items ?? []);
    expect(lines(result.stdout)).toEqual(pages.map(({ metadata }) => `pod/${metadata.name}`));
  });

  it('runs YAML queries that use every field', async () => {
    expect(outcome(await yamlQueries())).toBe(0);
    expect(await lists()).toHaveLength(5);
    for (const list of await lists()) expectShape(list, contract.list);
  });

  it('returns the same pages for YAML queries as for text queries', async () => {
    const page = { resource: 'pods', labelSelector: 'app=nginx', limit: 1 };
    const pages = [
      { ...page, name: 'a' },
      { ...page, continue: '{{a.continue}}' },
    ];
    writeFileSync(
      join(dir, 'pages.etcdlist.yaml'),
      pages.map((one) => stringify(one)).join('---\n'),
    );
    const yaml = await ask(['run', 'pages.etcdlist.yaml', '-o', 'name']);
    const text = await ask(['run', '-', '-o', 'name'], 'list pods -l app=nginx --limit=2\n');
    expect(new Set(lines(yaml.stdout)).size).toBe(2);
    expect(text).toMatchObject({ code: exitCodes.done, stdout: yaml.stdout });
  });

  it.each([
    ['!canary', exitCodes.usage],
    ['"!canary"', exitCodes.done],
  ])('with the labelSelector %s in a YAML query, exits with %i', async (selector, code) => {
    const query = `resource: pods\nlimit: 1\nlabelSelector: ${selector}\n`;
    writeFileSync(join(dir, 'negated.etcdlist.yaml'), query);
    const result = await ask(['run', 'negated.etcdlist.yaml', '-o', 'name']);
    expect([result.code, lines(result.stdout).length]).toEqual([code, code === 0 ? 1 : 0]);
  });

  it('runs a kubectl get after time', async () => {
    const run = (line: string) => ask(['run', '-', '-o', 'name'], line);
    const { stdout } = await run('kubectl get nodes');
    expect(await run('time kubectl get nodes')).toMatchObject({ code: exitCodes.done, stdout });
  });

  it('masks Secrets by default', async () => {
    const shown = (await results()).find(({ name }) => name === 'secret')?.list?.items[0];
    const masked = (await lists())[2]?.items[0];
    expect([masked?.kind, masked?.metadata.name]).toEqual(['Secret', shown?.metadata.name]);
    expect(Object.keys(masked?.data ?? {})).toEqual(Object.keys(shown?.data ?? {}));
    expect(Object.values(masked?.data ?? {})).not.toEqual(Object.values(shown?.data ?? {}));
  });

  it('reads queries from standard input, and prints wide tables', async () => {
    const queries = 'list pods --limit=1\n###\nlist /registry/pods/ --limit=1\n';
    const { stdout } = await ask(['run', '-', '-o', 'wide'], queries);
    const text = stdout.replace(/ {2,}/g, ' ');
    // More columns may follow.
    expect(text).toContain(`\n${tables.getWide} `);
    expect(text).toContain(`\n${tables.getPrefix} `);
  });

  const commands = [
    'kubectl get pods -A -l app=nginx',
    'GET /api/v1/pods?limit=2',
    'list pods \\\n  --limit=1',
  ];

  it('runs each command of a file that has no ###', async () => {
    const result = await ask(['run', '-', '-o', 'json'], commands.join('\n'));
    const queries = jsonOf(result) as { line: number; list: Listed }[];
    expect(queries.map(({ line }) => line)).toEqual([1, 2, 3]);
    expect(queries.map(({ list }) => list.items.length)).toEqual([4, 2, 1]);
  });

  it('gives a name to the next command in a file that has no ###', async () => {
    const result = await ask(
      ['run', '-', '-o', 'json'],
      commands.join('\n').replace('GET', '# @name two\nGET'),
    );
    const queries = jsonOf(result) as { name?: string }[];
    expect(queries.map(({ name }) => name)).toEqual([undefined, 'two', undefined]);
  });

  it('keeps its table of costs out of standard output', async () => {
    const result = await ask(['run', '-', '-o', 'name'], commands.join('\n###\n'));
    expect(outcome(result)).toBe(0);
    expect(result.stdout).toMatch(/^(?:pod\/\S+\n){7}$/);
  });

  it('runs no query from a file that has an error', async () => {
    const result = await ask(['run', 'findings.etcdlist']);
    expect(result).toMatchObject({ code: exitCodes.usage, stdout: '' });
  });

  /** The exit code of `run -o json`, the lines that gave a list, and those that gave an error. */
  async function runLines(file: readonly string[], ...args: string[]) {
    const { code, stdout } = await ask(['run', '-', '-ojson', ...args], file.join('\n'));
    const queries = JSON.parse(stdout) as { line: number }[];
    const linesWith = (field: string) =>
      queries.filter((query) => field in query).map(({ line }) => line);
    return { code, lists: linesWith('list'), errors: linesWith('error') };
  }

  const nodes = 'kubectl get nodes';

  it.each([
    ['fences', ['```sh', nodes, '```'], 2],
    ['a prompt', [`$ ${nodes}`], 1],
    ['words that end a block of a script', [nodes, 'fi', 'done'], 1],
    ['a list in an assignment', [`NODES=$(${nodes} -o name)`], 1],
    ['a list in a quoted assignment', [`NODES="$(${nodes} -o name)"`], 1],
    ['a list after local', [`local nodes=$(${nodes})`], 1],
    ['a list after export', [`export NODES="$(${nodes})"`], 1],
    ['a list in the head of a loop', [`for node in $(${nodes} -o name); do`, 'done'], 1],
    ['a list in a condition', [`if ${nodes}; then`, 'fi'], 1],
    ['a list in a negated condition', [`if ! ${nodes} >/dev/null; then`, 'fi'], 1],
  ])('runs a file with %s, which also passes lint and explain', async (_, file, line) => {
    expect(await runLines(file)).toEqual({ code: exitCodes.done, lists: [line], errors: [] });
    writeFileSync(join(dir, 'runbook.etcdlist'), file.join('\n'));
    const checks = ['lint', 'explain'].map((command) => run([command, 'runbook.etcdlist']));
    expect((await Promise.all(checks)).map(outcome)).toEqual([0, 0]);
  });

  it.each([
    'pods=$(kubectl get pods -A -l app=nginx)',
    'kubectl get pods -A -l app=nginx | grep "$node"',
    'kubectl get pods -A -l app=nginx > "$folder/pods.txt"',
    'kubectl get pods -A 2>/dev/null -l app=nginx',
  ])('keeps the selector of %s', async (line) => {
    const queries = jsonOf(await ask(['run', '-', '-ojson'], line)) as { list: Listed }[];
    expect(queries.map(({ list }) => list.items.length)).toEqual([4]);
  });

  it('exits with 2 for a variable among the words behind a redirection', async () => {
    const result = await ask(['run', '-'], `${nodes} 2>/dev/null $FLAGS`);
    expect(result).toMatchObject({ code: exitCodes.usage, stdout: '' });
  });

  it.each(['1.30', '1.33.2'])(
    '--kubernetes-version=%s does not change the rows',
    async (version) => {
      const listed = (...args: string[]) => ask(['run', '-', '-oname', ...args], nodes);
      const [plain, older] = await Promise.all([
        listed(),
        listed(`--kubernetes-version=${version}`),
      ]);
      expect(plain.stdout).toMatch(/^node\//);
      expect([outcome(older), older.stdout]).toEqual([0, plain.stdout]);
    },
  );

  it('--keep-going runs the valid queries of a file with an error, and exits with 2', async () => {
    const result = await runLines([nodes, "list pods -l 'tier notin (db'", nodes], '--keep-going');
    expect(result).toEqual({ code: exitCodes.usage, lists: [1, 3], errors: [2] });
  });

  it('--keep-going runs no command of a here-document', async () => {
    const file = ['ssh bastion <<END', 'kubectl get secrets -A', 'END', nodes];
    expect(await runLines(file, '--keep-going')).toMatchObject({ lists: [4] });
  });

  it('--keep-going has the request and the error of a line that is no query', async () => {
    const file = ['set -eu', 'kubectl get all', nodes].join('\n');
    const { stdout } = await ask(['run', '-', '-ojson', '--keep-going'], file);
    const queries = JSON.parse(stdout) as { line: number }[];
    expectShape(
      queries.find(({ line }) => line === 2),
      { request: 'string', error: 'string' },
    );
    expect(queries.at(-1)).toMatchObject({ line: 3, list: { kind: 'List' } });
  });

  it('--keep-going runs no command of a quoted text', async () => {
    const file = ['ssh bastion "', 'kubectl get secrets -A', '"', nodes];
    expect(await runLines(file, '--keep-going')).toMatchObject({ lists: [4] });
  });

  it.each(['kubectx staging', `NODES=$(${nodes}); kubectx staging`])(
    '--keep-going stops at %s, which changes the cluster',
    async (line) => {
      const result = await runLines([nodes, line, nodes], '--keep-going');
      expect(result).toEqual({ code: exitCodes.usage, lists: [1], errors: [2] });
    },
  );

  it('--keep-going runs no later query after a change of the cluster behind a pipe', async () => {
    const file = [nodes, 'kubectl get namespaces | grep -q shop && kubectx staging', nodes];
    const { code, lists } = await runLines(file, '--keep-going');
    expect([code, lists[0]]).toEqual([exitCodes.usage, 1]);
    expect(lists).not.toContain(3);
  });

  it('runs the last line of a file although it changes the cluster behind a pipe', async () => {
    const result = await runLines([`${nodes} | grep -q edge && kubectx staging`]);
    expect(result).toEqual({ code: exitCodes.done, lists: [1], errors: [] });
  });
});

it('--verbose does not change the rows of get and run', async () => {
  const query = 'pods -l app=nginx --limit=3';
  const { stdout } = await ask(words(`get ${query} -oname`));
  expect(lines(stdout)).toHaveLength(3);
  const same = { code: exitCodes.done, stdout };
  expect(await ask(words(`get ${query} -oname --verbose`))).toMatchObject(same);
  expect(await ask(words('run - -oname --verbose'), `list ${query}`)).toMatchObject(same);
});

describe('usage', () => {
  it('prints objects and bytes as JSON', async () => {
    const usage = jsonOf(await ask(['usage', '-o', 'json'])) as {
      resources: { resource: string }[];
    };
    expectShape(usage, contract.usage);
    const pods = usage.resources.find(({ resource }) => resource === 'pods');
    expectShape(pods, contract.usageByNamespace);
    expect(pods).toMatchObject({ objects: 400, prefix: '/registry/pods/' });
  });

  it('prints exact figures as CSV', async () => {
    const result = await ask(['usage', '--exact', '--yes', '-o', 'csv']);
    expect(csvRows(result, contract.csv.usage)).toContainEqual(
      expect.stringMatching(/^pods,,400,\d+,0,/),
    );
  });
});

describe('connections', () => {
  const onePod = ['get', 'pods', '--limit=1', '-o', 'name'];
  const found = { code: exitCodes.done, stdout: expect.stringMatching(/^pod\/\S+\n$/) as string };
  /** Points at a port where nothing listens. */
  const elsewhere = async () => ({ ETCDCTL_ENDPOINTS: await deadEndpoint() });

  it('--from-manifest reads the endpoint from an API server manifest, and refuses other files', async () => {
    const command = ['kube-apiserver', `--etcd-servers=http://${endpoint}`];
    const pod = {
      apiVersion: 'v1',
      kind: 'Pod',
      spec: { containers: [{ name: 'server', command }] },
    };
    writeFileSync(join(dir, 'kube-apiserver.yaml'), stringify(pod));
    const options = { cwd: dir, env: await elsewhere() };
    const from = (file: string) => cli.run([...onePod, `--from-manifest=${file}`], options);
    expect(await from('kube-apiserver.yaml')).toMatchObject(found);
    expect(await from('findings.yaml')).toMatchObject({ code: exitCodes.usage, stdout: '' });
  });

  it.skipIf(process.platform === 'win32')('--endpoints takes a Unix socket', async () => {
    const socket = join(dir, 'etcd.sock');
    const { hostname, port } = new URL(`http://${endpoint}`);
    const relay = createServer((client) => {
      pipeline(client, connect(Number(port), hostname), client, () => undefined);
    });
    await new Promise<void>((resolve) => relay.listen(socket, resolve));
    onTestFinished(() => void relay.close());
    expect(await run([...onePod, `--endpoints=unix://${socket}`])).toMatchObject(found);
  });

  it('ETCDCTL_ENDPOINTS names the etcd', async () => {
    expect(await cli.run(onePod, { env: { ETCDCTL_ENDPOINTS: endpoint } })).toMatchObject(found);
  });

  it('doctor prints its steps, and exits with 0 when etcd answers', async () => {
    const result = await ask(['doctor']);
    expect(outcome(result)).toBe(0);
    expect(result.stdout).not.toBe('');
  });

  it('doctor and get exit with 1 when nothing listens, also for an unknown resource', async () => {
    const env = { ...(await elsewhere()), ETCDCTL_DIAL_TIMEOUT: '1s' };
    const [doctor, get, unknown] = await Promise.all([
      cli.run(['doctor'], { env }),
      cli.run(onePod, { env }),
      cli.run(['get', 'unicorns'], { env }),
    ]);
    expect(unknown.code).toBe(exitCodes.failed);
    expect(doctor.code).toBe(exitCodes.failed);
    expect(doctor.stdout).not.toBe('');
    expect(get).toMatchObject({ code: exitCodes.failed, stdout: '' });
  });
});

it.each(Object.entries(contract.failures))(
  '%s prints no rows and exits with %i',
  async (command, code) => {
    expect(await ask(command.split(' '))).toMatchObject({ code, stdout: '' });
  },
);

it('compare reads a list in four ways', async () => {
  const result = await ask(['compare', 'pods', ...flags.compare]);
  expect(outcome(result)).toBe(0);
  const compared = JSON.parse(result.stdout) as { ways: { way: string; returned: number }[] };
  expectShape(compared, contract.comparison);
  expect(compared).not.toMatchObject({ agreed: 0 });
  expect(compared.ways.map(({ way }) => way)).toEqual(['pages', 'stream', 'naive', 'adaptive']);
  expect(new Set(compared.ways.map(({ returned }) => returned))).toEqual(new Set([4]));
  expectShape(recordsOf(result.stderr)['run'], contract.receipt.run);
});

it('compare takes its ways in any order, and marks a stream that it closed early', async () => {
  const result = await ask(
    words('compare pods -l app=nginx --limit=2 --ways=stream,pages -y -ojson'),
  );
  expect(jsonOf(result)).toMatchObject({
    ways: [
      { way: 'stream', closedEarly: true },
      { way: 'pages', closedEarly: false },
    ],
  });
});

it.each(['probe', 'resources'] as const)('%s prints a table', async (command) => {
  const result = await ask([command]);
  expect(outcome(result)).toBe(0);
  expect(header(result)).toMatch(new RegExp(`^${tables[command]}\\b`));
  if (command === 'resources') expect(result.stdout).toMatch(/^pods +400 +namespaced +pods\b/m);
});

it('probe exits with 0 if etcd denies only its status', async () => {
  const etcd = await startDemoEtcd({
    onCall: (method) => {
      if (method.endsWith('Status')) {
        throw new CallFailure(status.PERMISSION_DENIED, 'etcdserver: permission denied');
      }
    },
  });
  onTestFinished(() => etcd.stop());
  expect(outcome(await run(['probe', `--endpoints=${etcd.endpoint}`]))).toBe(0);
});

it('explain names the namespace that has all matches', async () => {
  const etcd = await startDemoEtcd();
  onTestFinished(() => etcd.stop());
  for (let i = 0; i < 200; i++) {
    const namespace = i < 3 ? 'shop' : 'depot';
    const metadata = { name: `p${i}`, namespace, labels: { team: namespace } };
    const pod = JSON.stringify({ apiVersion: 'v1', kind: 'Pod', metadata });
    etcd.store.put(utf8(`/registry/pods/${namespace}/p${i}`), utf8(pod));
  }
  const result = await run(
    words(`explain pods -A -l team=shop --measure -ojson --endpoints=${etcd.endpoint}`),
  );
  expect(jsonOf(result)).toHaveProperty(
    'cheaper',
    expect.arrayContaining([expect.objectContaining({ name: 'oneNamespace', namespace: 'shop' })]),
  );
});

it('explain warns and exits with 0 if only ETCDCTL_ENDPOINTS names an etcd that is down', async () => {
  const env = { ETCDCTL_ENDPOINTS: await deadEndpoint() };
  const result = await cli.run(words('explain pods -ojson'), { env });
  expectShape(jsonOf(result), contract.explanation);
  expect(result.stderr).toContain('warning:');
});

it('overview answers only what fills an etcd, and names the rest as a blind spot', async () => {
  const overview = jsonOf(await ask(['overview', '-o', 'json'])) as {
    parts: { tables: unknown }[];
  };
  expectShape(overview, contract.overview);
  expectShape(overview.parts[0]?.tables, contract.overviewTables);
  expect(overview).toMatchObject({ parts: [{ question: 'usage' }] });
  expectShape(overview, { blindSpots: ['string'] });
});

it('overview prints a page about a live etcd', async () => {
  expect(htmlOf(await ask(['overview', '-o', 'html']))).toContain('pods');
});

it('demo runs a command against its own etcd, and returns its exit code', async () => {
  const missing = ['get', 'pods', 'nobody', '-n', 'nowhere', '--receipt=json'];
  const result = await run(['demo', ...flags.demo, '--', ...missing]);
  expect(result).toMatchObject({ code: exitCodes.failed, stdout: '' });
  expectShape(receiptOf(result.stderr).total, contract.totalError);
});

describe('etcdctl environment variables', () => {
  let certificates: Certificates;
  /** Whether each client had a certificate that the server accepts. */
  const authorized: boolean[] = [];
  /** Path and body of each call. */
  const calls: string[] = [];
  const sessions = new Set<ServerHttp2Session>();
  let server: ReturnType<typeof createSecureServer>;
  let address: string;

  beforeAll(async () => {
    certificates = makeCertificates();
    server = createSecureServer({
      key: readFileSync(certificates.serverKey),
      cert: readFileSync(certificates.serverCert),
      ca: readFileSync(certificates.ca),
      requestCert: true,
      rejectUnauthorized: false,
    });
    server.on('session', (session) => {
      sessions.add(session);
      authorized.push((session.socket as TLSSocket).authorized);
    });
    server.on('stream', (stream: ServerHttp2Stream, headers) => {
      stream.on('data', (body: Buffer) =>
        calls.push(`${headers[':path'] ?? ''} ${body.toString()}`),
      );
      stream.on('end', () => {
        const refusal = { 'grpc-status': '3', 'grpc-message': 'etcdserver: authentication failed' };
        const type = { ':status': 200, 'content-type': 'application/grpc' };
        stream.respond({ ...type, ...refusal }, { endStream: true });
      });
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  });

  afterAll(() => {
    for (const session of sessions) session.destroy();
    server.close();
    certificates.remove();
  });

  const get = async (env: Record<string, string>) => {
    authorized.length = 0;
    calls.length = 0;
    const result = await cli.run(['get', 'pods', '--limit=1'], { env });
    expect(result.code).toBe(exitCodes.failed);
  };

  it('sends the client certificate, user and password', async () => {
    await get({
      ETCDCTL_ENDPOINTS: `https://${address}`,
      ETCDCTL_CACERT: certificates.ca,
      ETCDCTL_CERT: certificates.clientCert,
      ETCDCTL_KEY: certificates.clientKey,
      ETCDCTL_USER: 'reader',
      ETCDCTL_PASSWORD: 'correct horse',
    });
    expect(authorized[0]).toBe(true);
    expect(calls[0]).toMatch(/^\/etcdserverpb\.Auth\/Authenticate .*reader.*correct horse/s);
  });

  it.each([
    ['localhost', true],
    ['etcd.example', false],
  ])('opens an encrypted key, and expects the server name %s', async (name, isConnected) => {
    authorized.length = 0;
    calls.length = 0;
    const env = {
      ETCDCTL_ENDPOINTS: `https://${address}`,
      ETCDCTL_CACERT: certificates.ca,
      ETCDCTL_CERT: certificates.clientCert,
      ETCDCTL_KEY: certificates.encryptedClientKey,
      ETCD_LIST_KEY_PASSPHRASE: certificates.passphrase,
      ETCD_LIST_SERVER_NAME: name,
    };
    await cli.run(['get', 'pods', '--limit=1'], { env });
    expect(authorized[0] === true && calls.length > 0).toBe(isConnected);
  });

  it('connects without verifying the server certificate', async () => {
    await get({
      ETCDCTL_ENDPOINTS: address,
      ETCDCTL_INSECURE_TRANSPORT: 'false',
      ETCDCTL_INSECURE_SKIP_TLS_VERIFY: 'true',
    });
    expect(calls).toContainEqual(expect.stringMatching(/^\/etcdserverpb\.KV\/Range/));
  });
});

it.each(['ETCDCTL_DIAL_TIMEOUT', 'ETCDCTL_COMMAND_TIMEOUT'])('reads %s', async (name) => {
  const { code, stderr } = await cli.run(['get', 'pods'], { env: { [name]: 'soon' } });
  expect(code).toBe(exitCodes.usage);
  expect(stderr).toContain(name);
});

it.each([{ NO_COLOR: '1' }, { TERM: 'dumb' }])('prints no colours with %j', (env) => {
  expect(wantsColour(true, { TERM: 'xterm', ...env })).toBe(false);
});
