import { Readable } from 'node:stream';
import { expect, it } from 'vitest';
import { runApp } from '#cli/app';
import { wrapText } from '#common/text/wrapText';
import { keptContext } from './support';

async function run(line: string, columns?: number) {
  const argv = line.split(' ').filter(Boolean);
  const stdin = Readable.from([Buffer.from('apiserver_storage_objects{resource="pods"} 7\n')]);
  const { context, rows, notes } = keptContext({
    stdin,
    invocation: { program: 'etcd-list', argv },
  });
  const outputs = { rows: { ...context.rows, columns }, notes: { ...context.notes, columns } };
  await runApp(argv, { ...context, ...outputs }, '0');
  return { lines: rows.join('').split('\n'), notes };
}

it.each([
  '',
  'explain kubectl get pods',
  'explain --verbose kubectl get pods',
  'explain etcdserver: mvcc: database space exceeded',
  'usage --snapshot samples/shop.db',
  'usage --metrics - --verbose',
  'metrics samples/after.txt --since samples/before.txt',
  'overview --snapshot samples/shop.db',
  'demo --pods 50 -- compare pods -l app=nginx --limit=1 --yes',
])('fits "etcd-list %s" into 80 columns', async (line) => {
  const { lines } = await run(line, 80);
  expect(lines.length).toBeGreaterThan(3);
  expect(lines.filter((text) => text.length > 80)).toEqual([]);
});

it('wraps for a wide terminal as for a pipe', async () => {
  expect(await run('explain pods', 200)).toEqual(await run('explain pods'));
});

it('adds no summary to explain --verbose for a request without a cost', async () => {
  const refused = '/api/v1/pods?resourceVersion=x';
  const [answer] = (await run(`explain ${refused}`)).lines;
  expect(answer).toContain('refuses');
  expect((await run(`explain --verbose ${refused}`)).lines.slice(1)).not.toContain(answer);
});

it('keeps a quoted command on one line', () => {
  expect(wrapText('Run "etcd-list audit FILE", not "these  other words"', '', '', 18)).toEqual([
    'Run',
    '"etcd-list audit FILE",',
    'not "these  other',
    'words"',
  ]);
});

it.each([
  ['deployment web', true],
  ['configmaps', false],
])('ends "recover %s" with the first step only if that keeps disks', async (what, hasStep) => {
  const { notes } = await run(`recover ${what} -n shop --snapshot samples/shop.db`);
  expect(notes[1]?.startsWith('1. Protect the disks')).toBe(hasStep);
  expect(notes.at(-1) === 'Begin with step 1: it protects the disks.').toBe(hasStep);
});
