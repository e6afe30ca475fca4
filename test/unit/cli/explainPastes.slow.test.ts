/** `explain` with what people paste from logs and terminals. */
import { describe, expect, it } from 'vitest';
import { explainPaste, paragraphsOf } from '#diagnosis/errorLines/explainErrors';
import { runCommand } from '#test/processes/inProcess';

const KLOG = 'I0304 08:00:00.000000 1';
const SERVER = 'https://192.0.2.1:6443';

const http = (latency: string, more = 'resp=200', uri = '/api/v1/secrets'): string =>
  `${KLOG} httplog.go:134] "HTTP" verb="LIST" URI="${uri}" latency="${latency}" userAgent="heron/2.1 (linux/amd64)" ${more}`;
const slow = (took: string, request: string, response: string): object => ({
  level: 'warn',
  ts: '2026-03-04T08:00:00.000Z',
  msg: 'apply request took too long',
  took,
  prefix: 'read-only range ',
  request,
  response,
});
const RANGE = 'key:"/registry/secrets/" range_end:"/registry/secrets0" ';
const LARGE = slow('310ms', RANGE, 'range_response_count:4100 size:52000000');
const SMALL = slow('2.2s', 'key:"/registry/leases/marsh/a" ', 'range_response_count:1 size:400');
const trace = (header: string, ms: number, ...steps: string[]): string =>
  [
    `${KLOG} trace.go:236] Trace[7]: ${header} (04-Mar-2026 08:00:00.000) (total time: ${ms}ms):`,
    ...steps.map((step) => `Trace[7]: ${step} (08:00:01.000)`),
  ].join('\n');
const LIST = '"List" audit-id:a,url:/api/v1/secrets,user-agent:heron/2.1 (linux/amd64),verb:LIST';
const ETCD_STEP = '["List(recursive=true) etcd3" audit-id:a,key:/secrets,limit:0,continue: 3900ms';
const SENT = '---"Writing http response done" count:4100';
const response = (path: string, status: string, ms: number): string =>
  `${KLOG} round_trippers.go:632] "Response" verb="GET" url="${SERVER}${path}" status="${status}" milliseconds=${ms}`;
const informer = (cause: string): string =>
  `${KLOG} reflector.go:227] "Failed to watch" err=${JSON.stringify(`failed to list *v1.Nest: ${cause}`)} type="*v1.Nest"`;
const DENIED = informer(
  'nests.birds.example is forbidden: User "system:serviceaccount:marsh:heron" cannot list resource "nests" in API group "birds.example" in the namespace "marsh"',
);

const run = (input: string, ...flags: string[]) =>
  runCommand(['explain', ...flags, '-'], { input });
const flat = (text: string): string => text.replace(/\s+/g, ' ').trim();
const explain = async (input: string, ...flags: string[]): Promise<string> =>
  flat((await run(input, ...flags)).stdout);
const paragraphs = (text: string): string =>
  flat(
    paragraphsOf(explainPaste(text))
      .map((each) => `${each.summary} ${each.meaning} ${each.advice}`)
      .join(' '),
  );

