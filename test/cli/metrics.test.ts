/** The `metrics` command, and the `--metrics` flag of lists. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { startDemoEtcd, type DemoEtcd } from '#engine/sources/demo/demoEtcd';
import { seedCluster } from '#engine/sources/demo/seed/seed';
import { cli, expectCalm, expectGolden, receiptOf, type CliResult } from '#test/processes/cli';
import { runCommand, useFolder } from '#test/processes/inProcess';
import { tempFolder } from '#test/tempFolder';

const scrapes = join(import.meta.dirname, 'scrapes');
const text = (name: string): string => readFileSync(join(scrapes, name), 'utf8');

let etcd: DemoEtcd;
const dir = tempFolder();
useFolder(scrapes);

beforeAll(async () => {
  etcd = await startDemoEtcd();
  await seedCluster(etcd.store, { pods: 2000 });
});

afterAll(async () => {
  await etcd.stop();
});

async function metrics(args: readonly string[], input?: string | Uint8Array): Promise<CliResult> {
  const result = await runCommand(['metrics', ...args], { ...(input !== undefined && { input }) });
  expectCalm(result);
  return result;
}

function inDir(name: string, content: string | Uint8Array): string {
  const file = join(dir, name);
  writeFileSync(file, content);
  return file;
}

describe('metrics', () => {
  it.each([
    ['metrics-1.33.txt', ['1.33.txt']],
    ['metrics-1.37.txt', ['1.37.txt']],
    ['metrics-since.txt', ['1.37.txt', '--since', '1.37-older.txt', '--sort=requests']],
    ['metrics-by-server.txt', ['1.33.txt', '1.37.txt', '--by-server', '--top=3']],
  ])('%s', async (golden, args) => {
    const { code, stdout } = await metrics([...args, '--verbose']);
    expect(code).toBe(0);
    expectGolden(golden, stdout);
  });

  it('starts with the verdict, and shows only the rows that it names', async () => {
    expectGolden('metrics-verdict.txt', (await metrics(['1.33.txt'])).stdout);
  });

  it.each([
    [['--top=1'], ['pods']],
    [['--top=0'], ['pods', 'replicasets.apps', 'secrets', 'configmaps']],
    [
      ['--sort=requests', '--top=2'],
      ['pods', 'replicasets.apps'],
    ],
    [['--by-server'], ['pods', 'replicasets.apps', 'secrets', 'configmaps']],
  ])('shows rows for %j without --verbose', async (flags, names) => {
    const { stdout } = await metrics(['1.37.txt', ...flags]);
    const table = /^RESOURCE.*\n((?:[a-z].*\n)+)/m.exec(stdout)?.[1] ?? '';
    expect(table.match(/^\S+/gm)).toEqual(names);
  });

  it('prints the same numbers as JSON', async () => {
    const { code, stdout } = await metrics(['1.37.txt', '-o', 'json']);
    expect(code).toBe(0);
    expectGolden('metrics-1.37.json', stdout);
    expect(JSON.parse(stdout)).toMatchObject({
      etcd: [{ resource: 'pods', fetched: 762_000, verdict: 'spiral' }, {}, {}],
      watchCache: [{ resource: 'pods', lists: 1200 }, {}],
    });
  });

  it('reads standard input, and mentions skipped metrics only with --verbose', async () => {
    const piped = await metrics(['-'], text('1.33.txt'));
    const named = await metrics(['1.33.txt']);
    expect(piped.stdout.replace('stdin', '1.33.txt')).toEqual(named.stdout);
    expect(named.stderr).toBe('');
    const verbose = await metrics(['1.33.txt', '--verbose']);
    expect(verbose.stderr).toBe('note: 3 other metrics were skipped\n');
  });

  it('reads gzip files and Prometheus query results', async () => {
    const packed = inDir('1.33.txt.gz', gzipSync(text('1.33.txt')));
    expect((await metrics([packed])).stdout).toContain('selector death spiral');
    const sample = (resource: string, value: string) => ({
      metric: { __name__: 'apiserver_storage_list_fetched_objects_total', resource },
      value: [1435781451.781, value],
    });
    const result = [sample('pods', '5000'), sample('secrets', '7000')];
    const answer = { status: 'success', data: { resultType: 'vector', result } };
    const queried = await metrics(['-', '-o', 'json'], gzipSync(JSON.stringify(answer)));
    expect(JSON.parse(queried.stdout)).toMatchObject({
      etcd: [
        { resource: 'secrets', fetched: 7000 },
        { resource: 'pods', fetched: 5000 },
      ],
    });
  });

  it('reads UTF-16, which some shells write', async () => {
    const utf16 = inDir('utf16.txt', Buffer.from(`\ufeff${text('1.33.txt')}`, 'utf16le'));
    expect((await metrics([utf16])).stdout).toContain('selector death spiral');
  });

  it('reads lines that end with CR alone', async () => {
    const oldMac = inDir('old-mac.txt', text('1.33.txt').replaceAll('\n', '\r'));
    expect((await metrics([oldMac])).stdout).toContain('selector death spiral');
  });
});

describe('bad input', () => {
  it('fails with an exit code and a clear message', async () => {
    const cases: readonly (readonly [readonly string[], string | Uint8Array, number, string])[] = [
      [[], '', 2, 'FILE is missing'],
      [['absent.txt'], '', 2, 'absent.txt cannot be read: there is no such file'],
      [['.'], '', 2, 'cannot be read: it is a folder'],
      [['-'], '', 1, 'standard input is empty: use the output of "kubectl get --raw /metrics"'],
      [['-'], 'up 1\n', 1, 'standard input has no list metrics'],
      [['-'], 'apiserver_storage_objects{resource="jobs.batch"} 7000\n', 1, '7,000 jobs.batch'],
      [['-'], '{"a":1}', 1, 'standard input is not in Prometheus text format'],
      [['-'], '{"status":"error","error":"no query"}', 1, 'answered with an error: no query'],
      [['-'], 'ab\0', 1, 'standard input cannot be read: it is not text'],
      [['-', '-'], '', 2, 'standard input is given twice'],
      [['-', '--since', '-'], '', 2, 'standard input is given twice'],
      [
        ['-', '--sort=size'],
        '',
        2,
        '--sort "size" must be one of fetched, evaluated, requests, time',
      ],
      [['-', '--top=-1'], '', 2, '--top -1 must not be negative: give 0 for all rows'],
      [['-', '--top=x'], '', 2, '--top "x" is not a whole number'],
      [['-', '--interval=5s'], '', 2, '--interval needs --since'],
      [['-', '--since=1.37.txt', '--interval=soon'], '', 2, 'is not a duration'],
      [['1.37-older.txt', '--since=1.37.txt'], '', 1, 'swap the two scrapes'],
      [['-o', 'xml', '-'], '', 2, '--output "xml" must be one of table, json'],
    ];
    for (const [args, input, code, sentence] of cases) {
      const result = await metrics(args, input);
      expect([result.code, result.stdout], args.join(' ')).toEqual([code, '']);
      expect(result.stderr, args.join(' ')).toContain(sentence);
    }
  });

  it('reports a truncated line and uses the rest', async () => {
    const whole = text('1.37.txt');
    const at = whole.indexOf('resource="secrets",storage="etcd"} 54000');
    const result = await metrics(['-', '--verbose'], whole.slice(0, at));
    expect(result.code).toBe(0);
    expect(result.stdout).toMatch(/^pods .* unknown$/m);
    expect(result.stdout).toContain('the scrape has no count of fetched or returned objects');
    expect(result.stderr).toMatch(
      /^warning: stdin:\d+: skipped: its labels are not closed: the text ends in the middle of it$/m,
    );
  });

  it('limits the warnings when many lines are bad', async () => {
    const { stderr } = await metrics(['-'], `${'%\n'.repeat(100)}${text('1.37.txt')}`);
    expect(stderr.split('\n').filter((line) => line.startsWith('warning:'))).toHaveLength(6);
    expect(stderr).toContain('95 more lines were skipped');
  });

  it('escapes control characters', async () => {
    const bad = text('1.37.txt').replaceAll(
      'resource="secrets"',
      'resource="\x1b[2J\u202esecrets"',
    );
    for (const flag of ['--verbose', '--top=9']) {
      const { stdout } = await metrics(['-', flag], bad);
      expect(stdout).toContain('\\x1b[2J\\u202esecrets');
      expect(stdout.replaceAll('\n', '')).not.toMatch(/\p{Cc}|\u202e/u);
    }
  });

  it('stops on Ctrl-C while standard input stays open', async () => {
    const result = await cli.run(['metrics', '-'], {
      keepsInput: true,
      whileRunning: async (child) => {
        await new Promise((resolve) => child.stdin?.write('up 1\n'.repeat(200_000), resolve));
        child.kill('SIGINT');
      },
    });
    expectCalm(result);
    expect([result.code, result.stderr, result.stdout]).toEqual([130, 'interrupted\n', '']);
  });
});

describe('--metrics', () => {
  const get = (...args: string[]) =>
    runCommand([...args, '--receipt=json', '-o', 'name', '--endpoints', etcd.endpoint]);

  it('writes counts that match the receipt', async () => {
    const result = await get(
      'get',
      'pods',
      '-l',
      'app=nginx',
      '--limit=5',
      `--metrics=${dir}/own.txt`,
    );
    expectCalm(result);
    const { total, requests } = receiptOf(result.stderr);
    const { stdout } = await metrics([join(dir, 'own.txt'), '-o', 'json']);
    expect(JSON.parse(stdout)).toMatchObject({
      servers: [{ labels: 'storage' }],
      etcd: [
        {
          resource: 'pods',
          lists: 1,
          fetched: total?.['fetched'],
          evaluated: total?.['evaluated'],
          returned: 5,
          requests: requests.length,
          streamedLists: 0,
        },
      ],
      watchCache: [],
    });
  });

  it('adds up the lists of a query file, even if one fails', async () => {
    const queries = inDir(
      'q.etcdlist',
      'list pods --limit=7\n###\nlist frobs.example.com --limit=1\n',
    );
    const result = await get('run', queries, `--metrics=${dir}/run.txt`, '--keep-going');
    expect(result.code).toBe(2);
    const { stdout } = await metrics([join(dir, 'run.txt'), '-o', 'json']);
    expect(JSON.parse(stdout)).toMatchObject({ etcd: [{ lists: 1, returned: 7 }] });
  });

  it.each([
    ['a scrape', '# HELP apiserver_storage_list_total [ALPHA] Number of LIST requests\n'],
    ['any other text', '# notes'],
    [
      'its own file with a note added',
      `${readFileSync('test/compat/samples/own-metrics.txt', 'utf8')}# before the upgrade\n`,
    ],
  ])('refuses to overwrite %s, before any read', async (_, text) => {
    const file = inDir('theirs.txt', text);
    const before = etcd.calls.length;
    const { code, stderr } = await get('get', 'pods', `--metrics=${file}`);
    expect([code, readFileSync(file, 'utf8')]).toEqual([2, text]);
    expect(stderr).toContain('theirs.txt, which has text that etcd-list did not write');
    expect(etcd.calls.length).toBe(before);
  });

  it.each([
    ['an empty file', ''],
    [
      'a file of the first release',
      '# HELP apiserver_storage_list_total LIST requests served from storage.\n# TYPE apiserver_storage_list_total counter\n',
    ],
  ])('replaces %s, and then its own output', async (_, text) => {
    const file = inDir('again.txt', text);
    for (const limit of [3, 4]) {
      expect((await get('get', 'pods', `--limit=${limit}`, `--metrics=${file}`)).code).toBe(0);
      const { stdout } = await metrics([file, '-o', 'json']);
      expect(JSON.parse(stdout)).toMatchObject({ etcd: [{ lists: 1, returned: limit }] });
    }
  });

  it('masks a JSON Web Token in a key prefix, in the file and in the receipt', async () => {
    const header = Buffer.from('{"alg":"RS256"}').toString('base64url');
    const file = inDir('token.txt', '');
    const { stderr } = await get(
      'get',
      `/api/v1/pods?continue=${header}.e30.a`,
      `--metrics=${file}`,
    );
    for (const text of [stderr, readFileSync(file, 'utf8')]) {
      expect(text).toContain('continue=(a JSON Web Token');
      expect(text).not.toContain(header);
    }
  });

  it('reports an unwritable file before any read', async () => {
    const before = etcd.calls.length;
    const results = await Promise.all([
      get('get', 'pods', '--metrics=no/such/folder'),
      get('get', 'pods', '--metrics=.'),
      get('get', 'pods', '--metrics=-'),
      get('get', 'pods', '--metrics='),
    ]);
    expect(results.map(({ code }) => code)).toEqual([2, 2, 2, 2]);
    expect(results[0].stderr).toContain('--metrics no/such/folder cannot be written: there is no');
    expect(results[1].stderr).toContain('cannot be written: it is a folder');
    expect(results[2].stderr).toContain('--metrics needs a file');
    expect(etcd.calls.length).toBe(before);
  });
});
