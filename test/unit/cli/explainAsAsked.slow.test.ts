/** `explain` prices the request that the command sends, and no similar one. */
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { utf8 } from '#common/cluster/bytes';
import { startDemoEtcd } from '#engine/sources/demo/demoEtcd';
import { encodeContinue } from '#engine/store/tokens/continueToken';
import { pod, startFakeCluster } from '#test/apiServer/fakeCluster';
import { runCommand } from '#test/processes/inProcess';
import { tempFolder } from '#test/tempFolder';
import { callTool } from '../../fault/sweep/command';

async function explain(...args: string[]): Promise<string> {
  const { stdout, stderr } = await runCommand(['explain', '--kubernetes-version=1.34', ...args]);
  return `${stdout} ${stderr}`.replace(/\s+/g, ' ');
}

const script = (...lines: string[]): string =>
  join(tempFolder({ 'job.sh': ['#!/bin/sh', ...lines, ''].join('\n') }), 'job.sh');

describe("the size of kubectl's answer", () => {
  const SECRETS = ['--keys=60', '--object-size=20kB'];
  const [TABLE, WHOLE] = [/\(~30(\.\d)? kB as a table\)/, /\(~1\.6 MB as JSON\)/];

  it.each([
    ['', TABLE],
    ['--no-headers', TABLE],
    ['-o wide --show-labels', TABLE],
    ['--server-print', TABLE],
    ['-o json', WHOLE],
    ['-o name', WHOLE],
    ['--template=x', WHOLE],
    ['--server-print=false', WHOLE],
    ['--sort-by=.type', WHOLE],
  ])('with "%s" is %s, in a command and in a script', async (flags, size) => {
    const command = `kubectl get secrets -n lab ${flags}`.trim();
    for (const subject of [command, script(command)]) {
      const text = await explain(...SECRETS, subject);
      expect(text).toMatch(size);
      expect(text).not.toContain('has no effect');
    }
  });

  it.each([
    'kubectl delete secrets -n lab --all',
    'kubectl get --raw /api/v1/namespaces/lab/secrets',
    'kubectl events -n lab',
  ])('is that of whole objects for %s', async (command) => {
    expect(await explain(...SECRETS, command)).toMatch(/ as JSON\)/);
  });

  it("is the table's among the costs too", async () => {
    const text = await explain(...SECRETS, '--verbose', 'kubectl get secrets -n lab');
    expect(text).toMatch(/~30(\.\d)? kB as kubectl's table/);
    expect(text).not.toContain('whole, uncompressed objects');
  });
});

it("warns that the server in kubectl's URL is not the one that is measured", async () => {
  const { kubeconfig } = await startFakeCluster([pod('a', {})]);
  const command = 'kubectl get --raw /k8s/clusters/c-1/api/v1/pods';
  expect(await explain(`--kubeconfig=${kubeconfig}`, command)).toContain(
    'The server in this URL has no effect',
  );
});

it('keeps the pages of kubectl events at 500, whatever --chunk-size says', async () => {
  expect(await explain('--keys=2000', 'kubectl events -A --chunk-size=50')).toContain('(4 pages)');
  expect(await explain('--keys=2000', script('kubectl get ev -A --chunk-size=50'))).toContain(
    '(40 pages)',
  );
});

describe('a list at an earlier revision', () => {
  const PODS = '/api/v1/namespaces/shop/pods?limit=1';
  const PREFIX = '/registry/pods/shop/';
  const continued = (revision: bigint): string =>
    `${PODS}&continue=${encodeContinue(utf8(`${PREFIX}a\0`), utf8(PREFIX), revision)}`;
  const exact = (revision: bigint): string =>
    `${PODS}&resourceVersion=${revision}&resourceVersionMatch=Exact`;
  const GONE = 'This request gets 410 Gone: etcd has compacted revision 2,';
  const MAY_BE_GONE = 'or 410 Gone if etcd has compacted revision 2.';

  it.each([continued(2n), exact(2n)])('may get 410 Gone if nothing was read: %s', async (url) => {
    expect(await explain('--keys=100', url)).toContain(MAY_BE_GONE);
  });

  it.each([PODS, `${PODS}&resourceVersion=0`, continued(-1n), `${PODS}&watch=1&resourceVersion=2`])(
    'is not %s',
    async (url) => {
      expect(await explain('--keys=100', url)).not.toContain('has compacted');
    },
  );

  it('is checked on a measured etcd', async () => {
    const etcd = await startDemoEtcd();
    onTestFinished(() => etcd.stop());
    for (const name of ['a', 'b', 'c', 'd']) {
      etcd.store.put(utf8(PREFIX + name), utf8(JSON.stringify(pod(name, {}))));
    }

    etcd.store.compact(4n);
    const measure = (url: string) => explain(`--endpoints=${etcd.endpoint}`, '--measure', url);
    expect(await measure(continued(2n))).toContain(GONE);
    expect(await measure(exact(2n))).toContain(GONE);
    expect(await measure(continued(4n))).not.toContain('410');
    expect(await measure(`${PODS}&labelSelector=a+in`)).toContain('refuses this request with 400');
  });

  it.each([
    [410, 'Expired', GONE],
    [403, 'Forbidden', MAY_BE_GONE],
  ])('is checked on a context, which answers %i', async (code, reason, text) => {
    const { kubeconfig } = await startFakeCluster([pod('a', {})], {}, ({ searchParams }) =>
      searchParams.has('resourceVersionMatch')
        ? [code, { kind: 'Status', status: 'Failure', code, reason, message: reason }]
        : undefined,
    );
    expect(await explain(`--kubeconfig=${kubeconfig}`, exact(2n))).toContain(text);
  });

  it("is not checked before MCP's run_list, whose own list shows it", async () => {
    const { kubeconfig, requests } = await startFakeCluster([pod('a', {})]);
    const checks = () => requests.filter(({ url }) => url?.includes('metadata.name'));
    const input = { resource: 'pods', namespace: 'shop', limit: 1, resourceVersion: '2' };
    await callTool([`--kubeconfig=${kubeconfig}`], 'run_list', input);
    expect(checks()).toEqual([]);

    await explain(`--kubeconfig=${kubeconfig}`, `${PODS}&resourceVersion=2`);
    expect(checks()).not.toEqual([]);
  });
});

describe('files that explain cannot price', () => {
  it('says that a script has no kubectl', async () => {
    expect(await explain(script('. ./common.sh', 'everything pods'))).toContain(
      'no kubectl in this file',
    );
  });

  it('does not say so of a script that has one', async () => {
    expect(await explain(script('kubectl version'))).not.toContain('no kubectl');
  });

  it('takes one at a time', async () => {
    const file = script('kubectl get pods -A');
    expect(await explain(file, file)).toContain('explain reads one file at a time');
    expect(await explain(file)).toContain('LIST pods');
  });
});

describe('the word after a file, if a file has that name', () => {
  const QUERIES = '# @name LICENSE\nlist nodes\n# @name other\nlist pods\n';

  // The tests run in the root of the repository.
  it.each([
    ['a.etcdlist', QUERIES, 'LIST nodes'],
    ['a.txt', QUERIES, 'LIST nodes'],
    ['a.txt', 'apiserver_storage_objects{resource="pods"} 12\n', 'one file at a time'],
  ])('is a name only if %s has queries: %j', async (name, text, answer) => {
    const file = join(tempFolder({ [name]: text }), name);
    expect(await explain(file, 'LICENSE')).toContain(answer);
  });
});