// prettier-ignore
const MEASURED: readonly (readonly [string, string, string, string])[] = [
  ["the API server's line", http('4.2s'), 'A list of Secrets in all namespaces by heron/2.1 took 4.2 s and got status 200.', 'no step that took most'],
  ['a list at the time limit', http('1m0.0004s'), 'A list of Secrets in all namespaces by heron/2.1 took 1 min and ran into', 'It failed, although it is logged with 200'],
  ["a list at its URL's time limit", http('10.001s', 'resp=200', '/api/v1/nodes?timeout=10s'), 'A list of Nodes by heron/2.1 took 10 s and ran into', 'its own timeout of 10 s'],
  ['a long watch', http('1m0.0004s', 'resp=200', '/api/v1/nodes?watch=true'), 'A watch of Nodes by heron/2.1 lasted 1 min and got status 200.', 'its time is no latency'],
  ['a wait in a queue', http('4s', 'apf_pl="low" apf_iseats=7 fl_priorityandfairness="3.5s" resp=200'), 'A list of Secrets in all namespaces by heron/2.1 took 4.0 s, needed 7 seats of low', '3.5 s went into waiting for a seat'],
  ['an audit event', JSON.stringify({ stage: 'ResponseComplete', requestURI: '/api/v1/nodes', verb: 'list', user: { username: 'ann' }, responseStatus: { code: 429 }, requestReceivedTimestamp: '2026-03-04T08:00:00.0Z', stageTimestamp: '2026-03-04T08:00:15.0Z' }, null, 2), 'A list of Nodes by ann took 15 s and got status 429.', 'flow control'],
  ['a trace that read etcd', trace(LIST, 4000, ETCD_STEP, `${SENT} 90ms`), 'A list of Secrets in all namespaces by heron/2.1 took 4.0 s and returned 4,100 objects.', 'The trace shows that etcd served this list.'],
  ['a trace that sent for long', trace(LIST, 4000, `${SENT} 3900ms`), 'A list of Secrets in all namespaces by heron/2.1 took 4.0 s', '3.9 s went into encoding and sending'],
  ['a trace of the cache', trace(LIST, 900, ' ---"Listed items from cache" count:9000 800ms', `${SENT} 9ms`), 'A list of Secrets in all namespaces by heron/2.1 took 900 ms, scanned 9,000 objects', 'the watch cache served this list'],
  ["the server's own list", trace('"List(recursive=true) etcd3" audit-id:,key:/birds.example/nests,limit:10000,continue:', 900), 'A list of nests.birds.example took 900 ms.', 'the API server asked for itself'],
  ['a step that we do not know', trace(LIST, 900, '---"Fed the herons" 850ms'), 'A list of Secrets', '850 ms went into the step "Fed the herons"'],
  ['a trace that was shortened by hand', 'Trace "List" resource:jobs namespace:marsh user-agent:heron/2.1\n ---"Write call failed" size:30000000,err:x 60010ms\n [1m0.1s] END', 'A list of Jobs in the namespace marsh by heron/2.1 took 1 min and failed while it wrote 30.0 MB.', 'encoding and sending'],
  ['a shortened trace without a namespace', 'Trace "List" resource:jobs\n[4s] END', 'A list of jobs took 4.0 s.', 'no step'],
  ['the end of a trace', `Trace[7]: ${ETCD_STEP} (08:00:01.000)]\nTrace[7]: [4.1s] [4.1s] END`, 'A list of Secrets in all namespaces took 4.1 s.', '3.9 s went into reading from etcd'],
  ['a slow update', trace('"Update" url:/api/v1/nodes/a,verb:PUT', 900, '["GuaranteedUpdate etcd3" audit-id:a,key:/minions/a 890ms', '---"Write to database call succeeded" len:9 891ms'), 'An update of the Node a took 900 ms.', "etcd or of kine's database, then the admission webhooks"],
  ['an update that waited for etcd', trace('"Update" url:/api/v1/nodes/a,verb:PUT', 900, '["GuaranteedUpdate etcd3" audit-id:a,key:/minions/a 890ms', ' ---"Txn call completed" 880ms'), 'An update of the Node a took 900 ms.', '880 ms went into waiting for etcd'],
  ['a watch that opens', http('3ms', 'resp=0', '/api/v1/nodes?watch=true'), 'A watch of Nodes by heron/2.1 took 3.0 ms to open.', 'Status 0 is no error'],
  ['a wait for a revision', response('/api/v1/nodes?resourceVersion=900', '504 Gateway Timeout', 3004), 'A list of Nodes took 3.0 s and got status 504.', 'behind what clients ask for'],
  ['a request without an answer', response('/api/v1/nodes', '', 5001), 'A list of Nodes took 5.0 s.', 'no answer came'],
  ["a Pod's log", trace('"Get" url:/api/v1/namespaces/marsh/pods/a/log,verb:CONNECT', 60_100), 'A get of the log of the Pod marsh/a lasted 1 min.', 'stays open by design'],
  ['a range that failed', JSON.stringify({ ...slow('2s', RANGE, ''), error: 'context canceled' }), 'etcd took 2.0 s to read Secrets in all namespaces, and failed.', 'neither the size'],
  ["an informer's trace", trace('"Reflector ListAndWatch" name:a.go:1', 21_000, '---"Objects listed" error:<nil> 20900ms'), "An informer's list took 21 s.", 'ended without an error'],
  ['slow handlers', trace('"DeltaFIFO Pop Process" ID:a/b,Depth:340,Reason:slow event handlers blocking the queue', 180), 'An informer took 180 ms to pass on a change, while 340 more waited.', 'inside the client'],
  ['a large range', JSON.stringify(LARGE), 'etcd took 310 ms to read 4,100 Secrets in all namespaces, 52.0 MB.', 'read 4,100 keys, 52.0 MB in 310ms (measured)'],
  ['a large range after a slower small one', `${JSON.stringify(SMALL)}\n${JSON.stringify(LARGE)}`, 'etcd took 310 ms to read 4,100 Secrets', 'etcd took 2.2 s to read the Lease marsh/a'],
  ["a range and etcd's trace of it", `${JSON.stringify(LARGE)}\n{"msg":"trace[5] range","detail":"{range_begin:/registry/secrets/; range_end:/registry/secrets0; }","duration":"310.1ms","steps":["trace[5] 'agreement among raft nodes before linearized reading'  (duration: 290ms)"]}`, 'etcd took 310 ms to read 4,100 Secrets in all namespaces, 52.0 MB. Of that time, 290 ms', 'members to agree'],
  ['a compaction', '{"msg":"finished scheduled compaction","took":"31s","current-db-size-bytes":6000000000}', 'etcd took 31 s to compact its database of 6.0 GB.', 'routine'],
  ["kubectl's pages", [800, 2400].map((ms) => response('/api/v1/nodes?limit=500', '200 OK', ms)).join('\n'), 'A list of Nodes took 2.4 s and got status 200.', '2 such requests, which took 3.2 s together'],
  ['slow discovery before a quick list', `${response('/api?timeout=32s', '200 OK', 7000)}\n${response('/api/v1/nodes', '200 OK', 9)}`, 'A get of /api took 7.0 s', 'credential plugin'],
  ['a response on its own line', `${KLOG} round_trippers.go:463] GET ${SERVER}/api/v1/nodes\n${KLOG} round_trippers.go:574] Response Status: 410 Gone in 12 milliseconds`, 'A list of Nodes took 12 ms and got status 410.', 'no longer has the requested revision'],
  ["another client's exception", 'kubernetes.client.exceptions.ApiException: (504)\nReason: Gateway Timeout', 'A request got status 504.', 'the server gave up'],
  ["zsh's time", 'kubectl get nodes  8.10s user 0.30s system 12% cpu 1:10.00 total', 'The command took 1 min 10 s.', '-v=6'],
];

