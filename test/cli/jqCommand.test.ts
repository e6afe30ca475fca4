/** The jq command for a field that cannot be selected finds the right objects, in real shells. */
import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, afterEach, beforeAll, expect, it, vi } from 'vitest';
import { utf8 } from '#common/cluster/bytes';
import { escapeFieldValue } from '#engine/kube/selectors/index';
import { startDemoEtcd, type DemoEtcd } from '#engine/sources/demo/demoEtcd';
import { startFakeCluster } from '#test/apiServer/fakeCluster';
import { findProgram } from '#test/processes/findProgram';
import { runCommand } from '#test/processes/inProcess';
import { requireOrSkip } from '#test/requireOrSkip';
import { tempFolder } from '#test/tempFolder';

const ODD = `it's "$(echo x)" \`y\` \\(1), a=b | é\n`;
const pod = (name: string, spec: object, more = {}) => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name, namespace: 'farm', ...more },
  spec,
});
const pods = [
  pod('a', { nodeName: 'n1', priority: 0, hostPID: true, containers: [{ image: 'x' }] }),
  pod('b', { priority: 7, hostPID: false, containers: [{ image: 'y' }, { image: 'x' }] }),
  pod('c', { nodeName: 'n1', hostname: ODD }, { annotations: { 'example.com/a.b': 'on' } }),
];

const bin = tempFolder();
const missing = (name: string) => requireOrSkip(name, findProgram(name), 'it is not in the PATH');
let etcd: DemoEtcd;

beforeAll(async () => {
  etcd = await startDemoEtcd();
  for (const each of pods) {
    etcd.store.put(utf8(`/registry/pods/farm/${each.metadata.name}`), utf8(JSON.stringify(each)));
  }
  // Passes the arguments back, so that the list can run in this process.
  writeFileSync(join(bin, 'etcd-list'), `#!/bin/sh\nprintf '%s\\n' "$@"\n`, { mode: 0o755 });
});
afterEach(() => {
  vi.unstubAllEnvs();
});
afterAll(async () => {
  await etcd.stop();
});

async function refusal(selector: string, ...flags: string[]): Promise<string> {
  const source = flags.length > 0 ? flags : [`--endpoints=${etcd.endpoint}`];
  const args = ['get', 'pods', `--field-selector=${selector}`, ...source];
  const { code, stderr } = await runCommand(args);
  expect(code, stderr).toBe(2);
  return stderr;
}

async function follow(stderr: string, shell = 'bash'): Promise<string> {
  const [, get = '', jq = ''] = /^ {2}(etcd-list .*?) \| (jq .*)$/m.exec(stderr) ?? [];
  const env = { ...process.env, PATH: bin + delimiter + (process.env['PATH'] ?? '') };
  const paste = async (line: string) =>
    (await promisify(execFile)(shell, ['-c', line], { env, cwd: bin })).stdout;
  const listed = await runCommand((await paste(get)).trimEnd().split('\n'));
  expect(listed.code, listed.stderr).toBe(0);
  writeFileSync(join(bin, 'list.json'), listed.stdout);
  return (await paste(`${jq} list.json`)).replace(/farm\t(\w)\n/g, '$1');
}

it.skipIf(missing('jq')).each([
  ['spec.priority=0', 'a'],
  ['spec.priority==7', 'b'],
  ['spec.priority!=7', 'ac'],
  ['spec.priority=', 'c'],
  ['spec.priority!=', 'ab'],
  ['spec.hostPID=true', 'a'],
  ['spec.hostPID=false', 'b'],
  ['spec.hostPID!=true', 'bc'],
  ['spec.containers.image=x', 'ab'],
  ['spec.containers.image!=y', 'ac'],
  ['.spec.containers[*].image=y', 'b'],
  ['spec.containers[0].image=x', 'a'],
  ['spec.hostname.deeper=x', ''],
  ['metadata.annotations.example.com/a.b=on', 'c'],
  ['spec.host=n1,spec.priority!=0', 'c'],
  ['spec.priority!=0,spec.containers.image=x', 'b'],
  ['spec.priority!=0,spec.priority!=7', 'c'],
  ['metadata.annotations.example.com/a.b=on,metadata.annotations.x=', 'c'],
  ['spec.containers.image=y,spec.volumes.name=', 'b'],
])('selects %s', async (selector, names) => {
  expect(await follow(await refusal(selector))).toBe(names);
});

for (const shell of ['bash', 'zsh', 'fish']) {
  it.skipIf(missing('jq') || missing(shell))(`keeps a value as text in ${shell}`, async () => {
    vi.stubEnv('ETCD_LIST_SHELL', shell);
    expect(await follow(await refusal(`spec.hostname=${escapeFieldValue(ODD)}`), shell)).toBe('c');
  });
}

it.each(['powershell', 'cmd'])('loses no character of the program in %s', async (shell) => {
  vi.stubEnv('ETCD_LIST_SHELL', shell);
  expect(await refusal('metadata.annotations.a/b=c')).toMatch(/\| jq [^\ufffd]*@tsv['"]\n$/);
});

it('keeps the source and the other filters, and reads all pages', async () => {
  const source = `--endpoints=${etcd.endpoint}`;
  const flags = [source, '-nfarm', '-lapp', '--limit=1', '-oname', '--show-secrets'];
  expect(await refusal('spec.priority=1,spec.nodeName=n1', ...flags)).toContain(
    `  etcd-list get pods -n farm -l app --field-selector spec.nodeName=n1 -o json --show-secrets ${source} | jq`,
  );
});

it('says that a missing field is not false or 0', async () => {
  expect(await refusal('spec.hostPID=false')).toContain('a missing field is empty, not false');
  expect(await refusal('spec.priority=0')).toContain('a missing field is empty, not 0');
  expect(await refusal('spec.priority=1')).not.toContain('a missing field');
});

it.each([
  'metadata.labels.app=a',
  'spec.nodename=a',
  'spec.a);halt=a',
  'spec.priority',
  'spec.containers.name=a,spec.containers.image!=x',
  '.spec.containers[*].name=a,spec.priority=1,spec.containers.ports.name=b',
])('offers no command for %s', async (selector) => {
  expect(await refusal(selector)).not.toContain('jq');
});

it.skipIf(missing('jq'))('follows the refusal of an API server', async () => {
  const message = 'field label not supported: spec.priority';
  const { kubeconfig } = await startFakeCluster(pods, {}, ({ searchParams }) =>
    searchParams.has('fieldSelector') ? [400, { kind: 'Status', code: 400, message }] : undefined,
  );
  expect(await follow(await refusal('spec.priority=7', `--kubeconfig=${kubeconfig}`))).toBe('b');
});
