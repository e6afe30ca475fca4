/** etcd 3.6 wrote these lines while the two other members of its cluster were paused. */
import { describe, expect, it } from 'vitest';
import { explainPaste } from '#diagnosis/errorLines/explainErrors';

/** The read loop's trace, the warning, the range's trace and the statistics. */
const READ = [
  String.raw`{"level":"info","ts":"2027-01-10T12:34:50.708735Z","caller":"traceutil/trace.go:172","msg":"trace[647920417] linearizableReadLoop","detail":"{readStateIndex:11; appliedIndex:11; }","duration":"431.91119ms","start":"2027-01-10T12:34:50.276796Z","end":"2027-01-10T12:34:50.708707Z","steps":["trace[647920417] 'read index received'  (duration: 431.888257ms)","trace[647920417] 'applied index is now lower than readState.Index'  (duration: 5.2µs)"],"step_count":2}`,
  String.raw`{"level":"warn","ts":"2027-01-10T12:34:50.709019Z","caller":"txn/util.go:93","msg":"apply request took too long","took":"432.195534ms","expected-duration":"100ms","prefix":"read-only range ","request":"key:\"/registry/pods/\" range_end:\"/registry/pods0\" ","response":"range_response_count:3 size:120"}`,
  String.raw`{"level":"info","ts":"2027-01-10T12:34:50.709077Z","caller":"traceutil/trace.go:172","msg":"trace[2014748746] range","detail":"{range_begin:/registry/pods/; range_end:/registry/pods0; response_count:3; response_revision:4; }","duration":"432.276616ms","start":"2027-01-10T12:34:50.276786Z","end":"2027-01-10T12:34:50.709063Z","steps":["trace[2014748746] 'agreement among raft nodes before linearized reading'  (duration: 432.01201ms)"],"step_count":1}`,
  String.raw`{"level":"warn","ts":"2027-01-10T12:34:50.709167Z","caller":"v3rpc/interceptor.go:202","msg":"request stats","start time":"2027-01-10T12:34:50.276750Z","time spent":"432.397412ms","remote":"127.0.0.1:32890","response type":"/etcdserverpb.KV/Range","request count":0,"request size":34,"response count":3,"response size":144,"request content":"key:\"/registry/pods/\" range_end:\"/registry/pods0\" "}`,
];
const WRITE = [
  String.raw`{"level":"info","ts":"2027-01-10T12:35:00.087618Z","caller":"traceutil/trace.go:172","msg":"trace[142726750] transaction","detail":"{read_only:false; response_revision:5; number_of_response:1; }","duration":"695.767055ms","start":"2027-01-10T12:34:59.391835Z","end":"2027-01-10T12:35:00.087602Z","steps":["trace[142726750] 'process raft request'  (duration: 695.658171ms)"],"step_count":1}`,
  String.raw`{"level":"warn","ts":"2027-01-10T12:35:00.087870Z","caller":"v3rpc/interceptor.go:202","msg":"request stats","start time":"2027-01-10T12:34:59.391737Z","time spent":"695.95066ms","remote":"127.0.0.1:32890","response type":"/etcdserverpb.KV/Txn","request count":1,"request size":33,"response count":0,"response size":38,"request content":"compare:<target:MOD key:\"/registry/leases/shop/lock\" mod_revision:0 > success:<request_put:<key:\"/registry/leases/shop/lock\" value_size:1 >> failure:<>"}`,
];
/** The warning has only the time after the members agreed. */
const SLOW_COMPARE = [
  String.raw`{"level":"warn","ts":"2027-01-10T12:35:33.489831Z","caller":"txn/util.go:93","msg":"apply request took too long","took":"1.695423474s","expected-duration":"100ms","prefix":"","request":"header:<ID:59288963761219756 > txn:<compare:<result:GREATER target:MOD key:\"/registry/events/\" mod_revision:0 range_end:\"/registry/events0\"  result:GREATER target:MOD key:\"/registry/events/\" mod_revision:0 range_end:\"/registry/events0\"  result:GREATER target:MOD key:\"/registry/events/\" mod_revision:0 range_end:\"/registry/events0\"  result:GREATER target:MOD key:\"/registry/events/\" mod_revision:0 range_end:\"/registry/events0\" > success:<request_put:<key:\"/registry/leases/shop/lock\" value_size:1 >> failure:<>>","response":"size:16"}`,
  String.raw`{"level":"info","ts":"2027-01-10T12:35:33.490086Z","caller":"traceutil/trace.go:172","msg":"trace[419114606] transaction","detail":"{read_only:false; response_revision:158; number_of_response:1; }","duration":"2.481036982s","start":"2027-01-10T12:35:31.009024Z","end":"2027-01-10T12:35:33.490061Z","steps":["trace[419114606] 'process raft request'  (duration: 785.268973ms)","trace[419114606] 'compare'  (duration: 1.695200335s)"],"step_count":2}`,
  String.raw`{"level":"warn","ts":"2027-01-10T12:35:33.490184Z","caller":"v3rpc/interceptor.go:202","msg":"request stats","start time":"2027-01-10T12:35:31.008989Z","time spent":"2.481148722s","remote":"127.0.0.1:32890","response type":"/etcdserverpb.KV/Txn","request count":1,"request size":33,"response count":0,"response size":40,"request content":"compare:<result:GREATER target:MOD key:\"/registry/events/\" mod_revision:0 range_end:\"/registry/events0\"  result:GREATER target:MOD key:\"/registry/events/\" mod_revision:0 range_end:\"/registry/events0\"  result:GREATER target:MOD key:\"/registry/events/\" mod_revision:0 range_end:\"/registry/events0\"  result:GREATER target:MOD key:\"/registry/events/\" mod_revision:0 range_end:\"/registry/events0\" > success:<request_put:<key:\"/registry/leases/shop/lock\" value_size:1 >> failure:<>"}`,
];
/** The client gave up before the read loop ended. */
const CANCELED = [
  String.raw`{"level":"warn","ts":"2027-01-10T12:35:05.666521Z","caller":"txn/util.go:93","msg":"apply request took too long","took":"691.376081ms","expected-duration":"100ms","prefix":"read-only range ","request":"key:\"/registry/pods/\" range_end:\"/registry/pods0\" ","response":"","error":"context canceled"}`,
  String.raw`{"level":"info","ts":"2027-01-10T12:35:05.666636Z","caller":"traceutil/trace.go:172","msg":"trace[1583919494] range","detail":"{range_begin:/registry/pods/; range_end:/registry/pods0; }","duration":"691.503901ms","start":"2027-01-10T12:35:04.975112Z","end":"2027-01-10T12:35:05.666616Z","steps":["trace[1583919494] 'agreement among raft nodes before linearized reading'  (duration: 691.370221ms)"],"step_count":1}`,
  String.raw`{"level":"warn","ts":"2027-01-10T12:35:05.666705Z","caller":"v3rpc/interceptor.go:202","msg":"request stats","start time":"2027-01-10T12:35:04.975080Z","time spent":"691.607886ms","remote":"127.0.0.1:32890","response type":"/etcdserverpb.KV/Range","request count":0,"request size":34,"response count":0,"response size":0,"request content":"key:\"/registry/pods/\" range_end:\"/registry/pods0\" "}`,
  String.raw`{"level":"info","ts":"2027-01-10T12:35:06.113817Z","caller":"traceutil/trace.go:172","msg":"trace[1309492290] linearizableReadLoop","detail":"{readStateIndex:14; appliedIndex:14; }","duration":"1.138672922s","start":"2027-01-10T12:35:04.975119Z","end":"2027-01-10T12:35:06.113792Z","steps":["trace[1309492290] 'read index received'  (duration: 1.138666871s)","trace[1309492290] 'applied index is now lower than readState.Index'  (duration: 5.37µs)"],"step_count":2}`,
];

