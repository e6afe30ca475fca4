/** An answer says what a line states, and no more. */
import { describe, expect, it } from 'vitest';
import { explainPaste, paragraphsOf } from '#diagnosis/errorLines/explainErrors';
import { runCommand } from '#test/processes/inProcess';
import { line, read } from '../audit/log/support';

const KLOG = 'I0304 08:00:00.000000 1';
const answer = (text: string): string =>
  paragraphsOf(explainPaste(text))
    .map(({ summary, meaning, advice }) => `${summary} ${meaning} ${advice}`)
    .join(' ');

describe("an audit event's latencies", () => {
  it.each([
    [{ 'validating-webhook': '400ms' }, '400 ms went into validating webhooks'],
    [{ 'mutating-webhook': '400ms' }, '400 ms went into mutating webhooks'],
    [
      { 'mutating-webhook': '200ms', 'validating-webhook': '200ms' },
      '400 ms went into mutating and validating',
    ],
    [{ 'decode-response-object': '400ms' }, '400 ms went into the step "decode-response-object"'],
    [{ etcd: '4ms' }, 'shows no step'],
  ])('names the step of %o', (times, expected) => {
    const annotations = Object.fromEntries(
      Object.entries({ total: '500ms', ...times }).map(([name, time]) => [
        `apiserver.latency.k8s.io/${name}`,
        time,
      ]),
    );
    expect(answer(line('a', { annotations }))).toContain(expected);
  });
});

describe('the name of a trace', () => {
  const trace = (header: string): string =>
    `${KLOG} trace.go:236] Trace[7]: ${header} (04-Mar-2026 08:00:00.000) (total time: 7000ms):`;

  it.each([
    [
      '"WatchList" url:/api/v1/nodes,verb:WATCH',
      'A watch of Nodes took 7.0 s to send its first objects.',
    ],
    [
      '"WatchServer.HandleHTTP" method:GET,url:/api/v1/nodes',
      'A watch of Nodes took 7.0 s to send its first objects.',
    ],
    ['"cacher.Watch" audit-id:a,type:pods', 'A watch of pods took 7.0 s to open.'],
    ['"cacher.Feed" audit-id:a', 'A request took 7.0 s.'],
    ['"Feed" url:/api/v1/nodes', 'A request for Nodes took 7.0 s.'],
    ['"cacher.getKeys" audit-id:', 'the API server asked for itself'],
  ])('decides what %s is', (header, expected) => {
    expect(answer(trace(header))).toContain(expected);
    expect(answer(trace(header))).not.toMatch(/no latency|Status 0|an update/i);
  });

  it('explains the cost of a watch after its trace, and not that of a list', async () => {
    const input = trace('"WatchList" url:/api/v1/nodes,verb:WATCH');
    const { stdout } = await runCommand(['explain', '-'], { input });
    expect(stdout).toContain('the first objects of this watch');
    expect(stdout).not.toMatch(/\blist\b/i);
  });
});

