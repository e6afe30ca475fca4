/** Which facts `explain` and `audit` read from their inputs, and which stay unknown. */
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { describe, expect, it, onTestFinished } from 'vitest';
import { runApp } from '#cli/app';
import { utf8 } from '#common/cluster/bytes';
import { systemClock } from '#common/time/clock';
import { startDemoEtcd } from '#engine/sources/demo/demoEtcd';
import { tempFolder } from '#test/tempFolder';
import { keptContext } from './support';

async function run(words: readonly string[], input = '', file = '') {
  const kept = keptContext({
    clock: systemClock,
    stdin: Readable.from([Buffer.from(input)]),
    readFile: () => Promise.resolve(utf8(file)),
  });
  const code = await runApp(words, kept.context, '0');
  return { code, printed: kept.rows.join(''), said: kept.notes.join('\n') };
}

interface Printed {
  readonly way: string;
  readonly request: string;
  readonly notes: readonly string[];
  readonly server?: { readonly version: string };
  readonly cost?: { readonly kind: string };
}

async function explained(words: readonly string[], input = '', file = ''): Promise<Printed> {
  const { printed, said } = await run(['explain', '-o', 'json', ...words], input, file);
  expect(said).toBe('');
  return [JSON.parse(printed) as Printed | Printed[]].flat()[0]!;
}

const TRACE =
  'I0102 03:04:05.000000 1 trace.go:236] Trace[5]: "List" client:192.0.2.9,url:/api/v1/namespaces/web/pods,user-agent:lark/1,verb:LIST (total time: 900ms):\n';
const STEP =
  'Trace[5]: ["List(recursive=true) etcd3" audit-id:x,key:/pods/web,resourceVersion:,resourceVersionMatch:,limit:40,continue: 890ms]\n';

describe('a trace', () => {
  it('has an unknown limit and unknown selectors', async () => {
    const { request, notes } = await explained(['-'], TRACE);
    expect(request).toBe(
      'LIST pods in web, limit unknown, selectors unknown, resourceVersion unknown',
    );
    expect(notes).toEqual([expect.stringContaining('A trace has no query string')]);
  });

  it('gets its limit from the step that read etcd', async () => {
    const { request, notes } = await explained(['-'], TRACE + STEP);
    expect(request).toBe('LIST pods in web, limit 40, selectors unknown');
    expect(notes).toContainEqual(expect.stringContaining('etcd served the list'));
  });

  it('does not use the steps of the next trace', async () => {
    const { request } = await explained(['-'], TRACE + TRACE + STEP);
    expect(request).toContain('limit unknown');
  });
});

it.each([
  ['key:"/registry/pods/" range_end:"/registry/pods0" count_only:true', 'etcdCount'],
  ['GET /apis/custom.metrics.k8s.io/v1beta2/namespaces/web/lag', 'otherServer'],
  ['GET /apis/external.metrics.k8s.io/v1beta1/namespaces/web/a_b|c', 'otherServer'],
  ['kubectl get pods.metrics.k8s.io -A', 'otherServer'],
])('does not treat %s as a list of stored objects', async (line, way) => {
  expect(await explained(['-'], line)).toMatchObject({ way, alternatives: [] });
});

it('accepts a custom resource whose group contains "data"', async () => {
  expect(await explained(['lakes.data.acme.systems'])).toMatchObject({ way: 'watchCache' });
});

it.each([
  ['deployments.spec.replicas', 'is a field, not a resource'],
  ['secrets.data.password', 'is a field, not a resource'],
  ['kubectl get pods.status.podIP', 'is a field, not a resource'],
  ['what is slow', 'explain does not know this text'],
  ['pods?limit=5', 'is not a resource'],
  ['kubectl delete pods a', 'Only kubectl get is supported'],
  ['DELETE /api/v1/namespaces/web/pods/a', '"DELETE" is not a request'],
])('refuses %s', async (query, message) => {
  const { code, said } = await run(['explain', query]);
  expect([code, said]).toEqual([2, expect.stringContaining(message)]);
});

it.each(['Pwd=opensesame7 failed', 'Pwd=opensesame7', 'https://opensesame7@db.example x'])(
  'does not quote the credential when it refuses %s',
  async (query) => {
    const { code, printed, said } = await run(['explain', query]);
    expect(code).toBe(2);
    expect(printed + said).not.toContain('opensesame7');
  },
);

it('does not quote a credential in the place of a path', async () => {
  const { printed } = await run(['explain', 'GET Pwd=opensesame7']);
  expect(printed).toContain('is not the path');
  expect(printed).not.toContain('opensesame7');
});

it('accepts a group that begins like a field', async () => {
  expect((await explained(['pages.status.example.com'])).way).toBe('watchCache');
});

it.each([
  ['oc get events -n web', 'LIST events in web, limit 500'],
  ['sudo k3s kubectl get nodes', 'LIST nodes, limit 500'],
  ['/api/v1/nodes?limit=3', 'LIST nodes, limit 3'],
  ['curl -s https://api.example/api/v1/nodes', 'LIST nodes, no limit'],
  ['pods -n web -l a=b', 'LIST pods in web, labels a=b, limit 500'],
  ['/registry/pods/', 'LIST /registry/pods/, limit 500'],
])('reads %s the same as arguments, in quotes and from standard input', async (query, request) => {
  const all = [
    await explained(query.split(' ')),
    await explained([query]),
    await explained(['-'], `${query}\n`),
  ];
  expect(all.map((each) => each.request)).toEqual([request, request, request]);
});