const answer = (lines: readonly string[]): string =>
  explainPaste(lines.join('\n'))
    .measured.map(({ summary, meaning, advice }) => `${summary} ${meaning} ${advice}`)
    .join('\n');

const RAFT = "went into waiting for etcd's members to agree";

describe("etcd's lines about one slow request", () => {
  it.each([
    ['all four', READ],
    ['the usual three', READ.slice(1)],
    ['the newest first', READ.toReversed()],
    ["the read loop's trace and the warning", READ.slice(0, 2)],
  ])('are one read with its slowest step: %s', (_, lines) => {
    expect(answer(lines)).toContain(
      `etcd took 432 ms to read 3 Pods in all namespaces, 120 B. Of that time, 432 ms ${RAFT}`,
    );
  });

  it('are one write with its slowest step', () => {
    expect(answer(WRITE)).toContain(
      `etcd took 696 ms to write the Lease shop/lock. Of that time, 696 ms ${RAFT}`,
    );
  });

  it('are one write although its warning has a shorter time', () => {
    expect(answer(SLOW_COMPARE)).toMatch(
      /^etcd took 2\.5 s to write [^.]*\. Of that time, 1\.7 s went into the step "compare"\. Check etcd's disk/,
    );
    const withoutTrace = SLOW_COMPARE.toSpliced(1, 1);
    expect(answer(withoutTrace)).toMatch(/^etcd took 2\.5 s to write [^.]*\. A write waits/);
  });

  it('keep the apostrophe in the name of a step', () => {
    const step = "get key's previous created_revision and leaseID";
    const lines = WRITE.map((line) =>
      line.replace("'process raft request' ", `'${step}' {req_type:put; key:/a; req_size:9; }`),
    );
    expect(answer(lines)).toContain(`696 ms went into the step "${step}".`);
  });

  it('do not say who asked', () => {
    const paged = READ.map((line) => line.replace(String.raw`pods0\" `, '$&limit:10000 '));
    expect(answer(READ)).not.toMatch(/asked|watch cache/);
    expect(answer(paged)).toContain('The API server fills its watch cache with such pages');
  });

  it('do not count the read loop as a request', () => {
    expect(answer(CANCELED)).toMatch(/to read Pods in all namespaces, and failed\. Of that time/);
  });

  it('keep the read loop if no request shows its wait', () => {
    expect(answer([...CANCELED.slice(-1), ...READ.slice(1, 2)])).toContain(RAFT);
  });

  it.each(['put:<key:\\"/a\\" value_size:1 >', 'delete_range:<key:\\"/a\\" >'])(
    'are one write of %s, without a transaction',
    (request) => {
      const method = request.startsWith('put') ? 'Put' : 'DeleteRange';
      const lines = [
        `{"msg":"apply request took too long","took":"400ms","request":"header:<ID:7 > ${request}"}`,
        `{"msg":"request stats","time spent":"401ms","response type":"/etcdserverpb.KV/${method}"}`,
      ];
      expect(answer(lines)).toMatch(/^etcd took 401 ms to write the key \/a\. This member/);
    },
  );
});