describe("etcd's lines", () => {
  const stats = (type: string, content: string): string =>
    JSON.stringify({
      msg: 'request stats',
      'time spent': '700ms',
      'response type': `/etcdserverpb.KV/${type}`,
      'response count': 9000,
      'response size': 80_000,
      'request content': content,
    });
  const RANGE = 'key:"/registry/minions/" range_end:"/registry/minions0" ';
  const PUT = 'success:<request_put:<key:"/registry/minions/a" value_size:9 >>';

  it('tells a page from its whole range', () => {
    expect(answer(stats('Range', `${RANGE}limit:20 `))).toContain(
      'read 20 Nodes, 80.0 kB, as one page of a range of 9,000 keys.',
    );
    expect(answer(stats('Range', `${RANGE}limit:10000 `))).toContain('read 9,000 Nodes, 80.0 kB.');
  });

  describe('that are cut', () => {
    const upTo = (text: string, end: string): string => text.slice(0, text.indexOf(end)) + end;
    const TEXT = `2026-03-04 08:00:00.000000 W | etcdserver: read-only range request ${JSON.stringify(RANGE)} with result "range_response_count:9000 size:80000000" took too long (700ms) to execute`;
    const WARNING = JSON.stringify({
      msg: 'apply request took too long',
      took: '700ms',
      request: RANGE,
      response: 'range_response_count:9000 size:80000000',
    });

    it('do not have the start of 700ms as minutes', async () => {
      expect((await read(TEXT)).requests).toHaveLength(1);
      expect((await read(upTo(TEXT, '(700m'))).requests).toEqual([]);
      expect(answer(upTo(TEXT, '(700m'))).not.toContain('etcd took');
      expect(answer(upTo(WARNING, '700m'))).not.toContain('etcd took');
    });

    it('do not have the start of a size as a small one', () => {
      expect(answer(upTo(WARNING, 'size:80'))).toContain('shows neither the size');
    });

    it.each(['/registry/min', 'range_end:\\"/registry/min'])('name no key after %s', (end) => {
      expect(answer(upTo(WARNING, end))).toContain('etcd took 700 ms for a request.');
    });
  });

  it('blames other members only for a time that includes their agreement', () => {
    const applied = { msg: 'apply request took too long', took: '700ms', request: PUT };
    expect(answer(JSON.stringify(applied))).toContain('This member was slow to apply the write.');
    expect(answer(stats('Txn', PUT))).toContain('the disks of most members');
  });
});

describe("a client's log at -v=8", () => {
  const LINES = [
    `${KLOG} round_trippers.go:527] "Request" verb="GET" url="https://192.0.2.1/api/v1/nodes" headers=<`,
    '\tAccept: application/json',
    ' >',
    `${KLOG} round_trippers.go:632] "Response" status="200 OK" headers=<`,
    '\tContent-Type: application/json',
    ' > milliseconds=900',
  ];

  it.each(['', '2026-03-04T08:00:00.1Z ', '2026-03-04T08:00:00.1Z stderr F ', '[pod/a/b] '])(
    'has the status with the prefix "%s"',
    (prefix) => {
      expect(answer(LINES.map((each) => prefix + each).join('\n'))).toContain(
        'A list of Nodes took 900 ms and got status 200.',
      );
    },
  );

  it('does not take a status that was cut away for no answer', () => {
    const cut = answer([...LINES.slice(0, 3), '', LINES[5]].join('\n'));
    expect(cut).toContain('A list of Nodes took 900 ms.');
    expect(cut).not.toContain('no answer came');
  });
});

describe("the API server's own reads", () => {
  const keys = (clock: string, revision: number): string =>
    `I0304 ${clock}.000000 1 stats.go:143] "Error getting keys" err="Timeout: Too large resource version: 90, current: ${revision}"`;

  it('says how long a cache stood still, unless it moves', () => {
    expect(answer(`${keys('08:00:00', 61)}\n${keys('08:04:50', 61)}`)).toContain(
      'has stood at revision 61 for at least 4 minutes',
    );
    expect(answer(`${keys('08:00:00', 61)}\n${keys('08:04:50', 70)}`)).not.toContain('has stood');
  });

  it('says the same if the first line has lost its prefix', () => {
    const text = `${keys('08:00:00', 61)}\n2026-03-04T08:04:50.0Z ${keys('08:04:50', 61)}`;
    expect(answer(text)).toContain('for at least 4 minutes');
  });

  it('has no advice for a client if the check of a cache fails', () => {
    const text = answer(
      `${KLOG} delegator.go:337] "Cache consistency check error" err="grpc: trying to send message larger than max (3000000000 vs. 2147483647)" resource="nests"`,
    );
    expect(text).toContain('cannot check its nests cache');
    expect(text).not.toContain('smaller pages');
  });
});

