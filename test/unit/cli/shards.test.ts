import { describe, expect, it, onTestFinished } from 'vitest';
import { utf8 } from '#common/cluster/bytes';
import { findResource } from '#engine/kube/resources/resources';
import { builtInTarget } from '#engine/lists/targets/target';
import { startDemoEtcd } from '#engine/sources/demo/demoEtcd';
import { commandsFor } from '#lsp/queries/queryCommands';
import { defaultQuery } from '#protocol/model';
import { END, range } from '#test/lists/shards';
import { runCommand } from '#test/processes/inProcess';
import { PATIENT, runningWatch } from './runningWatch';

/** The hash of `default` starts with e, and that of `kube-system` with d. */
const OF_DEFAULT = range('e', END, 'namespace');

async function cluster() {
  const etcd = await startDemoEtcd();
  onTestFinished(() => etcd.stop());
  const put = (key: string, value: string) => etcd.store.put(utf8(`/registry/${key}`), utf8(value));
  const putMap = (namespace: string, name: string) => {
    const object = { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name, namespace } };
    put(`configmaps/${namespace}/${name}`, JSON.stringify(object));
  };
  putMap('default', 'a');
  putMap('kube-system', 'b');
  const endpoints = `--endpoints=${etcd.endpoint}`;
  const get = (words: string, shard = OF_DEFAULT) =>
    runCommand(['get', ...words.split(' '), '--shard-selector', shard, endpoints]);
  return { put, putMap, get, endpoints };
}

describe('get --shard-selector', () => {
  it('reads all keys, and returns those of the shard', async () => {
    const { stdout, stderr } = await (await cluster()).get('configmaps -o name');
    expect(stdout).toBe('configmap/a\n');
    expect(stderr).toContain('2 fetched : 2 evaluated : 1 returned');
  });

  it('also filters a search, and a namespace below a prefix', async () => {
    const { get } = await cluster();
    expect((await get('configmaps -o name --contains kube-system')).stdout).toBe('');
    expect((await get('/registry/ -o name -n kube-system')).stdout).toBe('');
    expect((await get('/registry/ -o name -n default')).stdout).toMatch(/\/a\n$/);
  });

  it('filters a watch', async () => {
    const { putMap, endpoints } = await cluster();
    const words = ['configmaps', '-w', '-oname', '--shard-selector', OF_DEFAULT, endpoints];
    const { stdout } = await runningWatch(words);
    putMap('kube-system', 'c');
    putMap('default', 'd');
    await expect.poll(stdout, PATIENT).toBe('configmap/a\nconfigmap/d\n');
  });

  it('fails on an encrypted object, whose UID is unknown', async () => {
    const { put, get } = await cluster();
    put('secrets/default/s', 'k8s:enc:aescbc:v1:key1:abc');
    const { stdout, stderr } = await get('secrets', range('0', END));
    expect(stdout).toBe('');
    expect(stderr).toMatch(/error:.*encrypted/s);
  });

  it('says where an invalid shard is wrong, and refuses --explain', async () => {
    const { get } = await cluster();
    const { stderr } = await get('pods', "shardRange(object.metadata.uid, '0x0', '0x8')");
    expect(stderr).toMatch(/--shard-selector is refused at .*33.*did you mean "0x0{16}"/);
    expect((await get('pods --explain')).stderr).toContain(
      '--explain cannot estimate a filter by shard',
    );
  });

  it('is a raw request for kubectl, which has no such flag', () => {
    const query = { ...defaultQuery, shardSelector: OF_DEFAULT };
    const target = builtInTarget(findResource('pods')!, '/registry');
    const { kubectl } = commandsFor(query, target, undefined, false);
    expect(kubectl).toMatch(/^kubectl get --raw .*shardSelector=shardRange/);
  });
});
