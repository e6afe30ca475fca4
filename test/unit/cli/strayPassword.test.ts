import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { runApp } from '#cli/app';
import { parseArgs } from '#cli/args/parse';
import { startFakeEtcd } from '#test/etcd/fakeEtcd';
import { longDialTimeout } from '#test/processes/longDialTimeout';
import { tempFolder } from '#test/tempFolder';
import { keptContext } from './support';

const parse = (line: string, env = {}) =>
  parseArgs(line.split(' '), { env, version: '1', width: 100 });

/** Runs a command on an empty etcd, and types a password at the prompt. */
async function run(line: string, env = {}) {
  const header = { clusterId: 1n, memberId: 1n, revision: 9n, raftTerm: 1n };
  const etcd = await startFakeEtcd({
    authenticate: () => ({ token: 't' }),
    status: () => ({ header, version: '3.6.4' }),
    range: () => ({ header, kvs: [], count: 0n }),
  });
  onTestFinished(() => etcd.stop());
  const askSecret = () => Promise.resolve('typed');
  const { context, notes } = keptContext({ env: { ...longDialTimeout, ...env }, askSecret });
  const code = await runApp([...line.split(' '), `--endpoints=${etcd.endpoint}`], context, '1');
  return { code, said: notes.join('\n') };
}

it.each([
  'get pods web --user root Tulip7',
  'get pods web --user=root Tulip7',
  'get pods web --user root tulip.seven.x',
  'get --prefix=/a --user root Tulip7',
  'get pods -l a=b --user root Tulip=7',
  'compare pods --user root Tulip7',
  'explain pods web --user root Tulip7',
  '--user root Tulip7 get pods',
  'get pods --user root Tulip7',
  'get pods --user=root tulip7 -n shop',
  'history pods --user root tulip7',
  'recover pod --user root tulip7',
  'lint manifests --user root Tulip7',
  'get --user root Tulip7 pods',
  'get --user root Tulip7',
  'get --user root tulip.seven.x pods',
  'history --user=root Tulip7 widgets',
  'run --user root Tulip7 queries.etcdlist',
])('does not repeat the word after the user in %s', async (line) => {
  const { code, said } = await run(line);
  expect(code).toBe(2);
  expect(said).toMatch(/error: unexpected word after --user NAME: .*ETCDCTL_PASSWORD/);
  expect(said).not.toMatch(/tulip/i);
});

it.each([
  ['get pods -uroot:Tulip7', /^unknown flag -u; see/],
  ['get pods -Auroot:Tulip7', /^unknown flag -u; see/],
  ['-pTulip7 get pods', /^unknown flag -p; see/],
  ['get pods -sroot:Tulip7@a', /^get has no -s: /],
  ['get pods -endpoints=a', /^unknown flag -e; did you mean --endpoints\?/],
])('names only the letter of the short flag in %s', (line, message) => {
  expect(() => parse(line)).toThrow(message);
});

it.each([
  ['--user root get pods --limt 5', 'unknown flag --limt'],
  ['get --user root /registry/pods/ web', '"/registry/pods/" is a prefix'],
  ['get pods --user root --limit x', '--limit: "x"'],
  ['get pods --password-file=f --user root web extra', '"extra" is a second name'],
])('keeps the error of %s', async (line, message) => {
  expect((await run(line)).said).toContain(message);
});

it.each([
  ['get pods web --user root', {}],
  ['get --user root widgets web', {}],
  ['get pods --user root -n shop web', {}],
  ['get pods --user root web --password-file=f', {}],
  ['get pods --user root web', { ETCDCTL_PASSWORD: 'Tulip7' }],
])("takes the object's name of %s", (line, env) => {
  expect(parse(line, env)).toMatchObject({ plan: { request: { name: 'web' } } });
});

it.each([
  'explain --user root kubectl get pods',
  'serve --user root -- kubectl --user ada get pods',
  'serve -- kubectl logs --user ada web',
  'explain kubectl get pods --user ada web',
])('leaves the words of kubectl alone in %s', (line) => {
  expect(parse(line)).toMatchObject({ kind: 'plan' });
});

it.each([
  ['get widgets --user root', {}, 'no resource "widgets"'],
  ['get --user root widgets', { ETCDCTL_PASSWORD: 'Tulip7' }, 'no resource "widgets"'],
  ['get --user root widgets --encryption-config=none.yaml', {}, 'none.yaml'],
  ['get --user root pods --field-selector=size=1', {}, 'field label not supported'],
  ['get --user root deployments.apps web -n shop', {}, 'deployments.apps "web" not found'],
])('keeps the later error of %s', async (line, env, error) => {
  expect((await run(line, env)).said).toContain(error);
});

it('does not repeat a surplus word although the password is in the environment', async () => {
  const { said } = await run('get pods web --user root Tulip7', { ETCDCTL_PASSWORD: 'Tulip7' });
  expect(said).toMatch(/^error: unexpected word after --user NAME/);
});

it('keeps an error that names an existing file after the user', async () => {
  const file = join(tempFolder({ 'a.etcdlist': 'list pods --limt=1' }), 'a.etcdlist');
  expect((await run(`run --user root ${file}`)).said).toContain('has 1 error');
});
