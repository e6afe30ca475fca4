/** Requests as kubectl 1.34, API servers, etcd and people write them. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { openQueries } from '#selectors/language/openDocument';
import type { QueryRequest } from '#selectors/language/query/model';
import { requestHeading } from '#selectors/language/query/blocks/requestHeading';
import { faults, found, nothing, open, request } from '../support';

const LIST = {
  ...nothing,
  resource: 'pods',
  namespace: 'kube-system',
  labelSelector: 'app=web,tier in (a,b)',
  limit: '500',
};

/** Opens the text as `explain -` does. */
const piped = (text: string): readonly (QueryRequest | undefined)[] =>
  openQueries({ uri: '-', text }, {})
    .queries()
    .map((query) => query.request);

describe('the output of kubectl', () => {
  it.each(['kubectl-v6', 'kubectl-v8', 'kubectl-v9'])('is read from %s', (name) => {
    const text = readFileSync(join(import.meta.dirname, 'copied', `${name}.txt`), 'utf8');
    expect(found(text)).toEqual([]);
    expect(piped(text)).toEqual([LIST]);
  });

  it('is read in the older format with only the URL', () => {
    const line = (url: string): string =>
      `I0101 10:00:00.000000    1 round_trippers.go:553] GET https://127.0.0.1:6443${url} 200 OK in 8 milliseconds\n`;
    expect(request(line('/api?timeout=32s') + line('/api/v1/nodes?limit=500'))).toEqual({
      ...nothing,
      resource: 'nodes',
      limit: '500',
    });
  });

  it('may follow its command', () => {
    const text = `kubectl get pods -A -v=6\nI1224 19:23:00.087592    5093 cmd.go:527] x\nNAME   READY\n`;
    expect(faults(text).filter(([code]) => code !== 'idle-flag')).toEqual([
      [
        'no-effect',
        'I1224 19:23:00.087592    5093 cmd.go:527] x',
        'The output of the command has no effect.',
      ],
    ]);
    expect(request(text)).toMatchObject({ resource: 'pods' });
  });
});

const HTTP = (uri: string, verb = 'LIST'): string =>
  `I1224 19:23:01.881824    4528 httplog.go:134] "HTTP" verb="${verb}" URI="${uri}" latency="87.5ms" userAgent="kubectl/v1.34.3 (linux/amd64) kubernetes/df11db1" audit-ID="b85d7dec" srcIP="127.0.0.1:42550" resp=200\n`;

describe('the log of an API server', () => {
  it('is read from HTTP lines and traces', () => {
    const uri =
      '/api/v1/namespaces/kube-system/pods?labelSelector=app%3Dweb%2Ctier+in+%28a%2Cb%29&limit=500';
    expect(piped(HTTP(uri))).toEqual([LIST]);
    const trace = `I0223 13:48:13.512019       1 trace.go:236] Trace[201675187]: "List" accept:application/json,client:192.0.2.1,api-group:,api-version:v1,name:,subresource:,namespace:web,protocol:HTTP/2.0,resource:pods,scope:namespace,url:/api/v1/namespaces/web/pods,user-agent:Go-http-client/2.0,verb:LIST (23-Feb-2026 13:48:12.328) (total time: 1183ms):\nTrace[201675187]: ---"Listing from storage done" 900ms (13:48:13.328)\n`;
    expect(piped(trace)).toEqual([
      {
        ...nothing,
        resource: 'pods',
        namespace: 'web',
        unknown: ['limit', 'selectors', 'resourceVersion'],
      },
    ]);
    const storage =
      'I1224 19:21:04.155545    4528 trace.go:236] Trace[292713066]: "List(recursive=true) etcd3" audit-id:,key:/namespaces,resourceVersion:,resourceVersionMatch:,limit:10000,continue: (24-Dec-2026 19:21:03.320) (total time: 834ms):\n';
    expect(piped(storage)).toEqual([
      {
        ...nothing,
        resource: '/registry/namespaces',
        limit: '10000',
        hasReadEtcd: true,
        unknown: ['selectors'],
      },
    ]);
  });

  it('warns of a second list, but not of a second page', () => {
    const pages =
      HTTP('/api/v1/pods?limit=5') + HTTP('/api/v1/pods?continue=eyJ2IjoibWV0YS5rOHM&limit=5');
    expect(found(pages)).toEqual([]);
    expect(found(HTTP('/api/v1/pods') + HTTP('/api/v1/nodes'))).toEqual([
      [
        'no-effect',
        '/api/v1/nodes',
        'Only the first list of this text is run: copy others into queries of their own.',
      ],
    ]);
  });

  it('reports a write and prefers a list', () => {
    const write = HTTP('/api/v1/namespaces/a/pods', 'POST');
    expect(found(write)).toEqual([
      ['query', '/api/v1/namespaces/a/pods', 'Only reads can be run: this request is a POST.'],
    ]);
    expect(request(write + HTTP('/api/v1/pods'))).toMatchObject({ resource: 'pods' });
  });
});