describe('a paste with figures', () => {
  it.each(MEASURED)('starts with those of %s', async (_, text, start, verdict) => {
    const printed = await explain(text);
    expect(printed.slice(0, start.length)).toBe(start);
    expect(printed).toContain(verdict);
    expect(printed).not.toMatch(/takes no part|number of objects is unknown|undefined|NaN/);
    // The hover and the panel show these paragraphs.
    expect(printed.startsWith(paragraphs(text))).toBe(true);
    const [json] = JSON.parse((await run(text, '-o', 'json')).stdout) as { answer: string }[];
    expect(json?.answer).toContain(start.split('. ')[0]);
  });

  it('explains the slowest request, and not the first', async () => {
    const printed = await explain(`${http('3ms', 'resp=200', '/api/v1/nodes')}\n${http('9s')}`);
    expect(printed).toContain('LIST secrets');
    expect(printed).not.toMatch(/nodes/i);
  });

  it('puts the figures of a short log before its report', async () => {
    const log = Array.from({ length: 8 }, () => JSON.stringify(LARGE)).join('\n');
    expect(await explain(log)).toMatch(/^etcd took 310 ms .* slowest of 8 .* 8 requests/);
  });

  it('takes the version from the text, unless a flag gives it', async () => {
    const text = `${http('2s')}\nServer Version: v1.30.4`;
    expect(await explain(text)).toMatch(
      /would read all Secrets from etcd.*1\.30\.4 \(from the text\)/,
    );
    expect(await explain(text, '--kubernetes-version=1.34')).toContain('scan its watch cache');
  });
});