it("advises checking etcd if the server's own write waited for it", () => {
  const text = answer(
    `${KLOG} trace.go:236] Trace[7]: "GuaranteedUpdate etcd3" audit-id:,key:/masterleases/10.0.0.1 (04-Mar-2026 08:00:00.000) (total time: 2800ms):\nTrace[7]: ---"Txn call completed" 2790ms (08:00:02.799)`,
  );
  expect(text).toContain("Check etcd's disk");
});

describe('a request that the API server sent to itself', () => {
  const FOR_CLIENT = /Make the (?:client|informer)|smaller pages|Cheaper|Alternatives/;
  const event = (username: string, more: object = {}): string =>
    JSON.stringify({
      stage: 'ResponseComplete',
      requestURI: '/api/v1/secrets',
      verb: 'list',
      user: { username },
      userAgent: 'kube-apiserver/v1.34.3',
      responseStatus: { code: 200 },
      requestReceivedTimestamp: '2026-03-04T08:00:00.0Z',
      stageTimestamp: '2026-03-04T08:01:00.1Z',
      ...more,
    });
  const explain = async (input: string): Promise<string> =>
    (await runCommand(['explain', '--verbose', '-'], { input })).stdout.replace(/\s+/g, ' ');
  const TIMED_OUT = 'the server was unable to return a response in the time allotted';

  it.each([
    ['at the time limit', {}],
    ['with a status', { responseStatus: { code: 504 } }],
    ['with a message', { responseStatus: { code: 504, message: TIMED_OUT } }],
    ['that sent for long', { annotations: { 'apiserver.latency.k8s.io/response-write': '50s' } }],
  ])('gets no advice for a client %s', async (_, more) => {
    const own = await explain(event('system:apiserver', more));
    expect(own).toContain('By its user, the API server asked for itself.');
    expect(own).not.toMatch(FOR_CLIENT);
    const other = await explain(event('ann', more));
    expect(other).not.toContain('asked for itself');
    expect(other).toMatch(FOR_CLIENT);
  });

  it('is known by its user agent if the line has no user', () => {
    const text = `${KLOG} httplog.go:132] "HTTP" verb="LIST" URI="/api/v1/pods" latency="60.1s" userAgent="kube-apiserver/v1.34.3" resp=200`;
    expect(answer(text)).toContain('By its user agent, the API server probably asked for itself.');
    expect(answer(text)).not.toMatch(FOR_CLIENT);
  });

  it("is the impersonated user's, as in audit", () => {
    const text = answer(event('system:apiserver', { impersonatedUser: { username: 'ann' } }));
    expect(text).toMatch(/\(ann\) took(?!.*asked for itself)/);
  });

  it.each([
    ['srcIP="[::1]:4000"', true],
    ['srcIP="127.0.0.1:4000"', true],
    ['srcIP="192.0.2.7:4000"', false],
  ])('has its user agent and %s: %s', (source, isOwn) => {
    const text = `${KLOG} httplog.go:132] "HTTP" verb="LIST" URI="/api/v1/pods" latency="9s" userAgent="kube-apiserver/v1.34.3" ${source} resp=200`;
    expect(answer(text).includes('asked for itself')).toBe(isOwn);
  });

  it.each([
    ['impersonates it', { impersonatedUser: { username: 'system:apiserver' } }],
    ['does so with groups', { impersonatedUser: { groups: ['a'], username: 'system:apiserver' } }],
    ['has no user and another address', { user: {}, sourceIPs: ['192.0.2.7'] }],
    ['failed to log in', { user: {}, responseStatus: { code: 401 } }],
  ])('is not one of a client that %s', (_, more) => {
    expect(answer(event('ann', more))).toMatch(/^A list of Secrets(?!.*asked for itself)/);
  });

  it('may fill the watch cache, which logs as an informer', () => {
    const text = answer(
      `${KLOG} trace.go:236] Trace[7]: "Reflector ListAndWatch" name:storage/cacher.go:/pods (04-Mar-2026 08:00:00.000) (total time: 21000ms):`,
    );
    expect(text).toContain('This informer is the watch cache');
    expect(text).not.toMatch(FOR_CLIENT);
  });
});

