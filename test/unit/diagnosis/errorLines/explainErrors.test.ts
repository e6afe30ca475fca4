import { describe, expect, it } from 'vitest';
import { explainLoggedError, explainPaste } from '#diagnosis/errorLines/explainErrors';

const CUT =
  'failed to list *v1.Pod: stream error when reading response body, may be caused by closed connection. Please retry. Original error: stream error: stream ID 7; INTERNAL_ERROR';
const GAVE_UP =
  'Error from server (Timeout): the server was unable to return a response in the time allotted, but may still be processing the request (get pods)';
const CACHER_STEP = 'Trace[7]: ["cacher.GetList" audit-id:1,type:pods 3001ms (08:00:00.000)]';

const trace = (name: string, ms: number): string =>
  `Trace[7]: "${name}" name:a.go:1 (04-Mar-2026 08:00:00.000) (total time: ${ms}ms):`;
const summaries = (...lines: string[]): string[] =>
  explainPaste(lines.join('\n')).errors.map(({ summary }) => summary);
const reasons = (...lines: string[]): string[] =>
  explainPaste(lines.join('\n')).errors.map(({ reason }) => reason);

describe('a text with several parts', () => {
  it("blames the server's limit for a list that is cut after 60 s", () => {
    expect(summaries(CUT, trace('Reflector ListAndWatch', 60_040))).toEqual([
      "A list of Pod objects ran into the server's 60 s limit while it was being sent.",
    ]);
  });

  it.each([
    ['Reflector ListAndWatch', 12_000],
    ['Reflector ListAndWatch', 600_400],
    ['DeltaFIFO Pop Process', 60_040],
  ])('does not blame that limit if %s took %d ms', (name, ms) => {
    expect(summaries(CUT, trace(name, ms))).toEqual([
      'A list of Pod objects was cut while being sent.',
    ]);
  });

  it.each([
    ['--request-timeout=10m', /its own limit.*cannot raise/],
    ['--request-timeout 1m30s', /its own limit.*cannot raise/],
    ['--request-timeout=0', /its own limit.*cannot raise/],
    ['--request-timeout=20', /after the 20 s that --request-timeout allows/],
    ['--request-timeout=500ms', /after the 500 ms that/],
    ['--request-timeout=1.5m', /gave up on the request/],
    ['-A', /gave up on the request/],
  ])('says whose limit ended a request with %s', (flag, summary) => {
    expect(summaries(`kubectl get pods ${flag}`, GAVE_UP)).toEqual([
      expect.stringMatching(summary),
    ]);
  });

  it('puts a cause before a timeout, and a harmless error last', () => {
    expect(reasons('too old resource version: 5 (9)', GAVE_UP, 'etcdserver: no leader')).toEqual([
      'etcd-no-leader',
      'server-timeout',
      'revision-too-old',
    ]);
  });

  it('finds a cache that is behind only if the wait took most of the trace', () => {
    expect(reasons(trace('List', 3002), CACHER_STEP)).toEqual(['cache-behind']);
    expect(reasons(trace('List', 40_000), CACHER_STEP)).toEqual([]);
  });
});

describe('a line of any file', () => {
  it.each([
    ['too old resource version: 5 (9)', 'revision-too-old'],
    ['error: You must be logged in to the server (Unauthorized)', 'unauthorized'],
    [CUT, 'response-cut'],
    [CACHER_STEP, 'cache-behind'],
    ['We retry when we see context deadline exceeded.', undefined],
    ['if (text.includes("too old resource version: 5")) relist();', undefined],
  ])('explains %s as %s', (line, reason) => {
    expect(explainLoggedError(line)?.reason).toBe(reason);
  });
});

describe('a panic of bbolt', () => {
  it.each([
    'panic: assertion failed: Page expected to be: 412, but self identifies as 0',
    'panic: freepages: failed to get all reachable pages (page 77: multiple references)',
  ])('is explained with its stack, and in any file: %s', (panic) => {
    const stack = ['', 'goroutine 9 [running]:', '\tgo.etcd.io/bbolt@v1.3.13/db.go:1204 +0x8d'];
    const { errors } = explainPaste([panic, ...stack].join('\n'));
    expect(errors.map(({ summary }) => summary)).toEqual(["etcd's database file is damaged."]);
    expect(errors[0]?.advice).toMatch(/^Keep a copy .* healthy.* snapshot.*--skip-unreadable/);
    expect(explainLoggedError(panic)).toEqual(errors[0]);
  });

  it('is not found in the source code that prints it', () => {
    const code = 'panic(fmt.Sprintf("freepages: failed to get all reachable pages (%v)", e))';
    expect(explainLoggedError(code)).toBeUndefined();
  });
});