describe('the origin of a range', () => {
  it('is unknown, so nobody gets advice on its pages', async () => {
    const printed = await explain(JSON.stringify(LARGE, null, 2), '--verbose');
    expect(printed).not.toContain('The API server asked');
    expect(printed).toContain('read 4,100 keys, 52.0 MB');
    expect(printed).not.toMatch(/takes no part|not an API request|Cheaper/);
  });

  it("is no client's list if it has only keys", async () => {
    const printed = await explain(JSON.stringify({ ...LARGE, request: `${RANGE}keys_only:true ` }));
    expect(printed).toContain('size estimates');
    expect(printed).not.toMatch(/decodes|audit log/);
  });

  it('is the user for a typed prefix', async () => {
    expect(await explain('/registry/secrets/')).toContain('API server takes no part');
  });

  it("is not assumed for another program's keys", async () => {
    const other = slow('1s', 'key:"/jobs/" range_end:"/jobs0" ', 'range_response_count:9 size:90');
    expect(await explain(JSON.stringify(other))).not.toContain('The API server reads');
  });
});

describe('an error and its context', () => {
  const refused = 'field label not supported: involvedObject.kind';

  it.each([
    [`${refused}\nurl: ${SERVER}/apis/events.k8s.io/v1/events`, 'this field is regarding.kind'],
    [
      '$ kubectl get no --field-selector a=b\nError: field label not supported: a',
      'only by metadata.name, spec.unschedulable',
    ],
    [refused, 'this field is regarding.kind'],
  ])('advises the fields of the resource in %j', (text, advice) => {
    expect(explainPaste(text).errors[0]?.advice).toContain(advice);
  });

  it('names the account, the resource and the informer', async () => {
    expect(await explain(DENIED)).toMatch(
      /^[^.]*marsh:heron cannot list nests.birds.example in the namespace marsh\. .* The informer for Nest objects tries again/,
    );
  });

  it('gives no cost for a request that never arrived, unless it is asked for', async () => {
    const text = informer(`Get "${SERVER}/api/v1/nodes?limit=500": dial tcp: i/o timeout`);
    expect(await explain(text)).toMatch(/^The connection .* a list of Nodes\.(?!.*LIST)/);
    expect(await explain(text, '--verbose')).toContain('LIST nodes');
  });

  it('gives neither a cost nor a second error for a revision that the server lacks', async () => {
    const text = `$ kubectl get --raw /api/v1/nodes?resourceVersion=900\n${KLOG} with_retry.go:234] Got a Retry-After 1s response for attempt 1 to ${SERVER}/api/v1/nodes\nError from server (Timeout): Timeout: Too large resource version: 900, current: 7`;
    expect(await explain(text)).toMatch(/^The server is at revision 7(?!.*(?:LIST|Retry-After))/);
  });

  it("does not advise pages to an informer's author", () => {
    const text = informer('the server was unable to return a response in the time allotted');
    expect(explainPaste(text).errors[0]?.advice).toMatch(/^Make the informer hold less/);
  });

  it('explains an error beside a table of sizes', async () => {
    const text =
      'Error: etcdserver: mvcc: database space exceeded\n90000 events\n40 pods\n7 secrets';
    expect(await explain(text)).toMatch(/^etcd is full\..*events has the most objects/);
  });
});

