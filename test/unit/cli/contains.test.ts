import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { utf8 } from '#common/cluster/bytes';
import { commandsFor } from '#lsp/queries/queryCommands';
import { findResource } from '#engine/kube/resources/resources';
import { builtInTarget } from '#engine/lists/targets/target';
import { defaultQuery } from '#protocol/model';
import { startDemoEtcd } from '#engine/sources/demo/demoEtcd';
import { compressed } from '#test/objects/compressed';
import { encodeEnvelope } from '#test/objects/encode';
import { storedPods } from '#test/objects/storedPods';
import { runCommand } from '#test/processes/inProcess';
import { tempFolder } from '#test/tempFolder';
import { PATIENT, runningWatch } from './runningWatch';

const HOST = 'db.example.com';
const ENCRYPTED = `k8s:enc:aescbc:v1:key1:${HOST}`;

const json = (kind: string, namespace: string, name: string, data: object): string =>
  JSON.stringify({
    apiVersion: 'v1',
    kind,
    metadata: { name, namespace, labels: { app: name } },
    data,
  });

async function cluster() {
  const etcd = await startDemoEtcd();
  onTestFinished(() => etcd.stop());
  const put = (key: string, value: string | Uint8Array) =>
    etcd.store.put(utf8(key), typeof value === 'string' ? utf8(value) : value);
  const putMap = (namespace: string, name: string, url: string) =>
    put(`/registry/configmaps/${namespace}/${name}`, json('ConfigMap', namespace, name, { url }));
  putMap('shop', 'a', `https://${HOST}`);
  putMap('web', 'b', 'none');
  putMap('web', 'c', HOST);
  const env = { ETCDCTL_ENDPOINTS: etcd.endpoint };
  const get = (words: string) =>
    runCommand(['get', ...words.split(' '), `--endpoints=${etcd.endpoint}`]);
  return { put, putMap, get, env };
}

/** The first and the last cell of each line. */
const ends = (table: string): string[] =>
  table.split('\n').flatMap((line) => (line === '' ? [] : line.replace(/ {2}.* {2}/, ' ')));

