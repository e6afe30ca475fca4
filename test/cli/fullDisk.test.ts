/** A limit on the file size cuts a write short, as a disk does that fills up. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { shellWord } from '../../server/common/shellWord';
import { cli } from './process';

const dir = mkdtempSync(join(tmpdir(), 'etcd-list-full-'));
afterAll(() => {
  rmSync(dir, { recursive: true });
});

const event = {
  kind: 'Event',
  stage: 'ResponseComplete',
  verb: 'list',
  requestURI: '/api/v1/pods',
  user: { username: 'reader' },
  responseStatus: { code: 200 },
};
writeFileSync(join(dir, 'audit.log'), `${JSON.stringify(event)}\n`);
writeFileSync(join(dir, 'pods.etcdlist'), 'list pods -n web --limit=1\n');
writeFileSync(
  join(dir, 'scrape.txt'),
  'apiserver_storage_list_total{resource="pods"} 1\napiserver_storage_list_fetched_objects_total{resource="pods"} 9\n',
);

const LIMIT = 1024;

/** Runs the command line where no file can grow beyond `LIMIT`. The file `full` has room for one byte. */
function runLimited(args: string) {
  writeFileSync(join(dir, 'full'), 'x'.repeat(LIMIT - 1));
  const program = [process.execPath, cli.main].map(shellWord).join(' ');
  const command = `ulimit -f ${LIMIT / 1024}; ${program} ${args}`;
  return spawnSync('bash', ['-c', command], { cwd: dir, encoding: 'utf8' });
}

const demo = 'demo --pods=20 --';

it.each([
  'audit audit.log -o json',
  'explain pods',
  'lint pods.etcdlist -o json',
  'metrics scrape.txt',
  'token encode --rv 1 --start a',
  '--version',
  `${demo} usage`,
  `${demo} get pods --limit=1 -o name`,
])('%s fails when its last write is cut short', (args) => {
  const { status, stderr } = runLimited(`${args} >> full`);
  expect(stderr).toContain('error: cannot write to standard output: the file is too large\n');
  expect([status, statSync(join(dir, 'full')).size]).toEqual([1, LIMIT]);
});

it('prints all rows and fails when the receipt is cut short', () => {
  const { status, stdout } = runLimited(`${demo} get pods -o name --receipt=json 2>> full`);
  expect(stdout.trim().split('\n')).toHaveLength(20);
  expect(status).toBe(1);
});

it('fails when the metrics file is cut short', () => {
  const { status, stderr } = runLimited(`${demo} get pods -o name --metrics=own.txt`);
  expect(stderr).toContain('--metrics own.txt cannot be written: the file is too large');
  expect(status).toBe(1);
});

it('succeeds when the output fits', () => {
  expect(runLimited('token encode --rv 1 --start a > token 2> notes').status).toBe(0);
  expect(readFileSync(join(dir, 'token'), 'utf8')).toMatch(/^eyJ\S+\n$/);
});