it('does not say how long a watch lasted if its event has lost the stage', () => {
  const event = line('a', { stage: 'ResponseStarted', verb: 'watch' });
  expect(answer(event.slice(event.indexOf('"requestURI"')))).toMatch(/^A watch of(?!.*lasted)/);
});

describe('an audit event with sorted fields', () => {
  const sorted = JSON.stringify({
    requestObject: { data: { username: 'aGVyb24' } },
    requestURI: '/api/v1/namespaces/web/secrets',
    responseStatus: { code: 504 },
    user: { extra: { scope: ['a'] }, groups: ['b'], username: 'ann' },
    verb: 'create',
  });

  it("names its user, and not one in a Secret's data", () => {
    expect(answer(sorted)).toContain('by ann got status 504');
    expect(answer(sorted.slice(0, sorted.indexOf(',"user":')))).not.toContain('aGVyb24');
  });
});

describe('a line of -v=3', () => {
  const http = (verb: string, uri: string, latency = ' latency="300s"'): string =>
    `${KLOG} httplog.go:132] "HTTP" verb="${verb}" URI="${uri}"${latency} userAgent="heron" resp=200`;

  it.each([
    ['GET', '/api/v1/nodes?watch=true', 'watch'],
    ['LIST', '/api/v1/watch/nodes', 'watch'],
    ['GET', '/api/v1/nodes/a?watch=true', 'get'],
    ['GET', '/api/v1/nodes?fieldSelector=metadata.name%3Da', 'list'],
    ['APPLY', '/api/v1/nodes/a', 'patch'],
  ])('with %s %s is a %s for audit and for explain', async (method, uri, verb) => {
    expect((await read(http(method, uri))).requests).toMatchObject([{ verb }]);
    expect(answer(http(method, uri))).toMatch(new RegExp(`^A ${verb} of`));
  });

  it('has no duration without a latency', async () => {
    const { requests } = await read(http('LIST', '/api/v1/nodes', ''));
    expect(requests).toMatchObject([
      { receivedAt: expect.any(Number) as number, stageAt: undefined },
    ]);
  });
});

describe('a log that was copied', () => {
  it.each([65_536, 3])('is the same with colors, in pieces of %i bytes', async (size) => {
    const plain = `${line('a')}\n${line('b')}\n`;
    const colored = plain.replaceAll('deployments', '\x1b[01;31m\x1b[K$&\x1b[m\x1b[K');
    const { requests } = await read(colored, size);
    expect(requests).toHaveLength(2);
    expect(requests).toEqual((await read(plain)).requests);
  });

  it('keeps the lines above a Markdown table', async () => {
    const logged = `${KLOG} httplog.go:132] "HTTP" verb="LIST" URI="/api/v1/pods" latency="2s" userAgent="heron" audit-ID="a" srcIP="10.0.0.1:1" resp=200`;
    const { requests } = await read(
      `${logged}\n\n| time | message |\n| --- | --- |\n| 8 | paged |`,
    );
    expect(requests).toHaveLength(1);
  });

  it('is the same as a Markdown table after its query, and as CSV', async () => {
    const rows = ['userAgent,requestURI,calls', 'heron,/api/v1/nodes,70', 'egret,/api/v1/pods,9'];
    const [header, ...cells] = rows.map((row) => `| ${row.replaceAll(',', ' | ')} |`);
    const query = ['query-string:', '| stats count(*) as calls by userAgent, requestURI', '---'];
    const markdown = await read(
      [...query, header, '| --- | --- | --- |', ...cells, '---'].join('\n'),
    );
    expect(markdown.requests).toHaveLength(2);
    expect(markdown.requests).toEqual((await read(rows.join('\n'))).requests);
    expect(markdown.skips).toEqual([]);
  });
});