describe("etcd's lines about two requests", () => {
  const [, warning = '', , statistics = ''] = READ;
  const [writeTrace = ''] = WRITE;

  it.each([
    ['the same read twice', [...READ, ...READ.slice(1)]],
    ['the same write twice', [...WRITE, ...WRITE]],
    ['a read and a write of the same time', [writeTrace.replace('695.7', '432.1'), warning]],
    ['reads of two ranges', [warning, statistics.replaceAll('pods', 'jobs')]],
    ['reads of two times', [warning, statistics.replace('432.', '900.')]],
    ['writes of two times', [writeTrace, ...SLOW_COMPARE.slice(2)]],
    [
      'a write with its trace, and a longer one',
      [
        ...SLOW_COMPARE.slice(0, 1),
        writeTrace.replace('695.7', '1695.7'),
        ...SLOW_COMPARE.slice(2),
      ],
    ],
    ['a write that is shorter than a warning', [...SLOW_COMPARE.slice(0, 1), writeTrace]],
  ])('stay two: %s', (_, lines) => {
    expect(answer(lines)).toContain('the slowest of 2 logged requests');
  });
});

it("does not join a client's lines of the same time", () => {
  const line =
    'I0304 08:00:00.0 1 round_trippers.go:553] GET https://192.0.2.1/api/v1/pods 200 OK in 900 milliseconds';
  expect(answer([line, line])).toContain('the slowest of 2 such requests');
});

it.each([
  '{"msg":"backup done","took":"3s"}',
  '{"level":"warn","msg":"apply request took too long","to',
])('measures no request of etcd in %s', (line) => {
  expect(answer([line])).toBe('');
});