describe('an audit event', () => {
  const event = {
    kind: 'Event',
    apiVersion: 'audit.k8s.io/v1',
    requestURI: '/api/v1/namespaces/web/pods?labelSelector=app%3Dweb&limit=500',
    verb: 'list',
    user: { username: 'kubernetes-admin' },
  };
  const list = {
    ...nothing,
    resource: 'pods',
    namespace: 'web',
    labelSelector: 'app=web',
    limit: '500',
  };

  it.each([
    JSON.stringify(event),
    JSON.stringify(event).replace('&', '\\u0026'),
    JSON.stringify(event, undefined, 2),
    `apiVersion: audit.k8s.io/v1\nkind: Event\nrequestURI: ${event.requestURI}\nverb: list\n`,
  ])('may be written as %s', (text) => {
    expect(piped(text)).toEqual([list]);
  });
});

describe('an etcd slow request log line', () => {
  const line = (range: string): string =>
    `{"level":"warn","ts":"2026-12-24T19:24:11.530367Z","caller":"txn/util.go:93","msg":"apply request took too long","took":"117.23ms","expected-duration":"100ms","prefix":"read-only range ","request":"${range} ","response":"range_response_count:0 size:4"}\n`;

  it('is read as a prefix list', () => {
    const range = String.raw`key:\"/registry/pods/web/\" range_end:\"/registry/pods/web0\" limit:500`;
    const list = { ...nothing, resource: '/registry/pods/web/', limit: '500', hasReadEtcd: true };
    expect(piped(line(range))).toEqual([
      { ...list, logged: { keys: 0, bytes: 4, took: '117.23ms' } },
    ]);
    const old = `2022-01-12 08:20:14.187904 W | etcdserver: read-only range request "${range} " with result "range_response_count:1 size:2305" took too long (1.25s) to execute`;
    expect(piped(old)).toEqual([{ ...list, logged: { keys: 1, bytes: 2305, took: '1.25s' } }]);
  });

  it('warns of a range that starts inside the prefix, and rejects a single key', () => {
    const later = String.raw`key:\"/registry/pods/web/a-1\\000\" range_end:\"/registry/pods0\" limit:500`;
    expect(piped(line(later))).toMatchObject([{ resource: '/registry/pods/' }]);
    expect(found(line(later)).map(([code]) => code)).toEqual(['no-effect']);
    expect(found(line(String.raw`key:\"/registry/pods/web/a\"`))).toEqual([
      ['query', '/registry/pods/web/a', 'This request reads one key, so it is not a list.'],
    ]);
  });
});