describe("an error about the API server's own request", () => {
  const HEADER = 'E0302 09:00:01.000000       1';
  const COMPACTED = 'etcdserver: mvcc: required revision has been compacted';
  const FILL =
    'cacher.go:470] cacher (pods): unexpected ListAndWatch error: failed to list *core.Pod:';
  const REFLECTOR = 'reflector.go:561] storage/cacher.go:/pods: failed to list *core.Pod:';
  const errorsOf = (...lines: string[]) =>
    explainPaste(lines.map((line) => `${HEADER} ${line}`).join('\n')).errors;

  it.each([
    [
      `compact.go:207] etcd: endpoint ([https://a:2379]) compact failed: ${COMPACTED}`,
      /compacted etcd/,
      /etcd's log/,
    ],
    [`${FILL} The provided continue parameter is too old`, /own watch cache/, /etcd's log/],
    [`${FILL} grpc: message too large (5100000000 bytes)`, /own watch cache/, /Store fewer/],
    [`${FILL} etcdserver: permission denied`, /own watch cache/, /--etcd-certfile/],
    [`${REFLECTOR} too old resource version: 5 (9)`, /own watch cache/, /etcd's log/],
    [`${REFLECTOR} a new cause`, /own watch cache/, /etcd's log/],
  ])('says whose line it is, and advises no client: %s', (line, meaning, advice) => {
    expect(errorsOf(line)).toMatchObject([
      {
        fault: 'apiServer',
        meaning: expect.stringMatching(meaning) as string,
        advice: expect.stringMatching(advice) as string,
      },
    ]);
  });

  it.each([
    [`compact.go:207] compact failed: etcdserver: no leader`, 'etcd'],
    ['cacher.go:900] Forcing pods watcher close due to unresponsiveness: key: "/pods"', 'client'],
    [`reflector.go:561] failed to list *v1.Pod: ${COMPACTED}`, 'client'],
  ])('keeps the fault of %s', (line, fault) => {
    expect(errorsOf(line)).toMatchObject([{ fault }]);
  });

  it("does not hide a client's line with the same error", () => {
    const errors = errorsOf(`compact.go:207] ${COMPACTED}`, `main.go:7] ${COMPACTED}`);
    expect(errors.map(({ fault }) => fault)).toEqual(['apiServer', 'client']);
  });
});

describe("a line of etcd's client", () => {
  const GIVES_UP = 'Error: context deadline exceeded';
  const NO_PREFACE = 'connection closed before server preface received';
  const NO_CERTIFICATE = 'error reading server preface: remote error: tls: certificate required';
  const NO_READ = 'error reading server preface: read tcp 10.0.0.2:40000->10.0.0.1:2379';
  const UNKNOWN_CA = 'transport: authentication handshake failed: x509: unknown authority';
  const clientLine = (desc: string, code = 'DeadlineExceeded'): string =>
    JSON.stringify({
      logger: 'etcd-client',
      msg: 'retrying of unary invoker failed',
      error: `rpc error: code = ${code} desc = ${desc}`,
    });
  const balancerLine = (cause: string): string => clientLine(`latest balancer error: ${cause}`);

  it.each([
    [`last connection error: ${NO_PREFACE}`, NO_PREFACE, 'if it expects TLS'],
    [
      `last connection error: connection error: desc = "${NO_CERTIFICATE}"`,
      NO_CERTIFICATE,
      'tried to connect',
    ],
    [
      `all SubConns are in TransientFailure, latest connection error: connection error: desc = "${UNKNOWN_CA}"`,
      UNKNOWN_CA,
      'tried to connect',
    ],
    [`${UNKNOWN_CA} (possibly because of "crypto/rsa: error")`, UNKNOWN_CA, 'tried to connect'],
    [`${NO_READ}: connection reset by peer`, `${NO_READ}: connection reset by peer`, 'expects TLS'],
    [`${NO_READ}: i/o timeout`, `${NO_READ}: i/o timeout`, 'tried to connect'],
    [
      'all SubConns are in TransientFailure',
      'all SubConns are in TransientFailure',
      'tried to connect',
    ],
  ])('is a failed connection with the balancer error %s', (cause, quote, meaning) => {
    expect(explainPaste(`${balancerLine(cause)}\n${GIVES_UP}`).errors).toMatchObject([
      {
        reason: 'etcd-unreachable',
        summary: expect.stringContaining(`: "${quote}"`) as string,
        meaning: expect.stringContaining(meaning) as string,
        advice: expect.stringContaining('"etcd-list doctor"') as string,
      },
    ]);
  });

  it('hides a credential in the error that it quotes', () => {
    expect(
      summaries(balancerLine('proxy https://ann:hunter2@proxy.example refused')).join(),
    ).not.toContain('hunter2');
  });

  it.each([
    [['10.0.0.1:2379 is unhealthy: failed to commit proposal: context deadline exceeded'], []],
    [['Failed to get the status of endpoint 10.0.0.1:2379 (context deadline exceeded)'], []],
    [[GIVES_UP, 'cannot sync carts: context deadline exceeded'], ['client-timeout']],
  ])("drops only etcdctl's own last words of %j", (lines, more) => {
    expect(reasons(balancerLine(NO_PREFACE), ...lines)).toEqual(['etcd-unreachable', ...more]);
  });

  it('stays a timeout without a balancer error', () => {
    expect(reasons(clientLine('context deadline exceeded'), GIVES_UP)).toEqual([
      'etcd-timeout',
      'client-timeout',
    ]);
  });

  it.each([
    clientLine('latest balancer error: dial tcp 10.0.0.1:2379: operation was canceled', 'Canceled'),
    `billing: rpc error: code = DeadlineExceeded desc = latest balancer error: ${NO_PREFACE}`,
  ])('is not %s', (line) => {
    expect(reasons(line)).toEqual([]);
  });
});

describe('errors of 410', () => {
  const explained = (count: number, line: (i: number) => string): string => {
    const lines = Array.from({ length: count }, (_, i) => line(i));
    const [error] = explainPaste(lines.join('\n')).errors;
    return `${error?.meaning} ${error?.advice}`;
  };

  const expired = (revision: number, kind = 'Pod'): string =>
    `watch of *v1.${kind} ended with: too old resource version: ${revision} (900)`;

  it('are counted for the revision that repeats most', () => {
    const text = explained(25, (i) => expired(i < 5 ? 7 : 40));
    expect(text).toContain(
      "harmless unless it happens often. Revision 40 was refused 20 times. If these are one client's retries, it misses all changes.",
    );
  });

  it('are counted over all kinds after a restart, and blame no client', () => {
    const text = explained(
      5,
      (i) => `I0304 08:00:00.00${i}000 1 a.go:1] ${expired(40, `Kind${i}`)}`,
    );
    expect(text).toContain(
      'harmless unless it happens often. Revision 40 was refused 5 times within a second. If',
    );
  });

  it.each<[string, (i: number) => string, string]>([
    ['of klog', (i) => `I0304 08:0${i}:00.000000 1 a.go:1]`, ' within 3 min'],
    ['in JSON, newest first', (i) => `{"ts":"2026-03-04T1${4 - i}:00:00Z"}`, ' within 3 h'],
    ['that one line lacks', (i) => (i === 3 ? '' : `2026-03-04T08:0${i}:00Z`), ''],
  ])('get their period from times %s', (_, time, period) => {
    expect(explained(4, (i) => `${time(i)} ${expired(40)}`)).toContain(`4 times${period}. If`);
  });

  it('leave the meaning of another error alone', () => {
    const text = [
      'mvcc: required revision is a future revision',
      expired(40),
      expired(40),
      expired(40),
    ].join('\n');
    expect(
      explainPaste(text).errors.map(({ meaning }) => meaning.includes('refused 3 times')),
    ).toEqual([false, true]);
  });

  it("advise no client if they are the watch cache's own", () => {
    const own = Array<string>(5).fill(`storage/cacher.go:/pods: ${expired(7)}`);
    const text = [...own, expired(40), expired(40), expired(40)].join('\n');
    expect(explainPaste(text).errors.map(({ meaning }) => meaning)).toEqual([
      expect.stringContaining('No client sent'),
      expect.stringContaining('Revision 40 was refused 3 times.'),
    ]);
  });

  it('are counted beyond the lines that a reason keeps', () => {
    expect(explained(210, () => expired(40))).toContain('refused 210 times');
  });

  it.each<[string, number, (i: number) => string]>([
    ['logged twice', 2, () => expired(40)],
    ['for a new revision each', 20, (i) => expired(i)],
    ['without a revision', 20, () => 'mvcc: required revision has been compacted'],
  ])('are not counted if they are %s', (_, count, line) => {
    expect(explained(count, line)).toContain('happens often. If it repeats');
  });
});

it.each([
  ['Some resources are remaining: pods. has 1 resource instances', 'pods'],
  [
    'Some resources are remaining: pods. has 1 resource instances, secrets. has 9 resource instances',
    '',
  ],
  [
    'Some content in the namespace has finalizers remaining: a.example/x in 1 resource instances',
    'a.example/x',
  ],
  [
    'Some content in the namespace has finalizers remaining: a.example/x in 1 resource instances, b.example/y in 9 resource instances',
    '',
  ],
])(
  'names only a single cause of a Terminating namespace, wherever YAML wraps: %s',
  (message, name) => {
    for (const { index } of message.matchAll(/ /g)) {
      const text = `    message: '${message.slice(0, index)}\n      ${message.slice(index + 1)}'`;
      expect(
        explainPaste(text).errors.map((error) => error.name),
        text,
      ).toEqual([name]);
    }
  },
);
