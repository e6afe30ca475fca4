/** A chart cannot make Helm read, contact or run anything, and cannot make it run for ever. */
import { once } from 'node:events';
import { chmodSync, existsSync, readdirSync, readFileSync, symlinkSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { execFile } from 'node:child_process';
import { dirname, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { promisify } from 'node:util';
import { afterEach, expect, it, onTestFinished, vi } from 'vitest';
import { checkChart } from '#selectors/helm/checkChart';
import type { ChartRequest } from '#selectors/helm/model';
import { ManifestFile } from '#selectors/language/manifest/manifestFile';
import { runCommand } from '#test/processes/inProcess';
import { waitFor } from '#test/waitFor';
import { below, LABELS, METADATA, service } from './charts';
import { describeHelm, folderWith, lintHelm, ovenWith, packed } from './support';

/** A server on the loopback that records what it is asked. */
async function listen(): Promise<{ url: string; asked: string[] }> {
  const asked: string[] = [];
  const server = createServer((request, response) => {
    asked.push(request.url ?? '');
    response.end('{}');
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, asked };
}

/** The finding about this Service quotes what the action prints. */
const printing = (action: string) => ({
  'templates/service.yaml': service(`${LABELS}\n        seen: x{{ ${action} }}x`),
});

const ENDLESS = '{{ range until 99999 }}{{ range until 99999 }}{{ end }}{{ end }}';

const processesIn = (folder: string): string[] =>
  readdirSync('/proc').filter((pid) => {
    try {
      return readFileSync(`/proc/${pid}/environ`, 'utf8').includes(folder);
    } catch {
      return false;
    }
  });

afterEach(() => void vi.unstubAllEnvs());

describeHelm('an untrusted chart', (helm) => {
  const check = (root: string, more: Partial<ChartRequest> = {}) =>
    checkChart({
      helm,
      env: {},
      root,
      chart: join(root, 'oven'),
      analyze: (text) => Promise.resolve(new ManifestFile(text).analyze()),
      signal: new AbortController().signal,
      ...more,
    });

  it('reads a link within the checked folder, but none that leaves it', async () => {
    const outside = folderWith({ word: 'outside' });
    const root = ovenWith(printing('.Files.Get "a" }}{{ .Files.Get "b" }}{{ .Files.Get "c/word"'), {
      word: 'inside',
    });
    symlinkSync(join(root, 'word'), join(root, 'oven/a'));
    symlinkSync(join(outside, 'word'), join(root, 'oven/b'));
    symlinkSync(outside, join(root, 'oven/c'));
    symlinkSync('.', join(root, 'oven/circle'));
    const { message, notes } = await lintHelm(helm, [root]);
    expect(message).toContain('seen=xinsidex');
    expect(notes).toEqual([expect.stringContaining('leave the checked folder (b, c)')]);
  });

  it('follows no link that leaves by the parent of another, or that is written as a share', async () => {
    const outside = folderWith({ word: 'outside', 'sub/a': '' });
    const root = ovenWith({
      ...printing('.Files.Get "a" }}{{ .Files.Get "b" }}{{ .Files.Get "c"'),
      word: 'inside',
    });
    symlinkSync(join(outside, 'sub'), join(root, 'oven/d'));
    symlinkSync('d/../word', join(root, 'oven/a'));
    symlinkSync(`/${root}/oven`, join(root, 'share'));
    symlinkSync('../share/word', join(root, 'oven/b'));
    symlinkSync('c', join(root, 'oven/c'));
    expect((await lintHelm(helm, [root])).message).toContain('seen=xx');
  });

  it('takes no dependency from outside the checked folder', async () => {
    const root = ovenWith(
      {
        ...printing('include "word" .'),
        'Chart.yaml': `${METADATA}dependencies: [{ name: lib, version: 1.0.0, repository: 'file://../lib' }]`,
      },
      below('lib', {
        'Chart.yaml': 'apiVersion: v2\nname: lib\nversion: 1.0.0\ntype: library',
        'templates/_word.tpl': '{{ define "word" }}beside{{ end }}',
      }),
    );
    expect((await lintHelm(helm, [root])).message).toContain('seen=xbesidex');
    expect((await lintHelm(helm, [join(root, 'oven')])).message).toContain(
      'the helper word is missing',
    );
  });

  it('writes no file of a packed subchart outside its copy', async () => {
    const temporary = folderWith({});
    const root = ovenWith({ 'charts/a.tgz': await packed({ '../../../escaped': 'a' }) });
    vi.stubEnv('TMPDIR', temporary);
    expect((await check(root)).failure).toBeUndefined();
    expect(readdirSync(temporary)).toEqual([]);
  });

  it('loads nothing that a schema refers to, also in a packed subchart', async () => {
    const { url, asked } = await listen();
    const refusing = pathToFileURL(join(folderWith({ 'no.json': 'false' }), 'no.json')).href;
    const schema = JSON.stringify({ allOf: [{ $ref: `${url}/schema` }, { $ref: refusing }] });
    const subchart = {
      'Chart.yaml': 'apiVersion: v2\nname: sub\nversion: 1.0.0',
      'values.schema.json': schema,
      'values.schema.json/.': schema,
    };
    const root = ovenWith({
      'values.schema.json': schema,
      'charts/sub.tgz': await packed(below('sub', subchart)),
    });
    expect((await check(root)).failure).toBeUndefined();
    expect(asked).toEqual([]);
    await expect(
      promisify(execFile)(helm, ['template', join(root, 'oven')], { env: {} }),
    ).rejects.toThrow(/schema/);
  });

  it('asks no cluster and resolves no name', async () => {
    const { url, asked } = await listen();
    const config = `apiVersion: v1\nkind: Config\ncurrent-context: a\nclusters: [{ name: a, cluster: { server: '${url}' } }]\ncontexts: [{ name: a, context: { cluster: a } }]`;
    const home = folderWith({ '.kube/config': config });
    const env = { HOME: home, KUBECONFIG: join(home, '.kube/config'), HELM_KUBEAPISERVER: url };
    const root = ovenWith(
      printing('getHostByName "localhost" }}{{ len (lookup "v1" "Secret" "" "")'),
    );
    expect((await lintHelm(helm, [root], env)).message).toContain('seen=x0x');
    expect(asked).toEqual([]);
  });

  it('downloads no dependency and no values file, and takes no flag from --set', async () => {
    const { url, asked } = await listen();
    const root = ovenWith({
      'Chart.yaml': `${METADATA}dependencies: [{ name: a, version: 1.0.0, repository: '${url}' }]`,
    });
    expect((await check(root)).failure).toBeUndefined();
    expect((await check(root, { set: [`--values=${url}/a`] })).failure).toBeUndefined();
    const { code } = await runCommand(['lint', '--helm', root, `--values=${url}/a`], {
      env: { PATH: dirname(helm) },
    });
    expect([code, asked]).toEqual([2, []]);
  });

  it('gives Helm no plugins, no settings and a folder of its own', async () => {
    const bin = folderWith({
      helm: `#!/bin/sh\n{ pwd; export -p; } > "$SEEN"\nexec '${helm}' "$@"\n`,
    });
    chmodSync(join(bin, 'helm'), 0o755);
    const env = {
      SEEN: join(bin, 'seen'),
      HELM_PLUGINS: '/my/plugins',
      HELM_NO_PLUGINS: '0',
      KUBECONFIG: '/my/config',
    };
    await lintHelm(join(bin, 'helm'), [ovenWith({})], env);
    const seen = readFileSync(env.SEEN, 'utf8');
    expect(seen).toMatch(/HELM_NO_PLUGINS=.1/);
    expect(seen).not.toContain('/my/');
    expect(seen.split('\n')[0]).toContain('etcd-list-helm-');
    expect(existsSync(seen.split('\n')[0] ?? '')).toBe(false);
  });

  it.each([
    ['a hook', 'templates/a.yaml', 'note: |\n  helm.sh/hook: {{ repeat 60 "test" }}!\n'],
    [
      'conditions in a selector',
      'templates/a.yaml',
      `apiVersion: apps/v1
kind: Deployment
metadata:
  name: a
spec:
  selector:
    matchLabels:
      a: b${'{{ if false }}c{{ end }}'.repeat(60)}
      d: e
  template:
    metadata:
      labels: { a: b, d: e }
`,
    ],
    [
      'a line of dashes',
      'templates/_a.tpl',
      `{{/* .Values.nameOverride\n${'-'.repeat(900_000)} */}}`,
    ],
    ['values with a placeholder', 'values.yaml', `tag: %TAG%\na:${' '.repeat(900_000)}b\n`],
  ])('comes to an end with %s that could make a pattern backtrack', async (_, name, text) => {
    const { charts } = await lintHelm(helm, [ovenWith({ [name]: text })]);
    expect(charts).toHaveLength(1);
  });

  it('shows nothing of a rendered Secret', async () => {
    const secret =
      'apiVersion: v1\nkind: Secret\nmetadata:\n  labels: { a: {{ .Values.password }} }\nstringData:\n  a: {{ .Values.password }}\n';
    const root = ovenWith({
      'values.yaml': 'password: open sesame',
      'templates/secret.yaml': secret,
      'templates/service.yaml': `${service()}---\n${secret}`,
    });
    const { stdout, stderr, charts } = await lintHelm(helm, [root]);
    expect(charts[0]?.failure).toBeNull();
    expect(stdout + stderr).not.toContain('sesame');
  });

  it.each([
    'apiVersion: v1\nkind: List\nitems:\n  - apiVersion: v1\n    kind: Secret\n    stringData: { a: sesame }',
    '{"apiVersion":"v1","kind":"Secret","data":{"a":"sesame"}}',
  ])('does not analyze the Secret in %j', async (text) => {
    const texts: string[] = [];
    const analyze: ChartRequest['analyze'] = (each) => {
      texts.push(each);
      return Promise.resolve(new ManifestFile(each).analyze());
    };
    await check(ovenWith({ 'templates/a.yaml': text }), { analyze });
    expect(texts.join()).toContain('kind: Service');
    expect(texts.join()).not.toContain('sesame');
  });

  it.each([
    ['"sesame{{ x"', 'tpl .Values.password .'],
    ['"a>: sesame{{ .sesame.b.c }}"', 'tpl .Values.password .'],
    ['"{{ fail `sesame` }}"', 'tpl .Values.password .'],
    ['sesame', 'mustToDate "2006" .Values.password'],
    ['sesame', 'range .Values.password }}{{ end'],
    ['*sesame', '.Values.password'],
  ])("does not show the value %s in Helm's error about {{ %s }}", async (value, action) => {
    const root = ovenWith({ ...printing(action), 'values.yaml': `password: ${value}` });
    const { stdout, stderr } = await lintHelm(helm, [root]);
    expect(stdout).toMatch(/Helm fails|YAML to JSON/);
    expect(stdout + stderr).not.toContain('sesame');
  });

  it.each([
    [{ ms: 300 }, ENDLESS, 'Helm took more than 0.3 s'],
    [{ outputBytes: 1024 ** 2 }, 'a: {{ repeat 2000000 "a" }}', 'Helm printed more than 1 MiB'],
    [{ files: 3 }, '', 'it has more than 3 files or 64 MiB'],
    [{ bytes: 1024 ** 2 }, '#'.repeat(1024 ** 2), 'it has more than 5,000 files or 1 MiB'],
  ])('ends at the limit %j, and leaves nothing behind', async (limits, text, failure) => {
    const [root, temporary] = [ovenWith({ 'templates/a.yaml': text }), folderWith({})];
    vi.stubEnv('TMPDIR', temporary);
    expect((await check(root, { limits })).failure).toBe(failure);
    expect([readdirSync(temporary), processesIn(temporary)]).toEqual([[], []]);
  });

  it('can be cancelled behind a wrapper script, and leaves nothing behind', async () => {
    const [root, temporary] = [ovenWith({ 'templates/a.yaml': ENDLESS }), folderWith({})];
    const wrapper = join(folderWith({ helm: `#!/bin/sh\n'${helm}' "$@"\nexit $?\n` }), 'helm');
    chmodSync(wrapper, 0o755);
    vi.stubEnv('TMPDIR', temporary);
    const stop = new AbortController();
    const checking = check(root, { helm: wrapper, signal: stop.signal });
    await waitFor(() => processesIn(temporary).length > 1, { what: 'Helm to start' });
    stop.abort(new Error('cancelled'));
    await expect(checking).rejects.toThrow('cancelled');
    expect([readdirSync(temporary), processesIn(temporary)]).toEqual([[], []]);
  });
});