describe('a curl command', () => {
  const pods = { ...nothing, resource: 'pods' };
  it.each([
    ["curl -k -H 'Authorization: Bearer abc' 'https://h:6443/api/v1/pods?limit=5'", { limit: '5' }],
    ['curl -s $APISERVER/api/v1/pods --header "Authorization: Bearer $TOKEN"', {}],
    ["curl -H 'Accept: a | b' -A '|' https://h/api/v1/pods # | jq", {}],
    [
      "curl -sG https://h/api/v1/pods \\\n  --data-urlencode 'labelSelector=app in (a,b)' -d limit=5",
      { labelSelector: 'app in (a,b)', limit: '5' },
    ],
  ])('%s', (text, parts) => {
    expect(request(text)).toEqual({ ...pods, ...parts });
    expect(found(text)).toEqual([]);
  });

  it.each([
    'curl -s $APISERVER/api/v1/pods --header "Authorization: Bearer $TOKEN" | jq .',
    'curl https://h/api/v1/pods \\\n  | jq ".items[] | .kind"',
    'curl https://h/api/v1/pods | tr -d x',
  ])('marks the pipe of %s, and reads only the words before it', (text) => {
    expect(request(text)).toEqual(pods);
    expect(found(text)).toEqual([['no-effect', '|', expect.stringContaining('before | is run')]]);
  });

  it('is rejected when it writes', () => {
    for (const text of [
      'curl -X DELETE https://h/api/v1/pods',
      'curl https://h/api/v1/pods -d @a.json',
    ]) {
      expect(found(text).map(([code]) => code)).toEqual(['query']);
    }
  });
});

it.each([
  'oc get pods -A',
  'k3s kubectl get pods -A',
  'sudo microk8s kubectl get pods -A',
  'LANG=C /usr/local/bin/kubectl get pods -A',
  'kubectl.exe get pods -A',
])('reads %s as kubectl get', (text) => {
  expect(request(text)).toEqual(request('kubectl get pods -A'));
  expect(found(text)).toEqual([]);
});

it('reads a URL behind a Rancher proxy', () => {
  for (const before of ['GET ', '', 'curl ']) {
    const text = `${before}https://rancher.example.com/k8s/clusters/c-m-abc12/api/v1/pods?limit=5`;
    expect(request(text)).toEqual({ ...nothing, resource: 'pods', limit: '5' });
  }
});

it('shows no token in the outline', () => {
  const text = 'curl -H "Authorization: Bearer hunter2" https://a:hunter2@h/api/v1/pods';
  expect(JSON.stringify(open(text).symbols())).not.toContain('hunter2');
  expect(JSON.stringify(open(text).analyze())).not.toContain('hunter2');
});

it.each([
  [
    String.raw`{"kind":"Event","requestURI":"/api/v1/pods?labelSelector=app\u0026limit=5","verb":"list"}`,
    '/api/v1/pods?labelSelector=app&limit=5',
  ],
  ['{\n  "requestURI": "/api/v1/pods",\n  "verb": "list"\n}', '/api/v1/pods'],
  ['"HTTP" verb="LIST" URI="/api/v1/pods?limit=5" latency="3ms"', '/api/v1/pods?limit=5'],
  [String.raw`{"msg":"Get \"https://h/api/v1/pods\": EOF","level":"error"}`, '/api/v1/pods'],
  ['GET "/api/v1/pods"', 'GET "/api/v1/pods"'],
  ['"requestURI":"/api/v1/pods",', '"requestURI":"/api/v1/pods",'],
  ['requestURI="/api/v1/pods"', 'requestURI="/api/v1/pods"'],
  ['"https://h/api/v1/pods"', 'https://h/api/v1/pods'],
  [String.raw`{"requestURI":"\/api\/v1\/pods","verb":"list"}`, String.raw`\/api\/v1\/pods`],
  ['/api/v1/pods # all', '/api/v1/pods # all'],
  ["kubectl get pods -l 'app=web'", "kubectl get pods -l 'app=web'"],
])('takes only the request of %j as its heading', (text, heading) => {
  expect(
    open(text)
      .queries()
      .map((query) => requestHeading(text, query)),
  ).toEqual([heading]);
});