describe('an unknown cause', () => {
  it.each([
    informer('gremlins'),
    `${KLOG} reflector.go:561] a.go:1: failed to list birds.example/v1, Kind=Nest: gremlins`,
    `${KLOG} reflector.go:484] a.go:1: watch of *v1.Nest ended with: gremlins`,
    '{"level":"error","msg":"Failed to watch","type":"*v1.Nest","error":"gremlins"}',
  ])('is repeated for %s', async (text) => {
    expect(await explain(text)).toMatch(
      /^An informer fails with "gremlins"\. .* for Nest objects tries again\. If the line repeats, it is stuck/,
    );
  });

  it('does not say that a stopped informer tries again', () => {
    expect(paragraphs(informer('context canceled'))).toMatch(
      /Its own program stopped it(?!.*again)/,
    );
  });

  it('comes before an earlier line of a stopped informer', () => {
    const text = `${informer('context canceled')}\n${informer('gremlins')}`;
    expect(paragraphs(text)).toMatch(/^An informer fails with "gremlins"/);
  });

  it('is looked up as that of an informer, also for discovery', () => {
    const text = `couldn't get current server API group list: Get "${SERVER}/api?timeout=32s": dial tcp 192.0.2.1:6443: connect: connection refused`;
    expect(paragraphs(text)).toMatch(
      /^The connection to the API server fails \(connection refused/,
    );
  });

  it.each(['{"data":{"pin":"aGVyb24="}}', 'map[pin:aGVyb24=]'])(
    'is repeated without the object %s',
    (object) => {
      expect(paragraphs(informer(`odd ${object}`))).toMatch(/^An informer fails with "odd …"/);
    },
  );

  it('is repeated without its credentials', async () => {
    const printed = await explain(`Get "${SERVER}/api/v1/nodes": proxy says password=hunter2`);
    expect(printed).toMatch(/^A request fails with "proxy says password=\*+": a list of Nodes/);
  });

  it.each([
    'failed to list buckets: gremlins',
    'Get "https://shop.example/api/v1/items": gremlins',
  ])('is not taken from %s, which any program may log', (text) => {
    expect(paragraphs(text)).toBe('');
  });
});

const eachLine = (start: string) => (text: string) => text.replace(/^/gm, start);

describe.each<[string, (text: string) => string]>([
  ['a fence', (text) => `It fails:\n\n\`\`\`log\n${text}\n\`\`\`\n`],
  ['a quote', eachLine('> ')],
  ["journald's prefix", eachLine('Mar 04 08:00:00 cp-1 k3s[811]: ')],
  ["kubectl's prefix", eachLine('[pod/heron-1/main] ')],
  ['a prompt', (text) => `(base) ann@box:~$ kubectl logs heron-1\n${text}`],
  ['colors', (text) => text.replace(/^.+$/gm, '\x1b[31m$&\x1b[0m')],
  ['lines cut at 80 columns', (text) => text.replace(/.{80}(?=.)/g, '$&\n')],
  ['lines wrapped at spaces', (text) => text.replace(/(.{40,70}) (?=[a-z])/g, '$1\n')],
  [
    'the frame of k9s',
    (text) =>
      text.replace(/.{1,90}/g, (part) => `│ ${part.padEnd(90)} │\n`).replaceAll('\n\n', '\n'),
  ],
  ['a JSON log around it', (text) => JSON.stringify({ log: `${text}\n` })],
])('a paste with %s', (_, change) => {
  it.each([http('4.2s'), DENIED, trace(LIST, 4000, ETCD_STEP), JSON.stringify(LARGE)])(
    'gets the same answer for %s',
    (text) => {
      expect(paragraphs(change(text))).toBe(paragraphs(text));
    },
  );
});

it.each([
  (text: string) => `[ann@cp-1 ~]# etcdctl get / --prefix --keys-only | sort | uniq -c\n${text}`,
  (text: string) => `\`\`\`\n${text}\n\`\`\``,
  eachLine('> '),
  (text: string) => `ann@cp-1:~$\u00a0etcdctl get /\r${text.replace('\n', '\r')}`,
])('reads counts of keys in their surroundings (%#)', async (change) => {
  const counts = '900 events\n40 pods';
  expect(await explain(change(counts))).toBe(await explain(counts));
});

describe('figures with marks around them', () => {
  const stored = (resource: string, count: string): string =>
    `apiserver_storage_objects{resource="${resource}"} ${count}`;
  const others = `${stored('pods', '40')}\n${stored('secrets', '7')}\n`;

  it.each([
    `${stored('nests', '**90000**')}\n${others}`,
    `**${stored('nests', '90000')}**\n${others}`,
    `ann@box:~ (marsh)$ kubectl get --raw /metrics | grep objects\n${stored('nests', '90000')}\n${others}`,
    '**90000** nests\n40 pods\n7 secrets\n',
  ])('are read in %j', async (text) => {
    const { stdout, stderr } = await run(text);
    expect(flat(stdout)).toMatch(/^The resource nests has the most objects/);
    expect(stderr).not.toContain('skipped');
    const direct = await runCommand(['usage', '--metrics', '-'], { input: text });
    expect(flat(direct.stdout)).toMatch(/^The resource nests has the most objects/);
  });

  it.each([
    `${stored('nests', '9000 <-- here')}\n${others}`,
    `${others}==> ${stored('nests', '90000')}\n`,
    '40 pods\n7 secrets\n~9000~ nests\n',
  ])('name no largest resource if a line is skipped in %j', async (text) => {
    expect(await explain(text)).toMatch(/^The largest resource is unknown(?!.*the most)/);
  });

  it('still name the largest resource below a title', async () => {
    const text = `Our counts today\n${stored('nests', '90000')}\n${others}`;
    expect(await explain(text)).toMatch(/^The resource nests has the most/);
  });

  it('name no busiest request if a line is skipped', async () => {
    const total = (resource: string, count: string): string =>
      `apiserver_request_total{code="200",verb="LIST",resource="${resource}"} ${count}\n`;
    const read = async (count: string): Promise<string> => {
      const input = total('pods', '40') + total('nodes', count);
      return flat((await runCommand(['metrics', '-'], { input })).stdout);
    };
    expect(await read('9000')).toContain('Clients send most');
    expect(await read('9000!')).toMatch(/^(?!.*send most).*could not be read/);
  });

  it('keep masks and globs', () => {
    const cause = 'no file in **/a/** for ****';
    expect(paragraphs(informer(cause))).toContain(cause);
  });
});

describe('one paste', () => {
  it("blames the connection alone if the write of a slow list's answer failed", () => {
    const broken = `${KLOG} writers.go:123] apiserver was unable to write a JSON response: write tcp 192.0.2.1:6443->192.0.2.9:4000: write: broken pipe`;
    expect(paragraphs(`${broken}\n${trace(LIST, 300_000)}`)).toMatch(
      /took 5 min\. The connection to a client broke(?!.*(?:CPU|etcd))/,
    );
  });

  it.each([
    ['320ms', 'etcd waited for its disk'],
    ['2.2s', 'etcd is slow even for one small key'],
  ])('does not deny the cause of reads of %s in the report below', async (took, cause) => {
    const log = Array.from({ length: 8 }, () => JSON.stringify({ ...SMALL, took })).join('\n');
    const printed = await explain(log);
    expect(printed).toContain(cause);
    expect(printed).not.toMatch(/no cause/i);
  });

  it("starts with the time of kine's query, before an unrelated error", () => {
    const text = `${KLOG} a.go:1] unable to retrieve the complete list of server APIs: birds.example/v1: stale GroupVersion discovery: birds.example/v1\nlevel=info msg="Slow SQL: SELECT id FROM kine" duration=2.5s`;
    expect(paragraphs(text)).toMatch(/^kine's SQL queries are slow: 2\.5 s\..*birds\.example/);
  });

  it.each([
    [
      'level=info msg="datastore using 900000000 of 2100000000 bytes"',
      'its file has 2.1 GB, of which 900.0 MB are in use',
    ],
    ['{"msg":"exceeded backend quota","quota-size-bytes":4000000000}', 'its quota is 4.0 GB'],
  ])('gives a full etcd the sizes in %s', (line, sizes) => {
    expect(explainPaste(`${line}\nError: etcdserver: no space`).errors[0]?.summary).toBe(
      `etcd is full: ${sizes}.`,
    );
  });
});