describe("a read of etcd's revision", () => {
  const TIMES = '(04-Mar-2026 08:00:00.000) (total time: 7000ms):';
  const step = (key: string, recursive = false, limit = 1): string =>
    `"List(recursive=${recursive}) etcd3" audit-id:a,key:${key},resourceVersion:,limit:${limit},continue:`;
  const list = async (...steps: string[]): Promise<string> => {
    const input = [
      `${KLOG} trace.go:236] Trace[7]: "List" audit-id:a,url:/api/v1/namespaces/marsh/pods,verb:LIST ${TIMES}`,
      ...steps.map((each) => `Trace[7]:  [${each} 6900ms (08:00:00.000)]`),
    ].join('\n');
    return (await runCommand(['explain', '-'], { input })).stdout.replace(/\s+/g, ' ');
  };

  it('is not the list that waits for it', async () => {
    const printed = await list(step('/pods'));
    expect(printed).toContain('6.9 s went into waiting for etcd, which only had to report');
    expect(printed).not.toMatch(/etcd served|limit 1\b|Make the client/);
  });

  it('does not hide a later read of the objects', async () => {
    const printed = await list(step('/pods'), step('/pods/marsh', true, 70));
    expect(printed).toMatch(/etcd served this list.*limit 70/);
    expect(printed).not.toContain('one namespace');
  });

  it.each([
    ['/secrets', "etcd's current revision"],
    ['/services/specs', "etcd's current revision"],
    ['/birds.example/nests', "etcd's current revision"],
    ['/minions/a', 'the Node a'],
  ])('names a trace of the key %s', (key, what) => {
    expect(answer(`Trace[7]: ${step(key)} ${TIMES}`)).toContain(`A get of ${what} took 7.0 s.`);
  });

  it("is a single key in etcd's log", () => {
    const request = 'key:"/registry/secrets" limit:1 ';
    const logged = JSON.stringify({ msg: 'apply request took too long', took: '2s', request });
    expect(answer(logged)).toContain('to read the key /registry/secrets.');
  });
});

describe('a failed request', () => {
  const http = (query: string, latency: string, code: number, agent = 'heron'): string =>
    `${KLOG} httplog.go:134] "HTTP" verb="LIST" URI="/api/v1/nodes${query}" latency="${latency}" userAgent="${agent}" resp=${code}`;
  const abort = (query: string): string =>
    `${KLOG} wrap.go:53] "Timeout or abort while handling" method="GET" URI="/api/v1/nodes${query}"`;
  const event = (code: number, message: string, requestURI = '/api/v1/nodes'): string =>
    line('a', { requestURI, responseStatus: { status: 'Failure', message, code } });
  const DEADLINE = 'context deadline exceeded';

  it.each([
    http('?timeout=300ms', '301ms', 504),
    http('?timeout=300ms', '340ms', 500),
    abort('?timeout=300ms'),
    `${abort('?timeout=300ms')}\n${KLOG} timeout.go:140] "Post-timeout activity" path="/api/v1/nodes"`,
    event(500, DEADLINE, '/api/v1/nodes?timeout=300ms'),
    `Get "https://192.0.2.1/api/v1/nodes?timeout=300ms": ${DEADLINE}`,
  ])('shows its own timeout in %s', (text) => {
    expect(answer(text)).toContain('its own timeout of 300 ms');
    expect(answer(text)).not.toMatch(/60 s|smaller pages|does not say why/);
  });

  it('names the timeout in the advice for a list that it cut off', () => {
    expect(answer(http('?timeout=300ms', '340ms', 200))).toContain('If the timeout is too short');
  });

  it.each([
    http('?timeout=30s', '2s', 504),
    abort('?timeout=5m'),
    `${abort('?timeout=1s')}\n${abort('')}`,
    event(500, DEADLINE),
    `${KLOG} status.go:71] apiserver received an error that is not an metav1.Status: context.deadlineExceededError{}: ${DEADLINE}`,
  ])("does not blame the client's timeout in %s", (text) => {
    expect(answer(text)).toContain('gave up on the request');
    expect(answer(text)).not.toContain('own time');
  });

  it.each([
    [http('', '2ms', 500), true],
    [http('', '2ms', 500, 'kube-apiserver/v1.34.0'), false],
    [http('', '2ms', 404), false],
    [event(409, 'nodes "a" already exists'), false],
  ])("asks for the client's error only if that adds something: %s", (text, asks) => {
    expect(answer(text).includes("Paste the client's error")).toBe(asks);
  });
});