describe('get --contains', () => {
  it('does not say that a prefix is empty if only the text is missing', async () => {
    const { get } = await cluster();
    const { stderr } = await get('/registry/ --contains absent');
    expect(stderr).toContain('no keys below /registry/ with this text found');
  });

  it('says what is not searched, but only if a search finds nothing', async () => {
    const { get } = await cluster();
    const says = async (words: string) => (await get(words)).stderr.includes('Letter case counts');
    expect(await says('configmaps --contains DB.example')).toBe(true);
    expect(await says('configmaps --contains db.example')).toBe(false);
    expect(await says('pods')).toBe(false);
  });

  it('searches the name of a key that holds no object', async () => {
    const { put, get } = await cluster();
    put('app/db/host', 'a');
    put('app/db/name', 'db');
    put('app/secrets/db', 'db');
    put('app/web', 'a');
    const { stdout } = await get('--prefix=app/ --contains db');
    expect(ends(stdout).slice(1)).toEqual([
      'app/db/host key',
      'app/db/name value',
      'app/secrets/db key',
    ]);
    expect((await get('/registry/ --contains configmaps')).stdout).toBe('');
  });

  it.each([
    ['configmaps', ['NAMESPACE FOUND IN', 'shop data.url', 'web data.url']],
    ['configmaps -n web', ['NAME FOUND IN', 'c data.url']],
    ['configmaps -n web --serve-from=watch-cache', ['NAME FOUND IN', 'c data.url']],
    ['configmaps -l app=a', ['NAMESPACE FOUND IN', 'shop data.url']],
    ['/registry/ -n web', ['KEY FOUND IN', '/registry/configmaps/web/c data.url']],
  ])('searches %s, and names the field', async (words, lines) => {
    const { get } = await cluster();
    expect(ends((await get(`${words} --contains ${HOST}`)).stdout)).toEqual(lines);
  });

  it('doubles its pages, and finds a compressed Pod', async () => {
    const { put, get } = await cluster();
    const pods = [...storedPods(21)];
    const [key, value] = pods.pop()!;
    for (const [i, [, other]] of pods.entries()) put(`/registry/pods/a/${i}`, other);
    put(key, compressed(value));
    const { stdout, stderr } = await get('pods --contains service-00001: --limit=1 --receipt=json');
    expect(ends(stdout)[1]).toMatch(/ spec\.containers\[0\]\.image$/);
    expect(stderr.match(/(?<="limit":)\d+/g)).toEqual(['1', '2', '4', '8', '16']);
    expect(stderr).toMatch(/"evaluated":21,"returned":1/);
  });

  it.each([btoa(HOST), HOST, 'masked'])('never finds %s in a Secret', async (text) => {
    const { put, get } = await cluster();
    put('/registry/secrets/web/a', json('Secret', 'web', 'a', { url: btoa(HOST) }));
    put('/registry/secrets/web/b', ENCRYPTED);
    put('/registry/secrets/web/c', encodeEnvelope('v1', 'Secret', new Uint8Array()));
    const { stdout, stderr } = await get(`secrets --contains ${text} -o ndjson --show-secrets`);
    expect(stdout).toBe('');
    expect(stderr).toContain('could not read all values of 3 objects: 2 masked, 1 encrypted.');
    expect((await get('secrets --contains url')).stdout).toContain('data.url');
  });

  it('counts a Secret in protobuf whose bytes lack the text', async () => {
    const { put, get } = await cluster();
    put('/registry/secrets/web/c', encodeEnvelope('v1', 'Secret', new Uint8Array()));
    expect((await get(`secrets --contains ${HOST}`)).stderr).toContain('1 object: 1 masked.');
  });

  it('searches plain values, and counts those that it cannot', async () => {
    const { put, get } = await cluster();
    put('app/dsn', `postgres://${HOST}`);
    put('app/other', 'none');
    put('app/secrets/dsn', HOST);
    put('app/sealed', ENCRYPTED);
    put('app/torn', `k8s\0${HOST}`);
    const { stdout, stderr } = await get(`--prefix=app/ --contains ${HOST}`);
    expect(ends(stdout)).toEqual(['KEY FOUND IN', 'app/dsn value']);
    expect(stderr).toContain('3 objects: 1 masked, 1 encrypted, 1 damaged.');
    expect(stderr).not.toContain('no selector selects');
  });

  it('watches objects gain and lose the text', async () => {
    const { putMap, env } = await cluster();
    const words = `configmaps -n web --contains ${HOST} -w --output-watch-events`;
    const { stdout } = await runningWatch(words.split(' '), env);
    putMap('web', 'b', 'still none');
    putMap('web', 'b', HOST);
    putMap('web', 'c', 'gone');
    await expect
      .poll(
        () =>
          stdout()
            .match(/^\w+ +\w\b/gm)
            ?.map((line) => line.replace(/ +/, ' ')),
        PATIENT,
      )
      .toEqual(['ADDED c', 'ADDED b', 'DELETED c']);
  });

  it('counts each new value that a watch cannot search, once', async () => {
    const { put, env } = await cluster();
    put('app/secrets/dsn', 'listed');
    const words = ['--prefix=app/', '--contains', HOST, '-w'];
    const { stdout, stderr, interrupt } = await runningWatch(words, env);
    const warnings = () => stderr().match(/\d+ watched [^.]+/g);
    put('app/other', 'none');
    put('app/secrets/dsn', HOST);
    await expect.poll(warnings, PATIENT).toEqual(['1 watched revision: 1 masked']);
    put('app/secrets/dsn', 'again');
    put('app/sealed', ENCRYPTED);
    put('app/torn', `k8s\0${HOST}`);
    put('app/last', HOST);
    await expect.poll(stdout, PATIENT).toContain('app/last');
    await interrupt();
    expect(warnings()?.slice(1)).toEqual(['4 watched revisions: 2 masked, 1 encrypted, 1 damaged']);
  });

  it.each([
    ['list pods --contains=', 'a.etcdlist'],
    ["list pods --contains ''", 'a.etcdlist'],
    ["resource: pods\ncontains: ''", 'a.etcdlist.yaml'],
    ['resource: pods\ncontains:', 'a.etcdlist.yaml'],
  ])('runs no query file with an empty text: %j', async (text, name) => {
    const { env } = await cluster();
    const dir = tempFolder();
    writeFileSync(join(dir, name), `${text}\n`);
    const result = await runCommand([
      'run',
      join(dir, name),
      `--endpoints=${env.ETCDCTL_ENDPOINTS}`,
    ]);
    expect(result).toMatchObject({ code: 2, stdout: '' });
    expect(result.stderr).toContain('contains is empty');
  });

  it.each([
    ['pods --contains=', '--contains is empty'],
    ['pods a --contains=x', '--contains cannot be used with a name'],
    ['pods --contains=x --explain', '--explain cannot estimate a filter by content'],
  ])('refuses %s', async (words, message) => {
    const { get } = await cluster();
    expect((await get(words)).stderr).toContain(message);
  });

  it('is not explained as a request to an API server', async () => {
    const { stdout } = await runCommand(['explain', 'list pods --contains x']);
    expect(stdout).toContain('An API server cannot filter by content');
  });

  it('has no kubectl command', () => {
    const pods = builtInTarget(findResource('pods')!, '/registry');
    expect(commandsFor({ ...defaultQuery, contains: 'a b' }, pods, undefined, false)).toMatchObject(
      {
        kubectl: '',
        kubectlRaw: '',
        apiPath: '',
        etcdList: "etcd-list get pods -A --contains 'a b' --limit=100",
        queryFile: expect.stringContaining("list pods -A --contains 'a b' --limit=100") as string,
      },
    );
  });
});
