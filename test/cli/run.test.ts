/** `run` against an embedded etcd whose calls a test can block. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { CallRecord } from '#engine/sources/demo/grpc/calls';
import { startDemoEtcd, type DemoEtcd } from '#engine/sources/demo/demoEtcd';
import { seedCluster } from '#engine/sources/demo/seed/seed';
import { cli, expectCalm, expectGolden, masked, receiptOf } from '#test/processes/cli';
import { runCommand, useFolder } from '#test/processes/inProcess';
import { tempFolder } from '#test/tempFolder';
import { waitFor } from '#test/waitFor';

const QUERIES = `# Which nginx pods are there, and how much is read to find them?

### The first page
# @name page1
GET /api/v1/pods?labelSelector=app%3Dnginx&limit=5

### The next one
# @name page2
list pods -l app=nginx \\
  --limit=5 --continue={{page1.continue}}

###
kubectl get widgets.example.com -A -o name
`;

let etcd: DemoEtcd;
const dir = tempFolder();
/** Calls wait for the promise that this returns, if any. */
let hold: (call: CallRecord) => Promise<void> | undefined = () => undefined;

beforeAll(async () => {
  writeFileSync(join(dir, 'nginx.etcdlist'), QUERIES);
  etcd = await startDemoEtcd({ onCall: () => hold(etcd.calls.at(-1)!) });
  await seedCluster(etcd.store, { pods: 2000 });
});

afterAll(async () => {
  await etcd.stop();
});
useFolder(dir);

const run = (args: readonly string[], input?: string) =>
  runCommand(['run', ...args, '--endpoints', etcd.endpoint], {
    ...(input !== undefined && { input }),
  });
const demo = (...args: string[]) => runCommand(['demo', '--pods=2000', '--', 'run', ...args]);
const lines = (text: string): string[] => text.split('\n').filter((line) => line !== '');

describe('running a query file', () => {
  it('runs inside a demo', async () => {
    const result = await demo('nginx.etcdlist', '-o', 'name', '--verbose');
    expectCalm(result);
    expect(result.code).toBe(0);
    expect(lines(result.stdout)).toHaveLength(30);
    expectGolden('run-demo.txt', masked(result.stderr));
  });

  it('returns the same rows as get, page after page', async () => {
    const two = await run(['nginx.etcdlist', 'page2', '-o', 'name']);
    const all = await runCommand([
      ...['get', 'pods', '-l', 'app=nginx', '-o', 'name', '--endpoints', etcd.endpoint],
    ]);
    expect([two.code, all.code]).toEqual([0, 0]);
    expect(lines(two.stdout)).toEqual(lines(all.stdout).slice(0, 10));
  });

  it('exits with 2 for errors in the file, before any read', async () => {
    const before = etcd.calls.length;
    const result = await run(['-'], "list pods --limit=1\n###\nlist pods -l 'a in ('\n");
    expectCalm(result);
    expect([result.code, result.stdout, etcd.calls.length - before]).toEqual([2, '', 0]);
    expect(result.stderr).toMatch(
      /^stdin:3:20: error: The list of values has no closing parenthesis\. unable to parse requirement: .*\n.*\n.*\nerror: standard input has 1 error: no query was run\. Add --keep-going .*\n$/,
    );
  });

  it('runs YAML from standard input', async () => {
    const result = await run(
      ['-', '-o', 'json', '--receipt=json'],
      'name: one\nresource: pods\nlimit: 3\n---\nname: two\nresource: pods\nlimit: 4\ncontinue: "{{one.continue}}"\n',
    );
    expectCalm(result);
    expect(result.code).toBe(0);
    const all = JSON.parse(result.stdout) as { name: string; list: { items: unknown[] } }[];
    expect(all.map(({ name, list }) => [name, list.items.length])).toEqual([
      ['one', 3],
      ['two', 4],
    ]);
    expect(receiptOf(result.stderr).requests).toHaveLength(2);
  });
});

describe('failures and interruptions', () => {
  it('exits with the code of the first failure', async () => {
    const expired = 'list pods --limit=1 --resource-version=1 --resource-version-match=Exact';
    const input = `${expired}\n###\nlist nosuches\n###\nlist pods --limit=1\n`;
    etcd.store.compact(2n);
    const [stopped, kept] = [await run(['-'], input), await run(['-', '--keep-going'], input)];
    expectCalm(stopped);
    expectCalm(kept);
    expect([stopped.code, kept.code]).toEqual([3, 3]);
    expect(stopped.stderr).toMatch(/3 queries: 1 failed, 2 not run$/m);
    expect(kept.stderr).toMatch(/3 queries: 1 done, 2 failed$/m);
    expect(kept.stdout).toMatch(/\n\n### list pods --limit=1\nNAMESPACE/);
  });

  it('cancels the read on Ctrl-C and runs no more queries', async () => {
    const before = etcd.calls.length;
    const held = new Promise<void>(() => undefined);
    hold = ({ method }) => (/\/(?:Range|RangeStream)$/.test(method) ? held : undefined);
    const result = await cli.run(
      ['run', 'nginx.etcdlist', '--keep-going', '--endpoints', etcd.endpoint],
      {
        cwd: dir,
        whileRunning: async (child) => {
          const call = await waitFor(
            () => etcd.calls.slice(before).find(({ method }) => /Range/.test(method)),
            { timeoutMs: 60_000 },
          );
          child.kill('SIGINT');
          await waitFor(() => call.cancelled, { timeoutMs: 60_000 });
        },
      },
    );
    hold = () => undefined;
    expectCalm(result);
    expect(result.code).toBe(130);
    expect(result.stderr).toMatch(/\ninterrupted\n$/);
    expect(etcd.calls.slice(before).filter(({ method }) => /Range/.test(method))).toHaveLength(1);
  });

  it('exits with 0 when the reader closes the pipe', async () => {
    const result = await cli.run(['run', '-', '-o', 'name', '--endpoints', etcd.endpoint], {
      input: `list pods\n###\n`.repeat(40),
      whileRunning: (child) => {
        child.stdout?.once('data', () => child.stdout?.destroy());
        return Promise.resolve();
      },
    });
    expectCalm(result);
    expect(result.code).toBe(0);
    expect(result.stderr).not.toContain('error');
    expect(result.stderr).not.toContain('40 queries');
  });
});