describe('watches and deletes', () => {
  it.each([
    ['watch=1', 'watchCache'],
    ['watch=1&sendInitialEvents=true&resourceVersionMatch=NotOlderThan', 'refused'],
  ])('serves %s on 1.30 by %s', async (query, way) => {
    const words = ['--kubernetes-version=1.30', `GET /api/v1/pods?${query}`];
    expect(await explained(words)).toMatchObject({ way });
  });

  it('labels a DELETE request as DELETE', async () => {
    expect((await explained(['DELETE /api/v1/nodes'])).request).toMatch(/^DELETE nodes/);
  });

  it.each([
    ['kubectl get pods -A -w', 'limit 500', 'then watches'],
    ['kubectl delete pods --all -n web --force', 'no limit', 'one DELETE for each object'],
  ])('explains the list that %s sends', async (query, limit, note) => {
    const { request, notes } = await explained([query]);
    expect([request, ...notes]).toEqual([
      expect.stringContaining(limit),
      expect.stringContaining(note),
    ]);
  });

  it.each([
    ['DELETE /api/v1/namespaces/web/pods', 'deleteCollection'],
    ['kubectl delete --raw /api/v1/namespaces/web/pods', 'deleteCollection'],
    ['{"requestURI":"/api/v1/namespaces/web/pods","verb":"deletecollection"}', 'deleteCollection'],
    ['GET /api/v1/pods?watch=1', 'watchWithObjects'],
    [
      'GET /api/v1/pods?watch=1&sendInitialEvents=true&resourceVersionMatch=NotOlderThan',
      'watchWithObjects',
    ],
    ['GET /api/v1/pods?watch=1&sendInitialEvents=false&resourceVersionMatch=NotOlderThan', 'watch'],
  ])('estimates the cost of %s as %s', async (line, kind) => {
    expect((await explained(['-'], line)).cost?.kind).toBe(kind);
  });
});

describe('the version', () => {
  const podText = (endpoint: string, tag: string): string =>
    JSON.stringify({
      apiVersion: 'v1',
      kind: 'Pod',
      metadata: { name: 'kube-apiserver-a', namespace: 'kube-system' },
      spec: {
        containers: [{ image: `kube-apiserver:${tag}`, args: [`--etcd-servers=${endpoint}`] }],
      },
    });

  it('comes from a scrape', async () => {
    const scrape = 'kubernetes_build_info{git_version="v1.30.2"} 1\n';
    expect(await explained(['pods', '--metrics', '-'], scrape)).toMatchObject({
      way: 'etcdPages',
      server: { version: '1.30' },
    });
  });

  it('comes from the manifest, or else from the stored Pod of the API server', async () => {
    const etcd = await startDemoEtcd();
    onTestFinished(() => etcd.stop());
    const url = `http://${etcd.endpoint.replace(/^http:\/\//, '')}`;
    const key = utf8('/registry/pods/kube-system/kube-apiserver-a');
    etcd.store.put(key, utf8(podText(url, 'v1.32.1')));
    const stored = await explained(['pods', '--endpoints', url]);
    const manifest = await explained(
      ['pods', '--from-manifest=a.yaml'],
      '',
      podText(url, 'v1.33.4'),
    );
    expect([stored.server?.version, manifest.server?.version]).toEqual(['1.32', '1.33']);
  });

  it("comes from the API server's user agent in an audit log", async () => {
    const event = (verb: string, requestURI: string, username: string, userAgent: string): string =>
      `${JSON.stringify({ kind: 'Event', stage: 'ResponseComplete', verb, requestURI, user: { username }, userAgent })}\n`;
    const log =
      event(
        'get',
        '/api/v1/namespaces/default',
        'system:apiserver',
        'kube-apiserver/v1.30.9 (linux)',
      ) + event('list', '/api/v1/pods', 'lark', 'lark/1');
    const { printed, said } = await run(['audit', '-', '--keys=pods=1234'], log);
    expect(printed).toMatch(/ 0 +~1,234 +lark/);
    expect(said).toContain('the estimates are for Kubernetes 1.30 (version from the log)');
    const older = await run(['audit', '-'], log.replace('v1.30.9', 'v1.29.4'));
    expect(older.said).toContain('the estimates are for Kubernetes 1.29 (version from the log)');
    expect(older.said).toContain('This explains 1.30, the nearest supported version');
  });
});

it.each([
  ['a.etcdlist.yaml', 'resource: pods\nlabelselector: app=web'],
  ['a.etcdlist', 'GET /api/v1/pods?labelselector=app'],
])('warns that the answer for %s leaves out a misspelled selector', async (name, text) => {
  const { said } = await run(['explain', join(tempFolder({ [name]: text }), name)], '', text);
  expect(said).toContain('"labelselector": it has no effect.');
});