it('does not send the reader of an audit event to the audit event', () => {
  const advice = answer(line('a', {}));
  expect(advice).toContain('trace of this request');
  expect(advice).not.toContain('audit event');
});

it("does not blame other members for a write whose time went into etcd's own database", () => {
  const steps = ["trace[5] 'store kv pair into bolt db' {req_type:put; } (duration: 390ms)"];
  const logged = JSON.stringify({ msg: 'trace[5] transaction', duration: '400ms', steps });
  expect(answer(logged)).toContain("390 ms went into storing the value in this member's database");
});

describe('a refused request', () => {
  const WOULD = 'If it were served, it would cost this:';
  const logged = (code: number, verb = 'LIST', path = 'secrets'): string =>
    `${KLOG} httplog.go:134] "HTTP" verb="${verb}" URI="/api/v1/namespaces/marsh/${path}" latency="2ms" userAgent="heron/2.1" resp=${code}`;
  const explain = async (input: string, ...flags: string[]): Promise<string> =>
    (await runCommand(['explain', ...flags, '-'], { input })).stdout.replace(/\s+/g, ' ');

  it.each([401, 403, 429])('never reached storage with %d', async (code) => {
    const printed = await explain(logged(code));
    expect(printed).toContain(`got status ${code}. It was refused, and never reached storage.`);
    expect(printed).toContain(`${WOULD} Your API server`);
  });

  it.each(['--verbose', '--keys=900', '--output=json'])(
    'has no real cost with %s',
    async (flag) => {
      expect(await explain(logged(429), flag)).toContain(WOULD);
      expect(await explain(logged(200), flag)).not.toMatch(/refused read|It was refused/);
    },
  );

  it('is not taken for another request of the text, which ran out of time', async () => {
    const denied =
      'secrets is forbidden: User "heron" cannot list resource "secrets" in API group "" at the cluster scope';
    const late = 'Get "https://10.0.0.1/api/v1/pods?limit=500": context deadline exceeded';
    const printed = await explain(`${denied}\n${late}`, '--verbose');
    expect(printed).toContain('LIST pods');
    expect(printed).not.toContain(WOULD);
  });

  it("has no real cost if only the client's error states it", async () => {
    const error = 'Error from server (TooManyRequests): Too many requests, please try again later.';
    expect(await explain(`$ kubectl get secrets -n marsh\n${error}`)).toContain(WOULD);
  });

  it.each([
    ['PUT', 'secrets/key'],
    ['GET', 'pods/web/log'],
    ['DELETE', 'secrets'],
  ])('may have reached storage if it is %s %s', (verb, path) => {
    expect(answer(logged(403, verb, path))).toMatch(/got status 403(?!.*never reached)/);
  });
});

it.each([
  ['secrets', true],
  ['namespaces/marsh/secrets', false],
  ['nodes', false],
])('advises one namespace to an informer of %s: %s', (path, isAdvised) => {
  const texts = [
    `${KLOG} trace.go:236] Trace[7]: "WatchList" url:/api/v1/${path},verb:WATCH (04-Mar-2026 08:00:00.000) (total time: 7000ms):`,
    `${KLOG} reflector.go:9] failed to list *v1.Secret: Get "https://10.0.0.1/api/v1/${path}?limit=500": the server was unable to return a response in the time allotted`,
  ];
  for (const text of texts) {
    const advice = /Make the informer hold less.*/.exec(answer(text))?.[0];
    expect(advice?.includes('namespace')).toBe(isAdvised);
  }
});

it('asks for the rest of a trace only if it is cut off', () => {
  const header = `${KLOG} trace.go:236] Trace[7]: "Patch" url:/api/v1/nodes/a,verb:PATCH (04-Mar-2026 08:00:00.000) (total time: 7000ms):`;
  expect(answer(header)).toMatch(/steps are missing\. Add its next lines, up to "END"\.$/);
  expect(answer(`${header}\nTrace[7]: [7.0001s] [7.0001s] END`)).toContain('shows no step');
});

it.each([
  ['Failed calling webhook, failing closed a.example.com: ', 'fails.'],
  ['Internal error occurred: ', 'fails.'],
  ['Failed calling webhook, failing open a.example.com: ', 'passes unchecked.'],
  ['', 'fails, or passes unchecked after the wait.'],
])('says what happens to a write after "%sfailed calling webhook"', (start, outcome) => {
  const text = `${KLOG} dispatcher.go:225] ${start}failed calling webhook "a.example.com": EOF`;
  expect(answer(text)).toContain(`Each write that matches its rules ${outcome}`);
});

it.each(['%s', '[%s]'])('reads JSON without a space in an argument as text: %s', async (form) => {
  const event = line('a', { userAgent: 'heron/1.2', responseStatus: { code: 401 } });
  const { stdout } = await runCommand(['explain', form.replace('%s', event)]);
  expect(stdout).toMatch(/by heron\/1\.2 .*got\sstatus\s401/s);
});

describe('the advice for a slow request', () => {
  const explain = async (text: string): Promise<string> =>
    (await runCommand(['explain', '-'], { input: text })).stdout.replace(/\s+/g, ' ');

  it('names authentication if that took the time', () => {
    const text = `${KLOG} httplog.go:134] "HTTP" verb="GET" URI="/api/v1/nodes/a" latency="3.2s" userAgent="oven/1" fl_authentication="3s" resp=200`;
    expect(answer(text)).toMatch(/3\.0 s went into authentication.* token webhook/);
  });

  it('offers no informer for a delete of a collection', async () => {
    const output = await explain(
      [
        `${KLOG} trace.go:236] Trace[7]: "Delete" audit-id:a,url:/api/v1/namespaces/oven/pods,user-agent:baker/1,verb:DELETE (04-Mar-2026 08:00:00.000) (total time: 7000ms):`,
        'Trace[7]: ["List(recursive=true) etcd3" audit-id:a,key:/pods/oven,resourceVersion:,resourceVersionMatch:,limit:10000,continue: 6000ms (08:00:00.001)]',
        'Trace[7]: [7s] [7s] END',
      ].join('\n'),
    );
    expect(output).toMatch(/Delete fewer at once.* gets the deleted objects/);
    expect(output).not.toMatch(/informer|resourceVersion=0/);
  });

  const fill = (key: string): string =>
    [
      `${KLOG} trace.go:205] Trace[7]: "List(recursive=true) etcd3" key:${key},resourceVersion:,resourceVersionMatch:,limit:10000,continue: (04-Mar-2026 08:00:00.000) (total time: 7000ms):`,
      'Trace[7]: [7s] [7s] END',
      `${KLOG} reflector.go:324] storage/cacher.go:/configmaps: failed to list *core.ConfigMap: rpc error: code = ResourceExhausted desc = grpc: trying to send message larger than max (3000000000 vs. 2147483647)`,
    ].join('\n');

  it('names no client and no page size if the watch cache itself reads', async () => {
    const output = await explain(fill('/configmaps'));
    expect(output).toContain('Store fewer or smaller objects');
    expect(output).toContain('RangeStream');
    expect(output).not.toMatch(/Find the client|smaller pages|if one asked/);
  });

  it("still looks for the client of another resource's list", async () => {
    expect(await explain(fill('/pods'))).toContain('Find the client');
  });
});
